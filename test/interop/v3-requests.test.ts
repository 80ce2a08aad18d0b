import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Cluster } from '../conformance/v3-keys/cluster.ts'
import { requestsOf } from '../etcd/server/api/v3-messages.ts'
import { RealMember } from './real-member.ts'

/** Ids, sizes and hashes are each member's own. */
const comparable = (body: string): string =>
  body
    .replace(/"(cluster_id|member_id|leader|dbSize|dbSizeInUse|token)":"[^"]*"/g, '"$1":0')
    .replace(/"hash":\d+/g, '"hash":0')
    .replace(/"(ID|lease)":"\d{13,}"/g, '"$1":0')

/** Whether a transaction may make the member panic. */
const isDeadly = (path: string, body: string): boolean =>
  (path === '/kv/txn' && /delete_range/.test(body) && /"ignore_/.test(body)) ||
  (path === '/auth/role/grant' && !/"perm":\{/.test(body))

const FITTING = requestsOf((path) => /^\/kv\/(?!lease)/.test(path), { isOdd: false })
const ODD = requestsOf((path) => /^\/(kv\/(?!lease)|auth\/(?!enable))/.test(path), { isOdd: true })

test.each([
  ['fit', FITTING],
  ['are odd', ODD],
])('a real member answers random requests that %s as a simulated one does', async (_, requests) => {
  const real = new RealMember({
    name: 'm1',
    ip: '127.0.78.11',
    flags: ['--initial-cluster=m1=http://127.0.78.11:2380'],
  })
  await real.ready()
  const simulated = new Cluster({ count: 1, joins: 0, flags: [] })
  const [member] = simulated.members
  if (member === undefined) throw new Error('a cluster has members')
  const differences: unknown[] = []

  for (const [path, body] of fc.sample(requests, 400)) {
    if (isDeadly(path, body)) continue
    const answer = await fetch(`${real.client}/v3${path}`, { method: 'POST', body })
    const recorded = { status: answer.status, body: comparable(await answer.text()) }
    const bytes = Buffer.from(body).toString('latin1')
    const asked = { method: 'POST', path: `/v3${path}`, headers: [], body: bytes }
    const heard = simulated.ask(member, asked)
    const text = Buffer.from(heard.body, 'latin1').toString()
    const found = { status: heard.status, body: comparable(text) }
    if (JSON.stringify(found) !== JSON.stringify(recorded)) {
      differences.push({ path, asked: body, found, recorded })
    }
  }
  await real.stop()

  expect(differences).toEqual([])
})

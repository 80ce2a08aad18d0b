import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Cluster } from '../conformance/v3-keys/cluster.ts'
import { gatewayRequestArbitrary } from '../etcd/server/api/v3-messages.ts'
import { RealMember } from './real-member.ts'

/** Masks IDs, sizes and hashes, which differ between members. */
const maskUnstable = (body: string): string =>
  body
    .replace(/"(cluster_id|member_id|leader|dbSize|dbSizeInUse|token)":"[^"]*"/g, '"$1":0')
    .replace(/"hash":\d+/g, '"hash":0')
    .replace(/"(ID|lease)":"\d{13,}"/g, '"$1":0')

/** Returns true if a request may make the member panic. */
const mayPanic = (path: string, body: string): boolean =>
  (path === '/kv/txn' && /delete_range/.test(body) && /"ignore_/.test(body)) ||
  (path === '/auth/role/grant' && !/"perm":\{/.test(body))

const VALID_REQUESTS = gatewayRequestArbitrary((path) => /^\/kv\/(?!lease)/.test(path), {
  allowInvalid: false,
})
const ARBITRARY_REQUESTS = gatewayRequestArbitrary(
  (path) => /^\/(kv\/(?!lease)|auth\/(?!enable))/.test(path),
  { allowInvalid: true },
)

test.each([
  ['valid', VALID_REQUESTS],
  ['possibly invalid', ARBITRARY_REQUESTS],
])('a simulated member responds to random %s requests like a real one', async (_, requests) => {
  const real = new RealMember({
    name: 'm1',
    ip: '127.0.78.11',
    flags: ['--initial-cluster=m1=http://127.0.78.11:2380'],
  })
  await real.ready()
  const simulated = new Cluster({ count: 1, joins: 0, flags: [] })
  const [member] = simulated.members
  if (member === undefined) throw new Error('the cluster has no members')
  const differences: unknown[] = []

  for (const [path, body] of fc.sample(requests, { numRuns: 400, seed: 1 })) {
    if (mayPanic(path, body)) continue
    const realResponse = await fetch(`${real.client}/v3${path}`, { method: 'POST', body })
    const recorded = { status: realResponse.status, body: maskUnstable(await realResponse.text()) }
    const bytes = Buffer.from(body).toString('latin1')
    const request = { method: 'POST', path: `/v3${path}`, headers: [], body: bytes }
    const response = simulated.request(member, request)
    const text = Buffer.from(response.body, 'latin1').toString()
    const actual = { status: response.status, body: maskUnstable(text) }
    if (JSON.stringify(actual) !== JSON.stringify(recorded)) {
      differences.push({ path, request: body, found: actual, recorded })
    }
  }
  await real.stop()

  expect(differences).toEqual([])
})

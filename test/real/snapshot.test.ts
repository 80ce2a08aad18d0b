import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { run } from './child.ts'
import { RealMember } from './real-member.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-snapshot-'))
const FILE = join(folder, 'saved.db')
const IP = '127.77.6.31'

let world: ServedWorld | undefined
let real: RealMember | undefined
afterAll(async () => {
  await world?.stop()
  await real?.stop()
})

/** Runs etcdctl and returns its stdout. @throws {Error} if it exits with an error. */
async function etcdctl(client: string, line: string): Promise<string> {
  const command = ['etcdctl', `--endpoints=${client}`, ...line.split(' ')] as const
  const { code, out, err } = await run(command, { env: { ETCDCTL_API: '3' } })
  if (code !== 0) throw new Error(`etcdctl ${line}: ${err}`)
  return out
}

/** Writes more keys than fit in one database page, and one value that is larger than a page. */
async function fill(client: string): Promise<void> {
  for (let batch = 0; batch < 40; batch += 1) {
    const success = Array.from({ length: 128 }, (_, index) => {
      const value = btoa(batch === 0 && index === 0 ? 'long '.repeat(40_000) : `${batch}.${index}`)
      return { requestPut: { key: btoa(`key ${(batch * 77 + index) % 4000}`), value } }
    })
    const response = await fetch(`${client}/v3/kv/txn`, {
      method: 'POST',
      body: JSON.stringify({ success }),
    })
    expect(response.status).toBe(200)
  }
}

const QUERIES = [
  'get --prefix k -w fields',
  'get a --rev=45',
  'endpoint hashkv -w json',
  'user get reader',
  'role get reading',
  'lease timetolive 77 --keys',
]

/** Reads a cluster's contents, with IDs, terms and remaining TTLs removed. */
async function contents(client: string): Promise<readonly string[]> {
  const outputs: string[] = []
  for (const line of QUERIES) outputs.push(await etcdctl(client, `--user=root:secret ${line}`))
  outputs.push(await etcdctl(client, '--user=reader:pw get key --prefix --limit=9 -w fields'))
  return outputs.map((text) =>
    text
      .replace(/"(ClusterID|MemberID|RaftTerm)" : \d+\n/g, '')
      .replace(/"(cluster_id|member_id|raft_term)":\d+|"Endpoint":"[^"]*"/g, '')
      .replace(/remaining\(\d+s\)/, ''),
  )
}

test('a real etcd restores the snapshot of a simulated member', async () => {
  world = await serve(scenarioPath('three-members.yaml'), '--at', '10s', '--ip-prefix', '127.77.6')
  const client = world.machines[1]?.client ?? ''
  await fill(client)
  for (const line of [
    'put a 1',
    'del a',
    'put a 2',
    'compaction 20',
    'role add reading',
    'role grant-permission reading --prefix=true read key',
    'user add root:secret',
    'user add reader:pw',
    'user add --no-password nobody',
    'user grant-role root root',
    'user grant-role reader reading',
    'auth enable',
  ]) {
    await etcdctl(client, line)
  }
  await fetch(`${client}/v3/lease/grant`, { method: 'POST', body: '{"ID": "119", "TTL": "900"}' })
  await etcdctl(client, '--user=root:secret put --lease=77 leased 1')
  const simulated = await contents(client)
  await etcdctl(client, `--user=root:secret snapshot save ${FILE}`)
  const status = JSON.parse(await etcdctl(client, `snapshot status ${FILE} -w json`))
  const peer = `http://${IP}:2380`
  const clusterFlags = `--initial-cluster=m1=${peer} --initial-advertise-peer-urls=${peer}`
  const data = join(folder, 'data')

  await etcdctl(client, `snapshot restore ${FILE} --name=m1 ${clusterFlags} --data-dir=${data}`)
  real = new RealMember({ name: 'm1', ip: IP, flags: [`--data-dir=${data}`] })
  await real.ready()

  expect(status).toMatchObject({ revision: 45 })
  expect(await contents(real.client)).toEqual(simulated)
})

import { type ClientHttp2Session, connect } from 'node:http2'
import fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { MethodName } from '../../src/etcd/api/methods.ts'
import { scenario } from '../../src/index.ts'
import { encodeMessage } from '../../src/interop/wire/grpc/protobuf.ts'
import { type ServedCluster, serve } from '../../src/node.ts'
import { GrpcCall } from '../support/grpc-client.ts'
import { RealMember } from './real-member.ts'

/** Mutations per message. They are the same in every run, because some inputs crash real etcd. */
const COUNT = Number(process.env.MALFORMED_COUNT ?? 300)

let real: RealMember | undefined
let simulated: ServedCluster | undefined
let sessions: readonly ClientHttp2Session[] = []

beforeAll(async () => {
  const ip = '127.77.22.11'
  real = new RealMember({ name: 'm1', ip, flags: [`--initial-cluster=m1=http://${ip}:2380`] })
  const oneMember = scenario({ 'etcd-version': '3.4', cluster: 1, duration: '10s' })
  simulated = await serve(oneMember, { speed: 'manual' })
  await real.ready()
  sessions = [real.client, simulated.endpoints[0] ?? ''].map((url) => connect(url))
})

afterAll(async () => {
  for (const session of sessions) session.destroy()
  await Promise.all([real?.stop(), simulated?.close()])
})

const hex = (text: string): number[] => [...Buffer.from(text, 'hex')]

/** Groups, fixed-width fields, overlong and overflowing varints, and a field number above 2^32. */
const FRAGMENTS = [
  '7b',
  '7c',
  '7b08017c',
  '7b0c',
  '7d01020304',
  '790102030405060708',
  '7a00',
  '8a8000',
  '8a8080808001',
  '80808080808080808080',
  'ffffffffffffffffff01',
]

function mutationsOf(original: Uint8Array): fc.Arbitrary<Uint8Array> {
  const inserted = fc.oneof(
    fc.array(fc.oneof(fc.nat(0x30), fc.nat(0xff)), { maxLength: 2 }),
    fc.constantFrom(...FRAGMENTS.map(hex)),
  )
  const edit = fc.tuple(fc.nat(original.length + 4), fc.nat(2), inserted)
  return fc.array(edit, { minLength: 1, maxLength: 2 }).map((edits) => {
    const bytes = [...original]
    for (const [at, removed, added] of edits) bytes.splice(at, removed, ...added)
    return Uint8Array.from(bytes)
  })
}

/** The decoders word their errors differently, and the members have different IDs. */
async function outcomeOf(session: ClientHttp2Session, method: MethodName, request: Uint8Array) {
  const { status, text, messages } = await new GrpcCall(session, method).finish(request)
  const response = JSON.stringify(messages, (key, value) =>
    /^(clusterId|memberId|raftTerm)$/.test(key) ? undefined : value,
  )
  return { status, text: status === '13' ? '' : text, response }
}

const put = { key: 'a', value: 'b', prevKv: true }
const txn = {
  compare: [{ key: 'a', target: 2, result: 1, modRevision: 1 }],
  success: [{ requestPut: put }, { requestTxn: { failure: [{ requestPut: { key: 'c' } }] } }],
}

test.each([
  ['etcdserverpb.KV/Put', encodeMessage('PutRequest', put)],
  ['etcdserverpb.KV/Txn', encodeMessage('TxnRequest', txn)],
  ['etcdserverpb.KV/DeleteRange', encodeMessage('DeleteRangeRequest', { key: 'b', rangeEnd: 'd' })],
  [
    'etcdserverpb.Lease/LeaseTimeToLive',
    encodeMessage('LeaseTimeToLiveRequest', { id: '-300', keys: true }),
  ],
] as const)('responds to damaged %s messages as real etcd does', async (method, original) => {
  const differences: unknown[] = []
  const statuses = new Set<string | undefined>()

  for (const request of fc.sample(mutationsOf(original), { seed: 1, numRuns: COUNT })) {
    const [expected, received] = await Promise.all(
      sessions.map((session) => outcomeOf(session, method, request)),
    )
    // A call without a status has lost its connection.
    expect(
      [expected?.status, received?.status],
      `${Buffer.from(request).toString('hex')}\n${real?.process.err.slice(-1500)}`,
    ).not.toContain('')
    statuses.add(expected?.status)
    if (JSON.stringify(expected) !== JSON.stringify(received))
      differences.push({ request: Buffer.from(request).toString('hex'), expected, received })
  }

  expect(differences.slice(0, 5)).toEqual([])
  expect([...statuses]).toEqual(expect.arrayContaining(['0', '13']))
})

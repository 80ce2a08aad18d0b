import { expect, test } from 'vitest'
import { callOf, isTrouble, sayAnswered } from '../../../src/analysis/render/format-http.ts'

const json = (message: object): string => `${JSON.stringify(message)}\n`
const A = { key: btoa('a') }
const kv = { ...A, value: btoa('1') }

test.each([
  ['KV/Put', kv, { result: {} }, 'writes "a": 1'],
  ['KV/Range', A, { result: { kvs: [kv] } }, 'reads "a": 1'],
  ['KV/Range', A, { result: { kvs: [kv, kv] } }, 'reads "a": 2 keys'],
  ['KV/Range', A, { result: {} }, 'reads "a": no such key'],
  ['KV/DeleteRange', A, { result: { deleted: '1' } }, 'deletes "a"'],
  ['KV/DeleteRange', A, { result: {} }, 'deletes "a": no such key'],
  [
    ...(['KV/Txn', { success: [{ request_put: kv }] }, { result: {} }] as const),
    'writes "a" on a condition: refused',
  ],
  ['KV/Txn', {}, { result: { succeeded: true } }, 'makes a transaction'],
  ['Lease/LeaseGrant', { TTL: '5' }, { result: { ID: '7' } }, 'takes a lease: for 5s'],
  ['Cluster/MemberList', {}, { result: {} }, 'asks for the members'],
])('%s of %j is told with its answer %j', (method, message, answer, words) => {
  const url = `http://10.10.10.1:2379/etcdserverpb.${method}`
  const call = callOf({ method: 'POST', url, body: json(message) })

  expect(sayAnswered(call, { status: 200, headers: [], body: json(answer) })).toBe(words)
})

test('a refusal is a trouble though its status is 200', () => {
  const url = 'http://10.10.10.1:2379/etcdserverpb.KV/Put'
  const call = callOf({ method: 'POST', url, body: json(kv) })
  const error = { grpc_code: 5, message: 'etcdserver: requested lease not found' }
  const answer = { status: 200, headers: [], body: JSON.stringify({ error }) }

  expect(isTrouble(call, answer)).toBe(true)
  expect(sayAnswered(call, answer)).toBe('writes "a": 1, requested lease not found')
})

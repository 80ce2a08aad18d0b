import { expect, test } from 'vitest'
import {
  describeClientCall,
  formatCompletedCall,
  isErrorResponse,
} from '../../../src/analysis/render/format-http.ts'

const json = (message: object): string => `${JSON.stringify(message)}\n`
const A = { key: btoa('a') }
const kv = { ...A, value: btoa('1') }

test.each([
  ['KV/Put', kv, { result: {} }, 'writes "a": 1'],
  ['KV/Range', A, { result: { kvs: [kv] } }, 'reads "a": 1'],
  ['KV/Range', A, { result: { kvs: [kv, kv] } }, 'reads "a": 2 keys'],
  ['KV/Range', A, { result: {} }, 'reads "a": key not found'],
  ['KV/DeleteRange', A, { result: { deleted: '1' } }, 'deletes "a"'],
  ['KV/DeleteRange', A, { result: {} }, 'deletes "a": key not found'],
  [
    ...(['KV/Txn', { success: [{ request_put: kv }] }, { result: {} }] as const),
    'conditionally writes "a": compare failed',
  ],
  ['KV/Txn', {}, { result: { succeeded: true } }, 'runs a transaction'],
  ['Lease/LeaseGrant', { TTL: '5' }, { result: { ID: '7' } }, 'requests a lease: TTL 5s'],
  ['Cluster/MemberList', {}, { result: {} }, 'lists members'],
])('formats %s with request %j and response %j', (method, message, response, expected) => {
  const url = `http://10.10.10.1:2379/etcdserverpb.${method}`
  const call = describeClientCall({ method: 'POST', url, body: json(message) })

  expect(formatCompletedCall(call, { status: 200, headers: [], body: json(response) })).toBe(
    expected,
  )
})

test('treats a gRPC error as a failure although the HTTP status is 200', () => {
  const url = 'http://10.10.10.1:2379/etcdserverpb.KV/Put'
  const call = describeClientCall({ method: 'POST', url, body: json(kv) })
  const error = { grpc_code: 5, message: 'etcdserver: requested lease not found' }
  const response = { status: 200, headers: [], body: JSON.stringify({ error }) }

  expect(isErrorResponse(call, response)).toBe(true)
  expect(formatCompletedCall(call, response)).toBe('writes "a": 1, requested lease not found')
})

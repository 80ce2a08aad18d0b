import { expect, test } from 'vitest'
import {
  describeClientCall,
  formatCompletedCall,
  isErrorResponse,
} from '../../../src/analysis/render/format-http.ts'
import { withGrpcPreview } from '../../../src/sim/network/grpc-preview.ts'
import type { GrpcMessage } from '../../../src/sim/network/http.ts'

const carrying = (message: GrpcMessage) =>
  withGrpcPreview({ body: '' }, { kind: 'grpc', messages: [message] })
const A = { key: 'a' }
const kv = { ...A, value: '1' }

test.each([
  ['KV/Put', kv, {}, 'writes "a": 1'],
  ['KV/Range', A, { kvs: [kv] }, 'reads "a": 1'],
  ['KV/Range', A, { kvs: Array(9).fill(kv), count: 9 }, 'reads "a": 9 keys'],
  ['KV/Range', A, {}, 'reads "a": key not found'],
  ['KV/Range', { ...A, countOnly: true }, { count: 3 }, 'reads "a": 3 keys'],
  ['KV/Range', { ...A, countOnly: true }, { count: 1 }, 'reads "a": 1 key'],
  ['KV/DeleteRange', A, { deleted: 1 }, 'deletes "a"'],
  ['KV/DeleteRange', A, {}, 'deletes "a": key not found'],
  [
    ...(['KV/Txn', { success: [{ requestPut: kv }] }, {}] as const),
    'conditionally writes "a": 1, compare failed',
  ],
  ['KV/Put', { key: '/a\nb' }, {}, 'writes "/a\\nb": ""'],
  ['KV/Range', { key: '/' }, { kvs: [{ key: '/a', value: '1' }] }, 'reads /: /a = 1'],
  ['KV/Range', { ...A, keysOnly: true }, { kvs: [A] }, 'reads "a" (keys only): a'],
  [
    'KV/Txn',
    { failure: [{ requestPut: kv }] },
    {},
    'runs a transaction: compare failed, so it writes "a": 1',
  ],
  ['KV/Txn', {}, { succeeded: true }, 'runs a transaction'],
  ['Lease/LeaseGrant', { ttl: 5 }, { id: '7' }, 'requests a lease: TTL 5s'],
  ['Cluster/MemberList', {}, {}, 'lists members'],
])('formats %s with request %j and response %j', (method, message, response, expected) => {
  const url = `http://10.10.10.1:2379/etcdserverpb.${method}`
  const call = describeClientCall({ method: 'POST', url, ...carrying(message) }, false)

  expect(formatCompletedCall(call, { status: 200, headers: [], ...carrying(response) })).toBe(
    expected,
  )
})

test('treats a gRPC error as a failure although the HTTP status is 200', () => {
  const url = 'http://10.10.10.1:2379/etcdserverpb.KV/Put'
  const call = describeClientCall({ method: 'POST', url, ...carrying(kv) }, false)
  const error = { code: 5, text: 'etcdserver: requested lease not found' }
  const response = withGrpcPreview(
    { status: 200, headers: [], body: '' },
    { kind: 'grpc', messages: [], error },
  )

  expect(isErrorResponse(call, response)).toBe(true)
  expect(formatCompletedCall(call, response)).toBe('writes "a": 1, requested lease not found')
})

import { describe, expect, test } from 'vitest'
import {
  decideCreateState,
  decidePeerList,
  decideRegistration,
  NO_PEERS_ERROR,
  withoutScheme,
} from '../../../src/etcd/discovery/v04/decision.ts'

const KEY_EXISTS_412 =
  '{"errorCode":105,"message":"Key already exists","cause":"/_etcd/registry/t/_state","index":6}\n'
const MISSING_404 =
  '{"errorCode":100,"message":"Key not found","cause":"/_etcd/registry/t","index":3}\n'

describe('registration', () => {
  test('succeeds on status 200 or 201', () => {
    const body = '{"action":"set","node":{"key":"/t/a"}}'
    expect(decideRegistration({ status: 201, body })).toEqual({ kind: 'registered' })
    expect(decideRegistration({ status: 200, body })).toEqual({ kind: 'registered' })
  })

  test('fails with the error text of go-etcd', () => {
    expect(decideRegistration({ status: 404, body: MISSING_404 })).toEqual({
      kind: 'error',
      error: '100: Key not found (/_etcd/registry/t) [3]',
    })
  })
})

describe('creating _state', () => {
  test('succeeds when the response has the value "started"', () => {
    const body = '{"action":"create","node":{"key":"/t/_state","value":"started"}}'
    expect(decideCreateState({ status: 201, body })).toEqual({ kind: 'created' })
  })

  test('treats error 105 as an existing _state, regardless of the status', () => {
    expect(decideCreateState({ status: 412, body: KEY_EXISTS_412 })).toEqual({ kind: 'exists' })
    expect(decideCreateState({ status: 400, body: KEY_EXISTS_412 })).toEqual({ kind: 'exists' })
  })

  test('fails on any other error', () => {
    expect(
      decideCreateState({ status: 403, body: '{"errorCode":102,"message":"Not a file"}' }),
    ).toEqual({
      kind: 'error',
      error: '102: Not a file () [0]',
    })
  })
})

describe('listing peers', () => {
  const entry = (name: string, ip: string) =>
    `{"key":"/_etcd/registry/t/${name}","value":"http://${ip}:7001"}`
  const list = (...entries: string[]) => ({
    status: 200,
    body: `{"action":"get","node":{"key":"/_etcd/registry/t","dir":true,"nodes":[${entries}]}}`,
  })

  test('keeps the response order and skips this machine', () => {
    const response = list(entry('c', '10.0.0.3'), entry('a', '10.0.0.1'), entry('b', '10.0.0.2'))
    expect(decidePeerList(response, 'a', '/t')).toEqual({
      kind: 'peers',
      urls: ['http://10.0.0.3:7001', 'http://10.0.0.2:7001'],
    })
  })

  test('keeps a peer whose name merely ends with the name of this machine', () => {
    expect(decidePeerList(list(entry('ba', '10.0.0.2')), 'a', '/t')).toMatchObject({
      kind: 'peers',
    })
  })

  test('reports no peers when no other machine is registered', () => {
    const noPeers = { kind: 'no-peers', error: NO_PEERS_ERROR }
    expect(decidePeerList(list(entry('a', '10.0.0.1')), 'a', '/t')).toEqual(noPeers)
    expect(decidePeerList({ status: 200, body: '{"action":"get","node":{}}' }, 'a', '/t')).toEqual(
      noPeers,
    )
  })

  test('fails with the prefix in the error when the response has no node', () => {
    expect(decidePeerList({ status: 200, body: '{"action":"get"}' }, 'a', '/t')).toEqual({
      kind: 'error',
      error: "/t key doesn't exist.",
    })
  })
})

test.each([
  ['404 page not found\n', "invalid character 'p' after top-level value"],
  ['<html>', "invalid character '<' looking for beginning of value"],
  ['', 'unexpected end of JSON input'],
])('reports the Go JSON error for body %j', (body, error) => {
  expect(decideCreateState({ status: 404, body })).toEqual({ kind: 'error', error })
})

test('withoutScheme strips the scheme and path of a peer URL', () => {
  expect(['http://10.0.0.1:7001', 'https://a:1/x', '10.0.0.1:7001'].map(withoutScheme)).toEqual([
    '10.0.0.1:7001',
    'a:1',
    '10.0.0.1:7001',
  ])
})

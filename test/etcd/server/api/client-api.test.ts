import { expect, test } from 'vitest'
import { InProcessMember, type PORTS } from '../../../conformance/v2-keys/member.ts'
import type { Call } from '../../../conformance/v2-keys/probe.ts'

/** Reduces a response to its status, the headers that vary, and its body. */
function summarize({ head, body }: Call): readonly string[] {
  const names = /^(Content-|Transfer-|Connection|Allow|X-Etcd-Index|X-Raft-Term)/
  const headers = (head?.headers ?? []).filter(([name]) => names.test(name))
  return [String(head?.status), ...headers.map(([name, value]) => `${name}: ${value}`), body]
}

function sendAll(
  member: InProcessMember,
  requests: readonly (readonly [method: string, path: string, body?: string])[],
  port: keyof typeof PORTS = 'client',
): readonly (readonly string[])[] {
  return requests.map(([method, path, body]) => {
    return summarize(
      member.request({ method, path, ...(body === undefined ? {} : { body }) }, port),
    )
  })
}

test('responds to HEAD with Content-Length but no body, and chunks long bodies', () => {
  const member = new InProcessMember([], [])
  const long = 'v'.repeat(2100)

  expect(
    sendAll(member, [
      ['PUT', '/v2/keys/a?noValueOnSuccess=true', 'value=1'],
      ['HEAD', '/v2/keys/a?quorum=true'],
      ['HEAD', '/v2/keys/none'],
      ['PUT', '/v2/keys/b', `value=${long}`],
      ['GET', '/v2/keys/%'],
    ]),
  ).toEqual([
    ['201', 'Content-Type: application/json', 'X-Etcd-Index: 4', 'X-Raft-Term: 2'].concat([
      'Content-Length: 17',
      '{"action":"set"}\n',
    ]),
    ['200', 'Content-Type: application/json', 'X-Etcd-Index: 4', 'X-Raft-Term: 2'].concat([
      'Content-Length: 84',
      '',
    ]),
    ['404', 'Content-Type: application/json', 'X-Etcd-Index: 4', 'Content-Length: 70', ''],
    ['201', 'Content-Type: application/json', 'X-Etcd-Index: 5', 'X-Raft-Term: 2']
      .concat(['Transfer-Encoding: chunked'])
      .concat([
        `{"action":"set","node":{"key":"/b","value":"${long}","modifiedIndex":5,"createdIndex":5}}\n`,
      ]),
    ['400', 'Content-Type: text/plain; charset=utf-8', 'Connection: close', '400 Bad Request'],
  ])
})

test('counts its own startup operations in the store statistics', () => {
  const { body } = new InProcessMember([], []).request({ method: 'GET', path: '/v2/stats/store' })

  expect(JSON.parse(body)).toMatchObject({ getsFail: 1, setsSuccess: 2, createSuccess: 1 })
})

test('serves /members, /version and /members/promote on the peer port', () => {
  const member = new InProcessMember([], [])
  const text = 'Content-Type: text/plain; charset=utf-8'
  const memberList =
    '[{"id":13195394291058371180,"peerURLs":["http://127.0.0.1:2380"],"name":"default","clientURLs":["http://127.0.0.1:2379"]}]\n'

  expect(
    sendAll(
      member,
      [
        ['GET', '/members'],
        ['PUT', '/members', ''],
        ['GET', '/version'],
        ['GET', '/v2/keys/a'],
        ['POST', '/members/promote/13195394291058371180'],
        ['POST', '/members/promote/7'],
        ['POST', '/members/promote/b71f75320dc06a6c'],
      ],
      'peer',
    ),
  ).toEqual([
    ['200', 'Content-Type: application/json', 'Content-Length: 123', memberList],
    ['405', 'Allow: GET', text, 'Content-Length: 19', 'Method Not Allowed\n'],
    [
      '200',
      'Content-Type: application/json',
      'Content-Length: 45',
      '{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}',
    ],
    ['404', text, 'Content-Length: 19', '404 page not found\n'],
    ['412', text, 'Content-Length: 46', 'membership: can only promote a learner member\n'],
    ['404', text, 'Content-Length: 25', 'membership: ID not found\n'],
    ['404', text, 'Content-Length: 45', 'member b71f75320dc06a6c not found in cluster\n'],
  ])
})

test('times out writes, fails /health and reports no leader without a quorum', () => {
  const member = new InProcessMember([], [])
  const body = '{"peerURLs":["http://127.0.0.1:9"]}'
  const headers = { 'Content-Type': 'application/json' }
  const added = member.request({ method: 'POST', path: '/v2/members', headers, body })

  expect(added.head?.status).toBe(201)
  const before = member.nowUs
  expect(member.request({ method: 'PUT', path: '/v2/keys/a', body: 'value=1' }).body).toBe(
    '{"errorCode":300,"message":"Raft Internal Error","cause":"etcdserver: request timed out","index":0}\n',
  )
  expect(member.nowUs - before).toBe(7_000_000)
  expect(member.request({ method: 'GET', path: '/health' }).body).toBe('{"health":"false"}\n')
  expect(member.request({ method: 'GET', path: '/v2/members/leader' }).body).toBe(
    '{"message":"During election"}',
  )
})

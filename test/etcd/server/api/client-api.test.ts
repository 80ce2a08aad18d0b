import { expect, test } from 'vitest'
import { LoneMember, type PORTS } from '../../../conformance/v2-keys/member.ts'
import type { Call } from '../../../conformance/v2-keys/probe.ts'

/** The head's first line, the headers that differ between answers, and the body. */
function shown({ head, body }: Call): readonly string[] {
  const names = /^(Content-|Transfer-|Connection|Allow|X-Etcd-Index|X-Raft-Term)/
  const headers = (head?.headers ?? []).filter(([name]) => names.test(name))
  return [String(head?.status), ...headers.map(([name, value]) => `${name}: ${value}`), body]
}

function answers(
  member: LoneMember,
  requests: readonly (readonly [method: string, path: string, body?: string])[],
  port: keyof typeof PORTS = 'client',
): readonly (readonly string[])[] {
  return requests.map(([method, path, body]) => {
    return shown(member.ask({ method, path, ...(body === undefined ? {} : { body }) }, port))
  })
}

test('HEAD gets the head only, with the length of the body, and long bodies leave in chunks', () => {
  const member = new LoneMember([], [])
  const long = 'v'.repeat(2100)

  expect(
    answers(member, [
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

test('a fresh member has counted what it did itself', () => {
  const { body } = new LoneMember([], []).ask({ method: 'GET', path: '/v2/stats/store' })

  expect(JSON.parse(body)).toMatchObject({ getsFail: 1, setsSuccess: 2, createSuccess: 1 })
})

test('the peer port knows members, version and promotions', () => {
  const member = new LoneMember([], [])
  const text = 'Content-Type: text/plain; charset=utf-8'
  const lone =
    '[{"id":13195394291058371180,"peerURLs":["http://127.0.0.1:2380"],"name":"default","clientURLs":["http://127.0.0.1:2379"]}]\n'

  expect(
    answers(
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
    ['200', 'Content-Type: application/json', 'Content-Length: 123', lone],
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

test('a member without a quorum says so in three ways', () => {
  const member = new LoneMember([], [])
  const body = '{"peerURLs":["http://127.0.0.1:9"]}'
  const headers = { 'Content-Type': 'application/json' }
  const added = member.ask({ method: 'POST', path: '/v2/members', headers, body })

  expect(added.head?.status).toBe(201)
  const before = member.nowUs
  expect(member.ask({ method: 'PUT', path: '/v2/keys/a', body: 'value=1' }).body).toBe(
    '{"errorCode":300,"message":"Raft Internal Error","cause":"etcdserver: request timed out","index":0}\n',
  )
  expect(member.nowUs - before).toBe(7_000_000)
  expect(member.ask({ method: 'GET', path: '/health' }).body).toBe('{"health":"false"}\n')
  expect(member.ask({ method: 'GET', path: '/v2/members/leader' }).body).toBe(
    '{"message":"During election"}',
  )
})

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { memberCommand } from '../../../src/etcd/client/member.ts'
import type { MemberChange } from '../../../src/etcd/client/member-change.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { Lab } from '../discovery/lab.ts'

const SERVER = '10.10.10.1'
const ENDPOINT = `http://${SERVER}:2379`
const LIST = JSON.stringify({
  members: [
    { id: 'd0415db92f05f75a', name: 'm2', peerURLs: ['http://10.10.10.2:2380'], clientURLs: [] },
    { id: '2b964826bb135db1', name: '', peerURLs: ['http://203.0.113.4:2380'], clientURLs: [] },
  ],
})
const LEADER = JSON.stringify({ id: '1', name: 'm1', peerURLs: [`http://${SERVER}:2380`] })

type Replies = ReadonlyMap<string, readonly [status: number, body: string]>

/** A stub API that responds by path, with 204 for unknown paths. */
const api: Program<Replies, Replies> = {
  name: 'api',
  timers: [],
  start(system, replies) {
    system.listen(2379)
    system.listen(2380)
    return replies
  },
  handle(replies, input, system) {
    if (input.kind !== 'request') return
    const [status, body] = replies.get(input.request.path) ?? [204, '']
    system.sendResponse(input.exchange, { status, headers: [] }, body)
  },
  clone: (replies) => replies,
}

function change(what: MemberChange, list: readonly [number, string] = [200, LIST]) {
  const lab = new Lab()
  const replies = new Map([
    ['/v2/members', list],
    ['/v2/members/leader', [200, LEADER] as const],
  ])
  lab.start(SERVER, api, replies)
  const options = { id: 'r1', endpoint: ENDPOINT, change: what, timeoutUs: seconds(5) }
  lab.start('10.10.10.9', memberCommand, options)
  lab.run(seconds(10))
  const wire = lab.wire.map(({ request }) => `${request.method} ${request.path} ${request.body}`)
  return { wire, events: lab.events.map(({ event }) => event), code: lab.exits[0]?.code }
}

const requested = (method: string, url: string) => ({
  kind: 'client.requested',
  id: 'r1',
  method,
  url,
})
const responded = (status: number) => ({ kind: 'client.responded', id: 'r1', status })

const M4 = { member: 'm4', hosts: ['10.10.10.4', '203.0.113.4'] }

describe('memberCommand', () => {
  test('adds a member by peer URL without a prior query', () => {
    const peerUrls = ['http://10.10.10.4:2380']

    const { wire, events } = change({ kind: 'add', member: 'm4', peerUrls })

    expect(wire).toEqual(['POST /v2/members {"peerURLs":["http://10.10.10.4:2380"]}'])
    expect(events).toMatchObject([requested('POST', `${ENDPOINT}/v2/members`), responded(200)])
  })

  test('removes the member whose peer URL matches an address of the machine', () => {
    const { wire, events, code } = change({ kind: 'remove', ...M4 })

    expect(wire).toEqual(['GET /v2/members ', 'DELETE /v2/members/2b964826bb135db1 '])
    const url = `${ENDPOINT}/v2/members/2b964826bb135db1`
    expect(events).toMatchObject([requested('DELETE', url), responded(204)])
    expect(code).toBe(0)
  })

  test('updates the peer URLs of a member by ID', () => {
    const { wire } = change({ kind: 'update', ...M4, peerUrls: ['http://10.10.10.4:2380'] })

    expect(wire[1]).toBe('PUT /v2/members/2b964826bb135db1 {"peerURLs":["http://10.10.10.4:2380"]}')
  })

  test('promotes through the peer port of the leader, with a decimal ID', () => {
    const { wire, events } = change({ kind: 'promote', ...M4 })

    expect(wire).toEqual([
      'GET /v2/members ',
      'GET /v2/members/leader ',
      'POST /members/promote/3140777121322065329 ',
    ])
    const url = `http://${SERVER}:2380/members/promote/3140777121322065329`
    expect(events[0]).toMatchObject(requested('POST', url))
  })

  test('sends the machine name as the ID if the member is not listed', () => {
    const { wire } = change({ kind: 'remove', member: 'm5', hosts: ['10.10.10.5'] })

    expect(wire[1]).toBe('DELETE /v2/members/m5 ')
  })

  test('reports the response of a failed member list query and stops', () => {
    const { wire, events } = change({ kind: 'remove', ...M4 }, [503, '{}'])

    expect(wire).toEqual(['GET /v2/members '])
    expect(events).toMatchObject([requested('GET', `${ENDPOINT}/v2/members`), responded(503)])
  })
})

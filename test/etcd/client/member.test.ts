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

/** Answers by path; what it does not know is 204. */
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
    system.answer(input.exchange, { status, headers: [] }, body)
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
  return { wire, told: lab.events.map(({ event }) => event), code: lab.exits[0]?.code }
}

const called = (method: string, url: string) => ({ kind: 'client.requested', id: 'r1', method, url })
const answered = (status: number) => ({ kind: 'client.responded', id: 'r1', status })

const M4 = { member: 'm4', hosts: ['10.10.10.4', '203.0.113.4'] }

describe('a change of members', () => {
  test('adds by the peer URL, and asks nothing before', () => {
    const peerUrls = ['http://10.10.10.4:2380']

    const { wire, told } = change({ kind: 'add', member: 'm4', peerUrls })

    expect(wire).toEqual(['POST /v2/members {"peerURLs":["http://10.10.10.4:2380"]}'])
    expect(told).toMatchObject([called('POST', `${ENDPOINT}/v2/members`), answered(200)])
  })

  test('removes by the id that stands beside one of the machine addresses', () => {
    const { wire, told, code } = change({ kind: 'remove', ...M4 })

    expect(wire).toEqual(['GET /v2/members ', 'DELETE /v2/members/2b964826bb135db1 '])
    const url = `${ENDPOINT}/v2/members/2b964826bb135db1`
    expect(told).toMatchObject([called('DELETE', url), answered(204)])
    expect(code).toBe(0)
  })

  test('updates the peer URLs under the id', () => {
    const { wire } = change({ kind: 'update', ...M4, peerUrls: ['http://10.10.10.4:2380'] })

    expect(wire[1]).toBe('PUT /v2/members/2b964826bb135db1 {"peerURLs":["http://10.10.10.4:2380"]}')
  })

  test('promotes through the peer port of the leader, by the id as a decimal number', () => {
    const { wire, told } = change({ kind: 'promote', ...M4 })

    expect(wire).toEqual([
      'GET /v2/members ',
      'GET /v2/members/leader ',
      'POST /members/promote/3140777121322065329 ',
    ])
    const url = `http://${SERVER}:2380/members/promote/3140777121322065329`
    expect(told[0]).toMatchObject(called('POST', url))
  })

  test('asks for a machine that is on no list by its name', () => {
    const { wire } = change({ kind: 'remove', member: 'm5', hosts: ['10.10.10.5'] })

    expect(wire[1]).toBe('DELETE /v2/members/m5 ')
  })

  test('ends with the answer to its question when that is no good one', () => {
    const { wire, told } = change({ kind: 'remove', ...M4 }, [503, '{}'])

    expect(wire).toEqual(['GET /v2/members '])
    expect(told).toMatchObject([called('GET', `${ENDPOINT}/v2/members`), answered(503)])
  })
})

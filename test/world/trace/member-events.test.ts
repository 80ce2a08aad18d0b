import { describe, expect, test } from 'vitest'
import type { Invariant } from '../../../src/analysis/invariants/invariant.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { EVENT_KINDS, eventFieldsOf } from '../../../src/world/trace/event-schema.ts'
import type { TraceRecord } from '../../../src/world/trace-record.ts'

const removedIsNeverElected: Invariant<Set<string>, TraceRecord> = {
  name: 'removed-is-never-elected',
  description: 'A removed member is never elected.',
  kinds: ['member.removed', 'raft.became-leader'],
  create: () => new Set(),
  clone: (removed) => new Set(removed),
  onEvent(removed, { seq, t, machine, event }) {
    if (event.kind === 'member.removed') removed.add(event.peerId)
    if (event.kind !== 'raft.became-leader' || !removed.has(event.memberId)) return undefined
    const message = `${machine} was elected after its removal.`
    return { invariant: 'removed-is-never-elected', message, at: t, seq, causes: [seq] }
  },
}

const REMOVALS = {
  '0.4': {
    curl: {
      url: 'http://10.10.10.2:7001/v2/admin/machines/name-1',
      method: 'DELETE',
      redirects: 3,
    },
  },
  '3.4': { etcdctl: { run: 'member remove $m1', to: 'm2' } },
  '3.6': { etcdctl: { run: 'member remove $m1', to: 'm2' } },
} as const

/** Returns a machine whose member has another name than the machine. The first one leads first. */
function createMachine(version: keyof typeof REMOVALS, number: number) {
  const ip = `10.10.10.${number}`
  const cluster = [1, 2, 3].map((other) => `name-${other}=http://10.10.10.${other}:2380`)
  const flags =
    version === '0.4'
      ? [
          `-addr=${ip}:4001`,
          `-peer-addr=${ip}:7001`,
          ...(number === 1 ? [] : ['-peers=10.10.10.1:7001']),
        ]
      : [
          `--listen-peer-urls=http://${ip}:2380`,
          `--initial-advertise-peer-urls=http://${ip}:2380`,
          `--listen-client-urls=http://${ip}:2379`,
          `--advertise-client-urls=http://${ip}:2379`,
          `--initial-cluster=${cluster.join(',')}`,
          `--election-timeout=${number === 1 ? 1000 : 5000}`,
        ]
  return {
    name: `m${number}`,
    'private-ipv4': ip,
    'boot-at': version === '0.4' ? `${2 * (number - 1)}s` : '0s',
    etcd: { flags: [`--name=name-${number}`, ...flags] },
  }
}

describe.each(['0.4', '3.4', '3.6'] as const)(
  'when the leader of etcd %s is removed',
  (version) => {
    const run = runScenario(
      scenario({
        'etcd-version': version,
        machines: [1, 2, 3].map((number) => createMachine(version, number)),
        steps: [{ at: '20s', ...REMOVALS[version], 'allow-failure': true }],
        duration: '40s',
      }),
      { properties: [removedIsNeverElected] },
    )
    const records = [...run.trace]
    const election = records.find(({ event }) => event.kind === 'raft.became-leader')
    const removal = records.find(({ event }) => event.kind === 'member.removed')

    test('it is never elected again', () => {
      const elections = records.filter(({ event }) => event.kind === 'raft.became-leader')

      expect(run.violations).toEqual([])
      expect(elections.at(0)?.machine).toBe('m1')
      expect(elections.at(-1)?.machine).toMatch(/^m[23]$/)
    })

    test('the invariant would notice if it were', () => {
      const state = removedIsNeverElected.create()
      const replayed = [removal, election].map(
        (record) => record && removedIsNeverElected.onEvent(state, record, false),
      )

      expect(replayed).toMatchObject([undefined, { message: 'm1 was elected after its removal.' }])
    })

    test('every peer has the machine, name and ID under which it reports its own events', () => {
      const members = new Set<string>()
      const peers = new Set<string>()
      for (const { machine, event } of records) {
        if ('memberId' in event) members.add(`${machine} ${event.name} ${event.memberId}`)
        // A member that joins etcd 0.4 hears from the leader before it knows the leader's URL.
        const isJoining =
          version === '0.4' && event.kind === 'raft.leader-changed' && event.previousLeaderId === ''
        if ('peerId' in event && event.peerId !== '' && !isJoining) {
          peers.add(`${event.peerMachine} ${event.peerName} ${event.peerId}`)
        }
      }

      expect(removal?.event).toMatchObject({ peerMachine: 'm1', peerName: 'name-1' })
      expect(members.size).toBe(3)
      expect(peers).toEqual(members)
    })
  },
)

test('a field has the same type in every kind of event', () => {
  const types = new Map<string, string>()
  for (const kind of EVENT_KINDS) {
    for (const [field, nullableType] of eventFieldsOf(kind) ?? []) {
      const type = nullableType.replace('?', '')
      expect(type, `${field} of ${kind}`).toBe(types.get(field) ?? type)
      types.set(field, type)
    }
  }
})

test('event-peer is the machine of the peer', () => {
  const step = { at: '0s', when: { kind: 'raft.voted' }, crash: 'event-peer' }
  const records = [...runScenario(scenario({ cluster: 3, steps: [step], duration: '10s' })).trace]
  const vote = records.find(({ event }) => event.kind === 'raft.voted')
  const crash = records.find(({ event }) => event.kind === 'machine.crashed')

  expect(vote?.event).toMatchObject({ peerMachine: crash?.machine })
})

test('a member reports each change of a v3 key once, and the leader the expiry of a lease', () => {
  const steps = [
    { at: '10s', put: { key: '/é', value: '1', ttl: 5 } },
    { at: '11s', reboot: 'm1' },
  ]
  const { trace } = runScenario(scenario({ cluster: 1, steps, duration: '30s' }))

  expect(
    [...trace.of(new Set(['kv.changed', 'lease.expired']))].map(({ event }) => event),
  ).toMatchObject([
    { kind: 'kv.changed', operation: 'put', key: '/é', revision: 2 },
    { kind: 'lease.expired', lease: expect.stringMatching(/^[\da-f]{16}$/), keys: ['/é'] },
    { kind: 'kv.changed', operation: 'delete', key: '/é', revision: 3 },
  ])
})

import { expect, test } from 'vitest'
import type { ClusterView, MemberState } from '../../../src/analysis/invariants/property.ts'
import { isSameMemberState, LazyClusterView } from '../../../src/harness/engine/cluster-view.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { always, createReport, scenario } from '../../../src/index.ts'
import { generateFuzzScenario } from '../../../src/search/generated.ts'
import { NO_MEMBER } from '../../../src/sim/host/member-view.ts'

type Read = (cluster: ClusterView) => unknown

const describeMember = (member: MemberState) => ({ ...member, members: member.members })

/** Each gets its own run, since a predicate that reads `healthy` would hide what the others miss. */
const FIELDS: Record<Exclude<keyof ClusterView, 'leaders'> | 'keys', Read> = {
  members: ({ members, leaders }) => [members.map(describeMember), leaders.map(describeMember)],
  keys: ({ members }) => members.map(({ keys }) => [...keys]),
  registry: ({ registry }) => registry,
  currentMembers: ({ currentMembers }) => currentMembers,
  healthy: ({ healthy }) => healthy,
  quorum: ({ quorum }) => quorum,
}

/** Requires after every event that a property has seen the present value. Returns calls per event. */
function follow(subject: Simulation['scenario'], read: Read, maxEvents: number): number {
  let [seen, calls, events] = ['', 0, 0]
  const property = always('follows', (cluster) => {
    seen = JSON.stringify(read(cluster))
    calls += 1
    return true
  })
  const run = Simulation.start({ ...subject, from: 'power-on' }, { properties: [property] })
  const compare = () => {
    const actual = JSON.stringify(read(new LazyClusterView(run)))
    if (seen !== actual) expect(seen, `at ${run.now} µs`).toBe(actual)
    events += 1
    return false
  }
  run.runUntil(compare, { maxEvents, isEventDriven: true })
  return calls / events
}

test.each([
  ['0.4', 'bootstrap', '1'],
  ['0.4', 'lifecycle', '2'],
  ['3.4', 'bootstrap', '3'],
  ['3.5', 'lifecycle', '4'],
  ['3.6', 'traffic', '5'],
] as const)(
  'a property sees each change of each field at once: %s, %s',
  (etcdVersion, kind, seed) => {
    const generated = generateFuzzScenario({ etcdVersion, kinds: [kind] }, seed)

    for (const read of Object.values(FIELDS)) follow(generated, read, 10_000)
  },
  120_000,
)

test('a property is not evaluated after heartbeats, but sees what changed in skipped time', () => {
  const idle = scenario({ 'etcd-version': '0.4', cluster: 3, duration: '1h' })

  expect(follow(idle, FIELDS.members, 100_000)).toBeLessThan(0.2)
})

test('a change of any single field of a member counts', () => {
  const listed = { name: '', peerUrl: '', clientUrl: '' }
  const before = { ...NO_MEMBER, members: [listed] }
  const others: Omit<MemberState, 'machine' | 'keys'> = {
    id: 'a',
    name: 'a',
    role: 'leader',
    isLearner: true,
    isBlocked: true,
    appliedIndex: 1,
    term: 1,
    clusterId: 'a',
    commitIndex: 1,
    members: [listed, listed],
  }
  const changes = [
    ...Object.entries(others).map(([field, value]) => ({ [field]: value })),
    ...Object.keys(listed).map((field) => ({ members: [{ ...listed, [field]: 'a' }] })),
  ]

  expect(changes.filter((change) => isSameMemberState(before, { ...before, ...change }))).toEqual(
    [],
  )
})

test('a report lists no machine that is not meant to run etcd', () => {
  const machines = [{ name: 'app', 'private-ipv4': '10.10.10.9', bare: true }]
  const simulation = Simulation.start(scenario({ cluster: 1, machines, duration: '5s' }))
  simulation.runToEnd()

  expect(createReport(simulation)).toMatchObject({
    clusters: [{ members: [{ name: 'm1', state: expect.stringContaining('leader') }] }],
    otherMachines: [],
  })
})

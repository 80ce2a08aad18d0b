import { describe, expect, test } from 'vitest'
import { discoverySizeRespected } from '../../../src/analysis/invariants/discovery-size-respected.ts'
import type { DiscoveryRules } from '../../../src/etcd/discovery/bug-hooks.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { DISCOVERY_HOST } from '../../../src/world/host-roles.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { toCheckerEvents } from './checker-events.ts'
import { violationsOf } from './verdict.ts'

const bootstrapped = (
  id: string,
  members: readonly string[],
  token: string | null = 't',
): EventSpec[2] => ({
  kind: 'cluster.bootstrapped',
  name: id,
  memberId: id,
  clusterId: 'c',
  token,
  memberIds: members,
})
const messagesOf = (...run: EventSpec[]) =>
  violationsOf(discoverySizeRespected, runOf(...run)).map(({ message }) => message)

test('allows three machines to bootstrap one three-member cluster', () => {
  const three = ['a', 'b', 'c']

  expect(
    messagesOf(
      [1, 'm1', bootstrapped('a', three)],
      [2, 'm2', bootstrapped('b', three)],
      [3, 'm3', bootstrapped('c', three)],
    ),
  ).toEqual([])
})

test('reports two different member lists under one token', () => {
  expect(
    messagesOf([1, 'm1', bootstrapped('a', ['a', 'b'])], [2, 'm3', bootstrapped('c', ['a', 'c'])]),
  ).toEqual(['m1 and m3 bootstrapped with different member lists (token t).'])
})

test('reports a member missing from its own list, and two machines with one member ID', () => {
  const both = ['a', 'b']

  expect(
    messagesOf([1, 'm1', bootstrapped('a', both)], [2, 'm2', bootstrapped('x', both)]),
  ).toEqual(['m2 bootstrapped with a member list that does not include it (token t).'])
  expect(
    messagesOf([1, 'm1', bootstrapped('a', both)], [2, 'm2', bootstrapped('a', both)]),
  ).toEqual(['m1 and m2 have the same member ID (token t).'])
})

test('reports a machine that bootstraps before the token is full', () => {
  const member = { name: 'service', memberId: 's' }
  const id = 'a'.repeat(16)
  const registration = { operation: 'create', key: `/registry/t/${id}`, storeIndex: 1 } as const
  const stored = { kind: 'discovery.token-stored', token: 't', size: 2 } as const
  const records = [
    { seq: 0, t: 0, machine: DISCOVERY_HOST, cause: 0, event: stored },
    ...runOf(
      [1, DISCOVERY_HOST, { kind: 'store.changed', ...member, ...registration }],
      [2, 'm1', bootstrapped(id, [id, 'b'])],
    ),
  ]

  expect(violationsOf(discoverySizeRespected, records)).toMatchObject([
    { message: 'm1 bootstrapped after 1 of 2 registrations (token t).' },
  ])
})

test('reports a member list with a registration that came too late', () => {
  const ids = ['a'.repeat(16), 'b'.repeat(16), 'c'.repeat(16)] as const
  const change = {
    kind: 'kv.changed',
    name: 's',
    memberId: 's',
    operation: 'put',
    revision: 1,
  } as const
  const records = toCheckerEvents(
    [0, DISCOVERY_HOST, { kind: 'discovery.token-stored', token: 't', size: 2 }],
    ...ids.map((id) => [1, DISCOVERY_HOST, { ...change, key: `/t/members/${id}` }] as const),
    [2, 'm1', bootstrapped(ids[0], [ids[0], ids[2]])],
  )

  expect(violationsOf(discoverySizeRespected, records)).toMatchObject([
    { message: `m1 bootstrapped with member ${ids[2]}, which registered too late (token t).` },
  ])
})

test('ignores clusters without a token', () => {
  expect(
    messagesOf(
      [1, 'm1', bootstrapped('a', ['a'], null)],
      [2, 'm2', bootstrapped('b', ['b'], null)],
    ),
  ).toEqual([])
})

describe.each(['discovery-v2', 'discovery-v3'] as const)('%s', (bootstrap) => {
  /** Boots three machines, a second apart, with a token of size 2. */
  function listViolations(selectMembers: DiscoveryRules['selectMembers']) {
    const bug = { name: 'selection', hooks: { discovery: { selectMembers } } }
    const cluster = { size: 3, bootstrap, 'boot-at': ['0s', '3s', '6s'] }
    const input = { 'etcd-version': '3.6', cluster, discovery: { size: 2 }, duration: '12s' }
    return runScenario(scenario(input), { bugs: [bug] }).violations.map(({ message }) => message)
  }

  // In both tests only the last machine bootstraps, so no member list contradicts another.
  const onlyLast =
    (from: number): DiscoveryRules['selectMembers'] =>
    (all, _, ownId) => {
      if (all.length === 3) return all.slice(from)
      return all.some(({ id }) => id === ownId) ? null : all
    }

  // The client of v2 discovery notices this mistake by itself.
  if (bootstrap === 'discovery-v3')
    test('reports a member list that is longer than the size', () => {
      expect(listViolations(onlyLast(0)).join()).toMatch(
        /m3 bootstrapped with 3 members instead of 2/,
      )
    })

  test('reports a machine that registered too late', () => {
    expect(listViolations(onlyLast(1)).join()).toMatch(/m3 .* not among the first 2 registrations/)
  })
})

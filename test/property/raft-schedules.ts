import fc from 'fast-check'
import type { Feature, Schedule } from '../etcd/raft/schedule.ts'

const COMMON_FEATURES: Feature[] = [
  'pre-vote',
  'check-quorum',
  'async',
  'limits',
  'one-by-one',
  'step-down',
]
const RARE_FEATURES: Feature[] = ['lazy', 'slow-heartbeat', '3.4']

/** Selects any member; 0 selects the leader. */
const member = fc.nat({ max: 9 })
const mostlyLeader = fc.oneof(
  { weight: 2, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: member },
)
const smallCount = fc.nat({ max: 3 })
const messageIndex = fc.nat({ max: 30 })

/**
 * Commands and their argument ranges, weighted so that most schedules elect a leader and replicate
 * entries.
 */
const COMMANDS: readonly {
  readonly name: string
  readonly weight: number
  readonly first: fc.Arbitrary<number>
  readonly second?: fc.Arbitrary<number>
}[] = [
  { name: 'flush', weight: 14, first: fc.constantFrom(1, 1, 2, 4) },
  { name: 'deliver', weight: 10, first: messageIndex },
  { name: 'drop', weight: 2, first: messageIndex },
  { name: 'duplicate', weight: 3, first: messageIndex },
  { name: 'wait', weight: 8, first: member },
  { name: 'tick', weight: 3, first: member, second: smallCount },
  { name: 'campaign', weight: 3, first: member },
  { name: 'elect', weight: 3, first: member },
  { name: 'exchange', weight: 6, first: mostlyLeader, second: member },
  { name: 'drop-all', weight: 1, first: fc.constant(0) },
  { name: 'propose', weight: 9, first: mostlyLeader, second: smallCount },
  { name: 'read', weight: 5, first: mostlyLeader },
  { name: 'change', weight: 6, first: mostlyLeader, second: fc.nat({ max: 500 }) },
  { name: 'transfer', weight: 2, first: mostlyLeader, second: member },
  { name: 'compact', weight: 3, first: mostlyLeader, second: smallCount },
  { name: 'crash', weight: 2, first: mostlyLeader, second: smallCount },
  { name: 'crash-in-ready', weight: 2, first: member, second: smallCount },
  { name: 'restart', weight: 5, first: member },
  { name: 'isolate', weight: 2, first: mostlyLeader },
  { name: 'heal', weight: 3, first: fc.constant(0) },
  { name: 'ready', weight: 2, first: mostlyLeader },
  { name: 'handle', weight: 5, first: mostlyLeader },
  { name: 'append', weight: 3, first: mostlyLeader },
  { name: 'apply', weight: 3, first: mostlyLeader },
  { name: 'forget', weight: 1, first: member },
  { name: 'unreachable', weight: 1, first: mostlyLeader, second: member },
]

function commandArbitrary(commands: typeof COMMANDS): fc.Arbitrary<string> {
  return fc.oneof(
    ...commands.map(({ name, weight, first, second }) => ({
      weight,
      arbitrary:
        second === undefined
          ? first.map((a) => `${name} ${a}`)
          : fc.tuple(first, second).map(([a, b]) => `${name} ${a} ${b}`),
    })),
  )
}

const command = commandArbitrary(COMMANDS)

/** Most schedules start by electing a leader. */
const prelude = fc.constantFrom<readonly string[]>(
  [],
  ['campaign 1', 'flush 3'],
  ['campaign 2', 'flush 3'],
  ['campaign 3', 'flush 3', 'propose 0 0', 'flush 3'],
)

/** A random subset of features. Those in RARE_FEATURES are enabled half as often. */
const features = fc
  .record({
    common: fc.subarray(COMMON_FEATURES),
    rare: fc.subarray(RARE_FEATURES),
    useRare: fc.constantFrom(false, true),
  })
  .map(({ common, rare, useRare }) => (useRare ? [...common, ...rare] : common))

/** Schedules with random features and a voter count taken from `voters`. */
export function schedules(voters: readonly number[] = [3, 1, 2, 4, 5]): fc.Arbitrary<Schedule> {
  return fc.record({
    voters: fc.constantFrom(...voters),
    features,
    seed: fc.nat({ max: 9999 }),
    commands: fc
      .tuple(prelude, fc.array(command, { maxLength: 60, size: 'max' }))
      .map(([first, rest]) => [...first, ...rest]),
  })
}

const voter = fc.integer({ min: 1, max: 3 })

/**
 * Schedules of competing elections among three voters, with few messages delivered and one entry
 * per append. They stress the voting and commit rules.
 */
export const contestedElections: fc.Arbitrary<Schedule> = fc.record({
  voters: fc.constant(3),
  features: fc.constant<readonly Feature[]>(['one-by-one']),
  seed: fc.constant(0),
  commands: fc.array(
    commandArbitrary([
      { name: 'elect', weight: 5, first: voter },
      { name: 'exchange', weight: 6, first: fc.nat({ max: 3 }), second: voter },
      { name: 'drop-all', weight: 1, first: fc.constant(0) },
      { name: 'propose', weight: 1, first: fc.constant(0) },
      { name: 'read', weight: 1, first: voter },
      { name: 'flush', weight: 1, first: fc.constant(1) },
      { name: 'crash', weight: 1, first: voter },
      { name: 'restart', weight: 1, first: fc.constant(0) },
    ]),
    { minLength: 5, maxLength: 40, size: 'max' },
  ),
})

/** Schedules for three voters whose storage threads lag behind their outgoing messages. */
export const slowDisks: fc.Arbitrary<Schedule> = fc.record({
  voters: fc.constant(3),
  features: fc.constant<readonly Feature[]>(['async', 'lazy']),
  seed: fc.constant(0),
  commands: fc.array(
    commandArbitrary([
      { name: 'elect', weight: 1, first: voter },
      { name: 'exchange', weight: 8, first: fc.constant(0), second: voter },
      { name: 'propose', weight: 3, first: fc.constant(0) },
      { name: 'handle', weight: 3, first: fc.constantFrom(0, 0, 1, 2, 3) },
      { name: 'append', weight: 1, first: fc.nat({ max: 3 }) },
      { name: 'apply', weight: 2, first: fc.constantFrom(0, 0, 1, 2, 3) },
      { name: 'crash', weight: 1, first: voter, second: fc.nat({ max: 2 }) },
      { name: 'restart', weight: 1, first: fc.constant(0) },
    ]),
    { minLength: 10, maxLength: 50, size: 'max' },
  ),
})

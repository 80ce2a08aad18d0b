import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import type { ScheduledStep } from '../../world/config.ts'
import type { EventPattern } from '../../world/pattern.ts'
import {
  delayBy,
  endOf,
  FAULT_KINDS,
  type FaultContext,
  type FaultKind,
  losePower,
  onEvent,
  SYSTEMD_RESTART_US,
} from './faults.ts'
import {
  ALL_KEYS,
  callGateway,
  crashAllMembers,
  interruptReconfiguration,
  SEQUENCES,
  SNAPSHOT_SEQUENCES,
} from './sequences.ts'
import type { Mix } from './workload.ts'

export interface FaultScheduleOptions {
  readonly cluster: FaultContext['cluster']
  /** Faults start between `from` and `until`, and may end later. */
  readonly from: Micros
  readonly until: Micros
  /** Whether single faults may make a majority of the members unavailable at once. */
  readonly allowQuorumLoss: boolean
  /** The operations of the run's clients. */
  readonly mix: Mix
}

/**
 * The events that can trigger a fault, because a fault right after them is especially likely to
 * expose a bug. The trigger waits for up to `maxNth` occurrences.
 */
const TRIGGER_EVENTS: readonly (readonly [pattern: EventPattern, maxNth: number])[] = [
  [{ kind: 'raft.appended' }, 10],
  [{ kind: 'raft.applied' }, 10],
  [{ kind: 'raft.became-candidate' }, 2],
  [{ kind: 'raft.voted' }, 2],
  [{ kind: 'raft.became-leader' }, 1],
  [{ kind: 'raft.truncated' }, 1],
  [{ kind: 'raft.snapshot-taken' }, 3],
  [{ kind: 'raft.appended', command: { matches: 'compaction|lease-revoke' } }, 3],
]

/**
 * Generates the faults of a run: single faults of a random subset of kinds, sequences of faults, or
 * both. Most runs also get reads that are sent when a member is most likely to be stale.
 *
 * Source: Groce et al., "Swarm Testing": runs that omit some features find more bugs than runs that
 * use all of them.
 */
export function generateFaultSchedule(
  random: Random,
  options: FaultScheduleOptions,
): readonly ScheduledStep[] {
  if (!options.cluster.isBare) return generateSingleFaults(random, options)
  const style = random.weighted([
    [options.cluster.hasShortLogs ? 0 : 4, 'single'],
    [4, 'sequences'],
    [2, 'both'],
  ])
  return [
    ...(style === 'sequences' ? [] : generateSingleFaults(random, options)),
    ...(style === 'single' ? [] : generateSequences(random, options)),
    ...(random.chance(70) ? generateStaleReadProbes(random, options) : []),
    ...(options.mix.membership ? generateInterruptions(random, options) : []),
    ...generateRestartsAfterChanges(random, options),
  ]
}

export function generateSingleFaults(
  random: Random,
  options: FaultScheduleOptions,
): readonly ScheduledStep[] {
  const { cluster, from, until, allowQuorumLoss } = options
  const { members, electionUs, isBare } = cluster
  // Only etcd 3.x, which runs on bare machines, notices a full disk.
  const kinds: readonly FaultKind[] = Object.values(FAULT_KINDS).filter(
    (kind) => isBare || kind !== FAULT_KINDS['full-disk'],
  )
  const mix = [
    random.pick([FAULT_KINDS.isolate, FAULT_KINDS.crash]),
    ...random.shuffle(kinds).slice(0, random.between(1, 5)),
  ]
  // In a single-member cluster, faults may hit the only member.
  const maxUnavailable = allowQuorumLoss
    ? members.length
    : Math.max(1, Math.floor((members.length - 1) / 2))
  const calmUs = random.duration(electionUs / 2, 5 * electionUs)
  const steps: ScheduledStep[] = []
  let outageEnds: readonly Micros[] = []
  for (let at = from; at < until; at += random.duration(calmUs / 4, 2 * calmUs)) {
    const { effect, generate } = random.pick(mix)
    outageEnds = outageEnds.filter((end) => end > at)
    if (effect !== 'degrades' && outageEnds.length >= maxUnavailable) continue
    const maxUs = Math.min(isBare ? 12 * electionUs : seconds(5), until - at)
    const durationUs = random.duration(effect === 'stops' ? electionUs / 8 : electionUs / 2, maxUs)
    const fault = delayBy(
      at,
      withRandomTarget(random, options, `target-${steps.length}`, (machine) =>
        generate({ random, cluster, machine, durationUs }),
      ),
    )
    steps.push(...fault)
    const restartUs = effect === 'stops' && !isBare ? SYSTEMD_RESTART_US : 0
    if (effect !== 'degrades') outageEnds = [...outageEnds, endOf(fault) + restartUs]
  }
  return steps
}

/**
 * Generates a fault whose target is a random machine, the leader, a follower, or the machine on
 * which a future event occurs.
 */
function withRandomTarget(
  random: Random,
  { cluster }: FaultScheduleOptions,
  alias: string,
  generate: (machine: string) => readonly ScheduledStep[],
): readonly ScheduledStep[] {
  const target = random.weighted([
    [3, 'machine'],
    [3, 'leader'],
    [1, 'follower'],
    [3, 'event'],
  ] as const)
  if (target === 'machine') return generate(random.pick(cluster.members))
  if (target !== 'event')
    return [{ at: 0, action: { kind: 'select', role: target, name: alias } }, ...generate(alias)]
  const [pattern, maxNth] = random.pick(TRIGGER_EVENTS)
  // Match only the cluster's machines, because the discovery service's own etcd emits the same
  // events.
  const when = [cluster.isBare ? pattern : { ...pattern, machine: { matches: '^m' } }]
  const trigger = { when, nth: random.between(1, maxNth), withinUs: 2 * cluster.electionUs }
  return onEvent(
    trigger,
    delayBy(random.pick([0, random.between(0, ms(8))]), generate(EVENT_MACHINE)),
  )
}

/** Repeats one or two kinds of sequence. A sequence may start before the last one has ended. */
function generateSequences(
  random: Random,
  { cluster, from, until }: FaultScheduleOptions,
): readonly ScheduledStep[] {
  // A single member can only be crashed. All other sequences need followers.
  const kinds = cluster.members.length + cluster.spares.length === 1 ? [crashAllMembers] : SEQUENCES
  // Use only one or two kinds of sequence, so that some runs never depose the leader. Only then can
  // the final audit detect a leader that is stuck.
  const mix = cluster.hasShortLogs
    ? SNAPSHOT_SEQUENCES
    : Array.from({ length: random.between(1, 2) }, () => random.pick(kinds))
  const steps: ScheduledStep[] = []
  for (let at = from; at < until; ) {
    const sequence = random.pick(mix)({ random, cluster }, `sequence-${steps.length}`)
    steps.push(...delayBy(at, sequence))
    at += Math.floor((endOf(sequence) * random.between(60, 110)) / 100)
  }
  return steps
}

function generateInterruptions(
  random: Random,
  { cluster, from, until }: FaultScheduleOptions,
): readonly ScheduledStep[] {
  const starts = [from - cluster.electionUs, random.between(from, until)].filter(() =>
    random.chance(70),
  )
  return starts.flatMap((at) => delayBy(at, interruptReconfiguration({ random, cluster }, '')))
}

/** For auth, alarms and membership: a pattern that matches the commands of their log entries. */
const ADMINISTRATIVE_COMMANDS = [
  ['auth', 'auth|user|role'],
  ['alarm', 'alarm'],
  ['membership', 'member$'],
] as const

/**
 * Restarts a member soon after a change of auth, alarms or membership. The member must recover that
 * change from its disk, before a later change can hide its loss.
 */
function generateRestartsAfterChanges(
  random: Random,
  { cluster, from, until, mix }: FaultScheduleOptions,
): readonly ScheduledStep[] {
  const { electionUs, members } = cluster
  const changed = ADMINISTRATIVE_COMMANDS.filter(([feature]) => mix[feature] && random.chance(70))
  return changed.flatMap(([feature, matches]) => {
    const machine = random.pick(members)
    const when = [{ kind: 'raft.appended', machine, command: { matches } }]
    // Enabling auth alone takes eight entries.
    const nth = feature === 'auth' ? random.between(1, 16) : random.between(1, 3)
    const durationUs = random.duration(ms(1), electionUs)
    const restart = random.pick([FAULT_KINDS.kill.generate, losePower])
    const steps = restart({ random, cluster, machine, durationUs })
    // Clients start one election timeout before the faults.
    const trigger = { when, nth, withinUs: until - from }
    const delayUs = random.duration(ms(5), 2 * electionUs)
    return delayBy(from - electionUs, onEvent(trigger, delayBy(delayUs, steps)))
  })
}

/** The events right after which a member may not know that its state is stale. */
const STALE_READ_EVENTS = [
  'raft.became-leader',
  'machine.resumed',
  'raft.snapshot-restored',
  'raft.leader-changed',
]

/**
 * Sends a linearizable read of all keys to a member right after each of the `STALE_READ_EVENTS`.
 */
function generateStaleReadProbes(
  random: Random,
  { from, until, cluster }: FaultScheduleOptions,
): readonly ScheduledStep[] {
  const withinUs = until - from + 4 * cluster.electionUs
  return STALE_READ_EVENTS.flatMap((kind) =>
    Array.from({ length: kind === 'raft.became-leader' ? 8 : 3 }, (_, index) => {
      const action = callGateway(
        `read-${kind}-${index + 1}`,
        EVENT_MACHINE,
        ['kv/range', ALL_KEYS],
        seconds(1),
      )
      const read = { at: random.pick([0, 0, ms(random.between(1, 10))]), action }
      return delayBy(from, onEvent({ when: [{ kind }], nth: index + 1, withinUs }, [read]))
    }).flat(),
  )
}

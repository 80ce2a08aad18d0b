// Sequences of faults that put a cluster into a state which independent faults rarely reach. The
// faults are triggered by events instead of fixed times, because the critical windows last only
// about one round trip. Several sequences briefly stop all members, which may make the cluster
// unavailable but must not violate any invariant.

import { type Micros, ms, seconds } from '../../base/time.ts'
import { curlRequest } from '../../etcd/client/v2-requests.ts'
import type { Action } from '../../world/actions/action.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import type { ScheduledStep } from '../../world/config.ts'
import type { EventPattern } from '../../world/pattern.ts'
import { initialIdOf, ipOf } from './cluster.ts'
import { delayBy, FAULT_KINDS, type FaultContext, isolate, losePower, onEvent } from './faults.ts'

/**
 * Generates the steps of a sequence, with times relative to its start. `alias` is a role alias that
 * no other sequence uses.
 */
export type Sequence = (
  context: Pick<FaultContext, 'random' | 'cluster'>,
  alias: string,
) => readonly ScheduledStep[]

const ELECTED = { kind: 'raft.became-leader' }
const APPENDED = { kind: 'raft.appended' }
const APPLIED = { kind: 'raft.applied' }

const select = (role: 'leader' | 'follower' | 'followers', name: string): ScheduledStep => ({
  at: 0,
  action: { kind: 'select', role, name },
})

/** Sends a request to the JSON gateway of a member. Keys and values are in base64. */
export function callGateway(
  id: string,
  machine: string,
  [path, request]: readonly [path: string, request: object],
  timeoutUs: Micros = seconds(5),
): Action {
  const url = `http://${machine}:2379/v3/${path}`
  const body = JSON.stringify(request)
  return {
    kind: 'request',
    id,
    from: 'operator',
    ...curlRequest({ method: 'POST', url, body, timeoutUs }),
  }
}

/**
 * Asks each member in `through` to transfer leadership to the initial member `target`. Only the
 * current leader accepts the request.
 */
export const moveLeader = (through: readonly string[], target: string): readonly ScheduledStep[] =>
  through.map((machine) => ({
    at: 0,
    action: callGateway(`move-${machine}-to-${target}`, ipOf(machine), [
      'maintenance/transfer-leadership',
      { targetID: initialIdOf(target) },
    ]),
  }))

export const ALL_KEYS = { key: btoa('\0'), range_end: btoa('\0') }

/** Sends a member several puts at once. */
export const sendPuts = (
  machine: string,
  count: number,
  timeoutUs: Micros,
): readonly ScheduledStep[] =>
  Array.from({ length: count }, (_, index) => {
    const id = `${machine}-write-${index}`
    const put = { key: btoa('k/a'), value: btoa(id) }
    return { at: ms(1), action: callGateway(id, machine, ['kv/put', put], timeoutUs) }
  })

/** Writes more entries through the leader than a short log retains (see `Cluster.hasShortLogs`). */
const fillLog = (alias: string, electionUs: Micros): readonly ScheduledStep[] => [
  select('leader', `${alias}-writer`),
  ...sendPuts(`${alias}-writer`, 6, electionUs),
]

const cutOff = (context: FaultContext): readonly ScheduledStep[] => [
  { at: 0, action: isolate(context) },
]

/**
 * Kills etcd on the target, and briefly isolates the target so that its packets in flight are lost.
 */
const killAndDropPackets = (context: FaultContext): readonly ScheduledStep[] => [
  ...cutOff({ ...context, durationUs: Math.min(context.durationUs, ms(20)) }),
  ...FAULT_KINDS.kill.generate(context),
]

/**
 * Deposes several leaders in a row, each just after its election or its first commit, and at that
 * moment brings back the previously deposed leader. This leaves uncommitted entries of different
 * terms in the logs, and followers that lag behind a new leader.
 *
 * Source: Raft paper, figures 7 and 8.
 */
const deposeLeaders: Sequence = (context, alias) => {
  const { random, cluster } = context
  const { electionUs, members } = cluster
  const keepsRunning = random.chance(35)
  const returns = keepsRunning
    ? [{ at: 0, action: { kind: 'heal', id: alias } } as const]
    : members.map((machine) => ({ at: 0, action: { kind: 'respawn', machine } }) as const)
  const remove = (machine: string): readonly ScheduledStep[] => {
    const target = { ...context, machine, durationUs: 4 * electionUs }
    return keepsRunning ? [{ at: 0, action: isolate(target, alias) }] : killAndDropPackets(target)
  }
  const laggard = `${alias}-follower`
  const lagUs = random.chance(35) ? random.between(electionUs / 2, 2 * electionUs) : 0
  const lag = lagUs === 0 ? [] : [select('follower', laggard), ...remove(laggard)]
  // Remove the first leader just after it appends an entry that no follower has, or commits an
  // entry without the followers knowing.
  const start = { when: [lagUs > 0 ? APPLIED : APPENDED], nth: 1, withinUs: 2 * electionUs }
  const first = onEvent(start, [select('leader', alias), ...returns, ...remove(alias)])
  const rounds = Array.from({ length: random.between(2, 4) }, (_, round) => {
    const elections = Array.from({ length: round + 1 }, () => ELECTED)
    const when = random.chance(round % 2 === 0 ? 10 : 85) ? [...elections, APPLIED] : elections
    const delayUs = random.chance(lagUs > 0 ? 40 : 92) ? 0 : random.duration(ms(2), electionUs)
    const trigger = { when, nth: 1, withinUs: (5 + 3 * round) * electionUs }
    return onEvent(trigger, delayBy(delayUs, [...returns, ...remove(EVENT_MACHINE)]))
  })
  return [...lag, ...delayBy(lagUs, [...first, ...rounds.flat()])]
}

/**
 * Kills the leader, and cuts the power of the followers as soon as they have elected a new one. The
 * old leader restarts first. Having missed the election, it asks for their votes in the same term.
 *
 * Source: Raft paper, figure 2: term and vote are persistent state.
 */
const restartVoters: Sequence = (context, alias) => {
  const { electionUs } = context.cluster
  const voters = `${alias}-followers`
  const restart = losePower({ ...context, machine: voters, durationUs: Math.floor(electionUs / 2) })
  const respawn = { at: 0, action: { kind: 'respawn', machine: alias } } as const
  return [
    select('leader', alias),
    select('followers', voters),
    ...FAULT_KINDS.kill.generate({ ...context, machine: alias, durationUs: 6 * electionUs }),
    ...onEvent({ when: [ELECTED], nth: 1, withinUs: 5 * electionUs }, [respawn, ...restart]),
  ]
}

/** Cuts the power of all members right after a commit, and brings them back in any order. */
export const crashAllMembers: Sequence = (context) => {
  const { random, cluster } = context
  const { members, electionUs } = cluster
  const slowDisks = members
    .filter(() => random.chance(40))
    .flatMap((machine) => {
      return FAULT_KINDS['slow-disk'].generate({ ...context, machine, durationUs: 2 * electionUs })
    })
  const crashes = members.flatMap((machine) =>
    losePower({ ...context, machine, durationUs: random.pick([ms(1), 4 * electionUs]) }),
  )
  const when = [random.pick<EventPattern>([APPLIED, { kind: 'client.responded' }])]
  return [
    ...slowDisks,
    ...onEvent({ when, nth: random.between(1, 8), withinUs: 2 * electionUs }, crashes),
  ]
}

/**
 * Pauses the leader until it has been replaced, and keeps it isolated for a while after it resumes.
 * During that time it serves clients while wrongly believing that it is still the leader.
 */
const freezeLeader: Sequence = (context, machine) => {
  const { random, cluster } = context
  const durationUs = random.between(2 * cluster.electionUs, 4 * cluster.electionUs)
  const delayUs = random.pick([0, random.between(0, cluster.electionUs / 2)])
  return [
    select('leader', machine),
    ...cutOff({ ...context, machine, durationUs: delayUs + durationUs + 2 * cluster.electionUs }),
    { at: delayUs, action: { kind: 'pause', machine, durationUs } },
  ]
}

/**
 * Disconnects a follower until it needs a snapshot, and sometimes injects another fault during the
 * snapshot transfer.
 */
const leaveFollowerBehind: Sequence = (context, machine) => {
  const { random, cluster } = context
  const { electionUs } = cluster
  const durationUs = random.between(3 * electionUs, 8 * electionUs)
  const absence = random.pick([cutOff, cutOff, losePower])({ ...context, machine, durationUs })
  const target = {
    ...context,
    machine: random.chance(70) ? machine : EVENT_MACHINE,
    durationUs: random.duration(ms(5), 2 * electionUs),
  }
  const when = [{ kind: random.chance(65) ? 'raft.snapshot-sent' : 'raft.snapshot-restored' }]
  const disturbance = onEvent(
    { when, nth: 1, withinUs: durationUs + 5 * electionUs },
    random.pick([cutOff, killAndDropPackets, FAULT_KINDS.kill.generate, losePower])(target),
  )
  const watch = (name: string, revision: number): ScheduledStep => ({
    at: 0,
    action: callGateway(`${machine}-${name}`, machine, [
      'watch',
      { create_request: { ...ALL_KEYS, start_revision: revision } },
    ]),
  })
  // When the snapshot arrives, the follower has three watchers: one that is synced, one that waits
  // for a future revision and one that is catching up.
  const watches = [
    watch('current', 0),
    watch('future', random.scaled(10, 160)),
    ...onEvent(
      { when: [{ kind: 'raft.snapshot-sent' }], nth: 1, withinUs: durationUs + 5 * electionUs },
      [watch('past', random.scaled(1, 64))],
    ),
  ]
  return [
    select('follower', machine),
    ...absence,
    ...delayBy(2 * electionUs, fillLog(machine, electionUs)),
    ...(random.chance(70) ? watches : []),
    ...(random.chance(50) ? disturbance : []),
  ]
}

/**
 * Cuts off a follower while one of its clients waits for a lock, and deletes the lock holder's key
 * meanwhile. The follower learns of the deletion only from a snapshot.
 */
const leaveWaiterBehind: Sequence = (context, machine) => {
  const { random, cluster } = context
  const { electionUs } = cluster
  const leader = `${machine}-leader`
  const holder = { key: btoa(`${machine}/holder`) }
  const durationUs = random.between(3 * electionUs, 6 * electionUs)
  return [
    select('follower', machine),
    select('leader', leader),
    { at: 0, action: callGateway(`${machine}-hold`, leader, ['kv/put', holder]) },
    {
      at: electionUs / 2,
      action: callGateway(
        `${machine}-lock`,
        machine,
        ['lock/lock', { name: btoa(machine) }],
        20 * electionUs,
      ),
    },
    ...delayBy(2 * electionUs, cutOff({ ...context, machine, durationUs })),
    ...delayBy(3 * electionUs, fillLog(machine, electionUs)),
    {
      at: 2 * electionUs + ms(1),
      action: callGateway(`${machine}-release`, leader, ['kv/deleterange', holder]),
    },
  ]
}

/**
 * Cuts the leader off and sends it many writes. It rejoins with a long tail of entries that never
 * commit, which may extend beyond the new leader's snapshot.
 */
const strandWrites: Sequence = (context, machine) => {
  const { random, cluster } = context
  const { electionUs } = cluster
  const durationUs = random.between(3 * electionUs, 6 * electionUs)
  const writes = sendPuts(machine, random.scaled(8, 48), electionUs)
  return [select('leader', machine), ...cutOff({ ...context, machine, durationUs }), ...writes]
}

/**
 * Cuts a member off while a membership change is in flight or has just taken effect there, so that
 * the members disagree about the configuration.
 *
 * Source: Raft thesis, section 4.1.
 */
export const interruptReconfiguration: Sequence = (context) => {
  const { random, cluster } = context
  const { electionUs } = cluster
  const appended = { ...APPENDED, command: { contains: 'member' } }
  const when = random.pick<readonly EventPattern[]>([
    [appended],
    [appended, APPLIED],
    [{ kind: 'member.removed' }],
    [{ kind: 'membership.applied' }],
  ])
  const target = {
    ...context,
    machine: EVENT_MACHINE,
    durationUs: random.between(2 * electionUs, 6 * electionUs),
  }
  const { machine: from, durationUs } = target
  const dropOutbound = [
    { at: 0, action: { kind: 'partition-oneway', from, to: '*', durationUs } },
  ] as const
  return onEvent(
    { when, nth: random.pick([1, 1, 2, 3]), withinUs: 10 * electionUs },
    random.pick([dropOutbound, cutOff(target), killAndDropPackets(target)]),
  )
}

/**
 * The sequences for clusters of bare machines, on which etcd can be restarted without systemd's
 * delay.
 */
export const SEQUENCES: readonly Sequence[] = [
  deposeLeaders,
  deposeLeaders,
  deposeLeaders,
  restartVoters,
  crashAllMembers,
  freezeLeader,
  leaveFollowerBehind,
  strandWrites,
]

/**
 * Fault sequences that leave a member so far behind that it needs a snapshot. They are used for
 * clusters that keep few Raft log entries.
 */
export const SNAPSHOT_SEQUENCES: readonly Sequence[] = [
  leaveFollowerBehind,
  leaveFollowerBehind,
  leaveFollowerBehind,
  leaveWaiterBehind,
  strandWrites,
]

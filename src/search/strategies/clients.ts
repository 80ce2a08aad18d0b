// Places faults at the calls of clients, which run in the sandbox of `check` or as real processes.
// client-aims.ts draws faults that fit the profile of the baseline, and this file turns them into
// steps.

import type { Random } from '../../base/random.ts'
import { ms } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { matchesRequest } from '../../sim/network/deliver.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import type { Choice, FaultSpec } from '../faults/catalogue.ts'
import { type ClientCall, type Profile, withoutQuery } from '../faults/profile.ts'
import {
  createSteps,
  type FaultSpace,
  readTimes,
  startSteps,
  toPresentHost,
} from '../faults/space.ts'
import type { FaultList } from '../shrink/faults.ts'
import {
  outlastingDurationMs,
  type PlacedFault,
  placeFaults,
  REAL_TIME_SCALE_MS,
} from './client-aims.ts'
import { type DrawnFault, keepQuorum, limitMemberChanges } from './keep-quorum.ts'
import { drawClusterFaults, drawPermanentFaults, drawRequestFaults } from './random.ts'

/** The percentage of the runs whose faults are placed at the events of the cluster instead. */
const CLUSTER_SHARE = { withoutCalls: 75, inVirtualTime: 20, inRealTime: 10 }

/** Draws the faults of one run of a test or a command. Their times count from its start. */
export function drawFaults(space: FaultSpace, random: Random): FaultList {
  const { cluster, profile, isRealTime, options } = space
  const withCalls = isRealTime ? CLUSTER_SHARE.inRealTime : CLUSTER_SHARE.inVirtualTime
  const share = profile.calls.length > 0 ? withCalls : CLUSTER_SHARE.withoutCalls
  if (cluster === undefined) return drawClientFaults(space, random)
  const permanent = drawPermanentFaults(space, random)
  const atRequests = permanent.length > 0 || isRealTime ? [] : drawRequestFaults(space, random)
  if (atRequests.length > 0) return atRequests
  if (permanent.length === 0 && !random.chance(share)) return drawClientFaults(space, random)
  if (!isRealTime) return drawClusterFaults(space, random, permanent)
  const { maxDuration = `${REAL_TIME_SCALE_MS}ms` } = options
  return drawClusterFaults({ ...space, options: { ...options, maxDuration } }, random, permanent)
}

function drawClientFaults(space: FaultSpace, random: Random): FaultList {
  const { options, profile, isRealTime, choices, cluster } = space
  const { afterUs, withinUs, maxDurationUs } = readTimes(options)
  const placed = placeFaults({
    random,
    isRealTime,
    profile: withinUs === Infinity ? profile : limitProfile(profile, withinUs / 1000),
    choices: choices.map((choice) => ({ ...choice, weight: weigh(space, choice) })),
    stepsMs:
      cluster?.requests.flatMap(({ at }) => (at <= withinUs ? Math.floor(at / 1000) : [])) ?? [],
    max: options.max ?? 3,
    afterMs: Math.ceil(afterUs / 1000),
    maxDurationMs: Math.floor(maxDurationUs / 1000),
  })
  const drawn = limitMemberChanges(placed).map((one) => {
    const isOnMember = ['network', 'machine', 'etcd', 'resolver'].includes(one.spec.on)
    const fault = isOnMember ? { ...one, host: toPresentHost(space, one.host, ms(one.atMs)) } : one
    // A fault that waits for a call could overlap any other, so `keepQuorum` would drop those.
    const needsTime = options.keepQuorum && !fault.spec.keepsQuorum
    return { ...fault, steps: toSteps(space, needsTime ? { ...fault, trigger: undefined } : fault) }
  })
  return keepQuorum(space, drawn).map(({ steps }) => steps)
}

/**
 * Returns a host's share of a kind's weight, in thousandths. Half goes to the application hosts and
 * half to the others, if the kind applies to both groups.
 */
function weigh(
  { choices, options: { appHosts = [] } }: FaultSpace,
  { host, spec }: Choice,
): number {
  const all = choices.filter((other) => other.spec === spec)
  const group = all.filter((other) => appHosts.includes(other.host) === appHosts.includes(host))
  return Math.ceil((1000 * spec.weight) / (group.length === all.length ? 1 : 2) / group.length)
}

/** Returns a profile with another length, and without the calls that come later. */
function limitProfile(profile: Profile, lengthMs: number): Profile {
  const limit = <C extends { readonly atMs: number }>(calls: readonly C[]) =>
    calls.filter(({ atMs }) => atMs <= lengthMs)
  const { calls, writes, localReads, pinnedReads, leases, holderCalls, watches, logins } = profile
  return {
    ...profile,
    lengthMs,
    calls: limit(calls),
    writes: limit(writes),
    localReads: limit(localReads),
    pinnedReads: limit(pinnedReads),
    leases: limit(leases),
    holderCalls: limit(holderCalls),
    watches: limit(watches),
    logins: limit(logins),
  }
}

/** Returns the faults that `everyStep` injects at the last of the calls. */
export function listFaultsAtCall(
  space: FaultSpace,
  calls: readonly ClientCall[],
): readonly DrawnFault[] {
  const call = calls.at(-1)
  const { maxDurationUs } = readTimes(space.options)
  const durationUs = maxDurationUs < Infinity ? maxDurationUs : ms(outlastingDurationMs(space))
  return space.specs.flatMap((spec) => {
    if (call === undefined || spec.atCall === undefined) return []
    const choice = { spec, host: targetAtCall(spec) }
    const start = { at: 0, when: { kind: spec.atCall }, nth: calls.length }
    const steps =
      spec.kind === 'drop-response'
        ? [{ at: '0s', 'drop-response': selectResponse(call, calls) }]
        : startSteps(start, createSteps(space, choice, 0.5, durationUs))
    return keepQuorum(space, [{ ...choice, steps }])
  })
}

/** Returns the value of a `drop-response` step that selects the last of the calls. */
function selectResponse({ caller: from, path: target }: ClientCall, calls: readonly ClientCall[]) {
  const path = withoutQuery(target)
  const matching = calls.filter((call) => call.caller === from && matchesRequest(call, { path }))
  return { from, path, nth: matching.length }
}

/** Returns which side of the triggering call is the target of a fault. */
const targetAtCall = ({ on }: FaultSpec): string => (on === 'etcd' ? EVENT_PEER : EVENT_MACHINE)

/**
 * The values of `FaultSpec.on` for which a triggered fault targets the client or the server of the
 * triggering call, instead of a named host.
 */
const FOLLOWS_CALL: readonly FaultSpec['on'][] = ['network', 'machine', 'etcd', 'app']

function toSteps(space: FaultSpace, fault: PlacedFault): readonly Step[] {
  const { isRealTime, cluster, options, profile } = space
  const { spec, call, strength, durationMs } = fault
  const create = (host: string) => createSteps(space, { spec, host }, strength, ms(durationMs))
  if (fault.trigger === undefined) return startSteps({ at: ms(fault.atMs) }, create(fault.host))
  const at = call === undefined ? ms(fault.atMs) : readTimes(options).afterUs
  const uncounted = profile.calls.filter(
    ({ client, path, atMs }) => client === call?.client && path === call.path && ms(atMs) < at,
  )
  const nth = (fault.nth ?? 1) - uncounted.length
  // `drop-response` selects the nth call by itself. With `when`, the fault would start only after
  // that call, too late to drop its response.
  if (spec.kind === 'drop-response') {
    const which = { ...(call?.path && { path: call.path }), ...(nth > 1 && { nth }) }
    return startSteps({ at }, [{ 'drop-response': { from: call?.client ?? fault.host, ...which } }])
  }
  // The server of a call may be an application, whose host must not become a member. The step that
  // restarts etcd on a bare machine has to name that machine.
  const needsName =
    spec.kind === 'replace-member' || (spec.stopsEtcd && cluster?.bareMachines.includes(fault.host))
  const followsCall = FOLLOWS_CALL.includes(spec.on) && !needsName && !isRealTime
  const steps = create(followsCall ? targetAtCall(spec) : fault.host)
  return startSteps({ at, when: toPattern(fault, isRealTime), nth }, steps)
}

function toPattern({ trigger, call }: PlacedFault, isRealTime: boolean) {
  const from = call && { machine: call.client }
  if (isRealTime) {
    const url = call && { url: { contains: call.path } }
    return { kind: 'client.requested', ...from, ...url } as const
  }
  if (trigger === 'stream') return { kind: 'app.responded', type: 'stream' } as const
  // The path in the event includes the query.
  const path = call && call.path !== '' && { path: { contains: call.path } }
  return {
    kind: trigger === 'request' ? 'app.requested' : 'app.responded',
    ...from,
    ...path,
  } as const
}

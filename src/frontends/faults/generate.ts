// Generates the faults of a search for bugs in clients, as lists of steps. Nothing in this folder
// depends on where the clients run: in the sandbox of `check`, or as real processes.
//
// A search first runs without faults, and profile.ts reads from that run what the clients do.
// placement.ts draws faults of the kinds in kinds.ts to fit the profile, this file turns them into
// steps, and arbitrary.ts shrinks them. coverage.ts lists the coverage points that a run reached.

import fc from 'fast-check'
import {
  BOOLEAN,
  CHECKED_LATER,
  either,
  integer,
  listOf,
  type OptionRules,
  oneOf,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { type Duration, formatDuration, requireDuration } from '../../base/text/duration.ts'
import { formatLiteral } from '../../base/text/format-literal.ts'
import { ms, seconds } from '../../base/time.ts'
import {
  DEFAULT_ETCD_VERSION,
  ETCD_VERSIONS,
  type EtcdVersion,
  hasV3Api,
  requireEtcdVersion,
} from '../../base/version.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { matchesRequest } from '../../sim/network/deliver.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import {
  AT_TIME,
  type EncodedFault,
  FaultListArbitrary,
  ON_REQUEST,
  ON_STREAM,
} from './arbitrary.ts'
import { violatedInvariants } from './format.ts'
import {
  type Choice,
  DEFAULT_FAULT_KINDS,
  FAULT_KINDS,
  FAULT_SPECS,
  type FaultKind,
  type FaultSpec,
} from './kinds.ts'
import { drawFaults, listOutlastedLeases } from './placement.ts'
import {
  type ClientCall,
  type Clients,
  type Profile,
  UNKNOWN_CLIENTS,
  withoutQuery,
} from './profile.ts'

/** Options of `faults`. */
export interface FaultOptions {
  /**
   * The types of step to generate. Default: all except `clock-skew`, `wipe`, `expire lease-of` and
   * `etcdctl member remove`.
   */
  readonly kinds?: readonly FaultKind[]
  /** Hosts that run applications and no etcd (see `WorldOptions.hosts`). Default: none. */
  readonly appHosts?: readonly string[]
  /** The cluster's version, so that only steps that it supports are generated. Default: 3.6. */
  readonly etcdVersion?: EtcdVersion
  /** Maximum number of faults. Default: 3. */
  readonly max?: number
  /** Latest start time of a fault. Default: 30 s, but the length of the test in `check`. */
  readonly within?: Duration
  /** Maximum duration of a fault. Default: 20 s, but `check` adapts it to the test and its TTLs. */
  readonly maxDuration?: Duration
  /** If true, a majority of the machines is free of faults at all times. Default: false. */
  readonly keepQuorum?: boolean
}

const MAX_FAULTS = 1000
const MAX_MACHINES = 1000

export const FAULT_OPTIONS: OptionRules<FaultOptions> = {
  kinds: listOf(STRING),
  appHosts: listOf(STRING),
  etcdVersion: oneOf(...ETCD_VERSIONS),
  max: integer(1, MAX_FAULTS),
  within: CHECKED_LATER,
  maxDuration: CHECKED_LATER,
  keepQuorum: BOOLEAN,
}

const ROLES: readonly string[] = ['leader', 'follower']
/** Hosts that are not machines, and so get only network faults. */
const NON_MACHINE_HOSTS: readonly string[] = [DISCOVERY_HOST, 'operator']
/**
 * The number of entries in `weightedChoices` per unit of a fault kind's weight. The entries are
 * divided among the hosts.
 */
const CHOICES_PER_WEIGHT = 24
/**
 * The time allowed for a member to rejoin the cluster after a fault, and for systemd to restart
 * etcd.
 */
const RECOVERY_US = seconds(5)
const RESTART_US = seconds(10)

/**
 * Generates lists of steps that shrink towards fewer, earlier, shorter and milder faults. Some
 * faults start at a time, and some on a call of an application. The lists are for the `faults`
 * option of `simulate`, so their times count from the start of the test body.
 *
 * Put this arbitrary before the seed in a property: `fast-check` shrinks arguments in order, and a
 * different seed gives a different run.
 *
 * @param hosts The number of machines (m1, m2, ...), or a list of host names. `leader` and
 *   `follower` are resolved when a fault is injected. `discovery` and `operator` get only network
 *   faults.
 * @throws {SimError} TESTING_NO_APPLICABLE_FAULT if none of the kinds applies to any of the hosts.
 * @example
 * ```ts
 * import fc from 'fast-check'
 * import { faults, simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3, { keepQuorum: true }), fc.nat(), (faults, seed) =>
 *     simulate(3, { seed, faults }, (world) => world.advance('1m')),
 *   ),
 *   { numRuns: 3 },
 * )
 * ```
 */
export function faults(
  hosts: number | readonly string[],
  options: FaultOptions = {},
): fc.Arbitrary<readonly Step[]> {
  requireArgument('hosts of faults', hosts, either(integer(1, MAX_MACHINES), listOf(STRING)))
  return createFaultArbitrary(hosts, options)
}

/** Implements `faults`, and fits the faults to the clients if those are known. */
export function createFaultArbitrary(
  hosts: number | readonly string[],
  options: FaultOptions,
  known = UNKNOWN_CLIENTS,
): fc.Arbitrary<readonly Step[]> {
  const { kinds = listDefaultKinds(known), appHosts = [], max = 3, keepQuorum = false } = options
  const specs = selectSpecs({ ...options, kinds })
  const { within, maxDuration } = options
  const profile =
    within === undefined
      ? known.profile
      : limitProfile(known.profile, requireDuration(within, 'within') / 1000)
  const clients = { ...known, profile }
  const names =
    typeof hosts === 'number' ? Array.from({ length: hosts }, (_, index) => `m${index + 1}`) : hosts
  const choices = specs.flatMap((spec) => listChoices(spec, names, appHosts, clients))
  if (choices.length === 0) throwNoApplicableFault(names, kinds)
  // Half of a kind's weight goes to the application hosts and half to the other hosts, if the kind
  // applies to both groups.
  const weightedChoices = choices.flatMap(({ host, spec }, index) => {
    const sameKind = choices.filter((other) => other.spec === spec)
    const sameGroup = sameKind.filter(
      (other) => appHosts.includes(other.host) === appHosts.includes(host),
    )
    const groupCount = sameGroup.length === sameKind.length ? 1 : 2
    const length = Math.ceil((spec.weight * CHOICES_PER_WEIGHT) / groupCount / sameGroup.length)
    return Array.from({ length }, () => ({ host, spec, index }))
  })
  const lists = drawFaults({
    ...clients,
    choices: weightedChoices,
    max,
    maxDurationMs:
      maxDuration === undefined
        ? undefined
        : Math.max(1, Math.floor(requireDuration(maxDuration, 'maxDuration') / 1000)),
  })
  const arbitrary = new FaultListArbitrary(lists, {
    milder: (than) =>
      choices.flatMap(({ host }, index) =>
        index < than && host === choices[than]?.host ? index : [],
      ),
    isInstant: (choice) => choices[choice]?.spec.isInstant === true,
  })
  const machines = names.filter(
    (name) => !NON_MACHINE_HOSTS.includes(name) && !ROLES.includes(name),
  )
  const minority = keepQuorum ? Math.floor((Math.max(3, machines.length) - 1) / 2) : Infinity
  return arbitrary.map((encoded) => {
    const chosen = encoded.flatMap((fault) => {
      const choice = choices[fault.choice]
      return choice === undefined ? [] : [{ ...fault, ...choice }]
    })
    // Keep only the first `replace-member` fault, because an operator replaces one
    // member at a time.
    const replacement = chosen.find(({ spec }) => spec.kind === 'replace-member')
    const allowed = chosen.filter(
      (fault) => fault.spec !== replacement?.spec || fault === replacement,
    )
    const list = limitToMinority(allowed, minority, appHosts).flatMap((fault) =>
      decode(keepQuorum ? withoutUnsafeTrigger(fault) : fault, machines, clients),
    )
    return Object.defineProperty(list, fc.toStringMethod, {
      value: () => formatCounterexample(list),
    })
  })
}

/**
 * The faults that `exec` does not generate by default. `serve` responds to a real client's
 * keepalive pings itself, so even a correct client would never notice a silent connection.
 * Replacing a member takes longer than most commands run.
 */
const UNFAIR_IN_REAL_TIME: readonly FaultKind[] = ['half-open', 'idle-drop', 'replace-member']

function listDefaultKinds({ profile, isRealTime }: Clients): readonly FaultKind[] {
  if (!isRealTime) return DEFAULT_FAULT_KINDS
  const kinds = DEFAULT_FAULT_KINDS.filter((kind) => !UNFAIR_IN_REAL_TIME.includes(kind))
  const canWait = listOutlastedLeases(profile, isRealTime).length === profile.leases.length
  return canWait ? kinds : [...kinds, 'expire lease-of']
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

/**
 * Returns the faults that can be injected at the last call in `calls`. Each fault is a list of
 * scenario steps.
 */
export function listFaultsAtCall(
  calls: readonly ClientCall[],
  options: FaultOptions,
): readonly (readonly Step[])[] {
  const call = calls.at(-1)
  if (call === undefined) return []
  const duration = formatDuration(requireDuration(options.maxDuration ?? '20s', 'maxDuration'))
  return selectSpecs(options).flatMap((spec): readonly (readonly Step[])[] => {
    if (spec.atCall === undefined) return []
    if (spec.kind === 'drop-response')
      return [[{ at: '0s', 'drop-response': selectResponse(call, calls) }]]
    const timing = { at: '0s', when: { kind: spec.atCall }, nth: calls.length }
    const steps = spec.create({
      host: targetAtCall(spec),
      peers: [],
      strength: 1,
      duration,
      ...UNKNOWN_CLIENTS,
    })
    return [steps.map((step) => ({ ...timing, ...step }))]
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

/** @throws {SimError} UNKNOWN_OPTION, BAD_ARGUMENT, TESTING_UNKNOWN_FAULT_KIND. */
export function selectSpecs(options: FaultOptions): readonly FaultSpec[] {
  validateOptions('faults', options, FAULT_OPTIONS)
  const { kinds = DEFAULT_FAULT_KINDS, etcdVersion = DEFAULT_ETCD_VERSION } = options
  const hasV3 = hasV3Api(requireEtcdVersion(etcdVersion))
  const unknown = kinds.find((kind) => !FAULT_KINDS.includes(kind))
  if (unknown === undefined)
    return FAULT_SPECS.filter(({ kind, needsV3 }) => kinds.includes(kind) && (hasV3 || !needsV3))
  return throwIssue({
    code: 'TESTING_UNKNOWN_FAULT_KIND',
    message: `Cannot generate steps of the type "${unknown}".`,
    hint: `Use one of ${FAULT_KINDS.join(', ')}.`,
  })
}

function listChoices(
  spec: FaultSpec,
  names: readonly string[],
  appHosts: readonly string[],
  { profile, isRealTime }: Clients,
): readonly Choice[] {
  const clientsOf = (calls: Profile['calls']) => [...new Set(calls.map(({ client }) => client))]
  const callers = clientsOf(profile.calls)
  const machines = names.filter((name) => !NON_MACHINE_HOSTS.includes(name))
  const app = appHosts.length > 0 ? appHosts : machines
  const hosts = {
    network: [...new Set([...names, ...appHosts, ...(isRealTime ? callers : [])])],
    machine: [...machines, ...appHosts],
    etcd: machines,
    app: isRealTime ? [] : app,
    caller: callers.length > 0 ? callers : [...app, 'operator'],
    watcher: clientsOf(profile.watches),
    user: clientsOf(profile.logins),
    'leased-prefix': profile.leasedPrefixes,
  }[spec.on]
  // A single machine has no other machine to be isolated from.
  if (spec.kind === 'isolate' && hosts.length === 1 && machines.length === 1) return []
  const hasSteps = (host: string) => {
    const peers = machines.filter((machine) => machine !== host && !ROLES.includes(machine))
    return spec.create({ host, peers, strength: 1, duration: '1s', profile, isRealTime }).length > 0
  }
  return hosts.filter(hasSteps).map((host) => ({ host, spec }))
}

/** The time of a triggered fault is unknown, so it could overlap any other fault and break quorum. */
const withoutUnsafeTrigger = <F extends EncodedFault & Choice>(fault: F): F =>
  fault.spec.keepsQuorum ? fault : { ...fault, trigger: AT_TIME }

/**
 * The values of `FaultSpec.on` for which a triggered fault targets the client or the server of the
 * triggering call, instead of a named host.
 */
const FOLLOWS_CALL: readonly FaultSpec['on'][] = ['network', 'machine', 'etcd', 'app']

function decode(
  fault: EncodedFault & Choice,
  machines: readonly string[],
  { profile, isRealTime }: Clients,
): readonly Step[] {
  const { strength, nth, spec, call } = fault
  const when = toPattern(fault, isRealTime)
  const atUs = when !== undefined && call !== undefined ? 0 : ms(fault.at)
  const at = formatDuration(atUs)
  const count = nth === 1 ? {} : { nth }
  // `drop-response` selects the nth call by itself. With `when`, the fault would start only after
  // that call, too late to drop its response.
  if (when !== undefined && spec.kind === 'drop-response') {
    const path = call === undefined || call.path === '' ? {} : { path: call.path }
    return [{ at, 'drop-response': { from: call?.client ?? fault.host, ...path, ...count } }]
  }
  // `replace-member` always names its machine instead of targeting the server of the triggering
  // call. That server may be an application, whose host must not become a member.
  const followsCall = FOLLOWS_CALL.includes(spec.on) && spec.kind !== 'replace-member'
  const host = when !== undefined && followsCall && !isRealTime ? targetAtCall(spec) : fault.host
  const peers = machines.filter((machine) => machine !== host)
  const duration = formatDuration(ms(fault.duration))
  const steps = spec.create({
    host,
    peers,
    strength: strength / 1000,
    duration,
    profile,
    isRealTime,
  })
  if (when !== undefined) return steps.map((step) => ({ at, when: { ...when }, ...count, ...step }))
  return steps.map(({ after = '0s', ...step }) => ({
    at: formatDuration(atUs + requireDuration(after as Duration, 'after')),
    ...step,
  }))
}

/** Returns the `when` of a fault, or undefined if the fault starts at a time. */
function toPattern({ trigger, call }: EncodedFault, isRealTime: boolean) {
  if (trigger === AT_TIME) return undefined
  const from = call && { machine: call.client }
  if (isRealTime) {
    const url = call && { url: { contains: call.path } }
    return { kind: 'client.requested', ...from, ...url } as const
  }
  if (trigger === ON_STREAM) return { kind: 'app.responded', type: 'stream' } as const
  // The path in the event includes the query.
  const path = call && call.path !== '' && { path: { contains: call.path } }
  return {
    kind: trigger === ON_REQUEST ? 'app.requested' : 'app.responded',
    ...from,
    ...path,
  } as const
}

function formatCounterexample(list: readonly Step[]): string {
  const invariant = violatedInvariants.get(list)
  return `${formatLiteral(list)}${invariant === undefined ? '' : ` /* violates ${invariant} */`}`
}

/** Drops each fault that would make more than `minority` members faulty at the same time. */
function limitToMinority<F extends EncodedFault & Choice>(
  list: readonly F[],
  minority: number,
  appHosts: readonly string[],
): readonly F[] {
  const affectsQuorum = ({ spec, host }: F) => !spec.keepsQuorum && !appHosts.includes(host)
  const overlap = (a: F, b: F) => ms(a.at) <= recoveredAt(b) && ms(b.at) <= recoveredAt(a)
  const kept: F[] = []
  for (const fault of list) {
    const concurrent = [fault, ...kept.filter((other) => overlap(fault, other))].filter(
      affectsQuorum,
    )
    if (!affectsQuorum(fault) || new Set(concurrent.map(({ host }) => host)).size <= minority)
      kept.push(fault)
  }
  return kept
}

function recoveredAt({ at, duration, spec: { kind, on } }: EncodedFault & Choice): number {
  if (kind === 'etcdctl member remove' || kind === 'replace-member') return Number.POSITIVE_INFINITY
  const stallUs = on === 'network' ? maxStallAfter(ms(duration)) : 0
  return ms(at) + (kind === 'kill' ? RESTART_US : ms(duration)) + stallUs + RECOVERY_US
}

function throwNoApplicableFault(hosts: readonly string[], kinds: readonly string[]): never {
  return throwIssue({
    code: 'TESTING_NO_APPLICABLE_FAULT',
    message: `None of the fault kinds [${kinds.join(', ')}] applies to the hosts [${hosts.join(', ')}].`,
    hint: 'Add a machine to the hosts, or a network fault such as isolate to the kinds.',
  })
}

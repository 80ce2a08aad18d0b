import fc from 'fast-check'
import { throwIssue } from '../../../base/errors.ts'
import { ms, seconds } from '../../../base/time.ts'
import { DISCOVERY_HOST } from '../../../world/runtime/host-roles.ts'
import { type Duration, toDuration, toMicros } from '../duration.ts'
import { type OptionNames, validateOptions } from '../options.ts'
import { type EncodedFault, FaultListArbitrary, TRIGGERS } from './arbitrary.ts'
import { type Fault, formatFaults, violatedInvariants } from './fault.ts'
import {
  DEFAULT_FAULT_KINDS,
  FAULT_KIND_SPECS,
  FAULT_KINDS,
  type FaultKind,
  type FaultKindSpec,
  targetRoleOf,
} from './kinds.ts'

/** Options of `faults`. */
export interface FaultOptions {
  /** The kinds to generate. Default: all except `clock-skew`, `wipe` and `remove-member`. */
  readonly kinds?: readonly FaultKind[]
  /** Hosts that run applications and no etcd (see `WorldOptions.hosts`). Default: none. */
  readonly appHosts?: readonly string[]
  /** Maximum number of faults. Default: 3. */
  readonly max?: number
  /** Latest start time of a fault. Default: 30 s. */
  readonly within?: Duration
  /** Maximum duration of a fault. Default: 20 s. */
  readonly maxDuration?: Duration
  /** If true, a majority of the machines is free of faults at all times. Default: false. */
  readonly keepQuorum?: boolean
}

const FAULT_OPTIONS: OptionNames<FaultOptions> = {
  kinds: true,
  appHosts: true,
  max: true,
  within: true,
  maxDuration: true,
  keepQuorum: true,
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

interface Choice {
  readonly kind: FaultKind
  readonly host: string
  readonly spec: FaultKindSpec
}

/**
 * Generates fault schedules that shrink towards fewer, earlier, shorter and milder faults. Some
 * faults start at a time, and some on a call of an application. A counterexample prints as
 * JavaScript that can be pasted into the `faults` option of `simulate`.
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
): fc.Arbitrary<readonly Fault[]> {
  const {
    appHosts = [],
    max = 3,
    within = '30s',
    maxDuration = '20s',
    keepQuorum = false,
  } = options
  const names =
    typeof hosts === 'number' ? Array.from({ length: hosts }, (_, index) => `m${index + 1}`) : hosts
  const kinds = selectKinds(options)
  const choices = kinds.flatMap((kind) => listChoices(kind, names, appHosts))
  if (choices.length === 0) throwNoApplicableFault(names, kinds)
  // Half of a kind's weight goes to the application hosts and half to the other hosts, if the kind
  // applies to both groups.
  const weightedChoices = choices.flatMap(({ kind, host, spec }, index) => {
    const sameKind = choices.filter((other) => other.kind === kind)
    const sameGroup = sameKind.filter(
      (other) => appHosts.includes(other.host) === appHosts.includes(host),
    )
    const groupCount = sameGroup.length === sameKind.length ? 1 : 2
    return Array<number>(
      Math.ceil((spec.weight * CHOICES_PER_WEIGHT) / groupCount / sameGroup.length),
    ).fill(index)
  })
  const indexesOf = (matches: (choice: Choice, index: number) => boolean) =>
    choices.flatMap((choice, index) => (matches(choice, index) ? [index] : []))
  const arbitrary = new FaultListArbitrary({
    weightedChoices,
    breakingChoices: weightedChoices.filter((index) => choices[index]?.spec.breaksConnections),
    followUpChoices: indexesOf(({ kind }) => kind === 'reset-connections'),
    max,
    within: toMicros(within, 'within') / 1000,
    maxDuration: toMicros(maxDuration, 'maxDuration') / 1000,
    milder: (than) => indexesOf(({ host }, index) => index < than && host === choices[than]?.host),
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
    const list = limitToMinority(chosen, minority, appHosts).map((fault) =>
      decode(fault, keepQuorum),
    )
    return Object.defineProperty(list, fc.toStringMethod, {
      value: () => formatCounterexample(list),
    })
  })
}

/** Returns a fault of each kind that can be injected at the nth call of a run. */
export function listFaultsAtCall(nth: number, options: FaultOptions): readonly Fault[] {
  const { maxDuration: duration = '20s' } = options
  return selectKinds(options).flatMap((kind): readonly Fault[] => {
    const spec = FAULT_KIND_SPECS[kind]
    const { step, isInstant, createAction } = spec
    if (step === undefined) return []
    return [
      {
        at: '0s',
        on: { step, nth },
        ...(isInstant ? {} : { duration }),
        action: createAction(targetRoleOf(spec), 1),
      },
    ]
  })
}

function selectKinds(options: FaultOptions): readonly FaultKind[] {
  validateOptions('faults', options, FAULT_OPTIONS)
  const { kinds = DEFAULT_FAULT_KINDS } = options
  const unknown = kinds.find((kind) => !FAULT_KINDS.includes(kind))
  if (unknown === undefined) return FAULT_KINDS.filter((kind) => kinds.includes(kind))
  return throwIssue({
    code: 'TESTING_UNKNOWN_FAULT_KIND',
    message: `Unknown kind of fault "${unknown}".`,
    hint: `Use one of ${FAULT_KINDS.join(', ')}.`,
  })
}

function listChoices(
  kind: FaultKind,
  names: readonly string[],
  appHosts: readonly string[],
): readonly Choice[] {
  const spec = FAULT_KIND_SPECS[kind]
  const machines = names.filter((name) => !NON_MACHINE_HOSTS.includes(name))
  const hosts = {
    network: [...names, ...appHosts],
    machine: [...machines, ...appHosts],
    etcd: machines,
    app: appHosts.length > 0 ? appHosts : machines,
  }[spec.on]
  return hosts.map((host) => ({ kind, host, spec }))
}

function decode(fault: EncodedFault & Choice, keepQuorum: boolean): Fault {
  const { at, duration, strength, nth, host, spec } = fault
  // The time of a triggered fault is unknown, so it could overlap any other fault and break quorum.
  const trigger = keepQuorum && !spec.keepsQuorum ? undefined : TRIGGERS[fault.trigger]
  return {
    at: toDuration(ms(at)),
    ...(trigger === undefined ? {} : { on: { ...trigger, nth } }),
    ...(spec.isInstant ? {} : { duration: toDuration(ms(duration)) }),
    action: spec.createAction(trigger === undefined ? host : targetRoleOf(spec), strength / 1000),
  }
}

function formatCounterexample(list: readonly Fault[]): string {
  const invariant = violatedInvariants.get(list)
  return `${formatFaults(list)}${invariant === undefined ? '' : ` /* violates ${invariant} */`}`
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

function recoveredAt({ at, duration, kind }: EncodedFault & Choice): number {
  if (kind === 'remove-member' || kind === 'replace-member') return Number.POSITIVE_INFINITY
  return ms(at) + (kind === 'restart-etcd' ? RESTART_US : ms(duration)) + RECOVERY_US
}

function throwNoApplicableFault(hosts: readonly string[], kinds: readonly string[]): never {
  return throwIssue({
    code: 'TESTING_NO_APPLICABLE_FAULT',
    message: `None of the fault kinds [${kinds.join(', ')}] applies to the hosts [${hosts.join(', ')}].`,
    hint: 'Add a machine to the hosts, or a network fault such as partition to the kinds.',
  })
}

/**
 * Arbitraries for `fast-check` (a peer dependency): fault schedules, boot times and v2 API
 * workloads. All of them shrink.
 *
 * @module etcdsim/fast-check
 */

import fc from 'fast-check'
import { throwIssue } from '../../base/errors.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import { FaultListArbitrary } from './fault-arbitrary.ts'
import { type Fault, violatedInvariants } from './fault-injector.ts'
import {
  FAULT_KIND_SPECS,
  type FaultKind,
  type FaultKindSpec,
  formatTimedFault,
} from './fault-kinds.ts'
import { formatWorkloadRequest, type Workload, type WorkloadRequest } from './workload.ts'

export type { FaultKind }

/** Options of `faults`. */
export interface FaultOptions {
  /** The kinds to generate. Default: all except `clock-skew`, `wipe` and `remove-member`. */
  readonly kinds?: readonly FaultKind[]
  /** Maximum number of faults. Default: 3. */
  readonly max?: number
  /** Latest start time of a fault, in microseconds. Default: 30 s. */
  readonly within?: SimTime
  /** Maximum duration of a fault, in microseconds. Default: 20 s. */
  readonly maxDuration?: SimTime
  /** If true, a majority of the machines is free of faults at all times. Default: false. */
  readonly keepQuorum?: boolean
}

const DEFAULT_KINDS: readonly FaultKind[] = [
  'delay',
  'packet-loss',
  'partition-oneway',
  'partition',
  'pause',
  'crash',
]
const ROLES: readonly string[] = ['leader', 'follower']
/** Hosts that are not machines, and so get only network faults. */
const NON_MACHINE_HOSTS: readonly string[] = ['discovery', 'operator']

/**
 * Generates fault schedules that shrink towards fewer, earlier, shorter and milder faults. A
 * counterexample prints as `[0.008s for 1.43s: partition m3 | *]`.
 *
 * Put this arbitrary before the seed in a property: `fast-check` shrinks arguments in order, and a
 * different seed gives a different run.
 *
 * @param hosts The number of machines (m1, m2, ...), or a list of host names. `leader` and
 *   `follower` are resolved when a fault is injected. `discovery` gets only network faults.
 * @throws {SimError} TESTING_NO_APPLICABLE_FAULT if none of the kinds applies to any of the hosts.
 * @example
 * ```ts
 * import fc from 'fast-check'
 * import { seconds } from 'etcdsim'
 * import { faults } from 'etcdsim/fast-check'
 * import { simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3, { keepQuorum: true }), fc.nat(), (faults, seed) =>
 *     simulate(3, { seed, faults }, (world) => world.advance(seconds(60))),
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
    kinds = DEFAULT_KINDS,
    max = 3,
    within = seconds(30),
    maxDuration = seconds(20),
  } = options
  const names = typeof hosts === 'number' ? machineNames(hosts) : hosts
  const choices = (Object.keys(FAULT_KIND_SPECS) as FaultKind[])
    .filter((kind) => kinds.includes(kind))
    .flatMap((kind) => {
      const { on, ...spec }: FaultKindSpec = FAULT_KIND_SPECS[kind]
      return names
        .filter((name) => on === 'network' || !NON_MACHINE_HOSTS.includes(name))
        .map((name) => ({ name, ...spec }))
    })
  if (choices.length === 0) throwNoApplicableFault(names, kinds)
  const milder = (than: number): readonly number[] =>
    choices.flatMap(({ name }, index) =>
      index < than && name === choices[than]?.name ? [index] : [],
    )
  const limits = { within: within / 1000, maxDuration: maxDuration / 1000 }
  const weightedChoices = choices.flatMap(({ weight }, index) => Array<number>(weight).fill(index))
  const all = new FaultListArbitrary({ weightedChoices, max, ...limits, milder }).map((generated) =>
    generated.flatMap(({ at, duration, choice, strength }) => {
      const { name, createAction } = choices[choice] ?? {}
      if (name === undefined || createAction === undefined) return []
      const fault = {
        at: ms(at),
        duration: ms(duration),
        action: createAction(name, strength / 1000),
      }
      return [withFormatter(fault, formatTimedFault)]
    }),
  )
  if (options.keepQuorum !== true) return all.map((list) => withFormatter(list, formatFaults))
  const machines = names.filter(
    (name) => !NON_MACHINE_HOSTS.includes(name) && !ROLES.includes(name),
  )
  const minority = Math.floor((Math.max(3, machines.length) - 1) / 2)
  return all.map((list) => withFormatter(limitToMinority(list, minority), formatFaults))
}

/**
 * Generates a power-on time for each machine, for the `bootTimes` option of `simulate`.
 * @param options `within` is the latest boot time, in microseconds. Default: 8 s.
 */
export function bootTimes(
  machines: number,
  { within = seconds(8) }: { readonly within?: SimTime } = {},
): fc.Arbitrary<readonly SimTime[]> {
  const boot = fc.nat(Math.floor(within / 1000)).map(ms)
  return fc.array(boot, { minLength: machines, maxLength: machines })
}

/** Options of `v2Workload`. */
export interface V2WorkloadOptions {
  /** Number of distinct keys. Default: 2. */
  readonly keys?: number
  /** Number of concurrent clients. Client n sends its requests to machine n. Default: 3. */
  readonly clients?: number
  /** Maximum number of requests over all clients. Default: 20. */
  readonly max?: number
}

/**
 * Generates v2 API requests (get, set, delete and compare-and-swap) for `world.runWorkload`.
 *
 * @example
 * ```ts
 * import fc from 'fast-check'
 * import { faults, v2Workload } from 'etcdsim/fast-check'
 * import { simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3), v2Workload(), fc.nat(), (faults, workload, seed) =>
 *     simulate(3, { seed, faults }, async (world) => {
 *       await world.runWorkload(workload)
 *       const result = world.linearizability({ staleReads: true })
 *       if (result.kind === 'violated') throw new Error(result.message)
 *     }),
 *   ),
 *   { numRuns: 3 },
 * )
 * ```
 */
export function v2Workload(options: V2WorkloadOptions = {}): fc.Arbitrary<Workload> {
  const { keys = 2, clients = 3, max = 20 } = options
  const key = fc.constantFrom(...Array.from({ length: keys }, (_, index) => `/key${index + 1}`))
  const value = fc.nat(9).map((digit) => `value=${digit}`)
  const operation = fc.oneof(
    { withCrossShrink: true },
    fc.record({ method: fc.constant('GET' as const), key, body: fc.constant('') }),
    fc.record({ method: fc.constant('PUT' as const), key, body: value }),
    fc.record({ method: fc.constant('DELETE' as const), key, body: fc.constant('') }),
    fc.record({
      method: fc.constant('PUT' as const),
      key: fc.tuple(key, fc.nat(9)).map(([at, previous]) => `${at}?prevValue=${previous}`),
      body: value,
    }),
  )
  const request = fc
    .tuple(upTo(clients), fc.nat(3000), operation)
    .map(([client, after, fields]) =>
      withFormatter({ client, after: ms(after), ...fields }, formatWorkloadRequest),
    )
  return fc.array<WorkloadRequest>(request, { maxLength: max, size: 'max' })
}

const upTo = (max: number): fc.Arbitrary<number> => fc.integer({ min: 1, max })

const machineNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `m${index + 1}`)

function throwNoApplicableFault(hosts: readonly string[], kinds: readonly string[]): never {
  return throwIssue({
    code: 'TESTING_NO_APPLICABLE_FAULT',
    message: `None of the fault kinds [${kinds.join(', ')}] applies to the hosts [${hosts.join(', ')}].`,
    hint: 'Add a machine to the hosts, or a network fault such as partition to the kinds.',
  })
}

/** Returns a copy of `value` that `fast-check` prints with `format` in counterexamples. */
function withFormatter<T extends object>(value: T, format: (value: T) => string): T {
  const copy: T = Array.isArray(value) ? ([...value] as unknown as T) : { ...value }
  return Object.defineProperty(copy, fc.toStringMethod, { value: () => format(copy) })
}

function formatFaults(faults: readonly Fault[]): string {
  const invariant = violatedInvariants.get(faults)
  const list = `[${faults.map(formatTimedFault).join(',')}]`
  return invariant === undefined ? list : `${list} violates ${invariant}`
}

/** Time allowed for a member to rejoin the cluster after its fault has healed. */
const RECOVERY_US = seconds(5)

/** Drops each fault that would make more than `minority` machines faulty at the same time. */
function limitToMinority(list: readonly Fault[], minority: number): readonly Fault[] {
  const kept: Fault[] = []
  for (const fault of list) {
    const concurrent = kept.filter((other) => overlaps(fault, other))
    const affected = new Set([fault, ...concurrent].map(({ action }) => faultTarget(action)))
    if (affected.size <= minority) kept.push(fault)
  }
  return kept
}

const recoveredAt = ({ at, duration, action }: Fault): number =>
  action.kind === 'member' ? Number.POSITIVE_INFINITY : at + duration + RECOVERY_US

const overlaps = (a: Fault, b: Fault): boolean => a.at <= recoveredAt(b) && b.at <= recoveredAt(a)

function faultTarget(action: Action): string {
  if (action.kind === 'partition') return action.groups[0]?.[0] ?? ''
  if (action.kind === 'member') return action.change.member
  return 'machine' in action ? String(action.machine) : 'from' in action ? action.from : ''
}

/**
 * Faults, boots and requests for properties of `fast-check`, a peer dependency. They shrink to what matters.
 *
 * @module etcdsim/fast-check
 */

import fc from 'fast-check'
import { throwIssue } from '../../base/errors.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import { DrawnFaults } from './fault-arbitrary.ts'
import { type FaultKind, KINDS, type Kind, sayFault } from './fault-kinds.ts'
import { brokenWith, type Fault } from './fault-plan.ts'
import { sayRequest, type Workload, type WorkloadRequest } from './workload.ts'

export type { FaultKind }

/** Which faults there are. */
export interface FaultOptions {
  /** All but `skew`, `wipe` and `member` when left out. */
  readonly kinds?: readonly FaultKind[]
  /** 3 when left out. */
  readonly max?: number
  /** When the last one begins; 30 s when left out. */
  readonly within?: SimTime
  /** The longest; 20 s when left out. */
  readonly lasts?: SimTime
  /** True: at any time a majority of the machines is untouched. */
  readonly keepQuorum?: boolean
}

const USUAL: readonly FaultKind[] = ['slow', 'lose', 'cut', 'partition', 'pause', 'crash']
const ROLES: readonly string[] = ['leader', 'follower']
/** Hosts without a power switch. */
const NO_MACHINES: readonly string[] = ['discovery', 'operator']

/**
 * Faults that shrink to fewer, earlier, shorter, milder ones. A counterexample reads
 * `[0.008s for 1.43s: partition m3 | *]`. In a property they stand before the seed: `fast-check` shrinks what comes
 * first at first, and another seed is another history.
 *
 * @param hosts How many machines, m1, m2, ...; or names. `leader` and `follower` are whoever that is when a fault
 * strikes; `discovery` gets faults of the network only.
 * @throws {SimError} TESTING_NO_FAULT when none of the kinds can strike any of the hosts.
 *
 * @example
 * ```ts
 * import fc from 'fast-check'
 * import { seconds } from 'etcdsim'
 * import { faults } from 'etcdsim/fast-check'
 * import { simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3, { keepQuorum: true }), fc.nat(), (faults, seed) =>
 *     simulate(3, { seed, faults }, (world) => world.pass(seconds(60))),
 *   ),
 *   { numRuns: 3 },
 * )
 * ```
 */
export function faults(
  hosts: number | readonly string[],
  options: FaultOptions = {},
): fc.Arbitrary<readonly Fault[]> {
  const { kinds = USUAL, max = 3, within = seconds(30), lasts = seconds(20) } = options
  const names = typeof hosts === 'number' ? numbered(hosts) : hosts
  const strikes = (Object.keys(KINDS) as FaultKind[])
    .filter((kind) => kinds.includes(kind))
    .flatMap((kind) => {
      const { on, ...how }: Kind = KINDS[kind]
      return names
        .filter((name) => on === 'network' || !NO_MACHINES.includes(name))
        .map((name) => ({ name, ...how }))
    })
  if (strikes.length === 0) refuseFaults(names, kinds)
  const milder = (than: number): readonly number[] =>
    strikes.flatMap(({ name }, place) =>
      place < than && name === strikes[than]?.name ? [place] : [],
    )
  const span = { within: within / 1000, lasts: lasts / 1000 }
  const urn = strikes.flatMap(({ shares }, place) => Array<number>(shares).fill(place))
  const all = new DrawnFaults({ urn, max, ...span, milder }).map((drawn) =>
    drawn.flatMap(({ at, lasts, strike: place, strength }) => {
      const { name, strike } = strikes[place] ?? {}
      if (name === undefined || strike === undefined) return []
      const fault = { at: ms(at), lasts: ms(lasts), does: strike(name, strength / 1000) }
      return [readable(fault, sayFault)]
    }),
  )
  if (options.keepQuorum !== true) return all.map((list) => readable(list, sayFaults))
  const machines = names.filter((name) => !NO_MACHINES.includes(name) && !ROLES.includes(name))
  const minority = Math.floor((Math.max(3, machines.length) - 1) / 2)
  return all.map((list) => readable(withinMinority(list, minority), sayFaults))
}

/**
 * When each machine is powered on, for the option `boots`.
 *
 * @param options `within`: the latest; 8 s when left out.
 */
export function boots(
  machines: number,
  { within = seconds(8) }: { readonly within?: SimTime } = {},
): fc.Arbitrary<readonly SimTime[]> {
  const boot = fc.nat(Math.floor(within / 1000)).map(ms)
  return fc.array(boot, { minLength: machines, maxLength: machines })
}

/** How much is asked. */
export interface RequestOptions {
  /** How many keys there are; 2 when left out. */
  readonly keys?: number
  /** How many clients ask at once, each its own machine; 3 when left out. */
  readonly clients?: number
  /** Requests of all clients together; 20 when left out. */
  readonly max?: number
}

/**
 * Requests of clients to the v2 API, for `world.play`.
 *
 * @example
 * ```ts
 * import fc from 'fast-check'
 * import { faults, requests } from 'etcdsim/fast-check'
 * import { simulate } from 'etcdsim/testing'
 *
 * await fc.assert(
 *   fc.asyncProperty(faults(3), requests(), fc.nat(), (faults, requests, seed) =>
 *     simulate(3, { seed, faults }, async (world) => {
 *       await world.play(requests)
 *       const answer = world.linearizability({ staleReads: true })
 *       if (answer.kind === 'violated') throw new Error(answer.claim)
 *     }),
 *   ),
 *   { numRuns: 3 },
 * )
 * ```
 */
export function requests(options: RequestOptions = {}): fc.Arbitrary<Workload> {
  const { keys = 2, clients = 3, max = 20 } = options
  const key = fc.constantFrom(...Array.from({ length: keys }, (_, place) => `/key${place + 1}`))
  const value = fc.nat(9).map((digit) => `value=${digit}`)
  const asked = fc.oneof(
    { withCrossShrink: true },
    fc.record({ method: fc.constant('GET' as const), key, body: fc.constant('') }),
    fc.record({ method: fc.constant('PUT' as const), key, body: value }),
    fc.record({ method: fc.constant('DELETE' as const), key, body: fc.constant('') }),
    fc.record({
      method: fc.constant('PUT' as const),
      key: fc.tuple(key, fc.nat(9)).map(([at, held]) => `${at}?prevValue=${held}`),
      body: value,
    }),
  )
  const request = fc
    .tuple(upTo(clients), fc.nat(3000), asked)
    .map(([client, after, what]) => readable({ client, after: ms(after), ...what }, sayRequest))
  return fc.array<WorkloadRequest>(request, { maxLength: max, size: 'max' })
}

const upTo = (most: number): fc.Arbitrary<number> => fc.integer({ min: 1, max: most })

const numbered = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, place) => `m${place + 1}`)

function refuseFaults(hosts: readonly string[], kinds: readonly string[]): never {
  return throwIssue({
    code: 'TESTING_NO_FAULT',
    message: `No fault of ${kinds.join(', ') || 'no kind'} can strike ${hosts.join(', ') || 'no host'}.`,
    hint: 'Name machines, or a kind such as partition.',
  })
}

/** Counterexamples print it in a few words. */
function readable<T extends object>(value: T, say: (value: T) => string): T {
  const copy: T = Array.isArray(value) ? ([...value] as unknown as T) : { ...value }
  return Object.defineProperty(copy, fc.toStringMethod, { value: () => say(copy) })
}

function sayFaults(faults: readonly Fault[]): string {
  const broken = brokenWith.get(faults)
  const list = `[${faults.map(sayFault).join(',')}]`
  return broken === undefined ? list : `${list} breaks ${broken}`
}

/** A machine takes so long until it is a member again. */
const RECOVERY = seconds(5)

/** The faults without those that would leave no majority untouched. */
function withinMinority(list: readonly Fault[], minority: number): readonly Fault[] {
  const kept: Fault[] = []
  for (const fault of list) {
    const meanwhile = kept.filter((other) => overlaps(fault, other))
    const struck = new Set([fault, ...meanwhile].map(({ does }) => struckBy(does)))
    if (struck.size <= minority) kept.push(fault)
  }
  return kept
}

const endOf = ({ at, lasts, does }: Fault): number =>
  does.kind === 'member' ? Number.POSITIVE_INFINITY : at + lasts + RECOVERY

const overlaps = (one: Fault, other: Fault): boolean =>
  one.at <= endOf(other) && other.at <= endOf(one)

function struckBy(does: Action): string {
  if (does.kind === 'partition') return does.groups[0]?.[0] ?? ''
  if (does.kind === 'member') return does.change.member
  return 'machine' in does ? String(does.machine) : 'from' in does ? does.from : ''
}

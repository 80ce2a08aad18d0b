import { cloneStore, createStore, digestStore, type Store } from '../../etcd/v2store/store.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import { Sightings } from './observed-values.ts'
import type { ClientHistory, ClientOperation, KnownChange } from './v2-history.ts'
import {
  type Asked,
  carryOutAsked,
  expireKey,
  meaningOfAnswer,
  meaningOfResult,
  readOperation,
  valueLeft,
  valuesIn,
  valueWritten,
} from './v2-model.ts'

/** Whether a history of clients could come from a single key space. */
export type LinearizabilityResult =
  /** `operations`: how many answers were put in order. */
  | { readonly kind: 'linearizable'; readonly operations: number }
  /** `claim`: what fits no order, a whole sentence. */
  | {
      readonly kind: 'violated'
      readonly claim: string
      readonly operation: string
      readonly data?: ViolationData
    }
  /** Too many orders were left to try. */
  | { readonly kind: 'undecided'; readonly steps: number }

/** Bounds of one check. */
export interface LinearizabilityLimits {
  /** Most requests to carry out, all tries together; 1 000 000 when left out. */
  readonly maxSteps?: number
}

const MAX_STEPS = 1_000_000

/**
 * Looks for an order in which one key space would have answered all clients as they were answered,
 * each request taking effect between its beginning and its end.
 *
 * Answers carry the index of the key space, so their order is known; what is searched for is which
 * requests of unknown outcome took effect in between. Plain reads are answered by one member, which
 * may be behind: they must show a state that was, not the newest. For clusters of edition 3.4 (quorum
 * reads of 0.4 do not tell where they stand).
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects";
 * etcd v3.4.23, etcdserver/api/v2http/client.go, writeKeyEvent.
 *
 * @example
 * ```ts
 * import { checkLinearizability, clientHistory, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const { chronicle } = runScenario(loadScenario('scenarios/leader-partition-3.yaml'))
 * const answer = checkLinearizability(clientHistory(chronicle))
 * if (answer.kind === 'violated') throw new Error(answer.claim)
 * ```
 */
export function checkV2Linearizability(
  history: ClientHistory,
  { maxSteps = MAX_STEPS }: LinearizabilityLimits = {},
): LinearizabilityResult {
  const plan = planOf(history)
  const early = findTooEarly(plan)
  return early ?? search(plan, maxSteps)
}

/** A request whose answer says where it stands. */
interface Known {
  readonly operation: ClientOperation
  readonly asked: Asked
  readonly index: number
  /** It made the index what it is. */
  readonly isChange: boolean
  readonly meaning: string
}

/** A write of which nobody knows whether and when it took effect. */
interface Maybe {
  readonly operation: ClientOperation
  readonly asked: Asked
}

interface Plan {
  /** In the order in which they took effect. */
  readonly known: readonly Known[]
  readonly maybes: readonly Maybe[]
  /** By position in `known`: when the first of the rest had ended. */
  readonly endedBy: readonly number[]
  readonly changes: ClientHistory['changes']
  readonly sightings: Sightings
}

function planOf({ operations, changes }: ClientHistory): Plan {
  const known: Known[] = []
  const maybes: Maybe[] = []
  for (const operation of operations) {
    const asked = readOperation(operation)
    if (asked === undefined) continue
    const { outcome } = operation
    const isRead = asked.request.method === 'QGET'
    if (outcome.kind === 'unknown') {
      if (!isRead) maybes.push({ operation, asked })
      continue
    }
    const { index, status, body } = outcome
    const isChange = !isRead && status < 300
    known.push({ operation, asked, index, isChange, meaning: meaningOfAnswer(body) })
  }
  known.sort(byEffect)
  const endedBy = [Infinity]
  for (const { operation } of [...known].reverse()) {
    endedBy.push(Math.min(operation.endedAt, endedBy[endedBy.length - 1] ?? Infinity))
  }
  const shown = known.flatMap(({ operation: { outcome } }) =>
    outcome.kind === 'answered' ? valuesIn(outcome.body) : [],
  )
  const written = [...known, ...maybes].flatMap(({ asked }) => valueWritten(asked) ?? [])
  const sightings = new Sightings(shown, written)
  return { known, maybes, endedBy: endedBy.reverse(), changes, sightings }
}

/** What leaves the index as it is comes behind the change that made it, in the order of calls. */
function byEffect(a: Known, b: Known): number {
  const kind = Number(b.isChange) - Number(a.isChange)
  return a.index - b.index || kind || a.operation.calledAt - b.operation.calledAt
}

/** A request that took effect before others which had been answered when it was made. */
function findTooEarly({ known, endedBy }: Plan): LinearizabilityResult | undefined {
  for (const [place, { operation, asked, index }] of known.entries()) {
    if (asked.isLocal || operation.calledAt <= (endedBy[place + 1] ?? Infinity)) continue
    const later = known.slice(place + 1).find((one) => one.operation.endedAt < operation.calledAt)
    const claim = `${sayOperation(operation)} took effect at index ${index}, before ${later?.operation.id}, which had been answered when it was made.`
    const requests = later === undefined ? [operation.id] : [operation.id, later.operation.id]
    return { kind: 'violated', claim, operation: operation.id, data: { index, requests } }
  }
  return undefined
}

/** One way in which it may have been so far. */
interface Branch {
  readonly store: Store
  /** Position of the next known request. */
  next: number
  /** Positions of the requests of unknown outcome that took effect. */
  readonly used: readonly number[]
}

function search(plan: Plan, maxSteps: number): LinearizabilityResult {
  const work = new Search(plan)
  while (work.branches.length > 0) {
    if (work.steps > maxSteps) return { kind: 'undecided', steps: work.steps }
    const branch = work.branches.pop()
    if (branch !== undefined && work.follow(branch)) {
      return { kind: 'linearizable', operations: plan.known.length }
    }
  }
  const { claim, operation, data } = work.furthest
  return { kind: 'violated', claim, operation, data }
}

class Search {
  readonly branches: Branch[] = [{ store: createStore('3.4'), next: 0, used: [] }]
  steps = 0
  /** Why the way that led furthest ended. */
  furthest = { place: -1, claim: '', operation: '', data: {} as ViolationData }
  private readonly seen = new Set<string>()
  private readonly plan: Plan

  constructor(plan: Plan) {
    this.plan = plan
  }

  /** Follows a way to its end or its next fork; true when everything fits. */
  follow(branch: Branch): boolean {
    const { store } = branch
    for (;;) {
      const known = this.plan.known[branch.next]
      if (known === undefined) return true
      const isNext = known.index === store.index + Number(known.isChange)
      if (isNext) {
        if (!this.fits(branch, known)) return false
        branch.next += 1
      } else if (known.index <= store.index) {
        const claim = `${sayOperation(known.operation)} made change ${known.index}, which another made, too.`
        return this.fail(branch, known, claim, {})
      } else if (!this.fill(branch, known)) return false
    }
  }

  private fits(branch: Branch, known: Known): boolean {
    this.steps += 1
    const { store } = branch
    const meaning = meaningOfResult(carryOutAsked(store, known.asked), known.asked.isSilent)
    if (meaning === known.meaning && store.index === known.index) return true
    const claim = `${sayOperation(known.operation)} was answered ${known.meaning} at index ${known.index}, where one key space says ${meaning}.`
    return this.fail(branch, known, claim, { index: known.index })
  }

  /** Makes the next change, of which no answer tells; false when the way ends or forks here. */
  private fill(branch: Branch, known: Known): boolean {
    const { store } = branch
    const { changes } = this.plan
    if (changes === null) return this.guess(branch)
    const change = changes.get(store.index + 1)
    if (change === undefined) {
      store.index += 1
      return true
    }
    if (change.action === 'expire' && expireKey(store, change)) return true
    if (this.hasBeenAt(branch)) return false
    const before = this.branches.length
    if (change.action !== 'expire') this.tryMaybes(branch, change)
    if (this.branches.length > before) return false
    const { action, key } = change
    const claim = `Nobody can have asked for change ${store.index + 1} (${action} ${key}).`
    return this.fail(branch, known, claim, { keys: [key] })
  }

  /** Whether another way has led to the same state: it does not matter in which order. */
  private hasBeenAt({ store, next, used }: Branch): boolean {
    const taken = [...used].sort((a, b) => a - b).join()
    const state = `${next} ${store.index} ${digestStore(store)} ${taken}`
    if (this.seen.has(state)) return true
    this.seen.add(state)
    return false
  }

  /** Without anybody who saw it: a write, the end of a lifetime, or a change that no client sees. */
  private guess(branch: Branch): false {
    const { store, next, used } = branch
    if (this.hasBeenAt(branch)) return false
    this.steps += 1
    const unseen = cloneStore(store)
    unseen.index += 1
    // The last one is tried first: before the first answer most likely nothing was asked.
    if (next > 0) this.branches.push({ store: unseen, next, used })
    for (const { path } of store.expiries.entries) {
      const copy = cloneStore(store)
      if (expireKey(copy, { action: 'expire', key: path.slice(2) })) {
        this.branches.push({ store: copy, next, used })
      }
    }
    this.tryMaybes(branch, null)
    if (next === 0) this.branches.push({ store: unseen, next, used })
    return false
  }

  private tryMaybes({ store, next, used }: Branch, change: KnownChange | null): void {
    const { endedBy, maybes, sightings } = this.plan
    const by = Math.min(endedBy[next] ?? Infinity, change?.at ?? Infinity)
    const at = store.index + 1
    const tried = new Set<string>()
    for (const [place, { operation, asked }] of maybes.entries()) {
      if (operation.calledAt > by || used.includes(place)) continue
      const value = valueWritten(asked)
      if (value !== undefined && sightings.isElsewhere({ ...value, at })) continue
      // Of several that ask the same, the first one called can take the place of any other.
      const { method, url, body } = operation
      const same = `${method} ${url.replace(/^\w+:\/\/[^/]*/, '')} ${body}`
      if (tried.has(same)) continue
      tried.add(same)
      this.steps += 1
      const copy = cloneStore(store)
      const result = carryOutAsked(copy, asked)
      if (result.kind === 'error') continue
      const { action, node } = result.event
      if (change !== null && (action !== change.action || node.key.slice(2) !== change.key)) {
        continue
      }
      if (!sightings.fits(at, valueLeft(result.event))) continue
      this.branches.push({ store: copy, next, used: [...used, place] })
    }
  }

  private fail(
    { next: place }: Branch,
    { operation }: Known,
    claim: string,
    data: ViolationData,
  ): false {
    if (place > this.furthest.place) this.furthest = { place, claim, operation: operation.id, data }
    return false
  }
}

function sayOperation({ id, method, url, body }: ClientOperation): string {
  return `${id} (${method} ${url}${body === '' ? '' : ` ${body}`})`
}

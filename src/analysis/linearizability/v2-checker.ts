// Linearizability checkers for client histories, comparable to Porcupine in etcd's robustness
// tests.
//
// v2-history.ts and v3-history.ts extract histories from a trace. This file and v3-checker.ts
// replay them on a single model store. Responses carry an index or revision that fixes their order,
// so the search only has to place requests with an unknown outcome; observed-values.ts prunes it.
//
// register-checker.ts is a general checker for read/write/CAS registers, used for the Jepsen
// histories that jepsen.ts parses.

import { cloneStore, createStore, digestStore, type Store } from '../../etcd/v2store/store.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import { ObservedValues } from './observed-values.ts'
import type { ClientHistory, ClientOperation, KnownChange } from './v2-history.ts'
import {
  applyV2ModelRequest,
  expireKey,
  extractObservations,
  findWrittenValue,
  normalizeV2Response,
  normalizeV2Result,
  parseV2Operation,
  type V2ModelRequest,
  valuesWrittenBy,
} from './v2-model.ts'

/** The result of checking a client history for linearizability. */
export type LinearizabilityResult =
  /** `operations` is the number of completed operations that were linearized. */
  | { readonly kind: 'linearizable'; readonly operations: number }
  /** `message` is a full sentence about `operation`, the request that cannot be linearized. */
  | {
      readonly kind: 'violated'
      readonly message: string
      readonly operation: string
      readonly data?: ViolationData
    }
  /** The search reached its step limit. */
  | { readonly kind: 'unknown'; readonly steps: number }

/** Limits for one linearizability check. */
export interface LinearizabilityLimits {
  /**
   * Maximum number of requests to apply across all search branches. Default: 1,000,000 for v2 and
   * 100,000 for v3.
   */
  readonly maxSteps?: number
}

const MAX_STEPS = 1_000_000

/**
 * Checks that a v2 API history is linearizable: a single store could have returned every response,
 * with each request taking effect between its call and its response.
 *
 * Responses carry the store index, which fixes their order. The search decides which requests with
 * an unknown outcome took effect in between. Non-quorum reads are served locally and may be stale,
 * so they only have to match some past state. Supports etcd 3.4 only, since quorum reads in 0.4 do
 * not report their index.
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects"; etcd
 * v3.4.23, etcdserver/api/v2http/client.go, writeKeyEvent.
 * @example
 * ```ts
 * import { checkV2Linearizability, clientHistory, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const { trace } = runScenario(loadScenario('scenarios/leader-partition-3.yaml'))
 * const result = checkV2Linearizability(clientHistory(trace))
 * if (result.kind === 'violated') throw new Error(result.message)
 * ```
 */
export function checkV2Linearizability(
  history: ClientHistory,
  { maxSteps = MAX_STEPS }: LinearizabilityLimits = {},
): LinearizabilityResult {
  const plan = prepareSearch(history)
  const early = findRealTimeViolation(plan)
  return early ?? search(plan, maxSteps)
}

/** A request whose response gives its store index. */
interface CompletedRequest {
  readonly operation: ClientOperation
  readonly parsed: V2ModelRequest
  readonly index: number
  /** True if this request produced `index`. */
  readonly isChange: boolean
  readonly response: string
}

/** A write that may or may not have taken effect. */
interface IndeterminateWrite {
  readonly operation: ClientOperation
  readonly parsed: V2ModelRequest
}

interface SearchInput {
  /** In the order in which they took effect. */
  readonly completed: readonly CompletedRequest[]
  readonly indeterminate: readonly IndeterminateWrite[]
  /** For each position in `completed`: the earliest response time from that position onwards. */
  readonly endedBy: readonly number[]
  readonly changes: ClientHistory['changes']
  readonly observed: ObservedValues
}

function prepareSearch({ operations, changes }: ClientHistory): SearchInput {
  const completed: CompletedRequest[] = []
  const indeterminate: IndeterminateWrite[] = []
  for (const operation of operations) {
    const parsed = parseV2Operation(operation)
    if (parsed === undefined) continue
    const { outcome } = operation
    const isRead = parsed.request.method === 'QGET'
    if (outcome.kind === 'unknown') {
      if (!isRead) indeterminate.push({ operation, parsed })
      continue
    }
    const { index, status, body } = outcome
    const isChange = !isRead && status < 300
    completed.push({ operation, parsed, index, isChange, response: normalizeV2Response(body) })
  }
  completed.sort(byEffect)
  const endedBy = [Infinity]
  for (const { operation } of [...completed].reverse()) {
    endedBy.push(Math.min(operation.endedAt, endedBy[endedBy.length - 1] ?? Infinity))
  }
  const shown = completed.flatMap(({ operation: { outcome } }) =>
    outcome.kind === 'responded' ? extractObservations(outcome.body) : [],
  )
  const written = [...completed, ...indeterminate].flatMap(
    ({ parsed }) => findWrittenValue(parsed) ?? [],
  )
  const observed = new ObservedValues(shown, written)
  return { completed, indeterminate, endedBy: endedBy.reverse(), changes, observed }
}

/** Orders by index. At one index the write comes first, then the other requests in call order. */
function byEffect(a: CompletedRequest, b: CompletedRequest): number {
  const kind = Number(b.isChange) - Number(a.isChange)
  return a.index - b.index || kind || a.operation.calledAt - b.operation.calledAt
}

/** Finds a request that took effect before another one that had completed before it was sent. */
function findRealTimeViolation({
  completed,
  endedBy,
}: SearchInput): LinearizabilityResult | undefined {
  for (const [position, { operation, parsed, index }] of completed.entries()) {
    if (parsed.isLocal || operation.calledAt <= (endedBy[position + 1] ?? Infinity)) continue
    const later = completed
      .slice(position + 1)
      .find((candidate) => candidate.operation.endedAt < operation.calledAt)
    const message = `${formatOperation(operation)} took effect at index ${index}, before ${later?.operation.id}, which had completed before it was sent.`
    const requests = later === undefined ? [operation.id] : [operation.id, later.operation.id]
    return { kind: 'violated', message, operation: operation.id, data: { index, requests } }
  }
  return undefined
}

/** One candidate linearization of a prefix of the history. */
interface Branch {
  readonly store: Store
  /** Position of the next completed request. */
  next: number
  /** Positions of the indeterminate writes that took effect. */
  readonly used: readonly number[]
}

function search(plan: SearchInput, maxSteps: number): LinearizabilityResult {
  const work = new Search(plan)
  while (work.branches.length > 0) {
    if (work.steps > maxSteps) return { kind: 'unknown', steps: work.steps }
    const branch = work.branches.pop()
    if (branch !== undefined && work.follow(branch)) {
      return { kind: 'linearizable', operations: plan.completed.length }
    }
  }
  const { message, operation, data } = work.furthest
  return { kind: 'violated', message, operation, data }
}

class Search {
  readonly branches: Branch[] = [{ store: createStore('3.4'), next: 0, used: [] }]
  steps = 0
  /** The failure of the branch that got furthest. */
  furthest = { position: -1, message: '', operation: '', data: {} as ViolationData }
  private readonly seen = new Set<string>()
  private readonly plan: SearchInput

  constructor(plan: SearchInput) {
    this.plan = plan
  }

  /** Advances a branch until it fails or forks. Returns true if it linearizes the whole history. */
  follow(branch: Branch): boolean {
    const { store } = branch
    for (;;) {
      const completed = this.plan.completed[branch.next]
      if (completed === undefined) return true
      const isNext = completed.index === store.index + Number(completed.isChange)
      if (isNext) {
        if (!this.matchesModel(branch, completed)) return false
        branch.next += 1
      } else if (completed.index <= store.index) {
        const message = `${formatOperation(completed.operation)} wrote index ${completed.index}, which another request also wrote.`
        return this.fail(branch, completed, message, {})
      } else if (!this.fillGap(branch, completed)) return false
    }
  }

  private matchesModel(branch: Branch, completed: CompletedRequest): boolean {
    this.steps += 1
    const { store } = branch
    const expected = normalizeV2Result(
      applyV2ModelRequest(store, completed.parsed),
      completed.parsed.isSilent,
    )
    if (expected === completed.response && store.index === completed.index) return true
    const message = `${formatOperation(completed.operation)} returned ${completed.response} at index ${completed.index}, but the model returns ${expected}.`
    return this.fail(branch, completed, message, { index: completed.index })
  }

  /**
   * Applies the next change, which no response accounts for. Returns false if the branch fails or
   * forks.
   */
  private fillGap(branch: Branch, completed: CompletedRequest): boolean {
    const { store } = branch
    const { changes } = this.plan
    if (changes === null) return this.forkOnUnknownChange(branch)
    const change = changes.get(store.index + 1)
    if (change === undefined) {
      store.index += 1
      return true
    }
    if (change.action === 'expire' && expireKey(store, change)) return true
    if (this.checkVisited(branch)) return false
    const before = this.branches.length
    if (change.action !== 'expire') this.forkOnIndeterminate(branch, change)
    if (this.branches.length > before) return false
    const { action, key } = change
    const message = `No request accounts for the change at index ${store.index + 1} (${action} ${key}).`
    return this.fail(branch, completed, message, { keys: [key] })
  }

  /** Marks the state as visited. Returns true if another branch has already reached it. */
  private checkVisited({ store, next, used }: Branch): boolean {
    const taken = [...used].sort((a, b) => a - b).join()
    const state = `${next} ${store.index} ${digestStore(store)} ${taken}`
    if (this.seen.has(state)) return true
    this.seen.add(state)
    return false
  }

  /**
   * Without recorded store changes, forks on every possibility: a write, a TTL expiry, or an
   * internal change.
   */
  private forkOnUnknownChange(branch: Branch): false {
    const { store, next, used } = branch
    if (this.checkVisited(branch)) return false
    this.steps += 1
    const unseen = cloneStore(store)
    unseen.index += 1
    // Branches are a stack. Before the first response an internal change is most likely, so it is
    // pushed last.
    if (next > 0) this.branches.push({ store: unseen, next, used })
    for (const { path } of store.expiries.entries) {
      const copy = cloneStore(store)
      if (expireKey(copy, { action: 'expire', key: path.slice(2) })) {
        this.branches.push({ store: copy, next, used })
      }
    }
    this.forkOnIndeterminate(branch, null)
    if (next === 0) this.branches.push({ store: unseen, next, used })
    return false
  }

  private forkOnIndeterminate({ store, next, used }: Branch, change: KnownChange | null): void {
    const { endedBy, indeterminate, observed } = this.plan
    const by = Math.min(endedBy[next] ?? Infinity, change?.at ?? Infinity)
    const at = store.index + 1
    const tried = new Set<string>()
    for (const [position, { operation, parsed }] of indeterminate.entries()) {
      if (operation.calledAt > by || used.includes(position)) continue
      const value = findWrittenValue(parsed)
      if (value !== undefined && observed.isWrittenElsewhere({ ...value, at })) continue
      // Among identical requests, the earliest can stand in for any other.
      const { method, url, body } = operation
      const same = `${method} ${url.replace(/^\w+:\/\/[^/]*/, '')} ${body}`
      if (tried.has(same)) continue
      tried.add(same)
      this.steps += 1
      const copy = cloneStore(store)
      const result = applyV2ModelRequest(copy, parsed)
      if (result.kind === 'error') continue
      const { action, node } = result.event
      if (change !== null && (action !== change.action || node.key.slice(2) !== change.key)) {
        continue
      }
      if (!observed.isConsistent(at, valuesWrittenBy(result.event))) continue
      this.branches.push({ store: copy, next, used: [...used, position] })
    }
  }

  private fail(
    { next }: Branch,
    { operation }: CompletedRequest,
    message: string,
    data: ViolationData,
  ): false {
    if (next > this.furthest.position)
      this.furthest = { position: next, message, operation: operation.id, data }
    return false
  }
}

function formatOperation({ id, method, url, body }: ClientOperation): string {
  return `${id} (${method} ${url}${body === '' ? '' : ` ${body}`})`
}

// Linearizability checkers for client histories, comparable to Porcupine in etcd's robustness
// tests.
//
// v2-history.ts extracts a history from a trace, and this file replays it on the model in
// `analysis/models/v2.ts`. Responses carry an index that fixes their order, so the search only has
// to place requests with an unknown outcome; observed-values.ts prunes it. v3-checker.ts needs no
// search at all.

import { pathOf } from '../../base/address.ts'
import { ms, seconds } from '../../base/time.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import {
  cloneV2Model,
  createV2Model,
  executeV2,
  expireKey,
  type V2Model,
  type V2Response,
} from '../models/v2.ts'
import { ObservedValues } from './observed-values.ts'
import type { ClientHistory, ClientOperation, KnownChange } from './v2-history.ts'
import {
  extractObservations,
  findWrittenValue,
  formatV2Response,
  parseRemainingTtl,
  parseV2Operation,
  parseV2Response,
  parseWatchEvents,
  type V2ModelRequest,
  valuesWrittenTo,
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
  /** The maximum number of requests to apply across all search branches. Default: 1,000,000. */
  readonly maxSteps?: number
}

const MAX_STEPS = 1_000_000

/** How long a key may outlive its TTL. The leader expires keys every 500 ms. */
const EXPIRY_DEADLINE_US = ms(1500)

/**
 * Checks that a v2 API history is linearizable: a single store could have returned every response,
 * with each request taking effect between its call and its response.
 *
 * Responses carry the store index, which fixes their order. The search decides which requests with
 * an unknown outcome took effect in between. Non-quorum reads are served locally and may be stale,
 * so they only have to match some past state. Keys must also expire on time; see
 * `ClientHistory.disturbances`.
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects"; etcd
 * v3.4.23, etcdserver/api/v2http/client.go, writeKeyEvent.
 */
export function checkV2Linearizability(
  history: ClientHistory,
  { maxSteps = MAX_STEPS }: LinearizabilityLimits = {},
): LinearizabilityResult {
  const plan = prepareSearch(history)
  const early = findRealTimeViolation(plan) ?? findWrongWatchEvent(history.operations, plan)
  return early ?? search(plan, maxSteps)
}

/** A request whose response gives its store index. */
interface CompletedRequest {
  readonly operation: ClientOperation
  readonly parsed: V2ModelRequest
  readonly index: number
  /** True if this request produced `index`. */
  readonly isChange: boolean
  readonly response: V2Response
  readonly ttlSeconds: number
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
  readonly isV04: boolean
  readonly disturbances: ClientHistory['disturbances']
}

function prepareSearch(history: ClientHistory): SearchInput {
  const { operations, changes, isV04 = false, disturbances } = history
  let completed: CompletedRequest[] = []
  const indeterminate: IndeterminateWrite[] = []
  for (const operation of operations) {
    const parsed = parseV2Operation(operation, isV04)
    if (parsed === undefined) continue
    const { outcome } = operation
    const isRead = parsed.request.method === 'GET'
    if (outcome.kind === 'unknown') {
      if (!isRead) indeterminate.push({ operation, parsed })
      continue
    }
    const { index, status, body } = outcome
    const isChange = !isRead && status < 300
    const [response, ttlSeconds] = [parseV2Response(body), parseRemainingTtl(body)]
    completed.push({ operation, parsed, index, isChange, response, ttlSeconds })
  }
  if (isV04) completed = placeQuorumReads(completed)
  completed.sort(byEffect)
  const endedBy = [Infinity]
  for (const { operation } of [...completed].reverse()) {
    endedBy.push(Math.min(operation.endedAt, endedBy[endedBy.length - 1] ?? Infinity))
  }
  const shown = completed.flatMap(({ response }) => extractObservations(response))
  const written = [...completed, ...indeterminate].flatMap(
    ({ parsed }) => findWrittenValue(parsed) ?? [],
  )
  const observed = new ObservedValues(shown, written)
  return {
    completed,
    indeterminate,
    endedBy: endedBy.reverse(),
    changes,
    observed,
    isV04,
    disturbances,
  }
}

/**
 * Assigns a store index to each quorum read of etcd 0.4, whose response has only the modified index
 * of its node. The key kept its value from that index until the read, so the read is placed at that
 * index or at the highest index known before it was sent, whichever is later. This does not work
 * for directories, so reads of directories are dropped.
 */
function placeQuorumReads(requests: readonly CompletedRequest[]): CompletedRequest[] {
  const byEnd = requests.toSorted((a, b) => b.operation.endedAt - a.operation.endedAt)
  const placed = new Map<CompletedRequest, CompletedRequest>()
  let known = 0
  for (const request of requests.toSorted((a, b) => a.operation.calledAt - b.operation.calledAt)) {
    const { operation, parsed, response, index } = request
    while ((byEnd.at(-1)?.operation.endedAt ?? Infinity) < operation.calledAt) {
      const ended = byEnd.pop()
      known = Math.max(known, (ended && placed.get(ended)?.index) ?? 0)
    }
    if (parsed.isLocal || request.isChange || 'errorCode' in response) placed.set(request, request)
    else if (!response.node?.dir) placed.set(request, { ...request, index: Math.max(index, known) })
  }
  return [...placed.values()]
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

/** Finds a watch event that differs from the response to the write that caused it. */
function findWrongWatchEvent(
  operations: readonly ClientOperation[],
  { completed }: SearchInput,
): LinearizabilityResult | undefined {
  const writes = new Map(
    completed
      .filter(({ isChange, parsed }) => isChange && !parsed.isSilent)
      .map((write) => [write.index, write]),
  )
  for (const watch of operations) {
    for (const [index, event] of parseWatchEvents(watch)) {
      const write = writes.get(index)
      if (write === undefined) continue
      const [actual, expected] = [formatV2Response(event), formatV2Response(write.response)]
      if (actual === expected) continue
      const message = `${formatOperation(watch)} received ${actual}, but ${write.operation.id} returned ${expected}.`
      const requests = [watch.id, write.operation.id]
      return { kind: 'violated', message, operation: watch.id, data: { index, requests } }
    }
  }
  return undefined
}

/** One candidate linearization of a prefix of the history. */
interface Branch {
  readonly store: V2Model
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
  readonly branches: Branch[]
  steps = 0
  /** The failure of the branch that got furthest. */
  furthest = { position: -1, message: '', operation: '', data: {} as ViolationData }
  private readonly seen = new Set<string>()
  private readonly plan: SearchInput

  constructor(plan: SearchInput) {
    this.plan = plan
    this.branches = [{ store: createV2Model(plan.isV04 ? 1 : 20), next: 0, used: [] }]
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
    const { operation, parsed, index } = completed
    const overdue = this.findOverdueKey(store, completed)
    if (overdue !== undefined) {
      const message = `${overdue} had not expired when ${formatOperation(operation)} took effect, long after its TTL.`
      return this.fail(branch, completed, message, { keys: [overdue] })
    }
    const expected = formatV2Response(executeV2(store, parsed.request), parsed.isSilent)
    const actual = formatV2Response(completed.response)
    if (expected === actual && store.index === index) return this.matchesTtl(branch, completed)
    const message = `${formatOperation(operation)} returned ${actual} at index ${index}, but the model returns ${expected}.`
    return this.fail(branch, completed, message, { index })
  }

  /**
   * Returns true if the remaining TTL in a response is possible. etcd computes it at some time
   * during the request, and rounds it up.
   */
  private matchesTtl(branch: Branch, completed: CompletedRequest): boolean {
    const { operation, response, ttlSeconds } = completed
    if (this.plan.disturbances === undefined || 'errorCode' in response) return true
    const key = response.node?.key ?? ''
    const ttl = branch.store.nodes.get(key)?.ttl
    if (ttl === undefined) return true
    const least = Math.ceil((ttl.earliestAt - operation.endedAt) / seconds(1))
    const most = Math.ceil((ttl.latestAt - operation.calledAt) / seconds(1))
    if (ttlSeconds >= least && ttlSeconds <= most) return true
    const message = `${formatOperation(operation)} returned a TTL of ${ttlSeconds} s, but ${key} had ${least} to ${most} s left.`
    return this.fail(branch, completed, message, { keys: [key] })
  }

  /**
   * Returns the key of a request if that key should already have expired, and no election or fault
   * explains the delay.
   */
  private findOverdueKey(store: V2Model, completed: CompletedRequest): string | undefined {
    const { operation, parsed } = completed
    const since = operation.calledAt - EXPIRY_DEADLINE_US
    const dueAt = store.nodes.get(parsed.request.key)?.ttl?.latestAt ?? Infinity
    if (parsed.isLocal || dueAt >= since) return undefined
    const isUndisturbed = this.plan.disturbances?.every(
      (at) => at < since || at > operation.endedAt,
    )
    return isUndisturbed ? parsed.request.key : undefined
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
    const ttl = change.action === 'expire' ? expireKey(store, change.key) : undefined
    if (ttl !== undefined) {
      const earlyUs = this.plan.disturbances ? ttl.earliestAt - (change.at ?? Infinity) : 0
      const message = `${change.key} expired at least ${earlyUs} us before its TTL had elapsed.`
      return earlyUs <= 0 || this.fail(branch, completed, message, { keys: [change.key] })
    }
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
    const state = `${next} ${store.index} ${JSON.stringify([...store.nodes])} ${taken}`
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
    const unseen = cloneV2Model(store)
    unseen.index += 1
    // Branches are a stack. Before the first response an internal change is most likely, so it is
    // pushed last.
    if (next > 0) this.branches.push({ store: unseen, next, used })
    for (const [key, { ttl }] of store.nodes) {
      if (ttl === undefined) continue
      const copy = cloneV2Model(store)
      expireKey(copy, key)
      this.branches.push({ store: copy, next, used })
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
      if (change !== null && !change.key.startsWith(parsed.request.key)) continue
      if (value !== undefined && observed.isWrittenElsewhere({ ...value, at })) continue
      // Among identical requests, the earliest can stand in for any other.
      const { method, url, body } = operation
      const same = `${method} ${pathOf(url)} ${body}`
      if (tried.has(same)) continue
      tried.add(same)
      this.steps += 1
      const copy = cloneV2Model(store)
      const result = executeV2(copy, parsed.request)
      if ('errorCode' in result || result.node === undefined) continue
      const { action, node } = result
      if (change !== null && (action !== change.action || node.key !== change.key)) continue
      if (!observed.isConsistent(at, valuesWrittenTo(node))) continue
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

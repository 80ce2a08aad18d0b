// Linearizability checkers for client histories, comparable to Porcupine in etcd's robustness
// tests.
//
// v2-history.ts extracts a history from a trace, and this file replays it on the model in
// `analysis/models/v2.ts`. Responses carry an index that fixes their order, so the search only has
// to decide which write with an unknown outcome made each remaining change; indeterminate-writes.ts
// and observed-values.ts prune it. v3-checker.ts needs no search at all.

import { formatTime } from '../../base/text/format-time.ts'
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
import {
  type IndeterminateWrite,
  IndeterminateWrites,
  type TtlDeadline,
} from './indeterminate-writes.ts'
import { ObservedValues } from './observed-values.ts'
import type { ClientHistory, ClientOperation, KnownChange } from './v2-history.ts'
import {
  extractObservations,
  findDifferentKey,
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

export const MAX_STEPS = 1_000_000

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
  return early ?? new Search(plan).run(maxSteps)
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

interface SearchInput {
  /** In the order in which they took effect. */
  readonly completed: readonly CompletedRequest[]
  readonly indeterminate: IndeterminateWrites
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
  const writes: Pick<CompletedRequest, 'operation' | 'parsed'>[] = []
  for (const operation of operations) {
    const parsed = parseV2Operation(operation, history)
    if (parsed === undefined) continue
    const { outcome } = operation
    const isRead = parsed.request.method === 'GET'
    if (outcome.kind === 'unknown') {
      if (!isRead) writes.push({ operation, parsed })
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
  const written = [...completed, ...writes].flatMap(({ parsed }) => findWrittenValue(parsed) ?? [])
  const observed = new ObservedValues(shown, written)
  const indeterminate = new IndeterminateWrites(writes, {
    values: [
      ...shown.map(({ value }) => value),
      ...[...completed, ...writes].map(({ parsed }) => parsed.request.prevValue),
    ],
    deadlines: listTtlDeadlines(completed, changes),
  })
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
 * Returns every time with which the search compares the end of an indeterminate write's TTL: the
 * expiries, and the remaining TTLs that reads returned. The response to a write has its own TTL.
 */
function listTtlDeadlines(
  completed: readonly CompletedRequest[],
  changes: ClientHistory['changes'],
): TtlDeadline[] {
  const expiries = [...changes.values()].filter(({ action }) => action === 'expire')
  const reads = completed.filter(({ parsed }) => parsed.request.method === 'GET')
  return [
    ...expiries.map(({ key, at = Infinity }) => ({ key, at })),
    ...reads.flatMap(({ operation, response, ttlSeconds }) =>
      'errorCode' in response || !response.node?.expires
        ? []
        : { key: response.node.key, at: operation.endedAt + seconds(ttlSeconds) },
    ),
  ]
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
    const message = `${formatOperation(operation)} took effect at index ${index}, before ${later && formatOperation(later.operation)}, which had completed before the first was sent.`
    const requests = later === undefined ? [operation.id] : [operation.id, later.operation.id]
    return {
      kind: 'violated',
      message,
      operation: operation.id,
      data: { storeIndex: index, requests },
    }
  }
  return undefined
}

/** Finds a watch event that differs from the response to the write that caused it. */
function findWrongWatchEvent(
  operations: readonly ClientOperation[],
  { completed, isV04 }: SearchInput,
): LinearizabilityResult | undefined {
  const writes = new Map(
    completed
      .filter(({ isChange, parsed }) => isChange && !parsed.isSilent)
      .map((write) => [write.index, write]),
  )
  for (const watch of operations) {
    for (const [index, event] of parseWatchEvents(watch, isV04)) {
      const write = writes.get(index)
      if (write === undefined) continue
      const [actual, expected] = [formatV2Response(event), formatV2Response(write.response)]
      if (actual === expected) continue
      const message = `${formatOperation(watch)} received ${actual}, but ${formatOperation(write.operation)} returned ${expected}.`
      const requests = [watch.id, write.operation.id]
      return {
        kind: 'violated',
        message,
        operation: watch.id,
        data: { storeIndex: index, requests },
      }
    }
  }
  return undefined
}

/** One candidate linearization of a prefix of the history. */
interface Branch {
  readonly store: V2Model
  /** Position of the next completed request. */
  next: number
  /** The indeterminate writes that took effect. */
  readonly used: ReadonlySet<IndeterminateWrite>
}

/** A change that no response accounts for, with a branch for each write that may have made it. */
interface Fork {
  readonly group: string
  /** The state of the group before the change. */
  readonly state: string
  readonly untried: Iterator<Branch, undefined>
}

interface Failure {
  /** The group of keys whose choices led to the failure. */
  readonly group: string
  /** The number of requests and changes that the branch had applied. */
  readonly progress: number
  readonly message: string
  readonly operation: string
  readonly data: ViolationData
}

/**
 * A depth-first search with backjumping. Groups of keys are independent (see
 * `IndeterminateWrites.groupOf`), so a failure revises only the choices in its own group, and the
 * costs of the groups add up instead of multiplying.
 */
class Search {
  private steps = 0
  /** The forks on the way to the current branch. */
  private readonly forks: Fork[] = []
  /** The states of the forks whose branches have all failed. */
  private readonly deadEnds = new Set<string>()
  /** For each group, the failure of the branch that got furthest. */
  private readonly furthest = new Map<string, Failure>()
  private readonly plan: SearchInput

  constructor(plan: SearchInput) {
    this.plan = plan
  }

  run(maxSteps: number): LinearizabilityResult {
    const { completed, isV04 } = this.plan
    let branch: Branch = { store: createV2Model(isV04 ? 1 : 20), next: 0, used: new Set() }
    while (this.steps <= maxSteps) {
      const failure = this.follow(branch)
      if (failure === undefined) return { kind: 'linearizable', operations: completed.length }
      const { group, progress } = failure
      const earlier = this.furthest.get(group)
      const furthest = earlier !== undefined && earlier.progress >= progress ? earlier : failure
      this.furthest.set(group, furthest)
      const alternative = this.backjump(group)
      if (alternative === undefined) {
        const { message, operation, data } = furthest
        return { kind: 'violated', message, operation, data }
      }
      branch = alternative
    }
    return { kind: 'unknown', steps: this.steps }
  }

  /** Returns the next branch of the latest fork in `group` that has one, and drops later forks. */
  private backjump(group: string): Branch | undefined {
    for (let fork = this.forks.at(-1); fork !== undefined; fork = this.forks.at(-1)) {
      if (fork.group === group) {
        const branch = fork.untried.next().value
        if (branch !== undefined) return branch
        this.deadEnds.add(fork.state)
      }
      this.forks.pop()
    }
    return undefined
  }

  /** Advances a branch until it fails. Returns undefined if it linearizes the whole history. */
  private follow(branch: Branch): Failure | undefined {
    for (;;) {
      const completed = this.plan.completed[branch.next]
      if (completed === undefined) return undefined
      const hasGap = completed.index > branch.store.index + Number(completed.isChange)
      const failure = hasGap ? this.fillGap(branch, completed) : this.replay(branch, completed)
      if (failure !== undefined) return failure
      if (!hasGap) branch.next += 1
    }
  }

  /** Applies a completed request, and compares its response with the model's. */
  private replay(branch: Branch, completed: CompletedRequest): Failure | undefined {
    this.steps += 1
    const { store } = branch
    const { operation, parsed, index, isChange, response } = completed
    if (index < store.index + Number(isChange)) {
      const message = `${formatOperation(operation)} wrote index ${index}, which another request also wrote.`
      return this.fail(branch, completed, parsed.request.key, message, {})
    }
    const overdue = this.findOverdueKey(store, completed)
    if (overdue !== undefined) {
      const message = `${overdue} had not expired when ${formatOperation(operation)} took effect, long after its TTL.`
      return this.fail(branch, completed, overdue, message)
    }
    const result = executeV2(store, parsed.request)
    const expected = formatV2Response(result, parsed.isSilent)
    const actual = formatV2Response(response)
    if (expected === actual && store.index === index) return this.checkTtl(branch, completed)
    const key = findDifferentKey(result, response) ?? parsed.request.key
    const message = `${formatOperation(operation)} returned ${actual} at index ${index}, but the model returns ${expected}.`
    return this.fail(branch, completed, key, message, { index })
  }

  /**
   * Checks that the remaining TTL in a response is possible. etcd computes it at some time during
   * the request, and rounds it up.
   */
  private checkTtl(branch: Branch, completed: CompletedRequest): Failure | undefined {
    const { operation, response, ttlSeconds } = completed
    if (this.plan.disturbances === undefined || 'errorCode' in response) return undefined
    const key = response.node?.key ?? ''
    const ttl = branch.store.nodes.get(key)?.ttl
    if (ttl === undefined) return undefined
    const least = Math.ceil((ttl.earliestAt - operation.endedAt) / seconds(1))
    const most = Math.ceil((ttl.latestAt - operation.calledAt) / seconds(1))
    if (ttlSeconds >= least && ttlSeconds <= most) return undefined
    const message = `${formatOperation(operation)} returned a TTL of ${ttlSeconds} s, but ${key} had ${least} to ${most} s left.`
    return this.fail(branch, completed, key, message)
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
   * Applies the next change, which no response accounts for. If that takes an indeterminate write,
   * the branch itself fails, and leaves a fork from which the search continues.
   */
  private fillGap(branch: Branch, completed: CompletedRequest): Failure | undefined {
    const { store, used } = branch
    const { changes, disturbances, indeterminate } = this.plan
    const change = changes.get(store.index + 1)
    if (change === undefined) {
      store.index += 1
      return undefined
    }
    const { action, key, at = Infinity } = change
    const ttl = action === 'expire' ? expireKey(store, key) : undefined
    if (ttl !== undefined) {
      if (disturbances === undefined || ttl.earliestAt <= at) return undefined
      const message = `${key} expired at least ${ttl.earliestAt - at} us before its TTL had elapsed.`
      return this.fail(branch, completed, key, message)
    }
    const group = indeterminate.groupOf(key)
    const state = indeterminate.describeGroup(group, store, used)
    if (action !== 'expire' && !this.deadEnds.has(state))
      this.forks.push({ group, state, untried: this.explainChange(branch, change) })
    const message = `No request accounts for the change at index ${store.index + 1} (${action} ${key}).`
    return this.fail(branch, completed, key, message)
  }

  /** Yields a branch for each indeterminate write that can make the next change. */
  private *explainChange(
    { store, next, used }: Branch,
    change: KnownChange,
  ): Iterator<Branch, undefined> {
    const { endedBy, indeterminate, observed } = this.plan
    const by = Math.min(endedBy[next] ?? Infinity, change.at ?? Infinity)
    const at = store.index + 1
    for (const write of indeterminate.candidatesFor(change.key, by, used)) {
      const value = findWrittenValue(write.parsed)
      if (value !== undefined && observed.isWrittenElsewhere({ ...value, at })) continue
      this.steps += 1
      const copy = cloneV2Model(store)
      const result = executeV2(copy, write.parsed.request)
      if ('errorCode' in result || result.node?.key !== change.key) continue
      if (
        result.action === change.action &&
        observed.isConsistent(at, valuesWrittenTo(result.node))
      )
        yield { store: copy, next, used: new Set(used).add(write) }
    }
  }

  /** @param key The key whose state in the branch contradicts the history. */
  private fail(
    { store, next }: Branch,
    { operation }: CompletedRequest,
    key: string,
    message: string,
    data: ViolationData = { keys: [key] },
  ): Failure {
    const group = this.plan.indeterminate.groupOf(key)
    return { group, progress: next + store.index, message, operation: operation.id, data }
  }
}

/** Names a request as the events of a report do: by its time and its contents. */
function formatOperation({ method, url, body, calledAt }: ClientOperation): string {
  return `${method} ${url}${body === '' ? '' : ` ${body}`} (sent at ${formatTime(calledAt, calledAt)})`
}

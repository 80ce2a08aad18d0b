// Chooses the writes that a report lists for a failed check of the user's.
//
// A check does not say which keys it depends on. If it became false at the instant at which a member
// changed keys, those are the keys. Otherwise they are among the keys that the test read last.

import { keysRouteOf } from '../../analysis/requests/outcome.ts'
import { partitionPoint } from '../../base/sorted.ts'
import { decodeUtf8, encodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { isAboutAuditData } from '../../etcd/api/audit-data.ts'
import { routeOf } from '../../etcd/api/route.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { isKeyRange, listRequests } from '../../etcd/etcdctl/command-line.ts'
import { isInRange } from '../../etcd/mvcc/key-range.ts'
import {
  isHarmful,
  isRequestAction,
  type RequestAction,
} from '../../world/actions/action-properties.ts'
import { referencedHosts } from '../../world/actions/registry.ts'
import type { FailureFacts } from '../engine/failure.ts'
import { recordsOf } from '../engine/run-view.ts'
import type { Simulation } from '../engine/simulation.ts'
import { type ClientRow, listBoundaries } from './calls.ts'
import { describeChange, findSender, type HistoryEntry, shortenValue } from './history.ts'
import { listKeyChanges } from './writes.ts'

/** What a test with a body knows about its failure, beyond the trace. */
export interface TestFacts {
  /** The hosts of its applications. */
  readonly appHosts: ReadonlySet<string>
  /** Those of them that run a service, whose reads are not the test's own. */
  readonly serviceHosts: ReadonlySet<string>
  /** True for a run of `check`. */
  readonly isSearch?: boolean | undefined
  /** When the condition of a `world.always` became false. */
  readonly falseSince?: SimTime | undefined
}

const MAX_WRITES = 10
const MAX_KEYS = 3
/** The number of the latest reads that count, of the test and of its services each. */
const MAX_READS = 32

/** Returns the writes to show for a failure, oldest first. */
export function listLastWrites(
  run: Simulation,
  failure: FailureFacts,
  test: TestFacts | undefined,
  clientRows: readonly ClientRow[],
): readonly HistoryEntry[] {
  const isOfBody = test !== undefined && ['test', 'property', 'expectation'].includes(failure.kind)
  if (!isOfBody && failure.kind !== 'property') return []
  const falseSince = failure.kind === 'property' ? findFalseSince(run, failure) : test?.falseSince
  const histories = new Map<string, HistoryEntry[]>()
  // The whole run is read, because a later response can tell who has made a change.
  for (const change of listKeyChanges(run)) {
    if (change.record.t > failure.at || isAboutAuditData(change)) continue
    const entry = describeChange(change, test?.appHosts ?? new Set())
    const own = histories.get(change.key) ?? []
    histories.set(change.key, own)
    own.push(
      change.appliedAt.some((t) => t === falseSince) ? { ...entry, isDeciding: true } : entry,
    )
  }
  const deciding = [...histories.values()]
    .map((own) => own.slice(0, own.findLastIndex(({ isDeciding }) => isDeciding) + 1))
    .filter((own) => own.length > 0)
    .sort(byLastChange)
  const retried = findRetriedWrites([...histories.values()].flat(), clientRows)
  const ranked =
    deciding.length > 0 || !isOfBody
      ? deciding.map((own) => rankWrites(own, []))
      : rankCandidates(run, rankKeys(run, failure, test, histories, retried), retried)
  const byCost = ranked
    // Each list gets one row, and the first lists get most of the others.
    .flatMap((own, rank) =>
      own.map((entry, position) => ({ entry, cost: position * (1 + rank ** 2 / 4) })),
    )
    .sort((a, b) => a.cost - b.cost)
  return [...new Set(byCost.map(({ entry }) => entry))]
    .slice(0, MAX_WRITES)
    .map(shortenValue)
    .sort((a, b) => a.t - b.t || a.revision - b.revision)
}

type History = readonly HistoryEntry[]

const byLastChange = (a: History, b: History): number => (b.at(-1)?.t ?? 0) - (a.at(-1)?.t ?? 0)

/**
 * Returns the changes that each host made just before and just after its last failed write, if they are
 * to the same key. The trace does not show a response that was lost on its way to an application.
 */
function findRetriedWrites(all: History, clientRows: readonly ClientRow[]): History {
  const failed = clientRows.filter(({ kind, call }) => kind === 'failed' && call?.isWrite)
  return [...new Map(failed.map(({ host, at }) => [host, at]))].flatMap(([host, at]) => {
    const own = all.filter(({ writer }) => writer === host).sort((a, b) => a.t - b.t)
    const next = partitionPoint(own, ({ t }) => t <= at)
    const [before = [], after = []] = [own[next - 1], own[next]].map((one) =>
      own.filter(({ revision }) => revision === one?.revision),
    )
    return after.flatMap((retry) => {
      const first = before.find(({ key }) => key === retry.key)
      return first === undefined ? [] : [retry, first]
    })
  })
}

/** A property with a tolerance fails one microsecond after that has run out. */
function findFalseSince({ scenario, options }: Simulation, { name, at, isEventual }: FailureFacts) {
  if (isEventual) return undefined
  const all = [...(scenario.properties ?? []), ...(options.properties ?? [])]
  const property = all.find((one) => one.name === name)
  const toleranceUs = property && 'toleranceUs' in property ? property.toleranceUs : undefined
  return toleranceUs === undefined ? at : at - toleranceUs - 1
}

/**
 * Returns the writes of the likeliest keys, each in order of preference. The second list is drawn from
 * all keys: it has their unusual writes, and those that a host made just before and after its fault.
 */
function rankCandidates(
  run: Simulation,
  keys: readonly History[],
  retried: History,
): readonly History[] {
  const boundaries = listBoundaries(run)
  const [first = [], ...others] = keys
    .slice(0, MAX_KEYS)
    .map((own) => rankWrites(own, boundaries, retried))
  const all = keys.flat().sort((a, b) => a.t - b.t)
  const faults = run.world.effects.all.filter(({ action }) => isHarmful(action)).reverse()
  const affected = faults.flatMap(({ action, at, endedAt }) =>
    referencedHosts(action).flatMap((host) => {
      // One change stands for its transaction.
      const own = all
        .filter(({ writer }) => writer === host)
        .filter(({ revision }, index, list) => revision !== list[index - 1]?.revision)
      const [start = 0, end = 0] = [at, endedAt ?? at].map((time) =>
        partitionPoint(own, ({ t }) => t < time),
      )
      return [start, end, start - 1, start + 1].flatMap((index) => own[index] ?? [])
    }),
  )
  return [first, [...new Set([...affected, ...listUnusualWrites(all)])], ...others]
}

/**
 * Orders the writes to a key: the last one, the unusual and the retried ones, and then those that most closely follow the
 * start or the end of a fault, or precede the failure.
 */
function rankWrites(own: History, boundaries: readonly SimTime[], retried: History = []): History {
  const starts = boundaries.map((at) => partitionPoint(own, ({ t }) => t < at))
  const near = own
    .map((entry, index) => {
      const start = starts.findLast((one) => one <= index) ?? -Infinity
      return { entry, distance: Math.min(own.length - index, index - start) }
    })
    .reverse()
    .sort((a, b) => a.distance - b.distance)
  return [
    ...new Set([
      ...own.slice(-1),
      ...listUnusualWrites(own),
      ...retried.filter((one) => own.includes(one)),
      ...near.map(({ entry }) => entry),
    ]),
  ]
}

/**
 * Returns the last write that repeats the value of an earlier one, as a lost update does, with that
 * earlier one, and the last write that was not acknowledged, with its successor, which may be its retry.
 */
function listUnusualWrites(own: History): History {
  const latest = new Map<string | undefined, HistoryEntry>()
  const pairs = own.flatMap((entry) => {
    const earlier = latest.get(entry.value)
    latest.set(entry.value, entry)
    return entry.value && earlier ? [[earlier, entry]] : []
  })
  // A key whose values repeat all the time is a flag or a heartbeat.
  const repeated = pairs.length * 2 <= own.length ? (pairs.at(-1) ?? []) : []
  const lost = own.findLastIndex(({ isUnacknowledged }) => isUnacknowledged)
  return [...repeated, ...(lost < 0 ? [] : own.slice(lost, lost + 2))]
}

/** Returns the histories of the keys that a failed check may be about, the likeliest first. */
function rankKeys(
  run: Simulation,
  { message, received = '', at }: FailureFacts,
  { appHosts, serviceHosts }: TestFacts,
  histories: ReadonlyMap<string, History>,
  retried: History,
): readonly History[] {
  const reads = recordsOf(run, 'action.applied').flatMap(({ t, event: { action } }) => {
    if (t > at || !isRequestAction(action) || 'workload' in action) return []
    const covers = toReadFilter(action)
    const isOwn = action.kind !== 'raw-request' || !serviceHosts.has(findSender(action, appHosts))
    return covers === undefined ? [] : { covers, isOwn }
  })
  const [own = [], others = []] = [true, false].map((wanted) =>
    reads.filter(({ isOwn }) => isOwn === wanted).slice(-MAX_READS),
  )
  const recent = [...others, ...own]
  const words = new Set(listWords(`${message} ${received}`))
  const values = new Set(listWords(received || message))
  const ranked = [...histories]
    .flatMap(([key, history]) => {
      const lastRead = recent.findLastIndex(({ covers }) => covers(key))
      const isNamed = words.has(key) || words.has(/[^/]*[^/\d][^/]*$/.exec(key)?.[0] ?? key)
      // An application that only watches, or a condition on the members' keys, sends no read.
      if (lastRead < 0 && !isNamed && appHosts.size === 0) return []
      const hasValue = listWords(history.at(-1)?.value ?? '').some((one) => values.has(one))
      const strong = [isNamed, lastRead >= others.length]
      const weak = [
        lastRead >= 0,
        hasValue,
        history.length > 1,
        listUnusualWrites(history).length > 0,
      ]
      const isRetried = retried.some((one) => one.key === key)
      const score = [...strong, ...strong, isRetried, isRetried, ...weak].filter(Boolean).length
      return { history, lastRead, score, isLikely: strong.includes(true) }
    })
    .sort(
      (a, b) => b.score - a.score || b.lastRead - a.lastRead || byLastChange(a.history, b.history),
    )
  const likely = ranked.some(({ isLikely }) => isLikely)
    ? ranked.filter(({ isLikely }) => isLikely)
    : ranked
  // A key of the very last read is always shown.
  const last = ranked.filter(({ lastRead }) => lastRead === recent.length - 1).slice(0, 1)
  return [...new Set([...likely.slice(0, MAX_KEYS - 1), ...last, ...likely])].map(
    ({ history }) => history,
  )
}

const listWords = (text: string): readonly string[] => text.match(/[\w./-]*\w/g) ?? []

/** Returns a predicate for the keys that a request reads, or undefined if it is no read. */
function toReadFilter(action: RequestAction): ((key: string) => boolean) | undefined {
  if (action.kind === 'etcdctl') {
    const gets = listRequests(action).filter(({ name }) => name === 'get')
    if (gets.length === 0) return undefined
    return (key) =>
      gets.some((line) => {
        const [from = '', until] = line.positionals
        if (until !== undefined) return from <= key && key < until
        return isKeyRange(line) ? key.startsWith(from) : key === from
      })
  }
  const v2 = keysRouteOf(action)
  if (v2?.operation === 'read' || v2?.operation === 'quorum-read')
    return (key) => `${key}/`.startsWith(decodeUtf8(v2.key).replace(/\/?$/, '/'))
  const route = routeOf(action)
  const isRange = route.kind === 'rpc' && route.rpc === 'etcdserverpb.KV/Range'
  const range = isRange ? parseBody('RangeRequest', action.body) : undefined
  return range && ((key) => isInRange(range, encodeUtf8(key)))
}

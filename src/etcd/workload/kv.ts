// Reads, writes, transactions, compaction and watches on the shared keys.

import { ms, seconds } from '../../base/time.ts'
import type { MessageInit } from '../api/schema.ts'
import { COMPARE_RESULT, COMPARE_TARGET } from '../mvcc/request.ts'
import { type Call, type CallContext, type CallGenerator, drawKey, oneOf, rpc } from './call.ts'

interface KeyRange {
  readonly key: string
  readonly rangeEnd: string
}

/** The whole key space, including the keys of locks and elections. */
export const ALL_KEYS: KeyRange = { key: '\0', rangeEnd: '\0' }
export const SHARED_KEYS: KeyRange = { key: 'k/', rangeEnd: 'k0' }

/** Returns a single key, or a range within the shared keys. */
export function drawKeyRange(context: CallContext): KeyRange {
  const [first = '', second = ''] = [drawKey(context), drawKey(context)].sort()
  return context.random.weighted([
    [5, { key: drawKey(context), rangeEnd: '' }],
    [3, SHARED_KEYS],
    [2, { key: first, rangeEnd: first === second ? SHARED_KEYS.rangeEnd : second }],
  ])
}

const drawReadSpan = (context: CallContext): KeyRange =>
  context.random.weighted([
    [16, drawKeyRange(context)],
    [3, ALL_KEYS],
    [1, { key: drawKey(context), rangeEnd: ALL_KEYS.rangeEnd }],
  ])

/** Returns a past revision, favouring the boundaries of the history that is still available. */
export function drawRevision({ known, random }: CallContext): number {
  const { revision, compacted } = known
  const drawn = random.weighted([
    [3, revision - random.between(0, 3)],
    [3, random.between(Math.min(compacted, revision), revision)],
    [2, compacted],
    [1, compacted + random.pick([-1, 1])],
    [1, revision + random.between(1, 3)],
  ])
  return Math.max(1, drawn)
}

function drawRange(context: CallContext): MessageInit<'RangeRequest'> {
  const { random, known } = context
  const span = drawReadSpan(context)
  if (random.chance(50)) return span
  const sometimes = (percent: number, value: number) => (random.chance(percent) ? value : 0)
  const other = known.keys[drawKey(context)]
  return {
    ...span,
    limit: sometimes(50, random.between(1, 3)),
    sortOrder: sometimes(50, random.between(1, 2)),
    sortTarget: sometimes(50, random.between(1, 4)),
    keysOnly: random.chance(15),
    countOnly: random.chance(10),
    minModRevision: sometimes(12, other?.modRevision ?? 0),
    maxModRevision: sometimes(12, other?.modRevision ?? 0),
    minCreateRevision: sometimes(12, other?.createRevision ?? 0),
    maxCreateRevision: sometimes(12, other?.createRevision ?? 0),
  }
}

function drawPut(context: CallContext, key = drawKey(context)): MessageInit<'PutRequest'> {
  const { random, known, serial } = context
  const lease = known.leases.length > 0 && random.chance(40) ? random.pick(known.leases) : '0'
  const value = `v${serial}`
  const put = { key, prevKv: random.chance(30) }
  return random.weighted<MessageInit<'PutRequest'>>([
    [18, { ...put, value, lease }],
    [1, { ...put, value, ignoreLease: true }],
    [1, { ...put, lease, ignoreValue: true }],
  ])
}

const drawDelete = (context: CallContext): MessageInit<'DeleteRangeRequest'> => ({
  ...drawKeyRange(context),
  prevKv: context.random.chance(40),
})

/**
 * Returns a txn compare against the last known state of a key, so that both outcomes are common.
 */
function drawCompare(context: CallContext): MessageInit<'Compare'> {
  const { random, known } = context
  const key = drawKey(context)
  const last = random.chance(85) ? known.keys[key] : undefined
  const operand = random.pick<MessageInit<'Compare'>>([
    { target: COMPARE_TARGET.VERSION, version: last?.version ?? 0 },
    { target: COMPARE_TARGET.CREATE, createRevision: last?.createRevision ?? 0 },
    { target: COMPARE_TARGET.MOD, modRevision: last?.modRevision ?? 0 },
    { target: COMPARE_TARGET.VALUE, value: last?.value ?? '' },
    { target: COMPARE_TARGET.LEASE, lease: last?.lease ?? '0' },
  ])
  const span = random.chance(25) ? SHARED_KEYS : { key }
  return { ...span, ...operand, result: random.pick(Object.values(COMPARE_RESULT)) }
}

/**
 * Returns a random txn, which may contain nested txns.
 *
 * @param unwritten The keys that the enclosing branch has not put yet. etcd rejects a txn that puts
 *   a key twice.
 */
function drawTxn(
  context: CallContext,
  unwritten: readonly string[],
  depth: number,
): MessageInit<'TxnRequest'> {
  const { random } = context
  const drawBranch = (length: number): readonly MessageInit<'RequestOp'>[] => {
    const keys = [...random.shuffle(unwritten)]
    return Array.from({ length }, (): MessageInit<'RequestOp'> => {
      const kind = random.weighted([
        [5, 'put'],
        [3, 'range'],
        [2, 'delete'],
        [depth, 'txn'],
      ])
      if (kind === 'txn') return { requestTxn: drawTxn(context, keys.splice(0, 2), depth - 1) }
      const key = kind === 'range' ? undefined : keys.pop()
      if (key === undefined) {
        const revision = random.chance(10) ? drawRevision(context) : 0
        return { requestRange: { ...drawRange(context), revision } }
      }
      // Occasionally write to a key that the txn already writes, which etcd must reject.
      if (kind === 'put')
        return { requestPut: drawPut(context, random.chance(3) ? undefined : key) }
      return {
        requestDeleteRange: {
          ...drawDelete(context),
          ...(random.chance(80) ? { key, rangeEnd: '' } : {}),
        },
      }
    })
  }
  return {
    compare: Array.from({ length: random.pick([0, 1, 1, 1, 2]) }, () => drawCompare(context)),
    success: drawBranch(random.between(1, 4)),
    failure: drawBranch(random.between(0, 2)),
  }
}

/**
 * Returns the call options for a write. A quarter of the time, the options add a read of the shared
 * keys from a random member, sent as soon as the write is acknowledged.
 */
const readBackOptions = ({ random }: CallContext) =>
  random.chance(25)
    ? { next: [rpc('etcdserverpb.KV/Range', SHARED_KEYS, { isImmediate: true })] }
    : {}

export const put: CallGenerator = (context) =>
  rpc('etcdserverpb.KV/Put', drawPut(context), readBackOptions(context))

const range: CallGenerator = (context) =>
  rpc('etcdserverpb.KV/Range', { ...drawRange(context), serializable: context.random.chance(15) })

const deleteRange: CallGenerator = (context) =>
  rpc('etcdserverpb.KV/DeleteRange', drawDelete(context), readBackOptions(context))

export const KV_CALLS = oneOf([5, put], [5, range], [1, deleteRange])

const randomTxn: CallGenerator = (context) => {
  const keys = new Set(Array.from({ length: 6 }, () => drawKey(context)))
  const { compare, success = [], failure = [] } = drawTxn(context, [...keys], 2)
  // Before etcd 3.7, a top-level read that fails makes the members diverge (etcd issue 18667), so
  // move the reads that may fail into a nested txn.
  const nestRead = (op: MessageInit<'RequestOp'>) =>
    op.requestRange && (op.requestRange.revision || context.config.mix.auth)
      ? { requestTxn: { success: [op] } }
      : op
  const txn = { compare, success: success.map(nestRead), failure: failure.map(nestRead) }
  return rpc('etcdserverpb.KV/Txn', txn, readBackOptions(context))
}

/** Generates the compare-and-swap txn that Kubernetes uses for optimistic updates. */
const compareAndSwap: CallGenerator = (context) => {
  const key = drawKey(context)
  const modRevision = context.known.keys[key]?.modRevision ?? 0
  return rpc('etcdserverpb.KV/Txn', {
    compare: [{ key, target: COMPARE_TARGET.MOD, modRevision }],
    success: [{ requestPut: drawPut(context, key) }, { requestRange: { key } }],
    failure: [{ requestRange: { key } }],
  })
}

/**
 * Generates a txn without writes, which bypasses the Raft log. It is linearizable unless all of its
 * reads are serializable.
 */
const readOnlyTxn: CallGenerator = (context) => {
  const read = () => ({
    requestRange: { ...drawRange(context), serializable: context.random.chance(40) },
  })
  return rpc('etcdserverpb.KV/Txn', {
    compare: [drawCompare(context)],
    success: [read(), read()],
    failure: [read()],
  })
}

export const TXN_CALLS = oneOf([5, randomTxn], [2, compareAndSwap], [2, readOnlyTxn])

const readPast: CallGenerator = (context) =>
  rpc('etcdserverpb.KV/Range', {
    ...drawRange(context),
    revision: drawRevision(context),
    serializable: context.random.chance(25),
  })

/**
 * Generates a compaction, often followed by a read or a watch at exactly the compacted revision,
 * which must remain available.
 */
const compact: CallGenerator = (context) => {
  const { random } = context
  const revision = drawRevision(context)
  const next = random.pick<readonly Call[]>([
    [],
    [rpc('etcdserverpb.KV/Range', { ...ALL_KEYS, revision })],
    [openWatch(context, { ...SHARED_KEYS, startRevision: revision, prevKv: random.chance(50) })],
  ])
  return rpc('etcdserverpb.KV/Compact', { revision, physical: random.chance(30) }, { next })
}

export const HISTORY_CALLS = oneOf([3, readPast], [1, compact])

/**
 * Returns the call options for a stream, which stays open long enough for a fault to start and be
 * healed.
 */
export const streamOptions = ({ random }: CallContext) => ({
  isBackground: true,
  timeoutUs: random.duration(ms(300), seconds(5)),
})

const openWatch = (context: CallContext, createRequest: MessageInit<'WatchCreateRequest'>) =>
  rpc('etcdserverpb.Watch/Watch', { createRequest }, streamOptions(context))

function drawWatch(context: CallContext): MessageInit<'WatchCreateRequest'> {
  const { random } = context
  return {
    ...drawReadSpan(context),
    startRevision: random.chance(70) ? drawRevision(context) : 0,
    prevKv: random.chance(40),
    progressNotify: random.chance(30),
    fragment: random.chance(30),
    filters: random.chance(20) ? [random.between(0, 1)] : [],
  }
}

const resumeWatch: CallGenerator = (context) => {
  const { known } = context
  const request = known.endedWatch ?? drawWatch(context)
  known.endedWatch = undefined
  return openWatch(context, request)
}

/**
 * Opens a stream with two watchers. Its third message creates another watcher, requests progress or
 * cancels a watcher.
 */
const multiplexWatches: CallGenerator = (context) => {
  const { random } = context
  const create = (): MessageInit<'WatchRequest'> => ({ createRequest: drawWatch(context) })
  const third = random.pick([
    create(),
    { progressRequest: {} },
    { cancelRequest: { watchId: `${random.between(0, 1)}` } },
  ])
  const messages = [create(), create(), third]
  return { api: 'v3', method: 'etcdserverpb.Watch/Watch', messages, ...streamOptions(context) }
}

export const WATCH_CALLS = oneOf(
  [2, (context) => openWatch(context, drawWatch(context))],
  [2, resumeWatch],
  [1, multiplexWatches],
)

import { METHODS, type MethodName, type RequestOf } from '../../etcd/api/methods.ts'
import type { MessageInit } from '../../etcd/api/schema.ts'
import { encodeTypedMessage, typedMessage } from '../../etcd/api/typed-message.ts'
import { COMPARE_TARGET } from '../../etcd/mvcc/request.ts'
import type { FuzzRandom } from './prng-streams.ts'

export interface WorkloadRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The URL path and query, e.g. `/v2/keys/a`. */
  readonly path: string
  readonly body?: string
}

/**
 * Generates a client's next request. Written values are unique where a response must identify the
 * writer.
 */
export type Workload = (
  random: FuzzRandom,
  client: { readonly name: string; readonly turn: number },
) => WorkloadRequest

/** Builds a v3 API request for the gRPC JSON gateway. */
export function v3Request<M extends MethodName>(
  method: M,
  message: MessageInit<RequestOf<M>>,
): WorkloadRequest {
  const [request, , , path = ''] = METHODS[method]
  const body = encodeTypedMessage(typedMessage(request as RequestOf<M>, message))
  return { method: 'POST', path: `/v3${path}`, body }
}

const put = (key: string, value: string, lease = '0'): WorkloadRequest =>
  v3Request('etcdserverpb.KV/Put', { key, value, lease })

/** Reads a key. One read in four is serializable instead of linearizable. */
const read = (random: FuzzRandom, key: string): WorkloadRequest =>
  v3Request('etcdserverpb.KV/Range', { key, serializable: random.happens('reads what is old', 25) })

/** Returns the range end that selects all keys with a prefix. */
const prefixEnd = (prefix: string): string =>
  prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)

/** The v3 API workloads, by name. */
export const V3_WORKLOADS: ReadonlyMap<string, Workload> = new Map<string, Workload>([
  ['v3-register', register],
  ['v3-swap', swap],
  ['v3-counter', count],
  ['v3-lock', lock],
  ['v3-queue', queue],
  ['v3-watch', watch],
])

function register(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  const key = `register/${random.pick('key', ['a', 'b', 'c'])}`
  if (random.happens('key compacted', 8)) return compact(random, turn)
  return random.happens('key written', 45) ? put(key, `${name}-${turn}`) : read(random, key)
}

const compact = (random: FuzzRandom, turn: number): WorkloadRequest =>
  v3Request('etcdserverpb.KV/Compact', { revision: random.between('compacted', 1, turn + 2) })

/** Compare-and-swap on a guessed value. Reads the key if the comparison fails. */
function swap(random: FuzzRandom, { turn }: { turn: number }): WorkloadRequest {
  const [before, after] = [random.between('key from', 0, 2), random.between('key to', 0, 2)]
  const key = 'swap'
  if (turn === 0) return put(key, '0')
  if (random.happens('swapped key read', 25)) return read(random, key)
  return v3Request('etcdserverpb.KV/Txn', {
    compare: [{ key, target: COMPARE_TARGET.VALUE, value: `${before}` }],
    success: [{ requestPut: { key, value: `${after}` } }],
    failure: [{ requestRange: { key } }],
  })
}

/** Implements a counter with the key's version, which each write increments. */
function count(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  const key = 'counter'
  if (random.happens('counted key read', 20)) return read(random, key)
  const version = Math.max(0, Math.floor(turn / 2) - random.between('count behind', 0, 2))
  return v3Request('etcdserverpb.KV/Txn', {
    compare: [{ key, target: COMPARE_TARGET.VERSION, version }],
    success: [{ requestPut: { key, value: `${name}-${turn}` } }],
    failure: [{ requestRange: { key } }],
  })
}

/** The number of turns for which a client uses one lease ID. */
const TURNS_PER_LEASE = 12

/** Grants, renews and revokes a lease, and attaches a lock key and session keys to it. */
function lock(random: FuzzRandom, { name, turn }: { name: string; turn: number }): WorkloadRequest {
  const lease = `${Number(name.slice(1)) * 1000 + Math.floor(turn / TURNS_PER_LEASE) + 1}`
  const key = 'lock'
  switch (random.between('lease asks', 1, 12)) {
    case 1:
    case 2:
      return v3Request('etcdserverpb.Lease/LeaseGrant', {
        id: lease,
        ttl: random.between('ttl', 2, 8),
      })
    case 3:
    case 4:
      return v3Request('etcdserverpb.KV/Txn', {
        compare: [{ key, target: COMPARE_TARGET.CREATE, createRevision: 0 }],
        success: [{ requestPut: { key, value: `${name}-${turn}`, lease } }],
        failure: [{ requestRange: { key } }],
      })
    case 5:
      return v3Request('etcdserverpb.Lease/LeaseRevoke', { id: lease })
    case 6:
      return read(random, key)
    case 7:
    case 8:
      return v3Request('etcdserverpb.Lease/LeaseKeepAlive', { id: lease })
    default:
      // Several clients write these keys, which moves them between leases.
      return put(`session/${random.pick('session', ['a', 'b'])}`, `${name}-${turn}`, lease)
  }
}

function queue(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  const key = 'queue/'
  switch (random.between('queued keys', 1, 8)) {
    case 1:
      return v3Request('etcdserverpb.KV/DeleteRange', { key, rangeEnd: prefixEnd(key) })
    case 2:
    case 3:
      return v3Request('etcdserverpb.KV/Range', { key, rangeEnd: prefixEnd(key), limit: 3 })
    default:
      return put(`${key}${name}-${turn}`, `${turn}`)
  }
}

/** Starts watches, often from a past revision, and writes the watched keys. */
function watch(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  const key = 'watched/'
  if (random.happens('watched key written', 60)) return put(`${key}${name}`, `${turn}`)
  if (random.happens('watched key compacted', 10)) return compact(random, turn)
  const startRevision = random.happens('key watched from', 60)
    ? random.between('from', 1, turn + 2)
    : 0
  const createRequest = {
    key,
    rangeEnd: prefixEnd(key),
    startRevision,
    prevKv: random.happens('kv', 30),
  }
  return v3Request('etcdserverpb.Watch/Watch', { createRequest })
}

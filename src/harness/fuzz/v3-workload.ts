import { METHODS, type MethodName, type RequestOf } from '../../etcd/api/methods.ts'
import type { Draft } from '../../etcd/api/schema.ts'
import { textOf, written } from '../../etcd/api/typed-message.ts'
import { COMPARE_TARGET } from '../../etcd/mvcc/request.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** One request of a client. */
export interface Asked {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** A key of version 2 stands below `/v2/keys`. */
  readonly path: string
  readonly body?: string
}

/** What one client asks in its turn. Values are unique where an answer is to say whose they are. */
export type Turn = (random: FuzzRandom, client: { readonly name: string; readonly turn: number }) => Asked

/** A call of version 3 as people make it with curl: the JSON gateway takes it. */
export function call<M extends MethodName>(method: M, message: Draft<RequestOf<M>>): Asked {
  const [request, , , path = ''] = METHODS[method]
  const body = textOf(written(request as RequestOf<M>, message))
  return { method: 'POST', path: `/v3${path}`, body }
}

const put = (key: string, value: string, lease = '0'): Asked =>
  call('etcdserverpb.KV/Put', { key, value, lease })

/** Reads a key; one time in four what the member itself knows. */
const read = (random: FuzzRandom, key: string): Asked =>
  call('etcdserverpb.KV/Range', { key, serializable: random.happens('reads what is old', 25) })

/** The end of the range of all keys that begin with a text. */
const endOf = (prefix: string): string =>
  prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)

/** What clients of version 3 do, by name. */
export const KEYS_WORKLOADS: ReadonlyMap<string, Turn> = new Map<string, Turn>([
  ['keys-register', register],
  ['keys-swap', swap],
  ['keys-counter', count],
  ['keys-lock', lock],
  ['keys-queue', queue],
  ['keys-watch', watch],
])

function register(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const key = `register/${random.pick('key', ['a', 'b', 'c'])}`
  if (random.happens('key compacted', 8)) return compact(random, turn)
  return random.happens('key written', 45) ? put(key, `${name}-${turn}`) : read(random, key)
}

const compact = (random: FuzzRandom, turn: number): Asked =>
  call('etcdserverpb.KV/Compact', { revision: random.between('compacted', 1, turn + 2) })

/** Puts a value if the key has the one that is guessed, and reads it otherwise. */
function swap(random: FuzzRandom, { turn }: { turn: number }): Asked {
  const [before, after] = [random.between('key from', 0, 2), random.between('key to', 0, 2)]
  const key = 'swap'
  if (turn === 0) return put(key, '0')
  if (random.happens('swapped key read', 25)) return read(random, key)
  return call('etcdserverpb.KV/Txn', {
    compare: [{ key, target: COMPARE_TARGET.VALUE, value: `${before}` }],
    success: [{ requestPut: { key, value: `${after}` } }],
    failure: [{ requestRange: { key } }],
  })
}

/** Counts by the version of a key, which each write raises by one. */
function count(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const key = 'counter'
  if (random.happens('counted key read', 20)) return read(random, key)
  const version = Math.max(0, Math.floor(turn / 2) - random.between('count behind', 0, 2))
  return call('etcdserverpb.KV/Txn', {
    compare: [{ key, target: COMPARE_TARGET.VERSION, version }],
    success: [{ requestPut: { key, value: `${name}-${turn}` } }],
    failure: [{ requestRange: { key } }],
  })
}

/** So many turns a client keeps one lease. */
const TURNS_OF_LEASE = 12

/** A lease, a lock that hangs on it with a second key, renewals, and sometimes its end. */
function lock(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const lease = `${Number(name.slice(1)) * 1000 + Math.floor(turn / TURNS_OF_LEASE) + 1}`
  const key = 'lock'
  switch (random.between('lease asks', 1, 12)) {
    case 1:
    case 2:
      return call('etcdserverpb.Lease/LeaseGrant', { id: lease, ttl: random.between('ttl', 2, 8) })
    case 3:
    case 4:
      return call('etcdserverpb.KV/Txn', {
        compare: [{ key, target: COMPARE_TARGET.CREATE, createRevision: 0 }],
        success: [{ requestPut: { key, value: `${name}-${turn}`, lease } }],
        failure: [{ requestRange: { key } }],
      })
    case 5:
      return call('etcdserverpb.Lease/LeaseRevoke', { id: lease })
    case 6:
      return read(random, key)
    case 7:
    case 8:
      return call('etcdserverpb.Lease/LeaseKeepAlive', { id: lease })
    default:
      // Keys that several clients write go from one lease to another.
      return put(`session/${random.pick('session', ['a', 'b'])}`, `${name}-${turn}`, lease)
  }
}

function queue(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const key = 'queue/'
  switch (random.between('queued keys', 1, 8)) {
    case 1:
      return call('etcdserverpb.KV/DeleteRange', { key, rangeEnd: endOf(key) })
    case 2:
    case 3:
      return call('etcdserverpb.KV/Range', { key, rangeEnd: endOf(key), limit: 3 })
    default:
      return put(`${key}${name}-${turn}`, `${turn}`)
  }
}

/** Watches, often from a revision that is past, and makes something to hear of. */
function watch(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const key = 'watched/'
  if (random.happens('watched key written', 60)) return put(`${key}${name}`, `${turn}`)
  if (random.happens('watched key compacted', 10)) return compact(random, turn)
  const startRevision = random.happens('key watched from', 60) ? random.between('from', 1, turn + 2) : 0
  const createRequest = { key, rangeEnd: endOf(key), startRevision, prevKv: random.happens('kv', 30) }
  return call('etcdserverpb.Watch/Watch', { createRequest })
}

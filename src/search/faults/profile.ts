// Derives a profile of the clients from a run without faults. The profile determines when generated
// faults start and how long they last.

import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { METHODS, type MethodName, type RequestOf } from '../../etcd/api/methods.ts'
import type { Message } from '../../etcd/api/schema.ts'
import { parseBody, rpcOf } from '../../etcd/client/read-call.ts'
import { recordsOf } from '../../harness/engine/run-view.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import type { GrpcBody } from '../../sim/network/http.ts'

/** A client's request that has reached its server. */
export interface ClientCall {
  /** The client's host. */
  readonly caller: string
  /** The HTTP method, or an empty string if the protocol is not HTTP. */
  readonly method: string
  /** Such as `/etcdserverpb.KV/Put`, or an empty string if the protocol is not HTTP. */
  readonly path: string
  /** The body of a request to etcd, as in a `raw-request` action. */
  readonly body?: string | GrpcBody
  /** True for a watch or another stream. */
  readonly isStream: boolean
  readonly at: SimTime
}

export interface ProfiledCall {
  readonly client: string
  /** The path without its query. */
  readonly path: string
  /** The number of this client's calls with this path so far, including this one. */
  readonly nth: number
  readonly atMs: number
}

/** A call with the TTL of the lease that it concerns. */
export interface LeaseCall extends ProfiledCall {
  readonly ttlMs: number
}

/** Times count from the start of the test. Every list is in order of time. */
export interface Profile {
  /** The length of the period in which faults can start. */
  readonly lengthMs: number
  readonly calls: readonly ProfiledCall[]
  /** The calls that may change something, so that repeating one may be wrong. */
  readonly writes: readonly ProfiledCall[]
  /** The reads that a member answers from its own state, which may be behind that of its peers. */
  readonly localReads: readonly ProfiledCall[]
  /** The reads at a given revision, which fail once that revision is compacted. */
  readonly pinnedReads: readonly ProfiledCall[]
  /** The calls that grant a v3 lease or give a v2 key a TTL. */
  readonly leases: readonly LeaseCall[]
  /** The calls that a client makes while it holds a lease, except those of the Lease service. */
  readonly holderCalls: readonly LeaseCall[]
  /** The prefixes, up to the last slash, of the keys that are attached to a lease. */
  readonly leasedPrefixes: readonly string[]
  /** The calls that open a v3 watch stream. */
  readonly watches: readonly ProfiledCall[]
  /** The calls that request an auth token. */
  readonly logins: readonly ProfiledCall[]
  /** The time of each revision of the v3 store. */
  readonly revisionsMs: readonly number[]
}

/** The clients for which a search generates faults. */
export interface Clients {
  readonly profile: Profile
  /**
   * True if the clients are real processes of `serve`. Faults then last a few seconds, and wait for
   * the event `client.requested`. A lease may be revoked, as the substitute for a long pause.
   */
  readonly isRealTime: boolean
}

/** Stands in for the clients of a test that has not run yet. */
export const UNKNOWN_CLIENTS: Clients = {
  profile: {
    lengthMs: 30_000,
    calls: [],
    writes: [],
    localReads: [],
    pinnedReads: [],
    leases: [],
    holderCalls: [],
    leasedPrefixes: [],
    watches: [],
    logins: [],
    revisionsMs: [],
  },
  isRealTime: false,
}

const WRITING_RPC = /\/(Put|Txn|DeleteRange|LeaseGrant|LeaseRevoke|Lock|Unlock|Campaign|Resign)$/

/**
 * @param run A finished run without faults. Faults can start from `origin` until `end`.
 */
export function createProfile(run: {
  readonly simulation: Simulation
  readonly calls: readonly ClientCall[]
  readonly origin: SimTime
  readonly end: SimTime
}): Profile {
  const toMs = (time: SimTime) => Math.max(0, Math.floor((time - run.origin) / 1000))
  const counts = new Map<string, number>()
  const seen = run.calls
    .filter(({ at }) => at <= run.end)
    .map((raw) => {
      const path = withoutQuery(raw.path)
      const key = `${raw.caller} ${path}`
      const nth = (counts.get(key) ?? 0) + 1
      counts.set(key, nth)
      return { raw, call: { client: raw.caller, path, nth, atMs: toMs(raw.at) } }
    })
  const select = (matches: (raw: ClientCall) => boolean) =>
    seen.filter(({ raw }) => matches(raw)).map(({ call }) => call)
  const { leases, holderCalls } = trackLeases(seen)
  const prefixes = seen.flatMap(({ raw }) => listLeasedKeys(raw)).map(toPrefix)
  return {
    lengthMs: toMs(run.end),
    calls: select(() => true),
    writes: select(isWrite),
    localReads: select(isLocalRead),
    pinnedReads: select((raw) => listRanges(raw).some((range) => (range?.revision ?? 0) > 0)),
    leases,
    holderCalls,
    leasedPrefixes: [...new Set(prefixes)],
    watches: select((raw) => rpcOf(raw) === 'etcdserverpb.Watch/Watch'),
    logins: select((raw) => rpcOf(raw) === 'etcdserverpb.Auth/Authenticate'),
    revisionsMs: listRevisionTimes(run.simulation).map(toMs),
  }
}

/** Requests do not show the ID of a new lease, so a client is assumed to use its newest lease. */
function trackLeases(seen: readonly { raw: ClientCall; call: ProfiledCall }[]) {
  const leases: LeaseCall[] = []
  const holderCalls: LeaseCall[] = []
  const heldByClient = new Map<string, LeaseCall[]>()
  for (const { raw, call } of seen) {
    const held = heldByClient.get(call.client) ?? []
    heldByClient.set(call.client, held)
    const lease = { ...call, ttlMs: 1000 * ttlSecondsOf(raw) }
    if (lease.ttlMs > 0) {
      leases.push(lease)
      held.push(lease)
    }
    const rpc = rpcOf(raw)
    if (rpc === 'etcdserverpb.Lease/LeaseRevoke') held.pop()
    const ttlMs = held.at(-1)?.ttlMs
    if (ttlMs !== undefined && !rpc?.startsWith('etcdserverpb.Lease/'))
      holderCalls.push({ ...call, ttlMs })
  }
  return { leases, holderCalls }
}

export const withoutQuery = (path: string): string => path.replace(/\?.*/, '').replace(/^\/+/, '/')

/** Returns the message of a call, if it is a valid request of this RPC. */
function requestOf<M extends MethodName>(
  call: ClientCall,
  rpc: M,
): Message<RequestOf<M>> | undefined {
  return rpcOf(call) === rpc ? parseBody<RequestOf<M>>(METHODS[rpc][0], call.body) : undefined
}

function isWrite(call: ClientCall): boolean {
  const rpc = rpcOf(call)
  return rpc === undefined ? call.method !== 'GET' && call.path !== '' : WRITING_RPC.test(rpc)
}

/** Returns true for a serializable v3 read, and for a v2 read without `quorum`. */
function isLocalRead(call: ClientCall): boolean {
  const { method, path } = call
  if (path.startsWith('/v2/keys')) return method === 'GET' && !/[?&](quorum|wait)=true/.test(path)
  return listRanges(call).every((range) => range?.serializable === true)
}

/** Returns an entry for each operation of a call, which is undefined unless it is a v3 read. */
function listRanges(call: ClientCall) {
  const { success = [], failure = [] } = requestOf(call, 'etcdserverpb.KV/Txn') ?? {}
  const inTxn = [...success, ...failure].map(({ requestRange }) => requestRange)
  return inTxn.length > 0 ? inTxn : [requestOf(call, 'etcdserverpb.KV/Range')]
}

/** Returns 0 if the call requests no TTL. */
function ttlSecondsOf(call: ClientCall): number {
  const { path, body } = call
  if (path.startsWith('/v2/keys')) return Number(/[?&]ttl=(\d+)/.exec(`${path}&${body}`)?.[1] ?? 0)
  return requestOf(call, 'etcdserverpb.Lease/LeaseGrant')?.ttl ?? 0
}

function listLeasedKeys(call: ClientCall): readonly string[] {
  const named =
    requestOf(call, 'v3lockpb.Lock/Lock') ?? requestOf(call, 'v3electionpb.Election/Campaign')
  if (named !== undefined) return [`${named.name}/`]
  const { success = [], failure = [] } = requestOf(call, 'etcdserverpb.KV/Txn') ?? {}
  const inTxn = [...success, ...failure].map(({ requestPut }) => requestPut)
  const puts = [requestOf(call, 'etcdserverpb.KV/Put'), ...inTxn]
  return puts.flatMap((put) => (put === undefined || put.lease === '0' ? [] : put.key))
}

/**
 * Cuts a key after its last slash. The rest is often a lease ID or a client's name, which differs
 * between runs.
 */
const toPrefix = (key: string): string => decodeUtf8(key.slice(0, key.lastIndexOf('/') + 1) || key)

function listRevisionTimes(simulation: Simulation): readonly SimTime[] {
  const times = new Map<number, SimTime>()
  for (const { t, event } of recordsOf(simulation, 'kv.changed')) {
    if (!times.has(event.revision)) times.set(event.revision, t)
  }
  return [...times.values()]
}

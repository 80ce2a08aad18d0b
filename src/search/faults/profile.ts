// Derives a profile of the clients from a run without faults. The profile determines when generated
// faults start and how long they last.

import { formValue } from '../../base/go/form.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { METHODS, type MethodName, type RequestOf } from '../../etcd/api/methods.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { Message } from '../../etcd/api/schema.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import { recordsOf } from '../../harness/engine/run-view.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { findEndpointMachine } from '../../harness/scenario/steps/request-target.ts'
import type { GrpcBody } from '../../sim/network/http.ts'
import type { EventPattern } from '../../world/pattern.ts'
import { listStepRequests, nameCall, withoutQuery } from './requests.ts'

/** A client's request that has reached its server. */
export interface ClientCall {
  /** The client's host. */
  readonly caller: string
  /** The server's host, if it is known. */
  readonly callee?: string
  /** The HTTP method, or an empty string if the protocol is not HTTP. */
  readonly method: string
  /** Such as `/etcdserverpb.KV/Put`, or an empty string if the protocol is not HTTP. */
  readonly path: string
  /** The body of a request to etcd, as in a `raw-request` action. */
  readonly body?: string | GrpcBody
  /** True for a watch or another stream. */
  readonly isStream: boolean
  readonly at: SimTime
  /** Set once a fault has dropped the response. */
  isLost?: true
}

/**
 * What a request relies on. Any request needs its `link` and its `member`. A write needs the member's
 * `files`, the `response` that shows its result, and the client's `process` to finish the work. A read
 * of one member's state needs `replication`, and a read of the past its `revision`. A watch needs its
 * `stream` and the `history`. A new lease needs `renewal`, and its holder's requests need the `lease`.
 */
export type Dependency =
  | ('link' | 'member' | 'process' | 'files' | 'response' | 'replication')
  | ('revision' | 'stream' | 'history' | 'renewal' | 'lease' | 'token')

/** The call of an application, or the request of a step. */
export interface ProfiledRequest {
  /** The kind of request: its command or RPC method. */
  readonly name: string
  readonly client: string
  readonly server?: string | undefined
  /** The path of a call without its query. Empty for a step. */
  readonly path: string
  /** For a step, matches the event with which such a request starts. */
  readonly step?: EventPattern
  readonly atMs: number
  readonly uses: readonly Dependency[]
  /** The TTL of the lease that it creates or relies on, or 0. */
  readonly ttlMs: number
}

/** Times count from the start of the test. Every list is in order of time. */
export interface Profile {
  /** The length of the period in which faults can start. */
  readonly lengthMs: number
  readonly requests: readonly ProfiledRequest[]
  /** The prefixes, up to the last slash, of the keys that are attached to a lease. */
  readonly leasedPrefixes: readonly string[]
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
  profile: { lengthMs: 30_000, requests: [], leasedPrefixes: [], revisionsMs: [] },
  isRealTime: false,
}

/** Returns the calls of applications that have a dependency. By default, returns all calls. */
export const listCalls = ({ requests }: Profile, dependency: Dependency = 'link') =>
  requests.filter(({ step, uses }) => !step && uses.includes(dependency))

/** Matches the names of the requests that can be repeated without harm. */
const READ =
  /^get |(get|list|status|health|hashkv|watch|observe|live|leases|snapshot|save|authenticate)$/i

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
  const calls = run.calls.filter(({ at }) => at <= run.end)
  const steps = listStepRequests(run.simulation).filter(
    ({ at }) => at >= run.origin && at < run.end,
  )
  // Requests do not show the ID of a new lease, so a client is assumed to use its newest lease.
  const held = new Map<string, readonly number[]>()
  const requests = [...calls.map(readCall), ...steps.map((one) => readStep(run.simulation, one))]
    .sort((a, b) => a.at - b.at)
    .map(({ at, needs, ...request }) => {
      const { name, client, ttlMs } = request
      const before = held.get(client) ?? []
      const ttls = /revoke$/i.test(name) ? before.slice(0, -1) : ttlMs ? [...before, ttlMs] : before
      held.set(client, ttls)
      const isWrite = !READ.test(name)
      const all = {
        ...{ link: true, member: true, process: isWrite, files: isWrite, response: isWrite },
        ...{ renewal: ttlMs > 0, lease: ttls.length > 0 && !/\blease\b/i.test(name), ...needs },
      }
      const uses = Object.entries(all).flatMap(([key, isUsed]) =>
        isUsed ? (key as Dependency) : [],
      )
      return { ...request, atMs: toMs(at), uses, ttlMs: ttls.at(-1) ?? 0 }
    })
  return {
    lengthMs: toMs(run.end),
    requests,
    leasedPrefixes: [...new Set(calls.flatMap(listLeasedKeys).map(toPrefix))],
    revisionsMs: listRevisionTimes(run.simulation).map(toMs),
  }
}

function readCall(call: ClientCall) {
  const { at, caller: client, callee: server, isStream } = call
  const [name, path] = [nameCall(call), withoutQuery(call.path)]
  const needs = {
    replication: isLocalRead(call) || /Watch|Status|MemberList/.test(name),
    revision: listRanges(call).some((range) => (range?.revision ?? 0) > 0),
    stream: isStream,
    history: name === 'Watch/Watch',
    token: name === 'Auth/Authenticate',
  }
  return { at, name, client, server, path, needs, ttlMs: 1000 * ttlSecondsOf(call) }
}

function readStep({ scenario }: Simulation, sent: ReturnType<typeof listStepRequests>[number]) {
  const { at, name, action } = sent
  const client = 'from' in action ? action.from : 'operator'
  const { args = [], endpoints = [] } = action.kind === 'etcdctl' ? action : {}
  const { name: command, flags, positionals } = readCommand({ args })
  const word = command?.split(' ').at(-1)
  const machines = scenario.machines.map((one) => one.name)
  const machine = machines.includes(client) ? machines : client
  const step: EventPattern = word
    ? { kind: 'etcdctl.started', machine, args: { contains: word } }
    : { kind: 'action.applied', 'action.kind': action.kind }
  const servers = endpoints.map((endpoint) => findEndpointMachine(endpoint, scenario))
  const server = servers.length === 1 ? servers[0] : client
  // A change of members is sent on a member's own machine, and is repeated until it takes effect.
  const needs =
    'machine' in action
      ? { link: false, response: false }
      : { replication: READ.test(name), revision: (flags.get('rev') ?? '0') !== '0' }
  const ttlMs = command === 'lease grant' ? 1000 * (Number(positionals[0]) || 0) : 0
  return { at, name, client, server, path: '', step, needs, ttlMs }
}

/** Returns the message of a call, if it is a valid request of this RPC. */
function requestOf<M extends MethodName>(
  call: ClientCall,
  rpc: M,
): Message<RequestOf<M>> | undefined {
  const route = routeOf(call)
  const isCall = route.kind === 'rpc' && route.rpc === rpc
  return isCall ? parseBody<RequestOf<M>>(METHODS[rpc][0], call.body) : undefined
}

/** Returns true for a serializable v3 read, and for a v2 read without `quorum`. */
function isLocalRead(call: ClientCall): boolean {
  const route = routeOf(call)
  if (route.kind === 'keys') return route.operation === 'read'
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
  const route = routeOf(call)
  if (route.kind === 'keys') return Number(formValue(route.form, 'ttl')) || 0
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

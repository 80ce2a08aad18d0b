import { type Micros, NEVER, seconds } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import type { ConnectionFailure, Endpoint, ExchangeId, Headers } from '../../sim/network/http.ts'
import type { Failure } from '../api/errors.ts'
import { printedFailure } from '../api/errors.ts'
import { METHODS, type MethodName } from '../api/methods.ts'
import { textOf } from '../api/typed-message.ts'
import { readV3Answer } from '../client/v3-call.ts'

/** A call that is under way. */
export interface Pending {
  readonly exchange: ExchangeId
  readonly method: MethodName
  /** What came so far and was not read yet. */
  readonly body: string
  readonly begunUs: Micros
}

/** How long a connection may take; the next member is tried then. Source: etcdctl, --dial-timeout. */
const DIAL_US = seconds(2)

/** Streams on which the client could say more. */
const OPEN: ReadonlySet<MethodName> = new Set([
  'etcdserverpb.Watch/Watch',
  'etcdserverpb.Lease/LeaseKeepAlive',
])

/** What is asked. */
interface Asked {
  readonly method: MethodName
  readonly message: object
}

/** The line that a message is sent as. */
export function lineOf({ method, message }: Asked): string {
  const fields = message as Readonly<Record<string, unknown>>
  return `${textOf({ name: METHODS[method][0], fields })}\n`
}

/** Begins a call. @param endpoint `host:port`, perhaps as a URL. */
export function call(asked: Asked, endpoint: string, token: string, system: System): Pending {
  const { method } = asked
  const body = lineOf(asked)
  const isOpen = OPEN.has(method)
  const headers: Headers = [
    [':scheme', 'http'],
    ...(token === '' ? [] : [['token', token] as const]),
    // A stream ends when its member has lost the others.
    ...(isOpen ? [['hasleader', 'true'] as const] : []),
  ]
  const path = `/${method}`
  const request = { method: 'POST', path, headers, body, ...(isOpen ? { isOpen } : {}) } as const
  const limits = { dial: DIAL_US, header: NEVER, total: NEVER }
  const begunUs = system.monotonic()
  return { exchange: system.request(placeOf(endpoint), request, limits), method, body: '', begunUs }
}

function placeOf(endpoint: string): Endpoint {
  const [, host = '', port = '2379'] = /^(?:https?:\/\/)?([^:/]+)(?::(\d+))?/.exec(endpoint) ?? []
  return { host, port: Number(port) }
}

/** Messages and failure of a call, whole or in part. */
export const read = ({ method, body }: Pending): ReturnType<typeof readV3Answer> =>
  readV3Answer(method, body)

/** The whole messages that have come on a stream, and the stream without them. */
export function readWhole(stream: Pending) {
  const end = stream.body.lastIndexOf('\n') + 1
  const { messages } = read({ ...stream, body: stream.body.slice(0, end) })
  return { messages, rest: { ...stream, body: stream.body.slice(end) } }
}

/** gRPC's code for "try again". */
const UNAVAILABLE = 14

/**
 * Calls that change nothing: they are made again until they are answered.
 *
 * Source: etcd v3.4.23, clientv3/retry.go.
 */
const READS: ReadonlySet<MethodName> = new Set([
  'etcdserverpb.KV/Range',
  'etcdserverpb.Cluster/MemberList',
  'etcdserverpb.Lease/LeaseTimeToLive',
  'etcdserverpb.Lease/LeaseLeases',
  'etcdserverpb.Maintenance/HashKV',
  'etcdserverpb.Maintenance/Status',
])

/** Whether a call that failed so is made again without a word. */
export const isRepeated = ({ method }: Pending, { code }: Failure): boolean =>
  code === UNAVAILABLE && READS.has(method)

/**
 * Whether something that knows no gRPC has answered, such as a proxy of version 2 or a peer port: the real program
 * never gets a connection there, and asks until its time is over.
 */
export const isForeign = ({ body }: Pending): boolean => body !== '' && !body.startsWith('{')

/** Nobody has seen the request: another member can be asked. */
const NOT_SENT: ReadonlySet<ConnectionFailure> = new Set([
  ...(['refused', 'no-route', 'dial-timeout', 'unknown-host'] as const),
])

/** The failure of a call whose connection broke; undefined when nothing was sent. */
export const brokenBy = (failure: ConnectionFailure): Failure | undefined =>
  NOT_SENT.has(failure) ? undefined : { code: UNAVAILABLE, text: 'transport is closing' }

/** A failure as `etcdctl` prints it: what etcd itself says without gRPC's words around. */
export const sayFailure = (failure: Failure): string =>
  /^(etcdserver: |context )/.test(failure.text) ? failure.text : printedFailure(failure)

import { throwIssue } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { TraceEvent } from '../runtime/trace-record.ts'

/**
 * The type of an event field in a trace file. A trailing `?` also allows null. `record` has
 * arbitrary keys and `object` is a nested value with a `kind`; the contents of these two are not
 * validated. An `optional object` may be absent.
 */
export type FieldType =
  | 'text'
  | 'text?'
  | 'number'
  | 'number?'
  | 'texts'
  | 'numbers'
  | 'headers'
  | 'record'
  | 'object'
  | 'optional object'

type EventOf<K extends TraceEvent['kind']> = Extract<TraceEvent, { readonly kind: K }>

/** Maps a TypeScript type to its `FieldType`, so that the compiler checks the table below. */
type FieldTypeOf<V> = [V] extends [string]
  ? 'text'
  : [V] extends [number]
    ? 'number'
    : [V] extends [string | null]
      ? 'text?'
      : [V] extends [number | null]
        ? 'number?'
        : [V] extends [readonly string[]]
          ? 'texts'
          : [V] extends [readonly number[]]
            ? 'numbers'
            : [V] extends [readonly (readonly [string, string])[]]
              ? 'headers'
              : string extends keyof V
                ? 'record'
                : undefined extends V
                  ? 'optional object'
                  : 'object'

type FieldTable = {
  readonly [K in TraceEvent['kind']]: {
    readonly [F in Exclude<keyof EventOf<K>, 'kind'>]: FieldTypeOf<EventOf<K>[F]>
  }
}

/**
 * The fields of every event kind. Machine events come first, because messages list the first kinds.
 */
const TABLE: FieldTable = {
  'machine.powered-on': { boot: 'number', machineId: 'text' },
  'machine.powered-off': {},
  'machine.crashed': { disk: 'text' },
  'machine.paused': {},
  'machine.resumed': {},
  'machine.wiped': {},
  'clock.skewed': { byUs: 'number', driftPpm: 'number' },
  'config.applied': { format: 'text', units: 'texts' },
  'config.rejected': { line: 'number', message: 'text' },
  'config.warning': { code: 'text', line: 'number', data: 'record' },
  'datasource.awaited': { unit: 'text', sources: 'texts' },
  'datasource.failed': { unit: 'text', reason: 'text' },
  'unit.started': { unit: 'text', process: 'number' },
  'unit.exited': { unit: 'text', code: 'number?', signal: 'text?', restartInUs: 'number?' },
  'process.started': { process: 'number', program: 'text' },
  'process.exited': { process: 'number', program: 'text', code: 'number?', signal: 'text?' },
  'journal.line': { source: 'text', pid: 'number', text: 'text' },
  'http.requested': {
    exchange: 'number',
    to: 'text',
    port: 'number',
    method: 'text',
    path: 'text',
    headers: 'headers',
    body: 'text',
    grpcPreview: 'optional object',
  },
  'http.responded': {
    exchange: 'number',
    from: 'text',
    status: 'number',
    headers: 'headers',
    body: 'text',
    grpcPreview: 'optional object',
  },
  'http.failed': { exchange: 'number', to: 'text', port: 'number', failure: 'text' },
  'link.dropping': { from: 'text', to: 'text', reason: 'text' },
  'link.delivering': { from: 'text', to: 'text', dropped: 'number' },
  'dial.blocked': { to: 'text', address: 'text', reason: 'text' },
  'dial.tls-failed': { to: 'text', address: 'text', scheme: 'text', failure: 'text' },
  'discovery.registered': { token: 'text', name: 'text', url: 'text' },
  'discovery.state-created': { token: 'text' },
  'discovery.state-found': { token: 'text' },
  'discovery.peers-listed': { token: 'text', peers: 'texts' },
  'discovery.waiting': { token: 'text', missing: 'number' },
  'discovery.failed': { token: 'text', reason: 'text' },
  'discovery.srv-resolved': { domain: 'text', peers: 'texts', own: 'text?' },
  'discovery.heartbeat-sent': { token: 'text' },
  'etcd.configured': {
    name: 'text',
    dataDir: 'text',
    storedMemberId: 'text',
    bootstrapMode: 'text',
    peerUrls: 'texts',
    clientUrls: 'texts',
    peerListen: 'texts',
    clientListen: 'texts',
    cluster: 'text',
    discovery: 'text',
    heartbeatUs: 'number',
    electionUs: 'number',
    traits: 'texts',
  },
  'server.listening': { name: 'text', clientUrl: 'text', peerUrl: 'text' },
  'etcd.failed': { error: 'text' },
  'etcd.setting-ignored': { flag: 'text', etcdVersion: 'text' },
  'etcd.version-refused': { reason: 'text', etcdVersion: 'text', clusterVersion: 'text' },
  'cluster.version-changed': { name: 'text', from: 'text', to: 'text' },
  'cluster.created': { name: 'text', clusterId: 'text', token: 'text?' },
  'cluster.bootstrapped': {
    name: 'text',
    id: 'text',
    clusterId: 'text',
    token: 'text?',
    members: 'texts',
  },
  'membership.applied': { name: 'text', clusterId: 'text', index: 'number', members: 'number' },
  'cluster.join-accepted': { name: 'text', via: 'text', token: 'text?' },
  'cluster.join-failed': { name: 'text', via: 'text', reason: 'text' },
  'cluster.id-learned': { name: 'text', clusterId: 'text', token: 'text?' },
  'member.added': { name: 'text', member: 'text', peerUrl: 'text' },
  'member.updated': { name: 'text', member: 'text', peerUrl: 'text' },
  'member.removed': { name: 'text', member: 'text' },
  'standby.started': { name: 'text', leader: 'text' },
  'standby.promoted': { name: 'text', via: 'text' },
  'proxy.started': { name: 'text' },
  'raft.became-follower': { name: 'text', clusterId: 'text', term: 'number', from: 'text' },
  'raft.became-candidate': { name: 'text', clusterId: 'text', term: 'number' },
  'raft.became-leader': { name: 'text', clusterId: 'text', term: 'number' },
  'raft.leader-changed': { name: 'text', from: 'text', to: 'text' },
  'raft.term-started': { name: 'text', term: 'number' },
  'raft.voted': { name: 'text', clusterId: 'text', term: 'number', candidate: 'text' },
  'raft.heartbeat-late': { name: 'text', to: 'text' },
  'raft.peer-unreachable': { name: 'text', peer: 'text', missed: 'number' },
  'raft.appended': {
    name: 'text',
    clusterId: 'text',
    index: 'number',
    term: 'number',
    command: 'text',
    digest: 'number',
  },
  'raft.truncated': { name: 'text', clusterId: 'text', from: 'number' },
  'raft.applied': {
    name: 'text',
    clusterId: 'text',
    index: 'number',
    term: 'number',
    digest: 'number',
    store: 'number',
  },
  'raft.snapshot-taken': { name: 'text', index: 'number' },
  'raft.snapshot-awaited': { name: 'text' },
  'raft.snapshot-sent': { name: 'text', to: 'text', index: 'number' },
  'raft.snapshot-restored': { name: 'text', index: 'number' },
  'store.expired': { name: 'text', key: 'text', index: 'number' },
  'store.changed': { name: 'text', action: 'text', key: 'text', index: 'number' },
  'client.requested': {
    id: 'text',
    method: 'text',
    url: 'text',
    body: 'text',
    grpcPreview: 'optional object',
  },
  'client.head': { id: 'text', status: 'number', headers: 'headers' },
  'client.chunk': { id: 'text', body: 'text', grpc: 'optional object' },
  'client.responded': {
    id: 'text',
    status: 'number',
    headers: 'headers',
    body: 'text',
    grpcPreview: 'optional object',
  },
  'client.failed': { id: 'text', failure: 'text' },
  'etcdctl.started': { id: 'text', args: 'texts', input: 'text' },
  'etcdctl.output': { id: 'text', text: 'text' },
  'etcdctl.exited': { id: 'text', code: 'number', output: 'text', result: 'optional object' },
  'snapshot.saved': { file: 'text', revision: 'number' },
  'snapshot.restored': { file: 'text', dataDir: 'text', clusterId: 'text', revision: 'number' },
  'app.requested': { to: 'text', method: 'text', path: 'text', type: 'text' },
  'app.responded': { to: 'text', method: 'text', path: 'text', type: 'text' },
  'join.finished': {},
  'join.failed': { reason: 'text' },
  'workload.finished': { id: 'text', requests: 'number' },
  'action.applied': { action: 'object' },
  'fault.healed': { action: 'object' },
}

const FIELDS: ReadonlyMap<string, ReadonlyMap<string, FieldType>> = new Map(
  Object.entries(TABLE).map(([kind, fields]) => [kind, new Map(Object.entries(fields))]),
)

/** All event kinds that narration and expectations can match. */
export const EVENT_KINDS: readonly string[] = [...FIELDS.keys()]

/** Returns the field types of an event kind, or undefined for an unknown kind. */
export function eventFieldsOf(kind: string): ReadonlyMap<string, FieldType> | undefined {
  return FIELDS.get(kind)
}

/**
 * Expands an event kind, or a prefix pattern such as `raft.*`, to the matching kinds.
 *
 * @throws {SimError} EVENT_UNKNOWN_KIND.
 */
export function expandEventKinds(pattern: string): readonly string[] {
  const prefix = pattern.endsWith('*') ? pattern.slice(0, -1) : undefined
  const kinds = EVENT_KINDS.filter((kind) =>
    prefix === undefined ? kind === pattern : kind.startsWith(prefix),
  )
  if (kinds.length > 0) return kinds
  const close = findClosestName(pattern, EVENT_KINDS)
  const suggestion = close === undefined ? '' : `Did you mean "${close}"? `
  return throwIssue({
    code: 'EVENT_UNKNOWN_KIND',
    message: `Unknown event kind "${pattern}".`,
    hint: `${suggestion}Use a kind such as discovery.registered, or a prefix such as 'raft.*'.`,
  })
}

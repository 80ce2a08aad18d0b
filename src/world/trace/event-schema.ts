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

const MEMBER = { name: 'text', memberId: 'text' } as const
const PEER = { peerMachine: 'text', peerName: 'text', peerId: 'text' } as const

/**
 * The fields of every event kind. A field name has the same meaning in every kind. Machine events
 * come first, because error messages list only the first few kinds.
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
  'config.warning': { issueCode: 'text', line: 'number', data: 'record' },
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
  'discovery.registered': { ...MEMBER, token: 'text', peerUrl: 'text' },
  'discovery.state-created': { ...MEMBER, token: 'text' },
  'discovery.state-found': { ...MEMBER, token: 'text' },
  'discovery.peers-listed': { ...MEMBER, token: 'text', peers: 'texts' },
  'discovery.waiting': { ...MEMBER, token: 'text', missing: 'number' },
  'discovery.failed': { ...MEMBER, token: 'text', reason: 'text' },
  'discovery.srv-resolved': { ...MEMBER, domain: 'text', peers: 'texts', own: 'text?' },
  'discovery.heartbeat-sent': { ...MEMBER, token: 'text' },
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
  'server.listening': { ...MEMBER, clientUrl: 'text', peerUrl: 'text' },
  'etcd.failed': { error: 'text' },
  'etcd.setting-ignored': { flag: 'text', etcdVersion: 'text' },
  'etcd.version-refused': { reason: 'text', etcdVersion: 'text', clusterVersion: 'text' },
  'cluster.version-changed': { ...MEMBER, previousVersion: 'text', clusterVersion: 'text' },
  'cluster.created': { ...MEMBER, clusterId: 'text', token: 'text?' },
  'cluster.bootstrapped': { ...MEMBER, clusterId: 'text', token: 'text?', memberIds: 'texts' },
  'membership.applied': { ...MEMBER, clusterId: 'text', index: 'number', membersDigest: 'number' },
  'cluster.join-accepted': { ...MEMBER, via: 'text', token: 'text?' },
  'cluster.join-failed': { ...MEMBER, via: 'text', reason: 'text' },
  'cluster.id-learned': { ...MEMBER, clusterId: 'text', token: 'text?' },
  'member.added': { ...MEMBER, ...PEER, peerUrl: 'text' },
  'member.updated': { ...MEMBER, ...PEER, peerUrl: 'text' },
  'member.removed': { ...MEMBER, ...PEER },
  'standby.started': { ...MEMBER, leaderUrl: 'text' },
  'standby.promoted': { ...MEMBER, via: 'text' },
  'proxy.started': { name: 'text' },
  'raft.became-follower': { ...MEMBER, clusterId: 'text', term: 'number', previousRole: 'text' },
  'raft.became-candidate': { ...MEMBER, clusterId: 'text', term: 'number' },
  'raft.became-leader': { ...MEMBER, clusterId: 'text', term: 'number' },
  'raft.leader-changed': { ...MEMBER, ...PEER, previousLeaderId: 'text' },
  'raft.term-started': { ...MEMBER, term: 'number' },
  'raft.voted': { ...MEMBER, ...PEER, clusterId: 'text', term: 'number' },
  'raft.heartbeat-late': { ...MEMBER, ...PEER },
  'raft.peer-unreachable': { ...MEMBER, ...PEER, missed: 'number' },
  'raft.appended': {
    ...MEMBER,
    clusterId: 'text',
    index: 'number',
    term: 'number',
    command: 'text',
    digest: 'number',
  },
  'raft.truncated': { ...MEMBER, clusterId: 'text', index: 'number' },
  'raft.applied': {
    ...MEMBER,
    clusterId: 'text',
    index: 'number',
    term: 'number',
    digest: 'number',
    store: 'number',
  },
  'raft.snapshot-taken': { ...MEMBER, index: 'number' },
  'raft.snapshot-awaited': MEMBER,
  'raft.snapshot-sent': { ...MEMBER, ...PEER, index: 'number' },
  'raft.snapshot-restored': { ...MEMBER, index: 'number' },
  'store.expired': { ...MEMBER, key: 'text', storeIndex: 'number' },
  'store.changed': { ...MEMBER, operation: 'text', key: 'text', storeIndex: 'number' },
  'kv.changed': { ...MEMBER, operation: 'text', key: 'text', revision: 'number' },
  'lease.expired': { ...MEMBER, lease: 'text', keys: 'texts' },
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

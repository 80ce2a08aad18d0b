import { throwIssue } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { ClusterRequest } from '../../etcd/server/apply/cluster-request.ts'
import type { MemberChange } from '../../etcd/server/apply/membership.ts'
import type { V2LogMethod } from '../../etcd/server/apply/v2.ts'
import type { V3OperationKind } from '../../etcd/server/apply/v3/internal-raft-request.ts'
import { DISCOVERY_REQUESTS } from '../../etcd/shared/discovery-event.ts'
import { LOCK_PURPOSES } from '../../etcd/shared/lock-purpose.ts'
import type { EtcdCommand } from '../../etcd/v04/apply/command.ts'
import { MEMBER_FILES } from '../../sim/host/disk.ts'
import { DISK_STEPS } from '../../sim/host/disk-steps.ts'
import type { Signal } from '../../sim/host/program.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { TraceEvent } from '../trace-record.ts'

/**
 * The type of an event field in a trace file. A trailing `?` also allows null. `record` has
 * arbitrary keys and `object` is a nested value with a `kind`; the contents of these two are not
 * validated. An `optional` value may be absent, and such an object needs no `kind`.
 */
export type FieldType =
  | 'text'
  | 'text?'
  | 'optional text'
  | 'number'
  | 'number?'
  | 'texts'
  | 'numbers'
  | 'headers'
  | 'record'
  | 'object'
  | 'optional object'
  | 'optional objects'

type EventOf<K extends TraceEvent['kind']> = TraceEvent & { readonly kind: K }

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
                  ? [V] extends [string | undefined]
                    ? 'optional text'
                    : [V] extends [readonly object[] | undefined]
                      ? 'optional objects'
                      : 'optional object'
                  : 'object'

/**
 * The kinds of string that an event field can hold. Fields of one format name the same things, so a
 * value that none of them has in a run names nothing in that run.
 */
export type Format =
  | 'host'
  | 'member-name'
  /** The ID of a member, a cluster or a lease. */
  | 'id'
  | 'step-name'
  | 'unit'
  | 'program'
  | 'url'
  /** A host and a port, with or without a scheme. */
  | 'address'
  | 'key'
  /** A role of etcd 0.4. Empty on later versions. */
  | 'role'
  /** Such as `3.5`. */
  | 'minor-version'
  /** Such as `3.5.0`. */
  | 'cluster-version'
  /** Another string that the configuration determines, such as a token or a path. */
  | 'setting'

/** The strings that a field can hold: those of a format, or the listed ones. */
export type Domain = Format | readonly string[]

/** A version or an API without which some kinds of events cannot occur. */
export type Feature = 'etcd-0.4' | 'etcd-3' | 'v2-api'

type StringsOf<V> = V extends readonly (infer E)[] ? Extract<E, string> : Extract<V, string>

/** A field of type `V`: its `FieldType`, paired with a `Domain` unless it can hold any string, or with `signed` if it can be negative. */
type FieldSpec<V> =
  string extends StringsOf<V>
    ? FieldTypeOf<V> | readonly [FieldTypeOf<V>, Domain]
    : [StringsOf<V>] extends [never]
      ? FieldTypeOf<V> | readonly [FieldTypeOf<V>, 'signed']
      : readonly [FieldTypeOf<V>, readonly StringsOf<V>[]]

type FieldTable = {
  readonly [K in TraceEvent['kind']]: { readonly needs: readonly Feature[] } & {
    readonly [F in Exclude<keyof EventOf<K>, 'kind'>]: FieldSpec<EventOf<K>[F]>
  }
}

/** Returns a function that accepts a list only if it has every member of the union `V`. */
const allOf =
  <V extends string>() =>
  <const L extends readonly V[]>(...values: L & ([V] extends [L[number]] ? unknown : never)): L =>
    values

type Values<K extends TraceEvent['kind'], F extends keyof EventOf<K>> = StringsOf<EventOf<K>[F]>

/** An offset or a 32-bit hash. */
const SIGNED = ['number', 'signed'] as const
const HOST = ['text', 'host'] as const
const NAME = ['text', 'member-name'] as const
const ID = ['text', 'id'] as const
const STEP = ['text', 'step-name'] as const
const UNIT = ['text', 'unit'] as const
const PROGRAM = ['text', 'program'] as const
const URL = ['text', 'url'] as const
const URLS = ['texts', 'url'] as const
const ADDRESS = ['text', 'address'] as const
const KEY = ['text', 'key'] as const
const SETTING = ['text', 'setting'] as const
const TOKEN = ['text?', 'setting'] as const
const MINOR_VERSION = ['text', 'minor-version'] as const
const CLUSTER_VERSION = ['text', 'cluster-version'] as const
const PURPOSE = ['optional text', [...Object.keys(DISCOVERY_REQUESTS), ...LOCK_PURPOSES]] as const
const METHOD = [
  'text',
  ['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS', 'PATCH', 'TRACE'],
] as const
const SIGNAL = ['text?', allOf<Signal>()('SIGTERM', 'SIGINT', 'SIGKILL')] as const

/**
 * The kinds of log entry. A new leader's first entry is `raft:nop` on etcd 0.4, and has an empty
 * command on 3.x.
 */
const COMMAND = [
  'text',
  [
    '',
    ...allOf<V3OperationKind>()(
      'put',
      'delete-range',
      'txn',
      'compaction',
      'lease-grant',
      'lease-revoke',
      'lease-checkpoint',
      'alarm',
      'authenticate',
      'auth-enable',
      'auth-disable',
      'auth-status',
      'user-add',
      'user-get',
      'user-list',
      'user-delete',
      'user-change-password',
      'user-grant-role',
      'user-revoke-role',
      'role-add',
      'role-get',
      'role-list',
      'role-delete',
      'role-grant-permission',
      'role-revoke-permission',
    ),
    ...allOf<MemberChange['kind']>()('add', 'remove', 'update', 'promote').map(
      (kind) => `${kind} member`,
    ),
    ...allOf<ClusterRequest['kind']>()('member-attributes', 'cluster-version', 'downgrade'),
    ...allOf<V2LogMethod>()('PUT', 'POST', 'DELETE', 'QGET', 'SYNC'),
    'raft:nop',
    ...allOf<EtcdCommand['name']>()(
      'etcd:join',
      'etcd:remove',
      'etcd:setClusterConfig',
      'etcd:sync',
      'etcd:set',
      'etcd:create',
      'etcd:update',
      'etcd:delete',
      'etcd:compareAndSwap',
      'etcd:compareAndDelete',
      'etcd:get',
    ),
  ],
] as const

/** Every reason for which a request can get no response. */
export const CONNECTION_FAILURES = allOf<ConnectionFailure>()(
  'refused',
  'dial-timeout',
  'no-route',
  'unknown-host',
  'lookup-timeout',
  'scheme-mismatch',
  'certificate-required',
  'header-timeout',
  'total-timeout',
  'reset',
)

const MEMBER = { name: NAME, memberId: ID } as const
const PEER = { peerMachine: HOST, peerName: NAME, peerId: ID } as const

/**
 * What each kind of event needs in order to occur, and its fields. A field name has the same meaning
 * in every kind. Machine events come first, because error messages list only the first few kinds.
 */
const TABLE: FieldTable = {
  'machine.powered-on': { needs: [], boot: 'number', machineId: SETTING },
  'machine.powered-off': { needs: [] },
  'machine.crashed': {
    needs: [],
    disk: [
      'text',
      allOf<Values<'machine.crashed', 'disk'>>()('kept', 'unsynced-lost', 'torn', 'wiped'),
    ],
  },
  'machine.paused': { needs: [] },
  'machine.resumed': { needs: [] },
  'machine.wiped': { needs: [] },
  'disk.wiped': { needs: ['etcd-3'], file: ['text', MEMBER_FILES], dataDir: SETTING },
  'disk.step': { needs: ['etcd-3'], step: ['text', DISK_STEPS], program: PROGRAM },
  'clock.skewed': { needs: [], byUs: SIGNED, driftPpm: SIGNED },
  'config.applied': {
    needs: [],
    format: ['text', ['cloud-config', 'ignition', 'script', 'none']],
    units: ['texts', 'unit'],
  },
  'config.rejected': { needs: [], line: 'number', message: 'text' },
  'datasource.awaited': { needs: [], unit: UNIT, sources: 'texts' },
  'datasource.failed': { needs: [], unit: UNIT, reason: 'text' },
  'unit.started': { needs: [], unit: UNIT, process: 'number' },
  'unit.exited': {
    needs: [],
    unit: UNIT,
    code: 'number?',
    signal: SIGNAL,
    restartInUs: 'number?',
  },
  'process.started': { needs: [], process: 'number', program: PROGRAM },
  'process.exited': {
    needs: [],
    process: 'number',
    program: PROGRAM,
    code: 'number?',
    signal: SIGNAL,
  },
  'journal.line': { needs: [], source: PROGRAM, pid: 'number', text: 'text' },
  'http.requested': {
    needs: [],
    exchange: 'number',
    to: HOST,
    port: 'number',
    method: METHOD,
    path: 'text',
    headers: 'headers',
    body: 'text',
    purpose: PURPOSE,
    grpcPreview: 'optional object',
  },
  'http.responded': {
    needs: [],
    exchange: 'number',
    from: HOST,
    status: 'number',
    headers: 'headers',
    body: 'text',
    purpose: PURPOSE,
    grpcPreview: 'optional object',
  },
  'http.failed': {
    needs: [],
    exchange: 'number',
    to: HOST,
    port: 'number',
    failure: ['text', CONNECTION_FAILURES],
    purpose: PURPOSE,
  },
  'link.dropping': {
    needs: [],
    from: HOST,
    to: HOST,
    reason: [
      'text',
      allOf<Values<'link.dropping', 'reason'>>()(
        'partition',
        'blocked',
        'host-down',
        'lost',
        'buffer-full',
      ),
    ],
  },
  'link.delivering': { needs: [], from: HOST, to: HOST, dropped: 'number' },
  'dial.blocked': {
    needs: [],
    to: HOST,
    address: ADDRESS,
    reason: ['text', allOf<Values<'dial.blocked', 'reason'>>()('no-route', 'firewall')],
  },
  'dial.tls-failed': {
    needs: [],
    to: HOST,
    address: ADDRESS,
    scheme: ['text', allOf<Values<'dial.tls-failed', 'scheme'>>()('http', 'https')],
    failure: [
      'text',
      allOf<Values<'dial.tls-failed', 'failure'>>()('scheme-mismatch', 'certificate-required'),
    ],
  },
  'discovery.registered': { needs: [], ...MEMBER, token: SETTING, peerUrl: URL },
  'discovery.state-created': { needs: ['etcd-0.4'], ...MEMBER, token: SETTING },
  'discovery.state-found': { needs: ['etcd-0.4'], ...MEMBER, token: SETTING },
  'discovery.peers-listed': {
    needs: [],
    ...MEMBER,
    token: SETTING,
    peers: URLS,
  },
  'discovery.waiting': {
    needs: ['etcd-3'],
    ...MEMBER,
    token: SETTING,
    missing: 'number',
  },
  'discovery.watch-canceled': {
    needs: ['etcd-3'],
    ...MEMBER,
    token: SETTING,
    revision: 'number',
    compactRevision: 'number',
  },
  'discovery.failed': {
    needs: [],
    ...MEMBER,
    token: SETTING,
    reason: [
      'text',
      allOf<Values<'discovery.failed', 'reason'>>()(
        'no-peer-listed',
        'no-peer-answers',
        'service-unreachable',
        'service-error',
        'cluster-full',
        'version-mismatch',
        'address-taken',
        'previously-registered',
        'duplicate-name',
        'bad-size',
        'no-size',
        'bad-registration',
      ),
    ],
  },
  'discovery.srv-resolved': {
    needs: ['etcd-3'],
    ...MEMBER,
    domain: SETTING,
    peers: URLS,
    own: ['text?', 'url'],
  },
  'discovery.heartbeat-sent': { needs: ['etcd-0.4'], ...MEMBER, token: SETTING },
  'etcd.configured': {
    needs: [],
    name: NAME,
    dataDir: SETTING,
    storedMemberId: ID,
    bootstrapMode: [
      'text',
      allOf<Values<'etcd.configured', 'bootstrapMode'>>()('new', 'existing', 'restart', 'proxy'),
    ],
    peerUrls: URLS,
    clientUrls: URLS,
    peerListen: 'texts',
    clientListen: 'texts',
    cluster: SETTING,
    discovery: SETTING,
    heartbeatUs: 'number',
    electionUs: 'number',
    traits: [
      'texts',
      allOf<Values<'etcd.configured', 'traits'>>()(
        'v2-off',
        'force-new-cluster',
        'tls',
        'http-proxy',
        'v3-discovery',
      ),
    ],
  },
  'server.listening': { needs: [], ...MEMBER, clientUrl: URL, peerUrl: URL },
  'etcd.started': { needs: [], etcdVersion: MINOR_VERSION, args: 'texts', env: 'texts' },
  'etcd.failed': { needs: [], error: 'text', assertion: 'optional text' },
  'etcd.setting-ignored': { needs: ['etcd-3'], flag: SETTING, etcdVersion: MINOR_VERSION },
  'etcd.version-refused': {
    needs: ['etcd-3'],
    reason: [
      'text',
      allOf<Values<'etcd.version-refused', 'reason'>>()(
        'cluster-newer',
        'downgrade-enabled',
        'v2-request',
        'unknown-request',
        'v2-data',
      ),
    ],
    etcdVersion: MINOR_VERSION,
    clusterVersion: MINOR_VERSION,
  },
  'cluster.version-changed': {
    needs: ['etcd-3'],
    ...MEMBER,
    previousVersion: CLUSTER_VERSION,
    clusterVersion: CLUSTER_VERSION,
  },
  'cluster.created': { needs: ['etcd-0.4'], ...MEMBER, clusterId: ID, token: TOKEN },
  'cluster.bootstrapped': {
    needs: ['etcd-3'],
    ...MEMBER,
    clusterId: ID,
    token: TOKEN,
    memberIds: ['texts', 'id'],
  },
  'membership.applied': {
    needs: ['etcd-3'],
    ...MEMBER,
    clusterId: ID,
    index: 'number',
    membersDigest: ['number?', 'signed'],
  },
  'membership.queued': { needs: ['etcd-3'], ...MEMBER, index: 'number' },
  'backend.blocked': {
    needs: ['etcd-3'],
    ...MEMBER,
    by: ['text', allOf<Values<'backend.blocked', 'by'>>()('commit', 'defrag', 'snapshot')],
  },
  'backend.unblocked': { needs: ['etcd-3'], ...MEMBER, lengthUs: 'number' },
  'wal.blocked': { needs: ['etcd-3'], ...MEMBER },
  'wal.unblocked': { needs: ['etcd-3'], ...MEMBER, lengthUs: 'number' },
  'cluster.join-accepted': { needs: ['etcd-0.4'], ...MEMBER, via: ADDRESS, token: TOKEN },
  'cluster.join-failed': { needs: ['etcd-0.4'], ...MEMBER, via: ADDRESS, reason: 'text' },
  'cluster.id-learned': { needs: [], ...MEMBER, clusterId: ID, token: TOKEN },
  'member.added': { needs: [], ...MEMBER, ...PEER, peerUrl: URL },
  'member.learner-added': { needs: ['etcd-3'], ...MEMBER, ...PEER },
  'member.promoted': { needs: ['etcd-3'], ...MEMBER, ...PEER },
  'member.updated': { needs: ['etcd-3'], ...MEMBER, ...PEER, peerUrl: URL },
  'member.removed': { needs: [], ...MEMBER, ...PEER },
  'standby.started': { needs: ['etcd-0.4'], ...MEMBER, leaderUrl: URL },
  'standby.promoted': { needs: ['etcd-0.4'], ...MEMBER, via: ADDRESS },
  'proxy.started': { needs: ['etcd-3'], name: NAME },
  'raft.became-follower': {
    needs: [],
    ...MEMBER,
    clusterId: ID,
    term: 'number',
    previousRole: ['text', 'role'],
  },
  'raft.became-pre-candidate': { needs: ['etcd-3'], ...MEMBER, clusterId: ID, term: 'number' },
  'raft.became-candidate': { needs: [], ...MEMBER, clusterId: ID, term: 'number' },
  'raft.became-leader': { needs: [], ...MEMBER, clusterId: ID, term: 'number' },
  'raft.leader-changed': { needs: [], ...MEMBER, ...PEER, previousLeaderId: ID },
  'raft.term-started': { needs: ['etcd-0.4'], ...MEMBER, term: 'number' },
  'raft.voted': { needs: [], ...MEMBER, ...PEER, clusterId: ID, term: 'number' },
  'raft.heartbeat-late': { needs: ['etcd-3'], ...MEMBER, ...PEER },
  'raft.peer-unreachable': { needs: ['etcd-0.4'], ...MEMBER, ...PEER, missed: 'number' },
  'raft.appended': {
    needs: [],
    ...MEMBER,
    clusterId: ID,
    index: 'number',
    term: 'number',
    command: COMMAND,
    digest: SIGNED,
  },
  'raft.truncated': { needs: [], ...MEMBER, clusterId: ID, index: 'number' },
  'raft.applied': {
    needs: [],
    ...MEMBER,
    clusterId: ID,
    index: 'number',
    term: 'number',
    digest: SIGNED,
    store: ['number?', 'signed'],
  },
  'raft.snapshot-taken': { needs: [], ...MEMBER, index: 'number' },
  'raft.snapshot-awaited': { needs: ['etcd-0.4'], ...MEMBER },
  'raft.snapshot-sent': { needs: [], ...MEMBER, ...PEER, index: 'number' },
  'raft.snapshot-restored': { needs: ['etcd-3'], ...MEMBER, index: 'number' },
  'store.expired': { needs: ['v2-api'], ...MEMBER, key: KEY, storeIndex: 'number' },
  'store.changed': {
    needs: ['v2-api'],
    ...MEMBER,
    operation: [
      'text',
      ['create', 'set', 'update', 'delete', 'compareAndSwap', 'compareAndDelete'],
    ],
    key: KEY,
    storeIndex: 'number',
    value: 'optional text',
  },
  'kv.changed': {
    needs: ['etcd-3'],
    ...MEMBER,
    operation: ['text', allOf<Values<'kv.changed', 'operation'>>()('put', 'delete')],
    key: KEY,
    revision: 'number',
    attachedTo: ['optional text', 'id'],
    value: 'optional text',
  },
  'kv.reads-skipped': { needs: ['etcd-3'], ...MEMBER, index: 'number' },
  'data-dir.read': {
    needs: ['etcd-3'],
    ...MEMBER,
    dataDir: SETTING,
    snapshotFiles: 'numbers',
    snapshotIndex: 'number',
    snapshotTerm: 'number',
    lastIndex: 'number',
    lastTerm: 'number',
    indexAfterGap: 'number?',
    commitIndex: 'number',
    databaseIndex: 'number',
  },
  'lease.granted': { needs: ['etcd-3'], ...MEMBER, lease: ID, ttlUs: 'number' },
  'lease.extended': {
    needs: ['etcd-3'],
    ...MEMBER,
    lease: ID,
    ttlUs: 'number',
    keys: ['texts', 'key'],
  },
  'lease.expired': { needs: ['etcd-3'], ...MEMBER, lease: ID, keys: ['texts', 'key'] },
  'lease.revoked': { needs: ['etcd-3'], ...MEMBER, lease: ID, keys: ['texts', 'key'] },
  'client.requested': {
    needs: [],
    id: STEP,
    method: METHOD,
    url: URL,
    body: 'text',
    grpcPreview: 'optional object',
  },
  'client.head': { needs: [], id: STEP, status: 'number', headers: 'headers' },
  'client.chunk': { needs: [], id: STEP, body: 'text', grpc: 'optional object' },
  'client.responded': {
    needs: [],
    id: STEP,
    status: 'number',
    headers: 'headers',
    body: 'text',
    grpcPreview: 'optional object',
  },
  'client.failed': { needs: [], id: STEP, failure: ['text', CONNECTION_FAILURES] },
  'etcdctl.started': {
    needs: [],
    id: STEP,
    tool: ['optional text', ['etcdutl']],
    args: 'texts',
    input: 'text',
  },
  'etcdctl.output': { needs: [], id: STEP, text: 'text', change: 'optional object' },
  'etcdctl.exited': {
    needs: [],
    id: STEP,
    tool: ['optional text', ['etcdutl']],
    code: 'number',
    output: 'text',
    result: 'optional object',
    conclusion: 'optional object',
    attempts: 'optional objects',
  },
  'snapshot.saved': { needs: [], file: SETTING, revision: 'number' },
  'snapshot.restored': {
    needs: [],
    file: SETTING,
    dataDir: SETTING,
    clusterId: ID,
    revision: 'number',
    memberIds: ['texts', 'id'],
    peerUrls: URLS,
  },
  'app.requested': {
    needs: [],
    to: HOST,
    method: 'text',
    path: 'text',
    type: ['text', allOf<Values<'app.requested', 'type'>>()('unary', 'stream')],
  },
  'app.responded': {
    needs: [],
    to: HOST,
    method: 'text',
    path: 'text',
    type: ['text', allOf<Values<'app.responded', 'type'>>()('unary', 'stream')],
  },
  'member-change.finished': { needs: [], action: 'object' },
  'member-change.failed': { needs: [], action: 'object', since: 'number', reason: 'text' },
  'workload.finished': { needs: [], id: STEP, requests: 'number' },
  'action.applied': { needs: [], action: 'object' },
  'fault.healed': { needs: [], action: 'object' },
  'fault.ended': { needs: [], action: 'object', endedBy: 'number?' },
}

type Spec = FieldType | readonly [FieldType, Domain | 'signed']

const ROWS = new Map(
  Object.entries(TABLE).map(([kind, { needs, ...fields }]) => {
    const types = new Map<string, FieldType>()
    const domains = new Map<string, Domain>()
    const signed = new Set<string>()
    for (const [field, spec] of Object.entries<Spec>(fields)) {
      types.set(field, typeof spec === 'string' ? spec : spec[0])
      if (typeof spec === 'string') continue
      if (spec[1] === 'signed') signed.add(field)
      else domains.set(field, spec[1])
    }
    return [kind, { needs, types, domains, signed }]
  }),
)

/** All event kinds that narration and expectations can match. */
export const EVENT_KINDS: readonly string[] = [...ROWS.keys()]

/**
 * Returns true for the kinds that are too frequent to record. Such an event enters the trace only if
 * a step waits for it. Otherwise it is transient, and reaches only the observers that name its kind.
 */
export const isOnDemand = (kind: string): boolean =>
  kind === 'disk.step' || kind === 'app.requested' || kind === 'app.responded'

/** Returns the field types of an event kind, or undefined for an unknown kind. */
export function eventFieldsOf(kind: string): ReadonlyMap<string, FieldType> | undefined {
  return ROWS.get(kind)?.types
}

/** Returns the domain of each field of an event kind that cannot hold just any string. */
export const eventDomainsOf = (kind: string): ReadonlyMap<string, Domain> =>
  ROWS.get(kind)?.domains ?? new Map()

/** Returns true if a number field of an event kind can be negative. */
export const isSignedField = (kind: string, field: string): boolean =>
  ROWS.get(kind)?.signed.has(field) === true

/** Returns the features that a scenario needs for an event of this kind to occur. */
export const eventNeedsOf = (kind: string): readonly Feature[] => ROWS.get(kind)?.needs ?? []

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

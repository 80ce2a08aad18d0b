// What a failure is about, which decides the events that a report adds to those of the cluster.

import { keysRouteOf } from '../../analysis/requests/outcome.ts'
import { decodeUtf8, encodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { listRequests } from '../../etcd/etcdctl/command-line.ts'
import { isRequestAction, type RequestAction } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { fieldOf } from '../../world/pattern.ts'
import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import { bindAlias } from '../engine/assertions/bind-machines.ts'
import { matchesEvent } from '../engine/assertions/history.ts'
import type { FailureFacts } from '../engine/failure.ts'
import { type RunView, recordsOf } from '../engine/run-view.ts'
import type { Assertion } from '../scenario/scenario.ts'
import { isHistoryAssertion } from '../scenario/timing.ts'

export interface Subject {
  /** Returns true for an event that the failure cites, or that its assertion matches. */
  readonly cites: (record: TraceRecord) => boolean
  /** Returns true for an event that changed an asserted value, or has a value that the failure names. */
  readonly concerns: (record: TraceRecord) => boolean
}

const KEY_KINDS: readonly TraceEvent['kind'][] = [
  'store.changed',
  'store.expired',
  'kv.changed',
  'lease.expired',
]

/** The kinds of event that change what each kind of assertion reads, apart from elections. */
const CHANGED_BY: { readonly [K in Assertion['kind']]?: readonly TraceEvent['kind'][] } = {
  members: ['member.added', 'member.promoted', 'member.removed'],
  registry: ['discovery.registered'],
  state: ['discovery.state-created'],
  store: KEY_KINDS,
  response: KEY_KINDS,
  command: KEY_KINDS,
}

/** For each value that a violation can name, the kinds of event in which that value matters. */
const NAMED_IN = {
  term: ['raft.voted', 'raft.became-leader', 'raft.became-candidate'],
  index: ['raft.appended', 'raft.truncated', 'raft.applied', 'raft.snapshot-restored'],
  storeIndex: ['store.changed', 'store.expired'],
  revision: ['kv.changed'],
  lease: ['lease.granted', 'lease.extended', 'lease.expired', 'lease.revoked'],
} as const

export function findSubject(run: RunView, failure: FailureFacts | undefined): Subject {
  const { data = {}, expectation, causes = [], isEventual } = failure ?? {}
  const { assertions = [], timing } = expectation ?? {}
  const requests = [
    ...(data.requests ?? []),
    ...(failure?.kind === 'step' ? [failure.name] : []),
    ...assertions.flatMap((assertion) => ('id' in assertion ? assertion.id : [])),
    ...assertions.flatMap((one) => (one.kind === 'event' ? [one.pattern.id] : [])),
  ]
  const changes = changesAssertedValue(run, assertions)
  const { aliases } = run
  const matches = (record: TraceRecord) =>
    assertions.filter(isHistoryAssertion).some((assertion) => {
      const bound = bindAlias(assertion, aliases, record)
      return record.t >= (timing?.from ?? 0) && !('id' in bound) && matchesEvent(bound, record)
    })
  const hasNamedValue = (record: TraceRecord) =>
    Object.entries(NAMED_IN).some(([field, kinds]) => {
      const value = data[field as keyof typeof NAMED_IN]
      const isOfKind = (kinds as readonly string[]).includes(record.event.kind)
      return value !== undefined && isOfKind && fieldOf(record, field) === value
    })
  const leases = assertions.flatMap((one) =>
    one.kind === 'store'
      ? run.members().map(({ view }) => view.leaseOf?.(encodeUtf8(one.key)))
      : [],
  )
  return {
    cites: (record) =>
      // An `eventually` property is decided on a continuation of the run, which has other events.
      (!isEventual && causes.includes(record.seq)) ||
      (record.event.kind === 'action.applied' &&
        isRequestAction(record.event.action) &&
        requests.includes(record.event.action.id)) ||
      matches(record),
    concerns: (record) =>
      changes(record) ||
      hasNamedValue(record) ||
      (record.event.kind === 'lease.granted' && leases.includes(record.event.lease)) ||
      (KEY_KINDS.includes(record.event.kind) && hasKey(record.event, data.keys ?? [])),
  }
}

/** Names the kind of the last change of the asserted values up to `at`. Empty if there was none. */
export function findLastChange(
  assertions: readonly Assertion[],
  at: SimTime,
  run: RunView,
): string {
  const kinds = new Set(assertions.flatMap(({ kind }) => CHANGED_BY[kind] ?? []))
  const changes = changesAssertedValue(run, assertions)
  const { event } =
    [...run.eventsOfKind(kinds)].findLast((one) => one.t <= at && changes(one)) ?? {}
  return event === undefined ? '' : `${event.kind} ${'operation' in event ? event.operation : ''}`
}

function changesAssertedValue(run: RunView, assertions: readonly Assertion[]) {
  const kinds = assertions.flatMap(({ kind }) => CHANGED_BY[kind] ?? [])
  const ids = assertions.flatMap((assertion) => ('id' in assertion ? assertion.id : []))
  const keys = [
    ...assertions.flatMap((assertion) => (assertion.kind === 'store' ? assertion.key : [])),
    ...(ids.length === 0 ? [] : recordsOf(run, 'action.applied')).flatMap(
      ({ event: { action } }) =>
        isRequestAction(action) && ids.includes(action.id) ? listPossibleKeys(action) : [],
    ),
  ]
  return ({ machine, event }: TraceRecord): boolean =>
    kinds.includes(event.kind) &&
    !isDiscoveryHost(machine) &&
    (!KEY_KINDS.includes(event.kind) || hasKey(event, keys))
}

/** A request may name a directory or a prefix, so the keys that begin with one of `keys` count too. */
const hasKey = (event: TraceEvent, keys: readonly string[]): boolean =>
  ('keys' in event ? event.keys : 'key' in event ? [event.key] : []).some((own) =>
    keys.some((key) => own.startsWith(key)),
  )

const KEY_COMMANDS = ['put', 'get', 'del', 'watch', 'lock', 'elect']

function listPossibleKeys(action: RequestAction): readonly string[] {
  if (action.kind === 'etcdctl')
    return listRequests(action).flatMap(({ name = '', positionals }) =>
      KEY_COMMANDS.includes(name) ? positionals.slice(0, 1) : [],
    )
  const route = keysRouteOf(action)
  return route === undefined ? [] : [decodeUtf8(route.key)]
}

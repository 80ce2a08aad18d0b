// The predicates of the named conditions, which scenario/diagnoses.ts defines.
//
// A predicate sees one event and what is known just before it, and returns the machines on which
// its condition holds at that event. It states a fact, and does not claim that the fact is a cause.

import { type SimTime, seconds } from '../../../base/time.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceEvent, TraceRecord } from '../../../world/trace-record.ts'
import type { DiagnosisName } from '../../scenario/diagnoses.ts'
import type { RecordOf, RunView } from '../run-view.ts'
import { readSettings } from './settings.ts'
import { lintUserDataAt } from './user-data.ts'

/** A named condition that has held at some time of a run. */
export interface Diagnosis {
  /** The name, as the reference of diagnoses defines it. */
  readonly name: DiagnosisName
  /** The machines on which it has held. */
  readonly machines: readonly string[]
  /** When it first held, in microseconds since the start of the run. */
  readonly at: SimTime
  /** Only for `quorum-lost`: when it last held, if it no longer does. */
  readonly until?: SimTime
}

/** A running etcd process. */
interface Process {
  readonly config: RecordOf<'etcd.configured'>['event']
  clusterId?: string
  /** Since when it has waited for more registrations. */
  waitingSince?: SimTime
}

/** The state of a run before an event. */
interface Past {
  readonly run: RunView
  /** By machine. */
  readonly running: Map<string, Process>
  /** The IDs of the clusters that were bootstrapped with each token. */
  readonly clusters: Map<string, readonly string[]>
  /** The machines in the order in which they first started etcd. */
  readonly started: Set<string>
}

type Predicate = (event: TraceEvent, machine: string, past: Past, t: SimTime) => boolean | string[]

const fails = (event: TraceEvent, ...reasons: RecordOf<'discovery.failed'>['event']['reason'][]) =>
  event.kind === 'discovery.failed' && reasons.includes(event.reason)

const clustersOf = (event: TraceEvent, { clusters }: Past): readonly string[] =>
  ('token' in event && event.token !== null && clusters.get(event.token)) || []

const isRunning = (clusterId: string, { running }: Past): boolean =>
  [...running.values()].some((process) => process.clusterId === clusterId)

const isBootstrap = (event: TraceEvent) =>
  event.kind === 'cluster.created' || event.kind === 'cluster.bootstrapped'

const IGNORED_KEY = /_(UNKNOWN_KEY|WRONG_TYPE)$/
const ADVERTISED_ADDRESS = /^(peer-)?addr$|advertise/
const MISSING_HOST = /[=, ](\w+:\/\/)?:\d/
const LONG_WAIT_US = seconds(30)

const PREDICATES: {
  readonly [N in Exclude<DiagnosisName, 'quorum-lost' | 'incomplete-cluster'>]: Predicate
} = {
  'already-registered': (event) => fails(event, 'previously-registered'),
  'dead-cluster': (event, _, past) =>
    fails(event, 'no-peer-listed') && clustersOf(event, past).length > 0,
  'duplicate-name': (event, machine, { running }) => {
    if (event.kind !== 'etcd.configured') return false
    const others = [...running].flatMap(([other, { config }]) =>
      other !== machine && config.name === event.name ? other : [],
    )
    return others.length > 0 && [...others, machine]
  },
  firewall: (event) => event.kind === 'dial.blocked' && event.reason === 'firewall',
  'full-cluster': (event) => fails(event, 'cluster-full'),
  'invalid-cloud-config': (event, machine, { run }, t) =>
    event.kind === 'config.rejected' ||
    (event.kind === 'config.applied' &&
      lintUserDataAt(run, machine, t).some(({ code }) => IGNORED_KEY.test(code))),
  'no-private-address': (event) =>
    event.kind === 'etcd.started' &&
    [...readSettings(event)].some(
      ([name, text]) => ADVERTISED_ADDRESS.test(name) && MISSING_HOST.test(text),
    ),
  'no-user-data': (event) => event.kind === 'datasource.failed',
  'service-unreachable': (event, machine, { running }) => {
    const process = running.get(machine)
    const isNew = process?.config.storedMemberId === '' && process.clusterId === undefined
    const isUnanswered = event.kind === 'http.failed' && isDiscoveryHost(event.to)
    // A watch of the registry may time out although the service works.
    const isWaiting = process?.waitingSince !== undefined
    return isNew && ((isUnanswered && !isWaiting) || fails(event, 'service-unreachable'))
  },
  'split-brain': (event, machine, past) => {
    if (!('clusterId' in event)) return false
    const others = clustersOf(event, past).filter((id) => id !== event.clusterId)
    const members = [...past.running].flatMap(([name, { clusterId = '' }]) =>
      others.includes(clusterId) ? name : [],
    )
    return members.length > 0 && [...members, machine]
  },
  'stale-token': (event, _, past) =>
    fails(event, 'no-peer-listed', 'no-peer-answers', 'cluster-full', 'previously-registered') &&
    clustersOf(event, past).length > 0 &&
    !clustersOf(event, past).some((id) => isRunning(id, past)),
  'token-placeholder': (event) =>
    event.kind === 'etcd.configured' && event.discovery.includes('<token>'),
  'token-state-without-cluster': (event, _, past) =>
    fails(event, 'no-peer-listed', 'no-peer-answers') &&
    clustersOf(event, past).length === 0 &&
    'token' in event &&
    past.run.registry(event.token)?.hasState === true,
  'unreachable-peer-address': (event, machine, { started }) =>
    event.kind === 'dial.blocked' &&
    event.reason === 'no-route' &&
    started.has(machine) &&
    started.has(event.to) &&
    [...started].filter((one) => one === machine || one === event.to).slice(1),
}

const KINDS = new Set<TraceEvent['kind']>([
  'etcd.started',
  'etcd.configured',
  'process.exited',
  'machine.crashed',
  'machine.powered-off',
  'config.applied',
  'config.rejected',
  'datasource.failed',
  'dial.blocked',
  'http.failed',
  'discovery.waiting',
  'discovery.failed',
  'cluster.created',
  'cluster.bootstrapped',
  'cluster.id-learned',
])

/** Returns the conditions that have held so far, oldest first. Empty if the trace is incomplete. */
export function findDiagnoses(run: RunView): readonly Diagnosis[] {
  if (!run.isTraceComplete) return []
  const past: Past = { run, running: new Map(), clusters: new Map(), started: new Set() }
  const found = new Map<DiagnosisName, Diagnosis>()
  const add = (name: DiagnosisName, machines: readonly string[], at: SimTime): void => {
    const earlier = found.get(name) ?? { machines: [], at }
    const all = [...new Set([...earlier.machines, ...machines])]
    found.set(name, { name, machines: all, at: Math.min(at, earlier.at) })
  }
  const addLongWaits = (now: SimTime): void => {
    for (const [machine, { waitingSince = now }] of past.running) {
      const at = waitingSince + LONG_WAIT_US
      if (at <= now) add('incomplete-cluster', [machine], at)
    }
  }
  for (const record of run.eventsOfKind(KINDS, 'unrepeated')) {
    const { event, machine, t } = record
    if (machine === null || isDiscoveryHost(machine)) continue
    addLongWaits(t)
    for (const [name, predicate] of Object.entries(PREDICATES)) {
      const result = predicate(event, machine, past, t)
      if (result !== false) add(name as DiagnosisName, result === true ? [machine] : result, t)
    }
    advance(past, machine, record)
  }
  addLongWaits(run.now)
  const losses = run.world.availability.outages.filter(({ lacks }) => lacks === 'quorum')
  for (const { from } of losses)
    add('quorum-lost', run.world.membership.at(from)?.members ?? [], from)
  const { from = 0, until: end = null } = losses.at(-1) ?? {}
  const clusterAt = (t: SimTime) => run.world.membership.at(t)?.clusterId
  // A restored cluster ends the outage, but is not the one that has lost its quorum.
  const until = end !== null && clusterAt(end) === clusterAt(from) ? end : null
  return [...found.values()]
    .map((one) => (one.name === 'quorum-lost' && until !== null ? { ...one, until } : one))
    .sort((a, b) => a.at - b.at)
}

function advance({ running, clusters, started }: Past, machine: string, record: TraceRecord): void {
  const { event, t } = record
  const process = running.get(machine)
  if (event.kind === 'etcd.started') started.add(machine)
  if (event.kind === 'etcd.configured') running.set(machine, { config: event })
  if (event.kind.startsWith('machine.') || ('program' in event && isEtcd(event.program)))
    running.delete(machine)
  if (event.kind === 'discovery.waiting' && process) process.waitingSince ??= t
  if ('clusterId' in event && process)
    running.set(machine, { config: process.config, clusterId: event.clusterId })
  if (isBootstrap(event) && event.token !== null)
    clusters.set(event.token, [...(clusters.get(event.token) ?? []), event.clusterId])
}

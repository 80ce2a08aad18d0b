import { minutes, type SimTime } from '../../base/time.ts'
import type { ExchangeId } from '../../sim/network/http.ts'
import type { Action } from '../../world/actions/action.ts'
import { hasProperty } from '../../world/actions/action-properties.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import {
  type BuiltInInvariant,
  type CheckerEvent,
  createViolation,
  type Violation,
} from './invariant.ts'

const TTL_US = minutes(7 * 24 * 60)
const REFRESH_INTERVAL_US = minutes(21 * 60)
/** Allows for the time that the service takes to commit a write or an expiry. */
const TOLERANCE_US = minutes(1)

interface Registration {
  readonly machine: string
  readonly at: SimTime
  readonly seq: number
}

/** The last registration of a running process, or its last attempt at a refresh. */
interface Attempt extends Registration {
  readonly token: string
  /** The request that awaits its response. etcd 0.4 waits without a timeout, and sends no other refresh meanwhile. */
  readonly exchange?: ExchangeId
}

interface State {
  checked: number
  /** By machine, oldest first, so that a check can stop at the first one that is not due. */
  readonly running: Map<string, Attempt>
  /** By key: the number of writes that the service has applied since the key was last registered. */
  readonly writes: Map<string, number>
  /** By key, oldest first: the registrations that the service holds as a machine wrote them. */
  readonly stored: Map<string, Registration>
  /** The machines whose clock has drifted. */
  readonly drifting: Set<string>
  /** True once a fault may have affected the service, whose expiry times are then unknown. */
  isServiceDisturbed: boolean
}

/**
 * A running etcd 0.4 refreshes its registration within 21 hours of its last attempt, even if that has
 * failed. The discovery service keeps a registration for 7 days. A missed deadline is noticed at the
 * next event of one of the `kinds`.
 *
 * Source: CoreOS cluster discovery, "Existing Clusters"; etcd v0.4.9, discovery/discovery.go.
 */
export const registrationTtlRespected: BuiltInInvariant<State> = {
  name: 'registration-ttl-respected',
  label: 'a registration has the wrong TTL',
  description:
    'etcd 0.4 refreshes its registration while it runs, which expires 7 days after the last refresh.',
  kinds: [
    'discovery.registered',
    'discovery.heartbeat-sent',
    'http.requested',
    'http.responded',
    'http.failed',
    'store.changed',
    'store.expired',
    'member.added',
    'process.exited',
    'machine.crashed',
    'machine.powered-off',
    'machine.paused',
    'clock.skewed',
    'action.applied',
  ],
  notOn: { '3.x': 'registrations have no TTL' },
  unit: 'refreshes and expirations',
  countChecked: ({ checked }) => checked,
  create: () => ({
    checked: 0,
    running: new Map(),
    writes: new Map(),
    stored: new Map(),
    drifting: new Set(),
    isServiceDisturbed: false,
  }),
  clone: (state) => ({
    ...state,
    running: new Map(state.running),
    writes: new Map(state.writes),
    stored: new Map(state.stored),
    drifting: new Set(state.drifting),
  }),
  onLoopSkipped({ running, stored }, since) {
    for (const registrations of [running, stored])
      for (const [key, { seq }] of registrations) if (seq >= since) registrations.delete(key)
  },
  onEvent(state, record) {
    const { event, machine } = record
    if (event.kind === 'store.changed' && machine !== DISCOVERY_HOST) return undefined
    const violation = checkTimes(state, record)
    if (event.kind === 'action.applied') trackAction(state, event.action)
    else if ('exchange' in event) trackRequest(state, record)
    else if (isDiscoveryHost(machine)) trackService(state, record)
    else if (machine !== null) trackMachine(state, machine, record)
    return violation
  },
}

function checkTimes(state: State, record: CheckerEvent): Violation | undefined {
  const { running, stored } = state
  const { event, t: now } = record
  for (const [machine, registration] of running) {
    if (now <= registration.at + REFRESH_INTERVAL_US + TOLERANCE_US) break
    if (registration.exchange !== undefined) continue
    running.delete(machine)
    state.checked += 1
    return report(record, registration, 'was not refreshed within 21 hours')
  }
  if (state.isServiceDisturbed) return undefined
  for (const [key, registration] of stored) {
    if (now <= registration.at + TTL_US + TOLERANCE_US) break
    stored.delete(key)
    state.checked += 1
    return report(record, registration, 'outlived its 7 days')
  }
  if (event.kind !== 'store.expired' || record.machine !== DISCOVERY_HOST) return undefined
  const expired = stored.get(event.key)
  if (expired === undefined) return undefined
  stored.delete(event.key)
  state.checked += 1
  const isEarly = now < expired.at + TTL_US - TOLERANCE_US
  return isEarly ? report(record, expired, 'expired before 7 days') : undefined
}

const report = (record: CheckerEvent, { machine, seq }: Registration, problem: string): Violation =>
  createViolation(record, {
    invariant: 'registration-ttl-respected',
    message: `The registration of ${machine} ${problem}.`,
    data: { machines: [machine] },
    causes: [seq, record.seq],
  })

function trackAction(state: State, action: Action): void {
  // The events of a shutdown say whether it affects the service.
  if (hasProperty(action, 'shutdown') || action.kind === 'kill' || action.kind === 'wipe') return
  state.isServiceDisturbed ||= hasProperty(action, 'disruptive')
}

function trackService(state: State, { event, machine }: CheckerEvent): void {
  const { stored, writes } = state
  // A new member can cost the service its quorum, without which nothing expires.
  if (event.kind === 'member.added') stored.clear()
  else if (event.kind !== 'store.changed' && event.kind !== 'store.expired')
    state.isServiceDisturbed = true
  else if (machine === DISCOVERY_HOST) {
    for (const key of stored.keys()) if (`${key}/`.startsWith(`${event.key}/`)) stored.delete(key)
    writes.set(event.key, (writes.get(event.key) ?? 0) + 1)
  }
}

function trackRequest({ running }: State, { event, machine, t: at, seq }: CheckerEvent): void {
  const attempt = running.get(machine ?? '')
  if (attempt === undefined || machine === null || !('exchange' in event)) return
  const { token, exchange } = attempt
  if (event.exchange === exchange) {
    running.delete(machine)
    running.set(machine, { machine, token, at, seq })
  } else if (event.kind === 'http.requested' && at <= attempt.at + TOLERANCE_US) {
    const isRefresh = event.method === 'PUT' && event.path.includes(token)
    if (isRefresh) running.set(machine, { ...attempt, exchange: event.exchange })
  }
}

function trackMachine(state: State, machine: string, { event, t: at, seq }: CheckerEvent): void {
  const { running, drifting, writes, stored } = state
  if (event.kind === 'store.expired' || event.kind === 'member.added') return
  if (event.kind === 'process.exited' && !isEtcd(event.program)) return
  if (event.kind === 'clock.skewed' && event.driftPpm !== 0) drifting.add(machine)
  if (running.delete(machine) && event.kind === 'discovery.heartbeat-sent') state.checked += 1
  if (event.kind !== 'discovery.registered' && event.kind !== 'discovery.heartbeat-sent') return
  // Only etcd 0.4 uses its name as its ID. Later versions register without a TTL.
  if (event.memberId !== event.name) return
  if (!drifting.has(machine)) running.set(machine, { machine, token: event.token, at, seq })
  if (event.kind !== 'discovery.registered') return
  for (const [key, count] of writes) {
    if (!key.endsWith(`/${event.token}/${event.name}`)) continue
    writes.delete(key)
    // Of several writes, the last one may be an operator's, with another TTL.
    if (count === 1) stored.set(key, { machine, at, seq })
  }
}

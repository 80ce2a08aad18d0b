import type { ResponseRules } from './compare-responses.ts'
import type { SimExchange } from './output-collector.ts'
import type { Recording, RequestOperation, WireExchange } from './recording.ts'
import { CLIENT_START_UP_MS, LATE_CLIENT_MS } from './rules.ts'
import { findMachineByEtcdName } from './topology.ts'

/** Matches the journal line that a member logs when it opens its ports. */
const OPENED = / starting in (?:peer|standby) mode$/

/** Returns the times at which a machine's etcd opened its ports or exited. */
export function stateChangeTimes(recording: Recording, machine: string): readonly number[] {
  const opened = (recording.logs[machine] ?? [])
    .filter(({ line }) => OPENED.test(line))
    .map(({ t_ms }) => t_ms)
  const closed = recording.exits.filter((exit) => exit.machine === machine).map(({ t_ms }) => t_ms)
  return [...opened, ...closed]
}

/** Returns the times of successful joins by all machines but `except`. */
export function joinTimes(recording: Recording, except: string): readonly number[] {
  return recording.timeline
    .filter(({ from, path, status }) => from !== except && path === '/join' && status === 200)
    .map(({ t_ms }) => t_ms)
}

/**
 * R8: returns the times at which a member became reachable again: a partition healed, or its ports
 * changed state.
 */
export function reachableAgainTimes(recording: Recording, member: string): readonly number[] {
  const machine = findMachineByEtcdName(recording, member)
  const healed = recording.environment
    .filter(({ kind }) => kind === 'heal')
    .map((entry) => ('begin_ms' in entry ? (entry.begin_ms ?? entry.t_ms) : entry.t_ms))
  return machine === undefined ? healed : [...healed, ...stateChangeTimes(recording, machine)]
}

/** R9: returns the milliseconds since the latest election before `atMs`, or 0 if there was none. */
export function msSinceElection(recording: Recording, atMs: number): number {
  const since = Object.values(recording.logs)
    .flat()
    .filter(({ t_ms, line }) => t_ms <= atMs && line.endsWith(" to 'leader'."))
    .map(({ t_ms }) => atMs - t_ms)
  return since.length === 0 ? 0 : Math.min(...since)
}

/**
 * R4: returns the delay from a recorded step to the client's request: the delay seen on the wire if
 * the client was slow, otherwise the typical one.
 */
export function clientStartUpMs(
  recording: Recording,
  { id, t_ms, method, url }: RequestOperation,
): number {
  const tookMs = recording.clientRequests.find((entry) => entry.id === id)?.dur_ms ?? 0
  const seen = recording.timeline.find(
    (exchange) =>
      exchange.from === 'operator' &&
      exchange.method === method &&
      url === urlOf(recording, exchange) &&
      exchange.t_ms >= t_ms &&
      exchange.t_ms <= t_ms + tookMs,
  )
  const lateMs = seen === undefined ? 0 : seen.t_ms - t_ms
  return lateMs > LATE_CLIENT_MS ? lateMs : CLIENT_START_UP_MS
}

function urlOf({ topology }: Recording, { to, port, path }: WireExchange): string {
  const ip = to === 'discovery' ? topology.discovery?.ip : topology.machines[to]?.ip
  return `http://${ip ?? to}${port === 80 ? '' : `:${port}`}${path}`
}

/** R10: returns the rules for comparing responses of the discovery service. */
export function discoveryResponseRules(
  recording: Recording,
  simulated: readonly SimExchange[],
): ResponseRules {
  const recorded = recording.timeline.filter(({ to }) => to === 'discovery')
  const isNewerEtcd = recorded.some(isOfNewerEtcd)
  const bodies = simulated
    .filter(({ to }) => to === 'discovery')
    .map(({ responseBody }) => responseBody)
  const real = directoryIndex(recorded.map(({ responseBody }) => responseBody))
  const realIndex = real ?? (isNewerEtcd ? DIRECTORY_INDEX.newer : DIRECTORY_INDEX.own)
  const simIndex = directoryIndex(bodies) ?? DIRECTORY_INDEX.own
  return { indexShift: realIndex - simIndex, isSorted: true, isNewerEtcd: isNewerEtcd }
}

/**
 * R10: default index of a token's directory, which is the first node that `/new` creates in an
 * empty store.
 */
const DIRECTORY_INDEX = { own: 3, newer: 4 } as const

/** etcd 2.0 and later send their cluster ID in every response. */
function isOfNewerEtcd({ responseHeaders }: WireExchange): boolean {
  return responseHeaders?.['X-Etcd-Cluster-Id'] !== undefined
}

/**
 * Returns the `createdIndex` of the first listed directory, or undefined if no body is a listing.
 */
function directoryIndex(bodies: readonly unknown[]): number | undefined {
  for (const body of bodies) {
    const index = /"dir":true,.*"createdIndex":(\d+)}}\s*$/s.exec(String(body))?.[1]
    if (index !== undefined) return Number(index)
  }
  return undefined
}

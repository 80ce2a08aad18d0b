import {
  compareBody,
  compareHeaders,
  MEMBER_RESPONSE_RULES,
  type ResponseRules,
} from './compare-responses.ts'
import type { SimExchange } from './output-collector.ts'
import {
  discoveryResponseRules,
  joinTimes,
  msSinceElection,
  stateChangeTimes,
} from './recorded-facts.ts'
import type { Recording, WireExchange } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import { END_WINDOW_MS, JOIN_RACE_WINDOW_MS, raftIndexTolerance } from './rules.ts'

/**
 * Boots, as keys like `m1 2`, whose join raced with another machine's state change and is not
 * compared (R11).
 */
export type ExcusedBoots = Set<string>

/** Compares a machine's requests to the discovery service, in order. */
export function compareDiscovery(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
): string | undefined {
  const recorded = recording.timeline.filter(
    (entry) => entry.from === machine && entry.to === 'discovery' && entry.t_ms < endMs,
  )
  const simulated = run.exchanges.filter(({ from, to }) => from === machine && to === 'discovery')
  const rules = discoveryResponseRules(recording, run.exchanges)
  const label = `${machine} discovery`
  const difference = findFirstDifference(recorded, simulated, (real, sim) =>
    compareExchange(recording, real, sim, rules),
  )
  return difference === undefined
    ? checkExtraExchange(label, recorded.length, simulated, endMs)
    : formatDifference(label, recorded, difference)
}

/**
 * Compares a machine's requests to other peer ports, boot by boot, excluding Raft RPCs.
 *
 * R11: if another machine started listening, exited or joined at the time of a difference, the
 * outcome was a race. The boot is then added to `excused`: the rest of its join is skipped, but its
 * final outcome is still compared.
 */
export function compareJoins(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
  excused: ExcusedBoots,
): string | undefined {
  const real = recording.timeline.filter(
    (entry) => isJoin(machine, entry.from, entry.to, entry) && entry.t_ms < endMs,
  )
  const sim = run.exchanges.filter((entry) => isJoin(machine, entry.from, entry.to, entry))
  const starts = recording.operations.filter(
    (operation) => operation.kind === 'start' && operation.machine === machine,
  )
  for (const [position, { t_ms: fromMs }] of starts.entries()) {
    const untilMs = starts[position + 1]?.t_ms ?? Number.POSITIVE_INFINITY
    const recorded = real.filter(({ t_ms }) => t_ms >= fromMs && t_ms < untilMs)
    const simulated = sim.filter(({ at }) => at >= fromMs * 1000 && at < untilMs * 1000)
    const difference = findFirstDifference(recorded, simulated, (realExchange, simExchange) =>
      compareExchange(recording, realExchange, simExchange, MEMBER_RESPONSE_RULES),
    )
    const label = `${machine} boot ${position + 1} join`
    const atMs =
      difference === undefined ? undefined : differenceTimeMs(difference, recorded, simulated)
    const isExtra = difference === undefined && simulated.length > recorded.length
    const extraMs = (simulated[recorded.length]?.at ?? 0) / 1000
    if (isNearStateChange(recording, machine, atMs ?? (isExtra ? extraMs : undefined))) {
      excused.add(`${machine} ${position + 1}`)
    } else if (difference !== undefined) {
      return formatDifference(label, recorded, difference)
    } else {
      const extra = checkExtraExchange(label, recorded.length, simulated, endMs)
      if (extra !== undefined) return extra
    }
  }
  return undefined
}

function isJoin(
  machine: string,
  from: string,
  to: string,
  { port, path }: { readonly port: number; readonly path: string },
): boolean {
  const isRaft = path.startsWith('/log/') || path === '/vote' || path.startsWith('/snapshot')
  return from === machine && to !== 'discovery' && port === 7001 && !isRaft
}

interface Difference {
  readonly position: number
  readonly message: string
}

function findFirstDifference(
  recorded: readonly WireExchange[],
  simulated: readonly SimExchange[],
  compare: (real: WireExchange, sim: SimExchange) => string | undefined,
): Difference | undefined {
  for (const [position, real] of recorded.entries()) {
    const sim = simulated[position]
    const message =
      sim === undefined ? `${real.method} ${real.path} was never sent` : compare(real, sim)
    if (message !== undefined) return { position, message: message }
  }
  return undefined
}

function formatDifference(
  label: string,
  recorded: readonly WireExchange[],
  { position, message }: Difference,
) {
  return `${label} exchange ${position + 1} at ${recorded[position]?.t_ms} ms: ${message}`
}

/**
 * R16: reports a surplus simulated exchange, unless it is so close to the end that timing noise
 * explains it.
 */
function checkExtraExchange(
  label: string,
  count: number,
  simulated: readonly SimExchange[],
  endMs: number,
): string | undefined {
  const extra = simulated[count]
  if (extra === undefined || extra.at / 1000 > endMs - END_WINDOW_MS) return undefined
  return `${label}: unexpected exchange, ${extra.method} ${extra.path} at ${extra.at / 1000} ms`
}

function differenceTimeMs(
  { position }: Difference,
  recorded: readonly WireExchange[],
  simulated: readonly SimExchange[],
): number {
  const sim = simulated[position]
  const real = recorded[position]?.t_ms ?? 0
  return sim === undefined ? real : Math.min(real, sim.at / 1000)
}

function isNearStateChange(
  recording: Recording,
  machine: string,
  atMs: number | undefined,
): boolean {
  if (atMs === undefined) return false
  const others = Object.keys(recording.topology.machines).filter((name) => name !== machine)
  const changes = [
    ...others.flatMap((name) => stateChangeTimes(recording, name)),
    ...joinTimes(recording, machine),
  ]
  return changes.some((change) => Math.abs(change - atMs) <= JOIN_RACE_WINDOW_MS)
}

function compareExchange(
  recording: Recording,
  real: WireExchange,
  sim: SimExchange,
  rules: ResponseRules,
): string | undefined {
  const realLine = `${real.to}:${real.port} ${real.method} ${real.path} ${real.body ?? ''}`
  const simLine = `${sim.to}:${sim.port} ${sim.method} ${sim.path} ${sim.body}`
  if (realLine !== simLine) return `requested ${simLine}, recorded ${realLine}`
  if (failedInBothRuns(real, sim)) return undefined
  if (real.status !== sim.status) return `status ${sim.status}, recorded ${real.status}`
  const headers = compareHeaders(real.responseHeaders ?? {}, sim.headers, rules)
  if (headers !== undefined) return headers
  if (isUvarint(real.responseBody)) {
    const tolerance = raftIndexTolerance(msSinceElection(recording, real.t_ms))
    return compareUvarint(real.responseBody.uvarint, sim.responseBody, tolerance)
  }
  const text = typeof real.responseBody === 'string' ? real.responseBody : ''
  return compareBody(text, sim.responseBody, rules)
}

/**
 * R16: returns true if the request failed in both runs. The recording shows the wire, not the
 * client, so a response that arrived after the client's timeout counts as a failure.
 */
function failedInBothRuns(real: WireExchange, sim: SimExchange): boolean {
  if (sim.status !== null || sim.failedAfterMs === null) return false
  return real.status === null || (real.dur_ms ?? 0) >= sim.failedAfterMs
}

function isUvarint(value: unknown): value is { readonly uvarint: number } {
  return typeof value === 'object' && value !== null && 'uvarint' in value
}

/** R9: compares the commit index in a join response, which is encoded as a uvarint. */
function compareUvarint(real: number, sim: string, tolerance: number): string | undefined {
  let value = 0
  let scale = 1
  for (const char of sim) {
    const byte = char.charCodeAt(0)
    value += (byte & 127) * scale
    scale *= 128
    if (byte < 128) break
  }
  const isNear = sim.length === 8 && Math.abs(value - real) <= tolerance
  return isNear ? undefined : `join index ${value}, recorded ${real}`
}

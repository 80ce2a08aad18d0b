import {
  compareBody,
  compareHeaders,
  MEMBER_RESPONSE_RULES,
  type RecordedHeaders,
  type ResponseRules,
} from './compare-responses.ts'
import { clientStartUpMs, discoveryResponseRules, msSinceElection } from './recorded-facts.ts'
import type { Recording, RequestOperation, SeriesOperation } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import {
  CLIENT_NOISE_MS,
  CLIENT_START_UP_MS,
  CLIENT_TIMED_FROM_MS,
  CLIENT_TOLERANCE_MS,
  raftIndexTolerance,
  WRITE_LATENCY_MS,
} from './rules.ts'
import { seriesId } from './steps.ts'

/**
 * Compares the responses that clients received, and their latencies. Returns the first difference.
 */
export function compareClients(recording: Recording, replay: ReplayResult): string | undefined {
  for (const operation of recording.operations) {
    if (operation.t_ms >= replay.endMs) return undefined
    const difference =
      operation.kind === 'request'
        ? compareRequest(recording, replay, operation)
        : operation.kind === 'request-series'
          ? compareSeries(replay, operation)
          : undefined
    if (difference !== undefined) return difference
  }
  return undefined
}

function compareRequest(
  recording: Recording,
  replay: ReplayResult,
  operation: RequestOperation,
): string | undefined {
  const { id } = operation
  const real = recording.clientRequests.find((entry) => entry.id === id)
  const sim = replay.run.responses.get(id)
  if (real === undefined) return undefined
  if (real.status === null) {
    return sim === undefined ? undefined : `${id}: status ${sim.status}, recorded no response`
  }
  if (sim === undefined) return `${id}: no response, recorded ${real.status}`
  if (sim.status !== real.status) return `${id}: status ${sim.status}, recorded ${real.status}`
  const headers = real.responseHeaders ?? {}
  const rules = rulesFor(recording, replay, operation)
  const tolerance = raftIndexTolerance(msSinceElection(recording, real.t_ms))
  const difference =
    compareHeaders(headers, sim.headers, rules) ??
    (rules.isNewerEtcd || isDiscovery(recording, operation)
      ? undefined
      : compareRaftIndex(headers, sim.headers, tolerance)) ??
    compareBody(real.responseBody ?? '', sim.body, rules) ??
    compareDuration(replay, real.id, real.dur_ms - extraStartUpMs(recording, operation))
  return difference === undefined ? undefined : `${id}: ${difference}`
}

function rulesFor(
  recording: Recording,
  replay: ReplayResult,
  operation: RequestOperation,
): ResponseRules {
  const isSorted = operation.url.includes('sorted=true')
  if (!isDiscovery(recording, operation)) return { ...MEMBER_RESPONSE_RULES, isSorted }
  return { ...discoveryResponseRules(recording, replay.run.exchanges), isSorted }
}

function isDiscovery(recording: Recording, { url }: RequestOperation): boolean {
  const ip = recording.topology.discovery?.ip
  return ip !== undefined && url.startsWith(`http://${ip}`)
}

/** R9: compares the X-Raft-Index headers within a tolerance. */
function compareRaftIndex(
  real: RecordedHeaders,
  sim: readonly (readonly [string, string])[],
  tolerance: number,
): string | undefined {
  const recorded = real['X-Raft-Index']
  const simulated = new Map(sim).get('X-Raft-Index')
  if (recorded === undefined && simulated === undefined) return undefined
  const distance = Math.abs(Number(recorded) - Number(simulated))
  if (distance <= tolerance) return undefined
  return `X-Raft-Index ${simulated}, recorded ${recorded}`
}

/** R4: returns how many milliseconds longer than usual the recorded client took to start. */
function extraStartUpMs(recording: Recording, operation: RequestOperation): number {
  return clientStartUpMs(recording, operation) - CLIENT_START_UP_MS
}

/** R13: compares the latency of a request, unless it was fast in both runs. */
function compareDuration({ run }: ReplayResult, id: string, realMs: number): string | undefined {
  const tookMs = ((run.responses.get(id)?.at ?? 0) - (run.requestedAt.get(id) ?? 0)) / 1000
  if (Math.max(tookMs, realMs) <= CLIENT_TIMED_FROM_MS) return undefined
  if (tookMs <= CLIENT_TOLERANCE_MS && realMs <= CLIENT_NOISE_MS) return undefined
  if (Math.abs(tookMs - realMs) <= CLIENT_TOLERANCE_MS) return undefined
  return `responded after ${tookMs} ms, recorded ${realMs} ms`
}

/**
 * R13: checks that every request of a series succeeds in time. Its response bodies were not
 * recorded.
 */
function compareSeries({ run }: ReplayResult, series: SeriesOperation): string | undefined {
  for (let position = 0; position < series.count; position += 1) {
    const id = seriesId(series, position)
    const response = run.responses.get(id)
    if (response === undefined || response.status >= 300) {
      return `${id}: ${response?.status ?? 'no response'}, recorded a success`
    }
    const tookMs = (response.at - (run.requestedAt.get(id) ?? 0)) / 1000
    if (tookMs > WRITE_LATENCY_MS) return `${id}: responded after ${tookMs} ms`
  }
  return undefined
}

import { ms } from '../../../src/base/time.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import { faultSteps } from './faults.ts'
import { clientStartUpMs } from './recorded-facts.ts'
import type { Operation, Recording, RequestOperation, SeriesOperation } from './recording.ts'
import { hostName } from './topology.ts'

/** Converts the recorded operations and environment changes to scheduled steps. */
export function toScheduledSteps(recording: Recording): readonly ScheduledStep[] {
  const operations = recording.operations.flatMap((operation) =>
    operationSteps(recording, operation),
  )
  // The sort is stable, so at equal times faults precede operations.
  return [...faultSteps(recording), ...operations].sort((a, b) => a.at - b.at)
}

/** Returns the end of the recording in microseconds. Nothing later is compared. */
export function recordingEndUs(recording: Recording): number {
  const end = recording.operations.find((operation) => operation.kind === 'end')
  return ms(end?.t_ms ?? 0)
}

/** Returns the request ID for a zero-based position in a series. */
export function seriesId(series: SeriesOperation, position: number): string {
  return `${series.ref ?? series.t_ms} #${position}`
}

function operationSteps(recording: Recording, operation: Operation): readonly ScheduledStep[] {
  const at = ms(operation.t_ms)
  switch (operation.kind) {
    case 'start': {
      const { machine, env, args } = operation
      return [{ at, action: { kind: 'start', machine, program: 'etcd', env, args } }]
    }
    case 'kill': {
      const { machine } = operation
      const signal = operation.signal === 'SIGTERM' ? 'SIGTERM' : 'SIGKILL'
      return [{ at, action: { kind: 'kill', machine, program: 'etcd', signal } }]
    }
    case 'new-token': {
      const url = `http://${recording.topology.discovery?.ip ?? ''}/new`
      const request = { ...operation, kind: 'request', from: 'op', method: 'GET', url } as const
      return [requestStep(recording, { ...request, timeout_ms: 5000 })]
    }
    case 'request':
      return [requestStep(recording, operation)]
    case 'power-off':
      return [{ at, action: { kind: 'crash', machine: operation.machine, disk: 'kept' } }]
    case 'request-series':
      return seriesSteps(recording, operation)
    case 'end':
      return []
  }
}

function requestStep(recording: Recording, operation: RequestOperation): ScheduledStep {
  const recorded = recording.clientRequests.find((entry) => entry.id === operation.id)
  // R4: a client that got no response times out after its recorded duration.
  const timeoutMs = recorded?.status === null ? recorded.dur_ms : operation.timeout_ms
  return {
    at: ms(operation.t_ms + clientStartUpMs(recording, operation)),
    action: {
      kind: 'request',
      id: operation.id,
      from: hostName(recording, operation.from),
      method: operation.method as Method,
      url: operation.url,
      headers: Object.entries(operation.headers ?? {}),
      body: operation.body ?? '',
      redirects: 0,
      timeoutUs: ms(timeoutMs),
    },
  }
}

/**
 * Spreads the requests evenly over the series' duration. The real pauses were random and not
 * recorded.
 */
function seriesSteps(recording: Recording, series: SeriesOperation): readonly ScheduledStep[] {
  const { t_ms: beginMs, until_ms: untilMs, count, firstI } = series
  return Array.from({ length: count }, (_, position) => {
    const at = Math.round(ms(beginMs + ((untilMs - beginMs) * position) / count))
    const action: Action = {
      kind: 'request',
      id: seriesId(series, position),
      from: hostName(recording, series.from),
      method: series.method as Method,
      url: series.url,
      headers: Object.entries(series.headers ?? {}),
      body: series.body.replaceAll('<i>', String(firstI + position)),
      redirects: 0,
      timeoutUs: ms(series.timeout_ms),
    }
    return { at, action }
  })
}

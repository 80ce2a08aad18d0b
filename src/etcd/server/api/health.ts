import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { ENUMS } from '../../api/schema.ts'
import { parseForm } from '../../shared/form.ts'
import { createV2LogRequest } from '../apply/v2.ts'
import { formatAlarm } from '../apply/v3/alarms.ts'
import { logLine } from '../logger.ts'
import { proposeV2Request } from '../raft/propose.ts'
import { sendResponse, textError, textResponse } from './responses.ts'
import type { ApiMember, CompletionHandlers, RoutedRequest } from './state.ts'

const HEALTH_READ_TIMEOUT_US = seconds(1)

/**
 * Handles `/health`. Fails immediately if an alarm is active or there is no leader; otherwise
 * succeeds once a quorum read completes. `exclude=NOSPACE` ignores alarms of that type.
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/metrics.go, checkHealth.
 */
export function handleHealth(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { exchange } = routed.recipient
  const excluded = parseForm(routed.query).get('exclude') ?? []
  const alarm = server.backend.alarms.find(
    ({ alarm: type }) => !excluded.includes(ENUMS.AlarmType.names[type] ?? ''),
  )
  if (alarm !== undefined) {
    logLine(system, 'W', 'etcdserver/api/etcdhttp', `/health error due to ${formatAlarm(alarm)}`)
    sendUnhealthy(exchange, system)
  } else if (server.raft.leader === 0) failHealthCheck(exchange, 'no leader', system)
  else {
    const context = { kind: 'health' } as const
    const pending = {
      exchange,
      context,
      startedUs: system.monotonic(),
      timeoutUs: HEALTH_READ_TIMEOUT_US,
    }
    proposeV2Request(server, createV2LogRequest({ method: 'QGET', path: '' }), pending, system)
  }
}

/** Responds when the health check's quorum read completes or times out. */
export const HEALTH_COMPLETIONS: CompletionHandlers<'health'> = {
  health: (_, { exchange }, outcome, system) => {
    if (outcome.kind === 'timed-out')
      failHealthCheck(exchange, `QGET failed ${outcome.cause}`, system)
    else
      sendResponse(
        system,
        { exchange, port: 'client', isHead: false },
        textResponse('{"health":"true"}'),
      )
  },
}

function failHealthCheck(exchange: number, reason: string, system: System): void {
  logLine(system, 'W', 'etcdserver/api/etcdhttp', `/health error; ${reason} (status code 503)`)
  sendUnhealthy(exchange, system)
}

function sendUnhealthy(exchange: number, system: System): void {
  const response = textError(503, '{"health":"false"}')
  sendResponse(system, { exchange, port: 'client', isHead: false }, response)
}

import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { ENUMS } from '../../api/schema.ts'
import { parseForm } from '../../shared/form.ts'
import { logRequest } from '../apply/v2.ts'
import { alarmText } from '../apply/v3/alarms.ts'
import { say } from '../logger.ts'
import { proposeRequest } from '../raft/propose.ts'
import { sendAnswer, text, textError } from './responses.ts'
import type { AnswersTo, ApiMember, RoutedRequest } from './state.ts'

/** How long the read that proves health may take. */
const LIMIT_US = seconds(1)

/**
 * Answers `/health`: at once under an alarm or without a leader, else when a read has gone through the log.
 * `exclude=NOSPACE` passes over alarms of one type.
 *
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/metrics.go, checkHealth.
 */
export function handleHealth(server: ApiMember, asked: RoutedRequest, system: System): void {
  const { exchange } = asked.recipient
  const excluded = parseForm(asked.query).get('exclude') ?? []
  const alarm = server.backend.alarms.find(
    ({ alarm: type }) => !excluded.includes(ENUMS.AlarmType.names[type] ?? ''),
  )
  if (alarm !== undefined) {
    say(system, 'W', 'etcdserver/api/etcdhttp', `/health error due to ${alarmText(alarm)}`)
    answerUnhealthy(exchange, system)
  } else if (server.raft.leader === 0) sayUnhealthy(exchange, 'no leader', system)
  else {
    const purpose = { kind: 'health' } as const
    const waiting = { exchange, purpose, startedUs: system.monotonic(), limitUs: LIMIT_US }
    proposeRequest(server, logRequest({ method: 'QGET', path: '' }), waiting, system)
  }
}

/** The read is through, or has taken too long. */
export const HEALTH_ANSWERS: AnswersTo<'health'> = {
  health: (_, { exchange }, outcome, system) => {
    if (outcome.kind === 'timed-out') sayUnhealthy(exchange, `QGET failed ${outcome.cause}`, system)
    else sendAnswer(system, { exchange, port: 'client', isHead: false }, text('{"health":"true"}'))
  },
}

function sayUnhealthy(exchange: number, why: string, system: System): void {
  say(system, 'W', 'etcdserver/api/etcdhttp', `/health error; ${why} (status code 503)`)
  answerUnhealthy(exchange, system)
}

function answerUnhealthy(exchange: number, system: System): void {
  const answer = textError(503, '{"health":"false"}')
  sendAnswer(system, { exchange, port: 'client', isHead: false }, answer)
}

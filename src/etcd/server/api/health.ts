// `/health`, and the `/livez` and `/readyz` probes that etcd 3.5 added.
//
// Source: etcd v3.4.23, etcdserver/api/etcdhttp/metrics.go; v3.5.30, etcdhttp/health.go.

import { parseForm } from '../../../base/go/form.ts'
import { seconds } from '../../../base/time.ts'
import { type System, timerKeyOf } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { ENUMS } from '../../api/schema.ts'
import { createV2LogRequest } from '../apply/v2.ts'
import { formatAlarm } from '../apply/v3/alarms.ts'
import { ALARM_TYPE } from '../apply/v3/backend.ts'
import { logEvent } from '../logger.ts'
import { profileOf } from '../profile.ts'
import type { PendingRequest, RequestContext, RequestOutcome } from '../raft/pending-requests.ts'
import {
  awaitLinearizableRead,
  DEADLINE_EXCEEDED,
  proposeV2Request,
  requestTimeoutUs,
  startLocalRead,
} from '../raft/propose.ts'
import { cancelClientReads, listPendingReads } from '../raft/read-index.ts'
import { type ApiResponse, sendResponse, textError, textResponse } from './responses.ts'
import type { ApiMember, CompletionHandlers, RoutedRequest } from './state.ts'

const PACKAGE = 'etcdserver/api/etcdhttp'
const QUORUM_GET_TIMEOUT_US = seconds(1)

/**
 * Returns true if `/health` is checked with a v2 quorum GET, which goes through the Raft log. etcd
 * 3.4 always does this, and 3.5 does if the v2 API is enabled.
 */
const usesQuorumGet = ({ config }: ApiMember): boolean =>
  config.isV2Enabled || !profileOf(config).hasHealthProbes

/**
 * Handles `/health`. Fails immediately if an alarm is active or there is no leader; otherwise
 * succeeds once a quorum read completes. `exclude=NOSPACE` ignores alarms of that type, and
 * `serializable=true` checks only the local member.
 */
export function handleHealth(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { exchange } = routed.recipient
  const form = parseForm(routed.query)
  const excluded = form.get('exclude') ?? []
  const alarmName = (type: number) => ENUMS.AlarmType.names[type] ?? 'UNKNOWN'
  const alarm = server.backend.alarms.find(({ alarm: type }) => !excluded.includes(alarmName(type)))
  const isLocal = profileOf(system).hasHealthProbes && form.get('serializable')?.[0] === 'true'
  const pending = { exchange, context: { kind: 'health' }, startedUs: system.monotonic() } as const
  if (alarm !== undefined) {
    logEvent(system, {
      level: 'warn',
      msg: 'serving /health false due to an alarm',
      fields: { alarm: formatAlarm(alarm) },
      capnslog: [['W', PACKAGE, `/health error due to ${formatAlarm(alarm)}`]],
    })
    sendHealth(exchange, `ALARM ${alarmName(alarm.alarm)}`, system)
  } else if (server.leadership.publishedLeader === 0 && !isLocal) {
    const capnslog = [['W', PACKAGE, '/health error; no leader (status code 503)']] as const
    logEvent(system, { level: 'warn', msg: 'serving /health false; no leader', capnslog })
    sendHealth(exchange, 'RAFT NO LEADER', system)
  } else if (usesQuorumGet(server)) {
    const request = createV2LogRequest({ method: 'QGET', path: '' })
    proposeV2Request(server, request, { ...pending, timeoutUs: QUORUM_GET_TIMEOUT_US }, system)
  } else if (isLocal) startLocalRead(server, pending)
  else awaitReadWithDeadline(server, pending, system)
}

/** Timer for the deadline of an HTTP request that waits for a ReadIndex, keyed by its exchange. */
export const READ_DEADLINE_TIMER = 'read-deadline'

/** Starts a linearizable read that fails unless its index is applied within the request timeout. */
export function awaitReadWithDeadline(
  server: ApiMember,
  pending: PendingRequest,
  system: System,
): void {
  system.setTimer(READ_DEADLINE_TIMER, timerKeyOf(pending.exchange), requestTimeoutUs(server))
  awaitLinearizableRead(server, pending, system)
}

export function onReadDeadline(server: ApiMember, _: System, key: number): void {
  const exchange = listPendingReads(server).find(
    (read) => timerKeyOf(read.exchange) === key,
  )?.exchange
  if (exchange === undefined) return
  const outcome = { kind: 'timed-out', cause: DEADLINE_EXCEEDED } as const
  for (const waiting of cancelClientReads(server, exchange))
    server.requests.completed.push({ waiting, outcome })
}

/**
 * Sends the `/health` response. `reason` explains why the member is unhealthy, and is empty if it
 * is healthy.
 */
function sendHealth(exchange: ExchangeId, reason: string, system: System): void {
  const health = String(reason === '')
  const body = JSON.stringify(profileOf(system).hasHealthProbes ? { health, reason } : { health })
  respond(exchange, reason === '' ? textResponse(body) : textError(503, body), system)
}

function respond(exchange: ExchangeId, response: ApiResponse, system: System): void {
  sendResponse(system, { exchange, port: 'client', isHead: false }, response)
}

/** Returns the error of a failed quorum read, or undefined if it succeeded. */
export function readError(outcome: RequestOutcome): string | undefined {
  if (outcome.kind === 'leader-changed') return 'etcdserver: leader changed'
  return outcome.kind === 'timed-out' ? outcome.cause : undefined
}

const PROBES: ReadonlyMap<string, readonly string[]> = new Map([
  ['livez', ['serializable_read']],
  ['readyz', ['data_corruption', 'linearizable_read', 'non_learner', 'serializable_read']],
])

/**
 * Returns the checks that a path such as `/readyz/non_learner` runs, or undefined if the path is
 * not a probe.
 */
export function findProbeChecks(server: ApiMember, path: string): readonly string[] | undefined {
  if (usesQuorumGet(server)) return undefined
  const [, probe = '', name] = /^\/(\w+)(?:\/(\w+))?$/.exec(path) ?? []
  const checks = PROBES.get(probe)
  if (name === undefined) return checks
  return checks?.includes(name) ? [name] : undefined
}

/** Runs the checks of a probe, except those named by `exclude`. */
export function handleProbe(
  server: ApiMember,
  { recipient: { exchange }, query }: RoutedRequest,
  all: readonly string[],
  system: System,
): void {
  const form = parseForm(query)
  const checks = all.filter((name) => form.get('exclude')?.includes(name) !== true)
  const context = { kind: 'probe', checks, isVerbose: form.has('verbose') } as const
  const pending = { exchange, context, startedUs: system.monotonic() }
  if (checks.includes('linearizable_read')) awaitLinearizableRead(server, pending, system)
  else startLocalRead(server, pending)
}

/** Departure: etcd lists the checks in random order. */
function probeResponse(
  { backend, membership, id }: ApiMember,
  { checks, isVerbose }: RequestContext<'probe'>,
  linearizableError: string | undefined,
): ApiResponse {
  const isCorrupt = backend.alarms.some(({ alarm }) => alarm === ALARM_TYPE.CORRUPT)
  const errors = new Map([
    ['data_corruption', isCorrupt ? 'alarm activated: CORRUPT' : undefined],
    ['linearizable_read', linearizableError],
    [
      'non_learner',
      membership.members.get(id)?.isLearner ? 'not supported for learner' : undefined,
    ],
  ])
  const lines = checks.map((name) => {
    const error = errors.get(name)
    return error === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${error}\n`
  })
  if (checks.some((name) => errors.get(name) !== undefined)) return textError(503, lines.join(''))
  return textResponse(`${isVerbose ? lines.join('') : ''}ok\n`)
}

/** Responds when the quorum read of a health check completes or times out. */
export const HEALTH_COMPLETIONS: CompletionHandlers<'health' | 'probe'> = {
  health: (server, { exchange }, outcome, system) => {
    system.clearTimer(READ_DEADLINE_TIMER, timerKeyOf(exchange))
    const error = readError(outcome)
    const [read, prefix] = usesQuorumGet(server) ? ['QGET', 'QGET'] : ['Range', 'RANGE']
    if (error !== undefined) {
      logEvent(system, {
        level: 'warn',
        msg: `serving /health false; ${read} fails`,
        fields: { error },
        capnslog: [['W', PACKAGE, `/health error; QGET failed ${error} (status code 503)`]],
      })
    }
    sendHealth(exchange, error === undefined ? '' : `${prefix} ERROR:${error}`, system)
  },
  probe: (server, { exchange, context }, outcome, system) =>
    respond(exchange, probeResponse(server, context, readError(outcome)), system),
}

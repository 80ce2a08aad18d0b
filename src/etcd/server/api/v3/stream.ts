import type { Micros } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { failCall } from './reply.ts'
import type { OpenStream } from './state.ts'

/** Timer that checks for a leader on behalf of the streams that require one. */
export const LEADER_MONITOR_TIMER = 'stream-leader'

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, maxNoLeaderCnt. */
const MAX_LEADERLESS_CHECKS = 3

/** Registers a newly opened stream. */
export function openStream(
  server: ApiMember,
  call: V3Call,
  needsLeader: boolean,
  system: System,
): void {
  const { calls } = server
  const stream: OpenStream = {
    call,
    needsLeader,
    isHalfClosed: false,
    isPaused: false,
    number: calls.nextStream,
    openedUs: system.monotonic(),
    watchers: new Map(),
    nextId: 0,
    progressUs: null,
    renewals: [],
  }
  calls.nextStream += 1
  calls.streams.set(call.exchange, stream)
  if (needsLeader) armLeaderTimer(server, system)
}

/** Updates a stream's state. Does nothing if the stream is closed. */
export function updateStream(
  { calls }: ApiMember,
  exchange: ExchangeId,
  changed: Partial<OpenStream>,
): void {
  const stream = calls.streams.get(exchange)
  if (stream !== undefined) calls.streams.set(exchange, { ...stream, ...changed })
}

/**
 * Schedules the next leader check. Checks run once per election timeout, aligned to the process
 * start.
 */
function armLeaderTimer({ config, serving }: ApiMember, system: System): void {
  system.setTimer(
    LEADER_MONITOR_TIMER,
    0,
    timeToNextPeriod(
      system.monotonic() - serving.processStartUs,
      config.electionTicks * config.tickUs,
    ),
  )
}

/** Returns the time from `sinceUs` to the next multiple of `periodUs`. */
export function timeToNextPeriod(sinceUs: Micros, periodUs: Micros): Micros {
  return periodUs - (sinceUs % periodUs)
}

/**
 * Fails the streams that require a leader after three consecutive checks without one.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, monitorLeader.
 */
export function onLeaderMonitorTimer(server: ApiMember, system: System): void {
  const { calls, leadership } = server
  const requiringLeader = [...calls.streams.values()].filter(({ needsLeader }) => needsLeader)
  calls.leaderlessCount = leadership.publishedLeader === 0 ? calls.leaderlessCount + 1 : 0
  if (requiringLeader.length === 0) {
    calls.leaderlessCount = 0
    return
  }
  armLeaderTimer(server, system)
  if (calls.leaderlessCount < MAX_LEADERLESS_CHECKS) return
  for (const { call } of requiringLeader) failCall(server, call, 'no-leader', system)
}

import type { Micros } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { fail } from './reply.ts'
import type { OpenStream } from './state.ts'

/** The timer of the next look whether there is a leader, for streams that need one. */
export const LEADER_TIMER = 'stream-leader'

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, maxNoLeaderCnt. */
const MAX_LEADERLESS = 3

/** Notes a stream that has just been opened. */
export function openStream(
  server: ApiMember,
  call: Call,
  needsLeader: boolean,
  system: System,
): void {
  const { calls } = server
  const stream: OpenStream = {
    call,
    needsLeader,
    isHalfClosed: false,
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

/** Replaces what is known of a stream that is still open. */
export function updateStream(
  { calls }: ApiMember,
  exchange: ExchangeId,
  changed: Partial<OpenStream>,
): void {
  const stream = calls.streams.get(exchange)
  if (stream !== undefined) calls.streams.set(exchange, { ...stream, ...changed })
}

/** An election timeout after the other, counted from the start of the process. */
function armLeaderTimer({ config, serving }: ApiMember, system: System): void {
  system.setTimer(
    LEADER_TIMER,
    0,
    untilNext(system.monotonic() - serving.processStartUs, config.electionTicks * config.tickUs),
  )
}

/** Time from a moment to the next multiple of a period. */
export function untilNext(sinceUs: Micros, periodUs: Micros): Micros {
  return periodUs - (sinceUs % periodUs)
}

/**
 * Ends the streams that need a leader when there was none three times in a row.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/interceptor.go, monitorLeader.
 */
export function onLeaderTimer(server: ApiMember, system: System): void {
  const { calls, raft } = server
  const needing = [...calls.streams.values()].filter(({ needsLeader }) => needsLeader)
  calls.leaderlessCount = raft.leader === 0 ? calls.leaderlessCount + 1 : 0
  if (needing.length === 0) {
    calls.leaderlessCount = 0
    return
  }
  armLeaderTimer(server, system)
  if (calls.leaderlessCount < MAX_LEADERLESS) return
  for (const { call } of needing) fail(server, call, 'no-leader', system)
}

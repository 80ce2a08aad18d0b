import { NEVER } from '../../base/time.ts'
import type { Program, ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { SIZED_TIMERS } from '../discovery/v2-client.ts'
import { endWatches } from '../shared/v2-watch.ts'
import { MERGE_TIMER, onMergeTimer } from './api/merge-logger.ts'
import { isRelayInput, takeRelayInput } from './api/promotion.ts'
import { answerConcluded, serve } from './api/router.ts'
import { COMPACTOR_TIMER, onCompactorTimer } from './api/v3/compactor.ts'
import {
  CORRUPTION_TIMER,
  isHashInput,
  onCorruptionTimer,
  takeHashInput,
} from './api/v3/corruption.ts'
import { DEADLINE_TIMER, onDeadline } from './api/v3/deadline.ts'
import {
  ERRAND_TIMER,
  isErrandInput,
  onErrandTimer,
  takeErrandInput,
} from './api/v3/forward-to-leader.ts'
import { LEASE_TIMER, onLeaseTimer } from './api/v3/lease-expiry.ts'
import { onTransferTimer, TRANSFER_TIMER } from './api/v3/maintenance.ts'
import { forgetCaller, takeFurther } from './api/v3/serve.ts'
import { LEADER_TIMER, onLeaderTimer } from './api/v3/stream.ts'
import {
  HISTORY_TIMER,
  onHistoryTimer,
  onProgressTimer,
  PROGRESS_TIMER,
} from './api/v3/watchable-store.ts'
import { LEAVING_TIMER } from './apply/conf-change.ts'
import { VERSION_TIMER } from './apply/membership.ts'
import { startEtcd, takeBootInput } from './boot/boot.ts'
import { START_TIMER } from './boot/create-wal.ts'
import { LOCK_TIMER } from './boot/data-dir.ts'
import { onExpelled, onLeavingTimer, onSignal } from './boot/shutdown.ts'
import type { Boot } from './boot/state.ts'
import type { Etcd34Rules } from './bug-hooks.ts'
import { inspectEtcd34 } from './inspect.ts'
import { PROXY_TIMERS, takeProxyInput } from './proxy/proxy.ts'
import { LIMIT_TIMER } from './raft/pending-requests.ts'
import { onLimit, onReadTimeout } from './raft/propose.ts'
import { onTick, onWritten, receive, TICK_TIMER, takeReports } from './raft/raft-node.ts'
import { READ_TIMER } from './raft/read-index.ts'
import { snapshotCountOf } from './raft/storage.ts'
import { armSweep, onSweep, SWEEP_TIMER } from './raft/v2-sync.ts'
import { isMonitorInput, onVersionTimer, takeMonitorInput } from './raft/version-monitor.ts'
import { cloneEtcd34 } from './server.ts'
import { onPoll, POLL_TIMER, startMember } from './start-member.ts'
import type { Etcd34, Server } from './state.ts'
import { takeStreamed } from './transport/stream-reader.ts'
import { isTransportInput, TRANSPORT_TIMERS, takeTransportInput } from './transport/transport.ts'

/** What a member does when its timers go off; those that are due together come in this order. */
const ON_TIMER: ReadonlyMap<string, (server: Server, system: System) => void> = new Map([
  [TICK_TIMER, onTick],
  [LIMIT_TIMER, onLimit],
  [SWEEP_TIMER, onSweep],
  [VERSION_TIMER, onVersionTimer],
  [POLL_TIMER, onPoll],
  [LEAVING_TIMER, onLeavingTimer],
  [MERGE_TIMER, onMergeTimer],
])

/** The same of version 3's API; their names come last, so that the others keep their ranks. */
const ON_CALL_TIMER: ReadonlyMap<string, OnCallTimer> = new Map<string, OnCallTimer>([
  [READ_TIMER, onReadTimeout],
  [HISTORY_TIMER, onHistoryTimer],
  [LEASE_TIMER, onLeaseTimer],
  [ERRAND_TIMER, onErrandTimer],
  [TRANSFER_TIMER, onTransferTimer],
  [LEADER_TIMER, onLeaderTimer],
  [COMPACTOR_TIMER, onCompactorTimer],
  [PROGRESS_TIMER, (server, system, key) => onProgressTimer(server, key, system)],
  [DEADLINE_TIMER, onDeadline],
  [CORRUPTION_TIMER, onCorruptionTimer],
])

type OnCallTimer = (server: Server, system: System, key: number) => void

/**
 * The server of etcd 3.4.23 as a program of a machine: a member, or a proxy.
 *
 * Configuration comes from flags and `ETCD_*` variables in `StartOptions`.
 *
 * Departure: TLS is not there.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go.
 */
export function createEtcd34(rules: Etcd34Rules): Program<Etcd34> {
  return {
    name: 'etcd',
    edition: '3.4',
    timers: [
      ...[...ON_TIMER.keys(), START_TIMER, LOCK_TIMER],
      ...[...TRANSPORT_TIMERS, ...SIZED_TIMERS, ...PROXY_TIMERS, ...ON_CALL_TIMER.keys()],
    ],
    handlesSignals: true,
    start: (system, options) => ({ stage: startEtcd(rules, system, options) }),
    handle,
    fastForwardLimits: ({ stage }, host) => (stage.kind === 'member' ? fastForwardLimits(stage.server, host) : []),
    inspect: inspectEtcd34,
    clone: cloneEtcd34,
  }
}

function handle(etcd: Etcd34, input: ProgramInput, system: System): void {
  const { stage } = etcd
  switch (stage.kind) {
    case 'booting':
      handleBooting(etcd, stage.boot, input, system)
      return
    case 'member':
      handleMember(stage.server, input, system)
      return
    case 'proxy':
      takeProxyInput(stage.proxy, input, system)
      return
    case 'ended':
  }
}

function handleBooting(etcd: Etcd34, boot: Boot, input: ProgramInput, system: System): void {
  if (input.kind === 'request') boot.held = [...boot.held, input]
  else if (input.kind === 'aborted') {
    boot.held = boot.held.filter(({ exchange }) => exchange !== input.exchange)
  } else if (input.kind === 'signal') system.exitBySignal(input.signal)
  else {
    const next = takeBootInput(boot, input, system)
    if (next?.kind === 'proxy') etcd.stage = next
    else if (next?.kind === 'member') {
      etcd.stage = { kind: 'member', server: startMember(boot, next.plan, system) }
    }
  }
}

function handleMember(server: Server, input: ProgramInput, system: System): void {
  switch (input.kind) {
    case 'chunk': {
      const streamed = takeStreamed(server.transport, input, system)
      if (streamed === undefined) takeAnswer(server, input, system)
      else if (streamed !== 'sign-of-life') receive(server, streamed, system)
      break
    }
    case 'timer': {
      const onTimer = ON_TIMER.get(input.timer) ?? ON_CALL_TIMER.get(input.timer)
      if (onTimer === undefined) takeTransport(server, input, system)
      else onTimer(server, system, input.key)
      break
    }
    case 'request':
      serve(server, input, system)
      break
    case 'aborted':
      if (!isTransportInput(server.transport, input)) forgetExchange(server, input.exchange, system)
      else takeTransport(server, input, system)
      break
    case 'further':
    case 'half-closed':
      takeFurther(server, input, system)
      break
    case 'written':
      onWritten(server, input.upTo, system)
      break
    case 'signal':
      onSignal(server, input.signal, system)
      break
    default:
      takeAnswer(server, input, system)
  }
  answerConcluded(server, system)
  if (server.leaving !== null) onExpelled(server, system)
  if (!server.driver.isStopped) armSweep(server, system)
}

/** What a member does when a counter or a clock says so: take a snapshot, and let a key expire. */
function fastForwardLimits({ config, applied, driver, store }: Server, system: System): readonly number[] {
  const entriesLeft = snapshotCountOf(config) - (applied.index - driver.snapshotIndex)
  const untilExpiry = (store.expiries.entries[0]?.expirationUs ?? NEVER) - system.wallClock()
  return [entriesLeft, untilExpiry - 1]
}

function takeAnswer(server: Server, input: ProgramInput, system: System): void {
  if (isTransportInput(server.transport, input)) takeTransport(server, input, system)
  else if (isMonitorInput(server, input)) takeMonitorInput(server, input, system)
  else if (isRelayInput(server.serving, input)) takeRelayInput(server, input, system)
  else if (isErrandInput(server, input)) takeErrandInput(server, input, system)
  else if (isHashInput(server, input)) takeHashInput(server, input, system)
}

function takeTransport(server: Server, input: ProgramInput, system: System): void {
  takeReports(server, takeTransportInput(server.transport, input, system), system)
}

/** A client went away: its requests need no answers. */
function forgetExchange(server: Server, exchange: number, system: System): void {
  const { serving, requests } = server
  serving.held = serving.held.filter((held) => held.exchange !== exchange)
  for (const [own, relay] of serving.relays) {
    if (relay.exchange === exchange) serving.relays.delete(own)
  }
  for (const number of requests.waiting.keys()) {
    if (requests.waiting.get(number)?.exchange === exchange) requests.waiting.delete(number)
  }
  endWatches(server, exchange, system)
  forgetCaller(server, exchange, system)
}

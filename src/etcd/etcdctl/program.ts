// A simulated `etcdctl` for the v3 API, which prints the same output as the real one.
//
// `command-line.ts` selects a `Command` (from `keys.ts`, `leases.ts`, `members.ts` and so on),
// which turns its arguments into a chain of `Task`s (`command-step.ts`): RPCs, streams and a final
// exit. This file runs those tasks and handles timeouts, retries and signals. `rpc.ts` sends the
// calls, `keep-alive.ts` renews leases, and `process-io.ts` holds the process state.
//
// Upstream: etcd v3.4.23, `etcdctl/ctlv3` and `clientv3`.

import { AppendOnlyList } from '../../base/append-only-list.ts'
import { parseGoDuration } from '../../base/go/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Program, ProgramInput, Signal } from '../../sim/host/program.ts'
import type { ToolSystem } from '../../sim/host/system.ts'
import { wasSent } from '../../sim/network/http.ts'
import type { RpcStatus } from '../api/errors.ts'
import { concludeRpcError, DEADLINE_EXCEEDED } from '../client/conclusion.ts'
import { profileOf } from '../server/profile.ts'
import { readCommand } from './command-line.ts'
import { EXIT, exitWithError, type RpcOutcome, type Task } from './command-step.ts'
import type { StreamOpened } from './event.ts'
import {
  beginSession,
  delayUntilKeepAlive,
  delayUntilPoll,
  FIRST_KEEP_ALIVE_TIMEOUT_US,
  handleKeepAliveInput,
  handleSessionExpired,
  isWaitingToAcquire,
  keepAliveRequest,
  keepAliveTtl,
  renewSession,
  STREAM_RETRY_US,
  sendKeepAlive,
  sessionExpiredExit,
} from './keep-alive.ts'
import {
  applyStreamUpdate,
  chooseEndpoint,
  currentTask,
  type EtcdctlOptions,
  type EtcdctlState,
  emitEtcdctlEvent,
  endpointsOf,
  exitEtcdctl,
  exitIfEnded,
  printOutput,
  resolveEndpoint,
} from './process-io.ts'
import {
  FIRST_DIAL_TIMEOUT_US,
  formatEtcdctlError,
  isNonGrpcResponse,
  isRetryable,
  type PendingRpc,
  parseRpcResponse,
  startRpc,
  takeMessages,
  UNAVAILABLE,
  withChunk,
} from './rpc.ts'
import { etcdctlProfileOf } from './versions.ts'

const LEARNER_ERROR = 'etcdserver: rpc not supported for learner'
const DEFAULT_COMMAND_TIMEOUT_US = seconds(5)
/** Source: etcd v3.4.23, clientv3/options.go, defaultBackoffWaitBetween; grpc-go v1.33.3, backoff. */
const RETRY_BACKOFF_US = ms(25)
const RECONNECT_BACKOFF_US = seconds(1)
/** Source: etcd v3.4.23, clientv3/options.go, defaultUnaryMaxRetries. */
const MAX_ATTEMPTS = 100
/** Source: etcdctl, --keepalive-time, which gRPC raises to 10 s, and --keepalive-timeout. */
const PING_INTERVAL_US = seconds(10)
const PING_TIMEOUT_US = seconds(6)

/** Runs one `etcdctl` command, with the `simple` output format. */
export const etcdctl: Program<EtcdctlState, EtcdctlOptions, ToolSystem> = {
  name: 'etcdctl',
  timers: ['limit', 'resend', 'renew', 'session-expiry', 'ping', 'ping-timeout'],
  handlesSignals: true,
  start(system, options) {
    const { id, unexpanded } = options
    emitEtcdctlEvent(system, { kind: 'etcdctl.started', id, ...unexpanded })
    const state: EtcdctlState = {
      options,
      outcomes: [],
      call: null,
      rpcStartUs: 0,
      attempts: 0,
      firstEndpoint: null,
      endpointIndex: 0,
      session: null,
      keepAliveStream: null,
      token: '',
      next: 0,
      printed: new AppendOnlyList(0),
      isSessionExpired: false,
      isInterrupted: false,
    }
    system.setTimer('ping', 0, PING_INTERVAL_US)
    advance(state, system)
    return state
  },
  handle(state, input, system) {
    if (input.kind === 'signal') interrupt(state, input.signal, system)
    else if (input.kind === 'timer') onTimer(state, input.timer, system)
    else if ('exchange' in input) handleNetworkInput(state, input, system)
  },
  clone: (state) => ({ ...state, printed: state.printed.clone() }),
}

/** Runs one `etcdutl` command. `EtcdctlOptions.tool` selects its commands. */
export const etcdutl: typeof etcdctl = { ...etcdctl, name: 'etcdutl' }

/** Starts the current task. */
function advance(state: EtcdctlState, system: ToolSystem): void {
  const next = currentTask(state)
  const task = next.kind === 'files' ? next.run(system) : next
  if (task.token !== undefined) state.token = task.token
  if (task.session !== undefined && state.session === null)
    beginSession(state, task.session, system)
  if (task.kind === 'end') {
    exitEtcdctl(state, task, system)
    return
  }
  printOutput(state, `${task.out ?? ''}${task.errors ?? ''}`, system)
  state.rpcStartUs = system.monotonic()
  state.attempts = 0
  if (task.kind === 'wait') system.setTimer('limit', 0, task.us)
  const hasTimeout =
    task.kind === 'rpc' ? !task.hasNoTimeout : state.options.keyRequest !== undefined
  if (hasTimeout) system.setTimer('limit', 0, commandTimeoutUs(state))
  if (task.kind === 'renew' && !task.isOnce)
    system.setTimer('limit', 0, FIRST_KEEP_ALIVE_TIMEOUT_US)
  send(state, task, system)
}

function commandTimeoutUs({ options }: EtcdctlState): Micros {
  if (options.limitUs !== null) return options.limitUs
  const flag = readCommand(options).flags.get('command-timeout')
  return parseGoDuration(flag ?? '') ?? DEFAULT_COMMAND_TIMEOUT_US
}

/** Sends or resends the task's request. */
function send(state: EtcdctlState, task: Task, system: ToolSystem): void {
  const { token, next } = state
  if (task.kind !== 'rpc' && task.kind !== 'stream' && task.kind !== 'renew') return
  const request =
    task.kind === 'renew'
      ? { ...keepAliveRequest(task), needsLeader: !task.isOnce }
      : { method: task.method, message: task.kind === 'rpc' ? task.message : task.message(next) }
  const taskEndpoint = task.kind === 'rpc' ? task.endpoint : undefined
  const endpoint =
    taskEndpoint === undefined
      ? chooseEndpoint(state, system)
      : resolveEndpoint(state.options, taskEndpoint)
  const hasUntriedEndpoint =
    taskEndpoint === undefined && state.endpointIndex < endpointsOf(state.options).length - 1
  const dialTimeoutUs =
    hasUntriedEndpoint && !system.isServing(endpoint) ? FIRST_DIAL_TIMEOUT_US : undefined
  state.call = startRpc(request, endpoint, token, system, dialTimeoutUs)
  // The server confirms a watch, but sends nothing to the observer of an election without a leader.
  if (request.method === 'v3electionpb.Election/Observe' && system.isServing(endpoint))
    reportOpenStream(state, system)
}

function reportOpenStream({ options: { id } }: EtcdctlState, system: ToolSystem): void {
  system.emitTransient<StreamOpened>({ kind: 'etcdctl.stream-opened', id })
}

type NetworkInput = Extract<ProgramInput, { readonly exchange: number }>

const closedConnectionStatus = ({ options }: EtcdctlState): RpcStatus => ({
  code: UNAVAILABLE,
  text: etcdctlProfileOf(options).closedConnectionError,
})

function handleNetworkInput(state: EtcdctlState, input: NetworkInput, system: ToolSystem): void {
  const { call: pending, keepAliveStream } = state
  if (keepAliveStream?.exchange === input.exchange) {
    handleKeepAliveInput(state, keepAliveStream, input, system)
    return
  }
  if (pending?.exchange !== input.exchange) return
  if (input.kind === 'head' && currentTask(state).kind === 'stream') {
    reportOpenStream(state, system)
  } else if (input.kind === 'chunk') {
    state.call = withChunk(pending, input.body)
    handleStreamMessages(state, state.call, system)
  } else if (input.kind === 'ended') {
    if (isNonGrpcResponse(pending)) scheduleRetry(state, RECONNECT_BACKOFF_US, system)
    else handleResponse(state, pending, system)
  } else if (input.kind === 'failed') {
    const status = closedConnectionStatus(state)
    const task = currentTask(state)
    // Real etcdctl waits for a lock or an election with a watch, which it resumes.
    const resumes = task.kind !== 'rpc' || isWaitingToAcquire(task)
    if (!wasSent(input.failure) || resumes || isRetryable(pending, status)) {
      const triedAllEndpoints = (state.endpointIndex + 1) % endpointsOf(state.options).length === 0
      scheduleRetry(state, triedAllEndpoints ? RECONNECT_BACKOFF_US : RETRY_BACKOFF_US, system)
    } else failTask(state, status, system)
  }
}

function scheduleRetry(state: EtcdctlState, inUs: Micros, system: ToolSystem): void {
  state.call = null
  state.endpointIndex += 1
  system.setTimer('resend', 0, inUs)
}

function completeTask(state: EtcdctlState, outcome: RpcOutcome, system: ToolSystem): void {
  state.outcomes = [...state.outcomes, outcome]
  // etcdctl 3.4 looks at its key only to print it, so it runs a command without the lock. Measured.
  const runsCommand = () =>
    !profileOf(state.options).checksLockKey && currentTask(state).kind !== 'hold'
  if (state.isSessionExpired && (outcome.kind === 'failed' || !runsCommand())) {
    exitIfEnded(
      state,
      sessionExpiredExit(state, etcdctlProfileOf(state.options).lostLockError),
      system,
    )
    return
  }
  state.isSessionExpired = false
  state.call = null
  system.clearTimer('limit', 0)
  advance(state, system)
}

function failTask(state: EtcdctlState, status: RpcStatus, system: ToolSystem): void {
  const tookUs = system.monotonic() - state.rpcStartUs
  completeTask(state, { kind: 'failed', status, tookUs }, system)
}

function failStream(
  state: EtcdctlState,
  { method, fail }: Pick<Extract<Task, { kind: 'stream' }>, 'method' | 'fail'>,
  status: RpcStatus,
  system: ToolSystem,
): void {
  const exit = fail(formatEtcdctlError(status))
  if (exit.kind === 'end')
    exitEtcdctl(state, { ...exit, conclusion: concludeRpcError(method, status) }, system)
}

function handleResponse(state: EtcdctlState, pending: PendingRpc, system: ToolSystem): void {
  const task = currentTask(state)
  const { messages, failure } = parseRpcResponse(pending)
  const [message] = messages
  state.attempts += 1
  if (task.kind === 'renew') {
    if (task.isOnce && failure !== undefined)
      failStream(
        state,
        { method: pending.method, fail: (text) => exitWithError(text, EXIT.badConnection) },
        failure,
        system,
      )
    else scheduleRetry(state, STREAM_RETRY_US, system)
  } else if (task.kind === 'stream') {
    if (failure === undefined) scheduleRetry(state, RECONNECT_BACKOFF_US, system)
    else failStream(state, task, failure, system)
  } else if (failure !== undefined && shouldRetry(state, pending, failure)) {
    scheduleRetry(state, RETRY_BACKOFF_US, system)
  } else if (message === undefined) {
    const status = failure ?? closedConnectionStatus(state)
    failTask(state, status, system)
  } else {
    const tookUs = system.monotonic() - state.rpcStartUs
    completeTask(state, { kind: 'response', message, tookUs }, system)
  }
}

/** Source: etcd v3.5.30, client/v3/retry_interceptor.go, isSafeRetry; options.go. */
function shouldRetry(
  { options, attempts }: EtcdctlState,
  pending: PendingRpc,
  failure: RpcStatus,
): boolean {
  const isStream = pending.method === 'etcdserverpb.Maintenance/Snapshot'
  if (attempts >= MAX_ATTEMPTS && !isStream) return false
  // The gRPC code of the learner error differs between releases, and etcdctl recognizes only the
  // code of its own release.
  const isLearner =
    failure.text === LEARNER_ERROR && failure.code === profileOf(options).learnerCode
  const skipsLearner = etcdctlProfileOf(options).skipsLearners && endpointsOf(options).length > 1
  return (isLearner && skipsLearner) || isRetryable(pending, failure)
}

/** Processes the messages buffered on a stream. */
function handleStreamMessages(state: EtcdctlState, pending: PendingRpc, system: ToolSystem): void {
  const task = currentTask(state)
  if (task.kind !== 'stream' && task.kind !== 'renew') return
  const { messages, rest } = takeMessages(pending)
  state.call = rest
  for (const message of messages) {
    if (task.kind === 'stream') {
      if (!applyStreamUpdate(state, task.onMessage(message), system)) return
    } else {
      const ttl = keepAliveTtl(message)
      if (!applyStreamUpdate(state, task.onMessage(ttl), system)) return
      system.setTimer('resend', 0, delayUntilKeepAlive(pending, ttl, system))
      system.setTimer('limit', 0, delayUntilPoll(pending, seconds(ttl), system))
    }
  }
}

function onTimer(state: EtcdctlState, timer: string, system: ToolSystem): void {
  const { call: pending, session } = state
  const task = currentTask(state)
  if (timer === 'ping') ping(state, system)
  else if (timer === 'ping-timeout') closeStalledCalls(state, system)
  else if (timer === 'session-expiry') handleSessionExpired(state, system)
  else if (timer === 'renew') {
    if (session !== null) renewSession(state, session, system)
  } else if (task.kind === 'renew') {
    if (timer === 'limit') applyStreamUpdate(state, task.onMessage(0), system)
    else if (pending !== null) {
      sendKeepAlive(pending, task, system)
      system.setTimer('resend', 0, STREAM_RETRY_US)
    } else send(state, task, system)
  } else if (timer === 'resend') send(state, task, system)
  else if (task.kind === 'stream') failStream(state, task, DEADLINE_EXCEEDED, system)
  else {
    if (pending !== null) system.abort(pending.exchange)
    system.clearTimer('resend', 0)
    failTask(state, DEADLINE_EXCEEDED, system)
  }
}

const listOpenCalls = ({ call, keepAliveStream }: EtcdctlState): readonly PendingRpc[] =>
  [call, keepAliveStream].filter((one) => one !== null)

/** Departure: the member's kernel answers a ping, so the client stays connected to a paused member. */
function ping(state: EtcdctlState, system: ToolSystem): void {
  for (const { exchange } of listOpenCalls(state)) system.send(exchange, '')
  system.setTimer('ping-timeout', 0, PING_TIMEOUT_US)
  system.setTimer('ping', 0, PING_INTERVAL_US)
}

function closeStalledCalls(state: EtcdctlState, system: ToolSystem): void {
  for (const { exchange } of listOpenCalls(state)) {
    if (!system.isStalled(exchange)) continue
    system.abort(exchange)
    handleNetworkInput(state, { kind: 'failed', exchange, failure: 'reset' }, system)
  }
}

function interrupt(
  state: EtcdctlState,
  signal: Exclude<Signal, 'SIGKILL'>,
  system: ToolSystem,
): void {
  if (state.session === null || state.isInterrupted) {
    system.exitBySignal(signal)
    return
  }
  if (state.call !== null) system.abort(state.call.exchange)
  if (isWaitingToAcquire(currentTask(state))) {
    // The key is deleted, but the lease stays until it expires. Measured.
    exitIfEnded(state, exitWithError('context canceled'), system)
    return
  }
  for (const timer of ['resend', 'renew', 'session-expiry'] as const) system.clearTimer(timer, 0)
  Object.assign(state, { isInterrupted: true, outcomes: [], call: null })
  advance(state, system)
}

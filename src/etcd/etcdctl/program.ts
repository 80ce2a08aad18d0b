import { GrowingList } from '../../base/append-only-list.ts'
import { parseGoDuration } from '../../base/go/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Program, ProgramInput, Signal } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { readCommandLine } from './command-line.ts'
import { complain, type Outcome, type Task } from './command-step.ts'
import {
  beginSession,
  FIRST_ANSWER_US,
  hearRenewal,
  isWaiting,
  lapse,
  lost,
  renewAgain,
  renewalOf,
  renewSession,
  STREAM_AGAIN_US,
  ttlIn,
  untilNoticed,
  untilRenewal,
} from './keep-alive.ts'
import {
  type Etcdctl,
  type EtcdctlOptions,
  emit,
  endBy,
  endpointOf,
  finish,
  print,
  takeHeard,
  taskOf,
} from './process-io.ts'
import {
  brokenBy,
  call,
  isForeign,
  isRepeated,
  type Pending,
  read,
  readWhole,
  sayFailure,
} from './rpc.ts'

const USUAL_LIMIT_US = seconds(5)
/** Source: etcd v3.4.23, clientv3/options.go, defaultBackoffWaitBetween; grpc-go v1.33.3, backoff. */
const SOON_US = ms(25)
const LATER_US = seconds(1)

/** Runs one command of `etcdctl` 3.4.23 and prints what the real one prints, in its simple form. */
export const etcdctl: Program<Etcdctl, EtcdctlOptions> = {
  name: 'etcdctl',
  timers: ['limit', 'again', 'renew', 'lapse'],
  handlesSignals: true,
  start(system, options) {
    const { id, typed } = options
    emit(system, { kind: 'etcdctl.started', id, ...typed })
    const shell: Etcdctl = {
      options,
      outcomes: [],
      call: null,
      askedUs: 0,
      place: 0,
      session: null,
      renewal: null,
      token: '',
      next: 0,
      printed: new GrowingList(0),
      isLapsed: false,
      isLeaving: false,
    }
    advance(shell, system)
    return shell
  },
  handle(shell, input, system) {
    if (input.kind === 'signal') interrupt(shell, input.signal, system)
    else if (input.kind === 'timer') onTimer(shell, input.timer, system)
    else if ('exchange' in input) hear(shell, input, system)
  },
  clone: (shell) => ({ ...shell, printed: shell.printed.clone() }),
}

/** Does what comes next. */
function advance(shell: Etcdctl, system: System): void {
  const task = taskOf(shell)
  if (task.token !== undefined) shell.token = task.token
  if (task.session !== undefined && shell.session === null)
    beginSession(shell, task.session, system)
  if (task.kind === 'end') {
    finish(shell, task, system)
    return
  }
  print(shell, `${task.out ?? ''}${task.errors ?? ''}`, system)
  shell.askedUs = system.monotonic()
  if (task.kind === 'wait') system.setTimer('limit', 0, task.us)
  if (task.kind === 'ask' && !task.isPatient) system.setTimer('limit', 0, limitOf(shell))
  if (task.kind === 'renew' && !task.isOnce) system.setTimer('limit', 0, FIRST_ANSWER_US)
  send(shell, task, system)
}

function limitOf({ options }: Etcdctl): Micros {
  if (options.limitUs !== null) return options.limitUs
  const line = readCommandLine(options.args)
  const said = 'kind' in line ? undefined : line.flags.get('command-timeout')
  return parseGoDuration(said ?? '') ?? USUAL_LIMIT_US
}

/** Asks, once more if need be. */
function send(shell: Etcdctl, task: Task, system: System): void {
  const { token, next } = shell
  if (task.kind === 'hold' || task.kind === 'wait' || task.kind === 'end') return
  const asked =
    task.kind === 'renew'
      ? renewalOf(task)
      : { method: task.method, message: task.kind === 'ask' ? task.message : task.message(next) }
  const own = task.kind === 'ask' ? task.endpoint : undefined
  shell.call = call(asked, own ?? endpointOf(shell), token, system)
}

type NetworkNews = Extract<ProgramInput, { readonly exchange: number }>

function hear(shell: Etcdctl, input: NetworkNews, system: System): void {
  const { call: pending, renewal } = shell
  if (renewal?.exchange === input.exchange) {
    hearRenewal(shell, renewal, input, system)
    return
  }
  if (pending?.exchange !== input.exchange) return
  if (input.kind === 'chunk') {
    shell.call = { ...pending, body: `${pending.body}${input.body}` }
    if (!isForeign(shell.call)) followOn(shell, shell.call, system)
  } else if (input.kind === 'ended') {
    if (isForeign(pending)) askAgain(shell, LATER_US, system)
    else takeAnswer(shell, pending, system)
  } else if (input.kind === 'failed') {
    const broken = brokenBy(input.failure)
    const task = taskOf(shell)
    if (broken === undefined || task.kind !== 'ask' || isRepeated(pending, broken)) {
      shell.place += 1
      const isRound = shell.place % shell.options.endpoints.length === 0
      askAgain(shell, isRound ? LATER_US : SOON_US, system)
    } else conclude(shell, { kind: 'failed', text: sayFailure(broken) }, system)
  }
}

function askAgain(shell: Etcdctl, inUs: Micros, system: System): void {
  shell.call = null
  system.setTimer('again', 0, inUs)
}

function conclude(shell: Etcdctl, outcome: Outcome, system: System): void {
  if (shell.isLapsed) {
    endBy(shell, lost(shell, 'lock lost on init'), system)
    return
  }
  shell.call = null
  system.clearTimer('limit', 0)
  shell.outcomes = [...shell.outcomes, outcome]
  advance(shell, system)
}

function takeAnswer(shell: Etcdctl, pending: Pending, system: System): void {
  const task = taskOf(shell)
  const { messages, failure } = read(pending)
  const [message] = messages
  if (task.kind === 'renew') askAgain(shell, STREAM_AGAIN_US, system)
  else if (task.kind === 'follow') {
    if (failure === undefined) askAgain(shell, LATER_US, system)
    else endBy(shell, task.fail(sayFailure(failure)), system)
  } else if (failure !== undefined && isRepeated(pending, failure)) askAgain(shell, SOON_US, system)
  else if (message === undefined) {
    const why = failure ?? { code: 14, text: 'transport is closing' }
    conclude(shell, { kind: 'failed', text: sayFailure(why) }, system)
  } else {
    const tookUs = system.monotonic() - shell.askedUs
    conclude(shell, { kind: 'answered', message, tookUs }, system)
  }
}

/** Takes whole messages of a stream. */
function followOn(shell: Etcdctl, pending: Pending, system: System): void {
  const task = taskOf(shell)
  if (task.kind !== 'follow' && task.kind !== 'renew') return
  const { messages, rest } = readWhole(pending)
  shell.call = rest
  for (const message of messages) {
    if (task.kind === 'follow') {
      if (!takeHeard(shell, task.hear(message), system)) return
    } else {
      const ttl = ttlIn(message)
      if (!takeHeard(shell, task.hear(ttl), system)) return
      system.setTimer('again', 0, untilRenewal(pending, ttl, system))
      system.setTimer('limit', 0, untilNoticed(pending, seconds(ttl), system))
    }
  }
}

function onTimer(shell: Etcdctl, timer: string, system: System): void {
  const { call: pending, session } = shell
  const task = taskOf(shell)
  if (timer === 'lapse') lapse(shell, system)
  else if (timer === 'renew') {
    if (session !== null) renewSession(shell, session, system)
  } else if (task.kind === 'renew') {
    if (timer === 'limit') takeHeard(shell, task.hear(0), system)
    else if (pending !== null) renewAgain(pending, task, system)
    else send(shell, task, system)
  } else if (timer === 'again') send(shell, task, system)
  else {
    if (pending !== null) system.abort(pending.exchange)
    system.clearTimer('again', 0)
    conclude(shell, { kind: 'failed', text: 'context deadline exceeded' }, system)
  }
}

function interrupt(shell: Etcdctl, signal: Exclude<Signal, 'SIGKILL'>, system: System): void {
  if (shell.session === null || shell.isLeaving) {
    system.exitBySignal(signal)
    return
  }
  if (shell.call !== null) system.abort(shell.call.exchange)
  if (isWaiting(taskOf(shell))) {
    // The key goes, the lease stays until its time is over. Measured.
    endBy(shell, complain('context canceled'), system)
    return
  }
  for (const timer of ['again', 'renew', 'lapse'] as const) system.clearTimer(timer, 0)
  Object.assign(shell, { isLeaving: true, outcomes: [], call: null })
  advance(shell, system)
}

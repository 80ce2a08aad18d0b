import { type Micros, ms, seconds } from '../../base/time.ts'
import type { ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { complain, type Session, type Task } from './command-step.ts'
import { type Etcdctl, endBy, endpointOf, taskOf } from './process-io.ts'
import { call, isForeign, lineOf, type Pending, readWhole } from './rpc.ts'

/** How soon a broken stream is replaced. Source: etcd v3.4.23, clientv3/lease.go, retryConnWait. */
export const STREAM_AGAIN_US = ms(500)
/** How long the first answer may take. Source: etcd v3.4.23, clientv3/lease.go, NewLease; measured. */
export const FIRST_ANSWER_US = seconds(3)

const TICK_US = ms(500)
/** From one look of the client library to the next: half a second, and what a look takes. Measured. */
const LOOK_US = TICK_US + 500

/**
 * How long it takes until the client library finds that a moment is over: it looks now and then, from the beginning
 * of the stream on.
 *
 * Departure: what it finds it finds at the nearest half second. Else an idle cluster would never repeat itself.
 *
 * @param inUs How far away the moment is.
 *
 * Source: etcd v3.4.23, clientv3/lease.go, sendKeepAliveLoop and deadlineLoop; measured.
 */
export function untilNoticed({ begunUs }: Pending, inUs: Micros, system: System): Micros {
  const sinceLastUs = (system.monotonic() - begunUs) % TICK_US
  const looks = Math.floor((sinceLastUs + inUs) / LOOK_US) + 1
  return Math.round((looks * LOOK_US) / TICK_US) * TICK_US - sinceLastUs
}

/** The same until a lease has to be renewed: a third of its time is over. */
export function untilRenewal(stream: Pending, ttlSeconds: number, system: System): Micros {
  return untilNoticed(stream, Math.floor(seconds(ttlSeconds) / 3), system)
}

/** The question that renews a lease. */
export const renewalOf = ({ lease }: { readonly lease: string }) =>
  ({ method: 'etcdserverpb.Lease/LeaseKeepAlive', message: { id: lease } }) as const

/** Renews a lease once more. */
export function renewAgain(
  stream: Pending,
  lease: { readonly lease: string },
  system: System,
): void {
  system.send(stream.exchange, lineOf(renewalOf(lease)))
}

/** What an answer says that a lease has left; 0 when it is over. */
export const ttlIn = (message: object): number => ('ttl' in message ? Number(message.ttl) : 0)

/** Keeps the lease of a session alive from now on. */
export function beginSession(shell: Etcdctl, session: Session, system: System): void {
  shell.session = session
  system.setTimer('lapse', 0, FIRST_ANSWER_US)
  renewSession(shell, session, system)
}

/** Renews the lease of a session, on a new stream if there is none. */
export function renewSession(shell: Etcdctl, session: Session, system: System): void {
  if (shell.renewal !== null) renewAgain(shell.renewal, session, system)
  else shell.renewal = call(renewalOf(session), endpointOf(shell), shell.token, system)
}

/** Takes what comes on the stream of a session. */
export function hearRenewal(
  shell: Etcdctl,
  renewal: Pending,
  input: ProgramInput,
  system: System,
): void {
  if (input.kind === 'ended' || input.kind === 'failed') {
    if (input.kind === 'failed') shell.place += 1
    shell.renewal = null
    system.setTimer('renew', 0, STREAM_AGAIN_US)
  }
  if (input.kind !== 'chunk') return
  shell.renewal = { ...renewal, body: `${renewal.body}${input.body}` }
  if (shell.isLeaving || isForeign(shell.renewal)) return
  const { messages, rest } = readWhole(shell.renewal)
  shell.renewal = rest
  for (const message of messages) {
    const ttl = ttlIn(message)
    if (ttl === 0) {
      lapse(shell, system)
      return
    }
    system.setTimer('renew', 0, untilRenewal(renewal, ttl, system))
    system.setTimer('lapse', 0, untilNoticed(renewal, seconds(ttl), system))
  }
}

/** Calls that answer when it is one's turn. */
const WAITING: ReadonlySet<string> = new Set([
  'v3lockpb.Lock/Lock',
  'v3electionpb.Election/Campaign',
])

/** Whether a command waits for a lock or an office. */
export const isWaiting = (task: Task): boolean => task.kind === 'ask' && WAITING.has(task.method)

/**
 * The lease is over, or nobody has renewed it in time: whoever holds something by it has lost it. Who still waits for
 * it finds out when it is its turn, and who runs a command does not look.
 *
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/lock_command.go and elect_command.go; measured.
 */
export function lapse(shell: Etcdctl, system: System): void {
  const task = taskOf(shell)
  if (task.kind === 'hold') endBy(shell, lost(shell, 'session expired'), system)
  else if (isWaiting(task)) shell.isLapsed = true
}

/** What a command ends with that has lost its lock or its office. */
export function lost({ options }: Etcdctl, why: string): Task {
  return complain(options.args[0] === 'elect' ? 'elect: session expired' : why)
}

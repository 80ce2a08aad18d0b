import type { GrowingList } from '../../base/append-only-list.ts'
import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import { bytesFromText, textFromBytes } from '../../sim/network/http.ts'
import type { Typed } from './args.ts'
import { readCommandLine } from './command-line.ts'
import {
  ask,
  complain,
  done,
  type Heard,
  type Outcome,
  type Session,
  type Task,
} from './command-step.ts'
import type { EtcdctlEvent } from './event.ts'
import { execute } from './execute.ts'
import { ownLeaseOf } from './id-variables.ts'
import type { Pending } from './rpc.ts'

/** What a run of `etcdctl` is started with. */
export interface EtcdctlOptions {
  /** Names it in events. */
  readonly id: string
  /** What was typed, before names became ids: for events only. */
  readonly typed: { readonly args: readonly string[]; readonly input: string }
  /** The words behind `etcdctl`. */
  readonly args: readonly string[]
  /** Standard input; empty for none. */
  readonly input: string
  /** `host:port` of the members that are asked. */
  readonly endpoints: readonly string[]
  /** Limit of each call that has one; 5 s for null. */
  readonly limitUs: Micros | null
}

/** State of one run. */
export interface Etcdctl {
  readonly options: EtcdctlOptions
  /** What has come of all questions so far: from it follows where the command stands. */
  outcomes: readonly Outcome[]
  call: Pending | null
  /** When the present question was first asked. */
  askedUs: Micros
  /** Counts members that could not be reached. */
  place: number
  session: Session | null
  /** The stream on which the lease of the session is kept alive. */
  renewal: Pending | null
  token: string
  /** See `Heard.next`. */
  next: number
  /** All that was printed, piece by piece; bytes. */
  readonly printed: GrowingList<string>
  /** The lease of its session was over before it was its turn. */
  isLapsed: boolean
  /** Somebody has interrupted it. */
  isLeaving: boolean
}

/** How much is told at the end of what was printed. */
const MAX_PRINTED = 1_048_576

/** Tells what a command did. */
export function emit(system: System, event: EtcdctlEvent): void {
  system.emit(event)
}

/** Where the command stands. */
export function taskOf({ options, outcomes, isLeaving, session }: Etcdctl): Task {
  let task = isLeaving ? leave(session) : beginTask(options)
  for (const outcome of outcomes) {
    if (task.kind === 'ask') task = task.go(outcome)
    else if (task.kind === 'wait') task = task.go()
  }
  return task
}

/** Who holds a lock or an office gives it back. */
const leave = (session: Session | null): Task =>
  ask(
    'etcdserverpb.Lease/LeaseRevoke',
    { id: session?.lease ?? '0' },
    { failed: () => done(), go: () => done() },
  )

const NO_USERS = 'etcdserver: authentication is not enabled'

function beginTask({ id, args, input, endpoints }: EtcdctlOptions): Task {
  const line = readCommandLine(args.map(bytesFromText))
  if ('kind' in line) {
    return complain(
      line.kind === 'unknown-command' ? `unknown command "${line.name}" for "etcdctl"` : line.name,
    )
  }
  const { command, plain, flags } = line
  const given = flags.get('endpoints')?.split(',') ?? endpoints
  const typed: Typed = {
    args: plain,
    flags,
    input: bytesFromText(input),
    endpoints: given,
    ownLease: String(BigInt(`0x${ownLeaseOf(id)}`)),
    execute: (words: readonly string[]) => execute(words, typed),
  }
  const user = flags.get('user')
  if (user === undefined) return command.run(typed)
  const [, name = '', password = flags.get('password') ?? ''] =
    /^([^:]*)(?::(.*))?$/s.exec(user) ?? []
  return ask(
    'etcdserverpb.Auth/Authenticate',
    { name, password },
    {
      failed: (why) => (why === NO_USERS ? command.run(typed) : complain(why)),
      go: ({ token }) => ({ ...command.run(typed), token }),
    },
  )
}

/** Prints the last words and ends the process. */
export function finish(shell: Etcdctl, task: Extract<Task, { kind: 'end' }>, system: System): void {
  const { id } = shell.options
  const output = textFromBytes(`${allOf(shell.printed)}${task.out ?? ''}${task.errors ?? ''}`)
  emit(system, { kind: 'etcdctl.exited', id, code: task.code, output })
  system.exit(task.code)
}

function allOf(printed: GrowingList<string>): string {
  let text = ''
  for (let place = printed.first; text.length < MAX_PRINTED && place < printed.next; place += 1) {
    text += printed.at(place) ?? ''
  }
  return text
}

/** Prints something; nothing for no bytes. */
export function print(shell: Etcdctl, bytes: string, system: System): void {
  if (bytes === '') return
  shell.printed.push(bytes)
  emit(system, { kind: 'etcdctl.output', id: shell.options.id, text: textFromBytes(bytes) })
}

/** Prints what was heard; false when the command ends by it. */
export function takeHeard(
  shell: Etcdctl,
  { out, next, first, end }: Heard,
  system: System,
): boolean {
  print(shell, out, system)
  shell.next = next ?? (shell.next || (first ?? 0))
  if (end !== undefined) endBy(shell, end, system)
  return end === undefined
}

/** Ends the command, if the task is an end. */
export function endBy(shell: Etcdctl, task: Task, system: System): void {
  if (task.kind === 'end') finish(shell, task, system)
}

/** The member that is asked now. */
export function endpointOf({ options, place }: Etcdctl): string {
  const line = readCommandLine(options.args)
  const given = 'kind' in line ? undefined : line.flags.get('endpoints')?.split(',')
  const endpoints = given ?? options.endpoints
  return endpoints[place % endpoints.length] ?? ''
}

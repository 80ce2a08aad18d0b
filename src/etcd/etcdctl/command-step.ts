import type { Micros } from '../../base/time.ts'
import type { MethodName, RequestOf, ResponseOf } from '../api/methods.ts'
import type { Draft, Message } from '../api/schema.ts'

/**
 * What a command does next. Its functions are never kept: a process keeps the answers that it got, and finds out
 * from the beginning where it stands.
 */
export type Task = Spoken & (Asking | Waiting | Following | Renewing | Holding | Ending)

/** What is printed before; bytes. */
interface Spoken {
  readonly out?: string
  readonly errors?: string
  /** From here on a lease is kept alive in the background, and the command ends with it. */
  readonly session?: Session
  /** From here on calls are made with this token. */
  readonly token?: string
}

/** A lease that lives as long as its command. */
export interface Session {
  /** Decimal. */
  readonly lease: string
  readonly ttlSeconds: number
}

/** What came of a question. */
export type Outcome =
  | { readonly kind: 'answered'; readonly message: object; readonly tookUs: Micros }
  | { readonly kind: 'failed'; readonly text: string }

interface Asking {
  readonly kind: 'ask'
  readonly method: MethodName
  readonly message: object
  /** The member that is asked; any when left out. */
  readonly endpoint: string | undefined
  /** No limit of time holds. */
  readonly isPatient: boolean
  readonly go: (outcome: Outcome) => Task
}

/** Nothing happens for a while. */
interface Waiting {
  readonly kind: 'wait'
  readonly us: Micros
  readonly go: () => Task
}

interface Following {
  readonly kind: 'follow'
  readonly method: MethodName
  /** @param next First revision that was not heard of yet; 0 at the beginning. */
  readonly message: (next: number) => object
  readonly hear: (message: object) => Heard
  readonly fail: (text: string) => Task
}

interface Renewing {
  readonly kind: 'renew'
  /** Decimal. */
  readonly lease: string
  readonly isOnce: boolean
  /** @param ttlSeconds 0 when the lease is over. */
  readonly hear: (ttlSeconds: number) => Heard
}

interface Holding {
  readonly kind: 'hold'
}

interface Ending {
  readonly kind: 'end'
  readonly code: number
}

/** What one message of several makes of a command. */
export interface Heard {
  /** What is printed; bytes. */
  readonly out: string
  /** The first revision that is still to be heard of; the same when left out. */
  readonly next?: number
  /** The same at the beginning of a stream: it does not count for one that was broken off and goes on. */
  readonly first?: number
  /** What ends the command. */
  readonly end?: Task
}

/** How a question differs from others. */
interface Manner<M extends MethodName> {
  readonly endpoint?: string
  readonly isPatient?: boolean
  /** Prints the error and ends with 1 when left out. */
  readonly failed?: (text: string) => Task
  readonly go: (message: Message<ResponseOf<M>>, tookUs: Micros) => Task
}

/** Asks something, and goes on with the answer. */
export function ask<M extends MethodName>(
  method: M,
  message: Draft<RequestOf<M>>,
  { endpoint, isPatient = false, failed = (text) => complain(text), go }: Manner<M>,
): Task {
  return {
    kind: 'ask',
    method,
    message,
    endpoint,
    isPatient,
    go: (outcome) =>
      outcome.kind === 'failed'
        ? failed(outcome.text)
        : // The program reads an answer by its method.
          go(outcome.message as Message<ResponseOf<M>>, outcome.tookUs),
  }
}

/** What has ended, and what it leaves to be printed. */
export type Ended = Extract<Task, { readonly kind: 'end' }>

/** Goes on when another task has ended, however it did. What has no end of its own is not followed. */
export function afterwards(task: Task, next: (ended: Ended) => Task): Task {
  if (task.kind === 'end') return next(task)
  if (task.kind === 'wait') return { ...task, go: () => afterwards(task.go(), next) }
  if (task.kind !== 'ask') return task
  return { ...task, go: (outcome) => afterwards(task.go(outcome), next) }
}

/** Follows a stream. */
export function follow<M extends MethodName>(
  method: M,
  course: {
    readonly message: (next: number) => Draft<RequestOf<M>>
    readonly hear: (message: Message<ResponseOf<M>>) => Heard
    readonly fail: (text: string) => Task
  },
): Task {
  const hear = (message: object) => course.hear(message as Message<ResponseOf<M>>)
  return { kind: 'follow', method, message: course.message, hear, fail: course.fail }
}

/** Prints something and ends well. */
export const done = (out = ''): Task => ({ kind: 'end', code: 0, out })

/** What `etcdctl` ends with. Source: etcd v3.4.23, etcdctl/ctlv3/command/error.go. */
export const EXIT = {
  error: 1,
  badConnection: 2,
  badInput: 3,
  badFeature: 4,
  interrupted: 5,
  badArguments: 128,
} as const

/** Prints an error and ends. */
export const complain = (text: string, code: number = EXIT.error, out = ''): Task => ({
  kind: 'end',
  code,
  out,
  errors: `Error: ${text}\n`,
})

/** What a wrong command line comes to. */
export const refuseArguments = (text: string): Task => complain(text, EXIT.badArguments)

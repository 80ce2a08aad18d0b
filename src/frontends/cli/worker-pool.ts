// The worker pool behind `--jobs`, for the runs of `run` and `fuzz`.
//
// A command defines a `TaskKind` and submits tasks to a `TaskPool`. With one job, the tasks run in
// this process. Otherwise they run in child processes (worker.ts), which live until the pool is
// closed, because a new process needs many runs before V8 has optimized the simulator.

import type { ChildProcess } from 'node:child_process'
import { setImmediate } from 'node:timers/promises'
import { type Issue, SimError } from '../../base/errors.ts'
import { InterruptedError } from '../../base/interruption.ts'
import type { Terminal } from './terminal.ts'

/** Work that can be sent to a worker process. All three type parameters must be plain JSON data. */
export interface TaskKind<Settings, Task, Result> {
  /** Called once in each process, with the settings that all tasks of a pool share. */
  readonly createHandler: (settings: Settings) => TaskHandler<Task, Result>
}

export type TaskHandler<Task, Result> = (task: Task) => Result | Promise<Result>

export interface TaskPool<Task, Result> {
  /**
   * Queues a task. Tasks start in the order in which they were queued.
   * @throws {TaskLostError} if the worker exits, the pool is closed or a signal ends the task.
   * @throws {SimError} if the task's handler throws one.
   */
  run(task: Task): Promise<Result>
  /** Abandons the unfinished tasks and kills the workers. Resolves when they have exited. */
  close(): Promise<void>
}

/**
 * Thrown for a task that ended without a result. The message gives the reason, such as "the worker
 * process was killed by SIGKILL".
 */
export class TaskLostError extends Error {}

/** A message to a worker: first its settings, then one task at a time. */
export type ParentMessage =
  | {
      readonly kind: 'start'
      readonly settings: unknown
      readonly parentPid: number
    }
  | { readonly kind: 'task'; readonly task: unknown }

/** A message from a worker about its current task. */
export type WorkerMessage<Result = unknown> =
  | { readonly kind: 'result'; readonly result: Result }
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'invalid-input'; readonly issues: readonly Issue[] }

/**
 * Opens a pool that runs up to `jobs` tasks at once. The caller must close it.
 * @throws {SimError} if `createHandler` rejects the settings. The settings are checked before any
 *   worker starts.
 */
export function openTaskPool<Settings, Task, Result>(
  { createHandler }: TaskKind<Settings, Task, Result>,
  settings: Settings,
  jobs: number,
  { forkWorker, err, status }: Pick<Terminal, 'forkWorker' | 'err' | 'status'>,
): TaskPool<Task, Result> {
  const handler = createHandler(settings)
  if (jobs === 1 || forkWorker === undefined) return createQueue([createLocalExecutor(handler)])
  const startWorker = (): ChildProcess => {
    const child = forkWorker()
    child.stderr?.setEncoding('utf8').on('data', err)
    send(child, { kind: 'start', settings, parentPid: process.pid })
    return child
  }
  return createQueue(Array.from({ length: jobs }, () => createWorkerExecutor(startWorker, status)))
}

/** A pool that can run only one task at a time. */
type Executor<Task, Result> = TaskPool<Task, Result>

/** Gives each task to the next executor that is idle. */
function createQueue<Task, Result>(
  executors: readonly Executor<Task, Result>[],
): TaskPool<Task, Result> {
  const idle = [...executors]
  const waiting: ((executor: Executor<Task, Result>) => void)[] = []
  let isClosed = false
  return {
    async run(task) {
      const executor =
        idle.pop() ?? (await new Promise<(typeof idle)[number]>((resolve) => waiting.push(resolve)))
      try {
        // Yield to the event loop between tasks, so that signals and a closed stdout are noticed.
        await setImmediate()
        if (isClosed) throw new TaskLostError('the worker pool was closed')
        return await executor.run(task)
      } catch (thrown) {
        throw thrown instanceof InterruptedError ? new TaskLostError('it was interrupted') : thrown
      } finally {
        const next = waiting.shift()
        if (next === undefined) idle.push(executor)
        else next(executor)
      }
    },
    async close() {
      isClosed = true
      await Promise.all(executors.map((executor) => executor.close()))
    },
  }
}

function createLocalExecutor<Task, Result>(
  handler: TaskHandler<Task, Result>,
): Executor<Task, Result> {
  return {
    run: async (task) => handler(task),
    close: async () => undefined,
  }
}

/**
 * Creates an executor that runs its tasks in one worker process. The worker starts with the first
 * task, and is replaced for the next task if it exits.
 */
function createWorkerExecutor<Task, Result>(
  startWorker: () => ChildProcess,
  status: Terminal['status'],
): Executor<Task, Result> {
  let worker: { readonly child: ChildProcess; readonly exited: Promise<void> } | undefined
  let onMessage: (message: WorkerMessage<Result>) => void
  let onExit: (reason: string) => void

  const start = () => {
    const child = startWorker()
    // The cast is safe because the worker is this same program.
    child.on('message', (message) => onMessage(message as WorkerMessage<Result>))
    const exited = waitForExit(child).then((reason) => {
      worker = undefined
      onExit(reason)
    })
    return { child, exited }
  }

  return {
    run: (task) =>
      new Promise((resolve, reject) => {
        onMessage = (message) => {
          if (message.kind === 'result') resolve(message.result)
          else if (message.kind === 'progress') status(message.text)
          else reject(new SimError(message.issues))
        }
        onExit = (reason) => reject(new TaskLostError(`the worker process ${reason}`))
        worker ??= start()
        send(worker.child, { kind: 'task', task })
      }),
    async close() {
      worker?.child.kill('SIGKILL')
      await worker?.exited
    },
  }
}

/**
 * Sends a message and ignores errors. Sending fails only if the worker has exited, which
 * `waitForExit` reports with a better reason.
 */
function send(child: ChildProcess, message: ParentMessage): void {
  if (child.connected) child.send(message, () => undefined)
}

/**
 * Resolves to a description of how the process exited, once all of its messages and output have
 * been received.
 */
function waitForExit(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(`could not be started (${error.message})`))
    child.on('close', (code, signal) =>
      resolve(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
    )
  })
}

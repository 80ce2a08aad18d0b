// The worker pool behind `--jobs`, for the runs of `run` and `fuzz`.
//
// A command defines a `TaskKind` and submits tasks to a `TaskPool`. With one job, the tasks run in
// this process. Otherwise they run in child processes (worker.ts), which live until the pool is
// closed, because a new process needs many runs before V8 has optimized the simulator.
// A process cannot survive the end of its heap, so a task that needs much of it always gets a worker.

import type { ChildProcess } from 'node:child_process'
import { setImmediate } from 'node:timers/promises'
import { type Issue, SimError } from '../../base/errors.ts'
import { InterruptedError, interruptWhen } from '../../base/interruption.ts'
import { describeFullHeap, watchHeap } from './heap.ts'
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
  /** True if a task was lost because its worker ran out of memory. */
  hasExhaustedHeap(): boolean
}

/**
 * Thrown for a task that ended without a result. The message gives the reason, such as "the worker
 * process was killed by SIGKILL".
 */
export class TaskLostError extends Error {}

/** Thrown for a task whose worker has run out of memory. */
class HeapExhaustedError extends TaskLostError {}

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
  if (forkWorker === undefined)
    return createQueue([{ run: async (task) => handler(task), close: async () => undefined }])
  const startWorker = (): ChildProcess => {
    const child = forkWorker()
    send(child, { kind: 'start', settings, parentPid: process.pid })
    return child
  }
  const createWorker = () => createWorkerExecutor<Task, Result>(startWorker, { err, status })
  return createQueue(
    jobs === 1
      ? [createLocalExecutor(handler, createWorker())]
      : Array.from({ length: jobs }, createWorker),
  )
}

/** A pool that can run only one task at a time. */
type Executor<Task, Result> = Pick<TaskPool<Task, Result>, 'run' | 'close'>

/** Gives each task to the next executor that is idle. */
function createQueue<Task, Result>(
  executors: readonly Executor<Task, Result>[],
): TaskPool<Task, Result> {
  const idle = [...executors]
  const waiting: ((executor: Executor<Task, Result>) => void)[] = []
  let isClosed = false
  let hasExhaustedHeap = false
  return {
    hasExhaustedHeap: () => hasExhaustedHeap,
    async run(task) {
      const executor =
        idle.pop() ?? (await new Promise<(typeof idle)[number]>((resolve) => waiting.push(resolve)))
      try {
        // Yield to the event loop between tasks, so that signals and a closed stdout are noticed.
        await setImmediate()
        if (isClosed) throw new TaskLostError('the worker pool was closed')
        return await executor.run(task)
      } catch (thrown) {
        hasExhaustedHeap ||= thrown instanceof HeapExhaustedError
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

/**
 * Creates an executor that runs its tasks in this process, until one crowds the heap. That task
 * starts again in `worker`, which also gets the later ones.
 */
function createLocalExecutor<Task, Result>(
  handler: TaskHandler<Task, Result>,
  worker: Executor<Task, Result>,
): Executor<Task, Result> {
  const isHeapCrowded = watchHeap()
  let hasMoved = false
  return {
    async run(task) {
      if (hasMoved) return worker.run(task)
      const unwatch = interruptWhen(() => (hasMoved = isHeapCrowded()))
      try {
        return await handler(task)
      } catch (thrown) {
        if (!(hasMoved && thrown instanceof InterruptedError)) throw thrown
      } finally {
        unwatch()
      }
      return worker.run(task)
    },
    close: worker.close,
  }
}

/** How V8 begins the dump with which it aborts. The exit status is that of any other abort. */
const V8_OUT_OF_MEMORY = /<--- Last few GCs --->|JavaScript heap out of memory/

/**
 * Creates an executor that runs its tasks in one worker process. The worker starts with the first
 * task, and is replaced for the next task if it exits.
 */
function createWorkerExecutor<Task, Result>(
  startWorker: () => ChildProcess,
  { err, status }: Pick<Terminal, 'err' | 'status'>,
): Executor<Task, Result> {
  let worker: { readonly child: ChildProcess; readonly exited: Promise<void> } | undefined
  let onMessage: (message: WorkerMessage<Result>) => void
  let onExit: (error: TaskLostError) => void

  const start = () => {
    const child = startWorker()
    // The cast is safe because the worker is this same program.
    child.on('message', (message) => onMessage(message as WorkerMessage<Result>))
    let isOutOfMemory = false
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      isOutOfMemory ||= V8_OUT_OF_MEMORY.test(text)
      if (!isOutOfMemory) err(text)
    })
    const exited = waitForExit(child).then((reason) => {
      worker = undefined
      onExit(
        isOutOfMemory
          ? new HeapExhaustedError(`it ${describeFullHeap()}`)
          : new TaskLostError(`the worker process ${reason}`),
      )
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
        onExit = reject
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

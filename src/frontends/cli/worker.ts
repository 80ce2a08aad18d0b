// The entry point of a worker process. worker-pool.ts is the other end of its IPC channel.

import { on } from 'node:events'
import { Worker } from 'node:worker_threads'
import { assert } from '../../base/assert.ts'
import { SimError } from '../../base/errors.ts'
import { tuneV8 } from '../../harness/files/v8-flags.ts'
import { handleCommandError } from './error-handler.ts'
import { RUN_TASKS } from './run/run-task.ts'
import { showRunProgress } from './show-progress.ts'
import { STOP_SIGNALS } from './signals.ts'
import type { ParentMessage, TaskHandler, WorkerMessage } from './worker-pool.ts'

const PARENT_POLL_INTERVAL_MS = 200

/**
 * Kills this process once its parent is gone. A task can block the event loop for hours, so a
 * separate thread polls. Windows does not change `ppid`, but ends a child together with its parent.
 */
function exitWithParent(parentPid: number): void {
  const poll = `setInterval(() => {
    if (process.ppid !== ${parentPid}) process.kill(process.pid, 'SIGKILL')
  }, ${PARENT_POLL_INTERVAL_MS})`
  new Worker(poll, { eval: true, execArgv: [] }).unref()
}

/** Sends a message and ignores errors. Sending fails only if the parent has exited. */
function send(message: WorkerMessage): void {
  process.send?.(message, undefined, undefined, () => undefined)
}

async function serveTasks(): Promise<void> {
  let handler: TaskHandler<never, unknown> | undefined
  for await (const [received] of on(process, 'message')) {
    // The casts are safe because the parent is this same program.
    const message = received as ParentMessage
    if (message.kind === 'start') {
      exitWithParent(message.parentPid)
      handler = RUN_TASKS.createHandler(message.settings as never)
      continue
    }
    assert(handler !== undefined, 'the settings arrive before the first task')
    try {
      send({ kind: 'result', result: await handler(message.task as never) })
    } catch (thrown) {
      if (!(thrown instanceof SimError)) throw thrown
      send({ kind: 'invalid-input', issues: thrown.issues })
    }
  }
}

// Ctrl-C reaches the whole process group. If it ended a worker, the parent could report a crash.
for (const signal of STOP_SIGNALS) process.on(signal, () => undefined)
tuneV8()
showRunProgress({ status: (text) => send({ kind: 'progress', text }) })
serveTasks().catch((thrown) => {
  process.exitCode = handleCommandError(thrown, { err: (text) => process.stderr.write(text) })
  process.disconnect?.()
})

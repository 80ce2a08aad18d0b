// Signal handling. Node runs a handler only when its main thread is idle, and a simulation can keep
// a thread busy for hours. So a command that handles signals runs in a second thread, while the main
// thread only writes its output and waits for signals.
//
// The first signal resolves `ProcessIo.interrupted`. Its time is also put in shared memory, where a
// running simulation sees it (base/interruption.ts). A second signal ends the process, and so
// does a deadline, because code such as a regular expression never looks at the shared memory.

import { once } from 'node:events'
import { type MessagePort, Worker } from 'node:worker_threads'
import { interruptWhen } from '../../base/interruption.ts'
import { describeFullHeap } from './heap.ts'
import type { ProcessIo } from './terminal.ts'

export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** One Ctrl-C can arrive twice, because npm forwards it. Signals this close together count as one. */
const ECHO_MS = 300
/** How long simulations go on after a signal. Saving a failure needs a few short ones. */
const GRACE_MS = 1300
const REMINDER_MS = 2000
/** How long a command may take to report, once its simulations should have ended. */
const FINISH_MS = 5000
/** How long a thread may take to end. One that is blocked in a system call never does. */
const TERMINATE_MS = 1000

/** What only the main thread can find out. */
type ProcessFacts = Pick<ProcessIo, 'name' | 'isTerminal' | 'isErrTerminal' | 'columns'>

interface ThreadData {
  readonly facts: ProcessFacts
  /** One shared number: `Date.now()` at the first signal, or 0. */
  readonly signalledAt: BigInt64Array
}

type ThreadMessage =
  | { readonly kind: 'stdout' | 'stderr'; readonly text: string | Uint8Array }
  | {
      readonly kind: 'listen'
      readonly others: readonly NodeJS.Signals[]
      readonly graceMs: number
    }

/** Resolves on the first signal, and ends the process on the second. Only for the main thread. */
export function waitForSignal(others: readonly NodeJS.Signals[] = []): Promise<void> {
  const signals = [...STOP_SIGNALS, ...others]
  return new Promise((resolve) => {
    const onSignal = (): void => {
      resolve()
      setTimeout(() => {
        for (const signal of signals) process.off(signal, onSignal)
      }, ECHO_MS).unref()
    }
    for (const signal of signals) process.on(signal, onSignal)
  })
}

/** Runs `entry` in a thread, with the arguments of this process, and returns its exit code. */
export async function runInThread(entry: URL, io: ProcessFacts): Promise<number> {
  const { name, isTerminal, isErrTerminal, columns } = io
  const workerData: ThreadData = {
    facts: { name, isTerminal, isErrTerminal, columns },
    signalledAt: new BigInt64Array(new SharedArrayBuffer(8)),
  }
  const argv = process.argv.slice(2)
  const thread = new Worker(entry, { argv, workerData })
  let hasExited = false
  const abandon = (): void => {
    // The process may still be writing to a slow reader.
    if (hasExited) return
    process.stderr.write(
      'Interrupted. The command did not stop in time, so its output is incomplete.\n',
    )
    void thread.terminate()
    setTimeout(() => hasExited || process.kill(process.pid, 'SIGKILL'), TERMINATE_MS).unref()
  }
  const interrupt = (graceMs: number): void => {
    if (graceMs < Infinity) setTimeout(abandon, graceMs + FINISH_MS).unref()
    Atomics.store(workerData.signalledAt, 0, BigInt(Date.now()))
    thread.postMessage('interrupt')
    const reminder = 'Still finishing. Press Ctrl-C again to quit at once.\n'
    setTimeout(() => process.stderr.write(reminder), REMINDER_MS).unref()
  }
  thread.on('message', (message: ThreadMessage) => {
    if (message.kind === 'listen')
      void waitForSignal(message.others).then(() => interrupt(message.graceMs))
    else process[message.kind].write(message.text)
  })
  const [code] = await once(thread, 'exit').catch((thrown) => {
    if (thrown?.code !== 'ERR_WORKER_OUT_OF_MEMORY') throw thrown
    process.stderr.write(`\`${[name, ...argv].join(' ')}\` ${describeFullHeap()}.\n`)
    return [3]
  })
  hasExited = true
  return code
}

/** The other end of `runInThread`. */
export function connectToMainThread(
  port: MessagePort,
  { facts, signalledAt }: ThreadData,
): Omit<ProcessIo, 'env'> {
  const send = (message: ThreadMessage): void => port.postMessage(message)
  // A thread's own streams would hold text back until the thread is idle, also that of a `--module`.
  for (const kind of ['stdout', 'stderr'] as const)
    process[kind].write = (text) => {
      send({ kind, text })
      return true
    }
  let interrupted: Promise<void> | undefined
  return {
    ...facts,
    out: (text) => send({ kind: 'stdout', text }),
    err: (text) => send({ kind: 'stderr', text }),
    interrupted({ others = [], graceMs = GRACE_MS } = {}) {
      interrupted ??= new Promise((resolve) => {
        send({ kind: 'listen', others, graceMs })
        port.once('message', () => resolve()).unref()
        interruptWhen(() => {
          const at = Number(Atomics.load(signalledAt, 0))
          if (at === 0) return false
          resolve()
          return Date.now() - at >= graceMs
        })
      })
      return interrupted
    },
  }
}

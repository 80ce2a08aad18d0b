// Child processes, UDP and worker threads would leave the simulation. Each fails the test, unless
// `WorldOptions.ignore` lists it, in which case it has no effect.

import childProcess, { type ChildProcess } from 'node:child_process'
import dgram from 'node:dgram'
import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import workerThreads, { type WorkerOptions } from 'node:worker_threads'
import { type AppProcess, currentSandbox, type Ignorable } from '../runtime/process.ts'
import { type Callback, createSystemError, mainGlobal, replace, shim } from './shim.ts'

const RUN_IT = 'Run the other program with world.start(), or replace it in the test.'

export function shimEscapes(): void {
  shimChildProcesses()
  shimUdp()
  shimWorkers()
}

function requireIgnored(process: AppProcess, kind: Ignorable, attempt: string, hint: string): void {
  if (!process.runtime.ignored.includes(kind))
    process.forbid(attempt, `${hint} To do without it, pass ignore: ['${kind}'].`)
}

/** An ignored child process fails as if its program were not installed. */
function shimChildProcesses(): void {
  const notFound = (process: AppProcess, syscall: string, path: string): Error => {
    requireIgnored(process, 'child-processes', 'spawn a process', RUN_IT)
    return createSystemError('ENOENT', syscall, path, { path })
  }
  shim(
    childProcess.ChildProcess.prototype,
    'spawn',
    ({ process, self }, { file }: { readonly file: string }) =>
      failToSpawn(self, notFound(process, 'spawn', file)),
  )
  shim(childProcess, 'spawnSync', ({ process }, file: string) => {
    const error = notFound(process, 'spawnSync', file)
    return { error, status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null }
  })
  for (const name of ['execSync', 'execFileSync']) {
    shim(childProcess, name, ({ process }, command: string) => {
      throw notFound(process, 'spawnSync', command)
    })
  }
}

function failToSpawn(child: ChildProcess, error: NodeJS.ErrnoException): void {
  const stdio = [new PassThrough(), new PassThrough().end(), new PassThrough().end()]
  const [stdin, stdout, stderr] = stdio
  // Without a handle, `kill` signals nothing.
  Object.assign(child, { _handle: null, exitCode: error.errno, stdio, stdin, stdout, stderr })
  process.nextTick(() => {
    child.emit('error', error)
    child.emit('close', error.errno, null)
  })
}

/** An ignored UDP socket is never bound. It drops what it sends, and receives nothing. */
function shimUdp(): void {
  const events = { bind: 'listening', connect: 'connect', send: undefined }
  for (const [name, event] of Object.entries(events)) {
    shim(dgram.Socket.prototype, name, ({ process, self }, ...args: unknown[]) => {
      requireIgnored(process, 'udp', 'use UDP', 'Turn it off in tests.')
      const callback = args.findLast((arg): arg is Callback => typeof arg === 'function')
      queueMicrotask(() => {
        if (event !== undefined) self.emit(event)
        callback?.call(self, ...(event === undefined ? [null, 0] : []))
      })
      return name === 'bind' ? self : undefined
    })
  }
  shim(dgram.Socket.prototype, 'address', () => ({ address: '0.0.0.0', family: 'IPv4', port: 0 }))
  for (const name of ['disconnect', 'setBroadcast', 'setTTL', 'setSendBufferSize'])
    shim(dgram.Socket.prototype, name, () => undefined)
}

function shimWorkers(): void {
  replace(
    workerThreads,
    'Worker',
    (real) =>
      new Proxy(real as typeof workerThreads.Worker, {
        construct(target, args: [unknown, WorkerOptions?], newTarget) {
          const process = currentSandbox()
          if (process === undefined) return Reflect.construct(target, args, newTarget)
          const attempt = 'start a worker thread'
          // The package thread-stream, which runs pino's transports, passes this buffer.
          if (args[1]?.workerData?.stateBuf === undefined) process.forbid(attempt, RUN_IT)
          requireIgnored(process, 'log-transports', attempt, 'Log to standard output instead.')
          return new TransportWorker()
        },
      }),
  )
}

/** Replaces the worker of a thread-stream, and sends the stream's lines to standard output. */
class TransportWorker extends EventEmitter {
  /** The stream assigns itself to its worker when it is constructed. */
  set stream(reference: { deref(): EventEmitter }) {
    const stream = reference.deref()
    const emitSoon = (...events: string[]) =>
      queueMicrotask(() => {
        for (const event of events) stream.emit(event)
      })
    Object.assign(stream, {
      write: (text: string) => mainGlobal.process.stdout.write(text),
      flush: (done?: Callback) => queueMicrotask(() => done?.()),
      flushSync: () => undefined,
      end: () => emitSoon('finish', 'close'),
    })
    // At exit, pino blocks for a while unless the stream is closed.
    Object.defineProperty(stream, 'closed', { value: true })
    emitSoon('ready')
  }

  postMessage(): void {}
  ref(): void {}
  unref(): void {}
}

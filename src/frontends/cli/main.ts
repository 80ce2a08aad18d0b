#!/usr/bin/env node
import { fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import { parentPort, workerData } from 'node:worker_threads'
import { describeLaunch } from '../../harness/files/launch.ts'
import { tuneV8 } from '../../harness/files/v8-flags.ts'
import { runCommandLine } from './command-line.ts'
import { detectProgramName } from './program-name.ts'
import { connectToMainThread, runInThread, waitForSignal } from './signals.ts'
import type { ProcessIo } from './terminal.ts'
import { createTtyKeyboard } from './walk/keyboard.ts'

/** The commands that report their results after a signal (signals.ts). The others just exit. */
const THREADED_COMMANDS = ['run', 'fuzz', 'exec', 'serve']

const args = process.argv.slice(2)
/** `.ts` in the sources, and `.js` in a bundle. */
const extension = extname(import.meta.url)
const io = parentPort === null ? openProcessIo() : connectToMainThread(parentPort, workerData)

// tsx cannot load the sources in a thread, so there a signal waits for the current run.
if (parentPort === null && extension !== '.ts' && THREADED_COMMANDS.includes(args[0] ?? '')) {
  process.exitCode = await runInThread(new URL(import.meta.url), io)
} else {
  tuneV8()
  const workerUrl = new URL(`worker${extension}`, import.meta.url)
  // The code of a user's module can call process.exit, which must not look like a pass.
  const failEarlyExit = (code: number): void => {
    if (code !== 0) return
    io.err(
      'The process was ended before the command had finished, as by process.exit in a module.\n',
    )
    process.exitCode = 2
  }
  process.once('exit', failEarlyExit)
  process.exitCode = await runCommandLine(
    args,
    Object.assign(io, {
      env: process.env,
      cores: availableParallelism(),
      forkWorker: () => fork(workerUrl, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }),
    }),
  )
  process.off('exit', failEarlyExit)
}

function openProcessIo(): Omit<ProcessIo, 'env'> {
  tolerateLostOutput()
  const { stdin, stdout, stderr, env } = process
  const isInteractive = stdin.isTTY === true && stdout.isTTY === true && env.TERM !== 'dumb'
  return {
    name: detectProgramName(describeLaunch(), process.argv[1] ?? ''),
    out: (text) => stdout.write(text),
    err: (text) => stderr.write(text),
    isTerminal: stdout.isTTY === true,
    isErrTerminal: stderr.isTTY === true,
    get columns() {
      return stdout.columns
    },
    get rows() {
      return stdout.rows
    },
    keyboard: isInteractive ? createTtyKeyboard(stdin, stdout) : undefined,
    interrupted: (options) => waitForSignal(options?.others),
  }
}

/** A command runs to its end even if its output is lost, so that its exit code and its files are right. */
function tolerateLostOutput(): void {
  let hasLostOutput = false
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // EPIPE means that the reader closed the pipe, as in `etcdsim | head`. That is not an error.
      if (error.code === 'EPIPE' || hasLostOutput) return
      hasLostOutput = true
      if (stream === process.stdout)
        process.stderr.write(
          `Cannot write to standard output: ${error.message}. [CLI_CANNOT_WRITE]\n`,
        )
      process.on('exit', () => {
        process.exitCode = 2
      })
    })
  }
}

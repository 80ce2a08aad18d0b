#!/usr/bin/env node
import { fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import { runCommandLine } from './command-line.ts'
import { detectProgramName } from './program-name.ts'
import { tuneV8 } from './v8-flags.ts'
import { createTtyKeyboard } from './walk/keyboard.ts'

// A command runs to its end even if its output is lost, so that its exit code and its files are right.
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

tuneV8()

// The worker is next to this file: worker.ts in the sources, and worker.js in a bundle.
const workerUrl = new URL(`worker${extname(import.meta.url)}`, import.meta.url)
const { stdin, stdout } = process
const isInteractive = stdin.isTTY === true && stdout.isTTY === true && process.env.TERM !== 'dumb'

process.exitCode = await runCommandLine(process.argv.slice(2), {
  name: detectProgramName(process.env, process.argv[1] ?? '', process.cwd()),
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  env: process.env,
  isTerminal: process.stdout.isTTY === true,
  isErrTerminal: process.stderr.isTTY === true,
  get columns() {
    return stdout.columns
  },
  get rows() {
    return stdout.rows
  },
  keyboard: isInteractive ? createTtyKeyboard(stdin, stdout) : undefined,
  interrupted: (others = []) =>
    new Promise((resolve) => {
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', ...others])
        process.once(signal, () => resolve())
    }),
  cores: availableParallelism(),
  forkWorker: () => fork(workerUrl, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }),
})

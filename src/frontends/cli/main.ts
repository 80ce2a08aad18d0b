#!/usr/bin/env node
import { fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import { runCommandLine } from './command-line.ts'
import { detectProgramName } from './program-name.ts'
import { tuneV8 } from './v8-flags.ts'
import { createTtyKeyboard } from './walk/keyboard.ts'

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // EPIPE means that the reader closed the pipe, as in `etcdsim | head`. That is not an error.
  if (error.code === 'EPIPE') process.exit(0)
  process.stderr.write(`Cannot write to standard output: ${error.message}. [CLI_CANNOT_WRITE]\n`)
  process.exit(2)
})
// If stderr fails, there is nowhere left to report the error.
process.stderr.on('error', () => process.exit(2))

tuneV8()

// The worker is next to this file: worker.ts in the sources, and worker.js in a bundle.
const workerUrl = new URL(`worker${extname(import.meta.url)}`, import.meta.url)
const { stdin, stdout } = process
const isInteractive = stdin.isTTY === true && stdout.isTTY === true && process.env.TERM !== 'dumb'

process.exitCode = await runCommandLine(process.argv.slice(2), {
  name: detectProgramName(process.env, process.argv[1] ?? '', process.cwd()),
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  input: stdin.isTTY === true ? undefined : stdin,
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
  interrupted: () =>
    new Promise((resolve) => {
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => resolve())
    }),
  cores: availableParallelism(),
  forkWorker: () => fork(workerUrl, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }),
})

// Runs the command of `etcdsim exec`, and ends every process that it has started.

import { spawn, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { throwIssue } from '../../base/errors.ts'

export interface ProcessOptions {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly timeoutMs: number
  /** Aborting this signal kills the command and its descendants. */
  readonly signal: AbortSignal
}

export interface ProcessEnd {
  /** The exit status, the name of the fatal signal, or `timeout`. */
  readonly status: number | NodeJS.Signals | 'timeout'
  /** The last part of the interleaved standard output and standard error. */
  readonly output: string
}

const MAX_OUTPUT_LENGTH = 64 * 1024
/** The longest delay that `setTimeout` accepts. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1
/**
 * How long to wait for the rest of the output if a descendant that `killTree` missed keeps a pipe
 * open.
 */
const OUTPUT_TIMEOUT_MS = 2000
/** Descendants inherit this variable, which identifies them even after they leave the process group. */
const MARKER_VARIABLE = 'ETCDSIM_RUN_ID'

/**
 * The signals other than SIGINT, SIGTERM and SIGHUP that would terminate etcdsim before it has
 * killed its commands. Omits the signals that indicate a crash, and SIGPROF, which V8's profiler
 * uses.
 */
export const OTHER_FATAL_SIGNALS: readonly NodeJS.Signals[] = [
  'SIGQUIT',
  'SIGABRT',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGXCPU',
  'SIGIO',
  'SIGPWR',
  'SIGSTKFLT',
]

/** The properties of a command's process by which its descendants are found after it has exited. */
interface Ancestor {
  /** The process ID, which is also the ID of the process group and of the session. */
  readonly pid: number
  readonly startTime: number
  /** The `MARKER_VARIABLE` entry in the command's environment. */
  readonly marker: string
  /** The sockets that are its standard output and standard error, as /proc names them. */
  readonly outputs: readonly string[]
}

/** The position of each field in /proc/PID/stat, from 1. See proc_pid_stat(5). */
const STAT_FIELDS = { session: 6, startTime: 22 }

const IS_WINDOWS = process.platform === 'win32'

/**
 * Runs a program without a shell or input. When it ends for any reason, its descendants are killed.
 * @throws {SimError} EXEC_CANNOT_START.
 */
export async function runProcessTree(
  [program = '', ...args]: readonly string[],
  { env, timeoutMs, signal }: ProcessOptions,
): Promise<ProcessEnd> {
  const id = randomUUID()
  const watchdog = IS_WINDOWS ? undefined : startWatchdog()
  const child = spawn(program, args, {
    env: { ...env, [MARKER_VARIABLE]: id },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: !IS_WINDOWS,
  })
  const { pid } = child
  if (pid === undefined) {
    watchdog?.kill('SIGKILL')
    const [error] = await once(child, 'error')
    return throwIssue({
      code: 'EXEC_CANNOT_START',
      message: `Cannot start "${program}": ${error.code}.`,
      hint:
        error.code === 'EACCES'
          ? 'Make the file executable, or put its interpreter first, as in `-- python3 FILE`.'
          : "Name a program on the PATH. For shell syntax, use `-- sh -c 'COMMAND'`.",
    })
  }
  watchdog?.stdin.on('error', () => undefined).write(`${pid}\n`)
  const ancestor = {
    pid,
    startTime: readStat(pid, 'startTime'),
    marker: `${MARKER_VARIABLE}=${id}`,
    outputs: listOutputSockets(pid),
  }
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-MAX_OUTPUT_LENGTH)
    })
  }
  const kill = (): void => killTree(ancestor)
  let hasTimedOut = false
  const timer = setTimeout(
    () => {
      hasTimedOut = true
      kill()
    },
    Math.min(timeoutMs, MAX_TIMEOUT_MS),
  )
  signal.addEventListener('abort', kill)
  if (signal.aborted) kill()
  const closed = once(child, 'close')
  const [code, fatalSignal] = await once(child, 'exit')
  clearTimeout(timer)
  signal.removeEventListener('abort', kill)
  kill()
  watchdog?.kill('SIGKILL')
  await Promise.race([closed, sleep(OUTPUT_TIMEOUT_MS, undefined, { ref: false })])
  child.stdout.destroy()
  child.stderr.destroy()
  return { status: hasTimedOut ? 'timeout' : (code ?? fatalSignal), output }
}

/**
 * Starts a process that reads the ID of a process group, and kills the group when its input ends,
 * which happens if this process dies.
 */
function startWatchdog() {
  return spawn('/bin/sh', ['-c', 'read group && { read rest; kill -9 -$group; }'], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  }).on('error', () => undefined)
}

function killTree(ancestor: Ancestor): void {
  const { pid } = ancestor
  if (IS_WINDOWS) {
    spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'])
    return
  }
  const killed = new Set<number>()
  // Repeat until no new descendant is found, because a process can fork just before it is killed.
  for (let found = [-pid]; found.length > 0; ) {
    for (const target of found) {
      killed.add(target)
      attempt(() => process.kill(target, 'SIGKILL'))
    }
    found = listDescendants(ancestor).filter((one) => !killed.has(one))
  }
}

/**
 * Returns the processes that have inherited a command's session, marker variable or output sockets.
 * Returns an empty list on systems without /proc.
 */
function listDescendants({
  pid: session,
  startTime,
  marker,
  outputs,
}: Ancestor): readonly number[] {
  return (attempt(() => readdirSync('/proc')) ?? [])
    .map(Number)
    .filter((pid) => pid > 0 && readStat(pid, 'startTime') >= startTime)
    .filter(
      (pid) =>
        readStat(pid, 'session') === session ||
        attempt(() => readFileSync(`/proc/${pid}/environ`).includes(marker)) ||
        listOutputSockets(pid).some((socket) => outputs.includes(socket)),
    )
}

/** Only sockets identify a command, because any process can open a file such as /dev/null. */
const listOutputSockets = (pid: number): readonly string[] =>
  [1, 2]
    .map((descriptor) => attempt(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`)) ?? '')
    .filter((target) => target.startsWith('socket:'))

/** Returns NaN if the process has ended. Its name, in field 2, can contain any character. */
function readStat(pid: number, field: keyof typeof STAT_FIELDS): number {
  const stat = attempt(() => readFileSync(`/proc/${pid}/stat`, 'latin1')) ?? ''
  return Number(stat.slice(stat.lastIndexOf(') ')).split(' ')[STAT_FIELDS[field] - 2])
}

/** Returns undefined if a call fails, as it does for a process that has exited or is another user's. */
function attempt<T>(call: () => T): T | undefined {
  try {
    return call()
  } catch {
    return undefined
  }
}

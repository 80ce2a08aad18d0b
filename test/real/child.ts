import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** `setpriv` arguments that kill the child when the test process exits, even if a test fails. */
const KILL_WITH_PARENT = ['--pdeathsig', 'KILL'] as const

/** How long a process may take to exit after a signal. */
const STOP_TIMEOUT_MS = 30_000

/** The exit status and complete output of a process. */
export interface ProcessResult {
  readonly code: number | null
  /** The signal that killed the process, if any. */
  readonly signal: NodeJS.Signals | null
  readonly out: string
  readonly err: string
}

export interface ChildOptions {
  readonly env?: NodeJS.ProcessEnv
  readonly cwd?: string
  /** The text for standard input, or `open` to keep it open for `write`. Default: no input. */
  readonly stdin?: string | 'open'
}

/** A child process with its output so far. */
export class Child {
  out = ''
  err = ''
  readonly ended: Promise<ProcessResult>
  private readonly child: ChildProcess
  private hasExited = false
  private readonly waiting = new Set<() => void>()

  constructor(
    command: readonly [program: string, ...args: string[]],
    { env = {}, cwd, stdin }: ChildOptions = {},
  ) {
    const [program, ...args] = command
    const options = cwd === undefined ? {} : { cwd }
    this.child = spawn('setpriv', [...KILL_WITH_PARENT, program, ...args], {
      ...options,
      env: { PATH: process.env.PATH, HOME: process.env.HOME, ...env },
      stdio: [stdin === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    })
    // Ignore EPIPE: the process may exit without reading all of its input.
    this.child.stdin?.on('error', () => {})
    if (stdin !== undefined && stdin !== 'open') this.child.stdin?.end(stdin)
    this.child.stdout
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.handleOutput('out', text))
    this.child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.handleOutput('err', text))
    this.ended = new Promise((resolve, reject) => {
      this.child.on('error', reject)
      this.child.on('close', (code, signal) => {
        this.hasExited = true
        resolve({ code, signal, out: this.out, err: this.err })
        for (const check of this.waiting) check()
      })
    })
  }

  get pid(): number {
    return this.child.pid ?? 0
  }

  /** The CPU time used so far, in seconds. Linux reports it in hundredths of a second. */
  get cpuSeconds(): number {
    const [, numbers = ''] = readFileSync(`/proc/${this.pid}/stat`, 'utf8').split(') ')
    const [user, system] = numbers.split(' ').slice(11, 13)
    return (Number(user) + Number(system)) / 100
  }

  /**
   * Resolves once the output contains the text.
   *
   * @param from - The offset to search from.
   * @throws {Error} if the process exits first.
   */
  waitForOutput(text: string, stream: 'out' | 'err' = 'out', from = 0): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const isPrinted = this[stream].includes(text, from)
        if (!isPrinted && !this.hasExited) return
        this.waiting.delete(check)
        if (isPrinted) resolve()
        else
          reject(new Error(`The process exited without printing ${text}:\n${this.out}${this.err}`))
      }
      this.waiting.add(check)
      check()
    })
  }

  /** Writes to standard input. */
  write(text: string): void {
    this.child.stdin?.write(text)
  }

  /** Sends a signal. Does nothing if the process has exited. */
  kill(signal: NodeJS.Signals): void {
    this.child.kill(signal)
  }

  /**
   * Sends a signal and waits for the process to exit.
   * @throws {Error} if it does not exit in time. It is killed then.
   */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<ProcessResult> {
    this.kill(signal)
    let isStuck = false
    const timer = setTimeout(() => {
      isStuck = true
      this.kill('SIGKILL')
    }, STOP_TIMEOUT_MS)
    const result = await this.ended.finally(() => clearTimeout(timer))
    if (!isStuck) return result
    const command = this.child.spawnargs.slice(1 + KILL_WITH_PARENT.length).join(' ')
    throw new Error(
      `${command} did not exit after ${signal} and was killed:\n${result.err.slice(-2000)}`,
    )
  }

  private handleOutput(stream: 'out' | 'err', text: string): void {
    this[stream] += text
    for (const check of this.waiting) check()
  }
}

/** Runs a program to completion. */
export function run(
  command: readonly [program: string, ...args: string[]],
  options?: ChildOptions,
): Promise<ProcessResult> {
  return new Child(command, options).ended
}

/** Returns a process's resident set size in megabytes. */
export function residentMb(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024)
}

import { CommandError } from '../rejected.ts'

const LEVELS = ['DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'NONE'] as const

export type OutputLevel = (typeof LEVELS)[number]

/**
 * Buffers the output of commands and the logs of nodes. The log level persists across directives.
 * At `NONE`, command output is discarded too.
 *
 * Source: etcd-io/raft, rafttest/interaction_env_logger.go, RedirectLogger.
 */
export class Output {
  #text = ''
  #level: OutputLevel = 'DEBUG'

  get isQuiet(): boolean {
    return this.#level === 'NONE'
  }

  get text(): string {
    return this.#text
  }

  clear(): void {
    this.#text = ''
  }

  write(text: string): void {
    if (!this.isQuiet) this.#text += text
  }

  /** Writes a log line if its level is enabled. */
  log(level: OutputLevel, text: string): void {
    if (LEVELS.indexOf(level) >= LEVELS.indexOf(this.#level)) this.write(`${level} ${text}\n`)
  }

  /** Sets the log level. The name is case-insensitive. @throws {CommandError} if it is unknown. */
  setLevel(name: string): void {
    const level = LEVELS.find((known) => known === name.toUpperCase())
    if (level === undefined) {
      throw new CommandError(`log levels must be either of [${LEVELS.join(' ')}]`)
    }
    this.#level = level
  }

  /** Calls `run`, then restores the log level. */
  keepingLevel(run: () => void): void {
    const level = this.#level
    try {
      run()
    } finally {
      this.#level = level
    }
  }

  /** Indents the output of `run` by two spaces and ends it with a newline. */
  indented(run: () => void): void {
    const before = this.#text
    this.#text = ''
    try {
      run()
    } finally {
      const lines = this.#text.split('\n')
      if (lines.at(-1) === '') lines.pop()
      this.#text = before + lines.map((line) => `  ${line}\n`).join('')
    }
  }
}

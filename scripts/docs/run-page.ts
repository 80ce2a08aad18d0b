// Follows a page of the documentation as a reader would. Every code block must be one of these:
//
// - `sh`: commands that must succeed.
// - `console`: commands after `$ `, each followed by lines that its output must contain, in order.
//   `...` stands for any text. A command that must fail ends with the comment `# exits with 1`.
//   A command that ends with `# keeps running` is left running once it has printed its lines. A later
//   line `^C` interrupts it, and is checked like a command: by the exit code and the lines below it.
// - `diff`: a change of the file named in its first line.
// - any other language: the content of the file named in its first line, in a comment.

import { type ChildProcess, spawn } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** A reader works locally, where `--update` is allowed, and in a shell that no npm script has started. */
const READER_ENV = { CI: undefined, GITHUB_ACTIONS: undefined, INIT_CWD: undefined }

const CODE_BLOCK = /^```(\w*)\n([\s\S]*?)^```$/gm
const FENCE = /^[ >]*(?:```|~~~)/m
const PROMPT = /^(?:\$ |(?=\^C))/m
const FILE_NAME = /^\s*(?:#|\/\/) ([\w./-]+\.\w+)\n/

/** Only a command that hangs reaches this limit, however slow the machine is. */
const COMMAND_TIMEOUT_MS = 600_000
const POLL_INTERVAL_MS = 20

/** These are for a checkout. `.ci/run` and the package test have run them before any page. */
const CHECKOUT_COMMAND = /^npm ci && npm (?:start|test)(?: +#.*)?$/

/**
 * @param page - The name of the page, for errors.
 * @param folder - The reader's project.
 * @throws {Error} at the first block that does not do what the page says.
 */
export async function runPage(markdown: string, page: string, folder: string): Promise<void> {
  const prose = markdown.replace(CODE_BLOCK, (block) => block.replace(/./g, ''))
  const skipped = FENCE.exec(prose)
  if (skipped !== null) {
    throw new Error(
      `${page}:${lineAt(prose, skipped.index)}: The code block would not run. Start it at the margin, with three backticks and only a language.`,
    )
  }
  const terminals = new Terminals(folder)
  for (const { 1: language = '', 2: text = '', index } of markdown.matchAll(CODE_BLOCK)) {
    try {
      await runBlock(language, text, terminals)
    } catch (cause) {
      terminals.running?.kill()
      const line = lineAt(markdown, index)
      throw new Error(`${page}:${line}: ${cause instanceof Error ? cause.message : cause}`)
    }
  }
  if (terminals.running !== undefined) {
    terminals.running.kill()
    throw new Error(`${page}: A command is still running at the end. Stop it with ^C.`)
  }
}

const lineAt = (text: string, index: number): number => text.slice(0, index).split('\n').length

async function runBlock(language: string, text: string, terminals: Terminals): Promise<void> {
  if (language === 'sh') {
    const commands = text.trim().split('\n')
    for (const command of commands) {
      if (!CHECKOUT_COMMAND.test(command)) await terminals.enter(command, [])
    }
  } else if (language === 'console') {
    if (text.search(PROMPT) !== 0) throw new Error('The output does not follow a command.')
    for (const session of text.split(PROMPT).filter((part) => part !== '')) {
      const [command = '', ...expected] = session.split('\n')
      await terminals.enter(command, expected)
    }
  } else {
    writeBlock(language, text, terminals.folder)
  }
}

function writeBlock(language: string, text: string, folder: string): void {
  const [comment, name] = FILE_NAME.exec(text) ?? []
  if (comment === undefined || name === undefined) {
    throw new Error('The code block is neither a command nor a named file.')
  }
  const file = join(folder, name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(
    file,
    language === 'diff' ? applyDiff(readFileSync(file, 'utf8'), text.slice(comment.length)) : text,
  )
}

/**
 * Writes every version of a page's TypeScript files, so that one call of the compiler checks them
 * all. A block that changes a file starts a new copy of the files, in a folder named after its line.
 */
export function writeTypeScriptFiles(markdown: string, folder: string): void {
  let version = join(folder, 'first')
  for (const { 1: language = '', 2: text = '', index } of markdown.matchAll(CODE_BLOCK)) {
    const name = FILE_NAME.exec(text)?.[1] ?? ''
    if (!/\.[cm]?ts$/.test(name)) continue
    if (existsSync(join(version, name))) {
      const next = join(folder, `line-${lineAt(markdown, index)}`)
      cpSync(version, next, { recursive: true })
      version = next
    }
    writeBlock(language, text, version)
  }
}

/** Applies one hunk, whose lines start with a space, `-` or `+`. */
function applyDiff(content: string, diff: string): string {
  const side = (other: string): string =>
    diff
      .split('\n')
      .filter((line) => !line.startsWith(other))
      .map((line) => line.slice(1))
      .join('\n')
  if (!content.includes(side('+'))) throw new Error('The diff does not apply.')
  return content.replace(side('+'), () => side('-'))
}

/** The reader's terminals: one for ordinary commands, and one for a command that keeps running. */
class Terminals {
  readonly folder: string
  running: Command | undefined

  constructor(folder: string) {
    this.folder = folder
  }

  /** Enters a command or `^C`, and checks what follows. */
  async enter(line: string, expected: readonly string[]): Promise<void> {
    const text = line.replace(/ +#.*/, '')
    const code = Number(/ # exits with (\d)$/.exec(line)?.[1] ?? 0)
    if (text === '^C') {
      if (this.running === undefined) throw new Error('No command is running.')
      this.running.interrupt()
      await this.running.expectExit(code, expected)
      this.running = undefined
    } else if (line.endsWith(' # keeps running')) {
      if (this.running !== undefined) throw new Error('Another command is still running.')
      if (findMissingLine(expected, '') === undefined)
        throw new Error('Show the output by which the reader knows that the command is ready.')
      // A shell or npx in between would receive the signal, and report an exit code of its own.
      this.running = new Command(`exec ${text.replace(/^npx /, 'node_modules/.bin/')}`, this.folder)
      await this.running.waitForOutput(expected)
    } else {
      await new Command(text, this.folder).expectExit(code, expected)
    }
  }
}

/** A shell command that has been started. */
class Command {
  private readonly text: string
  private readonly child: ChildProcess
  private output = ''
  /** The exit code or the signal, once the command has ended. */
  private status: number | string | null = null

  constructor(text: string, cwd: string) {
    this.text = text
    this.child = spawn('sh', ['-c', `exec 2>&1; ${text}`], {
      cwd,
      env: { ...process.env, ...READER_ENV, NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    this.child.stdout?.setEncoding('utf8').on('data', (chunk: string) => {
      this.output += chunk
    })
    this.child.on('close', (code, signal) => {
      this.status = code ?? signal
    })
  }

  async waitForOutput(expected: readonly string[]): Promise<void> {
    await this.waitUntil(
      () => this.status !== null || findMissingLine(expected, this.output) === undefined,
    )
    this.expectOutput(expected)
  }

  async expectExit(code: number, expected: readonly string[]): Promise<void> {
    await this.waitUntil(() => this.status !== null)
    if (this.status !== code) this.fail(`exited with ${this.status}`)
    this.expectOutput(expected)
  }

  interrupt(): void {
    if (!this.child.kill('SIGINT')) this.fail('did not keep running')
  }

  kill(): void {
    this.child.kill('SIGKILL')
    this.child.stdout?.destroy()
  }

  private expectOutput(expected: readonly string[]): void {
    const missing = findMissingLine(expected, this.output)
    if (missing !== undefined) this.fail(`did not print\n${missing}\nbut`)
  }

  private async waitUntil(isDone: () => boolean): Promise<void> {
    const deadline = Date.now() + COMMAND_TIMEOUT_MS
    while (!isDone()) {
      if (Date.now() > deadline) this.fail('timed out')
      await sleep(POLL_INTERVAL_MS)
    }
  }

  private fail(problem: string): never {
    this.kill()
    throw new Error(`${this.text} ${problem}:\n${this.output}`)
  }
}

function findMissingLine(expected: readonly string[], output: string): string | undefined {
  const lines = output.split('\n').map((line) => line.trim())
  let next = 0
  return expected
    .map((line) => line.trim())
    .filter((line) => line !== '' && line !== '...')
    .find((line) => {
      const parts = line.split('...').map((part) => part.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'))
      const pattern = new RegExp(`^${parts.join('.*')}$`)
      next = lines.findIndex((actual, position) => position >= next && pattern.test(actual)) + 1
      return next === 0
    })
}

// Follows a page of the documentation as a reader would. Every code block must be one of these:
//
// - `sh`: commands that must succeed.
// - `console`: commands after `$ `, each followed by lines that its output must contain, in order.
//   `...` stands for any text. A command that must fail ends with the comment `# exits with 1`.
// - `diff`: a change of the file named in its first line.
// - any other language: the content of the file named in its first line, in a comment.

import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const CODE_BLOCK = /^```(\w*)\n([\s\S]*?)^```$/gm
const FENCE = /^[ >]*(?:```|~~~)/m
const FILE_NAME = /^\s*(?:#|\/\/) ([\w./-]+\.\w+)\n/

/** These are for a checkout. `.ci/run` and the package test have run them before any page. */
const CHECKOUT_COMMAND = /^npm (?:ci && npm (?:start|test)|pack)(?: +#.*)?$/

/**
 * @param page - The name of the page, for errors.
 * @param folder - The reader's project.
 * @throws {Error} at the first block that does not do what the page says.
 */
export function runPage(markdown: string, page: string, folder: string): void {
  const prose = markdown.replace(CODE_BLOCK, (block) => block.replace(/./g, ''))
  const skipped = FENCE.exec(prose)
  if (skipped !== null) {
    throw new Error(
      `${page}:${lineAt(prose, skipped.index)}: The code block would not run. Start it at the margin, with three backticks and only a language.`,
    )
  }
  for (const { 1: language = '', 2: text = '', index } of markdown.matchAll(CODE_BLOCK)) {
    try {
      runBlock(language, text, folder)
    } catch (cause) {
      const line = lineAt(markdown, index)
      throw new Error(`${page}:${line}: ${cause instanceof Error ? cause.message : cause}`)
    }
  }
}

const lineAt = (text: string, index: number): number => text.slice(0, index).split('\n').length

function runBlock(language: string, text: string, folder: string): void {
  if (language === 'sh') {
    const commands = text.trim().split('\n')
    for (const command of commands) {
      if (!CHECKOUT_COMMAND.test(command)) runCommand(command, [], folder)
    }
  } else if (language === 'console') {
    if (!text.startsWith('$ ')) throw new Error('The output does not follow a command.')
    for (const session of text.split(/^\$ /m).slice(1)) {
      const [command = '', ...expected] = session.split('\n')
      runCommand(command, expected, folder)
    }
  } else {
    const [comment, name] = FILE_NAME.exec(text) ?? []
    if (comment === undefined || name === undefined) {
      throw new Error('The code block is neither a command nor a named file.')
    }
    const file = join(folder, name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(
      file,
      language === 'diff'
        ? applyDiff(readFileSync(file, 'utf8'), text.slice(comment.length))
        : text,
    )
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

function runCommand(line: string, expected: readonly string[], cwd: string): void {
  const [, command = line, code = '0'] = /^(.*?) +# exits with (\d)$/.exec(line) ?? []
  const env = { ...process.env, NO_COLOR: '1' }
  const { status, stdout } = spawnSync(`${command.replace(/ +#.*/, '')} 2>&1`, {
    cwd,
    env,
    shell: true,
    encoding: 'utf8',
  })
  if (status !== Number(code)) throw new Error(`${command} exited with ${status}:\n${stdout}`)
  const missing = findMissingLine(expected, stdout)
  if (missing !== undefined)
    throw new Error(`${command} did not print\n${missing}\nbut:\n${stdout}`)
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

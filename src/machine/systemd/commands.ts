import { parseEnvironmentFile } from './environment-file.ts'
import { resolveSpecifiers, type Specifiers } from './specifiers.ts'
import { expandWord, splitWords, wordsWithUnknownEscapes } from './words.ts'

/** One command of `ExecStart=`, with its variables still in it. */
export interface CommandLine {
  /** Absolute, or a bare name. */
  readonly path: string
  /** Last part of the path: "etcd", "fleetd". */
  readonly program: string
  readonly words: readonly string[]
  /** A dash stands before it: whatever it ends with is success. */
  readonly mayFail: boolean
}

/** A command as it is run, once its variables are known. */
export interface Command extends Pick<CommandLine, 'path' | 'program'> {
  readonly args: readonly string[]
  readonly environment: ReadonlyMap<string, string>
}

/** What a setting gives, with what systemd prints of it. */
export interface Parsed<Value> {
  readonly values: readonly Value[]
  readonly problems: readonly string[]
}

/**
 * The commands of an `ExecStart=` that is not empty: a semicolon on its own stands between two.
 *
 * Source: systemd 252 (run), core/load-fragment.c, config_parse_exec.
 */
export function parseCommands(
  value: string,
  unit: string,
  specifiers: Specifiers,
): Parsed<CommandLine> {
  const words = splitWords(value)
  if (words === undefined) return invalid(`Unbalanced quoting, ignoring: "${value}"`)
  const problems = wordsWithUnknownEscapes(value)
    .filter((word) => word !== '\\;')
    .map((word) => `Ignoring unknown escape sequences: "${word}"`)
  const values: CommandLine[] = []
  for (const [written = '', ...rest] of splitCommands(words)) {
    const [, prefixes = '', path = ''] = /^([-@:+!]*)(.*)$/s.exec(written) ?? []
    const problem = validatePath(path, value)
    if (problem !== undefined) return invalid(problem)
    const resolved = rest.map((word) => resolveSpecifiers(word, unit, specifiers))
    const unknown = rest[resolved.indexOf(undefined)]
    if (unknown !== undefined) {
      return invalid(`Failed to resolve unit specifiers in ${unknown}: Invalid slot`)
    }
    values.push({
      path,
      program: path.slice(path.lastIndexOf('/') + 1),
      words: resolved.flatMap((word) => word ?? []),
      mayFail: prefixes.includes('-'),
    })
  }
  return { values, problems }
}

const invalid = (problem: string): Parsed<never> => ({ values: [], problems: [problem] })

function splitCommands(words: readonly string[]): readonly string[][] {
  const commands: string[][] = [[]]
  for (const word of words) {
    if (word === ';') commands.push([])
    else commands.at(-1)?.push(word === '\\;' ? ';' : word)
  }
  return commands.filter((command) => command.length > 0)
}

function validatePath(path: string, value: string): string | undefined {
  if (path === '') return `Empty path in command line, ignoring: '${value}'`
  if (path.endsWith('/')) return `Executable path specifies a directory: ${path}`
  if (path.startsWith('/') || !path.includes('/')) return undefined
  return `Neither a valid executable name nor an absolute path: ${path}`
}

/**
 * A command as it is run at this moment; undefined when a file of variables is missing that must be there.
 * These files are read at each start, and override what `Environment=` says.
 *
 * @param files Path to content, of everything on the machine that was not shipped with it.
 *
 * Source: systemd 252 (run).
 */
export function expandCommand(
  { path, program, words }: CommandLine,
  unit: {
    readonly environment: ReadonlyMap<string, string>
    readonly environmentFiles: readonly string[]
  },
  files: ReadonlyMap<string, string>,
): Command | undefined {
  const environment = new Map(unit.environment)
  for (const entry of unit.environmentFiles) {
    const content = files.get(entry.replace(/^-/, ''))
    if (content === undefined && !entry.startsWith('-')) return undefined
    for (const [name, value] of parseEnvironmentFile(content ?? '')) environment.set(name, value)
  }
  return {
    path,
    program,
    args: words.flatMap((word) => expandWord(word, environment)),
    environment,
  }
}

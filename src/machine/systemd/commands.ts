import { findEnvironmentFiles, isUnreadable, parseEnvironmentFile } from './environment-file.ts'
import { resolveSpecifiers, type Specifiers } from './specifiers.ts'
import { expandWord, splitWords, wordsWithUnknownEscapes } from './words.ts'

/** One command of `ExecStart=` or `ExecStartPre=`, before variable expansion. */
export interface CommandLine {
  /** An absolute path or a bare program name. */
  readonly path: string
  /** The base name of `path`, such as "etcd". */
  readonly program: string
  readonly words: readonly string[]
  /** The command has the `-` prefix: its exit status is ignored. */
  readonly mayFail: boolean
}

/** A command after variable expansion, ready to run. */
export interface Command extends Pick<CommandLine, 'path' | 'program'> {
  readonly args: readonly string[]
  readonly environment: ReadonlyMap<string, string>
}

/** The values of a setting, and the warnings that systemd logs while parsing it. */
export interface ParsedSetting<Value> {
  readonly values: readonly Value[]
  readonly problems: readonly string[]
}

/**
 * Parses a non-empty `ExecStart=` value. A lone semicolon separates commands.
 *
 * Source: systemd 252, systemd.service(5), "Command lines".
 */
export function parseCommands(
  value: string,
  unit: string,
  specifiers: Specifiers,
): ParsedSetting<CommandLine> {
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

const invalid = (problem: string): ParsedSetting<never> => ({ values: [], problems: [problem] })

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
 * Expands the variables of a command. `EnvironmentFile=` is read at every start and overrides
 * `Environment=`. Returns undefined if a required environment file is missing or unreadable.
 *
 * @param files - The machine's files by path.
 *
 * Source: systemd 252, systemd.exec(5), "Environment".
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
    const found = findEnvironmentFiles(entry, files).map(([, content]) => content)
    if (!entry.startsWith('-') && (found.length === 0 || found.some(isUnreadable))) return undefined
    for (const content of found.filter((one) => !isUnreadable(one)))
      for (const [name, value] of parseEnvironmentFile(content)) environment.set(name, value)
  }
  return {
    path,
    program,
    args: words.flatMap((word) => expandWord(word, environment)),
    environment,
  }
}

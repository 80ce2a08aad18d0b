import { stringField, structField, structListField, type TypedStruct } from '../cloudinit/decode.ts'
import type { ButanePath } from '../ignition/butane-report.ts'
import { ignitionFiles } from '../ignition/files.ts'
import { loadUnit, type UnitDefinition } from '../systemd/unit.ts'
import { parseUnitFile } from '../systemd/unit-file.ts'
import { findIgnoredVariables, findUnknownFlags, type KnownFlags } from './etcd-command.ts'
import { lintWarning } from './messages.ts'
import type { UnitContent, UnitIssue } from './unit-issue.ts'

export interface ButaneLintOptions {
  /** The flags of the etcd that etcd-wrapper runs. If omitted, unknown flags are not reported. */
  readonly flags?: KnownFlags | undefined
}

/** Dummy values: the checks do not depend on the machine. */
const SPECIFIERS = { machineId: '0', bootId: '0', hostname: 'localhost', kernel: '0' }

/** Finds what Butane accepts but systemd or etcd does not, such as unknown keys and flags. */
export function lintButaneUnits(
  config: TypedStruct,
  { flags }: ButaneLintOptions = {},
): readonly UnitIssue[] {
  const units = structListField(structField(config, 'systemd'), 'units')
  const files = new Map(ignitionFiles(config).map(({ path, content }) => [path, content]))
  return units.flatMap((unit, position) => {
    const name = stringField(unit, 'name')
    // Only the sections of service units are known to the parser.
    if (!name.endsWith('.service')) return []
    const path = ['systemd', 'units', position]
    const definition = loadUnit(name, files, SPECIFIERS)
    // Any other command runs an etcd of unknown version, or none.
    const runsWrapper = definition?.commands.some(({ program }) => program.endsWith('etcd-wrapper'))
    const issues = unitContents(unit, path).flatMap((content) => [
      ...lintUnitContent(content.text, content.at),
      ...(flags !== undefined && runsWrapper
        ? [...findUnknownFlags(content, flags), ...findIgnoredVariables(content, flags)]
        : []),
    ])
    return [...issues, ...(definition === undefined ? [] : lintMergedUnit(definition, path))]
  })
}

function unitContents(unit: TypedStruct, path: ButanePath): readonly UnitContent[] {
  const main = { text: stringField(unit, 'contents'), at: [...path, 'contents'] }
  const dropIns = structListField(unit, 'dropins').map((dropIn, position) => ({
    text: stringField(dropIn, 'contents'),
    at: [...path, 'dropins', position, 'contents'],
  }))
  return [main, ...dropIns]
}

/** Matches a discovery URL with a placeholder, as a flag or a variable. */
const PLACEHOLDER = /(?<=(?:-discovery[= ]|ETCD_DISCOVERY=)["']?)[^\s"']*<[^>]*>/

/** Runs the line-level checks on the content of any unit or drop-in. */
export function lintUnitContent(text: string, path: ButanePath): readonly UnitIssue[] {
  const lines = text.split('\n')
  const ignored = parseUnitFile('', text).flatMap((line): UnitIssue[] => {
    if (line.kind === 'assignment') return []
    const [, number = '1', problem = ''] = /^:(\d+): (.*)$/s.exec(line.warning) ?? []
    return [
      {
        path,
        line: findContinuationStart(lines, Number(number)),
        text: lintWarning('IGNORED_LINE', { reason: problem }),
      },
    ]
  })
  const placeholders = lines.flatMap((line, at): UnitIssue[] => {
    const found = PLACEHOLDER.exec(line)?.[0]
    if (found === undefined || /^\s*[#;]/.test(line)) return []
    return [
      {
        path,
        line: at + 1,
        text: lintWarning('TOKEN_PLACEHOLDER', { value: found }),
      },
    ]
  })
  const trailingSpaces = lines.flatMap((line, at): UnitIssue[] =>
    /^\s*[^\s#;].*\\[ \t]+$/.test(line)
      ? [{ path, line: at + 1, text: lintWarning('SPACE_AFTER_BACKSLASH', {}) }]
      : [],
  )
  return [...ignored, ...placeholders, ...trailingSpaces]
}

/**
 * Returns the first line of a continued line. systemd reports the last, but the first is more
 * useful to the reader.
 */
function findContinuationStart(lines: readonly string[], last: number): number {
  let first = last
  while (lines[first - 2]?.endsWith('\\') === true) first -= 1
  return first
}

/** Reports a unit that is invalid once it is merged with its drop-ins. */
function lintMergedUnit(
  { name, loadError }: UnitDefinition,
  path: ButanePath,
): readonly UnitIssue[] {
  if (loadError === null || loadError === `Unit ${name} is masked.`) return []
  const hasSeveralCommands = loadError.includes('more than one ExecStart=')
  const data = { unit: name, reason: loadError, hasSeveralCommands }
  return [{ path, line: undefined, text: lintWarning('UNIT_LOAD_FAILED', data) }]
}

import type { Datasource } from '../cloudinit/datasource.ts'
import { flagOf, structOf, structsOf, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import type { ButanePath } from '../ignition/butane-report.ts'
import { ignitionFiles } from '../ignition/files.ts'
import { METADATA_FILES, METADATA_UNIT, metadataNames } from '../systemd/afterburn.ts'
import { loadUnit, type UnitDefinition } from '../systemd/unit.ts'
import { parseUnitFile } from '../systemd/unit-file.ts'
import { hiddenPeers, unknownFlags } from './etcd-command.ts'
import { lintWarning } from './messages.ts'
import type { UnitTextAt, UnitTrouble } from './unit-issue.ts'

/** What a Butane document is judged for. */
export interface ButaneLintOptions {
  /** Whose metadata fill the variables; any that tells all when left out. */
  readonly datasource?: Datasource | undefined
  /** Flags that etcd knows, without dashes; when left out, nothing is said of unknown ones. */
  readonly flags?: readonly string[]
}

/** Any machine will do: what is looked for does not depend on it. */
const SPECIFIERS = { machineId: '0', bootId: '0', hostname: 'localhost', kernel: '0' }

/**
 * What Butane accepts, and systemd or etcd will not: ignored lines, a unit that cannot be started, one that
 * nothing starts, a placeholder, a setting that is given twice.
 */
export function unitTroubles(
  config: TypedStruct,
  { datasource, flags }: ButaneLintOptions,
): readonly UnitTrouble[] {
  const units = structsOf(structOf(config, 'systemd'), 'units')
  const files = new Map(ignitionFiles(config).map(({ path, content }) => [path, content]))
  const agent = loadUnit(METADATA_UNIT, files, SPECIFIERS)?.commands[0]?.program ?? ''
  const told = datasource === undefined ? undefined : metadataNames(agent, datasource.type)
  const definitions = units.flatMap(
    (unit) => loadUnit(textOf(unit, 'name'), files, SPECIFIERS) ?? [],
  )
  const isAgentStarted = definitions.some(({ requires, wants }) =>
    [...requires, ...wants].includes(METADATA_UNIT),
  )
  return units.flatMap((unit, position) => {
    const path = ['systemd', 'units', position]
    const definition = loadUnit(textOf(unit, 'name'), files, SPECIFIERS)
    // Of other kinds of units the sections are not known here.
    const texts = textOf(unit, 'name').endsWith('.service') ? textsOf(unit, path) : []
    return [
      ...neverStarted(unit, path),
      ...texts.flatMap(({ text, at }) => textTroubles(text, at)),
      ...(flags === undefined ? [] : texts.flatMap((text) => unknownFlags(text, flags))),
      ...hiddenPeers(texts),
      ...(told === undefined ? [] : texts.flatMap((text) => untold(text, told))),
      ...(definition === undefined ? [] : wholeTroubles(definition, path)),
      ...(definition === undefined ? [] : unwritten(definition, texts, isAgentStarted)),
    ]
  })
}

function textsOf(unit: TypedStruct, path: ButanePath): readonly UnitTextAt[] {
  const own = { text: textOf(unit, 'contents'), at: [...path, 'contents'] }
  const dropIns = structsOf(unit, 'dropins').map((dropIn, position) => ({
    text: textOf(dropIn, 'contents'),
    at: [...path, 'dropins', position, 'contents'],
  }))
  return [own, ...dropIns]
}

/** A unit that is configured and not enabled is there, and nothing starts it. */
function neverStarted(unit: TypedStruct, path: ButanePath): readonly UnitTrouble[] {
  const isConfigured = structsOf(unit, 'dropins').length > 0
  if (!isConfigured || unit.fields.has('enabled') || flagOf(unit, 'mask')) return []
  const name = textOf(unit, 'name')
  if (name !== 'etcd-member.service') return []
  const text = lintWarning('NEVER_STARTED', { cause: 'not-enabled', unit: name })
  return [{ path, line: undefined, text }]
}

const PLACEHOLDER = /<[A-Za-z][^>]*>/

/** What is wrong with the lines of a unit's text, whatever unit it belongs to. */
export function textTroubles(text: string, path: ButanePath): readonly UnitTrouble[] {
  const lines = text.split('\n')
  const ignored = parseUnitFile('', text).flatMap((line): UnitTrouble[] => {
    if (line.kind === 'assignment') return []
    const [, number = '1', problem = ''] = /^:(\d+): (.*)$/s.exec(line.warning) ?? []
    return [
      {
        path,
        line: firstJoined(lines, Number(number)),
        text: lintWarning('IGNORED_LINE', { reason: problem }),
      },
    ]
  })
  const marked = lines.flatMap((line, at): UnitTrouble[] => {
    const found = PLACEHOLDER.exec(line)?.[0]
    if (found === undefined || /^\s*[#;]/.test(line)) return []
    return [
      {
        path,
        line: at + 1,
        text: lintWarning('TOKEN_PLACEHOLDER', { source: 'unit', value: found }),
      },
    ]
  })
  const blanks = lines.flatMap((line, at): UnitTrouble[] =>
    /\\[ \t]+$/.test(line)
      ? [{ path, line: at + 1, text: lintWarning('BLANK_BEHIND_BACKSLASH', {}) }]
      : [],
  )
  return [...ignored, ...marked, ...blanks]
}

/** systemd counts joined lines by their last; whoever looks for the mistake begins at the first. */
function firstJoined(lines: readonly string[], last: number): number {
  let first = last
  while (lines[first - 2]?.endsWith('\\') === true) first -= 1
  return first
}

/** Variables of the metadata that the platform does not tell, each where it is first used. */
function untold({ text, at }: UnitTextAt, told: readonly string[]): readonly UnitTrouble[] {
  const seen = new Set(told)
  return text.split('\n').flatMap((line, position) =>
    [...line.matchAll(/\$\{(COREOS_[A-Z0-9_]+)\}/g)].flatMap(([, name = '']): UnitTrouble[] => {
      if (seen.has(name)) return []
      seen.add(name)
      const known = told.filter((variable) => /_(IP|HOSTNAME)/.test(variable))
      return [
        {
          path: at,
          line: position + 1,
          text: lintWarning('UNKNOWN_VARIABLE', { source: 'unit', variable: name, known }),
        },
      ]
    }),
  )
}

/** Files of the metadata that are read, and that nothing has written by then. */
function unwritten(
  { name, after }: UnitDefinition,
  texts: readonly UnitTextAt[],
  isAgentStarted: boolean,
): readonly UnitTrouble[] {
  const lacks = [
    ...(isAgentStarted ? [] : ['Requires']),
    ...(after.includes(METADATA_UNIT) ? [] : ['After']),
  ]
  if (lacks.length === 0) return []
  return texts.flatMap(({ text, at }) =>
    text.split('\n').flatMap((line, position): UnitTrouble[] => {
      const [, file = ''] = /^\s*EnvironmentFile=-?(\S+)/.exec(line) ?? []
      if (!METADATA_FILES.some((known) => known === file)) return []
      const data = { unit: name, writer: METADATA_UNIT, file, missing: lacks }
      return [{ path: at, line: position + 1, text: lintWarning('METADATA_UNWRITTEN', data) }]
    }),
  )
}

/** What shows only in the unit as a whole. */
function wholeTroubles(definition: UnitDefinition, path: ButanePath): readonly UnitTrouble[] {
  const { name, loadError, commands, environment } = definition
  if (loadError !== null) {
    const hasSeveralCommands = loadError.includes('more than one ExecStart=')
    const isMasked = loadError === `Unit ${name} is masked.`
    const data = { unit: name, reason: loadError, hasSeveralCommands }
    return isMasked ? [] : [{ path, line: undefined, text: lintWarning('UNIT_REFUSED', data) }]
  }
  if (name !== 'etcd-member.service') return []
  const words = commands.flatMap((command) => command.words)
  const flags = words.flatMap((word) => /^--?([a-z][a-z-]*)/.exec(word)?.[1] ?? [])
  return flags.flatMap((flag): UnitTrouble[] => {
    const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`
    // The wrapper takes the name's variable away when the flag is given.
    if (flag === 'name' || !environment.has(variable)) return []
    return [
      {
        path,
        line: undefined,
        text: lintWarning('FLAG_AND_VARIABLE', { flag: `--${flag}`, variable }),
      },
    ]
  })
}

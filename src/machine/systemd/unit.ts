import { type Micros, NEVER } from '../../base/time.ts'
import { type CommandLine, parseCommands } from './commands.ts'
import { validateSetting } from './settings.ts'
import { SHIPPED_UNITS } from './shipped-units.ts'
import { resolveSpecifiers, type Specifiers } from './specifiers.ts'
import { type Assignment, parseUnitFile } from './unit-file.ts'
import { parseTimeSpan, splitWords } from './words.ts'

/** A unit as systemd understands it after merging its files. */
export interface UnitDefinition {
  /** "etcd.service". */
  readonly name: string
  /** "etcd"; the unit's name when none is given. */
  readonly description: string
  /** "simple", "notify", "oneshot". */
  readonly type: string
  /**
   * What it runs, one after the other: one command but for oneshot services; none for targets and the
   * like.
   */
  readonly commands: readonly CommandLine[]
  /** What runs before them, one after the other: `ExecStartPre=`. */
  readonly preCommands: readonly CommandLine[]
  /** In the order of the assignments; a later one of the same name wins in place. */
  readonly environment: ReadonlyMap<string, string>
  /** Paths in order, with a dash before one that may be missing. */
  readonly environmentFiles: readonly string[]
  readonly restart: RestartPolicy
  readonly restartSecUs: Micros
  /** How often it may be started within a span; no limit when either is 0. */
  readonly startLimit: { readonly burst: number; readonly intervalUs: Micros }
  /** How long it may be starting, if it is waited for. */
  readonly startTimeoutUs: Micros
  readonly remainsAfterExit: boolean
  /** Only trouble with it reaches the journal. */
  readonly isQuiet: boolean
  /** `Requires=` and `BindsTo=`: units without which this one does not start. */
  readonly requires: readonly string[]
  /** Of these, those whose end of any kind ends this one. */
  readonly bindsTo: readonly string[]
  /** Units that are started along with this one, and may fail. */
  readonly wants: readonly string[]
  /** Units that stop when this one starts. */
  readonly conflicts: readonly string[]
  /** Units whose start this one waits for, when they start together. */
  readonly after: readonly string[]
  /** Units that wait for this one in the same way. */
  readonly before: readonly string[]
  /** Units that start this one once it is enabled, by the folder of the link: "multi-user.target.wants". */
  readonly installedIn: readonly string[]
  /** `ConditionKernelCommandLine=`, as written: "|flatcar.oem.id=ec2". */
  readonly kernelConditions: readonly string[]
  /** What systemd prints while loading, in its own words. */
  readonly warnings: readonly string[]
  /** Why systemd refuses to start it, in its own words; null when it can start. */
  readonly loadError: string | null
}

export type RestartPolicy = 'no' | 'always' | 'on-failure'

const FOLDERS = ['/etc/systemd/system', '/run/systemd/system', '/usr/lib/systemd/system'] as const

/** What the files of a unit have said so far. */
interface UnitBuilder {
  readonly name: string
  readonly specifiers: Specifiers
  /** By section and key, in order. */
  readonly settings: Map<string, readonly string[]>
  readonly environment: Map<string, string>
  commands: readonly CommandLine[]
  preCommands: readonly CommandLine[]
  readonly warnings: string[]
}

/**
 * Loads a unit from the shipped ones and the files of a machine (path to content).
 *
 * The main file is the first of /etc, /run and /usr/lib; then every drop-in of all three follows,
 * sorted by file name, /etc before /run before /usr/lib for equal names. An instance without files of
 * its own has those of its template. Undefined when no folder has a service: systemd's "not found". A
 * masked unit (empty file) has a refusal.
 *
 * Departure: units of other kinds (targets, mounts, timers) are always there, and do nothing.
 *
 * Source: systemd 252 (run).
 */
export function loadUnit(
  name: string,
  files: ReadonlyMap<string, string>,
  specifiers: Specifiers,
): UnitDefinition | undefined {
  const isService = name.endsWith('.service')
  const names = [name, name.replace(/@.+\./, '@.')]
  const paths = names.flatMap((file) => FOLDERS.map((folder) => `${folder}/${file}`))
  const path = paths.find((path) => files.has(path) || SHIPPED_UNITS.has(path))
  const text = files.get(path ?? '') ?? SHIPPED_UNITS.get(path ?? '')
  if (!/^[^/]+\.[a-z]+$/.test(name) || (isService && text === undefined)) return undefined
  // Where a name was given to the machine, it is that.
  const hostname = files.get('/etc/hostname')?.trim() || specifiers.hostname
  const builder: UnitBuilder = {
    name,
    specifiers: { ...specifiers, hostname },
    settings: new Map(),
    environment: new Map(),
    commands: [],
    preCommands: [],
    warnings: [],
  }
  if (text?.trim() === '') return toDefinition(builder, files, `Unit ${name} is masked.`)
  const found = [
    ...(path === undefined ? [] : [[path, text ?? ''] as const]),
    ...dropIns(names, files),
  ]
  for (const line of found.flatMap(([file, content]) => parseUnitFile(file, content))) {
    if (line.kind === 'assignment') assign(builder, line.assignment)
    else builder.warnings.push(line.warning)
  }
  return toDefinition(builder, files, isService ? validateService(builder) : null)
}

/** By file name; of equal names the first folder wins, and an empty one hides the others. */
function dropIns(
  names: readonly string[],
  files: ReadonlyMap<string, string>,
): readonly (readonly [string, string])[] {
  const found = new Map<string, readonly [string, string]>()
  for (const folder of names.flatMap((name) => FOLDERS.map((folder) => `${folder}/${name}.d/`))) {
    for (const [path, content] of files) {
      const file = path.slice(folder.length)
      const isDropIn = path.startsWith(folder) && /^[^/]+\.conf$/.test(file)
      if (isDropIn && !found.has(file)) found.set(file, [path, content])
    }
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, file]) => file)
}

/** Units that have a link in a folder such as "multi-user.target.wants", sorted by name. */
function linkedIn(folder: string, files: ReadonlyMap<string, string>): readonly string[] {
  const directories = FOLDERS.map((parent) => `${parent}/${folder}/`)
  const links = [...files.keys()].filter((path) =>
    directories.some((directory) => path.startsWith(directory)),
  )
  return links.map((path) => path.slice(path.lastIndexOf('/') + 1)).sort()
}

/**
 * Enables a unit: makes the links through which others start it, as its [Install] section says.
 *
 * @param folder "/run": until the next power-off.
 */
export function enableUnit(
  name: string,
  folder: '/etc' | '/run',
  files: Map<string, string>,
  specifiers: Specifiers,
): void {
  for (const directory of loadUnit(name, files, specifiers)?.installedIn ?? []) {
    files.set(`${folder}/systemd/system/${directory}/${name}`, '')
  }
}

function assign(builder: UnitBuilder, { section, key, value, path, line }: Assignment): void {
  const { name, specifiers, settings, warnings } = builder
  const warn = (problem: string): unknown => warnings.push(`${path}:${line}: ${problem}`)
  if (key === 'Environment') {
    for (const problem of assignEnvironment(builder, value)) warn(problem)
    return
  }
  if (key === 'ExecStart' || key === 'ExecStartPre') {
    const { values, problems } = value === '' ? NONE : parseCommands(value, name, specifiers)
    const list = key === 'ExecStart' ? 'commands' : 'preCommands'
    builder[list] = value === '' ? [] : [...builder[list], ...values]
    for (const problem of problems) warn(problem)
    return
  }
  const resolved = resolveSpecifiers(value, name, specifiers)
  const problem =
    resolved === undefined
      ? `Failed to resolve unit specifiers in '${value}', ignoring: Invalid slot`
      : validateSetting(key, resolved)
  const setting = `${section}.${key}`
  if (problem !== undefined) warn(problem)
  else settings.set(setting, [...(settings.get(setting) ?? []), resolved ?? ''])
}

const NONE = { values: [], problems: [] }

/** Takes the variables of a line; gives what systemd prints of it. */
function assignEnvironment(builder: UnitBuilder, value: string): readonly string[] {
  const { name, specifiers, environment } = builder
  if (value === '') environment.clear()
  const words = splitWords(value)
  if (words === undefined) return [`Invalid syntax, ignoring: ${value}`]
  return words.flatMap((written) => {
    const word = resolveSpecifiers(written, name, specifiers)
    if (word === undefined) {
      return [`Failed to resolve specifiers in ${written}, ignoring: Invalid slot`]
    }
    const [, variable, text = ''] = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s.exec(word) ?? []
    if (variable === undefined) return [`Invalid environment assignment, ignoring: ${word}`]
    environment.set(variable, text)
    return []
  })
}

/** Source: systemd 252 (run), core/service.c, service_verify. */
function validateService({ settings, commands }: UnitBuilder): string | null {
  const last = (key: string): string => settings.get(`Service.${key}`)?.at(-1) ?? ''
  const type = typeOf(settings, commands)
  const only = 'which is only allowed for Type=oneshot services. Refusing.'
  if (commands.length === 0) {
    if (last('ExecStop') === '') {
      return 'Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing.'
    }
    if (type !== 'oneshot') return `Service has no ExecStart= setting, ${only}`
    if (isTrue(last('RemainAfterExit'))) return null
    return 'Service has no ExecStart= and no SuccessAction= settings and does not have RemainAfterExit=yes set. Refusing.'
  }
  if (type !== 'oneshot') {
    return commands.length === 1 ? null : `Service has more than one ExecStart= setting, ${only}`
  }
  if (!['always', 'on-success'].includes(last('Restart'))) return null
  return "Service has Restart= set to either always or on-success, which isn't allowed for Type=oneshot services. Refusing."
}

const isTrue = (value: string): boolean => /^(1|y|yes|t|true|on)$/i.test(value)

function typeOf(settings: UnitBuilder['settings'], commands: UnitBuilder['commands']): string {
  return settings.get('Service.Type')?.at(-1) ?? (commands.length === 0 ? 'oneshot' : 'simple')
}

function toDefinition(
  { name, settings, environment, commands, preCommands, warnings }: UnitBuilder,
  files: ReadonlyMap<string, string>,
  loadError: string | null,
): UnitDefinition {
  const last = (...keys: readonly string[]): string =>
    keys.map((key) => settings.get(key)?.at(-1)).find((value) => value !== undefined) ?? ''
  const timeSpan = (text: string, fallback: Micros): Micros => parseTimeSpan(text) ?? fallback
  const list = (key: string): readonly string[] => {
    const values = settings.get(key) ?? []
    return values.flatMap((value) => value.split(/\s+/)).filter((word) => word !== '')
  }
  /** An empty value takes those before it back. */
  const sinceReset = (key: string): readonly string[] => {
    const values = settings.get(key) ?? []
    return values.slice(values.lastIndexOf('') + 1)
  }
  const bindsTo = list('Unit.BindsTo')
  const type = typeOf(settings, commands)
  const timeout = last('Service.TimeoutStartSec', 'Service.TimeoutSec')
  return {
    name,
    description: last('Unit.Description') || name,
    type,
    commands,
    preCommands,
    environment,
    environmentFiles: sinceReset('Service.EnvironmentFile'),
    restart: parseRestartPolicy(last('Service.Restart')),
    restartSecUs: timeSpan(last('Service.RestartSec'), 100_000),
    startLimit: {
      burst: Number(last('Unit.StartLimitBurst', 'Service.StartLimitBurst') || 5),
      intervalUs: timeSpan(
        last('Unit.StartLimitIntervalSec', 'Unit.StartLimitInterval', 'Service.StartLimitInterval'),
        10_000_000,
      ),
    },
    startTimeoutUs: timeSpan(timeout, type === 'oneshot' ? NEVER : 90_000_000) || NEVER,
    remainsAfterExit: isTrue(last('Service.RemainAfterExit')),
    isQuiet: /^(emerg|alert|crit|err|warning|notice)$/.test(last('Service.LogLevelMax')),
    requires: [...list('Unit.Requires'), ...bindsTo, ...linkedIn(`${name}.requires`, files)],
    bindsTo,
    wants: [...list('Unit.Wants'), ...linkedIn(`${name}.wants`, files)],
    conflicts: list('Unit.Conflicts'),
    after: list('Unit.After'),
    before: list('Unit.Before'),
    installedIn: [
      ...list('Install.WantedBy').map((unit) => `${unit}.wants`),
      ...list('Install.RequiredBy').map((unit) => `${unit}.requires`),
    ],
    kernelConditions: sinceReset('Unit.ConditionKernelCommandLine'),
    warnings,
    loadError,
  }
}

/** Departure: `on-abnormal`, `on-abort` and `on-watchdog` count as `on-failure`, `on-success` as `no`. */
function parseRestartPolicy(value: string): RestartPolicy {
  if (value === 'always') return 'always'
  return value.startsWith('on-') && value !== 'on-success' ? 'on-failure' : 'no'
}

// Finds what user-data asks for, could affect etcd, and is not simulated. In etcd's unit and its
// dependencies, that is everything which is not listed here as simulated or harmless.

import { readSetting } from '../../base/text/flag-variable.ts'
import type { ConfigFilesWritten } from '../cloudinit/event.ts'
import {
  decompressUserData,
  findCloudInitKey,
  findUnsupportedFormat,
} from '../cloudinit/user-data.ts'
import { METADATA_FILES } from '../systemd/afterburn.ts'
import { type Command, expandCommand, parseCommands } from '../systemd/commands.ts'
import { SHIPPED_UNITS } from '../systemd/shipped-units.ts'
import { listConfiguredUnits, listUnitFiles, type UnitDefinition } from '../systemd/unit.ts'
import { type Assignment, parseUnitFile } from '../systemd/unit-file.ts'
import { isWithin, unwrapEtcdContainer } from './container.ts'
import { toEtcdCommand } from './etcd-command.ts'
import { listUnitEtcds, loadUnits, SPECIFIERS, withOptionalFiles } from './setup.ts'

type Files = ReadonlyMap<string, string>
type Units = readonly UnitDefinition[]

interface Skipped {
  /** 1-based line of the user-data; 0 if unknown, as in an encoded file. */
  readonly line: number
  readonly message: string
}

/** The directives that are simulated, or that concern only logs, resources and privileges. */
const HARMLESS_DIRECTIVES = [
  /^(Description|Documentation|Requires|Wants|BindsTo|Conflicts|Before|After|WantedBy|RequiredBy)$/,
  /^(Type|Environment(File)?|Restart(Sec)?|RemainAfterExit|Timeout(Start|Stop)?Sec|NotifyAccess)$/,
  /^(User|Group|UMask|PermissionsStartOnly|NoNewPrivileges|Nice|Slice|Delegate|KillMode)$/,
  /^(ExecReload|DefaultDependencies|RequiresMountsFor|StateDirectory|Standard(Output|Error))$/,
  /^(X-|StartLimit(Burst|Interval)|Limit|Log|Syslog|CPU|IO|BlockIO|OOM|Memory|Tasks)/,
]
const HARMLESS_COMMAND = /^(mkdir|chown|chmod|echo|true|sleep)( |$)/
/** Harmless around the start of etcd, but not in another unit that acts on a running etcd. */
const CONTAINER_UPKEEP =
  /^(docker|podman|rkt)( container| image)?( -\S+)* (pull|fetch|stop|kill|rm|gc)( |$)/
const SYSTEM_PROGRAM = /^((\/usr)?\/s?bin\/)?[^/]+$/

const REMOVE = 'remove it, and put what it does into the user-data or a step'

const describe = (subject: string, fix: string): string =>
  `${subject} is not simulated. For "strict" to pass, ${fix}.`

/** Examines a machine that has just applied user-data. */
export function findSkipped(machine: ConfigFilesWritten): readonly Skipped[] {
  const { files } = machine
  const { text } = decompressUserData(machine.userData)
  const format = findUnsupportedFormat(text)
  if (format !== undefined) {
    const fix = 'start etcd from a unit in a CoreOS cloud-config, Butane or Ignition'
    return [{ line: format.line, message: describe(format.name, fix) }]
  }
  const started = loadUnits([...machine.started, 'multi-user.target'], files)
  const units = loadUnits(
    [...started.map(({ name }) => name), ...listConfiguredUnits(files)],
    files,
  )
  const runsEtcd = (unit: UnitDefinition) => listUnitEtcds(unit, files).length > 0
  const etcdUnits = units.filter(runsEtcd)
  const hasEtcd = started.some(runsEtcd)
  // Any unit may be the one that writes a required file.
  const lacksFile = etcdUnits
    .flatMap(({ environmentFiles }) => environmentFiles)
    .some((path) => !path.startsWith('-') && !files.has(path) && !isStockFile(path))
  const related = listDependencies([...etcdUnits, ...(lacksFile ? started : [])], units, files)
  const concernsEtcd = hasEtcd
    ? matchInterference(etcdUnits, files)
    : (one: string) => /etcd/i.test(one)
  const others = units.filter(({ name }) => related.every((unit) => unit.name !== name))
  const ofUnits = [...related, ...others].flatMap((unit) =>
    listAssignments(unit, files).flatMap((assignment) => {
      const commands = listCommands(assignment, unit, files)
      const matters =
        related.includes(unit) ||
        commands.some((one) => concernsEtcd(`${unit.name} ${withScripts(one, files)}`))
      const allowsUpkeep = related.includes(unit) || !hasEtcd
      const messages = matters ? examine(assignment, commands, unit, files, allowsUpkeep) : []
      return messages.map((message) => ({ line: locate(text, unit, assignment), message }))
    }),
  )
  const ofFiles = examineFiles(machine, related, hasEtcd).map(([path, fix]) => {
    const name = path.slice(path.lastIndexOf('/') + 1)
    const line = text
      .split('\n')
      .findIndex((one) => /(path|name|source)"?:/.test(one) && one.includes(name))
    return { line: line + 1, message: describe(path, fix) }
  })
  const key = /etcd/i.test(text) ? findCloudInitKey(text) : undefined
  const ofKey = key ? [{ line: key.line, message: describe(key.name, REMOVE) }] : []
  return [...ofKey, ...ofUnits, ...ofFiles]
}

const isStockFile = (path: string): boolean =>
  ['/etc/environment', ...METADATA_FILES].includes(path)

/** Returns `roots` and all that they pull in or wait for, whichever side declares it. */
function listDependencies(roots: Units, units: Units, files: Files): Units {
  const found = new Map(roots.map((unit) => [unit.name, unit]))
  for (const { name, requires, wants, after } of found.values()) {
    const earlier = units.filter(
      ({ before, installedIn }) =>
        before.includes(name) || installedIn.some((folder) => folder.startsWith(`${name}.`)),
    )
    for (const unit of [...earlier, ...loadUnits([...requires, ...wants, ...after], files)])
      found.set(unit.name, unit)
  }
  return [...found.values()]
}

const listSettings = (flag: string, units: Units, files: Files): readonly string[] =>
  units
    .flatMap((unit) => listUnitEtcds(unit, files))
    .flatMap(({ args, env }) => readSetting(flag, args, env) || [])

/** Matches a command that starts or kills etcd, controls its unit or names one of its files. */
function matchInterference(etcdUnits: Units, files: Files): (command: string) => boolean {
  const words = etcdUnits.flatMap(({ commands }) => commands.flatMap((one) => one.words)).join(' ')
  const paths = etcdUnits
    .flatMap(({ name, environmentFiles }) => [`/${name}`, ...environmentFiles])
    .map((path) => path.replace(/^-/, ''))
    .filter((path) => !isStockFile(path))
    .concat(['data-dir', 'config-file'].flatMap((flag) => listSettings(flag, etcdUnits, files)))
    .concat(words.match(/(?<=env-file[= ])\S+/g) ?? [])
    .map((path) => path.replace(/(?<=.)\/+$/, ''))
  const unitNames = etcdUnits.flatMap(({ name }) => [name, name.replace('.service', '')])
  const containers = words.match(/(?<=--name[= ])\S+/g) ?? []
  return (command) =>
    /(bin\/|exec |kill\w* (-\S+ )*)etcd2?(?![\w./-])/.test(command) ||
    paths.some((path) => command.includes(path)) ||
    hasCall(command, /systemctl .*(start|stop|kill|mask|able) .*/g, unitNames) ||
    hasCall(command, /(docker|podman)( container)? (restart|stop|kill|rm|pause) .*/g, containers)
}

/** Returns true if a match of `call` has one of the names as a whole word. */
const hasCall = (command: string, call: RegExp, names: readonly string[]): boolean =>
  (command.match(call) ?? [])
    .flatMap((text) => text.split(/[^\w@.-]+/))
    .some((word) => names.includes(word))

/** Returns the assignments that user-data has written, and that no empty one has reset. */
function listAssignments({ name, loadError }: UnitDefinition, files: Files): readonly Assignment[] {
  return (loadError === null ? listUnitFiles(name, files) : [])
    .flatMap(([path, content]) => (SHIPPED_UNITS.has(path) ? [] : parseUnitFile(path, content)))
    .flatMap((line) => (line.kind === 'assignment' ? line.assignment : []))
    .filter(({ key }, at, all) => !all.slice(at).some((one) => one.key === key && one.value === ''))
}

function listCommands(
  { key, value }: Assignment,
  unit: UnitDefinition,
  files: Files,
): readonly Command[] {
  const lines = key.startsWith('Exec') ? parseCommands(value, unit.name, SPECIFIERS).values : []
  return lines.flatMap((line) => expandCommand(line, withOptionalFiles(unit), files) ?? [])
}

/** Returns the text of a command and, transitively, of the files that it names, without comments. */
function withScripts({ path, args }: Command, files: Files): string {
  const texts = new Set([[path, ...args].join(' ')])
  for (const text of texts) {
    for (const [file, content] of files) {
      const name = content.startsWith('#!') ? file.slice(file.lastIndexOf('/') + 1) : file
      if (text.includes(name)) texts.add(content.replace(/^[ \t]*#.*/gm, ''))
    }
  }
  return [...texts].join('\n')
}

/** Returns a message for each part of an assignment that is skipped. */
function examine(
  { key, value }: Assignment,
  commands: readonly Command[],
  unit: UnitDefinition,
  files: Files,
  allowsUpkeep: boolean,
): readonly string[] {
  const isHarmless =
    HARMLESS_DIRECTIVES.some((pattern) => pattern.test(key)) ||
    (key === 'ConditionKernelCommandLine' && value.includes('flatcar.oem.id=')) ||
    (/^(Condition|Assert)(PathExists|FileNotEmpty)$/.test(key) && Boolean(files.get(value)))
  if (isHarmless) return []
  if (commands.length === 0) return [describe(`${key}= in ${unit.name}`, 'remove it')]
  const isRun = key === 'ExecStart' || key === 'ExecStartPre'
  return commands.flatMap((command) => {
    const { path, program, args } = command
    const subject = `${key}=${path} in ${unit.name}`
    const fix = key === 'ExecStart' ? `run etcd directly, or ${REMOVE}` : REMOVE
    if (files.has(path) || files.has(`/usr/local/bin/${path}`))
      return describe(`The script ${subject}`, fix)
    const lenient = withOptionalFiles(unit)
    const container = unwrapEtcdContainer(command, lenient, files)
    if (key === 'ExecStart' && toEtcdCommand(command, lenient, files) !== undefined)
      return (container?.skipped ?? []).map(([what, how]) =>
        describe(`The container's ${what} in ${unit.name}`, how),
      )
    // The main command follows this container, and is examined in its place.
    const isFollowed =
      isRun &&
      container !== undefined &&
      listUnitEtcds(unit, files).some(
        (etcd) =>
          etcd.imageTag === container.imageTag && `${etcd.args}` === `${container.command.args}`,
      )
    const text = [program, ...args].join(' ')
    const isKnown =
      HARMLESS_COMMAND.test(text) ||
      (allowsUpkeep && CONTAINER_UPKEEP.test(text)) ||
      (isRun && program === 'false')
    return isFollowed || (isKnown && SYSTEM_PROGRAM.test(path)) ? [] : describe(subject, fix)
  })
}

/** Finds the files that are not written or have no effect, such as remote files, mounts and timers. */
function examineFiles(
  { files, omitted, configs }: ConfigFilesWritten,
  related: Units,
  hasEtcd: boolean,
): readonly (readonly [path: string, fix: string])[] {
  const values = related
    .flatMap((unit) => listAssignments(unit, files))
    .map(({ key, value }) =>
      // A downloaded program is judged as a command.
      key.startsWith('Exec') ? value.replace(/^\S+/, '') : value,
    )
  const isRelated = (path: string) => related.some(({ name }) => path.includes(`/${name}`))
  const needed = omitted.filter(
    (path) =>
      (!hasEtcd && /etcd|\.(sh|service)$/.test(path)) ||
      isRelated(path) ||
      values.some((value) => value.includes(path.replace('/etc/systemd/system/', ''))),
  )
  const dataDirs = listSettings('data-dir', related, files)
  const idle = [...files].filter(([path, content]) => {
    const target = /^\s*(?:Where|Unit)=(\S+)/m.exec(content)?.[1]
    if (path.endsWith('.mount')) return target && dataDirs.some((one) => isWithin(one, target))
    if (/\.(timer|path)$/.test(path) && content !== '')
      return isRelated(`/${target ?? path.replace(/\w+$/, 'service')}`)
    // A Kubernetes manifest, a Compose file or a Quadlet.
    return !hasEtcd && /\bimage"?[=:].*etcd/i.test(content)
  })
  return [
    ...[...configs, ...needed].map(
      (path) => [path, 'write it inline, without a remote source, a link or "append"'] as const,
    ),
    ...idle.map(([path]) => [path, REMOVE] as const),
  ]
}

/** Finds an assignment in the user-data, where it may be continued or have address variables. */
function locate(userData: string, { name }: UnitDefinition, { key, value }: Assignment): number {
  const lines = userData.split('\n').map((line) => line.trim())
  const unitAt = lines.findIndex((line) => /(name|path)"?:/.test(line) && line.includes(name))
  const written = `${key}=${value}`
  const matches = lines.flatMap((line, at) => {
    const [start = '', rest] = line.split(/\\$|\$(?:private|public)_ipv/)
    const isSame =
      rest === undefined ? line === written : start.includes('=') && written.startsWith(start)
    return isSame || line.includes(JSON.stringify(`\n${written}`).slice(1, -1)) ? at + 1 : []
  })
  return matches.find((line) => line > unitAt) ?? matches[0] ?? 0
}

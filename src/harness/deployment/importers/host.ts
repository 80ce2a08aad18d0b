// The files of an etcd that runs directly on a host: a systemd unit with its drop-ins, an
// environment file, and etcd's own configuration file. Each can also describe a member on its own.

import { locationAt, type SourceText } from '../../../base/text/source.ts'
import { unwrapEtcdContainer } from '../../../machine/init/container.ts'
import { type Command, expandCommand } from '../../../machine/systemd/commands.ts'
import { loadUnit, type UnitDefinition } from '../../../machine/systemd/unit.ts'
import {
  type Deployment,
  type Limit,
  type Member,
  mergeDeployments,
  type Obstacle,
  type Position,
  throwNotUnderstood,
  type Word,
} from '../deployment.ts'
import {
  createCommandLimit,
  createLimit,
  createRestartLimit,
  createVariablesLimit,
} from '../limits.ts'
import { findConfigPath, getSetting, listInitialCluster, listUrls } from '../settings.ts'
import { baseName, readLaunch, runsEtcd } from './command.ts'
import { findLine, readVariables } from './environment.ts'

export interface HostFiles {
  readonly units: readonly SourceText[]
  readonly environments: readonly SourceText[]
  readonly configs: readonly SourceText[]
}

/**
 * Imports the files of one or more hosts. An environment or configuration file that no unit refers
 * to counts as a separate member.
 */
export function importHostFiles(files: HostFiles): Deployment {
  const used = new Set<SourceText>()
  const findFiles: FindFiles = (kind, path, from) => {
    const named = files[kind].filter(({ file }) => baseName(file) === baseName(path))
    const beside = named.filter(({ file }) => directoryOf(file) === directoryOf(from.file))
    // If no given file has the base name of `path`, each file of that kind is taken to be one
    // member's copy.
    const found = [beside, named, files[kind]].find(({ length }) => length > 0) ?? []
    for (const source of found) used.add(source)
    return found
  }
  const units = groupDropIns(files.units).map((group) => importUnit(group, findFiles))
  const environments = files.environments
    .filter((source) => !used.has(source))
    .flatMap((source) => withConfigFile(importEnvironment(source), findFiles))
  const configs = files.configs.filter((source) => !used.has(source)).map(importConfig)
  return mergeDeployments([...units, { members: [...environments, ...configs] }])
}

/** Returns the given files that may be copies of the host's file at `path`. */
type FindFiles = (
  kind: 'environments' | 'configs',
  path: string,
  from: SourceText,
) => readonly SourceText[]

const directoryOf = (file: string): string => file.slice(0, file.length - baseName(file).length)

const createMember = (at: Position, fields: Partial<Member>): Member => ({
  name: null,
  at,
  platform: { kind: 'systemd' },
  container: null,
  args: [],
  env: new Map(),
  configFile: null,
  imageTag: null,
  volumes: null,
  ...fields,
})

function importEnvironment(source: SourceText): Member {
  const env = readVariables(source)
  const shell = [...env].find(
    ([name, { text }]) => name.startsWith('ETCD_') && /\$[({\w]|`/.test(text),
  )?.[1]
  if (shell !== undefined) {
    throwNotUnderstood(
      shell.at,
      'This value contains a variable or a command. A shell would expand it, but systemd and Docker do not.',
      'Write out the value that etcd should get.',
    )
  }
  return createMember({ source, line: 1 }, { env })
}

function importConfig(source: SourceText): Member {
  const at = { source, line: 1 }
  const path = '/etc/etcd/etcd.conf.yml'
  return createMember(at, {
    args: [{ text: `--config-file=${path}`, at }],
    configFile: { path, source },
  })
}

function withConfigFile(member: Member, findFiles: FindFiles): readonly Member[] {
  const setting = findConfigPath(member)
  if (setting === undefined) return [member]
  const sources = findFiles('configs', setting.text, member.at.source)
  if (sources.length === 0) throwMissingFile(setting.at, setting.text)
  return sources.map((source) => ({ ...member, configFile: { path: setting.text, source } }))
}

function throwMissingFile(at: Position, path: string): never {
  return throwNotUnderstood(
    at,
    `etcd's settings are in ${path}, which is not among the given files.`,
    'Pass that file too.',
  )
}

/** The end of a line that lacks a backslash, although the next line begins with a flag. */
const BROKEN_COMMAND = /(?<=^[ \t]*(?:ExecStart=|-).*[^\\\s])[ \t\r]*(?=\n[ \t]*--?[a-z])/gm

/**
 * Finds missing backslashes in a multi-line `ExecStart=`. systemd starts etcd with the flags up to
 * the missing backslash, and only warns about the remaining lines.
 */
export const findBrokenCommands = (source: SourceText): readonly Obstacle[] =>
  [...source.text.matchAll(BROKEN_COMMAND)].map(({ index }) => ({
    name: 'missing-backslash',
    at: { source, line: source.text.slice(0, index).split('\n').length },
    cause: 'This line ends the command, so systemd ignores the flags on the following lines.',
    fix: 'End the line with a backslash.',
    isFatal: true,
  }))

/** A unit file, if it was given, followed by its drop-ins. */
type UnitFiles = readonly [SourceText, ...SourceText[]]

function groupDropIns(sources: readonly SourceText[]): readonly UnitFiles[] {
  const groups = new Map<string, UnitFiles>()
  for (const source of sources.toSorted((a, b) => (a.file < b.file ? -1 : 1))) {
    const unit = source.file.replace(/\.d[/\\][^/\\]+$/, '')
    const earlier = groups.get(unit)
    groups.set(unit, earlier === undefined ? [source] : [...earlier, source])
  }
  return [...groups.values()]
}

/**
 * The placeholder for systemd's `%H` (the host name), until `--initial-cluster` shows what the host
 * is called.
 */
const UNKNOWN_HOSTNAME = 'unknown-hostname'

function importUnit(sources: UnitFiles, findFiles: FindFiles): Deployment {
  const build = (hostname: string) => buildUnitMembers(sources, findFiles, hostname)
  const { members, assumptions, absentFile } = build(UNKNOWN_HOSTNAME)
  const named = members.map((member, index): Partial<Deployment> => {
    if (getSetting(member, 'name')?.text !== UNKNOWN_HOSTNAME) return { members: [member] }
    const urls = listUrls(member, 'initial-advertise-peer-urls')
    const entries = listInitialCluster(member)
    const hostname = (entries.find(({ url }) => urls.includes(url)) ?? entries[0])?.name ?? 'etcd'
    return {
      members: build(hostname).members.slice(index, index + 1),
      assumptions: [`%H, the host's name, is ${hostname}.`],
    }
  })
  const limits = members.length === 0 ? [] : sources.flatMap(findUnitLimits)
  const hook = limits.find(
    ({ subject, affectsRestarts }) => subject === 'ExecStartPre=' && affectsRestarts,
  )
  const generated =
    hook === undefined || absentFile === undefined
      ? []
      : [createVariablesLimit(hook.at, `the variables that may be written to ${absentFile}`)]
  return mergeDeployments([{ assumptions, limits: [...limits, ...generated] }, ...named])
}

/** A setting of a unit, in a unit file, in YAML or in a JSON string. */
const UNIT_SETTING = /(?:^[ \t]*|\\n)([A-Z]\w+)=[-@+!:]*((?:\\\n|\\[^n]|[^\\\n])+)/gm

/**
 * Returns a `Limit` for each systemd setting that is not simulated, in a unit file or in user-data.
 */
export const findUnitLimits = (source: SourceText): readonly Limit[] =>
  [...source.text.matchAll(UNIT_SETTING)].flatMap(({ 1: key = '', 2: text = '', index }) => {
    const at = { source, line: locationAt(source, index).line }
    const subject = `${key}=`
    if (/^Exec(Condition|StartPre|StartPost|Stop|StopPost)$/.test(key))
      return createCommandLimit(at, subject, [{ text, at }])
    if (key === 'ExecStart' && /\b(docker|podman|rkt) run\b[\s\S]*\/etcd\b/.test(text))
      return createRestartLimit(at, "the container's volumes and network")
    if (key === 'ExecStart' && /etcd[cu]tl|\.sh\b/.test(text))
      return createCommandLimit(at, 'the script or etcdctl command of ExecStart=', [{ text, at }])
    if (/^(WatchdogSec|RuntimeMaxSec|RuntimeDirectory|TemporaryFileSystem)$/.test(key))
      return createRestartLimit(at, subject)
    return /^(PrivateNetwork|IPAddressDeny|ProtectSystem|MemoryMax|Condition\w+)$/.test(key)
      ? createLimit(at, subject)
      : []
  })

function buildUnitMembers(sources: UnitFiles, findFiles: FindFiles, hostname: string) {
  const [first] = sources
  const quadlet = findLine(first, (line) => line.trim() === '[Container]')
  if (quadlet !== undefined) {
    throwNotUnderstood(
      quadlet,
      'Quadlet files are not supported.',
      'Pass the unit that Podman generates, which `systemctl cat` prints.',
    )
  }
  const name = /([\w@.-]+\.service)(?:\.d[/\\].*)?$/.exec(first.file)?.[1] ?? 'etcd.service'
  const locate = (text: string): Position | undefined =>
    sources
      .map((source) => findLine(source, (line) => line.includes(text)))
      .findLast((at) => at !== undefined)
  const start = locate('ExecStart=') ?? { source: first, line: 1 }
  const unit = loadGivenUnit(name, sources, hostname)
  const [commandLine] = unit?.commands ?? []
  if (unit === undefined || commandLine === undefined || unit.loadError !== null) {
    const reason = [...(unit?.warnings ?? []), unit?.loadError ?? ''].join(' ')
    throwNotUnderstood(
      start,
      `systemd cannot start this unit. ${reason}`.trim(),
      'Give it one valid ExecStart= line.',
    )
  }
  if (!/etcd/.test([commandLine.path, ...commandLine.words].join(' ')))
    return { members: [], assumptions: [] }
  const paths = [
    ...unit.environmentFiles,
    ...commandLine.words.flatMap(
      (word, index, words) =>
        /^--env-file=(.+)/.exec(word)?.[1] ?? (words[index - 1] === '--env-file' ? word : []),
    ),
  ]
  const environments = [...new Set(paths.flatMap((path) => findFiles('environments', path, first)))]
  const isNamed = (source: SourceText) =>
    paths.filter((path) => baseName(path) === baseName(source.file)).length > 0
  // Environment files that the unit names all apply to one member. Otherwise the given files are
  // taken to be alternatives, one for each member.
  const areAllNamed =
    environments.every(isNamed) &&
    new Set(environments.map(({ file }) => baseName(file))).size === environments.length
  const variants = areAllNamed ? [environments] : environments.map((source) => [source])
  const [missing] = environments.length === 0 ? paths : []
  const members = variants.flatMap((variant) => {
    const text = variant.map((source) => source.text).join('\n')
    const files = new Map(paths.map((path) => [path.replace(/^-/, ''), text]))
    const command = expandCommand(commandLine, unit, files)
    const container = command && unwrapEtcdContainer(command, unit, files)
    const variables = new Map(variant.flatMap((source) => [...readVariables(source)]))
    const launch = toLaunch(
      container?.command ?? command,
      (word) => variables.get(word)?.at ?? locate(word) ?? start,
    )
    if (launch === undefined) return []
    const isIncomplete =
      launch.args.length === 0 || commandLine.words.some((word) => /\$[{\w]/.test(word))
    if (missing !== undefined && (isIncomplete || !missing.startsWith('-'))) {
      throwMissingFile(locate(missing) ?? start, missing.replace(/^-/, ''))
    }
    const imageTag = container?.imageTag ?? launch.env.get('ETCD_IMAGE_TAG')?.text ?? null
    return withConfigFile(
      createMember(start, {
        ...launch,
        imageTag: imageTag === '' ? 'latest' : imageTag,
      }),
      findFiles,
    )
  })
  const ignored = unit.warnings.map(
    (warning) => `systemd ignores a line of ${first.file}: ${warning.replace(/^\S+ /, '')}`,
  )
  const absentFile = missing?.slice(1)
  return {
    members,
    absentFile,
    assumptions: [
      ...(absentFile === undefined ? [] : [`${absentFile} does not exist.`]),
      ...ignored,
    ],
  }
}

/** Loads a unit with its drop-ins. If only drop-ins are given, the unit is assumed to run plain `etcd`. */
function loadGivenUnit(
  name: string,
  sources: UnitFiles,
  hostname: string,
): UnitDefinition | undefined {
  const path = `/etc/systemd/system/${name}`
  const isDropIn = ({ file, text }: SourceText) =>
    /\.d[/\\][^/\\]+$/.test(file) || !/^\s*ExecStart\s*=/m.test(text)
  const files = new Map([
    [path, '[Service]\nExecStart=/usr/bin/etcd\n'],
    ...sources.map(
      (source, index) =>
        [isDropIn(source) ? `${path}.d/${100 + index}.conf` : path, source.text] as const,
    ),
  ])
  return loadUnit(name, files, {
    machineId: '0'.repeat(32),
    bootId: '0'.repeat(32),
    hostname,
    kernel: '',
  })
}

/** Returns undefined if the command does not run the etcd server. */
function toLaunch(
  command: Command | undefined,
  locate: (text: string) => Position,
): Pick<Member, 'args' | 'env'> | undefined {
  if (command === undefined) return undefined
  const program = /^etcd(2|-wrapper)?$/.test(command.program) ? 'etcd' : command.path
  const words = [program, ...command.args].map(
    (text): Word => ({ text, at: locate(text.replace(/=.*/s, '=')) }),
  )
  const env = new Map(
    [...command.environment].map(([name, text]) => [name, { text, at: locate(name) }]),
  )
  return runsEtcd(words, 'etcd') ? readLaunch(words, env, (name) => env.get(name)?.text) : undefined
}

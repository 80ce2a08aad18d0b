// Decides whether a unit that etcd does not depend on could affect it all the same.

import { readSetting } from '../../base/text/flag-variable.ts'
import { imageOf, listSpellings } from '../image/image.ts'
import { canMean, listPaths, matchesGlob, overlaps } from '../image/paths.ts'
import type { Command } from '../systemd/commands.ts'
import { resolveSpecifiers } from '../systemd/specifiers.ts'
import type { UnitDefinition } from '../systemd/unit.ts'
import { readEffectiveSetting, unwrapEtcdContainer } from './container.ts'
import {
  listVolumes,
  parseOptions,
  toHostPath,
  toRuntimeCall,
  valuesOf,
} from './container-options.ts'
import { toEtcdCommand } from './etcd-command.ts'
import { listMainCommands, listUnitEtcds, SPECIFIERS, withOptionalFiles } from './setup.ts'

type Files = ReadonlyMap<string, string>
type Units = readonly UnitDefinition[]

export const isStockFile = (path: string, files: Files): boolean =>
  ['/etc/environment', ...imageOf(files).files, ...imageOf(files).metadata.files].includes(path)

/** Returns the data directories that the units set for etcd, as paths of the host. */
export const listDataDirs = (units: Units, files: Files): readonly string[] =>
  units.map(withOptionalFiles).flatMap((unit) =>
    listMainCommands(unit, files).flatMap((command) => {
      const etcd = toEtcdCommand(command, unit, files)
      if (etcd === undefined) return []
      const container = unwrapEtcdContainer(command, unit, files)
      if (container !== undefined) return container.hostDataDirs
      // The wrapper mounts the directory that the unit's variable names into its container.
      if (etcd.executable === 'etcd-wrapper')
        return command.environment.get('ETCD_DATA_DIR') ?? '/var/lib/etcd'
      const configFile = files.get(readSetting('config-file', etcd.args, etcd.env) ?? '')
      return readEffectiveSetting('data-dir', etcd.args, etcd.env, configFile) ?? []
    }),
  )

/** Returns the text of a command and, transitively, of the files that it names, without comments. */
export function withScripts({ path, args }: Command, files: Files): string {
  const texts = new Set([[path, ...args].join(' ')])
  for (const text of texts) {
    const paths = listPaths(text)
    for (const [file, content] of files) {
      // A script may be found through PATH.
      const isNamed = content.startsWith('#!')
        ? text.split(/[^\w@.+-]+/).includes(file.slice(file.lastIndexOf('/') + 1))
        : paths.includes(file)
      if (isNamed) texts.add(content.replace(/^[ \t]*#.*/gm, ''))
    }
  }
  return [...texts].join('\n')
}

/** Matches a command line or a script that runs etcd's executable or image. */
export const STARTS_ETCD = /(bin\/|exec )etcd2?(?![\w./-])|\brun\b.*\/etcd:\S+ (?!\S*etcd[cu]tl)/s

const KILLS_ETCD = /kill\w* (-\S+ )*etcd2?(?![\w./-])/

/** Matches a call of a program that changes etcd's data or members, or the firewall. */
export const ACTS_ON_CLUSTER = /(?<![\w.-])(etcdctl|ip6?tables(-\w+)*|nft)(?![\w./-])/

/** Matches the stock units that load firewall rules. Their files are stubs. */
export const FIREWALL_UNIT = /^(ip6?tables|nftables)(-restore)?\.service$/

/** Returns the paths of the host that a command names. Another container sees only its volumes. */
function listHostPaths(command: Command, files: Files): readonly string[] {
  const call = toRuntimeCall(command)
  if (call?.verb !== 'run') return listPaths(withScripts(command, files))
  const { options, rest } = parseOptions(call.args)
  const volumes = listVolumes(options)
  return [
    ...volumes.flatMap(({ source }) => listPaths(source ?? '')),
    ...listPaths(rest.join(' ')).flatMap((path) => toHostPath(volumes, path) ?? []),
    ...valuesOf(options, '--env-file'),
  ]
}

/** Matches a command that starts or kills etcd, controls its unit or names one of its files. */
export function matchInterference(etcdUnits: Units, files: Files): (command: Command) => boolean {
  const options = etcdUnits
    .flatMap(({ commands, preCommands }) => [...preCommands, ...commands])
    .flatMap(({ words }) => words)
    .join(' ')
  const dataDirs = listDataDirs(etcdUnits, files)
  const ownFiles = [
    ...etcdUnits.flatMap(({ environmentFiles }) => environmentFiles),
    ...etcdUnits
      .flatMap((unit) => listUnitEtcds(unit, files))
      .flatMap(({ args, env }) => readSetting('config-file', args, env) ?? []),
    ...(options.match(/(?<=env-file[= ])\S+/g) ?? []),
  ]
    .map((path) => path.replace(/^-/, ''))
    .filter((path) => !isStockFile(path, files))
  const unitFiles = etcdUnits.flatMap(({ name }) => [name, `${name}.d`])
  const unitNames = etcdUnits.flatMap(({ name }) => [name, name.replace('.service', '')])
  const containers = options.match(/(?<=--name[= ])\S+/g) ?? []
  // A data directory in a named volume begins with that name.
  const volumes = dataDirs.flatMap((directory) => directory.split('/')[0] || [])
  const isOwn = (path: string) =>
    dataDirs.some((directory) => overlaps(path, directory)) ||
    ownFiles.some((file) => canMean(path, file) || matchesGlob(file, path)) ||
    path.split('/').some((name) => unitFiles.includes(name))
  return (command) => {
    const text = withScripts(command, files)
    return (
      STARTS_ETCD.test(text) ||
      KILLS_ETCD.test(text) ||
      listHostPaths(command, files).some((path) =>
        listSpellings(imageOf(files), path).some(isOwn),
      ) ||
      hasCall(text, /(docker|podman)( -.*)? volume (rm|remove) .*/g, volumes) ||
      hasCall(text, /systemctl .*(start|stop|kill|mask|able) .*/g, unitNames) ||
      hasCall(
        text,
        /(docker|podman)( -.*| container)? (restart|stop|kill|rm|pause) .*/g,
        containers,
      )
    )
  }
}

/** Returns true if a match of `call` has one of the names as a whole word. */
const hasCall = (command: string, call: RegExp, names: readonly string[]): boolean =>
  (command.match(call) ?? [])
    .flatMap((text) => text.split(/[^\w@.-]+/))
    .some((word) => names.includes(word))

/**
 * Returns true if a file of tmpfiles.d has a rule that removes files of one of the directories, at
 * boot or when they reach an age. Source: tmpfiles.d(5).
 */
export const removesFilesOf = (rules: string, directories: readonly string[]): boolean =>
  rules.split('\n').some((line) => {
    const [type = '', path = '', , , , age = '-'] = line.trim().split(/\s+/)
    const removes = /^[rRD]/.test(type) || (/^[devqQC]/.test(type) && age !== '-')
    const target = resolveSpecifiers(path, '', SPECIFIERS) ?? path
    return removes && directories.some((directory) => overlaps(target, directory))
  })

import { cleanPath } from '../../base/go/path.ts'
import {
  flagOf,
  structOf,
  structsOf,
  type TypedStruct,
  textOf,
  textsOf,
} from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import { errorAt, warningAt } from './entry.ts'

/** What is wrong with a path that must be given. Source: Ignition 2.17, config/v3_3/types/path.go. */
function pathProblem(path: string): string | undefined {
  if (path === '') return 'path not specified'
  if (!path.startsWith('/')) return 'path not absolute'
  return cleanPath(path) === path ? undefined : 'path is not fully simplified'
}

/** Errors of a node's path. */
export function checkPath(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  return errorAt(path, ['path'], pathProblem(textOf(struct, 'path')))
}

/** Errors of a directory. Source: Ignition 2.17, config/v3_4/types/directory.go. */
export function checkDirectory(
  struct: TypedStruct,
  path: ButanePath,
  minor: number,
): readonly ButaneEntry[] {
  return [...checkPath(struct, path), ...checkMode(struct, path, minor)]
}

/** Errors of a file. Source: Ignition 2.17, config/v3_4/types/file.go. */
export function checkFile(
  struct: TypedStruct,
  path: ButanePath,
  minor: number,
): readonly ButaneEntry[] {
  const isEmptied =
    flagOf(struct, 'overwrite') && !structOf(struct, 'contents').fields.has('source')
  const problem = 'overwrite must be false if source is unspecified'
  return [
    ...checkPath(struct, path),
    ...checkMode(struct, path, minor),
    ...errorAt(path, ['overwrite'], isEmptied ? problem : undefined),
  ]
}

const SPECIAL_BITS = 'setuid/setgid/sticky bits are not supported in spec versions older than 3.4.0'

function checkMode(struct: TypedStruct, path: ButanePath, minor: number): readonly ButaneEntry[] {
  const mode = struct.fields.get('mode')
  if (mode?.kind !== 'int') return []
  const isLegal = mode.value >= 0 && mode.value <= 0o7777
  const isSpecial = minor < 4 && (mode.value & 0o7000) !== 0
  return [
    ...errorAt(path, ['mode'], isLegal ? undefined : 'illegal file mode'),
    ...warningAt(path, ['mode'], isSpecial ? SPECIAL_BITS : undefined),
  ]
}

/** Errors between the parts of `storage`. Source: Ignition 2.17, config/v3_4/types/storage.go. */
export function checkStorage(storage: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const links = structsOf(storage, 'links')
  const behindLinks = (list: string, what: string) =>
    structsOf(storage, list).flatMap((node, position) =>
      behind(node, links).flatMap(() =>
        errorAt(path, [list, position], `${what} path includes link in config`),
      ),
    )
  return [
    ...behindLinks('directories', 'directory'),
    ...behindLinks('files', 'file'),
    ...links.flatMap((link, position) => [
      ...behind(link, links).flatMap(() =>
        errorAt(path, ['links', position], 'link path includes link in config'),
      ),
      ...checkLink(storage, link, [...path, 'links', position]),
    ]),
    ...checkDevices(storage, path),
  ]
}

/** The links that a path goes through. */
function behind(node: TypedStruct, links: readonly TypedStruct[]): readonly TypedStruct[] {
  return links.filter((link) => textOf(node, 'path').startsWith(`${textOf(link, 'path')}/`))
}

function checkLink(
  storage: TypedStruct,
  link: TypedStruct,
  path: ButanePath,
): readonly ButaneEntry[] {
  const target = textOf(link, 'target')
  if (target === '') return errorAt(path, ['target'], 'link target is required')
  if (!flagOf(link, 'hard')) return []
  const clean = target.startsWith('/') ? target : `${textOf(link, 'path')}/${target}`
  const directories = structsOf(storage, 'directories')
  const onDirectory = directories.filter((node) => textOf(node, 'path') === cleanPath(clean))
  return [
    ...onDirectory.flatMap(() => errorAt(path, [], 'hard link target is a directory')),
    ...['user', 'group'].flatMap((owner) =>
      ['id', 'name'].flatMap((name) => {
        const isGiven = structOf(link, owner).fields.has(name)
        return warningAt(path, [owner, name], isGiven ? IGNORED_OWNER : undefined)
      }),
    ),
  ]
}

const IGNORED_OWNER = 'user/group ignored for hard link'

function checkDevices(storage: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const disks = new Map(structsOf(storage, 'disks').map((disk) => [textOf(disk, 'device'), disk]))
  return structsOf(storage, 'filesystems').flatMap((filesystem, position) => {
    const disk = disks.get(textOf(filesystem, 'device'))
    if (disk === undefined) return []
    const below = ['filesystems', position, 'device']
    if (structsOf(disk, 'partitions').length > 0) {
      return warningAt(path, below, 'filesystem overwrites partitioned device')
    }
    const isWiped = !flagOf(filesystem, 'wipe_filesystem') && flagOf(disk, 'wipe_table')
    return warningAt(path, below, isWiped ? IMPLICIT_WIPE : undefined)
  })
}

const IMPLICIT_WIPE = 'device matches disk with wipeTable enabled; filesystem will be wiped'

const LABEL_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['ext4', 16],
  ['btrfs', 256],
  ['xfs', 12],
  ['swap', 15],
  ['vfat', 11],
])

/** Errors of a filesystem. Source: Ignition 2.17, config/v3_4/types/filesystem.go, Validate. */
export function checkFilesystem(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const mountPath = textOf(struct, 'path')
  return [
    ...errorAt(path, ['path'], mountPath === '' ? undefined : pathProblem(mountPath)),
    ...errorAt(path, ['device'], pathProblem(textOf(struct, 'device'))),
    ...errorAt(path, ['format'], formatProblem(struct)),
    ...errorAt(path, ['label'], filesystemLabelProblem(struct)),
  ]
}

function formatProblem(struct: TypedStruct): string | undefined {
  const format = textOf(struct, 'format')
  if (format !== '') {
    const isKnown = format === 'none' || LABEL_LENGTHS.has(format)
    return isKnown ? undefined : 'invalid filesystem format'
  }
  const isMore =
    ['path', 'label', 'uuid'].some((name) => textOf(struct, name) !== '') ||
    flagOf(struct, 'wipe_filesystem') ||
    ['mount_options', 'options'].some((name) => textsOf(struct, name).length > 0)
  return isMore ? WITHOUT_FORMAT : undefined
}

const WITHOUT_FORMAT =
  'format cannot be empty when path, label, uuid, wipeFilesystem, options, or mountOptions is specified'

function filesystemLabelProblem(struct: TypedStruct): string | undefined {
  const label = textOf(struct, 'label')
  const format = textOf(struct, 'format')
  if (label === '') return undefined
  if (format === '') return 'filesystem must specify format if label is specified'
  const longest = LABEL_LENGTHS.get(format)
  if (longest === undefined || label.length <= longest) return undefined
  return `filesystem labels cannot be longer than ${longest} characters when using ${format}`
}

import { cleanPath } from '../../base/go/path.ts'
import {
  boolField,
  stringField,
  stringListField,
  structField,
  structListField,
  type TypedStruct,
} from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import { errorAt, warningAt } from './entry.ts'

/** Validates a required path. Source: Ignition 2.17, config/v3_3/types/path.go. */
function validatePath(path: string): string | undefined {
  if (path === '') return 'path not specified'
  if (!path.startsWith('/')) return 'path not absolute'
  return cleanPath(path) === path ? undefined : 'path is not fully simplified'
}

/** Validates the path of a file, directory or link. */
export function checkPath(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  return errorAt(path, ['path'], validatePath(stringField(struct, 'path')))
}

/** Source: Ignition 2.17, config/v3_4/types/directory.go. */
export function checkDirectory(
  struct: TypedStruct,
  path: ButanePath,
  minor: number,
): readonly ButaneEntry[] {
  return [...checkPath(struct, path), ...checkMode(struct, path, minor)]
}

/** Source: Ignition 2.17, config/v3_4/types/file.go. */
export function checkFile(
  struct: TypedStruct,
  path: ButanePath,
  minor: number,
): readonly ButaneEntry[] {
  const isEmptied =
    boolField(struct, 'overwrite') && !structField(struct, 'contents').fields.has('source')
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

/**
 * Checks for conflicts between the entries of `storage`. Source: Ignition 2.17,
 * config/v3_4/types/storage.go.
 */
export function checkStorage(storage: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const links = structListField(storage, 'links')
  const checkAncestorLinks = (list: string, what: string) =>
    structListField(storage, list).flatMap((node, position) =>
      findAncestorLinks(node, links).flatMap(() =>
        errorAt(path, [list, position], `${what} path includes link in config`),
      ),
    )
  return [
    ...checkAncestorLinks('directories', 'directory'),
    ...checkAncestorLinks('files', 'file'),
    ...links.flatMap((link, position) => [
      ...findAncestorLinks(link, links).flatMap(() =>
        errorAt(path, ['links', position], 'link path includes link in config'),
      ),
      ...checkLink(storage, link, [...path, 'links', position]),
    ]),
    ...checkDevices(storage, path),
  ]
}

/** Returns the links that are ancestors of a node's path. */
function findAncestorLinks(
  node: TypedStruct,
  links: readonly TypedStruct[],
): readonly TypedStruct[] {
  return links.filter((link) =>
    stringField(node, 'path').startsWith(`${stringField(link, 'path')}/`),
  )
}

function checkLink(
  storage: TypedStruct,
  link: TypedStruct,
  path: ButanePath,
): readonly ButaneEntry[] {
  const target = stringField(link, 'target')
  if (target === '') return errorAt(path, ['target'], 'link target is required')
  if (!boolField(link, 'hard')) return []
  const clean = target.startsWith('/') ? target : `${stringField(link, 'path')}/${target}`
  const directories = structListField(storage, 'directories')
  const onDirectory = directories.filter((node) => stringField(node, 'path') === cleanPath(clean))
  return [
    ...onDirectory.flatMap(() => errorAt(path, [], 'hard link target is a directory')),
    ...['user', 'group'].flatMap((owner) =>
      ['id', 'name'].flatMap((name) => {
        const isGiven = structField(link, owner).fields.has(name)
        return warningAt(path, [owner, name], isGiven ? IGNORED_OWNER : undefined)
      }),
    ),
  ]
}

const IGNORED_OWNER = 'user/group ignored for hard link'

function checkDevices(storage: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const disks = new Map(
    structListField(storage, 'disks').map((disk) => [stringField(disk, 'device'), disk]),
  )
  return structListField(storage, 'filesystems').flatMap((filesystem, position) => {
    const disk = disks.get(stringField(filesystem, 'device'))
    if (disk === undefined) return []
    const below = ['filesystems', position, 'device']
    if (structListField(disk, 'partitions').length > 0) {
      return warningAt(path, below, 'filesystem overwrites partitioned device')
    }
    const isWiped = !boolField(filesystem, 'wipe_filesystem') && boolField(disk, 'wipe_table')
    return warningAt(path, below, isWiped ? IMPLICIT_WIPE : undefined)
  })
}

const IMPLICIT_WIPE = 'device matches disk with wipeTable enabled; filesystem will be wiped'

const MAX_LABEL_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['ext4', 16],
  ['btrfs', 256],
  ['xfs', 12],
  ['swap', 15],
  ['vfat', 11],
])

/** Source: Ignition 2.17, config/v3_4/types/filesystem.go, Validate. */
export function checkFilesystem(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const mountPath = stringField(struct, 'path')
  return [
    ...errorAt(path, ['path'], mountPath === '' ? undefined : validatePath(mountPath)),
    ...errorAt(path, ['device'], validatePath(stringField(struct, 'device'))),
    ...errorAt(path, ['format'], validateFormat(struct)),
    ...errorAt(path, ['label'], validateFilesystemLabel(struct)),
  ]
}

function validateFormat(struct: TypedStruct): string | undefined {
  const format = stringField(struct, 'format')
  if (format !== '') {
    const isKnown = format === 'none' || MAX_LABEL_LENGTHS.has(format)
    return isKnown ? undefined : 'invalid filesystem format'
  }
  const needsFormat =
    ['path', 'label', 'uuid'].some((name) => stringField(struct, name) !== '') ||
    boolField(struct, 'wipe_filesystem') ||
    ['mount_options', 'options'].some((name) => stringListField(struct, name).length > 0)
  return needsFormat ? WITHOUT_FORMAT : undefined
}

const WITHOUT_FORMAT =
  'format cannot be empty when path, label, uuid, wipeFilesystem, options, or mountOptions is specified'

export function validateFilesystemLabel(struct: TypedStruct): string | undefined {
  const label = stringField(struct, 'label')
  const format = stringField(struct, 'format')
  if (label === '') return undefined
  if (format === '') return 'filesystem must specify format if label is specified'
  const maxLength = MAX_LABEL_LENGTHS.get(format)
  if (maxLength === undefined || label.length <= maxLength) return undefined
  return `filesystem labels cannot be longer than ${maxLength} characters when using ${format}`
}

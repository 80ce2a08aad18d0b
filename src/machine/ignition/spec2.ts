// Ignition spec 2, as Ignition 0.36 applies it: its types and its rules, each stated as a difference
// from spec 3. A config is a sequence of writes, so entries may repeat; files.ts combines them.
//
// Departure: Flatcar with Ignition 2 converts such a config to spec 3.1 instead, and refuses some
// valid ones. docs/reference/clusters.md lists them. See `ignition-spec-2` in docs/fidelity.md.
// Source: flatcar/ignition v0.36.2, config/v2_0/types to config/v2_4/types.

import { goQuote } from '../../base/go/quote.ts'
import {
  boolField,
  stringField,
  structField,
  structListField,
  type TypedStruct,
} from '../cloudinit/decode.ts'
import type { ButaneEntry } from './butane-report.ts'
import { BOOL, BUTANE_SCHEMA, INT, RESOURCE, TEXT, TEXTS } from './butane-schema.ts'
import {
  type ButaneStruct,
  type ButaneType,
  defineField,
  listType,
  schemaForGeneration,
  structType,
} from './butane-type.ts'
import { type StructNode, walkStructs } from './butane-walk.ts'
import { checkStruct, suffixOf, validateUnitContents } from './check.ts'
import { validateFilesystemLabel } from './check-storage.ts'
import { errorAt, warningAt } from './entry.ts'
import { rootPath } from './files.ts'
import { validateSourceUrl } from './resource.ts'

type Fields = Readonly<Record<string, ButaneType>>

const fieldsOf = (fields: Fields) =>
  Object.entries(fields).map(([name, type]) => defineField(name, type))
const struct = (name: string, fields: Fields) => structType(name, fieldsOf(fields))

const ACCOUNT = {
  gecos: TEXT,
  groups: TEXTS,
  home_dir: TEXT,
  primary_group: TEXT,
  shell: TEXT,
  uid: INT,
  no_create_home: BOOL,
  no_log_init: BOOL,
  no_user_group: BOOL,
  system: BOOL,
}
const NAMED_TEXT = { contents: TEXT, name: TEXT }
const NETWORKD_UNIT = { ...NAMED_TEXT, dropins: listType(struct('NetworkdDropin', NAMED_TEXT)) }
const MOUNT = {
  device: TEXT,
  format: TEXT,
  label: TEXT,
  options: TEXTS,
  uuid: TEXT,
  wipe_filesystem: BOOL,
  create: struct('Create', { force: BOOL, options: TEXTS }),
}

/** The fields that spec 3.1 lacks or gives another type, by struct. */
const OWN_FIELDS: Readonly<Record<string, Fields>> = {
  Config: {
    networkd: struct('Networkd', { units: listType(struct('Networkdunit', NETWORKD_UNIT)) }),
  },
  IgnitionConfig: { append: listType(RESOURCE) },
  PasswdUser: { create: struct('Usercreate', ACCOUNT) },
  Directory: { filesystem: TEXT },
  File: { filesystem: TEXT, append: BOOL },
  Link: { filesystem: TEXT },
  Filesystem: { name: TEXT, mount: struct('Mount', MOUNT) },
  Partition: { size: INT, start: INT },
  Unit: { enable: BOOL },
}

/** Element `n` matches each `Struct.field` that came after spec 2.n. */
const ADDED_AFTER = [
  /\.(timeouts|directories|links|enabled|guid)$|^Node\w+\.name|^Mount\.(?!create|device|format)|^PasswdUser\.(?!create|name|password|ssh)/,
  /\.(security|overwrite)$|^(File\.append|Networkdunit\.dropins|Raid\.options)/,
  /^Partition\.(should_exist|size_mib|start_mib|wipe_partition_entry)/,
  /\.(proxy|http_headers)$/,
  /\.merge$|^Filesystem\.(?!name|path|mount$)/,
]

export const SPEC_2_VERSIONS: readonly string[] = ADDED_AFTER.map((_, minor) => `2.${minor}.0`)

/** Returns the schema of spec 2.`minor`, keyed by Butane's field names. */
export function spec2Schema(minor: number): ButaneStruct {
  const isKnown = (name: string) => !ADDED_AFTER.slice(minor).some((added) => added.test(name))
  const adaptType = (type: ButaneType): ButaneType => {
    if (type.kind === 'list') return { ...type, of: adaptType(type.of) }
    return type.kind === 'struct' ? adapt(type) : type
  }
  const adapt = ({ name, fields }: ButaneStruct): ButaneStruct => {
    const own = OWN_FIELDS[name] ?? {}
    const all = [...fields.filter((field) => !(field.name in own)), ...fieldsOf(own)]
    const known = all.filter((field) => isKnown(`${name}.${field.name}`))
    // Spec 2 does not tell empty contents from none.
    const adapted = known.map((field) =>
      defineField(field.name, adaptType(field.type), {
        presence: field.name === 'contents' ? 'plain' : field.presence,
      }),
    )
    return structType(name, adapted)
  }
  return adapt(schemaForGeneration(BUTANE_SCHEMA, 2))
}

/**
 * Validates a config of spec 2.`minor`.
 *
 * Departure: disks, RAID arrays, proxies, HTTP headers and the deprecated `create` objects are
 * checked only for their keys and types. See `ignition-validation` in docs/fidelity.md.
 */
export function validateSpec2(
  schema: ButaneStruct,
  config: TypedStruct,
  minor: number,
): readonly ButaneEntry[] {
  return walkStructs(schema, config).flatMap((node) => check(node, minor))
}

function check(node: StructNode, minor: number): readonly ButaneEntry[] {
  const { type, struct, path } = node
  const text = (name: string) => stringField(struct, name)
  const has = (name: string) => struct.fields.has(name)
  const error = (name: string, isWrong: boolean, problem: string) =>
    isWrong ? errorAt(path, [name], problem) : []
  const absolute = (name: string) => error(name, !text(name).startsWith('/'), 'path not absolute')
  const networkd = (suffixes: readonly string[], what: string) => [
    ...errorAt(path, ['contents'], validateUnitContents(text('contents'))),
    ...error(
      'name',
      !suffixes.includes(suffixOf(text('name'))),
      `invalid networkd ${what} extension`,
    ),
  ]
  switch (type.name) {
    case 'Config':
      return checkWrites(struct)
    case 'Directory':
    case 'File':
    case 'Link': {
      const mode = struct.fields.get('mode')
      const isIllegal = mode?.kind === 'int' && (mode.value < 0 || mode.value > 0o7777)
      const isUnset = mode === undefined && minor >= 2 && type.name !== 'Link'
      const isBoth = boolField(struct, 'append') && boolField(struct, 'overwrite')
      return [
        ...error('filesystem', text('filesystem') === '', 'no filesystem specified'),
        ...absolute('path'),
        ...error('mode', isIllegal, 'illegal file mode'),
        ...warningAt(path, ['mode'], isUnset ? 'permissions unset, defaulting to 0000' : undefined),
        ...error('append', isBoth, 'cannot set both append and overwrite to true'),
      ]
    }
    case 'Filesystem': {
      if (!has('mount')) {
        return has('path')
          ? absolute('path')
          : errorAt(path, [], 'filesystem is missing mount or path')
      }
      return error('path', has('path'), 'filesystem has both mount and path defined')
    }
    case 'Mount': {
      if (struct.fields.size === 0) return []
      const formats = ['ext4', 'btrfs', 'xfs', ...(minor === 0 ? [] : ['swap', 'vfat'])]
      return [
        ...absolute('device'),
        ...error('format', !formats.includes(text('format')), 'invalid filesystem format'),
        ...errorAt(path, ['label'], validateFilesystemLabel(struct)),
      ]
    }
    case 'Networkdunit':
      return networkd(['.link', '.netdev', '.network'], 'unit')
    case 'NetworkdDropin':
      return networkd(['.conf'], 'drop-in')
    case 'Resource': {
      const schemes = ['http', 'https', 'oem', ...(minor === 0 ? [] : ['tftp', 's3'])]
      const isCompression = ['', 'gzip'].includes(text('compression'))
      return [
        ...error('compression', !isCompression, 'invalid compression method'),
        ...errorAt(path, ['source'], validateSourceUrl(text('source'), schemes)),
      ]
    }
    case 'Verification':
      if (!text('hash').startsWith('sha256-')) return checkStruct(node, 0)
      return errorAt(path, ['hash'], 'unrecognized hash function')
    default:
      return SAME_AS_SPEC_3.has(type.name) ? checkStruct(node, 0) : []
  }
}

const SAME_AS_SPEC_3 = new Set(['NodeUser', 'NodeGroup', 'Unit', 'Dropin'])

/**
 * Finds the writes that fail: to an undefined filesystem, or to a path that an earlier entry has
 * taken. A file replaces that entry by default, and a link does not.
 *
 * Departure: Ignition finds these while it writes. The boot stops either way.
 * Source: flatcar/ignition v0.36.2, internal/exec/stages/files/filesystemEntries.go.
 */
function checkWrites(config: TypedStruct): readonly ButaneEntry[] {
  const storage = structField(config, 'storage')
  const names = structListField(storage, 'filesystems').map((one) => stringField(one, 'name'))
  const references = structField(structField(config, 'ignition'), 'config')
  const mayDefineMore =
    structListField(references, 'append').length > 0 || references.fields.has('replace')
  const taken = new Set<string | undefined>()
  return ['directories', 'files', 'links'].flatMap((list) =>
    structListField(storage, list).flatMap((node, position) => {
      const at = ['storage', list, position]
      const name = stringField(node, 'filesystem')
      if (!['', 'root', ...names].includes(name)) {
        const report = mayDefineMore ? warningAt : errorAt
        return report(at, ['filesystem'], `the filesystem (${goQuote(name)}), was not defined`)
      }
      const path = rootPath(storage, node)
      const isTaken = path !== undefined && list !== 'directories' && taken.has(path)
      taken.add(path)
      const mayReplace = node.fields.has('overwrite')
        ? boolField(node, 'overwrite')
        : list === 'files'
      if (!isTaken || mayReplace) return []
      return errorAt(
        at,
        ['path'],
        `error creating ${goQuote(path)}: something else exists at that path`,
      )
    }),
  )
}

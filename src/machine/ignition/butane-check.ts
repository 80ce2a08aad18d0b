import { boolField, stringField, type TypedStruct } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { type StructNode, walkStructs } from './butane-walk.ts'

/**
 * Runs Butane's own validation, which precedes translation.
 *
 * Source: Butane 0.19.0, base/v0_4 and base/v0_5, validate.go.
 */
export function validateButaneConfig(
  schema: ButaneStruct,
  value: TypedStruct,
): readonly ButaneEntry[] {
  return walkStructs(schema, value).flatMap(checkStruct)
}

function checkStruct({ type, struct, path }: StructNode): readonly ButaneEntry[] {
  switch (type.name) {
    case 'Resource':
      return checkResource(struct, path)
    case 'Filesystem':
      return checkFilesystem(struct, path)
    case 'Directory':
    case 'File':
      return checkMode(struct, path, type.name)
    case 'Tree':
      return stringField(struct, 'local') === '' ? [error(path, 'local is required')] : []
    case 'Unit':
    case 'Dropin':
      return checkContents(struct, path)
    default:
      return []
  }
}

const error = (path: ButanePath, message: string): ButaneEntry => ({ kind: 'error', path, message })

function checkResource(struct: TypedStruct, path: ButanePath): ButaneEntry[] {
  const sources = ['local', 'inline', 'source'].filter((name) => struct.fields.has(name))
  const last = sources.at(-1)
  if (last === undefined || sources.length < 2) return []
  return [error([...path, last], 'only one of the following can be set: inline, local, source')]
}

function checkFilesystem(struct: TypedStruct, path: ButanePath): ButaneEntry[] {
  if (!boolField(struct, 'with_mount_unit')) return []
  const format = stringField(struct, 'format')
  if (format === '') {
    return [error([...path, 'format'], 'format is required if with_mount_unit is true')]
  }
  if (format === 'swap' || stringField(struct, 'path') !== '') return []
  const message = 'path is required if with_mount_unit is true and format is not swap'
  return [error([...path, 'path'], message)]
}

function checkContents(struct: TypedStruct, path: ButanePath): ButaneEntry[] {
  if (!struct.fields.has('contents_local') || !struct.fields.has('contents')) return []
  const message = 'only one of the following can be set: contents, contents_local'
  return [error([...path, 'contents_local'], message)]
}

const DECIMAL_MODE =
  'unreasonable mode would be reasonable if specified in octal; remember to add a leading zero'

function checkMode(
  struct: TypedStruct,
  path: ButanePath,
  kind: 'Directory' | 'File',
): ButaneEntry[] {
  const mode = struct.fields.get('mode')
  if (mode?.kind !== 'int' || !looksDecimal(mode.value, kind)) return []
  return [{ kind: 'warning', path: [...path, 'mode'], message: DECIMAL_MODE }]
}

/**
 * Returns true if a mode is atypical but would be typical if its decimal digits were read as octal.
 */
function looksDecimal(mode: number, kind: 'Directory' | 'File'): boolean {
  if (mode < 0 || !/^[0-7]{1,4}$/.test(String(mode))) return false
  return !isTypical(mode, kind) && isTypical(Number.parseInt(String(mode), 8), kind)
}

/**
 * Returns true if a mode is typical: the owner has at least the permissions of group and others,
 * write or execute implies read, and at least one class can read.
 *
 * Source: Butane 0.19.0, base/util/file.go, isTypicalMode.
 */
function isTypical(mode: number, kind: 'Directory' | 'File'): boolean {
  if (mode === 0) return true
  // Others, group, owner: each class must have at least the permissions of the previous one.
  let inherited = 0
  for (const shift of [0, 3, 6]) {
    const permissions = (mode >> shift) & 0o7
    const isSuperset = (permissions & inherited) === inherited
    const gainsExecute = (permissions & 1) !== 0 && (inherited & 5) === 4
    const lacksRead = (permissions & 3) !== 0 && (permissions & 4) === 0
    if (!isSuperset || gainsExecute || lacksRead) return false
    inherited |= permissions
  }
  if ((inherited & 4) === 0) return false
  return kind === 'Directory' ? isTypicalDirectory(mode, inherited) : isTypicalFile(mode, inherited)
}

function isTypicalDirectory(mode: number, all: number): boolean {
  if ((all & 1) === 0 || (mode & 0o4000) !== 0) return false
  return (mode & 0o3000) === 0 || (all & 2) !== 0
}

function isTypicalFile(mode: number, all: number): boolean {
  if ((mode & 0o6000) !== 0 && ((all & 1) === 0 || (mode & 2) !== 0)) return false
  return (mode & 0o1000) === 0
}

import { flagOf, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { allStructs, type Visited } from './butane-walk.ts'

/**
 * What Butane itself finds wrong before it translates.
 *
 * Source: Butane 0.19.0, base/v0_4 and base/v0_5, validate.go.
 */
export function checkSource(schema: ButaneStruct, value: TypedStruct): readonly ButaneEntry[] {
  return allStructs(schema, value).flatMap(checkStruct)
}

function checkStruct({ type, struct, path }: Visited): readonly ButaneEntry[] {
  switch (type.name) {
    case 'Resource':
      return checkResource(struct, path)
    case 'Filesystem':
      return checkFilesystem(struct, path)
    case 'Directory':
    case 'File':
      return checkMode(struct, path, type.name)
    case 'Tree':
      return textOf(struct, 'local') === '' ? [error(path, 'local is required')] : []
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
  if (!flagOf(struct, 'with_mount_unit')) return []
  const format = textOf(struct, 'format')
  if (format === '') {
    return [error([...path, 'format'], 'format is required if with_mount_unit is true')]
  }
  if (format === 'swap' || textOf(struct, 'path') !== '') return []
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

/** True for a mode that makes no sense, and would if its decimal digits were octal. */
function looksDecimal(mode: number, kind: 'Directory' | 'File'): boolean {
  if (mode < 0 || !/^[0-7]{1,4}$/.test(String(mode))) return false
  return !isTypical(mode, kind) && isTypical(Number.parseInt(String(mode), 8), kind)
}

/**
 * True when nothing about a mode surprises: who owns a file may do at least what others may, whoever may
 * write or execute may read, and somebody may read.
 *
 * Source: Butane 0.19.0, base/util/file.go, isTypicalMode.
 */
function isTypical(mode: number, kind: 'Directory' | 'File'): boolean {
  if (mode === 0) return true
  // Others, group, owner: each may do at least what the one before may.
  let less = 0
  for (const shift of [0, 3, 6]) {
    const rights = (mode >> shift) & 0o7
    const isWider = (rights & less) === less
    const gainsExecute = (rights & 1) !== 0 && (less & 5) === 4
    const isBlind = (rights & 3) !== 0 && (rights & 4) === 0
    if (!isWider || gainsExecute || isBlind) return false
    less |= rights
  }
  if ((less & 4) === 0) return false
  return kind === 'Directory' ? isTypicalDirectory(mode, less) : isTypicalFile(mode, less)
}

function isTypicalDirectory(mode: number, all: number): boolean {
  if ((all & 1) === 0 || (mode & 0o4000) !== 0) return false
  return (mode & 0o3000) === 0 || (all & 2) !== 0
}

function isTypicalFile(mode: number, all: number): boolean {
  if ((mode & 0o6000) !== 0 && ((all & 1) === 0 || (mode & 2) !== 0)) return false
  return (mode & 0o1000) === 0
}

import { goQuote } from '../../base/go/quote.ts'
import { parseUrl } from '../../base/go/url.ts'
import {
  boolField,
  stringField,
  structField,
  structListField,
  type TypedStruct,
} from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { type StructNode, walkStructs } from './butane-walk.ts'
import {
  checkDirectory,
  checkFile,
  checkFilesystem,
  checkPath,
  checkStorage,
} from './check-storage.ts'
import { errorAt, warningAt } from './entry.ts'
import { isEnabled } from './files.ts'
import { checkHash, checkResource, validateRequiredSource } from './resource.ts'
import { parseUnitSections } from './unit-text.ts'

/**
 * Runs Ignition's validation on a translated config, visiting structs in pre-order.
 *
 * @param minor - The minor version of the Ignition spec, e.g. 3 for 3.3.0.
 *
 * Departure: disks, partitions, RAID arrays and LUKS volumes are not validated. Filesystems are.
 * See `ignition-validation` in docs/fidelity.md.
 * Source: Ignition 2.17, config/v3_3/types and config/v3_4/types, Validate.
 */
export function validateIgnitionConfig(
  schema: ButaneStruct,
  config: TypedStruct,
  minor: number,
): readonly ButaneEntry[] {
  return walkStructs(schema, config).flatMap((visited) => checkStruct(visited, minor))
}

export function checkStruct(
  { type, struct, path }: StructNode,
  minor: number,
): readonly ButaneEntry[] {
  switch (type.name) {
    case 'Config':
      return checkConflicts(struct)
    case 'IgnitionConfig':
      return checkSources(struct, path, 'merge')
    case 'TLS':
      return checkSources(struct, path, 'certificate_authorities')
    case 'Proxy':
      return checkProxy(struct, path)
    case 'Resource':
      return checkResource(struct, path)
    case 'Verification':
      return checkHash(struct, path)
    case 'HTTPHeader':
      return checkHeader(struct, path)
    case 'NodeUser':
    case 'NodeGroup':
      return checkOwner(struct, path)
    case 'Systemd':
      return checkInstances(struct, path)
    case 'Unit':
      return checkUnit(struct, path)
    case 'Dropin':
      return checkDropIn(struct, path)
    default:
      return checkStorageStruct({ type, struct, path }, minor)
  }
}

function checkStorageStruct(visited: StructNode, minor: number): readonly ButaneEntry[] {
  const { type, struct, path } = visited
  switch (type.name) {
    case 'Storage':
      return checkStorage(struct, path)
    case 'Directory':
      return checkDirectory(struct, path, minor)
    case 'File':
      return checkFile(struct, path, minor)
    case 'Link':
      return checkPath(struct, path)
    case 'Filesystem':
      return checkFilesystem(struct, path)
    default:
      return []
  }
}

/** Rejects a file, directory or link at the path of a unit or drop-in. */
function checkConflicts(config: TypedStruct): readonly ButaneEntry[] {
  const unitPaths = new Set<string>()
  for (const unit of structListField(structField(config, 'systemd'), 'units')) {
    const path = `/etc/systemd/system/${stringField(unit, 'name')}`
    if (stringField(unit, 'contents') !== '') unitPaths.add(path)
    for (const dropIn of structListField(unit, 'dropins')) {
      if (stringField(dropIn, 'contents') !== '')
        unitPaths.add(`${path}.d/${stringField(dropIn, 'name')}`)
    }
  }
  const storage = structField(config, 'storage')
  return ['files', 'directories', 'links'].flatMap((list) =>
    structListField(storage, list).flatMap((node, position) => {
      if (!unitPaths.has(stringField(node, 'path'))) return []
      const path = ['storage', list, position, 'path']
      return errorAt(path, [], 'path conflicts with systemd unit or dropin')
    }),
  )
}

function checkSources(struct: TypedStruct, path: ButanePath, list: string): readonly ButaneEntry[] {
  return structListField(struct, list).flatMap((resource, position) =>
    errorAt(path, [list, position], validateRequiredSource(resource)),
  )
}

function checkProxy(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  return ['http_proxy', 'https_proxy'].flatMap((name) => {
    if (!struct.fields.has(name)) return []
    const parsed = parseUrl(stringField(struct, name))
    if (parsed.kind === 'failed') return errorAt(path, [name], 'unable to parse url')
    const { scheme } = parsed.url
    if (scheme !== 'http' && scheme !== 'https') {
      return errorAt(path, [name], 'proxies must be http(s)')
    }
    const isInsecure = scheme === 'http' && name === 'https_proxy'
    const problem = 'insecure plaintext HTTP proxy specified for HTTPS resources'
    return warningAt(path, [name], isInsecure ? problem : undefined)
  })
}

function checkHeader(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const hasName = stringField(struct, 'name') !== ''
  const hasValue = !struct.fields.has('value') || stringField(struct, 'value') !== ''
  return [
    ...errorAt(path, ['name'], hasName ? undefined : "HTTP header name can't be empty"),
    ...errorAt(path, ['value'], hasValue ? undefined : 'unable to parse HTTP header'),
  ]
}

function checkOwner(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const hasBoth = struct.fields.has('id') && stringField(struct, 'name') !== ''
  return errorAt(path, [], hasBoth ? 'cannot set both id and name' : undefined)
}

/** Warns about an enabled instance whose template unit has no [Install] section. */
function checkInstances(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const units = structListField(struct, 'units')
  return units.flatMap((unit, position) => {
    const name = stringField(unit, 'name')
    const template = /^(.+?@).+?\.service$/.exec(name)?.[1]
    if (template === undefined || !boolField(unit, 'enabled')) return []
    const named = units.findLast((other) => stringField(other, 'name') === `${template}.service`)
    const contents = named === undefined ? '' : stringField(named, 'contents')
    const read = parseUnitSections(contents)
    if (contents === '' || read.kind === 'failed' || read.sections.includes('Install')) return []
    const quoted = goQuote(`${template}.service`)
    const problem = `template unit ${quoted} for ${goQuote(name)} doesn't have Install section`
    return warningAt(path, ['units', position, 'contents'], problem)
  })
}

const UNIT_SUFFIXES = new Set(
  `.service .socket .device .mount .automount .swap .target .path .timer .snapshot .slice
  .scope`.split(/\s+/),
)

/** Returns the file extension including the dot, or an empty string. */
export const suffixOf = (name: string): string => /\.[^./]*$/.exec(name)?.[0] ?? ''

function checkUnit(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const name = stringField(struct, 'name')
  const isKnown = UNIT_SUFFIXES.has(suffixOf(name))
  const contents = stringField(struct, 'contents')
  const read = parseUnitSections(contents)
  const isWanted = isEnabled(struct) && contents !== '' && read.kind === 'sections'
  const lacksInstall = isWanted && !read.sections.includes('Install')
  return [
    ...errorAt(path, ['name'], isKnown ? undefined : 'invalid systemd unit extension'),
    ...errorAt(path, ['contents'], validateUnitContents(contents)),
    ...warningAt(path, ['contents'], lacksInstall ? withoutInstall(name) : undefined),
  ]
}

const withoutInstall = (name: string): string =>
  `unit ${goQuote(name)} is enabled, but has no install section so enable does nothing`

export function validateUnitContents(contents: string): string | undefined {
  const read = parseUnitSections(contents)
  return read.kind === 'failed' ? `invalid unit content: ${read.problem}` : undefined
}

function checkDropIn(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const isConf = suffixOf(stringField(struct, 'name')) === '.conf'
  return [
    ...errorAt(path, ['contents'], validateUnitContents(stringField(struct, 'contents'))),
    ...errorAt(path, ['name'], isConf ? undefined : 'invalid systemd drop-in extension'),
  ]
}

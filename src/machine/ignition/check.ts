import { goQuote } from '../../base/go/quote.ts'
import { parseUrl } from '../../base/go/url.ts'
import { flagOf, structOf, structsOf, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { allStructs, type Visited } from './butane-walk.ts'
import {
  checkDirectory,
  checkFile,
  checkFilesystem,
  checkPath,
  checkStorage,
} from './check-storage.ts'
import { errorAt, warningAt } from './entry.ts'
import { checkHash, checkResource, requiredSourceProblem } from './resource.ts'
import { readUnitText } from './unit-text.ts'

/**
 * What Ignition finds wrong in a translated document, each struct before those inside it.
 *
 * Departure: disks are not checked, neither their partitions nor arrays (RAID) and encrypted volumes (LUKS)
 * on them; filesystems are.
 *
 * @param minor Minor version of Ignition's format: 3 for 3.3.0.
 *
 * Source: Ignition 2.17, config/v3_3/types and config/v3_4/types, Validate.
 */
export function checkIgnition(
  schema: ButaneStruct,
  config: TypedStruct,
  minor: number,
): readonly ButaneEntry[] {
  return allStructs(schema, config).flatMap((visited) => checkStruct(visited, minor))
}

function checkStruct({ type, struct, path }: Visited, minor: number): readonly ButaneEntry[] {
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

function checkStorageStruct(visited: Visited, minor: number): readonly ButaneEntry[] {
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

/** A file may not stand where a unit or drop-in is written. */
function checkConflicts(config: TypedStruct): readonly ButaneEntry[] {
  const taken = new Set<string>()
  for (const unit of structsOf(structOf(config, 'systemd'), 'units')) {
    const path = `/etc/systemd/system/${textOf(unit, 'name')}`
    if (textOf(unit, 'contents') !== '') taken.add(path)
    for (const dropIn of structsOf(unit, 'dropins')) {
      if (textOf(dropIn, 'contents') !== '') taken.add(`${path}.d/${textOf(dropIn, 'name')}`)
    }
  }
  const storage = structOf(config, 'storage')
  return ['files', 'directories', 'links'].flatMap((list) =>
    structsOf(storage, list).flatMap((node, position) => {
      if (!taken.has(textOf(node, 'path'))) return []
      const path = ['storage', list, position, 'path']
      return errorAt(path, [], 'path conflicts with systemd unit or dropin')
    }),
  )
}

function checkSources(struct: TypedStruct, path: ButanePath, list: string): readonly ButaneEntry[] {
  return structsOf(struct, list).flatMap((resource, position) =>
    errorAt(path, [list, position], requiredSourceProblem(resource)),
  )
}

function checkProxy(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  return ['http_proxy', 'https_proxy'].flatMap((name) => {
    if (!struct.fields.has(name)) return []
    const parsed = parseUrl(textOf(struct, name))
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
  const hasName = textOf(struct, 'name') !== ''
  const hasValue = !struct.fields.has('value') || textOf(struct, 'value') !== ''
  return [
    ...errorAt(path, ['name'], hasName ? undefined : "HTTP header name can't be empty"),
    ...errorAt(path, ['value'], hasValue ? undefined : 'unable to parse HTTP header'),
  ]
}

function checkOwner(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const isTwice = struct.fields.has('id') && textOf(struct, 'name') !== ''
  return errorAt(path, [], isTwice ? 'cannot set both id and name' : undefined)
}

/** An enabled instance of a template that has nothing to enable. */
function checkInstances(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const units = structsOf(struct, 'units')
  return units.flatMap((unit, position) => {
    const name = textOf(unit, 'name')
    const template = /^(.+?@).+?\.service$/.exec(name)?.[1]
    if (template === undefined || !flagOf(unit, 'enabled')) return []
    const named = units.findLast((other) => textOf(other, 'name') === `${template}.service`)
    const contents = named === undefined ? '' : textOf(named, 'contents')
    const read = readUnitText(contents)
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

/** From the last dot of a name's last part; empty without one. */
const suffixOf = (name: string): string => /\.[^./]*$/.exec(name)?.[0] ?? ''

function checkUnit(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const name = textOf(struct, 'name')
  const isKnown = UNIT_SUFFIXES.has(suffixOf(name))
  const contents = textOf(struct, 'contents')
  const read = readUnitText(contents)
  const isWanted = flagOf(struct, 'enabled') && contents !== '' && read.kind === 'sections'
  const isIdle = isWanted && !read.sections.includes('Install')
  return [
    ...errorAt(path, ['name'], isKnown ? undefined : 'invalid systemd unit extension'),
    ...errorAt(path, ['contents'], contentProblem(contents)),
    ...warningAt(path, ['contents'], isIdle ? withoutInstall(name) : undefined),
  ]
}

const withoutInstall = (name: string): string =>
  `unit ${goQuote(name)} is enabled, but has no install section so enable does nothing`

function contentProblem(contents: string): string | undefined {
  const read = readUnitText(contents)
  return read.kind === 'failed' ? `invalid unit content: ${read.problem}` : undefined
}

function checkDropIn(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const isConf = suffixOf(textOf(struct, 'name')) === '.conf'
  return [
    ...errorAt(path, ['contents'], contentProblem(textOf(struct, 'contents'))),
    ...errorAt(path, ['name'], isConf ? undefined : 'invalid systemd drop-in extension'),
  ]
}

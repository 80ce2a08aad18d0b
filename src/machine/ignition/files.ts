import { flagOf, structOf, structsOf, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import { textOfDataUrl } from './data-url.ts'

/** A file that Ignition writes. */
export interface IgnitionFile {
  readonly path: string
  readonly content: string
}

const FOLDER = '/etc/systemd/system'
const PRESET = '/etc/systemd/system-preset/20-ignition.preset'

/**
 * The files that Ignition makes of a translated document, in the order in which it writes them: those of
 * `storage`, then drop-ins and units, last the preset that says which units are enabled.
 *
 * A masked unit is an empty file, as the link to /dev/null that it is reads. Files that are fetched from
 * elsewhere are left out.
 *
 * Source: Ignition 2.17, internal/exec/stages/files/units.go, createUnits.
 */
export function ignitionFiles(config: TypedStruct): readonly IgnitionFile[] {
  const units = structsOf(structOf(config, 'systemd'), 'units')
  return [...storedFiles(config), ...units.flatMap(unitFiles), ...presetFile(units)]
}

function storedFiles(config: TypedStruct): readonly IgnitionFile[] {
  return structsOf(structOf(config, 'storage'), 'files').flatMap((file) => {
    const contents = structOf(file, 'contents')
    const source = textOf(contents, 'source')
    const compression = textOf(contents, 'compression')
    const content = source === '' ? '' : textOfDataUrl(source, compression)
    return content === undefined ? [] : [{ path: textOf(file, 'path'), content }]
  })
}

function unitFiles(unit: TypedStruct): readonly IgnitionFile[] {
  const path = `${FOLDER}/${textOf(unit, 'name')}`
  const dropIns = structsOf(unit, 'dropins').flatMap((dropIn) => {
    if (!dropIn.fields.has('contents')) return []
    const name = textOf(dropIn, 'name')
    return [{ path: `${path}.d/${name}`, content: textOf(dropIn, 'contents') }]
  })
  const content = textOf(unit, 'contents')
  const own = content === '' ? [] : [{ path, content }]
  return [...dropIns, ...own, ...(flagOf(unit, 'mask') ? [{ path, content: '' }] : [])]
}

function presetFile(units: readonly TypedStruct[]): readonly IgnitionFile[] {
  const lines = units
    .filter((unit) => unit.fields.has('enabled'))
    .map((unit) => presetLine(textOf(unit, 'name'), flagOf(unit, 'enabled')))
  const content = [...new Set(lines)].sort().map((line) => `${line}\n`)
  return lines.length === 0 ? [] : [{ path: PRESET, content: content.join('') }]
}

/** `enable etcd@.service a` for the instance `etcd@a.service`. */
function presetLine(name: string, isEnabled: boolean): string {
  const verb = isEnabled ? 'enable' : 'disable'
  const [, template, instance, suffix] = /^([^@]+@)([^@]+)(\.[^.]+)$/.exec(name) ?? []
  if (template === undefined || !isEnabled) return `${verb} ${name}`
  return `${verb} ${template}${suffix} ${instance}`
}

import { complaintPosition, jsonComplaint } from '../../base/go/json-syntax.ts'
import type { LibyamlDocument } from '../../base/go/yaml-node.ts'
import { readLibyaml } from '../../base/go/yaml-parse.ts'
import { placeAt, sourceText } from '../../base/text/source.ts'
import type { Typed, TypedStruct } from '../cloudinit/decode.ts'
import { type ButaneEntry, type ButanePath, entryMark, formatEntry } from './butane-report.ts'
import { BUTANE } from './butane-schema.ts'
import {
  asOf,
  type ButaneStruct,
  type ButaneType,
  type Generation,
  goTypeName,
} from './butane-type.ts'
import { unusedKeys } from './butane-unused.ts'
import { checkIgnition } from './check.ts'
import { findDuplicates } from './duplicates.ts'
import { camelCase } from './json.ts'

/** What Ignition makes of a configuration in its own format. */
export type IgnitionReading =
  | {
      readonly kind: 'read'
      readonly document: LibyamlDocument
      /** By Butane's names of the fields, as `translateButane` gives it. */
      readonly config: TypedStruct
      /** By Ignition's names; an error means that the configuration is refused. */
      readonly entries: readonly ButaneEntry[]
    }
  | {
      readonly kind: 'refused'
      readonly problem: string
      /** Position in the text. */
      readonly at: number
    }

/** Which release of Butane's schema has the fields of a minor version of Ignition's format. */
const GENERATIONS: readonly Generation[] = [1, 2, 3, 4, 5]

/**
 * Reads a configuration of the third format: what Butane produces, or somebody wrote by hand.
 *
 * Departure: the second format, which Flatcar converts, is read as the first release of the third; what
 * that does not know is left out. A value of the wrong kind is told without the name of Go's struct.
 *
 * Source: Ignition 2.17, config/config.go, Parse; config/v3_4/config.go, Parse.
 */
export function readIgnition(written: string): IgnitionReading {
  const complaint = jsonComplaint(written)
  if (complaint !== undefined) {
    return { kind: 'refused', problem: complaint, at: complaintPosition(written) }
  }
  const text = inThirdFormat(written)
  const value = JSON.parse(text) as Json
  const minor = minorOf(versionOf(value))
  const generation = GENERATIONS[minor]
  if (generation === undefined) return refused('unsupported config version')
  const schema = asOf(BUTANE, generation)
  // JSON is YAML, too: its reader knows where everything stands.
  const document = readLibyaml(text, 'v3')
  if (document.kind === 'failed') return refused(document.problem)
  try {
    const config = fitStruct(value, withoutButane(schema), [])
    return { kind: 'read', ...examined(document, schema, config, minor) }
  } catch (misfit) {
    if (!(misfit instanceof Misfit)) throw misfit
    const { path, message } = misfit
    const at = entryMark(document, { kind: 'error', path, message }).index
    return { kind: 'refused', problem: message, at }
  }
}

/**
 * A configuration of the second format with the one key that units have under another name there; what
 * follows stays where it was if a blank stands behind the colon.
 *
 * Source: coreos/ign-converter, translate/v23tov30, translateUnits.
 */
function inThirdFormat(text: string): string {
  const version = versionOf(JSON.parse(text))
  if (typeof version !== 'string' || !version.startsWith('2.')) return text
  return text.replace(/"enable"(\s*): ?/g, '"enabled"$1:')
}

const refused = (problem: string): IgnitionReading => ({ kind: 'refused', problem, at: 0 })

/** Errors and warnings in Ignition's words, or why the text cannot be read at all. */
export function ignitionReport(text: string, reading: IgnitionReading): readonly string[] {
  if (reading.kind === 'read') {
    return reading.entries.map((entry) => formatEntry(reading.document, entry))
  }
  const { line, column } = placeAt(sourceText('', text), reading.at)
  return [`error at line ${line} col ${column}: ${reading.problem}`]
}

type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json }

const isMap = (value: Json | undefined): value is { readonly [name: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function versionOf(value: Json): Json | undefined {
  const ignition = isMap(value) ? value.ignition : undefined
  return isMap(ignition) ? ignition.version : undefined
}

/** Minor version of the third format; -1 when the version is none that is known. */
function minorOf(version: Json | undefined): number {
  if (typeof version === 'string' && /^2\.\d\.0$/.test(version)) return 0
  return GENERATIONS.findIndex((_, minor) => version === `3.${minor}.0`)
}

/** Carries a value of the wrong kind out of the reading; never leaves `readIgnition`. */
class Misfit extends Error {
  readonly path: ButanePath

  constructor(problem: string, path: ButanePath) {
    super(problem)
    this.path = path
  }
}

/** Fields that only Butane has; here `version` stands under `ignition`, and is read already. */
const BUTANE_ONLY = new Set(['inline', 'local', 'with_mount_unit', 'trees', 'variant'])

function withoutButane(type: ButaneStruct): ButaneStruct {
  const fields = type.fields.filter(({ name }) => !BUTANE_ONLY.has(name) && !/_local$/.test(name))
  return { ...type, fields: fields.map((field) => ({ ...field, type: ownType(field.type) })) }
}

function ownType(type: ButaneType): ButaneType {
  if (type.kind === 'struct') return withoutButane(type)
  return type.kind === 'list' ? { ...type, of: ownType(type.of) } : type
}

/** @throws {Misfit} for a value of another kind than its field. */
function fitStruct(value: Json, type: ButaneStruct, path: ButanePath): TypedStruct {
  const fields = new Map<string, Typed>()
  if (!isMap(value)) throw misfit(value, type, path)
  for (const field of type.fields) {
    const name = camelCase(field.name)
    const typed = fitValue(value[name] ?? null, field.type, [...path, name])
    if (typed !== undefined) fields.set(field.name, typed)
  }
  return { kind: 'struct', fields }
}

function fitValue(value: Json, type: ButaneType, path: ButanePath): Typed | undefined {
  if (value === null) return undefined
  switch (type.kind) {
    case 'struct':
      return fitStruct(value, type, path)
    case 'list':
      if (!Array.isArray(value)) throw misfit(value, type, path)
      return {
        kind: 'list',
        items: value.flatMap((item, at) => fitValue(item, type.of, [...path, at]) ?? []),
      }
    case 'int':
      if (!Number.isInteger(value)) throw misfit(value, type, path)
      return { kind: 'int', value: Number(value) }
    case 'bool':
      if (typeof value !== 'boolean') throw misfit(value, type, path)
      return { kind: 'bool', value }
    case 'text':
      if (typeof value !== 'string') throw misfit(value, type, path)
      return { kind: 'string', value }
  }
}

function misfit(value: Json, type: ButaneType, path: ButanePath): Misfit {
  const kind = Array.isArray(value) ? 'array' : KINDS.get(typeof value)
  const into = goTypeName(type, 'types')
  const field = path.filter((step) => typeof step === 'string').join('.')
  const problem = `json: cannot unmarshal ${kind} into Go struct field ${field} of type ${into}`
  return new Misfit(problem, path)
}

const KINDS: ReadonlyMap<string, string> = new Map([
  ['object', 'object'],
  ['boolean', 'bool'],
  ['number', 'number'],
  ['string', 'string'],
])

function examined(
  document: LibyamlDocument,
  schema: ButaneStruct,
  config: TypedStruct,
  minor: number,
): { document: LibyamlDocument; config: TypedStruct; entries: readonly ButaneEntry[] } {
  const own = renamed(withoutButane(schema))
  const unused = unusedKeys(document, own, renamedValue(config)).filter(
    ({ path, isKey }) => isKey === true && path.join('.') !== 'ignition.version',
  )
  const found = [...findDuplicates(schema, config), ...checkIgnition(schema, config, minor)]
  const entries = found.map((entry) => ({
    ...entry,
    path: entry.path.map((step) => (typeof step === 'string' ? camelCase(step) : step)),
  }))
  return { document, config, entries: [...unused, ...entries] }
}

function renamed(type: ButaneStruct): ButaneStruct {
  const fields = type.fields.map((field) => ({
    ...field,
    name: camelCase(field.name),
    type: renamedType(field.type),
  }))
  return { ...type, fields }
}

function renamedType(type: ButaneType): ButaneType {
  if (type.kind === 'struct') return renamed(type)
  return type.kind === 'list' ? { ...type, of: renamedType(type.of) } : type
}

function renamedValue(struct: TypedStruct): TypedStruct {
  const fields = [...struct.fields].map(([name, value]): [string, Typed] => [
    camelCase(name),
    renamedTyped(value),
  ])
  return { kind: 'struct', fields: new Map(fields) }
}

function renamedTyped(value: Typed): Typed {
  if (value.kind === 'struct') return renamedValue(value)
  return value.kind === 'list' ? { kind: 'list', items: value.items.map(renamedTyped) } : value
}

import { findJsonErrorOffset, validateGoJson } from '../../base/go/json-syntax.ts'
import type { GoYamlDocument } from '../../base/go/yaml-node.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { tryParseJson } from '../../base/json.ts'
import { createSourceText, locationAt } from '../../base/text/source.ts'
import type { TypedStruct, TypedValue } from '../cloudinit/decode.ts'
import type { SkippedKey } from '../cloudinit/event.ts'
import {
  type ButaneEntry,
  type ButanePath,
  formatReportEntry,
  locateEntry,
} from './butane-report.ts'
import { BUTANE_SCHEMA } from './butane-schema.ts'
import {
  type ButaneStruct,
  type ButaneType,
  goTypeName,
  type SchemaGeneration,
  schemaForGeneration,
} from './butane-type.ts'
import { findUnusedKeys, toSkippedKeys } from './butane-unused.ts'
import { validateIgnitionConfig } from './check.ts'
import { findDuplicates } from './duplicates.ts'
import { toIgnitionKey } from './json.ts'
import { SPEC_2_VERSIONS, spec2Schema, validateSpec2 } from './spec2.ts'

export type IgnitionParseResult =
  | {
      readonly kind: 'parsed'
      /** One of `SCHEMA_VERSIONS`. */
      readonly version: string
      readonly document: GoYamlDocument
      /** Keyed by Butane's field names, like the result of `translateButane`. */
      readonly config: TypedStruct
      /** The report, with Ignition's field names. Any error means that the config is rejected. */
      readonly entries: readonly ButaneEntry[]
      readonly skippedKeys: readonly SkippedKey[]
    }
  | {
      readonly kind: 'failed'
      readonly problem: string
      /** Offset in the text. */
      readonly at: number
    }

/**
 * The Butane schema generation for each stable minor version of Ignition spec 3.
 *
 * Source: Ignition's list of specifications, as of July 2026.
 */
const GENERATIONS: readonly SchemaGeneration[] = [1, 2, 3, 4, 5, 6, 6]

/** The last minor version of spec 3 that Ignition 2.17, the source of our schema, has as stable. */
const LAST_SCHEMA_MINOR = 4

const SPEC_3_VERSIONS = GENERATIONS.map((_, minor) => `3.${minor}.0`)

export const SCHEMA_VERSIONS: readonly string[] = [...SPEC_2_VERSIONS, ...SPEC_3_VERSIONS]

/** Returns the version of a config if it is well-formed, but not among `SCHEMA_VERSIONS`. */
export function findVersionWithoutSchema(text: string): string | undefined {
  const value = tryParseJson(text) as Json | undefined
  if (!isMap(value)) return undefined
  if (typeof value.ignitionVersion === 'number') return `${value.ignitionVersion}`
  const version = String(versionOf(value))
  return /^\d+\.\d+\.\d+/.test(version) && !SCHEMA_VERSIONS.includes(version) ? version : undefined
}

/**
 * Parses and validates an Ignition config by the types and rules of the version that it declares.
 *
 * Departure: type errors omit the name of the Go struct.
 * Source: Ignition 2.17, config/config.go, Parse; config/v3_4/config.go, Parse.
 */
export function parseIgnition(text: string): IgnitionParseResult {
  const syntaxError = validateGoJson(text)
  if (syntaxError !== undefined) {
    return { kind: 'failed', problem: syntaxError, at: findJsonErrorOffset(text) }
  }
  const value = JSON.parse(text) as Json
  const spec = findSpec(versionOf(value))
  if (spec === undefined) return failed('unsupported config version')
  // JSON is valid YAML, and the YAML parser provides source positions.
  const document = parseGoYaml(text, 'v3')
  if (document.kind === 'failed') return failed(document.problem)
  try {
    const config = decodeStruct(value, withoutButane(spec.schema), [])
    return {
      kind: 'parsed',
      version: String(versionOf(value)),
      ...validate(document, spec, config),
    }
  } catch (error) {
    if (!(error instanceof UnmarshalTypeError)) throw error
    const { path, message } = error
    const at = locateEntry(document, { kind: 'error', path, message }).index
    return { kind: 'failed', problem: message, at }
  }
}

const failed = (problem: string): IgnitionParseResult => ({ kind: 'failed', problem, at: 0 })

/** Formats Ignition's errors and warnings, or its parse error. */
export function formatIgnitionReport(text: string, result: IgnitionParseResult): readonly string[] {
  if (result.kind === 'parsed') {
    return result.entries.map((entry) => formatReportEntry(result.document, entry))
  }
  const { line, column } = locationAt(createSourceText('', text), result.at)
  return [`error at line ${line} col ${column}: ${result.problem}`]
}

type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json }

const isMap = (value: Json | undefined): value is { readonly [name: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function versionOf(value: Json): Json | undefined {
  const ignition = isMap(value) ? value.ignition : undefined
  return isMap(ignition) ? ignition.version : undefined
}

/** The types and rules of one version. */
interface Spec {
  readonly schema: ButaneStruct
  /** True if the version is newer than the schema, which may therefore lack any of its keys. */
  readonly isNewer?: boolean
  readonly check: (config: TypedStruct) => readonly ButaneEntry[]
}

function findSpec(version: Json | undefined): Spec | undefined {
  if (typeof version !== 'string' || !SCHEMA_VERSIONS.includes(version)) return undefined
  const minor = Number(version.split('.')[1])
  const generation = GENERATIONS[SPEC_3_VERSIONS.indexOf(version)]
  if (generation === undefined) {
    const schema = spec2Schema(minor)
    return { schema, check: (config) => validateSpec2(schema, config, minor) }
  }
  const schema = schemaForGeneration(BUTANE_SCHEMA, generation)
  return {
    schema,
    isNewer: minor > LAST_SCHEMA_MINOR,
    check: (config) => [
      ...findDuplicates(schema, config),
      ...validateIgnitionConfig(schema, config, minor),
    ],
  }
}

/** A JSON value of the wrong type. Always caught in `parseIgnition`. */
class UnmarshalTypeError extends Error {
  readonly path: ButanePath

  constructor(problem: string, path: ButanePath) {
    super(problem)
    this.path = path
  }
}

/**
 * Fields that exist only in Butane. Ignition's `version` is under `ignition` and has already been
 * read.
 */
const BUTANE_ONLY = new Set(['inline', 'local', 'with_mount_unit', 'trees', 'variant'])

function withoutButane(type: ButaneStruct): ButaneStruct {
  const fields = type.fields.filter(({ name }) => !BUTANE_ONLY.has(name) && !/_local$/.test(name))
  return {
    ...type,
    fields: fields.map((field) => ({ ...field, type: typeWithoutButane(field.type) })),
  }
}

function typeWithoutButane(type: ButaneType): ButaneType {
  if (type.kind === 'struct') return withoutButane(type)
  return type.kind === 'list' ? { ...type, of: typeWithoutButane(type.of) } : type
}

/** @throws {UnmarshalTypeError} if a value has the wrong type for its field. */
function decodeStruct(value: Json, type: ButaneStruct, path: ButanePath): TypedStruct {
  const fields = new Map<string, TypedValue>()
  if (!isMap(value)) throw typeError(value, type, path)
  for (const field of type.fields) {
    const name = toIgnitionKey(field.name)
    if (field.presence === 'plain' && field.type.kind === 'text' && value[name] === '') continue
    const typed = decodeValue(value[name] ?? null, field.type, [...path, name])
    if (typed !== undefined) fields.set(field.name, typed)
  }
  return { kind: 'struct', fields }
}

function decodeValue(value: Json, type: ButaneType, path: ButanePath): TypedValue | undefined {
  if (value === null) return undefined
  switch (type.kind) {
    case 'struct':
      return decodeStruct(value, type, path)
    case 'list':
      if (!Array.isArray(value)) throw typeError(value, type, path)
      return {
        kind: 'list',
        items: value.flatMap((item, at) => decodeValue(item, type.of, [...path, at]) ?? []),
      }
    case 'int':
      if (!Number.isInteger(value)) throw typeError(value, type, path)
      return { kind: 'int', value: Number(value) }
    case 'bool':
      if (typeof value !== 'boolean') throw typeError(value, type, path)
      return { kind: 'bool', value }
    case 'text':
      if (typeof value !== 'string') throw typeError(value, type, path)
      return { kind: 'string', value }
  }
}

function typeError(value: Json, type: ButaneType, path: ButanePath): UnmarshalTypeError {
  const kind = Array.isArray(value) ? 'array' : KINDS.get(typeof value)
  const into = goTypeName(type, 'types')
  const field = path.filter((step) => typeof step === 'string').join('.')
  const problem = `json: cannot unmarshal ${kind} into Go struct field ${field} of type ${into}`
  return new UnmarshalTypeError(problem, path)
}

const KINDS: ReadonlyMap<string, string> = new Map([
  ['object', 'object'],
  ['boolean', 'bool'],
  ['number', 'number'],
  ['string', 'string'],
])

function validate(document: GoYamlDocument, { schema, check, isNewer }: Spec, config: TypedStruct) {
  const ignitionSchema = toIgnitionSchema(withoutButane(schema))
  const unused = findUnusedKeys(document, ignitionSchema, toIgnitionStruct(config)).filter(
    ({ path, isKey }) => isKey === true && path.join('.') !== 'ignition.version',
  )
  const entries = check(config).map((entry) => ({
    ...entry,
    path: entry.path.map((step) => (typeof step === 'string' ? toIgnitionKey(step) : step)),
  }))
  return isNewer
    ? { document, config, entries, skippedKeys: toSkippedKeys(document, unused) }
    : { document, config, entries: [...unused, ...entries], skippedKeys: [] }
}

function toIgnitionSchema(type: ButaneStruct): ButaneStruct {
  const fields = type.fields.map((field) => ({
    ...field,
    name: toIgnitionKey(field.name),
    type: toIgnitionType(field.type),
  }))
  return { ...type, fields }
}

function toIgnitionType(type: ButaneType): ButaneType {
  if (type.kind === 'struct') return toIgnitionSchema(type)
  return type.kind === 'list' ? { ...type, of: toIgnitionType(type.of) } : type
}

function toIgnitionStruct(struct: TypedStruct): TypedStruct {
  const fields = [...struct.fields].map(([name, value]): [string, TypedValue] => [
    toIgnitionKey(name),
    toIgnitionValue(value),
  ])
  return { kind: 'struct', fields: new Map(fields) }
}

function toIgnitionValue(value: TypedValue): TypedValue {
  if (value.kind === 'struct') return toIgnitionStruct(value)
  return value.kind === 'list' ? { kind: 'list', items: value.items.map(toIgnitionValue) } : value
}

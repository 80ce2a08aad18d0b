/** A version of Butane's base schema: 1 is `base/v0_1` and 6 is `base/v0_6`. */
export type SchemaGeneration = 1 | 2 | 3 | 4 | 5 | 6

/** The type of a Butane field. `name` is the Go type name used in error messages. */
export type ButaneType =
  /** `until` is the last generation with this named type. Later ones use a plain string. */
  | { readonly kind: 'text'; readonly name: string; readonly until?: SchemaGeneration }
  | { readonly kind: 'int' }
  | { readonly kind: 'bool' }
  /** If `name` is empty, the type is printed as `[]` plus the element type. */
  | { readonly kind: 'list'; readonly name: string; readonly of: ButaneType }
  | ButaneStruct

export interface ButaneStruct {
  readonly kind: 'struct'
  readonly name: string
  /** Fields in the order of Ignition's struct, which determines the order of reports and output. */
  readonly fields: readonly ButaneField[]
}

export interface ButaneField {
  /** The YAML key, e.g. "ssh_authorized_keys". */
  readonly name: string
  readonly type: ButaneType
  readonly since: SchemaGeneration
  readonly presence: FieldPresence
}

/** Determines when a field appears in the JSON output. */
export type FieldPresence =
  /** Written if set, even to an empty string. */
  | 'optional'
  /** Always written. */
  | 'required'
  /** Written unless it has its zero value. */
  | 'plain'

/** Defines a field. By default it is optional and exists in every generation. */
export function defineField(
  name: string,
  type: ButaneType,
  options: { readonly since?: SchemaGeneration; readonly presence?: FieldPresence } = {},
): ButaneField {
  return { name, type, since: options.since ?? 1, presence: options.presence ?? 'optional' }
}

export function structType(name: string, fields: readonly ButaneField[]): ButaneStruct {
  return { kind: 'struct', name, fields }
}

export function listType(of: ButaneType, name = ''): ButaneType {
  return { kind: 'list', name, of }
}

/** Defines a string type, optionally with a Go type name. */
export function stringType(name = 'string', until?: SchemaGeneration): ButaneType {
  return until === undefined ? { kind: 'text', name } : { kind: 'text', name, until }
}

/** Returns the schema of one generation, without the fields added later. */
export function schemaForGeneration(
  type: ButaneStruct,
  generation: SchemaGeneration,
): ButaneStruct {
  const known = type.fields.filter((field) => field.since <= generation)
  return {
    ...type,
    fields: known.map((field) => ({ ...field, type: typeForGeneration(field.type, generation) })),
  }
}

function typeForGeneration(type: ButaneType, generation: SchemaGeneration): ButaneType {
  if (type.kind === 'struct') return schemaForGeneration(type, generation)
  if (type.kind === 'text' && generation > (type.until ?? generation)) return stringType()
  return type.kind === 'list' ? { ...type, of: typeForGeneration(type.of, generation) } : type
}

/** Formats a type as Go prints it, e.g. `[]v0_4.Unit`, `string` or `v0_4.Group`. */
export function goTypeName(type: ButaneType, packageName: string): string {
  switch (type.kind) {
    case 'int':
    case 'bool':
      return type.kind
    case 'text':
      return type.name === 'string' ? 'string' : `${packageName}.${type.name}`
    case 'list':
      if (type.name !== '') return `${packageName}.${type.name}`
      return `[]${goTypeName(type.of, packageName)}`
    case 'struct':
      return type.name.includes('.') ? type.name : `${packageName}.${type.name}`
  }
}

// Renders parts of the scenario JSON Schema as Markdown.

import { code, escapeText, type Row, table } from './markdown.ts'

/** The keywords that the scenario schema uses. */
export interface SchemaNode {
  readonly type?: string
  readonly description?: string
  readonly enum?: readonly unknown[]
  readonly const?: unknown
  readonly pattern?: string
  readonly anyOf?: readonly SchemaNode[]
  readonly items?: SchemaNode
  readonly properties?: Readonly<Record<string, SchemaNode>>
  readonly required?: readonly string[]
}

export interface Field {
  readonly name: string
  readonly schema: SchemaNode
  readonly isRequired: boolean
}

/** A longer list of names has a page of its own. */
const MAX_CHOICES = 12

/** Returns the keys of a map, of the items of a list, or of the alternatives that are maps. */
export function fieldsOf({ anyOf = [], items, properties = {}, required }: SchemaNode): Field[] {
  const own = Object.entries(properties)
    .filter(([name]) => name !== '<<')
    .map(([name, schema]) => ({ name, schema, isRequired: required?.includes(name) ?? false }))
  const all = [...own, ...anyOf.flatMap(fieldsOf), ...(items === undefined ? [] : fieldsOf(items))]
  return [...new Map(all.map((field) => [field.name, field])).values()]
}

/** @throws {Error} if there is no such key. */
export function fieldOf(parent: SchemaNode, name: string): Field {
  const field = fieldsOf(parent).find((candidate) => candidate.name === name)
  if (field === undefined) throw new Error(`The scenario schema has no key "${name}".`)
  return field
}

/** @throws {Error} if the key has no description. */
export function describeField({ name, schema }: Field): string {
  if (schema.description === undefined) {
    throw new Error(`The scenario key "${name}" has no description. Add one with describe().`)
  }
  return escapeText(schema.description)
}

export const formatType = (schema: SchemaNode): string => typesOf(schema).join(' or ')

function typesOf(schema: SchemaNode): readonly string[] {
  const { type, pattern = '', anyOf, items } = schema
  if (schema.enum !== undefined) {
    return schema.enum.length > MAX_CHOICES ? ['name'] : [schema.enum.map(literal).join(', ')]
  }
  if (schema.const !== undefined) return [literal(schema.const)]
  if (pattern.includes('ms|s')) return [pattern.includes('never') ? 'duration' : 'duration range']
  if (anyOf !== undefined) {
    const types = new Set(anyOf.flatMap(typesOf))
    // A number is converted where a string is expected.
    if (types.has('string')) for (const name of ['integer', 'number']) types.delete(name)
    return [...types]
  }
  if (type === 'array') return [items === undefined ? 'list' : `list of ${pluralOf(items)}`]
  return [type === 'object' ? 'map' : (type ?? 'any')]
}

const literal = (value: unknown): string => code(String(value))

const pluralOf = (schema: SchemaNode): string => formatType(schema).replace(/^\w+/, '$&s')

export const FIELD_HEADER: Row = ['Key', 'Type', 'Description']

/** Lists fields, and below each its own fields unless it is among `opaque`. */
export function fieldRows(
  fields: readonly Field[],
  opaque: readonly string[] = [],
): readonly Row[] {
  const rowsOf = (field: Field, prefix: string): readonly Row[] => [
    [
      code(prefix + field.name) + (field.isRequired ? ' (required)' : ''),
      formatType(field.schema),
      describeField(field),
    ],
    ...(opaque.includes(field.name) ? [] : fieldsOf(field.schema)).flatMap((child) =>
      rowsOf(child, `${prefix}${field.name}.`),
    ),
  ]
  return fields.flatMap((field) => rowsOf(field, ''))
}

export const fieldTable = (fields: readonly Field[], opaque: readonly string[] = []): string =>
  table(FIELD_HEADER, fieldRows(fields, opaque))

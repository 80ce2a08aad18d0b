// Renders parts of the scenario JSON Schema as Markdown.

import { code, escapeText, type Row, table } from './markdown.ts'

/** The keywords that the scenario schema uses. */
export interface SchemaNode {
  readonly type?: string
  readonly title?: string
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
  const maps = anyOf.map(fieldsOf).filter((fields) => fields.length > 0)
  // A key is required only if every alternative requires it.
  const alternatives = maps.flat().map((field) => ({
    ...field,
    isRequired: maps.every((map) => map.some((one) => one.name === field.name && one.isRequired)),
  }))
  const all = [...own, ...alternatives, ...(items === undefined ? [] : fieldsOf(items))]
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

export const formatType = (schema: SchemaNode): string => typesOf(schema, '').join(' or ')

/** @param plural The ending of a noun: `s` for the items of a list. */
function typesOf(schema: SchemaNode, plural: '' | 's'): readonly string[] {
  const { type, title, anyOf, items } = schema
  if (title !== undefined) return [title + plural]
  if (schema.enum !== undefined) {
    return [
      schema.enum.length > MAX_CHOICES ? `name${plural}` : schema.enum.map(literal).join(', '),
    ]
  }
  if (schema.const !== undefined) return [literal(schema.const)]
  if (anyOf !== undefined) {
    const types = new Set(anyOf.flatMap((one) => typesOf(one, plural)))
    // A number is converted where a string is expected.
    if (types.has(`string${plural}`))
      for (const name of ['integer', 'number']) types.delete(name + plural)
    return [...types]
  }
  if (type === 'array' && items !== undefined)
    return [`list${plural} of ${typesOf(items, 's').join(' or ')}`]
  if (type === undefined) return ['any']
  return [(TYPE_NAMES[type] ?? type) + plural]
}

const TYPE_NAMES: Readonly<Record<string, string>> = { object: 'map', array: 'list' }

const literal = (value: unknown): string => code(String(value))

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

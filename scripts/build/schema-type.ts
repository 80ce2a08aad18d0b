/** The parts of JSON Schema that scenarios are described with. */
export interface JsonSchema {
  readonly type?: string | readonly string[]
  readonly description?: string
  readonly enum?: readonly unknown[]
  readonly const?: unknown
  readonly anyOf?: readonly JsonSchema[]
  readonly items?: JsonSchema
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: JsonSchema | boolean
}

const PLAIN: ReadonlyMap<string, string> = new Map([
  ['string', 'string'],
  ['number', 'number'],
  ['integer', 'number'],
  ['boolean', 'boolean'],
  ['null', 'null'],
])

/** The TypeScript type of what fits a schema. Names that are only proposed to editors are any text. */
export function typeOf(schema: JsonSchema, margin = ''): string {
  const { type, anyOf, items, enum: names } = schema
  if (schema.const !== undefined) return JSON.stringify(schema.const)
  // A type beside alternatives is the narrower word.
  if (anyOf !== undefined && type === undefined) {
    const types = anyOf.flatMap((one) => (one.anyOf ?? [one]).map((inner) => typeOf(inner, margin)))
    return [...new Set(types)].join(' | ')
  }
  if (names !== undefined) return names.map((name) => JSON.stringify(name)).join(' | ')
  if (type === 'array') return `(${typeOf(items ?? {}, margin)})[]`
  if (type === 'object') return objectType(schema, margin)
  const types = [type ?? []].flat().map((one) => PLAIN.get(one) ?? 'unknown')
  return types.length === 0 ? 'unknown' : [...new Set(types)].join(' | ')
}

function objectType(schema: JsonSchema, margin: string): string {
  const { properties = {}, required = [], additionalProperties: others } = schema
  const inner = `${margin}  `
  const lines = Object.entries(properties)
    .filter(([key]) => key !== '<<')
    .flatMap(([key, value]) => {
      const name = /^\w+$/.test(key) ? key : JSON.stringify(key)
      const isNeeded = required.includes(key)
      const type = `${typeOf(value, inner)}${isNeeded ? '' : ' | undefined'}`
      const about = value.description === undefined ? [] : [`${inner}/** ${value.description} */`]
      return [...about, `${inner}${name}${isNeeded ? '' : '?'}: ${type}`]
    })
  if (others !== undefined && others !== false) {
    // Named ones must fit as well.
    const isAlone = lines.length === 0 && others !== true
    lines.push(`${inner}[key: string]: ${isAlone ? typeOf(others, inner) : 'unknown'}`)
  }
  return `{\n${lines.join('\n')}\n${margin}}`
}

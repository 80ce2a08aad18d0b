/** Members of a JSON object, none of them known yet. */
export type Fields = Readonly<Record<string, unknown>>

/** Whether a value has members; lists have some, too. */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null
}

/** The object or list of a JSON text; undefined when it is neither. */
export function parseFields(text: string): Fields | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return isFields(value) ? value : undefined
  } catch {
    return undefined
  }
}

/** A member that is a text; empty when it is missing or something else. */
export function textField(value: unknown, name: string): string {
  const field = isFields(value) ? value[name] : undefined
  return typeof field === 'string' ? field : ''
}

/** A member that is a number; 0 when it is missing or something else. */
export function numberField(value: unknown, name: string): number {
  const field = isFields(value) ? value[name] : undefined
  return typeof field === 'number' ? field : 0
}

/** Texts that JSON only puts into quotes. */
const PLAIN = /^[ !#-[\]-~]*$/

/**
 * What `JSON.stringify` gives for plain data; lists hold nothing undefined. Of a few fields it is made in a third of
 * the time.
 */
export function jsonOf(value: unknown): string {
  if (typeof value === 'string') return PLAIN.test(value) ? `"${value}"` : JSON.stringify(value)
  if (!isFields(value)) return String(value)
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(',')}]`
  let text = ''
  for (const name in value) {
    const field = value[name]
    if (field !== undefined) text += `${text === '' ? '' : ','}${jsonOf(name)}:${jsonOf(field)}`
  }
  return `{${text}}`
}

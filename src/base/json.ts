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

/** A parsed JSON object whose properties have not been validated. */
export type JsonObject = Readonly<Record<string, unknown>>

/** Also true for arrays. */
export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null
}

/** Returns true for an object that is not an array. */
export const isRecord = (value: unknown): value is JsonObject =>
  isJsonObject(value) && !Array.isArray(value)

/** Parses JSON. Returns undefined if the text is invalid. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Parses a JSON object or array. Returns undefined for any other value and for invalid JSON. */
export function parseJsonObject(text: string): JsonObject | undefined {
  const value = tryParseJson(text)
  return isJsonObject(value) ? value : undefined
}

/** Returns a string property; empty if it is missing or has another type. */
export function stringField(value: unknown, name: string): string {
  const field = isJsonObject(value) ? value[name] : undefined
  return typeof field === 'string' ? field : ''
}

/** Returns a numeric property; 0 if it is missing or has another type. */
export function numberField(value: unknown, name: string): number {
  const field = isJsonObject(value) ? value[name] : undefined
  return typeof field === 'number' ? field : 0
}

/** Returns the value at a path of keys and indexes, or undefined if there is none. */
export const valueAt = (root: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce((value, key) => (isJsonObject(value) ? value[key] : undefined), root)

/** Returns true if two values have the same JSON text, so the order of keys matters. */
export const isSameJson = (a: unknown, b: unknown): boolean =>
  JSON.stringify(a) === JSON.stringify(b)

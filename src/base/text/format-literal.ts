import { HIDDEN } from './shown.ts'

/** Formats plain data, such as a list of steps, as text that is both JavaScript and YAML. Inline user-data is left out. */
export function formatLiteral(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(', ')}]`
  if (typeof value === 'string' && !/['\\\n]/.test(value)) return `'${value}'`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(
      ([key, field]) =>
        `${/^[a-z]\w*$/i.test(key) ? key : formatLiteral(key)}: ${formatLiteral(key === 'user-data' && `${field}`.includes('\n') ? HIDDEN : field)}`,
    )
  return `{ ${fields.join(', ')} }`
}

import type { TypedStruct, TypedValue } from './decode.ts'
import type { StructSchema } from './schema.ts'

/** File name of the drop-in that coreos-cloudinit generates. */
export const DROP_IN_NAME = '20-cloudinit.conf'

/**
 * Converts options to environment variables, in schema order. Zero values (false, 0, "") are
 * omitted, so a cloud-config cannot set them.
 *
 * Source: coreos-cloudinit 1.14, system/env.go, serviceContents.
 */
export function optionsToEnvironment(
  schema: StructSchema,
  options: TypedStruct,
): [string, string][] {
  const variables: [string, string][] = []
  for (const [name, field] of schema.fields) {
    const value = options.fields.get(name)
    if (value === undefined || !('variable' in field) || field.variable === undefined) continue
    const text = formatOption(value)
    if (text !== '') variables.push([field.variable, text])
  }
  return variables
}

/**
 * Returns the drop-in's content, or undefined if there are no variables and so no file.
 *
 * As upstream, nothing is escaped: a quote in a value makes systemd ignore the line, and a percent
 * sign starts a specifier.
 */
export function formatDropIn(
  variables: readonly (readonly [string, string])[],
): string | undefined {
  if (variables.length === 0) return undefined
  const lines = variables.map(([name, value]) => `Environment="${name}=${value}"\n`)
  return `[Service]\n${lines.join('')}`
}

function formatOption(value: TypedValue): string {
  switch (value.kind) {
    case 'string':
      return value.value
    case 'bool':
      return value.value ? 'true' : ''
    case 'int':
    case 'float64':
      return value.value === 0 ? '' : String(value.value)
    default:
      return ''
  }
}

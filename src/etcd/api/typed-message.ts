import type { FailureName } from './errors.ts'
import type { Draft, MessageName } from './schema.ts'
import { writeFields } from './write-json.ts'

/** A message that waits to be written, whichever it is. */
export interface Written {
  readonly name: MessageName
  readonly fields: Readonly<Record<string, unknown>>
}

/** What came of a request: its answer, or why there is none. */
export type Result = Written | { readonly refused: FailureName }

/** A message of this name. */
export function written<N extends MessageName>(name: N, message: Draft<N>): Written {
  return { name, fields: message as Written['fields'] }
}

/** Its text in JSON, as bytes. */
export function textOf({ name, fields }: Written): string {
  return writeFields(name, fields)
}

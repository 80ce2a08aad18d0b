import type { Typed, TypedStruct } from '../cloudinit/decode.ts'
import type { ButanePath } from './butane-report.ts'
import type { ButaneStruct, ButaneType } from './butane-type.ts'

/** A struct of a document, and where it stands. */
export interface Visited {
  readonly type: ButaneStruct
  readonly struct: TypedStruct
  readonly path: ButanePath
}

const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }

/**
 * Every struct of a document, each before those inside it, in the order of the schema. A struct that the
 * document leaves out is there all the same, and empty.
 *
 * Source: coreos/vcontext, validate/validate.go, validate.
 */
export function allStructs(type: ButaneStruct, struct: TypedStruct): readonly Visited[] {
  const found: Visited[] = []
  visit(found, { type, struct, path: [] })
  return found
}

function visit(found: Visited[], here: Visited): void {
  found.push(here)
  for (const { name, type } of here.type.fields) {
    visitValue(found, { type, value: here.struct.fields.get(name), path: [...here.path, name] })
  }
}

interface Value {
  readonly type: ButaneType
  readonly value: Typed | undefined
  readonly path: ButanePath
}

function visitValue(found: Visited[], { type, value, path }: Value): void {
  if (type.kind === 'struct') {
    visit(found, { type, struct: value?.kind === 'struct' ? value : EMPTY, path })
  } else if (type.kind === 'list' && type.of.kind === 'struct' && value?.kind === 'list') {
    for (const [position, item] of value.items.entries()) {
      visitValue(found, { type: type.of, value: item, path: [...path, position] })
    }
  }
}

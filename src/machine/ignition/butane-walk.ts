import type { TypedStruct, TypedValue } from '../cloudinit/decode.ts'
import type { ButanePath } from './butane-report.ts'
import type { ButaneStruct, ButaneType } from './butane-type.ts'

/** A struct in a config, with its type and path. */
export interface StructNode {
  readonly type: ButaneStruct
  readonly struct: TypedStruct
  readonly path: ButanePath
}

const EMPTY: TypedStruct = { kind: 'struct', fields: new Map() }

/**
 * Lists every struct of a config in pre-order, with fields in schema order. Omitted structs are
 * included as empty ones.
 *
 * Source: coreos/vcontext, validate/validate.go, validate.
 */
export function walkStructs(type: ButaneStruct, struct: TypedStruct): readonly StructNode[] {
  const found: StructNode[] = []
  visit(found, { type, struct, path: [] })
  return found
}

function visit(found: StructNode[], node: StructNode): void {
  found.push(node)
  for (const { name, type } of node.type.fields) {
    visitValue(found, { type, value: node.struct.fields.get(name), path: [...node.path, name] })
  }
}

interface Value {
  readonly type: ButaneType
  readonly value: TypedValue | undefined
  readonly path: ButanePath
}

function visitValue(found: StructNode[], { type, value, path }: Value): void {
  if (type.kind === 'struct') {
    visit(found, { type, struct: value?.kind === 'struct' ? value : EMPTY, path })
  } else if (type.kind === 'list' && type.of.kind === 'struct' && value?.kind === 'list') {
    for (const [position, item] of value.items.entries()) {
      visitValue(found, { type: type.of, value: item, path: [...path, position] })
    }
  }
}

/** Which release of the shared schema a field came with: 1 is `base/v0_1`, 6 is `base/v0_6_exp`. */
export type Generation = 1 | 2 | 3 | 4 | 5 | 6

/** What a field of a Butane document takes; `name` is Go's name of the type, as messages have it. */
export type ButaneType =
  /** `until` is the last release that had the name; since then it is plain text. */
  | { readonly kind: 'text'; readonly name: string; readonly until?: Generation }
  | { readonly kind: 'int' }
  | { readonly kind: 'bool' }
  /** Without a name, the list is called after its items. */
  | { readonly kind: 'list'; readonly name: string; readonly of: ButaneType }
  | ButaneStruct

export interface ButaneStruct {
  readonly kind: 'struct'
  readonly name: string
  /** In the order of Ignition's own, in which reports and output follow each other. */
  readonly fields: readonly ButaneField[]
}

export interface ButaneField {
  /** "ssh_authorized_keys". */
  readonly name: string
  readonly type: ButaneType
  readonly since: Generation
  readonly presence: Presence
}

/** What tells that a field was given. */
export type Presence =
  /** That it is there: an empty text is printed. */
  | 'optional'
  /** It always counts as given, and is printed even when empty. */
  | 'required'
  /** That it is not zero: an empty text is as good as none. */
  | 'plain'

/** A field of the schema: optional and known to all releases unless said otherwise. */
export function field(
  name: string,
  type: ButaneType,
  more: { readonly since?: Generation; readonly presence?: Presence } = {},
): ButaneField {
  return { name, type, since: more.since ?? 1, presence: more.presence ?? 'optional' }
}

/** A struct of the schema. */
export function struct(name: string, fields: readonly ButaneField[]): ButaneStruct {
  return { kind: 'struct', name, fields }
}

/** A list of the schema. */
export function list(of: ButaneType, name = ''): ButaneType {
  return { kind: 'list', name, of }
}

/** A text of a type of its own, or plain text. */
export function text(name = 'string', until?: Generation): ButaneType {
  return until === undefined ? { kind: 'text', name } : { kind: 'text', name, until }
}

/** A schema as one release had it: without the fields that came later. */
export function asOf(type: ButaneStruct, generation: Generation): ButaneStruct {
  const known = type.fields.filter((field) => field.since <= generation)
  return {
    ...type,
    fields: known.map((field) => ({ ...field, type: typeAsOf(field.type, generation) })),
  }
}

function typeAsOf(type: ButaneType, generation: Generation): ButaneType {
  if (type.kind === 'struct') return asOf(type, generation)
  if (type.kind === 'text' && generation > (type.until ?? generation)) return text()
  return type.kind === 'list' ? { ...type, of: typeAsOf(type.of, generation) } : type
}

/** How Go prints a type: `[]v0_4.Unit`, `string`, `v0_4.Group`. */
export function goTypeName(type: ButaneType, packageName: string): string {
  switch (type.kind) {
    case 'int':
    case 'bool':
      return type.kind
    case 'text':
      return type.name === 'string' ? 'string' : `${packageName}.${type.name}`
    case 'list':
      if (type.name !== '') return `${packageName}.${type.name}`
      return `[]${goTypeName(type.of, packageName)}`
    case 'struct':
      return type.name.includes('.') ? type.name : `${packageName}.${type.name}`
  }
}

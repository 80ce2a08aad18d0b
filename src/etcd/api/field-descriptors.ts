import { ENUMS, type EnumName, MESSAGES, type MessageName } from './schema.ts'

/** A message field, preprocessed for encoding and decoding. */
export interface FieldDescriptor {
  /** The TypeScript property name. */
  readonly property: string
  /** The JSON field name. */
  readonly name: string
  /** The camelCase name, which is also accepted in requests. */
  readonly camelName: string
  readonly number: number
  /** For a repeated field, the element type. */
  readonly type: string
  readonly isList: boolean
  readonly message: MessageName | undefined
  readonly values: (typeof ENUMS)[EnumName] | undefined
}

const toSnake = (name: string): string =>
  name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)

const toCamel = (name: string): string =>
  name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase())

const isMessage = (type: string): type is MessageName => type in MESSAGES
const isEnum = (type: string): type is EnumName => type in ENUMS

function describeFields(name: MessageName): readonly FieldDescriptor[] {
  return Object.entries<readonly [number, string, string?]>(MESSAGES[name]).map(
    ([property, [number, declared, explicitName]]) => {
      const isList = declared.endsWith('[]')
      const type = isList ? declared.slice(0, -2) : declared
      const jsonName = explicitName ?? toSnake(property)
      return {
        property,
        name: jsonName,
        camelName: toCamel(jsonName),
        number,
        type,
        isList,
        message: isMessage(type) ? type : undefined,
        values: isEnum(type) ? ENUMS[type] : undefined,
      }
    },
  )
}

/** The fields of each message, in declaration order. */
const FIELDS_BY_MESSAGE: ReadonlyMap<MessageName, readonly FieldDescriptor[]> = new Map(
  (Object.keys(MESSAGES) as MessageName[]).map((name) => [name, describeFields(name)]),
)

export function fieldsOf(name: MessageName): readonly FieldDescriptor[] {
  return FIELDS_BY_MESSAGE.get(name) ?? []
}

/**
 * Whether a value is the proto3 default, which is not encoded. IDs are decimal strings, so their
 * default is '0'.
 */
export function isDefaultValue(type: string, value: unknown): boolean {
  if (value === '0') return type === 'id' || type === 'uid'
  return value === 0 || value === '' || value === false
}

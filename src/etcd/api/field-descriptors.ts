import { ENUMS, type EnumName, MESSAGES, type MessageName } from './schema.ts'

/** One field of a message as reading and writing need it. */
export interface PlannedField {
  /** Name of the property here. */
  readonly property: string
  /** Name in JSON. */
  readonly name: string
  /** The other name that is understood in requests. */
  readonly camelName: string
  readonly number: number
  /** Of one item, if it is a list. */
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

function planOf(name: MessageName): readonly PlannedField[] {
  return Object.entries<readonly [number, string, string?]>(MESSAGES[name]).map(
    ([property, [number, declared, given]]) => {
      const isList = declared.endsWith('[]')
      const type = isList ? declared.slice(0, -2) : declared
      const jsonName = given ?? toSnake(property)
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

/** The fields of each message, in the order of their declaration. */
const PLANS: ReadonlyMap<MessageName, readonly PlannedField[]> = new Map(
  (Object.keys(MESSAGES) as MessageName[]).map((name) => [name, planOf(name)]),
)

/** The fields of one message. */
export function fieldsOf(name: MessageName): readonly PlannedField[] {
  return PLANS.get(name) ?? []
}

/** Whether a value is the one that is not said: zero, false, or nothing. Only ids are kept as digits. */
export function isZero(type: string, value: unknown): boolean {
  if (value === '0') return type === 'id' || type === 'uid'
  return value === 0 || value === '' || value === false
}

import fc from 'fast-check'
import { fieldsOf, type PlannedField } from '../../../../src/etcd/api/field-descriptors.ts'
import { METHOD_AT, METHODS } from '../../../../src/etcd/api/methods.ts'
import type { MessageName } from '../../../../src/etcd/api/schema.ts'

const FITTING = {
  bytes: fc.constantFrom('', 'AA==', 'YQ==', 'Yg==', 'YWI=', '/w=='),
  number: fc.constantFrom(0, 1, 2, 3, 4, -1, '7', 100),
  text: fc.constantFrom('', 'root', 'a', 'b', '\0ü<>&'),
}
const ODD = {
  bytes: fc.constantFrom('bad', 'Y Q=', 5, null, [97], {}),
  number: fc.constantFrom('9223372036854775807', 1e300, 2.5, 'x', '', ' 5', '0x1', null, {}),
  text: fc.constantFrom(3, null, {}),
}

/** Of these messages one field is set: Go reads several in no order. */
const UNIONS: Partial<Readonly<Record<MessageName, readonly string[]>>> = {
  RequestOp: ['requestRange', 'requestPut', 'requestDeleteRange', 'requestTxn'],
  Compare: ['version', 'createRevision', 'modRevision', 'value', 'lease'],
}

function contentOf({ type, message, values }: PlannedField, isOdd: boolean, depth: number) {
  if (message !== undefined)
    return depth > 2 ? fc.constant({}) : messageOf(message, isOdd, depth + 1)
  if (type === 'bool') return isOdd ? fc.oneof(fc.boolean(), ODD.number) : fc.boolean()
  if (values !== undefined) return isOdd ? fc.constantFrom(0, 1, 'UP', 9) : fc.constantFrom(0, 1, 2)
  const kind = type === 'bytes' ? 'bytes' : type === 'string' ? 'text' : 'number'
  return isOdd ? fc.oneof<fc.Arbitrary<unknown>[]>(FITTING[kind], ODD[kind]) : FITTING[kind]
}

/** A message with some of its fields; with odd values it need not be one. */
function messageOf(name: MessageName, isOdd: boolean, depth = 0): fc.Arbitrary<unknown> {
  const union = UNIONS[name] ?? []
  const arbitraryOf = (field: PlannedField) => {
    const value = contentOf(field, isOdd, depth)
    return [field.name, field.isList ? fc.array(value, { maxLength: 3 }) : value] as const
  }
  const fields = fieldsOf(name)
  const usual = fields.filter(({ property }) => !union.includes(property)).map(arbitraryOf)
  const whole = fc.record(Object.fromEntries(usual), { requiredKeys: [] })
  const choices = fields.filter(({ property }) => union.includes(property)).map(arbitraryOf)
  if (choices.length === 0) return whole
  const one = fc
    .constantFrom(...choices)
    .chain(([field, value]) => value.map((content) => ({ [field]: content })))
  return fc.tuple(whole, one).map(([rest, chosen]) => ({ ...rest, ...chosen }))
}

/** Requests to the JSON gateway, at paths that pass: path below `/v3`, and body. */
export function requestsOf(
  isWanted: (path: string) => boolean,
  { isOdd }: { readonly isOdd: boolean },
): fc.Arbitrary<readonly [path: string, body: string]> {
  return fc
    .constantFrom(...[...METHOD_AT].filter(([path]) => isWanted(path)))
    .chain(([path, method]) => {
      const body = messageOf(METHODS[method][0], isOdd).map((message) => JSON.stringify(message))
      return fc.tuple(fc.constant(path), body)
    })
}

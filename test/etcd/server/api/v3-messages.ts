import fc from 'fast-check'
import { type FieldDescriptor, fieldsOf } from '../../../../src/etcd/api/field-descriptors.ts'
import { METHOD_BY_GATEWAY_PATH, METHODS } from '../../../../src/etcd/api/methods.ts'
import type { MessageName } from '../../../../src/etcd/api/schema.ts'

const VALID = {
  bytes: fc.constantFrom('', 'AA==', 'YQ==', 'Yg==', 'YWI=', '/w=='),
  number: fc.constantFrom(0, 1, 2, 3, 4, -1, '7', 100),
  text: fc.constantFrom('', 'root', 'a', 'b', '\0ü<>&'),
}
const INVALID = {
  bytes: fc.constantFrom('bad', 'Y Q=', 5, null, [97], {}),
  number: fc.constantFrom('9223372036854775807', 1e300, 2.5, 'x', '', ' 5', '0x1', null, {}),
  text: fc.constantFrom(3, null, {}),
}

/** The oneof fields. Only one is generated, because Go decodes several in an unspecified order. */
const ONEOFS: Partial<Readonly<Record<MessageName, readonly string[]>>> = {
  RequestOp: ['requestRange', 'requestPut', 'requestDeleteRange', 'requestTxn'],
  Compare: ['version', 'createRevision', 'modRevision', 'value', 'lease'],
}

function valueArbitrary(
  { type, message, values }: FieldDescriptor,
  allowInvalid: boolean,
  depth: number,
) {
  if (message !== undefined)
    return depth > 2 ? fc.constant({}) : messageArbitrary(message, allowInvalid, depth + 1)
  if (type === 'bool') return allowInvalid ? fc.oneof(fc.boolean(), INVALID.number) : fc.boolean()
  if (values !== undefined)
    return allowInvalid ? fc.constantFrom(0, 1, 'UP', 9) : fc.constantFrom(0, 1, 2)
  const kind = type === 'bytes' ? 'bytes' : type === 'string' ? 'text' : 'number'
  return allowInvalid ? fc.oneof<fc.Arbitrary<unknown>[]>(VALID[kind], INVALID[kind]) : VALID[kind]
}

/**
 * Generates a message with a subset of its fields. With `allowInvalid`, values may have the wrong
 * type.
 */
function messageArbitrary(
  name: MessageName,
  allowInvalid: boolean,
  depth = 0,
): fc.Arbitrary<unknown> {
  const union = ONEOFS[name] ?? []
  const arbitraryOf = (field: FieldDescriptor) => {
    const value = valueArbitrary(field, allowInvalid, depth)
    return [field.name, field.isList ? fc.array(value, { maxLength: 3 }) : value] as const
  }
  const fields = fieldsOf(name)
  const regular = fields.filter(({ property }) => !union.includes(property)).map(arbitraryOf)
  const base = fc.record(Object.fromEntries(regular), { requiredKeys: [] })
  const choices = fields.filter(({ property }) => union.includes(property)).map(arbitraryOf)
  if (choices.length === 0) return base
  const oneofField = fc
    .constantFrom(...choices)
    .chain(([field, value]) => value.map((content) => ({ [field]: content })))
  return fc.tuple(base, oneofField).map(([rest, chosen]) => ({ ...rest, ...chosen }))
}

/**
 * Generates JSON gateway requests, as a path below `/v3` and a body, for the paths that pass the
 * filter.
 */
export function gatewayRequestArbitrary(
  includePath: (path: string) => boolean,
  { allowInvalid }: { readonly allowInvalid: boolean },
): fc.Arbitrary<readonly [path: string, body: string]> {
  return fc
    .constantFrom(...[...METHOD_BY_GATEWAY_PATH].filter(([path]) => includePath(path)))
    .chain(([path, method]) => {
      const body = messageArbitrary(METHODS[method][0], allowInvalid).map((message) =>
        JSON.stringify(message),
      )
      return fc.tuple(fc.constant(path), body)
    })
}

import { expect, test } from 'vitest'
import { typeOf } from '../../../scripts/build/schema-type.ts'

test('a schema gives the type of what fits it', () => {
  const text = { anyOf: [{ type: 'string' }, { type: 'integer' }] }
  const schema = {
    type: 'object',
    properties: {
      title: text,
      'any-seed': { type: 'boolean', description: 'Whether.' },
      action: { type: 'string', enum: ['open', 'silent'] },
      // Editors propose names, and a program may have others.
      failure: { ...text, enum: ['reset'] },
      ends: { ...text, type: 'string', pattern: 's$' },
      store: { type: 'object', additionalProperties: { anyOf: [text, { type: 'null' }] } },
      bugs: { type: 'array', items: text },
      '<<': {},
    },
    required: ['title'],
    additionalProperties: false,
  }

  expect(typeOf(schema)).toMatchInlineSnapshot(`
    "{
      title: string | number
      /** Whether. */
      "any-seed"?: boolean | undefined
      action?: "open" | "silent" | undefined
      failure?: string | number | undefined
      ends?: string | undefined
      store?: {
        [key: string]: string | number | null
      } | undefined
      bugs?: (string | number)[] | undefined
    }"
  `)
})

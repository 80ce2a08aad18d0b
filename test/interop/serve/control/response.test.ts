import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatJson } from '../../../../src/interop/serve/control/response.ts'

test('formatted JSON parses back to the same value', () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 5 }), (value) => {
      const plain = JSON.stringify(value)

      expect(JSON.stringify(JSON.parse(formatJson(value)))).toBe(plain)
    }),
  )
})

test('keeps short values on one line and breaks long ones', () => {
  const value = { empty: [{}, []], long: [{ text: 'a'.repeat(60) }, { text: 'b'.repeat(60) }] }

  expect(formatJson(value)).toMatchInlineSnapshot(`
    "{
      "empty": [{}, []],
      "long": [
        { "text": "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" },
        { "text": "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb" }
      ]
    }"
  `)
})

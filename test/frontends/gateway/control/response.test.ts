import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fittedJson } from '../../../../src/frontends/gateway/control/response.ts'

test('whatever is said is JSON for the same value', () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 5 }), (value) => {
      const plain = JSON.stringify(value)

      expect(JSON.stringify(JSON.parse(fittedJson(value)))).toBe(plain)
    }),
  )
})

test('what is short stays on one line, what is long has a line for each part', () => {
  const value = { empty: [{}, []], long: [{ text: 'a'.repeat(60) }, { text: 'b'.repeat(60) }] }

  expect(fittedJson(value)).toMatchInlineSnapshot(`
    "{
      "empty": [{}, []],
      "long": [
        { "text": "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" },
        { "text": "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb" }
      ]
    }"
  `)
})

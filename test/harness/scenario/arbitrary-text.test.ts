import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { compile } from '../../../src/harness/engine/compile.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { scenarioJsonSchema } from '../../../src/harness/scenario/schema.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'

const SCENARIO_TEXTS = [
  'new-cluster',
  'leader-partition',
  'new-name-same-address',
  'split-brain',
].map((name) => readFileSync(builtinPath(name), 'utf8'))

/**
 * Asserts that the text either parses, or is rejected with issues that have a message and a hint.
 */
function expectParsedOrRejected(text: string): void {
  try {
    compile(parseScenario(text, { file: 'a.yaml', read: () => '#cloud-config\n' }))
  } catch (error) {
    if (!(error instanceof SimError)) throw error
    expect(error.issues.length).toBeGreaterThan(0)
    for (const { hint, message } of error.issues) {
      expect(message).not.toContain('undefined')
      expect(hint).toMatch(/\.$|\?$/)
    }
  }
}

test('parses arbitrary text or rejects it with a SimError', () => {
  fc.assert(fc.property(fc.string({ unit: 'binary' }), expectParsedOrRejected), {
    numRuns: propertyRuns(300),
  })
})

longTest('parses or cleanly rejects a scenario with random insertions and deletions', () => {
  const fragment = fc.oneof(
    fc.constantFrom(
      '\t',
      ' ',
      '\n',
      '{',
      '}',
      '[',
      ']',
      ':',
      '-',
      '"',
      '#',
      '\0',
      '\ud800',
      '&a',
      '*a',
    ),
    fc.string({ unit: 'binary', maxLength: 5 }),
    fc.constantFrom('m9', '1e400', '-1s', 'null', 'true', '99999999999999d', '""', '[]', '{}'),
  )
  const edit = fc.record({ at: fc.nat(4000), drop: fc.nat(12), put: fragment })

  fc.assert(
    fc.property(
      fc.constantFrom(...SCENARIO_TEXTS),
      fc.array(edit, { minLength: 1, maxLength: 3 }),
      (original, edits) => {
        let text = original
        for (const { at, drop, put } of edits) {
          const from = at % text.length
          text = text.slice(0, from) + put + text.slice(from + drop)
        }

        expectParsedOrRejected(text)
      },
    ),
    { numRuns: propertyRuns(600) },
  )
})

longTest('parses or cleanly rejects a scenario with one value replaced by arbitrary JSON', () => {
  const line = fc.tuple(fc.constantFrom(...SCENARIO_TEXTS), fc.nat(200), fc.json({ maxDepth: 2 }))

  fc.assert(
    fc.property(line, ([original, number, value]) => {
      const lines = original.split('\n')
      const index = number % lines.length
      lines[index] = (lines[index] ?? '').replace(/: .*$/, `: ${value}`)

      expectParsedOrRejected(lines.join('\n'))
    }),
    { numRuns: propertyRuns(400) },
  )
})

test('the JSON Schema forbids unknown keys, and requires none, so that a base is valid', () => {
  expect(scenarioJsonSchema()).not.toHaveProperty('required')
  expect(scenarioJsonSchema()).toMatchObject({
    type: 'object',
    additionalProperties: false,
  })
})

import { expect, test } from 'vitest'
import { assertDefined } from '../../../src/base/assert.ts'
import { mayMatchRepetition } from '../../../src/harness/engine/assertions/repetition.ts'
import { scenario } from '../../../src/index.ts'

const LINE = 'lease 486faf9c2474b15f keepalived with TTL(10)\n'

test.each([
  [{ response: 'kept', output: { contains: 'keepalived' } }, true],
  [{ response: 'kept', output: { contains: 'TTL(9)' } }, true],
  [{ response: 'kept', output: { contains: 'with\nexpired' } }, true],
  [{ response: 'kept', output: { matches: 'ex(p)ired' } }, true],
  [{ response: 'kept', output: { matches: 'expired|keepalived' } }, true],
  [{ response: 'kept', output: { matches: 'expired|revoked' } }, false],
  [{ response: 'kept', output: { contains: 'expired' } }, false],
  [{ response: 'kept', 'exit-code': 1 }, false],
  [{ response: 'other', output: { contains: 'keepalived' } }, false],
] as const)('whether the repeated line of a keep-alive may decide %j is %s', (never, expected) => {
  const { expect: expectations } = scenario({
    cluster: 1,
    steps: [
      { at: '10s', etcdctl: 'lease keep-alive 486faf9c2474b15f', as: 'kept' },
      { at: '10s', etcdctl: 'watch /a', as: 'other' },
    ],
    expect: [{ never }],
    duration: '1m',
  })
  const assertion = assertDefined(expectations[0]?.assertions[0], 'the scenario has an assertion')
  const event = { kind: 'etcdctl.output', id: 'kept', text: LINE } as const
  const record = { seq: 1, t: 0, machine: 'client', cause: 0, event }

  expect(mayMatchRepetition(assertion, record, new Map())).toBe(expected)
})

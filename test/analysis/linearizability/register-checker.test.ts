import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readJepsenHistory } from '../../../src/analysis/linearizability/jepsen.ts'
import {
  applyRegisterCall,
  type RegisterCall,
  type RegisterOperation,
} from '../../../src/analysis/linearizability/register.ts'
import { checkRegisters } from '../../../src/analysis/linearizability/register-checker.ts'

const value = fc.constantFrom('1', '2')

const call: fc.Arbitrary<RegisterCall> = fc.oneof(
  fc.record({ kind: fc.constant('read' as const), found: fc.constantFrom(null, '1', '2') }),
  fc.record({ kind: fc.constant('write' as const), value }),
  fc.record({
    kind: fc.constant('cas' as const),
    from: value,
    to: value,
    swapped: fc.constantFrom(true, false, null),
  }),
)

/** Up to five operations with arbitrary call and response times. */
const history = fc
  .array(
    fc.record({ registerCall: call, from: fc.nat(9), duration: fc.nat(6), isOpen: fc.boolean() }),
    {
      maxLength: 5,
    },
  )
  .map((drafts) =>
    drafts.map(({ registerCall, from, duration, isOpen }, index): RegisterOperation => {
      const calledAt = from + index / 10
      const isUnknown = isOpen && registerCall.kind !== 'read'
      const endedAt = isUnknown ? Infinity : calledAt + duration + 0.05
      return { key: '', process: `${index}`, call: registerCall, calledAt, endedAt }
    }),
  )

/** Brute-force linearizability check. */
function hasOrder(left: readonly RegisterOperation[], current: string | null): boolean {
  if (left.length === 0) return true
  return left.some((operation) => {
    const isNext = left.every((other) => other === operation || other.endedAt > operation.calledAt)
    const after = isNext ? applyRegisterCall(current, operation.call) : undefined
    return (
      after !== undefined &&
      hasOrder(
        left.filter((other) => other !== operation),
        after,
      )
    )
  })
}

test('agrees with a brute-force search', () => {
  fc.assert(
    fc.property(history, (operations) => {
      const expected = hasOrder(operations, null) ? 'linearizable' : 'violated'

      expect(checkRegisters(operations).kind).toBe(expected)
    }),
    { numRuns: 10_000 },
  )
})

test('checks thousands of operations on one key and finds a stale read', () => {
  const operations = Array.from({ length: 5000 }, (_, index): RegisterOperation => {
    const isWrite = index % 2 === 0
    const registerCall: RegisterCall = isWrite
      ? { kind: 'write', value: `${index}` }
      : { kind: 'read', found: `${index - 1}` }
    return {
      key: 'a',
      process: `${index % 5}`,
      call: registerCall,
      calledAt: index * 2,
      endedAt: index * 2 + 3,
    }
  })
  const stale = operations.with(4001, {
    key: 'a',
    process: '1',
    calledAt: 8002,
    endedAt: 8005,
    call: { kind: 'read', found: '10' },
  })

  expect(checkRegisters(operations)).toEqual({ kind: 'linearizable', operations: 5000 })
  expect(checkRegisters(stale)).toMatchObject({
    kind: 'violated',
    message: expect.stringContaining('read "10"'),
  })
})

const EDN = `{:process 0, :type :invoke, :f :write, :value [x 1], :time 5}
{:process 1, :type :invoke, :f :read, :value [x nil]}
{:process 0, :type :ok, :f :write, :value [x 1]}
{:process 1, :type :ok, :f :read, :value [x nil]}
{:process 1, :type :invoke, :f :read, :value [x nil]}
{:process 1, :type :ok, :f :read, :value [x nil]}
`
const JSON_LINES = EDN.replaceAll(/:(\w+) /g, '"$1": ')
  .replaceAll(/: :(\w+)/g, ': "$1"')
  .replaceAll('[x ', '["x", ')
  .replaceAll('nil', 'null')
const LOG = `INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]
INFO  jepsen.util - 0\t:fail\t:cas\t[1 2]
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.util - 1\t:ok\t:read\t2
`

test.each([
  ['EDN, an entry a line', EDN],
  ['EDN, one vector', `[${EDN}]`],
  ['JSON, an entry a line', JSON_LINES],
  ['a Jepsen log', LOG],
])('parses %s and finds the non-linearizable read', (_, text) => {
  expect(checkRegisters(readJepsenHistory(text, 'h')).kind).toBe('violated')
})

test('reports all invalid entries at once', () => {
  expect(() => readJepsenHistory('{:a 1}\n{:process 1 :type :ok}\nnonsense {', 'h.edn')).toThrow(
    /h\.edn:1:1: .*\n.*h\.edn:3:1: /s,
  )
})

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readJepsenHistory } from '../../../src/analysis/linearizability/jepsen.ts'
import {
  afterCall,
  type RegisterCall,
  type RegisterOperation,
} from '../../../src/analysis/linearizability/register.ts'
import { checkRegisters } from '../../../src/analysis/linearizability/register-checker.ts'

const value = fc.constantFrom('1', '2')

const call: fc.Arbitrary<RegisterCall> = fc.oneof(
  fc.record({ kind: fc.constant('read' as const), found: fc.constantFrom(null, '1', '2') }),
  fc.record({ kind: fc.constant('write' as const), value }),
  fc.record({
    ...{ kind: fc.constant('cas' as const), from: value, to: value },
    swapped: fc.constantFrom(true, false, null),
  }),
)

/** Up to five operations whose calls and answers stand anywhere. */
const history = fc
  .array(fc.record({ asks: call, from: fc.nat(9), span: fc.nat(6), isOpen: fc.boolean() }), {
    maxLength: 5,
  })
  .map((drafts) =>
    drafts.map(({ asks, from, span, isOpen }, place): RegisterOperation => {
      const calledAt = from + place / 10
      const isUnknown = isOpen && asks.kind !== 'read'
      const endedAt = isUnknown ? Infinity : calledAt + span + 0.05
      return { key: '', process: `${place}`, asks, calledAt, endedAt }
    }),
  )

/** Tries every order. */
function hasOrder(left: readonly RegisterOperation[], held: string | null): boolean {
  if (left.length === 0) return true
  return left.some((one) => {
    const isNext = left.every((other) => other === one || other.endedAt > one.calledAt)
    const after = isNext ? afterCall(held, one.asks) : undefined
    return (
      after !== undefined &&
      hasOrder(
        left.filter((other) => other !== one),
        after,
      )
    )
  })
}

test('the search agrees with trying every order', () => {
  fc.assert(
    fc.property(history, (operations) => {
      const expected = hasOrder(operations, null) ? 'linearizable' : 'violated'

      expect(checkRegisters(operations).kind).toBe(expected)
    }),
    { numRuns: 10_000 },
  )
})

test('thousands of operations on one key are decided, and a stale read among them is found', () => {
  const operations = Array.from({ length: 5000 }, (_, place): RegisterOperation => {
    const isWrite = place % 2 === 0
    const asks: RegisterCall = isWrite
      ? { kind: 'write', value: `${place}` }
      : { kind: 'read', found: `${place - 1}` }
    return { key: 'a', process: `${place % 5}`, asks, calledAt: place * 2, endedAt: place * 2 + 3 }
  })
  const stale = operations.with(4001, {
    ...{ key: 'a', process: '1', calledAt: 8002, endedAt: 8005 },
    asks: { kind: 'read', found: '10' },
  })

  expect(checkRegisters(operations)).toEqual({ kind: 'linearizable', operations: 5000 })
  expect(checkRegisters(stale)).toMatchObject({
    kind: 'violated',
    claim: expect.stringContaining('read "10"'),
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
  ['a log of Jepsen', LOG],
])('a history in %s is read, and its impossible read found', (_, text) => {
  expect(checkRegisters(readJepsenHistory(text, 'h')).kind).toBe('violated')
})

test('every entry that is none is told at once', () => {
  expect(() => readJepsenHistory('{:a 1}\n{:process 1 :type :ok}\nnonsense {', 'h.edn')).toThrow(
    /h\.edn:1:1: .*\n.*h\.edn:3:1: /s,
  )
})

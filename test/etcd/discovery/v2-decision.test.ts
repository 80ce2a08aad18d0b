import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  isFull,
  judgeRegistrations,
  parseSize,
  pauseSeconds,
  pauseText,
  type Registration,
  registrationsIn,
} from '../../../src/etcd/discovery/v2-decision.ts'
import { countNames } from './v2-machine.ts'

const ids = fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'))
const listed = (names: readonly string[]): Registration[] =>
  names.map((id, position) => ({ id, value: `${id}=http://${id}`, createdIndex: position + 1 }))

describe('the full check', () => {
  test('is the walk of upstream: own entry first, or place size-1 reached without it', () => {
    const walk = (names: readonly string[], size: bigint, own: string): boolean => {
      const last = BigInt.asUintN(64, size - 1n)
      for (const [position, id] of names.entries()) {
        if (id === own) return false
        if (BigInt(position) >= last) return true
      }
      return false
    }
    fc.assert(
      fc.property(ids, fc.nat({ max: 7 }), fc.constantFrom('a', 'c', 'x'), (names, size, own) => {
        expect(isFull(listed(names), size, own)).toBe(walk(names, BigInt(size), own))
      }),
    )
  })

  test('whoever is full stays full, whatever registers later', () => {
    fc.assert(
      fc.property(ids, ids, fc.integer({ min: 1, max: 4 }), (first, later, size) => {
        fc.pre(isFull(listed(first), size, 'x'))

        expect(isFull(listed([...first, ...later, 'x']), size, 'x')).toBe(true)
      }),
    )
  })
})

test('registrations come out oldest first, whatever the order of the listing', () => {
  fc.assert(
    fc.property(fc.shuffledSubarray(listed(['a', 'b', 'c', 'd'])), (some) => {
      const nodes = [{ id: '_config', value: '', createdIndex: 0 }, ...some].map((one) => ({
        key: `/t/abc/${one.id}`,
        value: one.value,
        createdIndex: one.createdIndex,
        modifiedIndex: one.createdIndex,
        nodes: [],
      }))
      const node = { key: '/t/abc', value: '', createdIndex: 1, modifiedIndex: 1, nodes }
      const expected = [...some].sort((a, b) => a.createdIndex - b.createdIndex)

      expect(registrationsIn(node)).toEqual(expected)
    }),
  )
})

test('pauses double up to 256 seconds and stay there', () => {
  const pauses = Array.from({ length: 11 }, (_, position) => pauseSeconds(position + 1))

  expect(pauses).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 256, 256, 256])
  expect(pauses.slice(4, 8).map(pauseText)).toEqual(['32s', '1m4s', '2m8s', '4m16s'])
})

test('a size is what the unsigned parser of Go takes', () => {
  const sizes = ['3', '0', '007', '18446744073709551615']
  const others = ['-1', '+3', 'abc', '3 ', '', '3_0', '0x3', '18446744073709551616']

  expect(sizes.map(parseSize)).toEqual([3, 0, 7, 2 ** 64])
  expect(others.map(parseSize)).toEqual(others.map(() => undefined))
})

test('as many different names as the size says are a cluster', () => {
  const [a, b] = listed(['a', 'b'])
  if (a === undefined || b === undefined) throw new Error('two were listed')
  const judge = (...found: Registration[]) => judgeRegistrations(found, 2, countNames)

  expect(judge(a, b)).toEqual({ kind: 'cluster', text: 'a=http://a,b=http://b' })
  expect(judge(a, { ...b, value: 'a=http://b' })).toEqual({ kind: 'duplicate-name' })
  expect(judge(a, { ...b, value: '' })).toEqual({ kind: 'duplicate-name' })
  expect(judge(a, { ...b, value: 'http://b:7001' })).toEqual({ kind: 'invalid-url' })
})

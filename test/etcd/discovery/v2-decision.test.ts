import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { formatGoDuration } from '../../../src/base/go/duration.ts'
import { seconds } from '../../../src/base/time.ts'
import {
  backoffDelayUs,
  isClusterFull,
  type Registration,
} from '../../../src/etcd/discovery/registration.ts'
import {
  listRegistrations,
  parseClusterSize,
  toInitialCluster,
} from '../../../src/etcd/discovery/v2/client.ts'
import { countNames } from './v2-machine.ts'

const ids = fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'))
const toRegistrations = (names: readonly string[]): Registration[] =>
  names.map((id, index) => ({ id, value: `${id}=http://${id}`, createdIndex: index + 1 }))

describe('isClusterFull', () => {
  test('matches the loop in upstream checkCluster', () => {
    const upstreamIsFull = (names: readonly string[], size: bigint, ownId: string): boolean => {
      const last = BigInt.asUintN(64, size - 1n)
      for (const [index, id] of names.entries()) {
        if (id === ownId) return false
        if (BigInt(index) >= last) return true
      }
      return false
    }
    fc.assert(
      fc.property(ids, fc.nat({ max: 7 }), fc.constantFrom('a', 'c', 'x'), (names, size, ownId) => {
        expect(isClusterFull(toRegistrations(names), size, ownId)).toBe(
          upstreamIsFull(names, BigInt(size), ownId),
        )
      }),
    )
  })

  test('stays true when more members register', () => {
    fc.assert(
      fc.property(ids, ids, fc.integer({ min: 1, max: 4 }), (first, later, size) => {
        fc.pre(isClusterFull(toRegistrations(first), size, 'x'))

        expect(isClusterFull(toRegistrations([...first, ...later, 'x']), size, 'x')).toBe(true)
      }),
    )
  })
})

test('sorts registrations oldest first, regardless of listing order', () => {
  fc.assert(
    fc.property(fc.shuffledSubarray(toRegistrations(['a', 'b', 'c', 'd'])), (subset) => {
      const nodes = [{ id: '_config', value: '', createdIndex: 0 }, ...subset].map((entry) => ({
        key: `/t/abc/${entry.id}`,
        value: entry.value,
        createdIndex: entry.createdIndex,
        modifiedIndex: entry.createdIndex,
        nodes: [],
      }))
      const node = { key: '/t/abc', value: '', createdIndex: 1, modifiedIndex: 1, nodes }
      const expected = [...subset].sort((a, b) => a.createdIndex - b.createdIndex)

      expect(listRegistrations(node)).toEqual(expected)
    }),
  )
})

test('the backoff doubles up to a cap of 256 seconds', () => {
  const delays = Array.from({ length: 11 }, (_, index) => backoffDelayUs(index + 1))

  expect(delays).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 256, 256, 256].map(seconds))
  expect(delays.slice(4, 8).map(formatGoDuration)).toEqual(['32s', '1m4s', '2m8s', '4m16s'])
})

test('accepts exactly the sizes that strconv.ParseUint accepts', () => {
  const sizes = ['3', '0', '007', '18446744073709551615']
  const others = ['-1', '+3', 'abc', '3 ', '', '3_0', '0x3', '18446744073709551616']

  expect(sizes.map(parseClusterSize)).toEqual([3, 0, 7, 2 ** 64])
  expect(others.map(parseClusterSize)).toEqual(others.map(() => undefined))
})

test('requires exactly `size` distinct names and valid URLs', () => {
  const [a, b] = toRegistrations(['a', 'b'])
  if (a === undefined || b === undefined) throw new Error('expected two registrations')
  const toCluster = (...found: Registration[]) => toInitialCluster(found, 2, countNames)

  expect(toCluster(a, b)).toEqual({ kind: 'cluster', text: 'a=http://a,b=http://b' })
  expect(toCluster(a, { ...b, value: 'a=http://b' })).toMatchObject({ reason: 'duplicate-name' })
  expect(toCluster(a, { ...b, value: '' })).toMatchObject({ reason: 'duplicate-name' })
  expect(toCluster(a, { ...b, value: 'http://b:7001' })).toMatchObject({
    error: 'discovery: invalid URL',
  })
})

import { expect, test } from 'vitest'
import {
  cloneWindow,
  createWindow,
  digestAt,
  type LogWindow,
  prefixHashAt,
  putEntry,
  retainsEntry,
  seqAt,
  termAt,
  truncateWindow,
} from '../../../src/analysis/invariants/log-window.ts'

function windowOf(length: number, differingIndex?: number): LogWindow {
  const window = createWindow()
  for (let index = 1; index <= length; index += 1) {
    putEntry(window, index, {
      term: 3,
      digest: index === differingIndex ? -1 : index,
      seq: index + 10,
    })
  }
  return window
}

test('retains recent entries individually and older ones as checkpoints', () => {
  const window = windowOf(30_000)

  expect([21_808, 21_809, 30_000, 30_001].map((index) => retainsEntry(window, index))).toEqual([
    false,
    true,
    true,
    false,
  ])
  expect([digestAt(window, 29_000), seqAt(window, 29_000), seqAt(window, 5)]).toEqual([
    29_000, 29_010, 0,
  ])
  expect([termAt(window, 4096), termAt(window, 4097), termAt(window, 28_672)]).toEqual([3, NaN, 3])
  expect(window.terms.length).toBe(8192)
})

test('a differing entry changes every later checkpoint and no earlier one', () => {
  const one = windowOf(30_000)
  const two = windowOf(30_000, 5000)

  const isEqual = [4096, 8192, 12_288, 30_000].map(
    (index) => prefixHashAt(one, index) === prefixHashAt(two, index),
  )

  expect(isEqual).toEqual([true, false, false, false])
})

test('truncating and appending the same entries restores the prefix hash', () => {
  const window = windowOf(9000)
  const whole = cloneWindow(window)

  truncateWindow(window, 8100)
  const atCheckpoint = prefixHashAt(window, 8192)
  for (let index = 8100; index <= 9000; index += 1) {
    putEntry(window, index, { term: 3, digest: index, seq: index + 10 })
  }

  expect(atCheckpoint).toBe(NaN)
  expect([window.last, prefixHashAt(window, 9000), prefixHashAt(window, 8192)]).toEqual([
    9000,
    prefixHashAt(whole, 9000),
    prefixHashAt(whole, 8192),
  ])
})

test('the prefix hash is unknown after a gap', () => {
  const window = createWindow()

  putEntry(window, 100, { term: 1, digest: 1, seq: 1 })

  expect([retainsEntry(window, 99), retainsEntry(window, 100), prefixHashAt(window, 100)]).toEqual([
    false,
    true,
    NaN,
  ])
})

import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import { runPool } from '../../src/search/pool.ts'

function* countUp(): Generator<number> {
  for (let next = 1; ; next += 1) yield next
}

async function collect<T>(results: AsyncIterable<T>): Promise<readonly T[]> {
  const all: T[] = []
  for await (const result of results) all.push(result)
  return all
}

const untilAborted = (signal: AbortSignal) =>
  new Promise<undefined>((resolve) => signal.addEventListener('abort', () => resolve(undefined)))

test('yields results in the order of the cases, while a free job overtakes a slow one', async () => {
  const finished: number[] = []
  const run = async (turns: number) => {
    for (let turn = 0; turn < turns; turn += 1) await setImmediate()
    finished.push(turns)
    return turns
  }

  expect(await collect(runPool([9, 2, 1], run, { jobs: 2 }))).toEqual([9, 2, 1])
  expect(finished).toEqual([2, 1, 9])
})

test('starts no case after the time limit', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const run = (n: number) => {
    vi.setSystemTime(Date.now() + 1000)
    return Promise.resolve(n)
  }

  expect(await collect(runPool(countUp(), run, { maxTimeUs: seconds(3) }))).toEqual([1, 2, 3])
})

test('an interrupted search yields the cases that have finished', async () => {
  const controller = new AbortController()
  const run = (n: number, signal: AbortSignal) => {
    if (n === 3) controller.abort()
    return n === 1 ? untilAborted(signal) : Promise.resolve(n)
  }

  expect(await collect(runPool(countUp(), run, { jobs: 2, signal: controller.signal }))).toEqual([
    2, 3,
  ])
})

test('an exception in one case aborts the others', async () => {
  const run = (n: number, signal: AbortSignal) =>
    n === 1 ? untilAborted(signal) : Promise.reject(new Error('broken'))

  await expect(collect(runPool(countUp(), run, { jobs: 2 }))).rejects.toThrow('broken')
})

test('aborts the cases in progress when the caller stops reading', async () => {
  const run = async (n: number, signal: AbortSignal) => (n > 4 ? untilAborted(signal) : n)
  const read: number[] = []

  for await (const n of runPool(countUp(), run, { jobs: 3 })) if (read.push(n) === 4) break

  expect(read).toEqual([1, 2, 3, 4])
})

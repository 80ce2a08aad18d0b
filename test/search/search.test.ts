import { expect, test, vi } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import { type DriverOptions, search } from '../../src/search/search.ts'
import type { SearchedRun } from '../../src/search/tally.ts'

/** Searches cases that are letters. A capital letter is a kind of failure, and `i` has an idle fault. */
async function searchLetters(letters: string, options: Partial<DriverOptions<SearchedRun>> = {}) {
  const calls: string[] = []
  const outcome = await search<string, SearchedRun, string>(
    {
      listCases: () => letters,
      run(seed) {
        calls.push(seed)
        if (seed === '!') return Promise.reject(new Error('invalid'))
        const verdict = /[A-Z]/.test(seed) ? 'failed' : 'passed'
        const generatedFaults = { applied: 1, effective: Number(seed !== 'i') }
        return Promise.resolve({ seed, verdict, evidence: null, generatedFaults })
      },
      classify: ({ seed, verdict }) => (verdict === 'failed' ? seed : undefined),
      shrink(failed, { maxTimeUs }) {
        calls.push('shrink')
        return Promise.resolve(`${failed.seed} ${Math.round(maxTimeUs / seconds(100))}`)
      },
    },
    { count: letters.length, log: () => undefined, onEnd: () => calls.push('end'), ...options },
  )
  return { ...outcome, calls: calls.join(' ') }
}

test('starts no case after `bail` failures, and reports before it shrinks', async () => {
  expect(await searchLetters('aXbXc', { bail: 2 })).toMatchObject({
    calls: 'a X b X end shrink',
    hasPassed: false,
  })
})

test('divides the remaining time among the first three different failures', async () => {
  const { counterexamples } = await searchLetters('WWXYZ', { shrinkTimeUs: seconds(600) })

  expect(counterexamples).toEqual(['W 2', 'X 3', 'Y 6'])
})

test('fails if no fault had an effect', async () => {
  expect(await searchLetters('ia')).toMatchObject({ hasPassed: true, problems: [] })
  expect(await searchLetters('ii')).toMatchObject({
    hasPassed: false,
    problems: [expect.stringContaining('none of its faults had an effect')],
  })
})

test('an interrupted search does not pass', async () => {
  const controller = new AbortController()
  const options = { signal: controller.signal, onRun: () => controller.abort() }

  expect(await searchLetters('ab', options)).toMatchObject({ calls: 'a end', hasPassed: false })
})

test('completes the report of the earlier runs if a case throws', async () => {
  const onEnd = vi.fn()

  await expect(searchLetters('a!', { onEnd })).rejects.toThrow('invalid')
  expect(onEnd.mock.calls).toMatchObject([[{ tally: { runs: 1 }, hasPassed: false }]])
})

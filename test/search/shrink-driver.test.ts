import { expect, test } from 'vitest'
import {
  listChunks,
  type Shrinkable,
  type ShrinkLimits,
  shrink,
} from '../../src/search/shrink/shrink.ts'

function* removeLetters(text: string): Generator<string> {
  for (const [from, count] of listChunks(text.length))
    yield text.slice(0, from) + text.slice(from + count)
}

/** Shrinks "abcdefgh", which has the failure `sought`. `fails` says which failures a text has. */
function shrinkLetters(
  fails: (text: string) => Readonly<Record<string, boolean>>,
  subject: Partial<Shrinkable<string>> = {},
  limits: ShrinkLimits<string> = {},
) {
  const run = async (text: string) =>
    Object.entries(fails(text)).flatMap(([key, hasFailed]) => (hasFailed ? { key, at: 0 } : []))
  return shrink(
    'abcdefgh',
    [{ key: 'sought', at: 0 }],
    { passes: [removeLetters], run, ...subject },
    limits,
  )
}

test.each([1, 3])('keeps only what the failure needs, with %i jobs', async (jobs) => {
  const shrunk = await shrinkLetters((text) => ({ sought: /b.*g/.test(text) }), {}, { jobs })

  expect(shrunk).toMatchObject({ smallest: 'bg', isMinimal: true })
})

test('rejects a candidate with a failure that the original lacks', async () => {
  const shrunk = await shrinkLetters((text) => ({
    sought: text.includes('b'),
    other: !text.includes('e'),
  }))

  expect(shrunk.smallest).toBe('be')
})

test('rejects a candidate that also fails without the cause of the original', async () => {
  const fails = (text: string) => ({ sought: text.includes('b') || !text.includes('e') })
  const controls = [(text: string) => text.replace('b', '')]

  expect((await shrinkLetters(fails)).smallest).toBe('')
  expect((await shrinkLetters(fails, { controls })).smallest).toBe('be')
})

test('does not trust a single failure of a subject that is not deterministic', async () => {
  const seen = new Set<string>()
  const fails = (text: string) => {
    const isFirstRun = !seen.has(text)
    seen.add(text)
    return { sought: text.includes('b') !== isFirstRun }
  }

  expect((await shrinkLetters(fails, { isDeterministic: false })).smallest).toBe('b')
})

test('returns the smallest candidate so far when it is interrupted', async () => {
  const controller = new AbortController()
  const limits = { signal: controller.signal, onProgress: () => controller.abort() }
  const shrunk = await shrinkLetters((text) => ({ sought: text.includes('b') }), {}, limits)

  expect(shrunk).toMatchObject({ smallest: 'abcd', isMinimal: false })
})

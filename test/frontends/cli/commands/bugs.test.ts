import { expect, test } from 'vitest'
import { etcdsim } from '../session.ts'

test('a planted bug that storms find is told with the command that repeats it', async () => {
  const { code, out } = await etcdsim('bugs', 'half-is-a-majority', '--score', '--most', '20')

  expect(out).toMatch(
    /^found {3}half-is-a-majority +after \d+ storms, by election-safety, \d decisions: /,
  )
  expect(out).toMatch(/etcdsim run storm:3\.4 --seed \d+ --bug half-is-a-majority\n/)
  expect(out).toMatch(/\n1 of 1 planted bugs found; median of 1 shrunk stories: \d decisions\n$/)
  expect(code).toBe(0)
})

test('who asks for no score gets a list', async () => {
  const { code, out } = await etcdsim('bugs', 'watch-gap', 'learner-counts')

  expect(code).toBe(0)
  expect(out.match(/^\S+/gm)).toEqual(['watch-gap', 'learner-counts'])
})

test('a bug that storms cannot find is not looked for, and the reason is told', async () => {
  const { code, out } = await etcdsim('bugs', 'two-changes-at-once', '--score')

  expect(code).toBe(0)
  expect(out).toMatch(/^not looked for: two-changes-at-once: storms change one voter at a time/)
})

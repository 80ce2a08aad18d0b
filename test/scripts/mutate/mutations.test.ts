import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { MUTATIONS } from '../../../scripts/mutate/mutations.ts'

test('the text that each mutation replaces occurs exactly once', () => {
  const misplaced = MUTATIONS.filter(({ file, find }) => {
    const text = readFileSync(new URL(`../../../src/etcd/raft/${file}`, import.meta.url), 'utf8')
    return text.split(find).length !== 2
  })

  expect(misplaced).toEqual([])
})

test('each mutation has a unique name and changes the code', () => {
  const names = new Set(MUTATIONS.map(({ name }) => name))

  expect(names.size).toBe(MUTATIONS.length)
  expect(MUTATIONS.filter(({ find, replace }) => find === replace)).toEqual([])
})

import { expect, test } from 'vitest'
import { CORRECT_HOOKS, injectBugs } from '../../../src/world/bug-hooks.ts'
import { BUGS } from '../../../src/world/bugs/registry.ts'

test.each([...BUGS])('$name is valid and changes a hook', (bug) => {
  expect(injectBugs([bug])).not.toEqual(CORRECT_HOOKS)
})

test('a bug replaces only its own hooks, and only in its own run', () => {
  const majority = () => 1
  const hooks = injectBugs([
    { name: 'earlier', hooks: { raft: { majority: () => 2, respondsToStaleTerms: false } } },
    { name: 'later', hooks: { raft: { majority } } },
  ])

  expect(hooks).toEqual({
    ...CORRECT_HOOKS,
    raft: { ...CORRECT_HOOKS.raft, majority, respondsToStaleTerms: false },
  })
  expect(CORRECT_HOOKS.raft.majority(3)).toBe(2)
})

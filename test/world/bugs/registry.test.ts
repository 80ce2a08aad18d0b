import { expect, test } from 'vitest'
import { CORRECT_HOOKS, type WorldHooks } from '../../../src/world/bug-hooks.ts'
import { BUGS } from '../../../src/world/bugs/registry.ts'

/** Returns all hooks, keyed by `component.hook`. */
const flatten = (hooks: WorldHooks): ReadonlyMap<string, unknown> =>
  new Map(
    Object.entries(hooks).flatMap(([component, group]: [string, object]) =>
      Object.entries(group).map(([name, hook]) => [`${component}.${name}`, hook] as const),
    ),
  )

test.each([...BUGS])('$name replaces the hook that it names and adds none', (bug) => {
  const correct = flatten(CORRECT_HOOKS)
  const faulty = flatten(bug.inject(CORRECT_HOOKS))

  expect([...faulty.keys()]).toEqual([...correct.keys()])
  expect(faulty.get(bug.replaces)).not.toBe(correct.get(bug.replaces))
})

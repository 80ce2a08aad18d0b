import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { mayBootstrap } from '../../../src/etcd/discovery/bug-hooks.ts'
import { CORRECT_HOOKS, injectBugs } from '../../../src/world/bug-hooks.ts'
import {
  BUG_NAMES,
  findBugs,
  mayBootstrapWhenUnreachable,
} from '../../../src/world/bugs/registry.ts'

describe('assume-dead-means-new', () => {
  test.each([
    [{ stateCreated: true, peersListed: 0, peersResponding: 0 }, true, true],
    [{ stateCreated: false, peersListed: 0, peersResponding: 0 }, false, true],
    [{ stateCreated: false, peersListed: 3, peersResponding: 0 }, false, true],
    [{ stateCreated: false, peersListed: 3, peersResponding: 1 }, false, false],
  ])('%j: the correct hook returns %s, the bug returns %s', (evidence, real, bug) => {
    expect([mayBootstrap(evidence), mayBootstrapWhenUnreachable(evidence)]).toEqual([real, bug])
  })

  test('replaces only the hook that it names', () => {
    const hooks = injectBugs(findBugs(['assume-dead-means-new']))

    expect(hooks).toEqual({
      ...CORRECT_HOOKS,
      discovery: { ...CORRECT_HOOKS.discovery, mayBootstrap: mayBootstrapWhenUnreachable },
    })
  })
})

test('finds bugs by name and reports all unknown names at once', () => {
  expect(findBugs([...BUG_NAMES]).map(({ name }) => name)).toEqual(BUG_NAMES)
  expect(findBugs([])).toEqual([])
  expect(() => findBugs(['asume-dead-means-new', 'x'])).toThrow(
    new SimError([
      {
        severity: 'error',
        code: 'BUG_UNKNOWN',
        message: 'Unknown bug "asume-dead-means-new".',
        hint: `Did you mean "assume-dead-means-new"? Use one of ${BUG_NAMES.join(', ')}.`,
      },
      {
        severity: 'error',
        code: 'BUG_UNKNOWN',
        message: 'Unknown bug "x".',
        hint: `Use one of ${BUG_NAMES.join(', ')}.`,
      },
    ]),
  )
})

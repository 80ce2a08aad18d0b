import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { mayFound } from '../../../src/etcd/discovery/bug-hooks.ts'
import { mayFoundWhenSilent } from '../../../src/world/bugs/assume-dead-means-new.ts'
import { BUG_NAMES, findBugs } from '../../../src/world/bugs/registry.ts'
import { plantBugs, REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'

describe('assume-dead-means-new', () => {
  test.each([
    [{ stateCreated: true, peersListed: 0, peersAnswering: 0 }, true, true],
    [{ stateCreated: false, peersListed: 0, peersAnswering: 0 }, false, true],
    [{ stateCreated: false, peersListed: 3, peersAnswering: 0 }, false, true],
    [{ stateCreated: false, peersListed: 3, peersAnswering: 1 }, false, false],
  ])('%j: the real rule says %s, the bug %s', (evidence, real, bug) => {
    expect([mayFound(evidence), mayFoundWhenSilent(evidence)]).toEqual([real, bug])
  })

  test('replaces the rule that it names, and no other', () => {
    const rules = plantBugs(findBugs(['assume-dead-means-new']))

    expect(rules).toEqual({
      ...REAL_RULES,
      discovery: { ...REAL_RULES.discovery, mayFound: mayFoundWhenSilent },
    })
  })
})

test('bugs are found by name, all unknown names are refused at once', () => {
  expect(findBugs([...BUG_NAMES]).map(({ name }) => name)).toEqual(BUG_NAMES)
  expect(findBugs([])).toEqual([])
  expect(() => findBugs(['asume-dead-means-new', 'x'])).toThrow(
    new SimError([
      {
        severity: 'error',
        code: 'BUG_UNKNOWN',
        message: 'No bug is called "asume-dead-means-new".',
        hint: `Did you mean "assume-dead-means-new"? Use one of ${BUG_NAMES.join(', ')}.`,
      },
      {
        severity: 'error',
        code: 'BUG_UNKNOWN',
        message: 'No bug is called "x".',
        hint: `Use one of ${BUG_NAMES.join(', ')}.`,
      },
    ]),
  )
})

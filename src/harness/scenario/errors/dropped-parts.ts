// Finds the parts of assertions that copying or schema validation would drop without an error. The
// rest of such an assertion would claim less than its author wrote.

import { createIssue, type DocumentPath, type ScenarioIssue } from './issues.ts'

interface Field {
  readonly path: DocumentPath
  readonly value: unknown
}

/** The length of the longest path to a part: `expect[0].always.store.KEY.contains`. */
const MAX_DEPTH = 6

function listFields({ path, value }: Field): readonly Field[] {
  if (typeof value !== 'object' || value === null || path.length === MAX_DEPTH) return []
  return Object.entries(value).flatMap(([key, inner]) => {
    const field = { path: [...path, Array.isArray(value) ? Number(key) : key], value: inner }
    return [field, ...listFields(field)]
  })
}

const listAssertionFields = (scenario: unknown): readonly Field[] =>
  ['expect', 'properties'].flatMap((key) =>
    listFields({ path: [key], value: Object(scenario)[key] }),
  )

/** Reports the key `__proto__` in the mappings whose keys are free. Zod leaves it out. */
export const findReservedKeys = (scenario: unknown): readonly ScenarioIssue[] =>
  listAssertionFields(scenario)
    .filter(({ path }) => path.at(-1) === '__proto__' && /^(store|event)$/.test(`${path.at(-2)}`))
    .map(({ path }) => createIssue('SCENARIO_RESERVED_KEY', path, {}, 'key'))

/** The keys of an expectation or property that say when its assertions hold. */
const TIME_KEY = /^(by|at|always|never|eventually|sometimes|since|until|tolerance)$/

/** Reports undefined values in the assertions of a JavaScript object, as in `leader: leader?.name`. */
export const findUndefinedValues = (scenario: unknown): readonly ScenarioIssue[] =>
  listAssertionFields(scenario)
    .filter(
      ({ path, value }) =>
        value === undefined && !(path.length === 3 && TIME_KEY.test(`${path[2]}`)),
    )
    .map(({ path }) => createIssue('SCENARIO_UNDEFINED_VALUE', path, {}))

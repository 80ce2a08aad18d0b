// The examples of the reference, as data. There is one for each step, assertion and time operator,
// so a law that ranges over them covers a new one by itself.

import { parse } from 'yaml'
import { EXAMPLES } from '../../scripts/docs/reference.ts'
import type { ScenarioInput } from '../../src/index.ts'

export interface Example {
  /** Such as `steps.crash`. */
  readonly name: string
  readonly input: ScenarioInput
}

export const ALL_EXAMPLES: readonly Example[] = Object.entries(EXAMPLES).flatMap(
  ([group, entries]) =>
    Object.entries(entries).map(([key, text]) => ({ name: `${group}.${key}`, input: parse(text) })),
)

export const selectExamples = (...names: readonly string[]): readonly Example[] =>
  ALL_EXAMPLES.filter(({ name }) => names.includes(name))

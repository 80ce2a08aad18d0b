import { throwIssue } from '../../base/errors.ts'
import { BUG_NAMES, BUGS, findBugs } from '../../world/bugs/registry.ts'
import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import type { WorldConfig } from '../../world/runtime/config.ts'
import type { AnyProgram } from '../../world/runtime/processes.ts'
import type { WorldParts } from '../../world/runtime/world.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** What a run may change about its scenario, and what of one's own it brings along. */
export interface CompileOptions {
  /** Replaces the scenario's own seed. */
  readonly seed?: string
  /** Bug switches that are on besides the scenario's own: by name, or switches of one's own. */
  readonly bugs?: readonly (string | InjectedBug)[]
  /** Programs of one's own, which `start` interventions can name. */
  readonly programs?: readonly AnyProgram[]
}

/** The world of a scenario before its first event. */
export function compile(scenario: Scenario, options: CompileOptions = {}): WorldConfig {
  const { edition, startUs, network, discovery, machines } = scenario
  return {
    edition,
    seed: options.seed ?? scenario.seed,
    startUs,
    network,
    discovery,
    machines,
    steps: scenario.steps.flatMap(({ at, does }) => does.map((done) => ({ at, does: done }))),
    bugs: [...new Set([...scenario.bugs, ...bugNames(options)])],
  }
}

/**
 * What its world is created with.
 *
 * @throws {SimError} BUG_UNKNOWN, BUG_NAME_TAKEN.
 */
export function partsOf({ bugs = [], programs = [] }: CompileOptions): WorldParts {
  findBugs(bugs.filter((bug) => typeof bug === 'string'))
  const own = bugs.filter((bug) => typeof bug !== 'string')
  for (const [position, { name }] of own.entries()) {
    const isTaken = own.slice(0, position).some((other) => other.name === name)
    if (isTaken || BUG_NAMES.includes(name)) refuseTaken(name)
  }
  return { bugs: [...BUGS, ...own], programs }
}

/** Names of the bugs that a run adds, those of the package first: a story of the run can name these. */
export function bugNames({ bugs = [] }: CompileOptions): readonly string[] {
  const own = bugs.flatMap((bug) => (typeof bug === 'string' ? [] : [bug.name]))
  return [...bugs.filter((bug) => typeof bug === 'string'), ...own]
}

function refuseTaken(name: string): never {
  return throwIssue({
    code: 'BUG_NAME_TAKEN',
    message: `Two bugs are called "${name}".`,
    hint: `Call yours otherwise, such as "my-${name}".`,
  })
}

import { formatCount } from '../../base/text/format-count.ts'
import type { Action } from '../../world/actions/action.ts'
import { DEFAULT_NETWORK } from '../../world/config.ts'
import type { Scenario, ScenarioStep } from '../scenario/scenario.ts'

/**
 * A machine's first `start` before this time is part of the bootstrap and does not count as a step.
 */
const BOOTSTRAP_US = 1_000_000

/** Returns whether a step starts the initial cluster. Most failures need these steps. */
export const isBootstrapStep = ({ at, actions }: ScenarioStep): boolean =>
  at < BOOTSTRAP_US && actions.every(({ kind }) => kind === 'start')

/** Returns all actions except those that start the initial cluster, in order. */
function actionsAfterBootstrap({ steps }: Pick<Scenario, 'steps'>): readonly Action[] {
  const started = new Set<string>()
  return steps.flatMap(({ at, actions }) =>
    actions.filter((action) => {
      if (action.kind !== 'start' || at >= BOOTSTRAP_US || started.has(action.machine)) return true
      started.add(action.machine)
      return false
    }),
  )
}

/** Matches a command-line flag, e.g. in a unit in user-data. */
const FLAG = / (--[a-z][a-z0-9-]*=[^\s"']+)/g
/** Matches the name, address and bootstrap flags, which every member needs. */
const REQUIRED_FLAG = /^--(name=|listen-|advertise-|initial-(advertise|cluster)|discovery=)/

/** Returns the distinct optional etcd flags that a scenario uses. */
export function listOptionalFlags({ machines, steps }: Scenario): readonly string[] {
  const started = steps.flatMap(({ actions }) =>
    actions.flatMap((action) => (action.kind === 'start' ? action.args : [])),
  )
  const provided = machines.flatMap(({ userData }) =>
    [...(userData ?? '').matchAll(FLAG)].map(([, option = '']) => option),
  )
  const options = [...started, ...provided].filter((arg) => arg.startsWith('--'))
  return [...new Set(options)].filter((option) => !REQUIRED_FLAG.test(option))
}

/** Replaces a flag on all machines, or removes it if the replacement is null. */
export function replaceFlag(
  scenario: Scenario,
  flag: string,
  replacement: string | null,
): Scenario {
  const replace = (arg: string): readonly string[] =>
    arg !== flag ? [arg] : replacement === null ? [] : [replacement]
  return {
    ...scenario,
    machines: scenario.machines.map((machine) => {
      const { userData } = machine
      if (userData === null) return machine
      const text = userData.replace(FLAG, (_, option) =>
        replace(option)
          .map((arg) => ` ${arg}`)
          .join(''),
      )
      return { ...machine, userData: text }
    }),
    steps: scenario.steps.map(({ at, actions }) => ({
      at,
      actions: actions.map((action) =>
        action.kind === 'start' ? { ...action, args: action.args.flatMap(replace) } : action,
      ),
    })),
  }
}

export const hasDefaultNetwork = ({ network }: Scenario): boolean =>
  JSON.stringify(network) === JSON.stringify(DEFAULT_NETWORK)

/** Counts what a scenario adds to a single machine that runs etcd, by category. */
function countParts(scenario: Scenario): readonly (readonly [count: number, noun: string])[] {
  return [
    [Math.max(0, scenario.machines.length - 1), 'extra machine'],
    [actionsAfterBootstrap(scenario).length, 'step'],
    [listOptionalFlags(scenario).length + Object.keys(scenario.limits ?? {}).length, 'setting'],
    [hasDefaultNetwork(scenario) ? 0 : 1, 'custom network'],
  ]
}

/**
 * Returns the size that shrinking minimizes. Each extra machine, each action after bootstrap, each
 * optional etcd flag or limit and a custom network count as one. A single machine that runs etcd has size 0.
 */
export const scenarioSize = (scenario: Scenario): number =>
  countParts(scenario).reduce((sum, [count]) => sum + count, 0)

/** Formats the size of a scenario, e.g. "2 extra machines, 4 steps", or "none". */
export function formatScenarioSize(scenario: Scenario): string {
  const parts = countParts(scenario).flatMap(([count, noun]) =>
    count === 0 ? [] : formatCount(count, noun),
  )
  return parts.length === 0 ? 'none' : parts.join(', ')
}

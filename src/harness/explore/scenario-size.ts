import type { Action } from '../../world/runtime/action.ts'
import { DEFAULT_NETWORK } from '../../world/runtime/config.ts'
import type { Scenario, ScenarioStep } from '../scenario/scenario.ts'

/** Until then a machine's first start belongs to the machine, and is no decision of its own. */
const FOUNDED_US = 1_000_000

/** Whether a step is a part of the founding of a cluster: without it there is often nothing to break. */
export const isFounding = ({ at, does }: ScenarioStep): boolean =>
  at < FOUNDED_US && does.every(({ kind }) => kind === 'start')

/** What is done besides the founding of the cluster: faults, requests and everything else, in order. */
function deedsOf({ steps }: Pick<Scenario, 'steps'>): readonly Action[] {
  const started = new Set<string>()
  return steps.flatMap(({ at, does }) =>
    does.filter((done) => {
      if (done.kind !== 'start' || at >= FOUNDED_US || started.has(done.machine)) return true
      started.add(done.machine)
      return false
    }),
  )
}

/** An option of a command line, such as those of a unit in user-data. */
const OPTION = / (--[a-z][a-z0-9-]*=[^\s"']+)/g
/** Where a member is, and with whom it is in a cluster: each has its own, and none can do without. */
const PLACE = /^--(name=|listen-|advertise-|initial-(advertise|cluster)|discovery=)/

/** Options of etcd that it could do without, each once however many machines have it. */
export function settingsOf({ machines, steps }: Scenario): readonly string[] {
  const started = steps.flatMap(({ does }) =>
    does.flatMap((done) => (done.kind === 'start' ? done.args : [])),
  )
  const provided = machines.flatMap(({ userData }) =>
    [...(userData ?? '').matchAll(OPTION)].map(([, option = '']) => option),
  )
  const options = [...started, ...provided].filter((word) => word.startsWith('--'))
  return [...new Set(options)].filter((option) => !PLACE.test(option))
}

/** The same story with another option in place of one, on all machines. @param other Null: with none. */
export function withSetting(story: Scenario, setting: string, other: string | null): Scenario {
  const put = (word: string): readonly string[] =>
    word !== setting ? [word] : other === null ? [] : [other]
  return {
    ...story,
    machines: story.machines.map((machine) => {
      const { userData } = machine
      if (userData === null) return machine
      const text = userData.replace(OPTION, (_, option) =>
        put(option)
          .map((word) => ` ${word}`)
          .join(''),
      )
      return { ...machine, userData: text }
    }),
    steps: story.steps.map(({ at, does }) => ({
      at,
      does: does.map((done) =>
        done.kind === 'start' ? { ...done, args: done.args.flatMap(put) } : done,
      ),
    })),
  }
}

/** Whether the network is the one that stories have when they say nothing about it. */
export const hasPlainNetwork = ({ network }: Scenario): boolean =>
  JSON.stringify(network) === JSON.stringify(DEFAULT_NETWORK)

/** What a story says besides "one machine runs etcd", by its parts. */
function partsOf(
  story: Scenario,
): readonly (readonly [count: number, one: string, many: string])[] {
  return [
    [Math.max(0, story.machines.length - 1), 'further machine', 'further machines'],
    [deedsOf(story).length, 'step', 'steps'],
    [settingsOf(story).length, 'setting', 'settings'],
    [hasPlainNetwork(story) ? 0 : 1, 'network of its own', ''],
  ]
}

/**
 * How many decisions a story has: each further machine, each fault, request or other step after the founding, each
 * option of etcd, and a network of its own count one. A plain story, in which one machine runs etcd, has none.
 */
export const decisionsIn = (story: Scenario): number =>
  partsOf(story).reduce((sum, [count]) => sum + count, 0)

/** The decisions of a story in words: "2 further machines, 4 steps"; "none" without any. */
export function sayDecisions(story: Scenario): string {
  const said = partsOf(story).flatMap(([count, one, many]) =>
    count === 0 ? [] : [`${count} ${count === 1 ? one : many}`],
  )
  return said.length === 0 ? 'none' : said.join(', ')
}

// The lesson `two-worlds`: its text, and the runs that it shows in the terminal and the playground.

import { journalEntries } from '../../../analysis/render/journal.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { SimTime } from '../../../base/time.ts'
import { TWO_WORLDS } from '../../scenario/lessons.ts'
import type { Scenario, ScenarioStep } from '../../scenario/scenario.ts'
import { type RunOutcome, readOutcome } from '../report/outcome.ts'
import { recordsOf } from '../run-view.ts'
import { Simulation } from '../simulation.ts'

/** The computed lesson. `P` is the type of a front end's picture of one world. */
export interface TwoWorlds<P> {
  readonly seed: string
  readonly steps: readonly WorldsStep<P>[]
  /** Follows the last step, and shows the same moment. */
  readonly question: string
  readonly choices: readonly (WorldsStep<P> & { readonly label: string })[]
  readonly takeaway: string
}

export interface WorldsStep<P> {
  readonly text: string
  /** The view that the text describes. */
  readonly view: 'outside' | 'inside'
  readonly worlds: readonly WorldState<P>[]
}

export interface WorldState<P> {
  readonly title: string
  readonly t: SimTime
  /** The clusters and their keys, in sentences. */
  readonly outside: readonly string[]
  /** The last lines that etcd has logged on the lesson's machine. */
  readonly inside: readonly string[]
  readonly picture: P
}

const TITLES = ['World 1: dead cluster', 'World 2: network partition']

/**
 * Runs both worlds up to m4's first failed discovery, and to their ends with each choice.
 *
 * @param load - Loads a built-in scenario.
 * @param draw - Called whenever a world has reached a moment that the lesson shows.
 * @param requestedSeed - Default: the seed of the first scenario.
 */
export function computeTwoWorlds<P>(
  load: (name: string) => Scenario,
  draw: (simulation: Simulation) => P,
  requestedSeed?: string,
): TwoWorlds<P> {
  const scenarios = TWO_WORLDS.scenarios.map(load)
  const seed = requestedSeed ?? scenarios[0]?.seed ?? '1'
  const isBug = ({ actions }: ScenarioStep) => actions.some(({ kind }) => kind === 'bug')
  const start = (added: readonly ScenarioStep[]) =>
    scenarios.map((scenario) => {
      const steps = [...scenario.steps.filter((step) => !isBug(step)), ...added]
      return Simulation.start({
        ...scenario,
        seed,
        expect: [],
        steps: steps.sort((a, b) => a.at - b.at),
      })
    })
  const advance = (simulations: readonly Simulation[], until?: SimTime) =>
    simulations.map((simulation, position): WorldState<P> => {
      simulation.runUntil(until ?? simulation.scenario.endsAt)
      return {
        title: TITLES[position] ?? '',
        t: simulation.now,
        outside: describeClusters(readOutcome(simulation)),
        inside: readJournal(simulation).flatMap(shortenEtcdLine).slice(-2),
        picture: draw(simulation),
      }
    })
  const [givingUp, bootstrapping] = [
    start([]),
    start(scenarios.flatMap(({ steps }) => steps.filter(isBug))),
  ]
  const [gaveUp, bootstrapped] = [advance(givingUp), advance(bootstrapping)]
  const timeOf = (kind: 'http.failed' | 'discovery.failed'): SimTime =>
    givingUp
      .flatMap((simulation) => recordsOf(simulation, kind))
      .find(({ machine }) => machine === TWO_WORLDS.machine)?.t ?? 0
  const faultAt = scenarios[0]?.steps[0]?.at ?? 0
  const shown = start([])
  const beforeFault = advance(shown, faultAt - 1_000_000)
  const afterFault = advance(shown, faultAt)
  const timedOut = advance(shown, timeOf('http.failed'))
  const failed = advance(shown, timeOf('discovery.failed'))
  const [first = [], second = []] = shown.map(readJournal)
  // These two runs are the scenarios as they are written.
  const [dead = [], partitioned = []] = [givingUp[0], bootstrapping[1]].map(
    (one) => one && readJournal(one),
  )
  return {
    seed,
    steps: [
      {
        text: 'Here are two worlds, stale-token and split-brain. In both, m1, m2 and m3 form a cluster through a discovery URL. m4 is still off.',
        view: 'outside',
        worlds: beforeFault,
      },
      {
        text: 'In world 1, all three members lose power for good. In world 2 they keep running, but a network partition cuts them off from m4.',
        view: 'outside',
        worlds: afterFault,
      },
      {
        text: 'Now look only at what m4 can know. It boots, and tries a peer whose address it got from the discovery URL. The attempt times out in both worlds.',
        view: 'inside',
        worlds: timedOut,
      },
      {
        text: `No peer responds, and etcd exits. The journal of etcd on m4 has ${first.length} lines so far, and ${countCommonLines(first, second)} of them are identical in both worlds.`,
        view: 'inside',
        worlds: failed,
      },
    ],
    question: `systemd will restart etcd, and again no peer will respond. The journals stay identical for ${countCommonLines(dead, partitioned)} lines. What should m4 do then?`,
    choices: [
      {
        label: 'Give up',
        text: 'm4 gives up in both worlds, as etcd does. World 1 has no cluster until it gets a new token. World 2 keeps one cluster, which m4 joins after the partition heals. The key /owner has one value.',
        view: 'outside',
        worlds: gaveUp,
      },
      {
        label: 'Bootstrap a new cluster',
        text: 'm4 bootstraps in both worlds (an injected bug). World 1 has a cluster again. World 2 has two, and two clients write the key /owner. It has two values even after the partition heals: a split-brain.',
        view: 'outside',
        worlds: bootstrapped,
      },
    ],
    takeaway:
      'm4 sees the same in both worlds, so it must make the same choice in both. Giving up can leave it without a cluster, but bootstrapping can split the data. So etcd gives up.',
  }
}

/** Returns the lines of `journalctl -u etcd` on the lesson's machine. */
const readJournal = ({ trace, scenario }: Simulation): readonly string[] =>
  journalEntries(trace, {
    startUs: scenario.startUs,
    machine: TWO_WORLDS.machine,
    match: { units: ['etcd'], identifiers: [], executables: [], pids: [] },
  }).map(({ line }) => line)

/** Keeps the time and the message of a line, abbreviated. Drops the lines of systemd. */
function shortenEtcdLine(line: string): readonly string[] {
  const [, time, message] = /\[etcd\] .*? ([\d:]+\.\d+) .*?\| (.*)/.exec(line) ?? []
  const short = message?.replace(/\b(\w{8})\w{24}\b/g, '$1…').replace(/\(Get .*: /, '(… ')
  return short === undefined ? [] : [`${time} ${short}`]
}

function countCommonLines(one: readonly string[], other: readonly string[]): number {
  const differing = one.findIndex((line, position) => line !== other[position])
  return differing < 0 ? one.length : differing
}

function describeClusters({ clusters }: RunOutcome): readonly string[] {
  if (clusters.length === 0) return ['No cluster is running.']
  return clusters.map(({ members, leader, keys }, position) => {
    const values = Object.entries(keys)
      .filter(([key]) => !key.startsWith('/_etcd/'))
      .map(([key, value]) => ` ${key} is "${value}".`)
    const name = clusters.length === 1 ? 'One cluster' : `Cluster ${position + 1}`
    return `${name}: ${formatNameList(members)} (leader: ${leader ?? 'none'}).${values.join('')}`
  })
}

// The lesson `two-worlds`: its text, and the runs that it shows in the terminal and the playground.

import { journalEntries } from '../../analysis/render/journal.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import { recordsOf } from '../engine/run-view.ts'
import { Simulation } from '../engine/simulation.ts'
import { type RunOutcome, readOutcome } from '../report/outcome.ts'
import { TWO_WORLDS } from '../scenario/lessons.ts'
import { parseSteps } from '../scenario/parse-steps.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Step } from '../scenario/schema.ts'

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

const FAULT_AT = seconds(20)

/** The two worlds differ only in this fault. */
const FAULTS: readonly Step[] = [
  { at: '20s', crash: ['m1', 'm2', 'm3'] },
  { at: '20s', partition: [['m1', 'm2', 'm3'], ['m4']], duration: '80s' },
]

/** A client on each side writes before the partition heals. */
const WRITES: readonly Step[] = [
  { at: '95s', put: { key: '/owner', value: 'old', from: 'operator', to: 'm1' } },
  { at: '95s', put: { key: '/owner', value: 'new', from: 'operator', to: 'm4' } },
]

const BUG: Step = { at: '54s', bug: 'assume-dead-means-new' }

const END = seconds(140)

/**
 * Runs both worlds up to m4's first failed discovery, and to their ends with each choice.
 *
 * @param base - The scenario `TWO_WORLDS.base`, whose machines both worlds have.
 * @param draw - Called whenever a world has reached a moment that the lesson shows.
 */
export function computeTwoWorlds<P>(
  base: Scenario,
  draw: (simulation: Simulation) => P,
  seed = base.seed,
): TwoWorlds<P> {
  const start = (...more: readonly Step[]) =>
    FAULTS.map((fault) => {
      const simulation = Simulation.start({ ...base, seed, steps: [], expect: [], endsAt: END })
      simulation.observeScenes()
      simulation.scheduleSteps(parseSteps([fault, ...more, ...WRITES], simulation.stepScope))
      return simulation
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
  const exiting = start()
  const [exited, bootstrapped] = [advance(exiting), advance(start(BUG))]
  const timeOf = (kind: 'http.failed' | 'discovery.failed'): SimTime =>
    exiting.flatMap((simulation) => recordsOf(simulation, kind, TWO_WORLDS.machine))[0]?.t ?? 0
  const shown = start()
  const beforeFault = advance(shown, FAULT_AT - seconds(1))
  const afterFault = advance(shown, FAULT_AT)
  const timedOut = advance(shown, timeOf('http.failed'))
  const failed = advance(shown, timeOf('discovery.failed'))
  const [first = [], second = []] = shown.map(readJournal)
  return {
    seed,
    steps: [
      {
        text: 'Here are two worlds. In both, m1, m2 and m3 form a cluster through a discovery URL, and m4 is still off.',
        view: 'outside',
        worlds: beforeFault,
      },
      {
        text: 'In world 1, the members lose power for good. In world 2, a partition cuts them off from m4 for a while.',
        view: 'outside',
        worlds: afterFault,
      },
      {
        text: 'Now look only at what m4 can know. It boots and tries a registered peer, which times out in both worlds.',
        view: 'inside',
        worlds: timedOut,
      },
      {
        text: `No peer responds, and etcd exits. Of the ${first.length} lines in its journal, ${countCommonLines(first, second)} are identical in both worlds.`,
        view: 'inside',
        worlds: failed,
      },
    ],
    question: 'systemd will restart etcd, and again no peer will respond. What should m4 do then?',
    choices: [
      {
        label: 'Exit and try again',
        text: 'This is what etcd does. World 1 has no cluster. In world 2, an attempt succeeds after the partition, and /owner has one value.',
        view: 'outside',
        worlds: exited,
      },
      {
        label: 'Bootstrap a new cluster',
        text: 'With this injected bug, world 1 has a cluster again. World 2 has two, with different values of /owner, even after the partition: a split-brain.',
        view: 'outside',
        worlds: bootstrapped,
      },
    ],
    takeaway:
      'm4 sees the same in both worlds, so it must do the same in both. Trying again may never succeed, but bootstrapping can split the data.',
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

// Law: every fault has a caption, and so has its end. The caption is the one at which playback next
// rests, and it names the kind of the fault and its hosts.
//
// The faults come from the trace of a second run, and the words from the table below. Neither shares
// any code with the captions. docs/reference/playground.md lists the same exception: where a narration
// or one of its what-ifs describes the run, its author chooses what the captions say.

import { Random } from '../../src/base/random.ts'
import type { AddedStep, UntimedStep } from '../../src/frontends/playground/added-step.ts'
import { buildScenario } from '../../src/frontends/playground/build-scenario.ts'
import type { RunSpec } from '../../src/frontends/playground/run-spec.ts'
import { COURSE } from '../../src/harness/scenario/lessons.ts'
import { Simulation } from '../../src/index.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { isHarmful } from '../../src/world/actions/action-properties.ts'
import { LIBRARY, playValid, specOf } from '../frontends/playground/library.ts'

/** What a caption must say about a fault of each kind. A kind that is missing here fails the law. */
const WORDS: Partial<Record<Action['kind'], RegExp>> = {
  partition: /partition/,
  'partition-oneway': /are dropped/,
  delay: /are delayed by \d/,
  'packet-loss': /packet-loss/,
  hold: /held back/,
  duplicate: /duplicate/,
  reorder: /delayed by up to/,
  firewall: /firewall/i,
  dns: /DNS lookups/,
  host: /host \S+ is/i,
  discovery: /discovery service/,
  'tamper-response': /response \d+ to/i,
  'reset-connections': /are reset/,
  'half-open': /half-open/,
  'idle-drop': /idle connections/,
  'drop-message': /Raft message/,
  stop: /shut down|when a stop/,
  crash: /loses power|when a crash/,
  pause: /is paused|when a pause/,
  'pause-program': /is paused/,
  'clock-skew': /clock/i,
  reboot: /reboot/i,
  upgrade: /is installed/,
  kill: /is killed/,
  expire: /compacted|expire/,
  'slow-disk': /increases by/,
  'full-disk': /is full/,
  wipe: /wiped|empty at its next start|loses its \w+ files/,
  'restore-disk': /is restored/,
  'corrupt-disk': /is corrupted/,
  'move-dir': /is moved/,
  'copy-dir': /is copied/,
  'replace-member': /replaced/,
}

const END = /heal|again|resumes|ends/i

/** Lists the machines that a caption must name. Of a partition, that is the smallest side. */
function listMachines(action: Action): readonly string[] {
  const { machine, host, from, to }: Partial<Record<string, unknown>> = { ...action }
  const sides = action.kind === 'partition' ? action.groups : []
  const [side = []] = sides.toSorted((a, b) => a.length - b.length)
  return [machine, host, from, to, ...side].map(String).filter((name) => /^m\d+$/.test(name))
}

/** Also accepts a machine within a range, such as m2 in "m1 to m3 are powered on again". */
const names = (text: string, machine: string): boolean =>
  new RegExp(`\\b${machine}\\b`).test(text) ||
  [...text.matchAll(/m(\d+) to m(\d+)( and \w+)? are powered/g)].some(
    ([, first, last]) =>
      Number(first) <= Number(machine.slice(1)) && Number(machine.slice(1)) <= Number(last),
  )

/** Plays a run, and lists the faults and the ends of faults that its captions omit. */
export function checkCaptions(spec: Partial<RunSpec>) {
  const isLesson = (spec.scenarioName ?? '') in LIBRARY.scenarios
  const { playback, endedAt } = playValid(spec, isLesson ? { ...spec, steps: [] } : undefined)
  const { stops, frames } = playback
  const run = Simulation.start(buildScenario(specOf(spec), LIBRARY))
  const since = isLesson ? Number.parseFloat(spec.steps?.[0]?.at ?? '') * 1e6 : 0
  const before = run.fork()
  const findsFault = (id: string | undefined, t: number): boolean => {
    before.runUntil(t - 1)
    return before.world.activeFaults.some(({ action }) => id === undefined || action.id === id)
  }
  run.runUntil(endedAt)
  // Of several captions that rest at one frame, the page shows the last.
  const visible = stops.filter(({ last }, position) => stops[position + 1]?.last !== last)
  const omitted: string[] = []
  let faults = 0
  for (const { seq, t, event } of run.trace.unrepeated()) {
    if ((event.kind !== 'action.applied' && event.kind !== 'fault.healed') || t < since) continue
    const { action } = event
    const isEnd =
      event.kind === 'fault.healed' || (action.kind === 'heal' && findsFault(action.id, t))
    if (!isEnd && !isHarmful(action)) continue
    faults += 1
    const { text = '' } = visible.find(({ last }) => (frames[last]?.seq ?? 0) >= seq) ?? {}
    const hasWords = (isEnd ? END : WORDS[action.kind])?.test(text)
    if (!hasWords || !listMachines(action).every((machine) => names(text, machine)))
      omitted.push(`${t / 1e6}s ${event.kind} ${JSON.stringify(action)}: "${text}"`)
  }
  return { faults, omitted }
}

function drawSteps(random: Random, from: number): readonly AddedStep[] {
  return [0, 1, 2].map((position) => {
    const [machine, peer] = random.pick([
      ['m1', 'm2'],
      ['m2', 'm3'],
      ['m3', 'm1'],
    ] as const)
    const lasting = random.pick<UntimedStep>([
      { crash: machine },
      { crash: ['m1', 'm2', 'm3'] },
      { stop: machine },
      { pause: machine },
      { isolate: machine },
      { 'partition-oneway': { from: machine, to: peer } },
      { delay: { from: machine, to: peer, by: '300ms' } },
    ])
    const step = random.pick<UntimedStep>([
      lasting,
      { ...lasting, duration: random.pick(['1s', '3s', '6s']) },
      { reboot: machine },
      random.pick([{ kill: machine }, { wipe: machine }, { heal: true }]),
    ])
    return { at: `${from + 4 * position}s`, ...step, 'allow-failure': true }
  })
}

const LESSONS = COURSE.filter((name) => !/two-worlds|ttl-expiry|dead-cluster/.test(name))

/** The kinds of runs that the law covers, each with the run of a seed. */
export const GENERATORS = {
  fuzz: (seed: number) => ({
    scenarioName: `fuzz:${['0.4', '3.6', '0.4', '3.4', '3.5', '3.7'][seed % 6]}`,
    seed: String(seed),
  }),
  sandbox: (seed: number) => ({
    scenarioName: seed % 2 === 0 ? 'sandbox' : 'sandbox:3.6:3',
    steps: drawSteps(new Random(`sandbox ${seed}`), 30),
  }),
  lesson: (seed: number) => ({
    scenarioName: LESSONS[seed % LESSONS.length] ?? '',
    steps: drawSteps(new Random(`lesson ${seed}`), 2 + (seed % 17)),
  }),
} satisfies Record<string, (seed: number) => Partial<RunSpec>>

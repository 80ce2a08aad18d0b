import { days, hours, seconds } from '../../src/base/time.ts'
import { compile } from '../../src/harness/run/compile.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { WorldSink } from '../../src/world/runtime/trace-record.ts'
import { World } from '../../src/world/runtime/world.ts'
import { RunEvents } from '../../src/world/trace/emitter.ts'
import { FanOut } from '../../src/world/trace/fan-out.ts'
import { Packets } from '../../src/world/trace/packets.ts'
import { TraceStore } from '../../src/world/trace/trace-store.ts'
import { TOKEN, USER_DATA } from '../../test/support/seed-document.ts'
import { budgetBenchmark, NO_BUDGET, type Result } from './budget.ts'
import { calibrate } from './calibration.ts'
import { IDLE_34 } from './idle-34.ts'
import { cpuSeconds, medianOf, operationsPerSecond } from './measure.ts'

/** Three machines that have found each other, and nothing else ever happens. */
const idleCluster = scenario({
  title: 'Three idle members',
  edition: '0.4',
  seed: 'bench',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: ['m1', 'm2', 'm3'].map((name, place) => ({
    name,
    'private-ipv4': `10.10.10.${place + 1}`,
    boots: `${place * 4}s`,
    'user-data': USER_DATA,
  })),
  ends: '8d',
})

const SETTLED = seconds(30)
/** Virtual hours measured. */
const HOURS = 7
const DEAF: WorldSink = { emit() {}, routine() {}, packet() {} }

/** Keeps what a run keeps, and nobody listens. */
const recording = () => new FanOut([new TraceStore(), new RunEvents()], new Packets())

/** What can be stepped for a while. */
interface Runner {
  readonly now: number
  readonly events: number
  runUntil(until: number): unknown
}

const idleWorld = (sink: WorldSink) => World.create(compile(idleCluster, {}), sink)
const idleWorld34 = (sink: WorldSink) => World.create(IDLE_34, sink)

/** Lets members settle, and the engine see all that will happen. */
function warm(runner: Runner): void {
  runner.runUntil(SETTLED)
  runner.runUntil(runner.now + hours(1))
}

/** CPU seconds of a virtual hour. */
function hourOf(runner: Runner): number {
  const before = cpuSeconds()
  runner.runUntil(runner.now + hours(1))
  return cpuSeconds() - before
}

/** Events per CPU second over virtual hours of idling: the median hour. */
function idle(runner: Runner): Result {
  warm(runner)
  const from = runner.events
  const durations = Array.from({ length: HOURS }, () => hourOf(runner))
  const events = (runner.events - from) / HOURS
  const spent = medianOf(durations)
  return {
    unit: 'events',
    perSecond: events / spent,
    yardstick: calibrate(),
    virtualSeconds: 3600 / spent,
  }
}

/** The same with the chronicle and the packet columns, by turns with a world that keeps nothing. */
function recorded(): Result {
  const deaf = idleWorld(DEAF)
  const kept = idleWorld(recording())
  warm(deaf)
  warm(kept)
  const from = kept.events
  const pairs = Array.from({ length: HOURS }, () => [hourOf(deaf), hourOf(kept)] as const)
  const spent = medianOf(pairs.map(([, long]) => long))
  return {
    unit: 'events',
    perSecond: (kept.events - from) / HOURS / spent,
    yardstick: calibrate(),
    virtualSeconds: 3600 / spent,
    overhead: medianOf(pairs.map(([short, long]) => long / short)) - 1,
  }
}

/** A week in one go; with everything kept it is what a long scenario costs. */
function week(world: World): Result {
  world.runUntil(SETTLED)
  const from = world.events
  const before = cpuSeconds()
  world.runUntil(SETTLED + days(7))
  const spent = cpuSeconds() - before
  return {
    unit: 'events',
    perSecond: (world.events - from) / spent,
    yardstick: calibrate(),
    virtualSeconds: days(7) / seconds(1) / spent,
    cpuSeconds: spent,
  }
}

/** Whole runs of the timeline, from the parse of nothing to the verdict. */
function boots(): Result {
  const runs = 40
  const start = cpuSeconds()
  const perSecond = operationsPerSecond(runs, () => {
    let events = 0
    for (let run = 0; run < runs; run += 1) {
      const simulation = Simulation.start(idleCluster, { seed: `${run} ${start}` })
      simulation.runUntil(SETTLED)
      events += simulation.events
    }
    return events
  })
  return { unit: 'boots', perSecond, yardstick: calibrate() }
}

/**
 * The whole world of 0.4, everything between the kernel and the checks, and the idle one of 3.4. With
 * `--week` both also live through a week, for a minute; with `--week-3.4` that of 3.4 alone does.
 */
export const worldBenchmark = budgetBenchmark({
  name: 'world',
  yardstick: '4-ary heap, hold 1k',
  cases: new Map([
    ['idle, deaf', { measure: () => idle(idleWorld(DEAF)), ...NO_BUDGET, leastPerSecond: 1.5e6 }],
    ['idle, recorded', { measure: recorded, ...NO_BUDGET, mostOverhead: 0.1 }],
    ['idle, checked', { measure: () => idle(Simulation.start(idleCluster)), ...NO_BUDGET }],
    ['boot of three', { measure: boots, ...NO_BUDGET }],
    [
      'week, recorded',
      {
        measure: () => week(idleWorld(recording())),
        ...NO_BUDGET,
        mostSeconds: 60,
        flags: ['--week'],
      },
    ],
    ['3.4 idle, deaf', { measure: () => idle(idleWorld34(DEAF)), ...NO_BUDGET }],
    [
      '3.4 week, deaf',
      {
        measure: () => week(idleWorld34(DEAF)),
        ...NO_BUDGET,
        mostSeconds: 30,
        flags: ['--week', '--week-3.4'],
      },
    ],
  ]),
})

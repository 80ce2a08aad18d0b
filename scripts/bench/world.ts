import { days, hours, seconds } from '../../src/base/time.ts'
import { compile } from '../../src/harness/run/compile.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { WorldSink } from '../../src/world/runtime/trace-record.ts'
import { World } from '../../src/world/runtime/world.ts'
import { RunEvents } from '../../src/world/trace/emitter.ts'
import { FanOut } from '../../src/world/trace/fan-out.ts'
import { PacketLog } from '../../src/world/trace/packets.ts'
import { TraceStore } from '../../src/world/trace/trace-store.ts'
import { TOKEN, USER_DATA } from '../../test/support/seed-document.ts'
import { budgetBenchmark, NO_BUDGET, type Result } from './budget.ts'
import { calibrate } from './calibration.ts'
import { IDLE_34 } from './idle-34.ts'
import { cpuSeconds, medianOf, operationsPerSecond } from './measure.ts'

/** Three etcd 0.4 machines that bootstrap and then stay idle. */
const idleCluster = scenario({
  title: 'Three idle members',
  'etcd-version': '0.4',
  seed: 'bench',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: ['m1', 'm2', 'm3'].map((name, index) => ({
    name,
    'private-ipv4': `10.10.10.${index + 1}`,
    'boot-at': `${index * 4}s`,
    'user-data': USER_DATA,
  })),
  duration: '8d',
})

const SETTLED = seconds(30)
const HOURS = 7
const NULL_SINK: WorldSink = { emit() {}, emitTransient() {}, packet() {} }

/** Creates the sinks of a real run, without listeners or invariants. */
const recording = () => new FanOut([new TraceStore(), new RunEvents()], new PacketLog())

interface Runner {
  readonly now: number
  readonly eventCount: number
  runUntil(until: number): unknown
}

const idleWorld = (sink: WorldSink) => World.create(compile(idleCluster, {}), sink)
const idleWorld34 = (sink: WorldSink) => World.create(IDLE_34, sink)

/** Lets the cluster settle and V8 optimize the idle code paths. */
function warm(runner: Runner): void {
  runner.runUntil(SETTLED)
  runner.runUntil(runner.now + hours(1))
}

/** Runs one virtual hour and returns its CPU seconds. */
function measureHour(runner: Runner): number {
  const before = cpuSeconds()
  runner.runUntil(runner.now + hours(1))
  return cpuSeconds() - before
}

/** Measures the event rate of an idle cluster, as the median of several virtual hours. */
function idle(runner: Runner): Result {
  warm(runner)
  const from = runner.eventCount
  const durations = Array.from({ length: HOURS }, () => measureHour(runner))
  const events = (runner.eventCount - from) / HOURS
  const spent = medianOf(durations)
  return {
    unit: 'events',
    perSecond: events / spent,
    calibration: calibrate(),
    virtualSeconds: 3600 / spent,
  }
}

/**
 * Measures the overhead of recording the trace and packets, alternating with an unrecorded world.
 */
function recorded(): Result {
  const unrecorded = idleWorld(NULL_SINK)
  const withTrace = idleWorld(recording())
  warm(unrecorded)
  warm(withTrace)
  const from = withTrace.eventCount
  const pairs = Array.from(
    { length: HOURS },
    () => [measureHour(unrecorded), measureHour(withTrace)] as const,
  )
  const spent = medianOf(pairs.map(([, long]) => long))
  return {
    unit: 'events',
    perSecond: (withTrace.eventCount - from) / HOURS / spent,
    calibration: calibrate(),
    virtualSeconds: 3600 / spent,
    overhead: medianOf(pairs.map(([short, long]) => long / short)) - 1,
  }
}

/** Measures one idle week. */
function week(world: World): Result {
  world.runUntil(SETTLED)
  const from = world.eventCount
  const before = cpuSeconds()
  world.runUntil(SETTLED + days(7))
  const spent = cpuSeconds() - before
  return {
    unit: 'events',
    perSecond: (world.eventCount - from) / spent,
    calibration: calibrate(),
    virtualSeconds: days(7) / seconds(1) / spent,
    cpuSeconds: spent,
  }
}

/** Measures the bootstrap of three machines, without parsing the scenario. */
function boots(): Result {
  const runs = 40
  const start = cpuSeconds()
  const perSecond = operationsPerSecond(runs, () => {
    let events = 0
    for (let run = 0; run < runs; run += 1) {
      const simulation = Simulation.start(idleCluster, { seed: `${run} ${start}` })
      simulation.runUntil(SETTLED)
      events += simulation.eventCount
    }
    return events
  })
  return { unit: 'boots', perSecond, calibration: calibrate() }
}

/**
 * Measures whole worlds of etcd 0.4 and 3.4. `--week` adds an idle week of both versions, and
 * `--week-3.4` of 3.4 only.
 */
export const worldBenchmark = budgetBenchmark({
  name: 'world',
  calibration: '4-ary heap, hold 1k',
  cases: new Map([
    [
      'idle, no trace',
      { measure: () => idle(idleWorld(NULL_SINK)), ...NO_BUDGET, minPerSecond: 1.5e6 },
    ],
    ['idle, recorded', { measure: recorded, ...NO_BUDGET, maxOverhead: 0.1 }],
    ['idle, checked', { measure: () => idle(Simulation.start(idleCluster)), ...NO_BUDGET }],
    ['boot of three', { measure: boots, ...NO_BUDGET }],
    [
      'week, recorded',
      {
        measure: () => week(idleWorld(recording())),
        ...NO_BUDGET,
        maxCpuSeconds: 60,
        flags: ['--week'],
      },
    ],
    ['3.4 idle', { measure: () => idle(idleWorld34(NULL_SINK)), ...NO_BUDGET }],
    [
      '3.4 week',
      {
        measure: () => week(idleWorld34(NULL_SINK)),
        ...NO_BUDGET,
        maxCpuSeconds: 30,
        flags: ['--week', '--week-3.4'],
      },
    ],
  ]),
})

import { Checker } from '../../src/analysis/invariants/checker.ts'
import { compile } from '../../src/harness/run/compile.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { DomainEvent } from '../../src/sim/host/event.ts'
import { type ForkableSink, Stepper } from '../../src/world/runtime/time-travel.ts'
import type { TraceRecord } from '../../src/world/runtime/trace-record.ts'
import { World } from '../../src/world/runtime/world.ts'
import { PacketLog } from '../../src/world/trace/packets.ts'
import { TraceStore } from '../../src/world/trace/trace-store.ts'
import { TOKEN, USER_DATA } from '../../test/support/seed-document.ts'
import type { Benchmark } from './main.ts'
import { cpuSeconds, medianOf } from './measure.ts'

const EVENTS = 1_000_000
const BUDGET_MS = 16
/**
 * Number of consecutive steps back from the end, and of single steps back at scattered positions.
 */
const CONSECUTIVE_STEPS = 200
const SCATTERED_STEPS = 40

/** Combines the sinks of a real run into one that can be forked. */
class RecordingSink implements ForkableSink {
  constructor(trace = new TraceStore(), packets = new PacketLog(), checker = new Checker()) {
    this.trace = trace
    this.packets = packets
    this.checker = checker
  }

  private readonly trace: TraceStore
  private readonly packets: PacketLog
  private readonly checker: Checker

  emit(event: TraceRecord<DomainEvent>): void {
    this.trace.emit(event)
    this.checker.emit(event)
  }

  emitTransient(event: TraceRecord<DomainEvent>): void {
    this.checker.emitTransient(event)
  }

  packet(...packet: Parameters<PacketLog['packet']>): void {
    this.packets.packet(...packet)
  }

  fork(): RecordingSink {
    return new RecordingSink(this.trace.fork(), this.packets.fork(), this.checker.fork())
  }
}

const idleCluster = scenario({
  title: 'Three members, stepped through',
  'etcd-version': '0.4',
  seed: 'step back',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: ['m1', 'm2', 'm3'].map((name, index) => ({
    name,
    'private-ipv4': `10.10.10.${index + 1}`,
    'boot-at': `${index * 4}s`,
    'user-data': USER_DATA,
  })),
  duration: '8d',
})

/**
 * Prints the CPU time of stepping back one event in a run of a million events, with trace, packet
 * log and invariants enabled. Returns whether the medians are within the budget.
 */
function benchStepBack(): boolean {
  console.log(`stepback (CPU milliseconds, run of ${EVENTS} events; budget: ${BUDGET_MS} ms)`)
  const record = new RecordingSink()
  const world = World.create(compile(idleCluster, {}), record)
  const stepper = new Stepper(world, record, { now: cpuMs, ms: BUDGET_MS })
  // A short first seek lets the stepper estimate the cost per event and space its checkpoints.
  stepper.seek(EVENTS / 20)
  stepper.seek(EVENTS)
  const consecutive = Array.from({ length: CONSECUTIVE_STEPS }, () => timeOf(() => stepper.back()))
  const scattered = Array.from({ length: SCATTERED_STEPS }, (_, turn) => {
    stepper.seek(EVENTS - Math.floor((turn * EVENTS) / SCATTERED_STEPS / 3))
    return timeOf(() => stepper.back())
  })
  const isMet = [consecutive, scattered].every((times) => medianOf(times) < BUDGET_MS)
  console.log(`  consecutive    ${formatTimes(consecutive)}`)
  console.log(`  scattered      ${formatTimes(scattered)} ${isMet ? '(met)' : '(missed)'}`)
  console.log(`  checkpoints every ${stepper.spacing} events`)
  return isMet
}

const cpuMs = (): number => cpuSeconds() * 1000

function timeOf(act: () => void): number {
  const start = cpuMs()
  act()
  return cpuMs() - start
}

function formatTimes(times: readonly number[]): string {
  const slowest = Math.max(...times)
  return `median ${medianOf(times).toFixed(1).padStart(5)}, slowest ${slowest.toFixed(1).padStart(5)}`
}

export const stepBackBenchmark: Benchmark = {
  name: 'stepback',
  measure: () => undefined,
  run: benchStepBack,
}

import { V3_VERSIONS } from '../../src/base/version.ts'
import { Simulation, scenario } from '../../src/index.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds, peakMemoryMb } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

/** The most that a pause may cost relative to a crash, in CPU time and in memory. */
const MAX_RATIO = 2.5

interface Measured {
  readonly seconds: number
  readonly megabytes: number
}

function measureWeek(fault: string, [version = '', role = '']: readonly string[]): Measured {
  const before = cpuSeconds()
  const step = { at: '20s', [fault]: role, duration: '7d' }
  const week = scenario({ 'etcd-version': version, cluster: 3, steps: [step], duration: '7d2m' })
  Simulation.start(week).runUntil(week.endsAt)
  return { seconds: cpuSeconds() - before, megabytes: peakMemoryMb() }
}

const format = ({ seconds, megabytes }: Measured): string =>
  `${seconds.toFixed(1)} s, ${megabytes} MB`

function compare(version: string, role: string): boolean {
  const paused = measureInSubprocess<Measured>('pause', 'pause', [version, role])
  const crashed = measureInSubprocess<Measured>('pause', 'crash', [version, role])
  const [cpu, memory] = [paused.seconds / crashed.seconds, paused.megabytes / crashed.megabytes]
  const ratios = `${cpu.toFixed(1)} times the CPU, ${memory.toFixed(1)} times the memory`
  console.log(`  ${version} ${role}: ${format(paused)} against ${format(crashed)}; ${ratios}`)
  return Math.max(cpu, memory) <= MAX_RATIO
}

/** Compares a week in which one of three members is paused with a week in which it is down. */
export const pauseBenchmark: Benchmark = {
  name: 'pause',
  measure: measureWeek,
  run() {
    console.log(`pause (a member paused or crashed for a week; budget: ${MAX_RATIO} times)`)
    return ['0.4', ...V3_VERSIONS]
      .flatMap((version) => ['leader', 'follower'].map((role) => compare(version, role)))
      .every(Boolean)
  },
}

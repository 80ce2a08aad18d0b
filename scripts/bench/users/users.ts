import { cpus } from 'node:os'
import type { Benchmark } from '../benchmark.ts'
import { showProgress } from '../progress.ts'
import { measureInSubprocess } from '../subprocess.ts'
import type { Cost } from './cost.ts'
import { installedEtcd, measureReal } from './real-etcd.ts'
import { fuzzRun, idleWeek, leaderLost, ready, write } from './simulated.ts'

/** One operation of the comparison. */
interface Row {
  readonly label: string
  readonly text: string
  readonly measure: () => Cost | Promise<Cost>
  /** Whether the operation is also measured on real etcd. */
  readonly isReal: boolean
}

const ROWS: readonly Row[] = [
  {
    label: 'ready',
    text: 'start three members and elect a leader',
    measure: ready,
    isReal: true,
  },
  {
    label: 'write',
    text: 'v2 write, 64 concurrent clients',
    measure: () => write('v2'),
    isReal: true,
  },
  {
    label: 'write-v3',
    text: 'v3 write, 64 concurrent clients',
    measure: () => write('v3'),
    isReal: true,
  },
  {
    label: 'write-3.6',
    text: 'v3 write on etcd 3.6',
    measure: () => write('v3', '3.6'),
    isReal: false,
  },
  {
    label: 'leader',
    text: 'failover after the leader is paused',
    measure: leaderLost,
    isReal: true,
  },
  {
    label: 'week-3.4',
    text: 'idle week, etcd 3.4',
    measure: () => idleWeek('3.4'),
    isReal: false,
  },
  {
    label: 'week-0.4',
    text: 'idle week, etcd 0.4',
    measure: () => idleWeek('0.4'),
    isReal: false,
  },
  {
    label: 'fuzz',
    text: 'fuzz run: five members, 27 faults',
    measure: fuzzRun,
    isReal: false,
  },
]

/** Label prefix that selects the measurement of real etcd. */
const REAL = 'real-'
const WIDTHS = [Math.max(...ROWS.map(({ text }) => text.length)), 12, 8, 16, 7]

/** The results for one row. `real` is a note if real etcd was not measured. */
interface RowResult {
  readonly row: Row
  readonly cost: Cost
  readonly real: Cost | string
}

function run(): boolean {
  const version = installedEtcd()
  const isSimulated = version?.startsWith('3.4.') === true
  const make = cpus()[0]?.model ?? 'unknown CPU'
  const today = new Date().toISOString().slice(0, 10)
  console.log(`users (${make}, Node ${process.versions.node}, ${today})\n`)
  const name = isSimulated ? `etcd ${version}` : 'real etcd'
  printCells(['', 'etcdsim: CPU', 'virtual', `${name}: CPU`, 'time'])
  printCells(
    WIDTHS.map((width, column) => '-'.repeat(column === 0 ? width : width - 1)),
    ':',
  )
  const results = ROWS.map((row) => {
    const cost = measureWithProgress<Cost>(row, '')
    const real = !row.isReal ? '' : isSimulated ? tryMeasureReal(row) : 'not installed'
    const result = { row, cost, real }
    printCells(toCells(result))
    return result
  })
  console.log('\nCPU: minimum of several batches. Virtual: simulated time.\n')
  for (const result of results) console.log(formatSummary(result))
  if (!isSimulated) {
    const instead = version === undefined ? '' : ` ${version} is installed.`
    console.log(`\nThe comparison needs etcd 3.4 (Debian: apt-get install etcd-server).${instead}`)
  }
  return results.every(({ real }) => real !== FAILED)
}

const FAILED = 'failed'

function measureWithProgress<Measured>({ label, text }: Row, prefix: string): Measured {
  const clear = showProgress(prefix === '' ? text : `${text}, with real members`)
  try {
    return measureInSubprocess<Measured>('users', `${prefix}${label}`, [])
  } finally {
    clear()
  }
}

function tryMeasureReal(row: Row): Cost | string {
  try {
    return measureWithProgress<Cost>(row, REAL)
  } catch {
    // The child process has printed the error.
    return FAILED
  }
}

function toCells({ row, cost, real }: RowResult): readonly string[] {
  const own = [row.text, formatMs(cost.cpuMs), formatMs(cost.timeMs)]
  if (typeof real === 'string') return [...own, real, row.isReal ? '' : formatMs(cost.timeMs)]
  return [...own, formatMs(real.cpuMs), formatMs(real.timeMs)]
}

/** Prints a row of a Markdown table. */
function printCells(cells: readonly string[], end = ''): void {
  const padded = WIDTHS.map((width, column) => {
    const cell = cells[column] ?? ''
    return column === 0 ? cell.padEnd(width) : `${cell}${end}`.padStart(width)
  })
  console.log(`| ${padded.join(' | ')} |`)
}

function formatSummary({ row, cost, real }: RowResult): string {
  const { label } = row
  const { cpuMs } = cost

  const rate = 1000 / cpuMs
  const parts = [
    formatMs(cpuMs).padStart(10),

    `${rate < 100 ? rate.toPrecision(2) : rate.toFixed(0)} per CPU second`.padStart(19),
  ]
  if (typeof real !== 'string') parts.push(`  real etcd: ${(real.cpuMs / cpuMs).toFixed(1)} x`)
  return `  ${label.padEnd(10)}${parts.join(' ')}`.trimEnd()
}

const DAY_MS = 86_400_000

/** Formats a time with two significant digits, such as "0.086 ms" or "7 days". Empty for 0. */
function formatMs(ms: number): string {
  if (ms === 0) return ''
  if (ms >= DAY_MS) return `${Math.round(ms / DAY_MS)} days`
  const [value, unit] = ms >= 1000 ? [ms / 1000, 's'] : [ms, 'ms']
  return `${value < 10 ? value.toPrecision(2) : value.toFixed(0)} ${unit}`
}

function measure(label: string): unknown {
  if (label.startsWith(REAL)) return measureReal(label.slice(REAL.length))
  return ROWS.find((row) => row.label === label)?.measure()
}

/** Measures whole operations, next to real etcd if it is installed. */
export const usersBenchmark: Benchmark = { name: 'users', measure, run }

import { cpus } from 'node:os'
import type { Benchmark } from '../main.ts'
import { sayProgress } from '../progress.ts'
import { measureApart } from '../subprocess.ts'
import type { Cost } from './cost.ts'
import { installedEtcd, measureReal } from './real-etcd.ts'
import { leaderLost, quietWeek, ready, storm, write } from './simulated.ts'

/** Something that people do with a cluster. */
interface Row {
  readonly label: string
  readonly text: string
  readonly measure: () => Cost
  /** Most CPU milliseconds. Told, but no failure: processors and neighbours differ. 0: no budget. */
  readonly budgetMs: number
  /** Whether real members do it, too; for the rest they take as long as the clock does. */
  readonly isReal: boolean
}

const ROWS: readonly Row[] = [
  {
    label: 'ready',
    text: 'three members start and find a leader',
    measure: ready,
    budgetMs: 5,
    isReal: true,
  },
  {
    label: 'write',
    text: 'a write, 64 clients at once',
    measure: () => write('v2'),
    budgetMs: 0.075,
    isReal: true,
  },
  {
    label: 'write-v3',
    text: 'the same by version 3',
    measure: () => write('v3'),
    budgetMs: 0.075,
    isReal: true,
  },
  {
    label: 'leader',
    text: 'their leader stalls, another takes over',
    measure: leaderLost,
    budgetMs: 0,
    isReal: true,
  },
  {
    label: 'week-3.4',
    text: 'a quiet week, etcd 3.4',
    measure: () => quietWeek('3.4'),
    budgetMs: 100,
    isReal: false,
  },
  {
    label: 'week-0.4',
    text: 'a quiet week, etcd 0.4',
    measure: () => quietWeek('0.4'),
    budgetMs: 100,
    isReal: false,
  },
  {
    label: 'storm',
    text: 'five members, 27 faults, clients, checks',
    measure: storm,
    budgetMs: 20,
    isReal: false,
  },
]

/** In front of a row's label: measured with real members. */
const REAL = 'real-'
const WIDTHS = [Math.max(...ROWS.map(({ text }) => text.length)), 12, 8, 16, 7]

/** What a row has come to; `real` says why when nothing was measured. */
interface Found {
  readonly row: Row
  readonly cost: Cost
  readonly real: Cost | string
}

function run(): boolean {
  const version = installedEtcd()
  const isSimulated = version?.startsWith('3.4.') === true
  const make = cpus()[0]?.model ?? 'unknown make'
  const today = new Date().toISOString().slice(0, 10)
  console.log(`users (${make}, Node ${process.versions.node}, ${today})\n`)
  const name = isSimulated ? `etcd ${version}` : 'real etcd'
  printCells(['', 'etcdsim: CPU', 'virtual', `${name}: CPU`, 'time'])
  printCells(
    WIDTHS.map((width, column) => '-'.repeat(column === 0 ? width : width - 1)),
    ':',
  )
  const found = ROWS.map((row) => {
    const cost = measureSaying<Cost>(row, '')
    const real = !row.isReal ? '' : isSimulated ? measureReally(row) : 'not installed'
    const one = { row, cost, real }
    printCells(cellsOf(one))
    return one
  })
  console.log('\nCPU: the least of several turns. Virtual: time that passes in the simulation.\n')
  for (const one of found) console.log(verdictOf(one))
  if (!isSimulated) {
    const instead = version === undefined ? '' : ` ${version} is installed.`
    console.log(`\nThe real one is etcd 3.4 (Debian: apt-get install etcd-server).${instead}`)
  }
  return found.every(({ real }) => real !== FAILED)
}

const FAILED = 'failed'

function measureSaying<Measured>({ label, text }: Row, prefix: string): Measured {
  const clear = sayProgress(prefix === '' ? text : `${text}, with real members`)
  try {
    return measureApart<Measured>('users', `${prefix}${label}`, [])
  } finally {
    clear()
  }
}

function measureReally(row: Row): Cost | string {
  try {
    return measureSaying<Cost>(row, REAL)
  } catch {
    // Why it failed stands on standard error.
    return FAILED
  }
}

function cellsOf({ row, cost, real }: Found): readonly string[] {
  const own = [row.text, timeText(cost.cpuMs), timeText(cost.timeMs)]
  if (typeof real === 'string') return [...own, real, row.isReal ? '' : timeText(cost.timeMs)]
  return [...own, timeText(real.cpuMs), timeText(real.timeMs)]
}

/** A line of a table that is one in Markdown, too. */
function printCells(cells: readonly string[], end = ''): void {
  const padded = WIDTHS.map((width, column) => {
    const cell = cells[column] ?? ''
    return column === 0 ? cell.padEnd(width) : `${cell}${end}`.padStart(width)
  })
  console.log(`| ${padded.join(' | ')} |`)
}

function verdictOf({ row, cost, real }: Found): string {
  const { label, budgetMs } = row
  const { cpuMs } = cost
  const verdict = `${cpuMs <= budgetMs ? 'within' : 'beyond'} the goal of ${timeText(budgetMs)}`
  const rate = 1000 / cpuMs
  const parts = [
    timeText(cpuMs).padStart(10),
    (budgetMs === 0 ? '' : verdict).padEnd(30),
    `${rate < 100 ? rate.toPrecision(2) : rate.toFixed(0)} a CPU second`.padStart(19),
  ]
  if (typeof real !== 'string')
    parts.push(`  a real one takes ${(real.cpuMs / cpuMs).toFixed(1)} x`)
  return `  ${label.padEnd(10)}${parts.join(' ')}`.trimEnd()
}

const DAY_MS = 86_400_000

/** Two digits that matter: "0.086 ms", "1.3 s", "7 days"; nothing for a time that tells nothing. */
function timeText(ms: number): string {
  if (ms === 0) return ''
  if (ms >= DAY_MS) return `${Math.round(ms / DAY_MS)} days`
  const [value, unit] = ms >= 1000 ? [ms / 1000, 's'] : [ms, 'ms']
  return `${value < 10 ? value.toPrecision(2) : value.toFixed(0)} ${unit}`
}

function measure(label: string): unknown {
  if (label.startsWith(REAL)) return measureReal(label.slice(REAL.length))
  return ROWS.find((row) => row.label === label)?.measure()
}

/**
 * What people feel, beside a real etcd where one is installed.
 */
export const usersBenchmark: Benchmark = { name: 'users', measure, run }

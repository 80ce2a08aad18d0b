import { renderWalkSections, type WalkSections } from '../../../analysis/render/walk/walk.ts'
import type { SimTime } from '../../../base/time.ts'
import { addressOf } from '../../../world/config.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Simulation } from '../simulation.ts'

/**
 * The number of trailing events rendered at first. It is quadrupled until they yield enough rows.
 */
const INITIAL_WINDOW = 1000
/**
 * Earlier events that are still needed, to know which lanes are solid and which machine owns each
 * registration.
 */
const CONTEXT_KINDS: ReadonlySet<string> = new Set([
  'process.started',
  'machine.powered-off',
  'machine.crashed',
  'discovery.registered',
])

interface LastRowsOptions {
  /** Maximum number of rows, excluding the lane headers. */
  readonly count: number
  readonly width: number
  /** Sequence number of the last event to include. Default: the end of the trace. */
  readonly upTo?: number
  /** The time of the first event to include. Default: 0. */
  readonly since?: SimTime
}

/**
 * Renders the lane headers and the last rows of a run's walkthrough, for test failure messages.
 * Lines have no trailing newline.
 */
export function renderLastRows(
  run: Simulation,
  { count, width, upTo = run.trace.length, since = 0 }: LastRowsOptions,
): readonly string[] {
  for (let windowSize = INITIAL_WINDOW; ; windowSize *= 4) {
    const { names, body } = renderSections(run, lastEvents(run, upTo, windowSize), width)
    if (body.length < count && windowSize < upTo) continue
    const rows = body.slice(-count).filter(({ t }) => t >= since)
    return rows.length === 0 ? [] : [...names, ...rows.flatMap(({ lines }) => lines)]
  }
}

function renderSections(
  run: Simulation,
  events: readonly TraceRecord[],
  width: number,
): WalkSections {
  const { scenario, seed, now, fingerprint } = run
  return renderWalkSections(events, scenario.narration, {
    width,
    ascii: false,
    color: false,
    explain: false,
    expandHint: null,
    machines: scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    discovery: scenario.discovery !== null,
    etcdVersion: scenario.etcdVersion,
    seed,
    summary: {
      endedAt: now,
      checks: [],
      expectations: [],
      timeline: [],
      violations: run.violations(),
      registry: null,
      fingerprint,
      failures: [],
      health: null,
      diagnoses: [],
      next: [],
    },
  })
}

function lastEvents({ trace }: Simulation, upTo: number, count: number): readonly TraceRecord[] {
  const from = Math.max(trace.first, upTo - count)
  const before =
    trace.first > 1
      ? []
      : [...trace.of(CONTEXT_KINDS)].filter(({ seq, event }) => seq < from && !isClient(event))
  const last: TraceRecord[] = []
  for (const recorded of trace.from(from)) {
    if (recorded.seq > upTo) break
    last.push(recorded)
  }
  return [...before, ...last]
}

const isClient = (event: TraceRecord['event']): boolean =>
  event.kind === 'process.started' && !event.program.startsWith('etcd')

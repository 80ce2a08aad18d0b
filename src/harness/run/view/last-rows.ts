import { type WalkPieces, walkPieces } from '../../../analysis/render/walk/walk.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Simulation } from '../simulation.ts'

/** Events at the end of a run that are looked at first; four times as many while they give too few rows. */
const LOOKED_AT = 1000
/** What says which machines have power, and whose entry is whose. */
const STANDING: ReadonlySet<string> = new Set([
  'process.started',
  'machine.powered-off',
  'machine.crashed',
  'discovery.registered',
])

/** Which part of a diagram is wanted. */
interface RowsWanted {
  /** Rows at most, besides the names. */
  readonly count: number
  readonly width: number
  /** Number of the last event that is told; all when left out. */
  readonly upTo?: number
}

/**
 * The end of a run's diagram, as `etcdsim walk` draws it, below the names of the machines: for the message of a
 * test that has failed. Lines have no line ends.
 */
export function lastRows(
  run: Simulation,
  { count, width, upTo = run.trace.length }: RowsWanted,
): readonly string[] {
  for (let looked = LOOKED_AT; ; looked *= 4) {
    const { names, body } = piecesOf(run, lastEvents(run, upTo, looked), width)
    if (body.length < count && looked < upTo) continue
    return [...names, ...body.slice(-count).flatMap(({ lines }) => lines)]
  }
}

function piecesOf(run: Simulation, events: readonly Recorded[], width: number): WalkPieces {
  const { scenario, seed, now, fingerprint } = run
  return walkPieces(events, scenario.story, {
    width,
    ascii: false,
    color: false,
    explain: false,
    opener: null,
    machines: scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    discovery: scenario.discovery !== null,
    edition: scenario.edition,
    seed,
    summary: {
      endedAt: now,
      checks: [],
      course: [],
      violations: run.violations(),
      registry: null,
      fingerprint,
      failures: [],
      troubles: [],
      next: [],
    },
  })
}

function lastEvents({ trace }: Simulation, upTo: number, count: number): readonly Recorded[] {
  const from = Math.max(trace.first, upTo - count)
  const before =
    trace.first > 1
      ? []
      : [...trace.of(STANDING)].filter(({ seq, event }) => seq < from && !isClient(event))
  const last: Recorded[] = []
  for (const recorded of trace.from(from)) {
    if (recorded.seq > upTo) break
    last.push(recorded)
  }
  return [...before, ...last]
}

const isClient = (event: Recorded['event']): boolean =>
  event.kind === 'process.started' && !event.program.startsWith('etcd')

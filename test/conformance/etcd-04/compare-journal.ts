import type { ExcusedBoots } from './compare-exchanges.ts'
import { reachableAgainTimes } from './recorded-facts.ts'
import type { LogRecord, Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import {
  areIndependent,
  durationTolerance,
  END_WINDOW_MS,
  isJoinLine,
  isOptionalLine,
  MISSED_TOLERANCE,
  normalizeLine,
  parseMissedCount,
  RETURN_WINDOW_MS,
  SWAP_WINDOW_MS,
  timedOutPeer,
} from './rules.ts'
import { joinStepDownLines } from './step-down.ts'

/** A journal line of the recorded or the simulated run. */
interface Line {
  readonly boot: number
  readonly ms: number
  readonly text: string
}

/** Compares the journal lines of a machine's etcd, boot by boot. Returns the first difference. */
export function compareJournal(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
  excused: ExcusedBoots,
): string | undefined {
  const isCompared = createLineFilter(recording, machine, excused)
  const select = (lines: readonly Line[]) =>
    joinStepDownLines(lines.filter((line) => line.ms < endMs && isCompared(line)))
  const recorded = select(byPrintedTime(recording.logs[machine] ?? []))
  const simulated = (run.lines.get(machine) ?? []).map(({ boot, at, text }) => ({
    boot,
    ms: at / 1000,
    text,
  }))
  const remaining = [...select(simulated)]
  const starts = bootStarts(recorded, remaining)
  for (const real of recorded) {
    const found = findLine(remaining, real)
    const sim = remaining[found]
    if (sim === undefined) {
      return `${machine} boot ${real.boot} journal: ${formatLine(remaining[0])}, recorded "${real.text}"`
    }
    remaining.splice(found, 1)
    const isExcused = excused.has(`${machine} ${real.boot}`)
    const timingDifference = isExcused ? undefined : compareElapsed(real, sim, starts)
    if (timingDifference !== undefined)
      return `${machine} boot ${real.boot} journal: ${timingDifference}`
  }
  const extra = remaining.find((line) => line.ms < endMs - END_WINDOW_MS)
  return extra === undefined
    ? undefined
    : `${machine} journal: unexpected line, ${formatLine(extra)}`
}

/** R8, R11: returns a filter that drops the lines that either run may lack. */
function createLineFilter(recording: Recording, machine: string, excused: ExcusedBoots) {
  return ({ boot, ms, text }: Line): boolean => {
    if (isOptionalLine(text)) return false
    if (isJoinLine(text) && excused.has(`${machine} ${boot}`)) return false
    const peer = timedOutPeer(text)
    if (peer === undefined) return true
    return !reachableAgainTimes(recording, peer).some(
      (at) => at >= ms && at - ms <= RETURN_WINDOW_MS,
    )
  }
}

/**
 * R7: sorts lines by their printed timestamps, because the recorder's pipes delivered them up to 69
 * ms late.
 */
function byPrintedTime(records: readonly LogRecord[]): readonly Line[] {
  return records
    .map(({ boot, t_ms, line }) => ({ boot, ms: t_ms, text: line, printed: printedMs(line) }))
    .sort((a, b) => a.boot - b.boot || (a.printed ?? 0) - (b.printed ?? 0))
}

/** Returns a line's timestamp in milliseconds since midnight, or undefined if it has none. */
function printedMs(line: string): number | undefined {
  const parts = /^\[etcd\] \w{3} [ \d]\d (\d\d):(\d\d):(\d\d)\.(\d{3}) /.exec(line)
  if (parts === null) return undefined
  const [hours = 0, minutes = 0, seconds = 0, thousandths = 0] = parts.slice(1).map(Number)
  return ((hours * 60 + minutes) * 60 + seconds) * 1000 + thousandths
}

/**
 * R7: returns the index of the first matching line, or -1. Only lines from independent goroutines
 * may be skipped to reach it.
 */
function findLine(remaining: readonly Line[], real: Line): number {
  for (const [position, sim] of remaining.entries()) {
    if (sameLine(real, sim)) return position
    const first = remaining[0] ?? sim
    const mayComeLater =
      sim.boot === real.boot &&
      areIndependent(sim.text, real.text) &&
      sim.ms - first.ms <= SWAP_WINDOW_MS
    if (!mayComeLater) return -1
  }
  return -1
}

function sameLine(real: Line, sim: Line): boolean {
  if (real.boot !== sim.boot || normalizeLine(real.text) !== normalizeLine(sim.text)) return false
  const missed = parseMissedCount(real.text)
  const simMissed = parseMissedCount(sim.text)
  if (missed === undefined || simMissed === undefined) return true
  return Math.abs(missed - simMissed) <= MISSED_TOLERANCE
}

function formatLine(line: Line | undefined): string {
  return line === undefined ? 'no line' : `"${line.text}" at ${line.ms} ms`
}

type Starts = ReadonlyMap<number, { readonly realMs: number; readonly simMs: number }>

function bootStarts(recorded: readonly Line[], simulated: readonly Line[]): Starts {
  const starts = new Map<number, { realMs: number; simMs: number }>()
  for (const { boot, ms } of recorded) {
    const sim = simulated.find((line) => line.boot === boot)
    if (!starts.has(boot) && sim) starts.set(boot, { realMs: ms, simMs: sim.ms })
  }
  return starts
}

/**
 * R13: compares the time from the boot's first line to this one, which covers sleeps and timeouts.
 */
function compareElapsed(real: Line, sim: Line, starts: Starts): string | undefined {
  const start = starts.get(real.boot)
  if (start === undefined) return undefined
  const realMs = real.ms - start.realMs
  const simMs = sim.ms - start.simMs
  if (Math.abs(realMs - simMs) <= durationTolerance(realMs)) return undefined
  return `"${sim.text}" after ${simMs.toFixed(1)} ms, recorded after ${realMs.toFixed(1)} ms`
}

import { isOfOrder } from './campaigns.ts'
import { isOfExpulsion } from './member-removal.ts'
import type { Played } from './played.ts'
import { busyMs } from './recorded-facts.ts'
import type { LogRecord, Recording } from './recording.ts'
import {
  AFTER_HEAL_MS,
  BEFORE_HEAL_MS,
  END_WINDOW_MS,
  isComparedLine,
  isComparedRawLine,
  LINE_TOLERANCE_MS,
  LOST_BEFORE_KILL_MS,
  linePart,
  MAX_UNTIMELY_MS,
  normalLine,
  SILENCE_TOLERANCE_MS,
  tellsOfSilence,
  tellsOfTurn,
} from './rules.ts'
import type { SimLine } from './simulated.ts'

/** A line as it is compared. */
interface Line {
  readonly atMs: number
  /** `level source: text`, or the whole of a line without a level. */
  readonly text: string
  readonly part: 'sequence' | 'counted' | 'raft' | 'transport'
  /** The recorder kept the first of many. */
  readonly isRepeated: boolean
}

const CLASSIC = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} ([DINWEC]) \| ([^:]+): (.*)$/s

/** E14: what a machine's processes printed. */
export function* compareLines(
  recording: Recording,
  { run, endMs }: Played,
  machine: string,
): Generator<string> {
  const records = recording.logs[machine] ?? []
  // The structured logger's texts are no part of the specification.
  if (records.some(({ zap }) => zap !== undefined)) return
  const real = records.flatMap(recordedLine).filter(({ atMs }) => atMs <= endMs)
  const sim = (run.lines.get(machine) ?? []).flatMap(simulatedLine)
  const sides = { endMs, machine }
  yield* compareSequence(inPart(real, 'sequence'), inPart(sim, 'sequence'), sides)
  yield* compareCounts(inPart(real, 'counted'), inPart(sim, 'counted'), sides)
  yield* compareSets(inPart(real, 'raft'), inPart(sim, 'raft'), sides)
  yield* compareTurns(inPart(real, 'raft'), inPart(sim, 'raft'), machine)
  const lateMs = busyMs(recording)
  const timed = { ...sides, lateMs }
  yield* compareTimes(inPart(real, 'counted'), inPart(sim, 'counted'), timed)
  const heals = recording.environment.flatMap((entry) =>
    entry.kind === 'heal' ? [entry.t_ms] : [],
  )
  const isSettled = ({ atMs }: Line) =>
    !heals.some((healMs) => atMs >= healMs - BEFORE_HEAL_MS && atMs < healMs + AFTER_HEAL_MS)
  yield* compareTimes(
    inPart(real, 'transport').filter(isSettled),
    inPart(sim, 'transport').filter(isSettled),
    timed,
  )
  const kills = (recording.exitCodes[machine] ?? []).filter(({ signal }) => signal === 'SIGKILL')
  const isLost = ({ atMs }: Line) => kills.some(({ t_ms: killMs }) => isJustBefore(atMs, killMs))
  const isChance = ({ atMs, text }: Line) =>
    isOfExpulsion(recording, run.lines, { machine, text, atMs })
  yield* compareSets(inPart(real, 'transport'), inPart(sim, 'transport'), {
    ...sides,
    isLost,
    isChance,
  })
}

function isJustBefore(atMs: number, killMs: number): boolean {
  return atMs <= killMs && atMs > killMs - LOST_BEFORE_KILL_MS
}

interface Sides {
  readonly endMs: number
  readonly machine: string
  /** Whether the recorder may have lost such a line. */
  readonly isLost?: (line: Line) => boolean
  /** Whether chance decided that one side has such a line. */
  readonly isChance?: (line: Line) => boolean
}

function inPart(lines: readonly Line[], part: Line['part']): readonly Line[] {
  return lines.filter((line) => line.part === part)
}

function recordedLine(record: LogRecord): readonly Line[] {
  const { t_ms: atMs, level, pkg = '', msg = '', repeatedUntil } = record
  const isRepeated = repeatedUntil !== undefined
  return level === undefined
    ? rawLine(atMs, msg)
    : classicLine({ atMs, level, source: pkg, text: msg, isRepeated })
}

function simulatedLine({ atMs, text }: SimLine): readonly Line[] {
  const [, level, source = '', said = ''] = CLASSIC.exec(text) ?? []
  return level === undefined
    ? rawLine(atMs, text)
    : classicLine({ atMs, level, source, text: said, isRepeated: false })
}

function classicLine(line: {
  readonly atMs: number
  readonly level: string
  readonly source: string
  readonly text: string
  readonly isRepeated: boolean
}): readonly Line[] {
  const { atMs, level, source, text, isRepeated } = line
  const part = linePart(source)
  if (part === 'none' || !isComparedLine(source, text)) return []
  return [{ atMs, text: `${level} ${source}: ${normalLine(text)}`, part, isRepeated }]
}

function rawLine(atMs: number, text: string): readonly Line[] {
  return isComparedRawLine(text) ? [{ atMs, text, part: 'sequence', isRepeated: false }] : []
}

function* compareSequence(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine }: Sides,
): Generator<string> {
  const length = Math.max(real.length, sim.length)
  for (let position = 0; position < length; position += 1) {
    const [recorded, simulated] = [real[position], sim[position]]
    if (recorded?.text === simulated?.text) continue
    const atMs = Math.min(recorded?.atMs ?? endMs, simulated?.atMs ?? endMs)
    if (atMs > endMs - END_WINDOW_MS) return
    yield `${machine} line ${position + 1}: ${shown(simulated)}, recorded ${shown(recorded)}`
    return
  }
}

function shown(line: Line | undefined): string {
  return line === undefined ? 'none' : `"${line.text}" at ${Math.round(line.atMs)} ms`
}

function* compareCounts(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine }: Sides,
): Generator<string> {
  const recorded = byText(real)
  const simulated = byText(sim)
  for (const text of [...new Set([...recorded.keys(), ...simulated.keys()])]) {
    const a = recorded.get(text) ?? []
    const b = simulated.get(text) ?? []
    if (a.some(({ isRepeated }) => isRepeated) && b.length > 0) continue
    const [most, least] = a.length > b.length ? [a, b] : [b, a]
    const surplus = most.slice(least.length)
    if (surplus.every(({ atMs }) => atMs > endMs - END_WINDOW_MS)) continue
    const times = `${times0(b)}, recorded ${times0(a)}`
    yield `${machine} "${text}": ${b.length} times, recorded ${a.length} times (${times})`
  }
}

function times0(lines: readonly Line[]): string {
  return `at ${lines.map(({ atMs }) => Math.round(atMs)).join(' ')} ms`
}

function* compareSets(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine, isLost = () => false, isChance = () => false }: Sides,
): Generator<string> {
  for (const { text, recorded, simulated } of unmatched(real, sim, endMs)) {
    if ([...recorded, ...simulated].every(isChance)) continue
    if (simulated.length === 0) yield `${machine} "${text}": never, recorded ${times0(recorded)}`
    else if (!simulated.every(isLost)) {
      yield `${machine} "${text}": ${times0(simulated)}, recorded never`
    }
  }
}

/** E14: what both sides say they say at the same time. */
function* compareTimes(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine, lateMs }: Sides & { readonly lateMs: number },
): Generator<string> {
  const recorded = byText(real)
  for (const [text, lines] of byText(sim)) {
    const toleranceMs = lateMs + (tellsOfSilence(text) ? SILENCE_TOLERANCE_MS : LINE_TOLERANCE_MS)
    const others = recorded.get(text)
    if (others === undefined || others.some(({ isRepeated }) => isRepeated)) continue
    const alone = [
      ...aloneAmong(lines, others, toleranceMs),
      ...aloneAmong(others, lines, toleranceMs),
    ]
    if (!alone.some(({ atMs }) => atMs <= endMs - toleranceMs - END_WINDOW_MS)) continue
    yield `${machine} "${text}": ${times0(lines)}, recorded ${times0(others)}`
  }
}

function aloneAmong(
  lines: readonly Line[],
  others: readonly Line[],
  toleranceMs: number,
): readonly Line[] {
  return lines.filter(({ atMs }) =>
    others.every((other) => Math.abs(other.atMs - atMs) > toleranceMs),
  )
}

/** E5, E13: with the recorded timeouts a member stands and steps down at the recorded tick. */
function* compareTurns(
  real: readonly Line[],
  sim: readonly Line[],
  machine: string,
): Generator<string> {
  for (const { text, simulatedMs, recordedMs } of untimely(real, sim, MAX_UNTIMELY_MS)) {
    const at = `at ${Math.round(simulatedMs)} ms, recorded at ${Math.round(recordedMs)} ms`
    yield `${machine} "${text}": ${at}`
  }
}

/** A text that only one side has. */
interface Unmatched {
  readonly text: string
  readonly recorded: readonly Line[]
  readonly simulated: readonly Line[]
}

function* unmatched(
  real: readonly Line[],
  sim: readonly Line[],
  endMs: number,
): Generator<Unmatched> {
  const recorded = byText(real)
  const simulated = byText(sim)
  const isOrder = (lines: readonly Line[]) => lines.every((line) => isOfOrder(line, real, sim))
  for (const [text, lines] of recorded) {
    if (simulated.has(text) || isLate(lines, endMs) || isOrder(lines)) continue
    yield { text, recorded: lines, simulated: [] }
  }
  for (const [text, lines] of simulated) {
    if (recorded.has(text) || isLate(lines, endMs) || isOrder(lines)) continue
    yield { text, recorded: [], simulated: lines }
  }
}

/** Where a run leaves a recording. */
export interface Astray {
  /** Infinite when it does not. */
  readonly atMs: number
  /** Machine that says so first. */
  readonly machine: string
}

/**
 * When what machines say of Raft first differs from the recording.
 *
 * @param toleranceMs How much earlier or later a turn of a member may come.
 */
export function whereAstray(
  recording: Recording,
  { run, endMs }: Played,
  toleranceMs: number,
): Astray {
  let first: Astray = { atMs: Number.POSITIVE_INFINITY, machine: '' }
  for (const machine of Object.keys(recording.topology.machines)) {
    const records = recording.logs[machine] ?? []
    const real = records.flatMap(recordedLine).filter(({ atMs }) => atMs <= endMs)
    const sim = (run.lines.get(machine) ?? []).flatMap(simulatedLine)
    const [ours, theirs] = [inPart(sim, 'raft'), inPart(real, 'raft')]
    const alone = [...unmatched(theirs, ours, endMs)].flatMap(({ recorded, simulated }) => {
      return [...recorded, ...simulated].map((line) => line.atMs)
    })
    const turns = untimely(theirs, ours, toleranceMs).map(({ atMs }) => atMs)
    const atMs = Math.min(...alone, ...turns)
    if (atMs < first.atMs) first = { atMs, machine }
  }
  return first
}

/** A turn of a member that came at another time than in the recording. */
interface Untimely {
  readonly text: string
  readonly recordedMs: number
  readonly simulatedMs: number
  /** The earlier of both. */
  readonly atMs: number
}

/** Turns that members made by themselves too early or too late, one of a kind after the other. */
function untimely(
  real: readonly Line[],
  sim: readonly Line[],
  toleranceMs: number,
): readonly Untimely[] {
  const recorded = byText(real)
  return [...byText(sim)].flatMap(([text, lines]) => {
    if (!tellsOfTurn(text)) return []
    const others = recorded.get(text) ?? []
    return lines.flatMap(({ atMs: simulatedMs }, position) => {
      const recordedMs = others[position]?.atMs ?? simulatedMs
      const isSame = Math.abs(simulatedMs - recordedMs) <= toleranceMs
      const atMs = Math.min(simulatedMs, recordedMs)
      return isSame ? [] : [{ text, recordedMs, simulatedMs, atMs }]
    })
  })
}

function isLate(lines: readonly Line[], endMs: number): boolean {
  return lines.every(({ atMs }) => atMs > endMs - END_WINDOW_MS)
}

function byText(lines: readonly Line[]): ReadonlyMap<string, readonly Line[]> {
  const groups = new Map<string, Line[]>()
  for (const line of lines) {
    const group = groups.get(line.text)
    if (group === undefined) groups.set(line.text, [line])
    else group.push(line)
  }
  return groups
}

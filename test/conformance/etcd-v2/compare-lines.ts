import { isExplainedByMessageOrder } from './campaigns.ts'
import { isExplainedByRemovalRace } from './member-removal.ts'
import type { SimLine } from './output-collector.ts'
import { followsProbeRace } from './probe-race.ts'
import { loadToleranceMs } from './recorded-facts.ts'
import type { LogRecord, Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import {
  AFTER_HEAL_MS,
  BEFORE_HEAL_MS,
  END_WINDOW_MS,
  isComparedLine,
  isComparedRawLine,
  isPeerLostLine,
  isTickDrivenLine,
  LINE_TOLERANCE_MS,
  LOST_BEFORE_KILL_MS,
  lineCategory,
  MAX_TICK_SHIFT_MS,
  normalizeLine,
  PEER_LOST_TOLERANCE_MS,
} from './rules.ts'

/** A log line, normalized for comparison. */
interface Line {
  readonly atMs: number
  /** `level source: text`, or the whole line if it has no level. */
  readonly text: string
  readonly part: 'sequence' | 'counted' | 'raft' | 'transport'
  /** Whether the recorder collapsed repetitions into this line. */
  readonly isRepeated: boolean
}

const CAPNSLOG_LINE = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} ([DINWEC]) \| ([^:]+): (.*)$/s

/** E14: compares the log output of a machine's processes. */
export function* compareLines(
  recording: Recording,
  { run, endMs }: ReplayResult,
  machine: string,
): Generator<string> {
  const records = recording.logs[machine] ?? []
  // Output of the zap logger is not simulated.
  if (records.some(({ zap }) => zap !== undefined)) return
  const isDecided = (line: Line) => !followsProbeRace(recording, machine, line)
  const real = records.flatMap(recordedLine).filter((line) => line.atMs <= endMs && isDecided(line))
  const sim = (run.lines.get(machine) ?? []).flatMap(simulatedLine).filter(isDecided)
  const options = { endMs, machine }
  yield* compareSequence(inPart(real, 'sequence'), inPart(sim, 'sequence'), options)
  yield* compareCounts(inPart(real, 'counted'), inPart(sim, 'counted'), options)
  yield* compareSets(inPart(real, 'raft'), inPart(sim, 'raft'), options)
  yield* compareRoleChangeTimes(inPart(real, 'raft'), inPart(sim, 'raft'), machine)
  const lateMs = loadToleranceMs(recording)
  const timed = { ...options, lateMs }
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
  const isRace = ({ atMs, text }: Line) =>
    isExplainedByRemovalRace(recording, run.lines, { machine, text, atMs })
  yield* compareSets(inPart(real, 'transport'), inPart(sim, 'transport'), {
    ...options,
    isLost,
    isRace: isRace,
  })
}

function isJustBefore(atMs: number, killMs: number): boolean {
  return atMs <= killMs && atMs > killMs - LOST_BEFORE_KILL_MS
}

interface CompareOptions {
  readonly endMs: number
  readonly machine: string
  /** Returns true if the recorder may have lost the line. */
  readonly isLost?: (line: Line) => boolean
  /** Returns true if a race explains why only one run has the line. */
  readonly isRace?: (line: Line) => boolean
}

function inPart(lines: readonly Line[], part: Line['part']): readonly Line[] {
  return lines.filter((line) => line.part === part)
}

function recordedLine(record: LogRecord): readonly Line[] {
  const { t_ms: atMs, level, pkg = '', msg = '', repeatedUntil } = record
  const isRepeated = repeatedUntil !== undefined
  return level === undefined
    ? rawLine(atMs, msg)
    : capnslogLine({ atMs, level, source: pkg, text: msg, isRepeated })
}

function simulatedLine({ atMs, text }: SimLine): readonly Line[] {
  const [, level, source = '', message = ''] = CAPNSLOG_LINE.exec(text) ?? []
  return level === undefined
    ? rawLine(atMs, text)
    : capnslogLine({ atMs, level, source, text: message, isRepeated: false })
}

function capnslogLine(line: {
  readonly atMs: number
  readonly level: string
  readonly source: string
  readonly text: string
  readonly isRepeated: boolean
}): readonly Line[] {
  const { atMs, level, source, text, isRepeated } = line
  const part = lineCategory(source)
  if (part === 'none' || !isComparedLine(source, text)) return []
  return [{ atMs, text: `${level} ${source}: ${normalizeLine(text)}`, part, isRepeated }]
}

function rawLine(atMs: number, text: string): readonly Line[] {
  return isComparedRawLine(text) ? [{ atMs, text, part: 'sequence', isRepeated: false }] : []
}

function* compareSequence(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine }: CompareOptions,
): Generator<string> {
  const length = Math.max(real.length, sim.length)
  for (let position = 0; position < length; position += 1) {
    const [recorded, simulated] = [real[position], sim[position]]
    if (recorded?.text === simulated?.text) continue
    const atMs = Math.min(recorded?.atMs ?? endMs, simulated?.atMs ?? endMs)
    if (atMs > endMs - END_WINDOW_MS) return
    yield `${machine} line ${position + 1}: ${formatLine(simulated)}, recorded ${formatLine(recorded)}`
    return
  }
}

function formatLine(line: Line | undefined): string {
  return line === undefined ? 'none' : `"${line.text}" at ${Math.round(line.atMs)} ms`
}

function* compareCounts(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine }: CompareOptions,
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
    const times = `${formatTimes(b)}, recorded ${formatTimes(a)}`
    yield `${machine} "${text}": ${b.length} times, recorded ${a.length} times (${times})`
  }
}

function formatTimes(lines: readonly Line[]): string {
  return `at ${lines.map(({ atMs }) => Math.round(atMs)).join(' ')} ms`
}

function* compareSets(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine, isLost = () => false, isRace = () => false }: CompareOptions,
): Generator<string> {
  for (const { text, recorded, simulated } of unmatched(real, sim, endMs)) {
    if ([...recorded, ...simulated].every(isRace)) continue
    if (simulated.length === 0)
      yield `${machine} "${text}": never, recorded ${formatTimes(recorded)}`
    else if (!simulated.every(isLost)) {
      yield `${machine} "${text}": ${formatTimes(simulated)}, recorded never`
    }
  }
}

/** E14: checks that lines present in both runs are logged at about the same time. */
function* compareTimes(
  real: readonly Line[],
  sim: readonly Line[],
  { endMs, machine, lateMs }: CompareOptions & { readonly lateMs: number },
): Generator<string> {
  const recorded = byText(real)
  for (const [text, lines] of byText(sim)) {
    const toleranceMs = lateMs + (isPeerLostLine(text) ? PEER_LOST_TOLERANCE_MS : LINE_TOLERANCE_MS)
    const others = recorded.get(text)
    if (others === undefined || others.some(({ isRepeated }) => isRepeated)) continue
    const alone = [
      ...withoutCounterpart(lines, others, toleranceMs),
      ...withoutCounterpart(others, lines, toleranceMs),
    ]
    if (!alone.some(({ atMs }) => atMs <= endMs - toleranceMs - END_WINDOW_MS)) continue
    yield `${machine} "${text}": ${formatTimes(lines)}, recorded ${formatTimes(others)}`
  }
}

function withoutCounterpart(
  lines: readonly Line[],
  others: readonly Line[],
  toleranceMs: number,
): readonly Line[] {
  return lines.filter(({ atMs }) =>
    others.every((other) => Math.abs(other.atMs - atMs) > toleranceMs),
  )
}

/**
 * E5, E13: with the recorded timeouts, a member must campaign and step down at the recorded tick.
 */
function* compareRoleChangeTimes(
  real: readonly Line[],
  sim: readonly Line[],
  machine: string,
): Generator<string> {
  for (const { text, simulatedMs, recordedMs } of findMistimed(real, sim, MAX_TICK_SHIFT_MS)) {
    const at = `at ${Math.round(simulatedMs)} ms, recorded at ${Math.round(recordedMs)} ms`
    yield `${machine} "${text}": ${at}`
  }
}

/** A line that appears in only one of the two runs. */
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
  const isOrder = (lines: readonly Line[]) =>
    lines.every((line) => isExplainedByMessageOrder(line, real, sim))
  for (const [text, lines] of recorded) {
    if (simulated.has(text) || isNearEnd(lines, endMs) || isOrder(lines)) continue
    yield { text, recorded: lines, simulated: [] }
  }
  for (const [text, lines] of simulated) {
    if (recorded.has(text) || isNearEnd(lines, endMs) || isOrder(lines)) continue
    yield { text, recorded: [], simulated: lines }
  }
}

/** The point at which a replay first diverges from the recording. */
export interface Divergence {
  /** Infinity if the replay does not diverge. */
  readonly atMs: number
  /** The machine whose log diverges first. */
  readonly machine: string
}

/**
 * Finds the first difference in the Raft log lines of any machine.
 *
 * @param toleranceMs - Allowed difference in the time of a campaign or step-down.
 */
export function findDivergence(
  recording: Recording,
  { run, endMs }: ReplayResult,
  toleranceMs: number,
): Divergence {
  let first: Divergence = { atMs: Number.POSITIVE_INFINITY, machine: '' }
  for (const machine of Object.keys(recording.topology.machines)) {
    const records = recording.logs[machine] ?? []
    const real = records.flatMap(recordedLine).filter(({ atMs }) => atMs <= endMs)
    const sim = (run.lines.get(machine) ?? []).flatMap(simulatedLine)
    const [ours, theirs] = [inPart(sim, 'raft'), inPart(real, 'raft')]
    const alone = [...unmatched(theirs, ours, endMs)].flatMap(({ recorded, simulated }) => {
      return [...recorded, ...simulated].map((line) => line.atMs)
    })
    const mistimed = findMistimed(theirs, ours, toleranceMs).map(({ atMs }) => atMs)
    const atMs = Math.min(...alone, ...mistimed)
    if (atMs < first.atMs) first = { atMs, machine }
  }
  return first
}

/** A campaign or step-down that happened at a different time than recorded. */
interface MistimedLine {
  readonly text: string
  readonly recordedMs: number
  readonly simulatedMs: number
  /** The earlier of the two times. */
  readonly atMs: number
}

/**
 * Finds campaigns and step-downs that came too early or too late. Lines with equal text are paired
 * in order.
 */
function findMistimed(
  real: readonly Line[],
  sim: readonly Line[],
  toleranceMs: number,
): readonly MistimedLine[] {
  const recorded = byText(real)
  return [...byText(sim)].flatMap(([text, lines]) => {
    if (!isTickDrivenLine(text)) return []
    const others = recorded.get(text) ?? []
    return lines.flatMap(({ atMs: simulatedMs }, position) => {
      const recordedMs = others[position]?.atMs ?? simulatedMs
      const isSame = Math.abs(simulatedMs - recordedMs) <= toleranceMs
      const atMs = Math.min(simulatedMs, recordedMs)
      return isSame ? [] : [{ text, recordedMs, simulatedMs, atMs }]
    })
  })
}

function isNearEnd(lines: readonly Line[], endMs: number): boolean {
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

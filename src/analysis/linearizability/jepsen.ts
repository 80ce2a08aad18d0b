import { parseEDNString } from 'edn-data'
import { type Issue, SimError } from '../../base/errors.ts'
import type { RegisterCall, RegisterOperation } from './register.ts'

/** One entry of a Jepsen history. */
interface Entry {
  readonly process: string
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly f: string
  readonly value: unknown
  /** 1-based. */
  readonly line: number
  /**
   * If true, a failed CAS means that the comparison failed. Otherwise it only means that the CAS
   * had no effect.
   */
  readonly isCompared: boolean
}

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const
const LOG_LINE = /jepsen\.util - (\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*(.*)$/

/**
 * Parses a Jepsen register history. Accepts EDN (one vector, or one map per line), JSON (one array,
 * or one object per line) and Jepsen's log format (`INFO jepsen.util - 3 :invoke :cas [1 2]`).
 * Operations are `read`, `write` and `cas`; with several registers a value is `[key value]`. An
 * operation that never completes may or may not have taken effect.
 *
 * Source: jepsen.history.
 * @throws {SimError} HISTORY_BAD_ENTRY for each invalid entry, HISTORY_EMPTY.
 */
export function readJepsenHistory(text: string, file: string): readonly RegisterOperation[] {
  const issues: Issue[] = []
  const entries = parseEntries(text, file, issues)
  if (issues.length > 0) throw new SimError(issues)
  const operations = pairOperations(entries, file, issues)
  if (operations.length === 0 && issues.length === 0) {
    issues.push({
      severity: 'error',
      code: 'HISTORY_EMPTY',
      file,
      message: 'The history contains no operations.',
      hint: `Use a file with entries such as ${EXAMPLE}.`,
    })
  }
  if (issues.length > 0) throw new SimError(issues)
  return operations
}

const EXAMPLE = '{:process 0, :type :invoke, :f :write, :value 3}'

const invalidEntry = (file: string, line: number, message: string): Issue => ({
  severity: 'error',
  code: 'HISTORY_BAD_ENTRY',
  file,
  line,
  column: 1,
  message,
  hint: `Use the format ${EXAMPLE}.`,
})

function parseEntries(text: string, file: string, issues: Issue[]): readonly Entry[] {
  const lines = text.split('\n').map((line, index) => ({ line: index + 1, text: line.trim() }))
  if (lines.some((line) => LOG_LINE.test(line.text))) return parseLogEntries(lines)
  const whole = parseValue(text)
  if (Array.isArray(whole)) {
    return whole.flatMap((value, index) => toEntries(value, { file, line: index + 1, issues }))
  }
  return lines.flatMap(({ line, text: content }) => {
    if (content === '' || content.startsWith(';')) return []
    return toEntries(parseValue(content), { file, line, issues })
  })
}

/** Parses a single JSON or EDN value. Returns undefined for anything else. */
function parseValue(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // Not JSON; try EDN.
  }
  try {
    const read = parseEDNString(`[${text}\n]`, {
      mapAs: 'object',
      keywordAs: 'string',
      listAs: 'array',
      setAs: 'array',
      symbolAs: 'string',
      charAs: 'string',
    })
    return Array.isArray(read) && read.length === 1 ? read[0] : undefined
  } catch {
    return undefined
  }
}

function parseLogEntries(lines: readonly { readonly line: number; readonly text: string }[]) {
  return lines.flatMap(({ line, text }): readonly Entry[] => {
    const [, process = '', typeName, f = '', rest = ''] = LOG_LINE.exec(text) ?? []
    const type = TYPES.find((known) => known === typeName)
    if (type === undefined) return []
    return [{ process, type, f, value: parseValue(rest), line, isCompared: true }]
  })
}

function toEntries(
  value: unknown,
  at: { readonly file: string; readonly line: number; readonly issues: Issue[] },
): readonly Entry[] {
  const fields = (typeof value === 'object' ? value : null) as Record<string, unknown> | null
  const typeName = `${fields?.type}`.replace(/^:/, '')
  const type = TYPES.find((known) => known === typeName)
  if (fields === null || type === undefined || fields.process === undefined) {
    at.issues.push(
      invalidEntry(at.file, at.line, 'Invalid history entry: expected a process and a type.'),
    )
    return []
  }
  const f = `${fields.f}`.replace(/^:/, '')
  const process = `${fields.process}`.replace(/^:/, '')
  return [{ process, type, f, value: fields.value ?? null, line: at.line, isCompared: false }]
}

function pairOperations(
  entries: readonly Entry[],
  file: string,
  issues: Issue[],
): readonly RegisterOperation[] {
  const open = new Map<string, { readonly entry: Entry; readonly calledAt: number }>()
  const operations: RegisterOperation[] = []
  const close = (process: string, end: Entry | undefined, endedAt: number): void => {
    const invocation = open.get(process)
    open.delete(process)
    if (invocation === undefined) return
    const call = toCall(invocation.entry, end)
    if (call === 'none') return
    if (call === undefined) {
      const { line, f } = invocation.entry
      issues.push(
        invalidEntry(
          file,
          line,
          `Invalid register operation "${f}": expected read, write, or cas with a [from to] pair.`,
        ),
      )
      return
    }
    operations.push({ ...call, process, calledAt: invocation.calledAt, endedAt })
  }
  for (const [index, entry] of entries.entries()) {
    const { process, type } = entry
    if (process === 'nemesis') continue
    if (type === 'invoke') {
      close(process, undefined, Infinity)
      open.set(process, { entry, calledAt: index })
    } else close(process, entry, type === 'info' ? Infinity : index)
  }
  for (const process of [...open.keys()]) close(process, undefined, Infinity)
  return operations.sort((a, b) => a.calledAt - b.calledAt)
}

type KeyedCall = { readonly key: string; readonly call: RegisterCall }

/**
 * Returns "none" for operations that constrain nothing: reads without a response, and operations
 * that definitely had no effect. Undefined if invalid.
 */
function toCall(invocation: Entry, end: Entry | undefined): KeyedCall | 'none' | undefined {
  const { f } = invocation
  const isKnown = end !== undefined && end.type !== 'info'
  if (f === 'read') {
    if (end?.type !== 'ok') return 'none'
    const [key, found] = splitKey(f, end.value)
    return { key, call: { kind: 'read', found: found === null ? null : stringify(found) } }
  }
  const [key, value] = splitKey(f, invocation.value)
  if (f === 'write') {
    if (end?.type === 'fail') return 'none'
    return { key, call: { kind: 'write', value: stringify(value) } }
  }
  if (f !== 'cas' || !Array.isArray(value) || value.length !== 2) return undefined
  if (end?.type === 'fail' && !end.isCompared) return 'none'
  const [from, to] = value
  const swapped = isKnown ? end.type === 'ok' : null
  const held = from === null ? null : stringify(from)
  return { key, call: { kind: 'cas', from: held, to: stringify(to), swapped } }
}

/**
 * Splits `[key value]` when the history has several registers. The value of a CAS is itself a pair.
 */
function splitKey(f: string, value: unknown): readonly [string, unknown] {
  const isPair = Array.isArray(value) && value.length === 2
  const isKeyed = isPair && (f !== 'cas' || Array.isArray(value[1]))
  return isKeyed ? [stringify(value[0]), value[1]] : ['', value]
}

const stringify = (value: unknown): string =>
  typeof value === 'string' ? value : (JSON.stringify(value) ?? '')

import { parseEDNString } from 'edn-data'
import { type Issue, SimError } from '../../base/errors.ts'
import type { RegisterCall, RegisterOperation } from './register.ts'

/** One entry of a history of Jepsen. */
interface Entry {
  readonly process: string
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly f: string
  readonly value: unknown
  /** From 1. */
  readonly line: number
  /** True: a swap that failed has found another value there; otherwise it only was not done. */
  readonly isCompared: boolean
}

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const
const LOG_LINE = /jepsen\.util - (\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*(.*)$/

/**
 * Reads a history of registers: EDN (one vector, or a map in each line), JSON (an array, or an object in each
 * line), or the lines that Jepsen's log had (`INFO  jepsen.util - 3 :invoke :cas [1 2]`). Operations are `read`,
 * `write` and `cas`; with several registers a value is `[key value]`. What a process leaves open may have happened.
 *
 * Source: jepsen.history.
 *
 * @throws {SimError} HISTORY_BAD_ENTRY for each entry that is none, HISTORY_EMPTY.
 */
export function readJepsenHistory(text: string, file: string): readonly RegisterOperation[] {
  const issues: Issue[] = []
  const entries = entriesOf(text, file, issues)
  if (issues.length > 0) throw new SimError(issues)
  const operations = operationsOf(entries, file, issues)
  if (operations.length === 0 && issues.length === 0) {
    issues.push({
      severity: 'error',
      code: 'HISTORY_EMPTY',
      file,
      message: 'There is no operation in this history.',
      hint: `Name a file with entries such as ${EXAMPLE}.`,
    })
  }
  if (issues.length > 0) throw new SimError(issues)
  return operations
}

const EXAMPLE = '{:process 0, :type :invoke, :f :write, :value 3}'

const bad = (file: string, line: number, message: string): Issue => ({
  severity: 'error',
  code: 'HISTORY_BAD_ENTRY',
  file,
  line,
  column: 1,
  message,
  hint: `Write it as in ${EXAMPLE}.`,
})

function entriesOf(text: string, file: string, issues: Issue[]): readonly Entry[] {
  const lines = text.split('\n').map((line, place) => ({ line: place + 1, text: line.trim() }))
  if (lines.some((line) => LOG_LINE.test(line.text))) return logEntries(lines)
  const whole = valueIn(text)
  if (Array.isArray(whole)) {
    return whole.flatMap((value, place) => entryOf(value, { file, line: place + 1, issues }))
  }
  return lines.flatMap(({ line, text: one }) => {
    if (one === '' || one.startsWith(';')) return []
    return entryOf(valueIn(one), { file, line, issues })
  })
}

/** A value of JSON or EDN; undefined for neither, and for several. */
function valueIn(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // It may be EDN.
  }
  try {
    const read = parseEDNString(`[${text}\n]`, {
      ...{ mapAs: 'object', keywordAs: 'string', listAs: 'array', setAs: 'array' },
      ...{ symbolAs: 'string', charAs: 'string' },
    })
    return Array.isArray(read) && read.length === 1 ? read[0] : undefined
  } catch {
    return undefined
  }
}

function logEntries(lines: readonly { readonly line: number; readonly text: string }[]) {
  return lines.flatMap(({ line, text }): readonly Entry[] => {
    const [, process = '', word, f = '', rest = ''] = LOG_LINE.exec(text) ?? []
    const type = TYPES.find((known) => known === word)
    if (type === undefined) return []
    return [{ process, type, f, value: valueIn(rest), line, isCompared: true }]
  })
}

function entryOf(
  value: unknown,
  at: { readonly file: string; readonly line: number; readonly issues: Issue[] },
): readonly Entry[] {
  const fields = (typeof value === 'object' ? value : null) as Record<string, unknown> | null
  const word = `${fields?.type}`.replace(/^:/, '')
  const type = TYPES.find((known) => known === word)
  if (fields === null || type === undefined || fields.process === undefined) {
    at.issues.push(bad(at.file, at.line, 'This is no entry with a process and a type.'))
    return []
  }
  const f = `${fields.f}`.replace(/^:/, '')
  const process = `${fields.process}`.replace(/^:/, '')
  return [{ process, type, f, value: fields.value ?? null, line: at.line, isCompared: false }]
}

function operationsOf(
  entries: readonly Entry[],
  file: string,
  issues: Issue[],
): readonly RegisterOperation[] {
  const open = new Map<string, { readonly entry: Entry; readonly calledAt: number }>()
  const operations: RegisterOperation[] = []
  const close = (process: string, end: Entry | undefined, endedAt: number): void => {
    const begun = open.get(process)
    open.delete(process)
    if (begun === undefined) return
    const call = callOf(begun.entry, end)
    if (call === 'none') return
    if (call === undefined) {
      const { line, f } = begun.entry
      issues.push(bad(file, line, `"${f}" with this value is no operation on a register.`))
      return
    }
    operations.push({ ...call, process, calledAt: begun.calledAt, endedAt })
  }
  for (const [place, entry] of entries.entries()) {
    const { process, type } = entry
    if (process === 'nemesis') continue
    if (type === 'invoke') {
      close(process, undefined, Infinity)
      open.set(process, { entry, calledAt: place })
    } else close(process, entry, type === 'info' ? Infinity : place)
  }
  for (const process of [...open.keys()]) close(process, undefined, Infinity)
  return operations.sort((a, b) => a.calledAt - b.calledAt)
}

type Called = { readonly key: string; readonly asks: RegisterCall }

/** "none" for what says nothing: reads without answer, and what certainly was not done. */
function callOf(begun: Entry, end: Entry | undefined): Called | 'none' | undefined {
  const { f } = begun
  const isKnown = end !== undefined && end.type !== 'info'
  if (f === 'read') {
    if (end?.type !== 'ok') return 'none'
    const [key, found] = keyed(f, end.value)
    return { key, asks: { kind: 'read', found: found === null ? null : textOf(found) } }
  }
  const [key, value] = keyed(f, begun.value)
  if (f === 'write') {
    if (end?.type === 'fail') return 'none'
    return { key, asks: { kind: 'write', value: textOf(value) } }
  }
  if (f !== 'cas' || !Array.isArray(value) || value.length !== 2) return undefined
  if (end?.type === 'fail' && !end.isCompared) return 'none'
  const [from, to] = value
  const swapped = isKnown ? end.type === 'ok' : null
  const held = from === null ? null : textOf(from)
  return { key, asks: { kind: 'cas', from: held, to: textOf(to), swapped } }
}

/** A register and what is said of it: `[key value]` where there are several; a swap's value is a pair itself. */
function keyed(f: string, value: unknown): readonly [string, unknown] {
  const isPair = Array.isArray(value) && value.length === 2
  const isKeyed = isPair && (f !== 'cas' || Array.isArray(value[1]))
  return isKeyed ? [textOf(value[0]), value[1]] : ['', value]
}

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : (JSON.stringify(value) ?? '')

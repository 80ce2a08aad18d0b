import { type Headers, headerOf } from '../../../src/sim/network/http.ts'
import type { RecordedHeaders } from './recording.ts'
import {
  APPENDS_TOLERANCE,
  COMPARED_HEADERS,
  DATE_TOLERANCE_MS,
  EXPIRATION_TOLERANCE_S,
  MEASURED,
  TTL_TOLERANCE_S,
} from './rules.ts'

/** An answer of one side. */
export interface Answer {
  readonly status: number | null
  readonly headers: Headers
  /** Text. */
  readonly body: string
  /** Milliseconds since 1970 when its request was made. */
  readonly requestedMs: number
}

/** How two answers are compared. */
export interface AnswerRules {
  readonly raftIndexTolerance: number
  /** Lists of nodes have an order. */
  readonly isSorted: boolean
}

/** Headers of a recording as the world has them. */
export function recordedHeaders(headers: RecordedHeaders = {}): Headers {
  return Object.entries(headers).map(([name, value]) => [name, String(value)])
}

/** The text in the bytes of a simulated body. */
export function textOf(body: string): string {
  return Buffer.from(body, 'latin1').toString('utf8')
}

/** The first difference between two answers; undefined when they are the same. */
export function compareAnswers(real: Answer, sim: Answer, rules: AnswerRules): string | undefined {
  if (real.status !== sim.status) {
    return `status ${sim.status} ${sim.body.trim()}, recorded ${real.status} ${real.body.trim()}`
  }
  return (
    compareHeaders(real.headers, sim.headers, rules) ??
    compareDates(real, sim) ??
    checkLength(sim) ??
    compareBodies(real, sim, rules)
  )
}

function compareHeaders(real: Headers, sim: Headers, rules: AnswerRules): string | undefined {
  for (const name of COMPARED_HEADERS) {
    const recorded = allOf(real, name)
    const simulated = allOf(sim, name)
    if (recorded !== simulated) return `header ${name}: ${simulated}, recorded ${recorded}`
  }
  const recorded = headerOf(real, 'X-Raft-Index')
  const simulated = headerOf(sim, 'X-Raft-Index')
  const difference = Math.abs(Number(recorded ?? 0) - Number(simulated ?? 0))
  if (difference <= rules.raftIndexTolerance) return undefined
  return `header X-Raft-Index: ${simulated}, recorded ${recorded}`
}

/** The clock is pinned. */
function compareDates(real: Answer, sim: Answer): string | undefined {
  const [recorded, simulated] = [headerOf(real.headers, 'Date'), headerOf(sim.headers, 'Date')]
  if (recorded === undefined || simulated === undefined) return undefined
  const difference = Date.parse(simulated) - Date.parse(recorded)
  if (Math.abs(difference) <= DATE_TOLERANCE_MS) return undefined
  return `header Date: ${simulated}, recorded ${recorded}`
}

function checkLength({ headers, body }: Answer): string | undefined {
  const told = headerOf(headers, 'Content-Length')
  const length = Buffer.byteLength(body)
  if (told === undefined || body === '' || Number(told) === length) return undefined
  return `header Content-Length: ${told}, of a body of ${length} bytes`
}

/** All values of a header: the recorder's library joined them. */
function allOf(headers: Headers, name: string): string | undefined {
  const values = headers.filter(([key]) => key.toLowerCase() === name.toLowerCase())
  return values.length === 0 ? undefined : values.map(([, value]) => value).join(', ')
}

function compareBodies(real: Answer, sim: Answer, rules: AnswerRules): string | undefined {
  const isSame =
    real.body.endsWith('\n') === sim.body.endsWith('\n') &&
    sameJson(parsed(real.body), parsed(sim.body), {
      ...rules,
      shiftMs: sim.requestedMs - real.requestedMs,
    })
  return isSame ? undefined : `body ${sim.body.trim()}, recorded ${real.body.trim()}`
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text.trim()
  }
}

interface JsonRules {
  readonly isSorted: boolean
  /** Added to a recorded time gives a simulated one. */
  readonly shiftMs: number
}

/** Whether two JSON values say the same, but for what was measured. */
export function sameJson(real: unknown, sim: unknown, rules: JsonRules, key = ''): boolean {
  if (MEASURED.has(key)) return true
  const tolerance = APPENDS_TOLERANCE.get(key)
  if (tolerance !== undefined) return Math.abs(Number(real) - Number(sim)) <= tolerance
  if (key === 'ttl') return Math.abs(Number(real) - Number(sim)) <= TTL_TOLERANCE_S
  if (key === 'expiration') return sameExpiration(String(real), String(sim), rules.shiftMs)
  if (Array.isArray(real) && Array.isArray(sim)) {
    const isSet = key === 'nodes' && !rules.isSorted
    const [a, b] = isSet ? [byKey(real), byKey(sim)] : [real, sim]
    return a.length === b.length && a.every((item, i) => sameJson(item, b[i], rules))
  }
  if (isObject(real) && isObject(sim)) {
    const keys = new Set([...Object.keys(real), ...Object.keys(sim)])
    return [...keys].every((name) => {
      return MEASURED.has(name) || sameJson(real[name], sim[name], rules, name)
    })
  }
  return Object.is(real, sim)
}

function sameExpiration(real: string, sim: string, shiftMs: number): boolean {
  const difference = Date.parse(sim) - Date.parse(real) - shiftMs
  return Math.abs(difference) <= EXPIRATION_TOLERANCE_S * 1000
}

function byKey(nodes: readonly unknown[]): readonly unknown[] {
  const keyOf = (node: unknown) => (isObject(node) ? String(node.key) : '')
  return [...nodes].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

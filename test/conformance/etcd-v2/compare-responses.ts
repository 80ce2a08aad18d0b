import { getHeader, type Headers } from '../../../src/sim/network/http.ts'
import type { RecordedHeaders } from './recording.ts'
import {
  APPENDS_TOLERANCE,
  COMPARED_HEADERS,
  DATE_TOLERANCE_MS,
  EXPIRATION_TOLERANCE_S,
  MEASURED_FIELDS,
  TTL_TOLERANCE_S,
} from './rules.ts'

/** An HTTP response of the recorded or the simulated run. */
export interface ComparedResponse {
  readonly status: number | null
  readonly headers: Headers
  /** Decoded as UTF-8. */
  readonly body: string
  /** Time of the request, in Unix milliseconds. */
  readonly requestedMs: number
}

export interface ResponseRules {
  readonly raftIndexTolerance: number
  /** Whether the order of `nodes` is compared. */
  readonly isSorted: boolean
}

/** Converts recorded headers to the simulator's list of pairs. */
export function toHeaders(headers: RecordedHeaders = {}): Headers {
  return Object.entries(headers).map(([name, value]) => [name, String(value)])
}

/** Decodes a simulated body, which has one character per byte, as UTF-8. */
export function decodeBody(body: string): string {
  return Buffer.from(body, 'latin1').toString('utf8')
}

/** Returns the first difference between two responses, or undefined if they match. */
export function compareResponses(
  real: ComparedResponse,
  sim: ComparedResponse,
  rules: ResponseRules,
): string | undefined {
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

function compareHeaders(real: Headers, sim: Headers, rules: ResponseRules): string | undefined {
  for (const name of COMPARED_HEADERS) {
    const recorded = joinedHeader(real, name)
    const simulated = joinedHeader(sim, name)
    if (recorded !== simulated) return `header ${name}: ${simulated}, recorded ${recorded}`
  }
  const recorded = getHeader(real, 'X-Raft-Index')
  const simulated = getHeader(sim, 'X-Raft-Index')
  const difference = Math.abs(Number(recorded ?? 0) - Number(simulated ?? 0))
  if (difference <= rules.raftIndexTolerance) return undefined
  return `header X-Raft-Index: ${simulated}, recorded ${recorded}`
}

/** Dates are comparable because the simulated clock starts at the recorded time. */
function compareDates(real: ComparedResponse, sim: ComparedResponse): string | undefined {
  const [recorded, simulated] = [getHeader(real.headers, 'Date'), getHeader(sim.headers, 'Date')]
  if (recorded === undefined || simulated === undefined) return undefined
  const difference = Date.parse(simulated) - Date.parse(recorded)
  if (Math.abs(difference) <= DATE_TOLERANCE_MS) return undefined
  return `header Date: ${simulated}, recorded ${recorded}`
}

function checkLength({ headers, body }: ComparedResponse): string | undefined {
  const declared = getHeader(headers, 'Content-Length')
  const length = Buffer.byteLength(body)
  if (declared === undefined || body === '' || Number(declared) === length) return undefined
  return `header Content-Length: ${declared}, but the body has ${length} bytes`
}

/** Joins all values of a header, as the recorder's HTTP library did. */
function joinedHeader(headers: Headers, name: string): string | undefined {
  const values = headers.filter(([key]) => key.toLowerCase() === name.toLowerCase())
  return values.length === 0 ? undefined : values.map(([, value]) => value).join(', ')
}

function compareBodies(
  real: ComparedResponse,
  sim: ComparedResponse,
  rules: ResponseRules,
): string | undefined {
  const isSame =
    real.body.endsWith('\n') === sim.body.endsWith('\n') &&
    sameJson(parseJsonOrText(real.body), parseJsonOrText(sim.body), {
      ...rules,
      shiftMs: sim.requestedMs - real.requestedMs,
    })
  return isSame ? undefined : `body ${sim.body.trim()}, recorded ${real.body.trim()}`
}

function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text.trim()
  }
}

interface JsonRules {
  readonly isSorted: boolean
  /** Offset from a recorded time to the simulated one. */
  readonly shiftMs: number
}

/**
 * Deep equality that ignores measured statistics and allows tolerances for TTLs and append counts.
 */
export function sameJson(real: unknown, sim: unknown, rules: JsonRules, key = ''): boolean {
  if (MEASURED_FIELDS.has(key)) return true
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
      return MEASURED_FIELDS.has(name) || sameJson(real[name], sim[name], rules, name)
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

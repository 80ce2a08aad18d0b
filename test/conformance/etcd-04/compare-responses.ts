import { isDeepStrictEqual } from 'node:util'
import type { Headers } from '../../../src/sim/network/http.ts'
import { COMPARED_HEADERS, normalizeJson, STORAGE_INDEXES, TTL_TOLERANCE } from './rules.ts'

export type RecordedHeaders = Readonly<Record<string, string>>

/** Options for comparing the responses of one server. */
export interface ResponseRules {
  /** R10: offset of the recorded store indexes from the simulated ones. */
  readonly indexShift: number
  /** R2: whether the order of `nodes` is compared. An unsorted listing has a random order. */
  readonly isSorted: boolean
  /**
   * Whether the recorded server was newer than 0.4. JSON key order and X-Raft-Term are then
   * ignored.
   */
  readonly isNewerEtcd: boolean
}

/** Rules for responses from a cluster member, as opposed to the discovery service. */
export const MEMBER_RESPONSE_RULES: ResponseRules = {
  indexShift: 0,
  isSorted: true,
  isNewerEtcd: false,
}

/** Returns the first difference among `COMPARED_HEADERS`. */
export function compareHeaders(
  real: RecordedHeaders,
  sim: Headers,
  rules: ResponseRules,
): string | undefined {
  const simulated = new Map(sim)
  for (const name of COMPARED_HEADERS) {
    if (name === 'X-Raft-Term' && rules.isNewerEtcd) continue
    const recorded = real[name]
    const expected = name === 'X-Etcd-Index' ? shifted(recorded, rules.indexShift) : recorded
    if (expected === simulated.get(name)) continue
    return `header ${name}: ${simulated.get(name)}, recorded ${recorded}`
  }
  return undefined
}

function shifted(index: string | undefined, shift: number): string | undefined {
  return index === undefined ? undefined : String(Number(index) - shift)
}

/** Compares two bodies, structurally if they are JSON and as text otherwise. */
export function compareBody(text: string, sim: string, rules: ResponseRules): string | undefined {
  if (sameMachinesList(text, sim)) return undefined
  const realValue = shiftIndexes(parseJsonOrText(text), rules.indexShift)
  const simValue = parseJsonOrText(sim)
  if (sameValue(normalizeJson(realValue), normalizeJson(simValue), rules)) return undefined
  return `body ${sim}, recorded ${text}`
}

/** R2: `/v2/machines` lists the leader first and the other members in random order. */
function sameMachinesList(real: string, sim: string): boolean {
  const [first, ...rest] = real.split(', ')
  const [simFirst, ...simRest] = sim.split(', ')
  const isList = rest.length > 0 && real.startsWith('http://')
  return isList && first === simFirst && rest.sort().join() === simRest.sort().join()
}

function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

function shiftIndexes(value: unknown, shift: number): unknown {
  if (shift === 0) return value
  if (Array.isArray(value)) return value.map((item) => shiftIndexes(item, shift))
  if (!isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      key,
      STORAGE_INDEXES.has(key) && typeof inner === 'number'
        ? inner - shift
        : shiftIndexes(inner, shift),
    ]),
  )
}

/** Deep equality in which key order matters and TTLs may differ by one second. */
function sameValue(real: unknown, sim: unknown, rules: ResponseRules, key = ''): boolean {
  if (key === 'ttl' && typeof real === 'number' && typeof sim === 'number') {
    return Math.abs(real - sim) <= TTL_TOLERANCE
  }
  if (Array.isArray(real) && Array.isArray(sim)) {
    const isSet = key === 'nodes' && !rules.isSorted
    const [a, b] = isSet ? [byKey(real), byKey(sim)] : [real, sim]
    return a.length === b.length && a.every((item, i) => sameValue(item, b[i], rules))
  }
  if (isObject(real) && isObject(sim)) {
    const keys = Object.keys(real)
    const simKeys = Object.keys(sim)
    const [a, b] = rules.isNewerEtcd ? [[...keys].sort(), [...simKeys].sort()] : [keys, simKeys]
    return (
      isDeepStrictEqual(a, b) && keys.every((name) => sameValue(real[name], sim[name], rules, name))
    )
  }
  return Object.is(real, sim)
}

function byKey(nodes: readonly unknown[]): readonly unknown[] {
  const keyOf = (node: unknown) => (isObject(node) ? String(node.key) : '')
  return [...nodes].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

import { type Micros, ms } from '../../../src/base/time.ts'
import type { HttpRequest } from '../../../src/sim/network/http.ts'
import type { EnvironmentEntry, Recording, RequestMatch } from './recording.ts'

/** A fault that the discovery endpoint injects instead of forwarding a request immediately. */
export type EndpointEffect =
  | { readonly kind: 'hangs' }
  | { readonly kind: 'resets' }
  | { readonly kind: 'cuts'; readonly afterUs: Micros }
  | { readonly kind: 'delays'; readonly byUs: Micros }
  | {
      readonly kind: 'answers'
      readonly status: number
      readonly headers: readonly (readonly [string, string])[]
      readonly body: string
      readonly delayUs: Micros
    }

/** A fault rule of the discovery endpoint. Times are relative to the start of the recording. */
export interface EndpointRule {
  readonly fromUs: Micros
  /** Infinity if the rule was never removed. */
  readonly untilUs: Micros
  readonly match: RequestMatch
  readonly effect: EndpointEffect
}

/** Returns all fault rules of a recording, in order of precedence. */
export function endpointRules({ environment }: Recording): readonly EndpointRule[] {
  return environment.flatMap((entry, position) => {
    const rule = ruleOf(entry)
    if (rule === undefined) return []
    const reset = environment.slice(position + 1).find(isReset)
    const isPermanent = entry.kind !== 'discovery'
    const untilUs = reset === undefined || isPermanent ? Number.POSITIVE_INFINITY : ms(reset.t_ms)
    return [{ fromUs: ms(entry.t_ms), untilUs, ...rule }]
  })
}

function isReset(entry: EnvironmentEntry): boolean {
  return entry.kind === 'discovery' && ['up', 'refusing', 'silent'].includes(entry.state)
}

function ruleOf(
  entry: EnvironmentEntry,
): { readonly match: RequestMatch; readonly effect: EndpointEffect } | undefined {
  if (entry.kind === 'delay-request') {
    const { from, method, path, nth, delay_ms: delayMs = 0 } = entry
    const match = { from, method, pathContains: [path], nth: [nth] }
    return { match, effect: { kind: 'delays', byUs: ms(delayMs) } }
  }
  if (entry.kind !== 'discovery') return undefined
  const match = entry.match ?? entry.answer?.match ?? {}
  switch (entry.state) {
    case 'up':
    case 'refusing':
    case 'silent':
      return undefined
    case 'hanging':
      return { match, effect: { kind: 'hangs' } }
    case 'resets':
      return { match, effect: { kind: 'resets' } }
    case 'cuts':
      return { match, effect: { kind: 'cuts', afterUs: ms(entry.after_ms ?? 0) } }
    case 'answers': {
      const { status = 200, headers = {}, body = '', delay_ms: delayMs = 0 } = entry.answer ?? {}
      const given = Object.entries(headers)
      const effect = {
        kind: 'answers',
        status,
        headers: given,
        body,
        delayUs: ms(delayMs),
      } as const
      return { match, effect }
    }
  }
}

/** Returns true if a request meets every condition of a rule except `nth`. */
export function matchesRequest(
  match: RequestMatch,
  from: string,
  { method, path }: HttpRequest,
): boolean {
  if (match.from !== undefined && match.from !== from) return false
  if (match.method !== undefined && match.method !== method) return false
  if (match.pathContains?.some((part) => !path.includes(part)) === true) return false
  return match.pathLacks?.some((part) => path.includes(part)) !== true
}

// What each kind of fault does to a route. Health, the verdict, reports and captions all read this
// table, and test/laws/impact.test.ts compares it with what happens to a request.

import type { Micros } from '../../base/time.ts'
import { toCanonicalName } from '../../sim/network/dns.ts'
import { DISCOVERY_HOST } from '../host-roles.ts'
import type { Action, ActiveFault, Fault, LinkEnds } from './action.ts'

/**
 * The requests from one host to another, and their responses. A route from a host to itself stands for
 * that host as a whole. The host `*` and an omitted field may have any value.
 */
export interface Route {
  readonly from: string
  readonly to: string
  readonly port?: number
  /** The name that is dialled, or null for an address. */
  readonly name?: string | null
  /** True for an established connection that carries traffic, and false for a new one. */
  readonly isOpen?: boolean
}

/** `lossy`: some requests may fail. `slows`: a packet or an fsync takes up to `byUs` longer. */
export type Impact =
  | { readonly kind: 'none' | 'lossy' | 'blocks' }
  | { readonly kind: 'slows'; readonly byUs: Micros }

const NONE: Impact = { kind: 'none' }
const LOSSY: Impact = { kind: 'lossy' }
const BLOCKS: Impact = { kind: 'blocks' }
const slows = (byUs: Micros): Impact => ({ kind: 'slows', byUs })

type Of<K extends Fault['kind']> = Extract<Fault, { readonly kind: K }>

const matches = (pattern: string, host: string): boolean =>
  pattern === host || pattern === '*' || host === '*'

const covers = (ends: LinkEnds, from: string, to: string): boolean =>
  (from !== to || from === '*') && matches(ends.from, from) && matches(ends.to, to)

const onLink = (ends: LinkEnds, { from, to }: Route, impact: Impact): Impact =>
  covers(ends, from, to) || covers(ends, to, from) ? impact : NONE

const onHost = (host: string, { from, to }: Route, impact: Impact): Impact =>
  matches(host, from) || matches(host, to) ? impact : NONE

/** The impact of a fault that blocks new connections, if it is limited to a port or a name, to that one. */
function onDial<T>({ isOpen }: Route, limit: T | undefined, dialled: T | undefined): Impact {
  if (isOpen || (limit !== undefined && dialled !== undefined && limit !== dialled)) return NONE
  return limit === undefined || limit === dialled ? BLOCKS : LOSSY
}

function inState(host: string, { state }: Of<'host' | 'discovery'>, route: Route): Impact {
  if (state === 'up') return NONE
  if (state === 'silent' || state === 'absent') return onHost(host, route, BLOCKS)
  if (!matches(host, route.to) || (state === 'unknown-host' && route.name === null)) return NONE
  // The responses that are being streamed continue.
  if (route.isOpen) return state === 'hanging' || state === 'storage-down' ? LOSSY : NONE
  return BLOCKS
}

const IMPACTS: { readonly [K in Fault['kind']]: (fault: Of<K>, route: Route) => Impact } = {
  partition({ groups }, { from, to }) {
    const has = (group: readonly string[], host: string) => host === '*' || group.includes(host)
    const own = groups.find((group) => has(group, from === '*' ? to : from))
    const other = from === '*' ? from : to
    return own && groups.some((group) => group !== own && has(group, other)) ? BLOCKS : NONE
  },
  'partition-oneway': (fault, route) => onLink(fault, route, BLOCKS),
  hold: (fault, route) => onLink(fault, route, BLOCKS),
  'packet-loss': (fault, route) => onLink(fault, route, fault.perMillion < 1e6 ? LOSSY : BLOCKS),
  delay: (fault, route) => onLink(fault, route, slows(fault.byUs)),
  reorder: (fault, route) => onLink(fault, route, slows(fault.byUs)),
  duplicate: (fault, route) => onLink(fault, route, slows(0)),
  firewall: (rule, route) =>
    rule.action !== 'accept' && covers(rule, route.from, route.to)
      ? onDial(route, rule.port ?? undefined, route.port)
      : NONE,
  dns({ from, name }, route) {
    if (!matches(from, route.from) || route.name === null) return NONE
    if (route.name === undefined) return route.isOpen ? NONE : LOSSY
    return onDial(route, name && toCanonicalName(name), toCanonicalName(route.name))
  },
  host: (fault, route) => inState(fault.host, fault, route),
  discovery: (fault, route) => inState(DISCOVERY_HOST, fault, route),
  'tamper-response': ({ from }, route) => (matches(from, route.from) ? LOSSY : NONE),
  'idle-drop': ({ host }, route) =>
    route.isOpen === undefined ? onHost(host, route, LOSSY) : NONE,
  crash: ({ machine }, route) => onHost(machine, route, BLOCKS),
  pause: ({ machine }, route) => onHost(machine, route, BLOCKS),
  // These two leave etcd running for a while.
  stop: ({ machine }, route) => onHost(machine, route, route.isOpen ? LOSSY : BLOCKS),
  'replace-member': ({ machine }, route) => onHost(machine, route, LOSSY),
  'slow-disk': ({ machine, byUs }, route) => onHost(machine, route, slows(byUs)),
  'full-disk': ({ machine }, route) => onHost(machine, route, LOSSY),
  'pause-program': () => NONE,
  'clock-skew': () => NONE,
}

/** Returns what a fault does to a route, unless a later one overrides it. */
export const impactOf = (fault: Fault, route: Route): Impact =>
  IMPACTS[fault.kind](fault as never, route)

/** Returns the host whose state a fault sets, or undefined for other kinds of action. */
export function hostWithState(action: Action): string | undefined {
  if (action.kind === 'host') return action.host
  return action.kind === 'discovery' ? DISCOVERY_HOST : undefined
}

/** Returns true if a fault sets the state of a host in place of an earlier one, for as long as it lasts. */
export function overridesState(later: Action, earlier: Action): boolean {
  const host = hostWithState(earlier)
  if (host === undefined || host !== hostWithState(later)) return false
  // Only another `discovery` step restores the storage or the name of the service.
  const isInside =
    earlier.kind === 'discovery' && ['storage-down', 'unknown-host'].includes(earlier.state)
  return !isInside || later.kind === 'discovery'
}

/** Of the firewall rules that match a dial, the last one applies. */
function overridesRule(later: Fault, earlier: Fault, { from, to, port }: Route): boolean {
  if (later.kind !== 'firewall' || earlier.kind !== 'firewall') return false
  return covers(later, from, to) && (later.port === null || later.port === (port ?? earlier.port))
}

/** Lists the faults that have an impact on a route. `active` is in the order in which they started. */
export const listFaultsOn = (active: readonly Fault[], route: Route): readonly Fault[] =>
  active.filter(
    (fault, index) =>
      impactOf(fault, route) !== NONE &&
      !active
        .slice(index + 1)
        .some((later) => overridesState(later, fault) || overridesRule(later, fault, route)),
  )

/** Returns the worst impact of the active faults on a route. Delays add up. */
export function impactOn(active: readonly Fault[], route: Route): Impact {
  const impacts = listFaultsOn(active, route).map((fault) => impactOf(fault, route))
  if (impacts.length === 0) return NONE
  const byUs = impacts.reduce((sum, one) => sum + (one.kind === 'slows' ? one.byUs : 0), 0)
  return [BLOCKS, LOSSY].find((worst) => impacts.includes(worst)) ?? slows(byUs)
}

/** Returns true if a fault can keep two hosts from exchanging messages as fast as usual. */
export const disturbs = (fault: Fault, a: string, b: string): boolean =>
  impactOf(fault, { from: a, to: b }) !== NONE || impactOf(fault, { from: b, to: a }) !== NONE

/** Like `disturbs`, for any of the faults that last for ever. */
export const isDisturbedForever = (faults: readonly ActiveFault[], a: string, b: string): boolean =>
  faults.some(({ action }) => action.lastsForever && disturbs(action, a, b))

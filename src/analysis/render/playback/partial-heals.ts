// The end of a fault is not a recovery if another fault still has the same effect. Captions and
// walkthroughs then say so, in place of "healed".

import type { Fault } from '../../../world/actions/action.ts'
import { hasProperty, isHarmful } from '../../../world/actions/action-properties.ts'
import { impactOf, impactOn, listFaultsOn } from '../../../world/actions/impact.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { FaultPeriod, FaultTimeline } from '../fault-timeline.ts'
import { formatFault } from '../format-action.ts'
import { isOneWay, mergeOneWay } from './one-way.ts'
import { findPartitionBetween, listPartitions } from './partitions.ts'
import { isServiceFault } from './service-state.ts'

/**
 * Returns a text for each event that ends a fault which another one overlaps, by sequence number. An
 * event gets undefined if the text of an earlier event of its instant covers it.
 */
export const findPartialHeals = (
  events: Iterable<TraceRecord>,
  faults: FaultTimeline,
): ReadonlyMap<number, string | undefined> =>
  new Map([...findOtherHeals(events, faults), ...findPartitionHeals(events, faults)])

/** Returns the faults that an event heals. A step that replaces a fault has a text of its own. */
function listHealed({ seq, event }: TraceRecord, faults: FaultTimeline): readonly Fault[] {
  const isHeal = event.kind === 'action.applied' && event.action.kind === 'heal'
  return isHeal || event.kind === 'fault.healed' ? faults.endedBy(seq) : []
}

/** Returns the faults that were active before an event, and still are when its instant is over. */
const listOutlasting = ({ seq, t }: TraceRecord, faults: FaultTimeline): readonly FaultPeriod[] =>
  faults.activeAt(t).filter(({ start }) => start.seq < seq)

/** Finds the instants at which partitions end although others still block some of their links. */
function findPartitionHeals(events: Iterable<TraceRecord>, faults: FaultTimeline) {
  type Partitions = ReturnType<typeof listPartitions>
  const heals = new Map<number, { seqs: number[]; ended: Partitions; left: Partitions }>()
  const hosts = new Set<string>()
  for (const record of events) {
    const { t, seq, machine, event } = record
    if (machine !== null && event.kind === 'process.started') hosts.add(machine)
    const gone = listPartitions(listHealed(record, faults))
    if (gone.length === 0) continue
    const { seqs = [], ended = [] } = heals.get(t) ?? {}
    const left = listPartitions(listOutlasting(record, faults).map(({ fault }) => fault))
    heals.set(t, { seqs: [...seqs, seq], ended: [...ended, ...gone], left })
  }
  const machines = [...hosts].filter((host) => !isDiscoveryHost(host)).sort()
  const texts = new Map<number, string | undefined>()
  for (const { seqs, ended, left } of heals.values()) {
    const isKept = (from: string, to: string) =>
      findPartitionBetween(ended, from, to) && findPartitionBetween(left, from, to)
    const listLinks = (a: string, others: readonly string[]) =>
      others.flatMap((b) => (isKept(a, b) || isKept(b, a) ? `${a}–${b}` : []))
    const inner = machines.flatMap((a, position) => listLinks(a, machines.slice(position + 1)))
    const links = inner.length > 0 ? inner : listLinks(DISCOVERY_HOST, machines)
    if (links.length === 0) continue
    const [first, last] = [links.slice(0, -1).join(', '), links.at(-1)]
    const list = first === '' ? `link ${last}` : `links ${first} and ${last}`
    const text = `a partition ends, but another still blocks the ${list}`
    for (const seq of seqs) texts.set(seq, seq === seqs[0] ? text : undefined)
  }
  return texts
}

/** The fields that say what a fault acts on. One that is absent or `*` matches everything. */
const TARGET_FIELDS = ['from', 'to', 'machine', 'host', 'port', 'name'] as const

/** Returns true if two faults are of one kind, and have a target in common, such as a host or a link. */
function overlaps(a: Fault, b: Fault): boolean {
  if (a.kind !== b.kind) return false
  const [one, other]: Partial<Record<string, unknown>>[] = [{ ...a }, { ...b }]
  const shared = TARGET_FIELDS.map((field) => {
    const [first, second] = [one?.[field] ?? '*', other?.[field] ?? '*']
    return first === '*' ? second : second === '*' || first === second ? first : null
  })
  const [from, to] = shared
  // The packets from m1 to "*" and those from "*" to m1 share no link.
  const isLoop = from === to && from !== '*'
  return !shared.includes(null) && !isLoop
}

/**
 * Finds the ends of other faults that one of the same kind, on the same hosts, outlasts. Crashes, stops
 * and pauses are left out, because `step-captions.ts` and the lanes of `walk` describe those.
 */
function findOtherHeals(events: Iterable<TraceRecord>, faults: FaultTimeline) {
  const texts = new Map<number, string>()
  const machines = new Set<string>()
  for (const record of events) {
    const { seq, machine, event } = record
    if (machine !== null && !isDiscoveryHost(machine)) machines.add(machine)
    // `tamper-response` acts on one response only, so an active one may have no effect any more.
    const healed = listHealed(record, faults).filter(
      (fault) =>
        !hasProperty(fault, 'outage') &&
        fault.kind !== 'partition' &&
        fault.kind !== 'tamper-response',
    )
    const isServiceUp =
      event.kind === 'action.applied' && isServiceFault(event.action) && !isHarmful(event.action)
    if (isServiceUp || (healed.length > 0 && healed.every(isServiceFault))) {
      const text = describeServiceFaults(faults.activeAfter(seq), [...machines])
      if (text !== undefined) texts.set(seq, text)
      continue
    }
    if (healed.length === 0) continue
    const other = listOutlasting(record, faults).find(
      ({ fault }) => isHarmful(fault) && healed.some((one) => overlaps(one, fault)),
    )?.fault
    if (other !== undefined) texts.set(seq, describeOutlasting(other))
  }
  return texts
}

function describeOutlasting(fault: Fault): string {
  const [shown = fault] = isOneWay(fault) ? mergeOneWay([fault], false) : []
  return `a fault ends, but another is still active: ${formatFault(shown)}`
}

/** Describes what still keeps machines from the discovery service when one of its faults has ended. */
function describeServiceFaults(active: readonly FaultPeriod[], machines: readonly string[]) {
  // A machine that is down does not make the service unavailable.
  const faults = active
    .map(({ fault }) => fault)
    .filter((fault) => !('machine' in fault) || fault.machine === DISCOVERY_HOST)
  const clients = machines.filter((name) => name !== 'operator')
  const routes = (clients.length > 0 ? clients : ['operator']).map((from) => ({
    from,
    to: DISCOVERY_HOST,
  }))
  if (routes.every((route) => impactOn(faults, route).kind === 'blocks'))
    return 'a fault of the discovery service ends, but another keeps it unavailable'
  const [other] = routes.flatMap((route) =>
    listFaultsOn(faults, route).filter((fault) => impactOf(fault, route).kind !== 'slows'),
  )
  return other && describeOutlasting(other)
}

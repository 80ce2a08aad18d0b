// The end of a fault is not a recovery if another fault still has the same effect. Captions and
// walkthroughs then say so, in place of "healed".

import { isSameJson } from '../../../base/json.ts'
import type { Fault } from '../../../world/actions/action.ts'
import { hasProperty, isFault } from '../../../world/actions/action-properties.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { formatFault } from '../format-action.ts'
import { isOneWay, mergeOneWay } from './one-way.ts'
import { type ActivePartition, findPartitionBetween, updatePartitions } from './partitions.ts'
import { ServiceTracker } from './service-state.ts'

/**
 * Returns a text for each event that ends a fault which another one overlaps, by sequence number. An
 * event gets undefined if the text of an earlier event of its instant covers it.
 */
export const findPartialHeals = (
  events: Iterable<TraceRecord>,
): ReadonlyMap<number, string | undefined> =>
  new Map([...findOtherHeals(events), ...findPartitionHeals(events)])

/** Finds the instants at which partitions end although others still block some of their links. */
function findPartitionHeals(events: Iterable<TraceRecord>) {
  type Partitions = readonly ActivePartition[]
  const heals = new Map<number, { seqs: number[]; ended: Partitions; left: Partitions }>()
  let active: Partitions = []
  const hosts = new Set<string>()
  for (const { t, seq, machine, event } of events) {
    if (machine !== null && event.kind === 'process.started') hosts.add(machine)
    const left = updatePartitions(active, event)
    if (left.length < active.length) {
      const { seqs = [], ended = [] } = heals.get(t) ?? {}
      const gone = active.filter((one) => !left.includes(one))
      heals.set(t, { seqs: [...seqs, seq], ended: [...ended, ...gone], left })
    }
    active = left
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

/** Returns the kind of a fault and the hosts that it acts on. */
function targetOf(fault: Fault): readonly unknown[] {
  const { machine, host, from, to }: Partial<Record<string, unknown>> = { ...fault }
  return [fault.kind, machine, host, from, to]
}

/**
 * Finds the ends of other faults that one of the same kind, on the same hosts, outlasts. Crashes, stops
 * and pauses are left out, because `key-events.ts` and the lanes of `walk` follow those.
 */
function findOtherHeals(events: Iterable<TraceRecord>) {
  const texts = new Map<number, string>()
  const service = new ServiceTracker()
  let active: readonly Fault[] = []
  for (const record of events) {
    const { seq, event } = record
    const isServiceUp = service.next(record) === 'up'
    if (event.kind !== 'action.applied' && event.kind !== 'fault.healed') continue
    const { action } = event
    if (hasProperty(action, 'outage') || action.kind === 'partition') continue
    // `tamper-response` acts on one response only, so an active one may have no effect any more.
    if (action.kind === 'tamper-response') continue
    if (event.kind === 'action.applied' && isFault(action)) {
      // A new state of a host replaces the former one.
      const isReplaced = (one: Fault) =>
        one.kind === 'host' && isSameJson(targetOf(one), targetOf(action))
      active = [...active.filter((one) => !isReplaced(one)), action]
      continue
    }
    const ended =
      action.kind === 'heal'
        ? active.filter(({ id }) => action.id === undefined || id === action.id)
        : active.filter((one) => isSameJson(one, action)).slice(0, 1)
    active = active.filter((one) => !ended.includes(one))
    const [fault] = event.kind === 'fault.healed' ? [event.action] : ended
    if (fault === undefined || ended.length > 1) continue
    if (fault.kind === 'discovery') {
      if (!isServiceUp)
        texts.set(seq, 'a fault of the discovery service ends, but another keeps it unavailable')
      continue
    }
    const other = active.find((one) => isSameJson(targetOf(one), targetOf(fault)))
    const [shown] = other && isOneWay(other) ? mergeOneWay([other], false) : [other]
    if (shown) texts.set(seq, `a fault ends, but another is still active: ${formatFault(shown)}`)
  }
  return texts
}

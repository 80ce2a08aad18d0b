import { type SimTime, seconds } from '../../../base/time.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import { FIRST_MACHINE } from '../../../world/hosts.ts'

/** An interval during which a machine kept receiving packets from one peer. */
export interface ContactInterval {
  readonly peer: string
  readonly from: SimTime
  readonly to: SimTime
}

/** Contact intervals by receiving machine, in order of start time. */
export type ContactIntervals = Readonly<Record<string, readonly ContactInterval[]>>

/** A gap longer than this ends a contact interval. It spans at least ten heartbeats. */
const CONTACT_TIMEOUT_US = seconds(1)

/** Computes contact intervals from all delivered packets, including those without a trace event. */
export function computeContactIntervals({
  scenario,
  parts: { packets },
  now,
}: Simulation): ContactIntervals {
  const names = scenario.machines.map(({ name }) => name)
  const contacts = new Map<string, { peer: string; from: SimTime; to: SimTime }[]>(
    names.map((name) => [name, []]),
  )
  const latest = new Map<number, { peer: string; from: SimTime; to: SimTime }>()
  let before = 0
  /** Fast-forwarded idle periods record no packets, so open intervals are extended across them. */
  const extendAcrossIdlePeriod = (at: SimTime): void => {
    if (at - before <= CONTACT_TIMEOUT_US) return
    for (const interval of latest.values()) {
      if (before - interval.to <= CONTACT_TIMEOUT_US) interval.to = at
    }
  }
  for (const { at, from, to, outcome } of packets) {
    extendAcrossIdlePeriod(at)
    before = at
    const peer = names[from - FIRST_MACHINE]
    const intervals = contacts.get(names[to - FIRST_MACHINE] ?? '')
    if (outcome !== 0 || peer === undefined || intervals === undefined || from === to) continue
    const pair = (from << 16) | to
    const last = latest.get(pair)
    if (last !== undefined && at - last.to <= CONTACT_TIMEOUT_US) last.to = at
    else {
      const interval = { peer, from: at, to: at }
      latest.set(pair, interval)
      intervals.push(interval)
    }
  }
  extendAcrossIdlePeriod(now)
  return Object.fromEntries(contacts)
}

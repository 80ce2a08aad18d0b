import { type SimTime, seconds } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { FIRST_MACHINE } from '../../world/runtime/hosts.ts'

/** A time in which a machine heard from another one again and again. */
export interface Hearing {
  /** The other machine. */
  readonly who: string
  readonly from: SimTime
  readonly to: SimTime
}

/** By machine, in the order in which they began: what it heard from others. */
export type Hearings = Readonly<Record<string, readonly Hearing[]>>

/** After this long without a word nobody knows any more whether the other one lives. Leaders speak ten times as often. */
const SILENCE = seconds(1)

/** When machines heard from each other: all packets that arrived count, also those of which no event tells. */
export function hearingsOf({ scenario, packets, now }: Simulation): Hearings {
  const names = scenario.machines.map(({ name }) => name)
  const hearings = new Map<string, { who: string; from: SimTime; to: SimTime }[]>(
    names.map((name) => [name, []]),
  )
  const latest = new Map<number, { who: string; from: SimTime; to: SimTime }>()
  let before = 0
  /** Where nothing changes, the engine leaps over time: then all goes on as it was. */
  const leapTo = (at: SimTime): void => {
    if (at - before <= SILENCE) return
    for (const hearing of latest.values()) {
      if (before - hearing.to <= SILENCE) hearing.to = at
    }
  }
  for (const { at, from, to, outcome } of packets) {
    leapTo(at)
    before = at
    const who = names[from - FIRST_MACHINE]
    const heard = hearings.get(names[to - FIRST_MACHINE] ?? '')
    if (outcome !== 0 || who === undefined || heard === undefined || from === to) continue
    const pair = (from << 16) | to
    const last = latest.get(pair)
    if (last !== undefined && at - last.to <= SILENCE) last.to = at
    else {
      const hearing = { who, from: at, to: at }
      latest.set(pair, hearing)
      heard.push(hearing)
    }
  }
  leapTo(now)
  return Object.fromEntries(hearings)
}

// When each machine has waited for its disk. The disk reports this itself, so a member cannot excuse
// a delay by claiming to be blocked.

import type { SimTime } from '../../base/time.ts'
import type { DiskStalled } from '../../sim/host/disk.ts'
import type { CheckerEvent, CheckerEventKind } from './invariant.ts'

/** A period of slow fsyncs without a gap. */
interface Stall {
  readonly since: SimTime
  readonly until: SimTime
  /** When the last of the fsyncs began. */
  readonly lastAt: SimTime
  /** True while a pause keeps the machine from noticing the end. */
  readonly isPaused?: boolean
}

/** The latest stall, by machine and `DiskStalled.of`. */
export type DiskStalls = Map<string, Stall>

export const STALL_KINDS: readonly CheckerEventKind[] = [
  'disk.stalled',
  'machine.paused',
  'machine.resumed',
]

/** A member times the fsyncs of its backend on its own clock, which may be this much slower. */
const MAX_DRIFT = 0.1

export function trackStalls(stalls: DiskStalls, { event, machine, t }: CheckerEvent): void {
  if (machine === null) return
  if (event.kind === 'disk.stalled') {
    const { of, lengthUs } = event
    const open = findStall(stalls, machine, of, t)
    // Fsyncs that are requested together run one after another.
    const from = open?.lastAt === t ? open.until : t
    const until = from + Math.ceil(lengthUs * (of === 'backend' ? 1 + MAX_DRIFT : 1))
    const period = { since: open?.since ?? t, until: Math.max(until, open?.until ?? 0) }
    stalls.set(`${machine} ${of}`, { ...period, lastAt: t })
  } else if (event.kind === 'machine.paused' || event.kind === 'machine.resumed') {
    const isPaused = event.kind === 'machine.paused'
    for (const [key, stall] of stalls)
      if (key.startsWith(`${machine} `) && (isPaused ? t <= stall.until : stall.isPaused))
        stalls.set(key, { ...stall, isPaused, until: Math.max(stall.until, t) })
  }
}

/** Returns a machine's latest stall, unless it ended before `from`. */
export function findStall(
  stalls: DiskStalls,
  machine: string,
  of: DiskStalled['of'],
  from: SimTime,
): Stall | undefined {
  const stall = stalls.size === 0 ? undefined : stalls.get(`${machine} ${of}`)
  return stall !== undefined && from <= stall.until ? stall : undefined
}

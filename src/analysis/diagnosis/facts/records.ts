import { seconds } from '../../../base/time.ts'
import type { TraceEvent } from '../../../world/trace-record.ts'
import type { EventOf, MachineFact } from './builder.ts'
import type { RunFacts } from './facts.ts'
import { machinesOf } from './members.ts'

/** An event of one kind, with its time and machine. */
export type EventFact<K extends TraceEvent['kind']> = MachineFact & { readonly event: EventOf<K> }

/** Returns the events of these kinds, in trace order. */
export function eventsOf<K extends TraceEvent['kind']>(
  { events }: Pick<RunFacts, 'events'>,
  ...kinds: readonly K[]
): readonly EventFact<K>[] {
  return events
    .filter(({ event }) => kinds.includes(event.kind as K))
    .map(({ t, seq, machine, event }) => ({
      at: t,
      seq,
      machine: machine ?? '',
      event: event as EventOf<K>,
    }))
}

/** Keeps the first item of each machine: a unit that restarts forever fails in the same way each time. */
export const oncePerMachine = <T extends { readonly machine: string }>(
  items: readonly T[],
): readonly T[] =>
  machinesOf(items).flatMap((own) => items.find(({ machine }) => machine === own) ?? [])

/** A process that has run for this long without a failure has got past it. */
const ATTEMPT_US = seconds(25)

/**
 * Returns, for each machine, the first of the failures that every attempt to start etcd has
 * repeated since. A failure that a later attempt got past is not why etcd is down now.
 */
export function stillFailing<T extends MachineFact>(
  facts: RunFacts,
  failures: readonly T[],
): readonly T[] {
  const lastOther = new Map<string, number>()
  for (const { machine, seq, at, exit, servingSince } of facts.starts) {
    const hasOutcome =
      servingSince !== null ||
      exit?.isExpected === false ||
      (exit?.at ?? facts.now) - at >= ATTEMPT_US
    const hasFailed = failures.some(
      (one) => one.machine === machine && one.seq > seq && one.seq < (exit?.seq ?? Infinity),
    )
    if (hasOutcome && !hasFailed) lastOther.set(machine, seq)
  }
  const isCurrent = ({ machine, seq }: T): boolean =>
    seq > (lastOther.get(machine) ?? 0) &&
    !facts.startupFailures.some((other) => other.machine === machine && other.seq > seq)
  return oncePerMachine(failures.filter(isCurrent))
}

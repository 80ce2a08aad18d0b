import { present } from '../../../base/assert.ts'
import { courseOf } from '../../../base/extrapolate.ts'
import { foldValue } from '../../../base/hash.ts'
import type { Micros } from '../../../base/time.ts'
import { type MachineClock, wallClockAt } from '../../../sim/kernel/clock.ts'
import { emitAll, type Repetition } from '../../../sim/kernel/sink.ts'
import type { Core } from '../core.ts'
import { dated, type Notes, type Told } from '../event-template.ts'
import type { StampedEvent } from '../trace-record.ts'
import type { Comparison } from './steady-state.ts'

/** What is told again. */
interface Again {
  /** The last so many events, as often as it says. */
  readonly count: number
  readonly times: number
  /** What has compared them with those before. */
  readonly comparison: Comparison
}

/**
 * Tells the last events again and again, each time as they have changed by then.
 *
 * @param notes They are added here, too.
 */
export function tellAgain(core: Core, notes: Notes, { count, times, comparison }: Again): void {
  if (count === 0) return
  const before = notes.slice(notes.next - 2 * count, notes.next - count)
  const last = notes.slice(notes.next - count, notes.next)
  const events = new Retold(core, before, last, times)
  const digests = last.map(({ event }, place) => {
    if (comparison.isConstant(event)) return constantly(foldValue(0, event))
    const course = courseOf(before[place]?.event ?? event, event)
    return (time: number) => foldValue(0, course(time))
  })
  for (let time = 1; time <= times; time += 1) {
    for (let place = 0; place < count; place += 1) {
      const [was, is, digestAt] = [before[place], last[place], digests[place]]
      if (was === undefined || is === undefined || digestAt === undefined) break
      const at = is.at + (is.at - was.at) * time
      const handled = is.handled + (is.handled - was.handled) * time
      const draws = is.draws + (is.draws - was.draws) * time
      core.fingerprint.fold(at, is.host ?? -1, handled, digestAt(time), draws)
    }
  }
  core.seq += events.length
  notes.repeat(
    last.map((_, place) => events.told(events.length - count + place)),
    times,
  )
  emitAll(core.sink, events)
}

const constantly = (digest: number) => () => digest

/** The events of one cycle, as often as it is repeated. */
class Retold implements Repetition<StampedEvent> {
  readonly length: number
  readonly kinds: ReadonlySet<string>
  /** How each event of a cycle goes on. */
  private readonly courses: readonly ((times: number) => Told)[]
  /** Number of the event before the first. */
  private readonly seq: number
  private readonly startUs: Micros
  /** Name and clock of each host, by its number. */
  private readonly hosts: readonly { readonly name: string; readonly clock: MachineClock }[]

  constructor(core: Core, before: readonly Told[], last: readonly Told[], times: number) {
    this.length = last.length * times
    this.kinds = new Set(last.map(({ event }) => event.kind))
    this.courses = last.map((told, place) => courseOf(before[place] ?? told, told))
    this.seq = core.seq
    this.startUs = core.worldConfig.startUs
    this.hosts = core.machines.map(({ name, clock }) => ({ name, clock }))
  }

  told(place: number): Told {
    const { courses } = this
    const course = present(courses[place % courses.length], 'a repetition has events')
    return course(Math.floor(place / courses.length) + 1)
  }

  at(place: number): StampedEvent {
    const { at, host, cause, event, date } = this.told(place)
    const known = host === null ? undefined : this.hosts[host]
    const wallClock = known === undefined ? 0 : wallClockAt(known.clock, at, this.startUs)
    const machine = known?.name ?? null
    return {
      seq: this.seq + place + 1,
      t: at,
      machine,
      cause,
      event: dated(event, date, wallClock),
    }
  }
}

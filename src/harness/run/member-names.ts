import type { SimTime } from '../../base/time.ts'
import type { StampedEvent, WorldSink } from '../../world/runtime/trace-record.ts'
import type { Recorded, TraceEvent } from '../../world/trace/event.ts'

/** Where an etcd says that it serves. */
export type Serving = Pick<
  Extract<TraceEvent, { kind: 'server.listening' }>,
  'clientUrl' | 'peerUrl'
>

/** What is known of each name that an etcd gives itself, from what etcd tells: its last word counts. */
export class NameBook implements WorldSink {
  private readonly machines = new Map<string, string>()
  private readonly serving = new Map<string, Serving>()
  /** By token, then by name. */
  private readonly signs = new Map<string, Map<string, SimTime>>()

  /** Name of the machine; undefined when no etcd has shown itself under the name. */
  machineOf(member: string): string | undefined {
    return this.machines.get(member)
  }

  /** By name: where each one served last, those of the discovery service left out. */
  get servers(): ReadonlyMap<string, Serving> {
    return this.serving
  }

  /** By name: when each last put its address under a token. */
  signsUnder(token: string): ReadonlyMap<string, SimTime> {
    return this.signs.get(token) ?? new Map()
  }

  /** Takes a chronicled event into account. */
  emit({ event: told, machine, t }: StampedEvent): void {
    const event = told as Recorded['event']
    switch (event.kind) {
      case 'discovery.registered':
        this.sign(event.token, event.name, t)
        break
      case 'server.listening':
        if (machine !== 'discovery') this.serving.set(event.name, event)
        break
      case 'cluster.created':
      case 'cluster.bootstrapped':
      case 'cluster.join-accepted':
        break
      default:
        return
    }
    if (machine !== null) this.machines.set(event.name, machine)
  }

  /** Drops the events: a quiet time ends when a name shows itself. */
  repeat(): void {}

  /** Drops the event: nobody shows a name for the first time in what happens for ever. */
  routine(_event: StampedEvent): void {}

  /** Drops the packet: names are in events. */
  packet(): void {}

  /** A copy that goes on by itself. */
  fork(): NameBook {
    const copy = new NameBook()
    for (const [name, machine] of this.machines) copy.machines.set(name, machine)
    for (const [name, urls] of this.serving) copy.serving.set(name, urls)
    for (const [token, signs] of this.signs) copy.signs.set(token, new Map(signs))
    return copy
  }

  private sign(token: string, name: string, at: SimTime): void {
    const signs = this.signs.get(token)
    if (signs === undefined) this.signs.set(token, new Map([[name, at]]))
    else signs.set(name, at)
  }
}

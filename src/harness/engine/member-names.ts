import type { SimTime } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../../world/trace-record.ts'

/** The URLs that a member serves on. */
export type MemberUrls = Pick<
  Extract<TraceEvent, { kind: 'server.listening' }>,
  'clientUrl' | 'peerUrl'
>

/**
 * Tracks the machine, URLs and discovery registrations of each etcd member name. The latest event
 * wins.
 */
export class MemberNames implements WorldSink {
  private readonly machines = new Map<string, string>()
  private readonly urls = new Map<string, MemberUrls>()
  /** Registration times by token, then by member name. */
  private readonly registrations = new Map<string, Map<string, SimTime>>()

  /** Returns the machine of the member with this name, or undefined if no event has named it. */
  machineOf(member: string): string | undefined {
    return this.machines.get(member)
  }

  /** The latest URLs by member name, excluding the discovery service's own members. */
  get servers(): ReadonlyMap<string, MemberUrls> {
    return this.urls
  }

  /** Returns the time of each member's latest registration under a token, by member name. */
  registrationTimes(token: string): ReadonlyMap<string, SimTime> {
    return this.registrations.get(token) ?? new Map()
  }

  emit({ event: emitted, machine, t }: TraceRecord<DomainEvent>): void {
    const event = emitted as TraceRecord['event']
    switch (event.kind) {
      case 'discovery.registered':
        this.recordRegistration(event.token, event.name, t)
        break
      case 'server.listening':
        if (!isDiscoveryHost(machine)) this.urls.set(event.name, event)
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

  /** Ignored: a new member name always ends an idle period. */
  repeat(): void {}

  fork(): MemberNames {
    const copy = new MemberNames()
    for (const [name, machine] of this.machines) copy.machines.set(name, machine)
    for (const [name, urls] of this.urls) copy.urls.set(name, urls)
    for (const [token, times] of this.registrations) copy.registrations.set(token, new Map(times))
    return copy
  }

  private recordRegistration(token: string, name: string, at: SimTime): void {
    const times = this.registrations.get(token)
    if (times === undefined) this.registrations.set(token, new Map([[name, at]]))
    else times.set(name, at)
  }
}

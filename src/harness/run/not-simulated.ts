import { formatNameList } from '../../base/text/name-list.ts'
import type { EtcdTransientEvent } from '../../etcd/shared/event.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { TraceRecord, WorldSink } from '../../world/trace-record.ts'

/** Collects the flags and feature gates that etcd processes were given and that are not simulated. */
export class NotSimulatedSettings implements WorldSink {
  private readonly names: Set<string>

  constructor(names: Iterable<string> = []) {
    this.names = new Set(names)
  }

  /** One sentence that names all the settings, or nothing if there are none. */
  get warnings(): readonly string[] {
    if (this.names.size === 0) return []
    const names = formatNameList([...this.names])
    return [`Real etcd may behave differently, because etcdsim does not simulate ${names}.`]
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    const event = record.event as EtcdTransientEvent
    if (event.kind === 'etcd.not-simulated') for (const name of event.settings) this.names.add(name)
  }

  emit(): void {}

  repeat(): void {}

  fork(): NotSimulatedSettings {
    return new NotSimulatedSettings(this.names)
  }
}

import { formatNameList } from '../../base/text/name-list.ts'
import { ETCD2_VERSION } from '../../base/version.ts'
import type { EtcdTransientEvent } from '../../etcd/shared/event.ts'
import type { ConfigFilesWritten } from '../../machine/cloudinit/event.ts'
import { findSkipped } from '../../machine/init/skipped.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { MachineConfig } from '../../world/config.ts'
import type { TraceRecord, WorldSink } from '../../world/trace-record.ts'

const ETCD2 = `etcd 2 is not simulated. etcd ${ETCD2_VERSION} runs instead, with the v2 API enabled.`

/** The files that affect etcd on a real machine, but not in the same way on a simulated one. */
const FILES: readonly (readonly [path: RegExp, warning: string])[] = [
  [
    /^\/etc\/hosts$/,
    '/etc/hosts is not simulated. To make a hostname resolve, list it under "names" of its machine in the scenario.',
  ],
  [/\/etcd2\.service\.d\//, ETCD2],
]

export interface NotSimulatedWarning {
  readonly message: string
  /** The user-data that the warning concerns. The line is 1-based, or 0 if unknown. */
  readonly source?: { readonly file: string; readonly line: number }
}

export function formatNotSimulated({ message, source }: NotSimulatedWarning): string {
  if (source === undefined) return message
  return `${source.file}${source.line === 0 ? '' : `:${source.line}`}: ${message}`
}

/** Collects the flags, feature gates, files and programs of a run that are not simulated. */
export class NotSimulatedSettings implements WorldSink {
  /** The names of flags and feature gates. */
  private readonly names: Set<string>
  /** The warnings about files and programs, by their text. */
  private readonly others: Map<string, NotSimulatedWarning>
  private readonly machines: readonly MachineConfig[]
  /** Each user-data that has been examined, with the paths of its machine's files. */
  private readonly examined = new Set<string>()

  constructor(
    machines: readonly MachineConfig[],
    names: Iterable<string> = [],
    others: Iterable<[string, NotSimulatedWarning]> = [],
  ) {
    this.machines = machines
    this.names = new Set(names)
    this.others = new Map(others)
  }

  /** A warning for each file and program, and one that names all the flags. */
  get warnings(): readonly NotSimulatedWarning[] {
    if (this.names.size === 0) return [...this.others.values()]
    const names = formatNameList([...this.names])
    const flags = `Real etcd may behave differently, because etcdsim does not simulate ${names}.`
    return [...this.others.values(), { message: flags }]
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    const event = record.event as EtcdTransientEvent | ConfigFilesWritten
    if (event.kind === 'etcd.not-simulated') for (const name of event.settings) this.names.add(name)
    if (event.kind !== 'config.files-written') return
    for (const [pattern, warning] of FILES) {
      if (event.paths.some((path) => pattern.test(path))) this.add({ message: warning })
    }
    this.warnOfSkipped(event)
  }

  private add(warning: NotSimulatedWarning): void {
    this.others.set(formatNotSimulated(warning), warning)
  }

  private warnOfSkipped(event: ConfigFilesWritten): void {
    const key = [event.userData, ...event.files.keys()].join()
    if (this.examined.has(key)) return
    this.examined.add(key)
    for (const { line, message } of findSkipped(event)) {
      // A unit that earlier user-data has left on the disk has been reported with its line.
      if (line === 0 && this.warnings.some((other) => other.message === message)) continue
      const source = this.machines
        .flatMap((machine) => [machine, ...(machine.datasources ?? [])])
        .find(({ userData }) => userData === event.userData)
      const file =
        source === undefined ? 'user-data of a step' : (source.userDataFile ?? 'user-data')
      this.add({ message, source: { file, line } })
    }
  }

  emit({ event }: TraceRecord): void {
    if (event.kind === 'journal.line' && event.source === 'etcd2') this.add({ message: ETCD2 })
  }

  repeat(): void {}

  fork(): NotSimulatedSettings {
    return new NotSimulatedSettings(this.machines, this.names, this.others)
  }
}

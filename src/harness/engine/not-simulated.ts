// Collects what a run was asked for and does not simulate. There is one warning for each item of
// `allow-skipped`, which is its subject, however many machines, files and lines it concerns.
// The items that the scenario has not accepted also fail the run, together.

import { capitalize } from '../../base/text/capitalize.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { SimTime } from '../../base/time.ts'
import { ETCD2_RELEASE, findNearestVersion } from '../../base/version.ts'
import type { EtcdTransientEvent } from '../../etcd/shared/event.ts'
import type { ConfigFilesWritten } from '../../machine/cloudinit/event.ts'
import type { Omission } from '../../machine/init/omission.ts'
import { examineDataDir, findSkipped } from '../../machine/init/skipped.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord, WorldSink } from '../../world/trace-record.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type FailureFacts, NOT_SIMULATED, type RunWarning } from './failure.ts'

const ETCD2: Omission = {
  item: 'etcd2',
  what: 'etcd 2',
  fix: `etcd ${findNearestVersion(ETCD2_RELEASE)} runs instead, with the v2 API enabled. Replace it and its settings with a service whose ExecStart= is /usr/bin/etcd, and set "etcd-version"`,
}

const HOSTS: Omission = {
  item: '/etc/hosts',
  what: '/etc/hosts',
  fix: 'To make a hostname resolve, list it under "names" of its machine in the scenario, and remove the file',
}

interface Finding extends Omission {
  /** True if its machine starts a recognized etcd, which may fail to start only because this is skipped. */
  readonly isBesideEtcd?: boolean
  /** The user-data that it is in. The line is 1-based, or 0 if unknown. */
  readonly source?: { readonly file: string; readonly line: number }
}

export interface NotSimulatedWarning extends RunWarning {
  /** The user-data with whose name the message begins, if any. */
  readonly file?: string | undefined
}

type Settings = Pick<Scenario, 'machines' | 'allowedSkips' | 'file'>

export class NotSimulatedSettings implements WorldSink {
  private readonly scenario: Settings
  private readonly findings: Finding[]
  /** True once etcd has run on a machine other than those of the discovery service. */
  hasEtcd: boolean
  /** Each user-data that has been examined, with the paths of its machine's files. */
  private readonly examined = new Set<string>()

  constructor(scenario: Settings, findings: readonly Finding[] = [], hasEtcd = false) {
    this.scenario = scenario
    this.findings = [...findings]
    this.hasEtcd = hasEtcd
  }

  /** The warnings that the scenario has not accepted. If no etcd has run, any item may be the reason. */
  get warnings(): readonly NotSimulatedWarning[] {
    return this.items
      .filter((item) => !(this.hasEtcd && this.isAccepted(item)))
      .map((item) => {
        const findings = this.findingsOf(item)
        const advice = findings[0]?.fix === undefined ? 'To accept that' : 'To accept it instead'
        const accept = ` ${advice}, add ${JSON.stringify(item)} to "allow-skipped" in the scenario.`
        const mayHelp = (this.hasEtcd || findings[0]?.isBesideEtcd) && !this.isAccepted(item)
        const message = describe(findings) + (mayHelp ? accept : '')
        const file = findings[0]?.source?.file
        return { kind: 'not-simulated', subject: item, message, location: null, file }
      })
  }

  /**
   * Returns one failure for all items that the scenario has not accepted, or none.
   * @param acceptsNoEtcd True if the scenario asserts what happens although no etcd starts.
   */
  listFailures(at: SimTime, acceptsNoEtcd: boolean): readonly FailureFacts[] {
    const { allowedSkips = [], file } = this.scenario
    const unlisted = this.items.filter((item) => !this.isAccepted(item)).sort()
    const open = unlisted.length > 0 || this.hasEtcd || acceptsNoEtcd ? unlisted : this.items
    if (open.length === 0) return []
    const quote = (item: string) => JSON.stringify(item)
    const all = [...allowedSkips.map(({ item }) => item), ...open].map(quote).join(', ')
    const line = file === null ? `'allow-skipped': [${all}],` : `allow-skipped: [${all}]`
    const subject = this.hasEtcd ? 'this run would pass' : 'etcd would start'
    const message = `etcdsim cannot tell whether ${subject} on real machines, because it does not simulate ${formatNameList(open.map(quote))}.`
    const remedy =
      unlisted.length > 0
        ? ['If that cannot change the outcome, accept it with this line in the scenario:', line]
        : ['No etcd has started here, so "allow-skipped" counts only if you assert that outcome.']
    const hint = [...open.map((item) => describe(this.findingsOf(item))), ...remedy].join('\n')
    return [{ kind: 'limit', name: NOT_SIMULATED, message, hint, at, location: null }]
  }

  private findingsOf(item: string): readonly Finding[] {
    return this.findings.filter((one) => one.item === item).sort(byFile)
  }

  private isAccepted(item: string): boolean {
    return this.scenario.allowedSkips?.some((one) => one.item === item) === true
  }

  /** A warning for each item of `allow-skipped` that matches nothing so far. */
  get unusedItems(): readonly RunWarning[] {
    const { items } = this
    const open = this.warnings.map(({ subject }) => subject)
    return (this.scenario.allowedSkips ?? [])
      .filter(({ item }) => !items.includes(item))
      .map(({ item, location }) => {
        const closest = findClosestName(item, open)
        const fix = closest === undefined ? 'Remove it.' : `Did you mean "${closest}"?`
        const message = `The item "${item}" of "allow-skipped" matches nothing that is skipped. ${fix}`
        return { kind: 'unused-allow-skipped', subject: item, message, location }
      })
  }

  private get items(): readonly string[] {
    return [...new Set(this.findings.map(({ item }) => item))]
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    const event = record.event as EtcdTransientEvent | ConfigFilesWritten
    if (event.kind === 'etcd.not-simulated')
      for (const { name, what = name } of event.settings) this.add({ item: name, what })
    if (event.kind !== 'config.files-written') return
    if (event.paths.includes('/etc/hosts')) this.add(HOSTS)
    this.examineUserData(event)
  }

  emit({ event, machine }: TraceRecord): void {
    if (event.kind === 'journal.line' && event.source === 'etcd2') this.add(ETCD2)
    if (event.kind !== 'etcd.configured' || isDiscoveryHost(machine ?? '')) return
    this.hasEtcd = true
    for (const omission of examineDataDir(event.dataDir)) this.add(omission)
  }

  repeat(): void {}

  fork(): NotSimulatedSettings {
    return new NotSimulatedSettings(this.scenario, this.findings, this.hasEtcd)
  }

  /** A finding without a line, such as a unit that earlier user-data has left, adds nothing to an equal one. */
  private add(finding: Finding): void {
    const { item, what, source } = finding
    const isKnown = this.findings.some(
      (other) =>
        other.item === item &&
        other.what === what &&
        (!source?.line || other.source?.file === source.file),
    )
    if (!isKnown) this.findings.push(finding)
  }

  private examineUserData(event: ConfigFilesWritten): void {
    const key = [event.userData, ...event.files.keys()].join()
    if (this.examined.has(key)) return
    this.examined.add(key)
    const source = this.scenario.machines
      .flatMap((machine) => [machine, ...(machine.datasources ?? [])])
      .find(({ userData }) => userData === event.userData)
    const file = source === undefined ? 'user-data of a step' : (source.userDataFile ?? 'user-data')
    for (const { line, ...omission } of findSkipped(event))
      this.add({ ...omission, source: { file, line } })
  }
}

/** Machines boot in an order that depends on the seed. A finding without a file comes last. */
function byFile({ source: a }: Finding, { source: b }: Finding): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined)
  return Number(a.file > b.file) - Number(a.file < b.file)
}

/** Describes the findings of one item, at the place of the first. */
function describe(findings: readonly Finding[]): string {
  const [{ source, fix } = { source: undefined, fix: undefined }] = findings
  const parts = [...new Set(findings.map(({ what }) => what))]
  if (fix === undefined)
    return `Real etcd may behave differently, because etcdsim does not simulate ${parts.join(' and ')}.`
  const place =
    source === undefined ? '' : `${source.file}${source.line ? `:${source.line}` : ''}: `
  const subject = parts.join(' and ').replace(/^th(e|at) /, capitalize)
  const files = new Set(findings.flatMap((one) => one.source?.file ?? []))
  const others = [...files].filter((file) => file !== source?.file)
  const also = others.length > 0 ? `, also in ${formatNameList(others)}` : ''
  return `${place}${subject} ${parts.length > 1 ? 'are' : 'is'} not simulated${also}. ${fix}.`
}

import { hostOf, portOf } from '../../../base/address.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { type MemberChange, toEtcdctlArgs } from '../../../etcd/client/member-change.ts'
import { v3Call } from '../../../etcd/client/v3-call.ts'
import { initialClusterFlag, staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import { findLeader } from '../../../sim/host/cluster-status.ts'
import type { RunningMember } from '../../../world/runtime/view.ts'
import { clientUrl } from '../cluster.ts'
import type { Scheduler } from '../runtime/scheduler.ts'

const RETRY_INTERVAL_US = seconds(2)
const REQUEST_TIMEOUT_US = seconds(1.5)
const MIN_MEMBERS_TO_REPLACE = 3

/** The operator's routine work on a cluster: compaction and membership changes. */
export class Maintenance {
  /** The machine whose member is being replaced. */
  replacing: string | undefined
  private readonly scheduler: Scheduler
  private requestCount = 0

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  /** Compacts the v3 store at the leader's revision. Does nothing without a leader or a v3 API. */
  compact(): void {
    const leader = this.findLeader()
    const revision = leader?.view.keys().v3?.revision
    if (leader === undefined || revision === undefined) return
    const endpoint = this.endpointOf(leader.machine)
    const call = {
      id: this.nextId(),
      from: leader.machine,
      to: { host: hostOf(endpoint), port: Number(portOf(endpoint)) },
    }
    this.scheduler.apply(
      v3Call({ ...call, method: 'etcdserverpb.KV/Compact', messages: [{ revision }] }),
    )
  }

  /**
   * Sends a membership change to the leader, from the leader's machine. Does nothing if there is no
   * leader.
   */
  changeMembership(change: MemberChange, timeoutUs: Micros): void {
    const leader = this.findLeader()
    if (leader === undefined) return
    const { etcdVersion } = this.scheduler.lagging.scenario
    const request = { id: this.nextId(), from: leader.machine }
    if (hasV3Api(etcdVersion)) {
      const args = toEtcdctlArgs(change)
      const endpoints = [this.endpointOf(leader.machine)]
      this.scheduler.apply({
        kind: 'etcdctl',
        ...request,
        args,
        input: '',
        endpoints,
        limitUs: timeoutUs,
      })
      return
    }
    // etcd 0.4 has no members API. Its admin API, on the peer port, can only remove a member.
    const { members, name } = leader.view
    const member = this.findListed(leader, change.member)
    const peerUrl = members.find((listed) => listed.name === name)?.peerUrl
    if (change.kind !== 'remove' || member === undefined || peerUrl === undefined) return
    const url = `${peerUrl}/v2/admin/machines/${member.name}`
    this.scheduler.apply({
      kind: 'request',
      ...request,
      method: 'DELETE',
      url,
      headers: [],
      body: '',
      redirects: 1,
      timeoutUs,
    })
  }

  /**
   * Replaces a member in the order that etcd documents, which keeps committed data on a quorum:
   * remove the member, erase its disk, add it, start it. Each step is retried until it has taken
   * effect. Returns a function that allows the add and the start to proceed, or undefined if the
   * member cannot be replaced.
   */
  replaceMember(machine: string): (() => void) | undefined {
    const leader = this.findLeader()
    const peerUrl = leader && this.findListed(leader, machine)?.peerUrl
    const isPossible =
      hasV3Api(this.scheduler.lagging.scenario.etcdVersion) &&
      (leader?.view.members.length ?? 0) >= MIN_MEMBERS_TO_REPLACE
    if (!isPossible || peerUrl === undefined || this.replacing !== undefined) return undefined
    this.replacing = machine
    let [isRemoved, mayReturn] = [false, false]
    const retry = (): void => this.scheduler.after(RETRY_INTERVAL_US, step)
    const step = (): void => {
      const current = this.findLeader()
      if (current === undefined) {
        retry()
        return
      }
      const isListed = this.findListed(current, machine) !== undefined
      if (!isRemoved && isListed) {
        this.changeMembership({ kind: 'remove', member: machine, hosts: [] }, REQUEST_TIMEOUT_US)
      } else if (!isRemoved) {
        isRemoved = true
        this.scheduler.apply({ kind: 'crash', machine, disk: 'wiped' })
      } else if (isListed) {
        this.startNewMember(machine, peerUrl, current)
        this.replacing = undefined
        return
      } else if (mayReturn) {
        this.changeMembership(
          { kind: 'add', member: machine, peerUrls: [peerUrl] },
          REQUEST_TIMEOUT_US,
        )
      }
      retry()
    }
    step()
    return () => {
      mayReturn = true
    }
  }

  private startNewMember(machine: string, peerUrl: string, { view }: RunningMember): void {
    const { scenario } = this.scheduler.lagging
    const url = clientUrl(scenario, machine)
    const listenClientUrl = `http://0.0.0.0:${portOf(url)}`
    const cluster = view.members.map((member) =>
      member.peerUrl === peerUrl ? { ...member, name: machine } : member,
    )
    const {
      env = {},
      files = {},
      args = [
        ...staticMemberFlags({ name: machine, peerUrl, clientUrl: url, listenClientUrl }),
        ...(capabilitiesOf(scenario.etcdVersion).hasV2Api ? ['--enable-v2=true'] : []),
      ],
    } = scenario.machines.find(({ name }) => name === machine)?.etcd ?? {}
    const join = [
      `--name=${machine}`,
      initialClusterFlag(cluster),
      '--initial-cluster-state=existing',
    ]
    // Wipe the machine again: another fault may have ended and booted it with its old
    // configuration.
    this.scheduler.apply({ kind: 'crash', machine, disk: 'wiped' })
    this.scheduler.apply({
      kind: 'boot',
      machine,
      change: { userData: '', etcd: { env, files, args: [...args, ...join] } },
    })
  }

  private findLeader(): RunningMember | undefined {
    return findLeader(this.scheduler.simulation.members())
  }

  private findListed({ view }: RunningMember, machine: string) {
    return view.members.find(({ peerUrl }) => peerUrl.includes(`//${this.addressOf(machine)}:`))
  }

  private addressOf(machine: string): string {
    return hostOf(clientUrl(this.scheduler.lagging.scenario, machine))
  }

  /** Returns the client URL that a machine's member advertises, or else the default URL. */
  private endpointOf(machine: string): string {
    const { simulation } = this.scheduler
    const member = simulation.members().find((running) => running.machine === machine)
    return (
      (member && this.findListed(member, machine)?.clientUrl) ||
      clientUrl(simulation.scenario, machine)
    )
  }

  private nextId(): string {
    this.requestCount += 1
    return `maintenance-${this.requestCount}`
  }
}

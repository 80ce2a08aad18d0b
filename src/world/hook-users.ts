// Which etcd processes consult each hook. A bug cannot act in a run without such a process. This is
// decided from the processes that have started, because user-data and later steps can change their
// versions and flags.

import { type EtcdVersion, hasV3Api } from '../base/version.ts'
import { profileOf } from '../etcd/server/profile.ts'
import type { EtcdConfigured } from '../etcd/shared/event.ts'
import type { DomainEvent } from '../sim/host/event.ts'
import { type InjectedBug, listReplacedHooks, type WorldHooks } from './bug-hooks.ts'
import type { Core } from './core.ts'
import { isDiscoveryHost } from './host-roles.ts'
import { isEtcd } from './processes/is-etcd.ts'
import type { TraceRecord } from './trace-record.ts'

/** Selects the etcd processes that call a hook, by version and configuration. */
interface HookUser {
  readonly description: string
  readonly matches: (etcdVersion: EtcdVersion, config: EtcdConfigured) => boolean
}

type HookName = {
  [C in keyof WorldHooks]: `${C}.${keyof WorldHooks[C] & string}`
}[keyof WorldHooks]

const ETCD_3: HookUser = { description: 'etcd 3.4 or later', matches: hasV3Api }

const ETCD_3_WITH_V2: HookUser = {
  description: 'etcd 3.4 or 3.5 with the v2 API',
  matches: (version, { traits }) => hasV3Api(version) && !traits.includes('v2-off'),
}

/** The processes that call each component's hooks, followed by the exceptions for single hooks. */
const USERS: Record<keyof WorldHooks, HookUser> & Partial<Record<HookName, HookUser>> = {
  goraft: { description: 'etcd 0.4', matches: (version) => !hasV3Api(version) },
  raft: ETCD_3,
  member: ETCD_3,
  limits: ETCD_3,
  expiry: {
    description: 'etcd with the v2 API',
    matches: (_, { traits }) => !traits.includes('v2-off'),
  },
  discovery: {
    description: 'etcd 3.4 or later with a discovery token',
    matches: (version, { discovery }) => hasV3Api(version) && discovery !== '',
  },
  'discovery.mayBootstrap': {
    description: 'etcd 0.4 with a discovery token or -peers',
    matches: (version, { discovery, cluster }) =>
      !hasV3Api(version) && (discovery !== '' || cluster !== ''),
  },
  'discovery.allowDuplicateId': {
    description: 'etcd 3.4 to 3.6 with v2 discovery',
    matches: (version, { discovery, traits }) =>
      hasV3Api(version) && discovery !== '' && !traits.includes('v3-discovery'),
  },
  'member.readsThroughLog': ETCD_3_WITH_V2,
  'member.v2WatchStartIndex': ETCD_3_WITH_V2,
  'raft.waitsForDisk': {
    description: 'etcd 3.6 or later',
    matches: (etcdVersion) =>
      hasV3Api(etcdVersion) && profileOf({ etcdVersion }).raft.holdsResponsesUntilDurable,
  },
  'raft.mayLeaveJoint': { description: 'joint consensus (unused by etcd)', matches: () => false },
  'limits.catchUpEntries': { description: 'any etcd', matches: () => true },
}

/** @param hook A name such as `raft.majority`. */
export const userOfHook = (hook: string): HookUser =>
  USERS[hook as HookName] ?? USERS[hook.split('.')[0] as keyof WorldHooks]

/** An enabled bug that no etcd of the cluster could consult. */
export interface UnusedBug {
  /** The name of the bug. */
  readonly name: string
  /** The reason and the fix, in full sentences. */
  readonly explanation: string
  /** True if the etcd behind the discovery service has the hook. */
  readonly actsInService: boolean
}

/** Records which kinds of etcd process a world has started, and so which hooks can have been called. */
export class HookUsers {
  private readonly cluster: Set<HookUser>
  private readonly service: Set<HookUser>

  constructor(from?: HookUsers) {
    this.cluster = new Set(from?.cluster)
    this.service = new Set(from?.service)
  }

  observe(core: Core, { event, machine: host }: TraceRecord<DomainEvent>): void {
    if (event.kind !== 'etcd.configured') return
    const started = isDiscoveryHost(host) ? this.service : this.cluster
    for (const { machine, program, etcdVersion } of core.processes.values()) {
      if (!isEtcd(program) || core.machine(machine).name !== host) continue
      for (const user of Object.values(USERS))
        if (user.matches(etcdVersion, event as EtcdConfigured)) started.add(user)
    }
  }

  /**
   * @param bugs The enabled bugs, in the order of their injection.
   * @param initialCount How many of them were enabled from the start. The others leave an earlier bug time to act.
   */
  findUnused(bugs: readonly InjectedBug[], initialCount: number): readonly UnusedBug[] {
    return bugs.flatMap((bug, index) => {
      const findLater = (hook: string) =>
        bugs.slice(index + 1, initialCount).findLast((one) => listReplacedHooks(one).includes(hook))
      const all = listReplacedHooks(bug)
      const hooks = all.filter((hook) => findLater(hook) === undefined)
      if (hooks.length === 0) {
        const reasons = all.map(
          (hook) => `${hook} is replaced by the bug "${findLater(hook)?.name}"`,
        )
        const explanation = `Its hook ${reasons.join(', and ')}. Inject them in separate tests.`
        return { name: bug.name, explanation, actsInService: false }
      }
      const users = hooks.map(userOfHook)
      if (users.some((user) => this.cluster.has(user))) return []
      const actsInService = users.some((user) => this.service.has(user))
      return { name: bug.name, explanation: explainNeeds(hooks), actsInService }
    })
  }
}

function explainNeeds(hooks: readonly string[]): string {
  const needs = hooks.map((hook) => `${hook} needs ${userOfHook(hook).description}`)
  return `Its hook ${needs.join(', and ')}. Change the cluster, or remove the bug.`
}

// Fixes as data, so that `harness/run/fixes` can verify them on a fork of the run.
//
// A `Fix` is either a list of timed actions (`FixStep`) or a list of configuration changes
// (`ConfigChange`) to reprovision machines with. This file has the types and the basic builders:
// stop or restart etcd, change the member list, replace the discovery token. The other files
// compose these into the recovery procedures that several rules share.

import { type Micros, seconds } from '../../../base/time.ts'
import type { MemberChange } from '../../../etcd/client/member-change.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { EtcdStart, MemberEntry, RunFacts, StartAction } from '../facts/facts.ts'
import {
  addressOf,
  findMachineByUrl,
  hostOf,
  membersOf,
  portOf,
  runningEtcdOn,
} from '../facts/members.ts'
import { computeQuorum } from '../facts/quorum.ts'

/** One action of a fix. `afterUs` is relative to the start of the fix. */
export interface FixStep {
  readonly afterUs: number
  readonly action: Action
}

export type Fix =
  /** Actions to apply to the cluster in its current state. */
  | {
      readonly kind: 'now'
      readonly steps: readonly FixStep[]
      /** How long recovery may take after the last step. Default: 60 s. */
      readonly timeoutUs?: Micros
    }
  /**
   * Actions that would have prevented the problem. Verification applies them one second before the
   * cause.
   */
  | { readonly kind: 'earlier'; readonly steps: readonly FixStep[] }
  /** Reprovisions machines with a changed configuration. */
  | { readonly kind: 'rebuild'; readonly changes: readonly ConfigChange[] }

/** A change to a scenario's configuration. */
export type ConfigChange =
  /**
   * Sets etcd flags in a machine's `start` actions from time `from` on, or in its user-data if it
   * has no such action.
   */
  | {
      readonly kind: 'flags'
      readonly machine: string
      readonly from: number
      readonly flags: EtcdFlags
    }
  /**
   * Replaces every occurrence of a string in a machine's user-data. Machine `*` means all machines.
   */
  | {
      readonly kind: 'user-data'
      readonly machine: string
      readonly find: string
      readonly put: string
    }
  /** Applies the validator's automatic fixes to a machine's user-data. */
  | { readonly kind: 'autofix'; readonly machine: string }
  /** Adds a discovery service to a scenario that has none. */
  | { readonly kind: 'service'; readonly url: string; readonly size: number }
  /** Changes the cluster size of every discovery token. */
  | { readonly kind: 'token-size'; readonly size: number }

/** Flag values by name, without leading dashes. Null removes a flag. */
export type EtcdFlags = Readonly<Record<string, string | null>>

/**
 * Returns a `start` action with changed flags. Also removes the matching environment variables,
 * because etcd 3.4 rejects a flag whose variable is set too.
 */
export function withFlags(step: StartAction, flags: EtcdFlags): StartAction {
  const env = { ...step.env }
  let args = [...step.args]
  for (const [flag, value] of Object.entries(flags)) {
    const index = args.findIndex((arg) => arg.replace(/^--?/, '').split('=')[0] === flag)
    const next = args[index + 1]
    const isPair = !args[index]?.includes('=') && next !== undefined && !next.startsWith('-')
    if (index >= 0) args = args.toSpliced(index, isPair ? 2 : 1)
    delete env[`ETCD_${flag.toUpperCase().replaceAll('-', '_')}`]
    if (value !== null) args.push(`--${flag}=${value}`)
  }
  return { ...step, env, args }
}

/** An unused discovery token: 32 hex digits, like those from discovery.etcd.io. */
export const FRESH_TOKEN = 'c0ffee00c0ffee00c0ffee00c0ffee00'

/** Returns the changes that replace these machines' discovery token. */
export const withToken = (
  { starts }: RunFacts,
  machines: readonly string[],
  token = FRESH_TOKEN,
): readonly ConfigChange[] =>
  machines.flatMap((machine): readonly ConfigChange[] => {
    const url = starts.find((start) => start.machine === machine)?.config.discovery ?? ''
    const old = /([^/]+)\/*$/.exec(url)?.[1]
    if (old === undefined || old === token) return []
    return [
      { kind: 'user-data', machine, find: old, put: token },
      { kind: 'flags', machine, from: 0, flags: { discovery: url.replace(old, token) } },
    ]
  })

/** Builds a fix that applies groups of actions two seconds apart. */
export const fixFromSequence = (
  groups: readonly (readonly Action[])[],
): Extract<Fix, { readonly kind: 'now' }> => ({
  kind: 'now',
  steps: groups.flatMap((some, position) =>
    some.map((action) => ({ afterUs: position * seconds(2), action })),
  ),
})

/** Stops etcd gracefully, with SIGTERM. */
export const stopEtcd = ({ machine, startAction }: EtcdStart): Action => ({
  kind: 'kill',
  machine,
  program: startAction?.program ?? 'etcd',
  signal: 'SIGTERM',
})

/**
 * Starts etcd as before, with `flags` overridden. If systemd started it and there are no overrides,
 * reboots the machine instead.
 */
export function startEtcdAgain(start: EtcdStart, flags: EtcdFlags = {}): Action {
  const { machine, startAction } = start
  if (startAction !== null) return withFlags(startAction, flags)
  return Object.keys(flags).length === 0
    ? { kind: 'reboot', machine }
    : withFlags(toStartAction(start), flags)
}

/** Builds a `start` action equivalent to the configuration that systemd started etcd with. */
function toStartAction({ machine, config }: EtcdStart): StartAction {
  const urls = (listenAddresses: readonly string[]): string =>
    listenAddresses.map((address) => `http://${address}`).join(',')
  const args = [
    `--name=${config.name}`,
    `--data-dir=${config.dataDir}`,
    `--listen-peer-urls=${urls(config.peerListen)}`,
    `--listen-client-urls=${urls(config.clientListen)}`,
    `--initial-advertise-peer-urls=${config.peerUrls.join(',')}`,
    `--advertise-client-urls=${config.clientUrls.join(',')}`,
    ...(config.discovery === '' && config.cluster !== ''
      ? [`--initial-cluster=${config.cluster}`]
      : []),
    ...(config.traits.includes('v2-off') ? [] : ['--enable-v2=true']),
  ]
  return { kind: 'start', machine, program: 'etcd', env: {}, args }
}

/**
 * Returns the advertised peer URL, with the host corrected if it does not belong to the machine.
 */
const peerUrlOf = (facts: RunFacts, { machine, config }: EtcdStart): string => {
  const [url = ''] = config.peerUrls
  const isOwn = findMachineByUrl(facts, url) === machine
  return isOwn ? url : `http://${addressOf(facts, machine)}:${portOf(url)}`
}

/**
 * Builds a fix that bootstraps these members again with one cluster token and one
 * `--initial-cluster`, which has each member's actual peer URL.
 */
export function bootstrapTogetherFix(
  facts: RunFacts,
  initialMembers: readonly EtcdStart[],
): { readonly list: string; readonly fix: Fix } {
  const pairs = new Map(
    initialMembers.flatMap(({ config }) =>
      config.cluster.split(',').map((pair): readonly [string, string] => {
        const [name = '', url = ''] = pair.split('=')
        return [name, url]
      }),
    ),
  )
  for (const start of initialMembers) pairs.set(start.config.name, peerUrlOf(facts, start))
  const list = [...pairs].map((pair) => pair.join('=')).join(',')
  const changes = initialMembers.map((start): ConfigChange => {
    const flags = {
      'initial-cluster-token': 'one',
      'initial-cluster': list,
      'initial-advertise-peer-urls': peerUrlOf(facts, start),
    }
    return { kind: 'flags', machine: start.machine, from: 0, flags }
  })
  return { list, fix: { kind: 'rebuild', changes } }
}

/**
 * Formats an `--initial-cluster` value, as `member add` prints it, from the member list plus the
 * given joining members.
 */
export function formatInitialCluster(
  facts: RunFacts,
  clusterId: string,
  ...more: readonly EtcdStart[]
): string {
  const own = more.flatMap(({ config }) => config.peerUrls)
  const pairs = membersOf(facts, clusterId)
    .filter(({ url }) => !own.includes(url))
    .map(({ id, url }) => {
      // Two machines share a member ID if one has a copy of the other's disk.
      const all = facts.starts.filter((start) => start.id === id)
      const owner =
        all.findLast(({ machine }) => machine === findMachineByUrl(facts, url)) ?? all.at(-1)
      return `${owner?.config.name ?? findMachineByUrl(facts, url) ?? id}=${url}`
    })
  return [...pairs, ...more.map(({ config }) => `${config.name}=${config.peerUrls[0]}`)].join(',')
}

/**
 * Builds an `etcdctl member` command for a running member, preferably not the one being changed.
 * Uses the v3 API because v2 may be disabled.
 */
export function memberCommand(facts: RunFacts, clusterId: string, change: MemberChange): Action {
  const members = membersOf(facts, clusterId)
  const isTarget = (start: EtcdStart | undefined): start is EtcdStart =>
    start !== undefined &&
    start.machine !== change.member &&
    runningEtcdOn(facts, start.machine) === start
  const running = members.map(({ id }) =>
    facts.starts.findLast((start) => start.id === id && start.exit === null),
  )
  const target = running.find(isTarget) ?? running.find((start) => start !== undefined)
  return {
    kind: 'etcdctl',
    id: `fix:${change.kind}-${change.member}`,
    from: target?.machine ?? facts.starts[0]?.machine ?? '',
    args: memberCommandArgs(members, change),
    input: '',
    endpoints: target?.config.clientUrls.slice(0, 1) ?? [],
    limitUs: null,
  }
}

function memberCommandArgs(
  members: readonly MemberEntry[],
  change: MemberChange,
): readonly string[] {
  const { kind, member } = change
  const urls =
    kind === 'add' || kind === 'update' ? [`--peer-urls=${change.peerUrls.join(',')}`] : []
  if (kind === 'add') return ['member', kind, member, ...urls]
  const listed = members.findLast(({ url }) => change.hosts.includes(hostOf(url)))
  return ['member', kind, listed?.id ?? member, ...urls]
}

/**
 * How a rejoining machine appears in the member list: with its old member ID, added again with a
 * new ID, or not at all.
 */
type MembershipState = 'old-id' | 're-added' | 'absent'

/**
 * Builds a fix that wipes a machine's disk, removes and re-adds its member as needed, and starts it
 * as a joining member.
 */
export function rejoinWithEmptyDisk(
  facts: RunFacts,
  clusterId: string,
  start: EtcdStart,
  membership: MembershipState,
  before: readonly EtcdStart[] = [],
): Extract<Fix, { readonly kind: 'now' }> {
  const { machine, config } = start
  const { peerUrls } = config
  const hosts = facts.addresses.get(machine) ?? []
  const isOff = facts.down.get(machine)?.how === 'off'
  // The strict reconfiguration check rejects `member add` while a member is down, so first remove
  // other members that lost their disk.
  const { present, missing, needed } = computeQuorum(facts, clusterId)
  const lost = missing.filter(
    (member) => member.reason === 'disk-lost' && member.machine !== machine,
  )
  const toRemove = present.length < needed || membership === 're-added' ? [] : lost
  const list = formatInitialCluster(facts, clusterId, ...before, start)
    .split(',')
    .filter((pair) => !toRemove.some(({ listed }) => pair.endsWith(`=${listed.url}`)))
  const flags = {
    'initial-cluster-state': 'existing',
    'initial-cluster': list.join(','),
    'force-new-cluster': null,
    discovery: null,
  }
  const remove = memberCommand(facts, clusterId, { kind: 'remove', member: machine, hosts })
  const add = memberCommand(facts, clusterId, { kind: 'add', member: machine, peerUrls })
  return fixFromSequence([
    ...(runningEtcdOn(facts, machine) === undefined ? [] : [[stopEtcd(start)]]),
    [{ kind: 'wipe', machine }, ...(isOff ? [{ kind: 'boot', machine } as const] : [])],
    ...(membership === 'old-id' ? [[remove]] : []),
    ...toRemove.map((member) => {
      const own = { member: member.machine ?? member.listed.id, hosts: [hostOf(member.listed.url)] }
      return [memberCommand(facts, clusterId, { kind: 'remove', ...own })]
    }),
    ...(membership === 're-added' ? [] : [[add]]),
    [startEtcdAgain(start, flags)],
  ])
}

/**
 * Returns flags that listen for clients on all interfaces and advertise the machine's private
 * address.
 */
export const clientFlags = (facts: RunFacts, machine: string, port = '2379'): EtcdFlags => ({
  'listen-client-urls': `http://0.0.0.0:${port}`,
  'advertise-client-urls': `http://${addressOf(facts, machine)}:${port}`,
})

export const userDataChange = (machine: string, find: string, put: string): ConfigChange => ({
  kind: 'user-data',
  machine,
  find,
  put,
})

export const rebuildWith = (...changes: readonly ConfigChange[]): Fix => ({
  kind: 'rebuild',
  changes,
})

/** Heals the network and opens every firewall. */
export const OPEN_FIREWALLS: Fix = fixFromSequence([
  [{ kind: 'heal' }, { kind: 'firewall', from: '*', to: '*', port: null, action: 'accept' }],
])

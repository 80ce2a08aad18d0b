import { schemeOf } from '../../../base/address.ts'
import { flagOfVariable } from '../../../base/text/flag-variable.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts, StartAction } from './facts.ts'
import { flagValue, parseInitialCluster } from './flags.ts'
import { findMachineByUrl, lastEtcdOn, membersOf, runningEtcdOn } from './members.ts'

/**
 * Returns the command that last started etcd on a machine. If a systemd unit started etcd, returns
 * an equivalent command, provided that etcd got as far as loading its configuration.
 */
export function launchOf(facts: RunFacts, machine: string): StartAction | undefined {
  const running = runningEtcdOn(facts, machine)
  const start = running ?? lastEtcdOn(facts, machine)
  const failure = facts.startupFailures.findLast((other) => other.machine === machine)
  const hasFailedLast = running === undefined && (failure?.seq ?? 0) > (start?.seq ?? 0)
  if (hasFailedLast && failure?.startAction != null) return failure.startAction
  if (start === undefined) return undefined
  if (start.startAction !== null) return start.startAction
  const { config, program } = start

  const urls = (addresses: readonly string[], advertised: readonly string[]): string =>
    addresses.map((address) => `${schemeOf(advertised[0] ?? '')}://${address}`).join(',')
  const args = [
    `--name=${config.name}`,
    `--data-dir=${config.dataDir}`,
    `--listen-peer-urls=${urls(config.peerListen, config.peerUrls)}`,
    `--listen-client-urls=${urls(config.clientListen, config.clientUrls)}`,
    `--initial-advertise-peer-urls=${config.peerUrls.join(',')}`,
    `--advertise-client-urls=${config.clientUrls.join(',')}`,
    ...discoveryArgs(config),
    ...(config.discovery === '' && config.cluster !== ''
      ? [`--initial-cluster=${config.cluster}`]
      : []),
    ...(config.traits.includes('v2-off') ? [] : ['--enable-v2=true']),
  ]
  const loaded = { kind: 'start', machine, program, env: {}, args } as const
  return hasV3Api(facts.etcdVersion) ? withWrittenSettings(facts, loaded) : loaded
}

/** `ETCD_NAME=value`, `--name=value` or `--name value`. */
const WRITTEN_SETTING = /(?:\b(ETCD_\w+)=|\s--([a-z][\w-]*)(?:=| +(?!-)))"?([^\s"'\\]+)/g

/**
 * Adds to a command the settings that are written in the machine's user-data but missing from the
 * `etcd.configured` event, such as the cluster token.
 */
function withWrittenSettings(facts: RunFacts, loaded: StartAction): StartAction {
  const { machine } = loaded
  const userData = facts.changedUserData.get(machine) ?? facts.userData.get(machine) ?? ''
  const settings = [...userData.replace(/^\s*#.*/gm, '').matchAll(WRITTEN_SETTING)]
  const written = settings.flatMap(([, variable = '', flag = flagOfVariable(variable), text]) =>
    facts.flags.includes(flag) && flagValue(loaded, flag) === undefined ? `--${flag}=${text}` : [],
  )
  return { ...loaded, args: [...loaded.args, ...written] }
}

function discoveryArgs({ discovery, traits }: EtcdStart['config']): readonly string[] {
  if (discovery === '') return []
  if (!traits.includes('v3-discovery')) return [`--discovery=${discovery}`]
  const slash = discovery.lastIndexOf('/')
  return [
    `--discovery-endpoints=${discovery.slice(0, slash)}`,
    `--discovery-token=${discovery.slice(slash + 1)}`,
  ]
}

/** Settings whose value identifies a cluster. */
const DISCOVERY_FLAGS = ['discovery', 'discovery-srv', 'discovery-token']

/**
 * Groups the machines by the cluster that they are meant to be in. Two machines belong together if
 * they were ever in one cluster, if one is in the other's member list or `--initial-cluster`, or if
 * they use the same discovery token or domain.
 */
export function findIntendedClusters(facts: RunFacts): readonly (readonly string[])[] {
  const attempted = new Set([
    ...[...facts.starts, ...facts.startupFailures].map(({ machine }) => machine),
    ...facts.expectsEtcd.keys(),
    ...facts.userDataFailures.keys(),
  ])
  const launches = [...attempted].flatMap((machine) => launchOf(facts, machine) ?? [])
  const shared = new Map<string, string[]>()
  const share = (key: string, machine: string | undefined): void => {
    if (machine !== undefined) shared.set(key, [...(shared.get(key) ?? []), machine])
  }
  for (const { clusterId, machine } of facts.starts) if (clusterId !== '') share(clusterId, machine)
  for (const clusterId of facts.memberLists.keys()) {
    for (const { url } of membersOf(facts, clusterId))
      share(clusterId, findMachineByUrl(facts, url))
  }
  for (const launch of launches) {
    const { machine } = launch
    for (const flag of DISCOVERY_FLAGS) {
      const value = flagValue(launch, flag)?.replace(/\/+$/, '') ?? ''
      if (value !== '') share(`${flag} ${value}`, machine)
    }
    const entries = parseInitialCluster(flagValue(launch, 'initial-cluster') ?? '')
    share(`list of ${machine}`, machine)
    for (const { name, url } of entries.length < 2 ? [] : entries) {
      const named = launches.find((other) => flagValue(other, 'name') === name)?.machine
      const owner = findMachineByUrl(facts, url)
      share(`list of ${machine}`, owner !== undefined && attempted.has(owner) ? owner : named)
    }
  }
  const links = [...[...attempted].map((machine) => [machine]), ...shared.values()]
  const groups = links.reduce<readonly ReadonlySet<string>[]>((known, link) => {
    const isLinked = (group: ReadonlySet<string>) => link.some((machine) => group.has(machine))
    const merged = new Set([...link, ...known.filter(isLinked).flatMap((group) => [...group])])
    return merged.size === 0 ? known : [...known.filter((group) => !isLinked(group)), merged]
  }, [])
  const order = [...new Set([...facts.addresses.keys(), ...attempted])]
  return order.flatMap((first) => {
    const group = groups.find((candidate) => candidate.has(first))
    const machines = order.filter((machine) => group?.has(machine))
    return machines[0] === first ? [machines] : []
  })
}

/** Returns the machines that are meant to be in one cluster with this one, including itself. */
export const intendedWith = (facts: RunFacts, machine: string): readonly string[] =>
  findIntendedClusters(facts).find((group) => group.includes(machine)) ?? [machine]

/**
 * Returns true if a scenario step stopped or paused etcd on a machine, and no later step started it
 * again.
 */
export function isStoppedOnPurpose(facts: RunFacts, machine: string): boolean {
  if (facts.down.has(machine)) return true
  const exit = lastEtcdOn(facts, machine)?.exit
  return (
    exit?.isExpected === true &&
    !facts.startupFailures.some((failure) => failure.machine === machine && failure.seq > exit.seq)
  )
}

/** Whether the member on a machine was removed, and nothing has tried to bring it back. */
export function isRetired(facts: RunFacts, machine: string): boolean {
  const start = lastEtcdOn(facts, machine)
  if (start === undefined) return false
  const removed = facts.memberLists.get(start.clusterId)?.get(start.id)?.removed
  const isAddedAgain = membersOf(facts, start.clusterId).some(
    ({ url }) => findMachineByUrl(facts, url) === machine,
  )
  return removed != null && !isAddedAgain && isStoppedOnPurpose(facts, machine)
}

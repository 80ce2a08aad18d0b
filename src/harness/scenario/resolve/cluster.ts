import { capabilitiesOf, type EtcdVersion, hasV3Api } from '../../../base/version.ts'
import { staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import {
  type ClusterShape,
  MAX_CLUSTER_SIZE,
  type MachineInput,
  type MachineShape,
  type ScenarioInput,
} from '../schema.ts'

interface ClusterMember {
  readonly name: string
  readonly ip: string
}

/** Expands `cluster` into machines that run etcd as a service. */
export function expandCluster(
  shape: ClusterShape | undefined,
  version: EtcdVersion,
): readonly MachineShape[] {
  if (shape === undefined) return []
  const { size, flags = [] } = typeof shape === 'number' ? { size: shape } : shape
  const members = Array.from({ length: size }, (_, index) => ({
    name: `m${index + 1}`,
    ip: `10.10.10.${index + 1}`,
  }))
  const joinsFirstMember = !hasV3Api(version)
  const listFlags = joinsFirstMember ? listJoinFlags : listStaticFlags
  return members.map((member, index) => ({
    name: member.name,
    'private-ipv4': member.ip,
    // etcd 0.4 machines boot one second apart, because the first member must be running before the
    // others join, and they join one at a time.
    'boot-at': `${joinsFirstMember ? index : 0}s`,
    etcd: { flags: [...listFlags(member, members, version), ...flags] },
  }))
}

/**
 * The inverse of `expandCluster`: replaces the leading machines with a `cluster` key if that key
 * would expand to exactly those machines.
 */
export function collapseCluster(
  machines: readonly MachineInput[],
  version: EtcdVersion,
): Pick<ScenarioInput, 'cluster' | 'machines'> {
  const ownFlagCount = expandCluster(1, version)[0]?.etcd?.flags?.length
  const flags = machines[0]?.etcd?.flags?.slice(ownFlagCount).map(String) ?? []
  for (let size = Math.min(machines.length, MAX_CLUSTER_SIZE); size >= 1; size -= 1) {
    const cluster = flags.length === 0 ? size : { size, flags }
    if (
      JSON.stringify(expandCluster(cluster, version)) === JSON.stringify(machines.slice(0, size))
    ) {
      return size === machines.length ? { cluster } : { cluster, machines: machines.slice(size) }
    }
  }
  return { machines: [...machines] }
}

/** The flags of a static bootstrap, in which every member lists all members. */
function listStaticFlags(
  member: ClusterMember,
  members: readonly ClusterMember[],
  version: EtcdVersion,
): readonly string[] {
  const { clientPort, peerPort } = capabilitiesOf(version)
  const withUrls = ({ name, ip }: ClusterMember) => ({
    name,
    peerUrl: `http://${ip}:${peerPort}`,
    clientUrl: `http://${ip}:${clientPort}`,
  })
  return staticMemberFlags(withUrls(member), members.map(withUrls))
}

/** The flags of etcd 0.4, where the first member starts a cluster and the others join it. */
function listJoinFlags(
  { name, ip }: ClusterMember,
  members: readonly ClusterMember[],
  version: EtcdVersion,
): readonly string[] {
  const { clientPort, peerPort } = capabilitiesOf(version)
  const earlier = members.slice(
    0,
    members.findIndex((member) => member.name === name),
  )
  const peers = earlier.map((member) => `${member.ip}:${peerPort}`)
  return [
    `-name=${name}`,
    '-data-dir=/var/lib/etcd',
    `-addr=${ip}:${clientPort}`,
    `-peer-addr=${ip}:${peerPort}`,
    ...(peers.length === 0 ? [] : [`-peers=${peers.join()}`]),
  ]
}

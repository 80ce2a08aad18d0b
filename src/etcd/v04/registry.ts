import { baseName } from '../v2store/path.ts'
import { childrenOf, lookUp } from '../v2store/read.ts'
import {
  type ClusterConfig,
  DEFAULT_CLUSTER_CONFIG,
  parseClusterConfig,
} from './apply/cluster-config.ts'
import { MACHINES_KEY, type Member, memberKey, parseMember } from './member.ts'
import type { Server } from './state.ts'

/** Key of the cluster's settings. Source: etcd v0.4.9, server/peer_server.go. */
export const CONFIG_KEY = '/_etcd/config'

/** Whether the key space names a member. */
export const isRegistered = (server: Server, name: string): boolean =>
  lookUp(server.store, memberKey(name))?.kind === 'file'

/**
 * Where a member is: as it was looked up first, whatever has become of its key since. Undefined when it
 * never had one.
 *
 * Source: etcd v0.4.9, server/registry.go, ClientURL and PeerURL.
 */
export function findMember(server: Server, name: string): Member | undefined {
  const known = server.members.get(name)
  if (known !== undefined) return known
  const node = lookUp(server.store, memberKey(name))
  if (node === undefined || node.kind !== 'file') return undefined
  const member = parseMember(name, node.value)
  server.members.set(name, member)
  return member
}

/** Forgets where a member is: the next look finds what its key says. */
export function forgetMember(server: Server, name: string): void {
  server.members.delete(name)
  const link = server.links.get(name)
  if (link !== undefined) link.endpoint = undefined
}

/** How many members there are. */
export function countMembers(server: Server): number {
  const node = lookUp(server.store, MACHINES_KEY)
  return node?.kind === 'directory' ? node.children.size : 0
}

/** Names of all members in byte order. */
export function memberNames(server: Server): readonly string[] {
  return childrenOf(server.store, MACHINES_KEY).map((node) => baseName(node.path))
}

/** All members by name in byte order. */
export function listMembers(server: Server): readonly Member[] {
  const members: Member[] = []
  for (const name of memberNames(server)) {
    const member = findMember(server, name)
    if (member !== undefined) members.push(member)
  }
  return members
}

/** The member of another name that holds a peer URL; undefined when none does. */
export function holderOf(server: Server, peerUrl: string, exceptName: string): Member | undefined {
  for (const name of memberNames(server)) {
    if (name === exceptName) continue
    const member = findMember(server, name)
    if (member?.peerUrl === peerUrl) return member
  }
  return undefined
}

/** The cluster's settings as this member knows them. */
export function clusterConfigOf(server: Server): ClusterConfig {
  const node = lookUp(server.store, CONFIG_KEY)
  if (node?.kind !== 'file') return DEFAULT_CLUSTER_CONFIG
  if (server.clusterConfig?.text !== node.value) {
    server.clusterConfig = { text: node.value, config: parseClusterConfig(node.value) }
  }
  return server.clusterConfig.config
}

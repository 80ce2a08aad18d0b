import { memoize, memoizeLast } from '../../base/memoize.ts'
import type { System } from '../../sim/host/system.ts'
import { identifyPeer } from '../shared/emit.ts'
import type { PeerIdentity, RegistryView } from '../shared/event.ts'
import { baseName } from '../v2store/path.ts'
import { listChildren, peekNode } from '../v2store/read.ts'
import {
  type ClusterConfig,
  DEFAULT_CLUSTER_CONFIG,
  parseClusterConfig,
} from './apply/cluster-config.ts'
import { MACHINES_KEY, type Member, memberKey, parseMember } from './member.ts'
import type { Server } from './state.ts'

/** The key that holds the cluster config. Source: etcd v0.4.9, server/peer_server.go. */
export const CLUSTER_CONFIG_KEY = '/_etcd/config'

/** Returns true if the store has a registry key for the member. */
export const isMemberRegistered = (server: Server, name: string): boolean =>
  peekNode(server.store, memberKey(name))?.kind === 'file'

/**
 * Returns a member's URLs, or undefined if it was never registered. As in upstream, the first
 * lookup is cached and survives later changes to the key.
 *
 * Source: etcd v0.4.9, server/registry.go, ClientURL and PeerURL.
 */
export function findMember(server: Server, name: string): Member | undefined {
  const cached = server.members.get(name)
  if (cached !== undefined) return cached
  const member = readMember(server, name)
  if (member !== undefined) server.members.set(name, member)
  return member
}

function readMember(server: Server, name: string): Member | undefined {
  const node = peekNode(server.store, memberKey(name))
  return node?.kind === 'file' ? parseMember(name, node.value) : undefined
}

/**
 * Returns the fields that identify a member in an event. Unlike `findMember`, it does not update
 * the member cache, because reporting must not affect behaviour. It falls back to that cache for a
 * removed member, which is no longer in the store.
 */
export function describePeer(server: Server, name: string, system: System): PeerIdentity {
  if (name === server.config.name)
    return { peerMachine: system.machine, peerName: name, peerId: name }
  const member = readMember(server, name) ?? server.members.get(name)
  return identifyPeer(system, { id: name, name, url: member?.peerUrl })
}

/** Describes the registry for the invariant checkers, without updating the member cache. */
export function describeRegistry(server: Server, member: string): RegistryView {
  const machines = peekNode(server.store, MACHINES_KEY)
  const config = peekNode(server.store, CLUSTER_CONFIG_KEY)
  return {
    member,
    isRegistered: isMemberRegistered(server, member),
    size: machines?.kind === 'directory' ? machines.children.size : 0,
    peerUrls: memberNames(server).flatMap(
      (name) => (server.members.get(name) ?? readMember(server, name))?.peerUrl ?? [],
    ),
    config: config?.kind === 'file' ? config.value : '',
  }
}

/** Drops a member's cached URLs, so that the next lookup reads the store. */
export function invalidateMember(server: Server, name: string): void {
  server.members.delete(name)
  const link = server.links.get(name)
  if (link !== undefined) link.endpoint = undefined
}

export function countMembers(server: Server): number {
  const node = peekNode(server.store, MACHINES_KEY)
  return node?.kind === 'directory' ? node.children.size : 0
}

/** Returns the member names in byte order. */
export function memberNames(server: Server): readonly string[] {
  return listChildren(server.store, MACHINES_KEY).map((node) => baseName(node.path))
}

/** Returns the members sorted by name in byte order. */
export function listMembers(server: Server): readonly Member[] {
  const members: Member[] = []
  for (const name of memberNames(server)) {
    const member = findMember(server, name)
    if (member !== undefined) members.push(member)
  }
  return members
}

/** Like `listMembers`, but does not fill the member cache, because observing must not change a run. */
export function peekMembers(server: Server): readonly Member[] {
  const members: Member[] = []
  for (const node of listChildren(server.store, MACHINES_KEY)) {
    const { name, parse } = parserOf(node.path)
    const member = server.members.get(name) ?? (node.kind === 'file' && parse(node.value))
    if (member) members.push(member)
  }
  return members
}

/** Memoized, because properties inspect a member after each of its inputs. */
const parserOf = memoize((path: string) => {
  const name = baseName(path)
  return { name, parse: memoizeLast((value: string) => parseMember(name, value)) }
})

/** Finds a member other than `exceptName` that uses a peer URL. */
export function findMemberByPeerUrl(
  server: Server,
  peerUrl: string,
  exceptName: string,
): Member | undefined {
  for (const name of memberNames(server)) {
    if (name === exceptName) continue
    const member = findMember(server, name)
    if (member?.peerUrl === peerUrl) return member
  }
  return undefined
}

/** Returns the cluster config from the local store, or the default if none is set. */
export function getClusterConfig(server: Server): ClusterConfig {
  const node = peekNode(server.store, CLUSTER_CONFIG_KEY)
  if (node?.kind !== 'file') return DEFAULT_CLUSTER_CONFIG
  if (server.clusterConfig?.text !== node.value) {
    server.clusterConfig = { text: node.value, config: parseClusterConfig(node.value) }
  }
  return server.clusterConfig.config
}

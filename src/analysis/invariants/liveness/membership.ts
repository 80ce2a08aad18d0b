// The progress of a machine into its cluster, and out of it.
//
// Source: etcd v3.5, "Discovery service protocol" and "Runtime reconfiguration"; etcd v0.4.9,
// server/standby_server.go, and server/peer_server.go, monitorActiveSize and monitorPeerActivity.

import { seconds } from '../../../base/time.ts'
import { disturbs } from '../../../world/actions/impact.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { LivenessInvariant, Obligation } from './obligation.ts'
import { findEntryOf, type Sample, type SteadyMember } from './sample.ts'

/** Returns what a member in discovery owes, or undefined while it has to wait for other machines. */
function findDueInDiscovery(sample: Sample, member: SteadyMember): string | undefined {
  const { config, isRegistered } = member
  const registry = sample.registry(config.discovery.split('/').findLast(Boolean) ?? '')
  if (registry === undefined) return undefined
  const waitsForPeers = sample.world.worldConfig.etcdVersion !== '0.4'
  const { tokenSizes } = sample.history
  const size = Math.max(Number(registry.size) || 0, tokenSizes.get(registry.token) ?? 0)
  tokenSizes.set(registry.token, size)
  if (!waitsForPeers || registry.entries.length >= size) return 'leave discovery'
  return isRegistered || config.bootstrapMode === 'proxy' ? undefined : 'register'
}

export const discoveryCompletes: LivenessInvariant = {
  name: 'discovery-completes',
  label: 'a machine stays in discovery',
  description:
    'A machine that can reach the discovery service keeps trying to register, and leaves discovery once its token is complete.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.steady.flatMap((member) => {
      const { view, config, startedAt, requestedAt } = member
      if (view.role !== 'discovering' || config.traits.includes('http-proxy')) return []
      const due = findDueInDiscovery(sample, member)
      const service = due && sample.findServer(member, config.discovery)
      if (!service || !isDiscoveryHost(service)) return []
      const token = due === 'register' ? '' : ', and its token is complete'
      // The service may refuse, so another attempt is progress. The delay between two attempts doubles.
      const extraUs = Math.max(sample.history.calmFrom, requestedAt) - startedAt
      return {
        member,
        key: requestedAt,
        due,
        because: `it reaches the discovery service${token}`,
        extraUs,
      }
    }),
}

/** A starting member asks the others one after another, and waits this long for each at most. */
const PEER_QUERY_US = seconds(10)

/**
 * Before 3.6, a joining member waits without a timeout for a peer that has accepted its request. Returns
 * true if a fault holds up that peer, or the one for which that peer is waiting in turn.
 */
function awaitsDisturbedPeer({ world, running }: Sample, joiner: string): boolean {
  const chain = new Set([joiner])
  for (const machine of chain) {
    const wait = running.find((one) => one.machine === machine)?.view.joinWait
    const peer = wait && world.network.exchanges.get(wait.request)?.target
    if (peer === undefined) break
    if (world.activeFaults.some(({ action }) => disturbs(action, machine, peer))) return true
    chain.add(peer)
  }
  return false
}

export const memberServes: LivenessInvariant = {
  name: 'member-serves',
  label: 'a member never serves clients',
  description:
    'A member that starts either exits or runs Raft until it is removed, and serves clients once it is connected to a leader with a majority.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.steady.flatMap((member): Obligation | [] => {
      const { machine, view, isServing } = member
      const { membership, network } = sample.world
      if (view.role === 'stopped' && !view.shutdown && !(machine in membership.current.removed))
        return { member, key: 'run', due: 'run Raft', because: 'the cluster has not removed it' }
      if (view.role === 'initialized' || view.role === 'joining') {
        if (awaitsDisturbedPeer(sample, machine)) return []
        const peers = network.hosts.length - sample.steady.length
        const because = 'no fault disturbs it'
        return { member, due: 'start Raft or exit', because, extraUs: peers * PEER_QUERY_US }
      }
      if (isServing || !sample.hasWorkingLeader(member)) return []
      const because = 'it is connected to a leader with a majority'
      return { member, key: 'serve', due: 'serve clients', because }
    }),
}

export const memberStops: LivenessInvariant = {
  name: 'member-stops',
  label: 'a member does not stop',
  description:
    'A removed member that is connected to the leader stops. It then exits, as after a signal, or on etcd 0.4 becomes a standby.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.steady.flatMap((member) => {
      const { machine, view } = member
      if (view.shutdown) return { member, due: 'exit', because: 'it has begun to shut down' }
      if (!(machine in sample.world.membership.current.removed)) return []
      if (view.role === 'stopped')
        return { member, due: 'become a standby', because: 'it has stopped after its removal' }
      const leader = sample.leaders.find(
        (one) =>
          sample.inRaft.includes(member) &&
          !findEntryOf(view, one.view) &&
          sample.isConnected(member, one) &&
          sample.asWorkingLeader(one),
      )
      if (leader === undefined) return []
      const because = `it was removed, and is connected to the leader ${leader.machine}`
      return { member, due: 'stop', because }
    }),
}

/** Returns the removal that a leader of etcd 0.4 owes, if any. */
function findDueRemoval({ world, history, now }: Sample, { view }: SteadyMember) {
  const { activeSize = Infinity, removeDelay = Infinity } = view.clusterConfig?.() ?? {}
  if (view.members.length > activeSize)
    return { due: 'remove a member', because: `the active size is ${activeSize}` }
  for (const entry of view.members) {
    const machine = world.membership.machineOf(entry) ?? ''
    // A new leader has not heard from any peer yet, and counts from its election.
    const silentSince = Math.max(history.machines.get(machine)?.offSince ?? now, history.electedAt)
    if (now - silentSince > seconds(removeDelay))
      return { due: `remove ${machine}`, because: `${machine} has been off for the remove delay` }
  }
  return undefined
}

function listDuePromotions(sample: Sample, leader: SteadyMember): readonly Obligation[] {
  const { view } = leader
  const leaderUrl = findEntryOf(view, view)?.peerUrl ?? ''
  const hasRoom = view.members.length < (view.clusterConfig?.().activeSize ?? 0)
  return sample.steady.flatMap((member) => {
    const { standby } = member.view
    if (standby === undefined || !hasRoom || !standby.peerUrls.includes(leaderUrl)) return []
    // A standby believes the first member that answers, even one that is cut off from the leader.
    const isMisled = standby.peerUrls.some((url) => {
      const peer = sample.running.find((one) => findEntryOf(one.view, one.view)?.peerUrl === url)
      return peer !== undefined && peer.view.leader !== view.name
    })
    if (isMisled || sample.findServer(member, leaderUrl) !== leader.machine) return []
    const because = `the cluster has a free place, and it reaches the leader ${leader.machine}`
    const extraUs = standby.syncIntervalUs
    return { member, key: view.members.length, due: 'become a member', because, extraUs }
  })
}

export const activeSizeRestored: LivenessInvariant = {
  name: 'active-size-restored',
  label: 'the active size is not restored',
  description:
    'A leader of etcd 0.4 removes dead and excess members, and a standby takes a free place.',
  notOn: { '3.x': 'no active size' },
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((member) => {
      if (member.view.clusterConfig === undefined) return []
      const removal = findDueRemoval(sample, member)
      const obligations = removal
        ? [{ member, key: member.view.members.length, ...removal }]
        : listDuePromotions(sample, member)
      return obligations.length > 0 && sample.asWorkingLeader(member) ? obligations : []
    }),
}

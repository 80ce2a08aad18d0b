// A machine that fails to join exits, and systemd starts it again. No single process is stuck then, so
// this invariant follows the machine from one attempt to the next. One failed attempt violates it, if
// the cluster has worked and has not changed from before its start.
//
// Source: etcd v0.4.9, server/peer_server.go, FindCluster; etcd v3.5.30, etcdserver/server.go, NewServer.

import { seconds } from '../../../base/time.ts'
import { type MemberView, NO_MEMBER } from '../../../sim/host/member-view.ts'
import type { MachineRecord } from './history.ts'
import type { LivenessInvariant, Obligation } from './obligation.ts'
import { findEntryOf, type Sample, type SteadyMember, type WorkingLeader } from './sample.ts'

/** The units of etcd restart it after 10 s. A machine that pauses for longer has stopped trying. */
const MAX_RESTART_US = seconds(15)

/** The time for a cluster to settle after an election or a change of members. */
const SETTLE_US = seconds(3)

const listPeerUrls = ({ members, detailsOf }: MemberView): readonly string[] =>
  members.flatMap((entry) => detailsOf?.(entry)?.peerUrls ?? entry.peerUrl)

/** Returns true if a leader's cluster has to take a machine that knows these peers. */
function mustAdmit(
  sample: Sample,
  { machine, view }: WorkingLeader,
  joiner: SteadyMember,
  urls: readonly string[],
): boolean {
  const { name, peerUrls, bootstrapMode } = joiner.config
  // On etcd 0.4 a peer redirects to the leader, which rejects only the address of another member.
  if (view.id === undefined)
    return (
      bootstrapMode === 'new' &&
      sample.findServer(joiner, findEntryOf(view, view)?.peerUrl ?? '') === machine &&
      view.members.every((entry) => entry.name === name || !peerUrls.includes(entry.peerUrl))
    )
  // The flags must match the member list of whichever peer answers first.
  const matches = (list: MemberView) =>
    listPeerUrls(list).toSorted().join() === urls.toSorted().join()
  const names = new Set(joiner.config.cluster.split(',').map((peer) => peer.split('=')[0]))
  return (
    bootstrapMode === 'existing' &&
    names.size === view.members.length &&
    sample.running.every((one) => one.view.members.length === 0 || matches(one.view))
  )
}

function findDueJoin(
  sample: Sample,
  machine: string,
  record: MachineRecord,
): Obligation | undefined {
  const { config, failedJoin, hasTlsFailure } = record
  if (failedJoin === undefined || hasTlsFailure || config.traits.includes('http-proxy'))
    return undefined
  const { at, lengthUs, urls } = failedJoin
  if (sample.now - at > MAX_RESTART_US + lengthUs) return undefined
  for (const leader of sample.leaders.flatMap((one) => sample.asWorkingLeader(one) ?? [])) {
    const { id, name, term } = leader.view
    const timeouts = {
      dialUs: id === undefined ? config.heartbeatUs : Infinity,
      electionUs: config.electionUs,
    }
    const view: MemberView = { ...NO_MEMBER, name: config.name, role: 'joining', timeouts }
    const member = { ...record, machine, program: 'etcd', view }
    const reached = urls.map((url) => sample.findServer(member, url))
    const peer = [leader, ...leader.peers].find(
      (one) => one.view.leader === name && reached.includes(one.machine),
    )
    if (peer === undefined || !mustAdmit(sample, leader, member, urls)) continue
    const because = `it reaches its listed peer ${peer.machine}, whose cluster works`
    const { calmFrom, electedAt, changedAt } = sample.history
    const { startedAt, hasExited } = record
    const settledAt = Math.max(calmFrom, Math.max(electedAt, changedAt) + SETTLE_US)
    const missed = hasExited &&
      settledAt < startedAt &&
      startedAt <= at && { missedSince: startedAt }
    // The bound must cover the rest of one attempt, and the whole of the next.
    return { member, key: term, due: 'join', because, extraUs: 2 * lengthUs, ...missed }
  }
  return undefined
}

export const machineJoins: LivenessInvariant = {
  name: 'machine-joins',
  label: 'a machine never joins',
  description:
    'A machine that can reach a listed peer of a working cluster for one whole attempt joins it or becomes its standby.',
  unit: 'waits',
  listObligations: (sample) =>
    [...sample.history.machines].flatMap(
      ([machine, record]) => findDueJoin(sample, machine, record) ?? [],
    ),
}

// Reads from a frame what the parts of a picture say about it.

import {
  describeStaleLog,
  hasPart,
  type LastEntry,
  listParts,
  type PicturePart,
  selectConfigLines,
} from '../../../../analysis/render/picture-parts.ts'
import { isTaught, listArrows } from '../../../../analysis/render/playback/arrows.ts'
import { listChangedOperations } from '../../../../analysis/render/playback/client-operations.ts'
import type { Frame } from '../../../../analysis/render/playback/frames.ts'
import { findIsolatedGroups } from '../../../../analysis/render/playback/partitions.ts'
import { chooseColumns, entryAt } from '../../../../analysis/render/playback/raft-logs.ts'
import { membersAt } from '../../../../analysis/render/playback/raft-state.ts'
import type { PlaybackStep } from '../../../../analysis/render/playback/steps.ts'
import { formatQuorumSize } from '../../../../base/majority.ts'
import { isDiscoveryHost } from '../../../../world/host-roles.ts'
import type { ObservedMember } from '../../../../world/raft-history.ts'
import type { PlaygroundRun } from '../../play.ts'
import { clustersAt, type FrameCluster, violationsAt } from '../../quorum.ts'
import { findBlockedLinks } from '../stage-parts.tsx'
import { chooseLeases } from './choose-leases.ts'
import { stackArrows } from './layout.ts'

export type Content = ReturnType<typeof readContent>
type Parts = readonly PicturePart[]

/** The number of entries of a log that a picture has. */
export const MAX_ENTRIES = 3

/** @param cursor The index of `frame`. */
export function readContent(run: PlaygroundRun, step: PlaybackStep, cursor: number, frame: Frame) {
  const { playback, documents } = run
  const machines = run.machines.map(({ name }) => name)
  const members = membersAt(playback.raft, frame)
  const before = playback.frames[step.first - 1]
  const memberLists = clustersAt(playback, frame)
  const clusters = memberLists.map(({ withLog }) => withLog)
  const show = withTermsOfRivals(step.show ?? [], clusters, playback.frames[step.last] ?? frame)
  const twoWay = frame.partitions.filter(({ isOneWay }) => !isOneWay)
  const cut = { ...frame, isolatedGroups: findIsolatedGroups(twoWay, frame.actors) }
  const blocked = findBlockedLinks(cut, machines).map(({ from, to }) => ({
    from,
    to,
    label: 'packets dropped',
    isLost: true,
  }))
  const arrows = stackArrows([...listArrows(playback, step, cursor), ...blocked], machines)
  const refusal = arrows.find(({ isRefusal }) => isRefusal)
  const [voter, candidate] = [refusal?.from, refusal?.to].map((name) =>
    findLastEntry(members.get(name ?? '')),
  )
  const userData = documents.find((one) => one.machines.length > 0)
  const requests = hasPart(show, 'requests')
    ? listChangedOperations(playback.raft?.operations ?? [], before?.seq ?? 0, frame.seq)
    : []
  // A key that has been deleted or has expired stays in the picture, as "not set".
  const isWritten = (key: string) =>
    Object.values(playback.raft?.members ?? {}).some((states) =>
      states.some(({ t, values }) => t <= frame.t && Object.hasOwn(values, key)),
    )
  return {
    show,
    frame,
    cut,
    before,
    machines,
    members,
    clusters,
    arrows,
    banner: findBanner(run, show, frame, requests.length > 0),
    config: { lines: selectConfigLines(show, userData?.text ?? ''), users: userData?.machines },
    requests,
    // A failed request explains what follows it, so it stays while the service is out.
    message:
      frame.service === 'up'
        ? frame.message
        : (playback.frames
            .slice(step.first, cursor + 1)
            .findLast(({ message }) => message?.isLost && isDiscoveryHost(message.to))?.message ??
          frame.message),
    leases: new Map(
      [...(hasPart(show, 'ttls') ? members : [])].map(([name, now]) => [
        name,
        chooseLeases(playback.raft?.members[name] ?? [], now, before?.t ?? frame.t, [
          ...members.values(),
        ]),
      ]),
    ),
    key: listParts(show, 'value').find(({ value }) => isWritten(value))?.value,
    logs: (hasPart(show, 'logs') ? clusters : []).map((cluster) => {
      const peers = cluster.flatMap((name) => members.get(name) ?? [])
      return { cluster, peers, columns: listColumns(peers) }
    }),
    comparison: refusal && {
      ...refusal,
      text: voter && candidate && describeStaleLog(candidate, voter),
    },
    outlines: listOutlines(show, memberLists),
  }
}

/** Adds the terms if a cluster has several leaders, because only they tell which one is outdated. */
function withTermsOfRivals(
  show: Parts,
  clusters: readonly (readonly string[])[],
  { actors }: Frame,
): Parts {
  const isLeader = (name: string) => actors[name]?.state === 'leader'
  return clusters.some((cluster) => cluster.filter(isLeader).length > 1) ? [...show, 'terms'] : show
}

export function findLastEntry(member: ObservedMember | undefined): LastEntry | undefined {
  const { term } = entryAt(member, member?.lastIndex ?? 0) ?? {}
  return member && term !== undefined ? { term, index: member.lastIndex } : undefined
}

/** The reminder of an injected bug leaves its room to a request. */
function findBanner({ playback }: PlaygroundRun, show: Parts, frame: Frame, hasRequest: boolean) {
  const { seq } = frame
  const named = listParts(show, 'violation').map(({ violation }) => violation)
  const violation = violationsAt(playback, frame).find((one) => named.includes(one.invariant))
  const bug = playback.bugs.findLast((one) => one.seq <= seq && hasPart(show, 'bug') && !hasRequest)
  if (violation !== undefined) return { look: 'violation', text: violation.short }
  return bug && { look: 'bug', text: `injected bug: ${bug.name}` }
}

/** Leaves out the entries that are not taught, and the bootstrap of a long log. */
function listColumns(members: readonly ObservedMember[]) {
  const [bootstrap, ...others] = chooseColumns(members, Infinity).filter(
    ({ first }) => first === 1 || members.some((member) => isTaught(entryAt(member, first) ?? {})),
  )
  return others.length > 1 || !bootstrap ? others.slice(-MAX_ENTRIES) : [bootstrap, ...others]
}

interface Outline {
  readonly machines: readonly string[]
  readonly label: string
  /** The label of its further boxes, if its machines do not all stand side by side. */
  readonly name?: string
  /** Outlines of different layers may overlap. */
  readonly layer: number
  readonly look: 'cluster' | 'split' | 'majority'
}

function listOutlines(show: Parts, clusters: readonly FrameCluster[]): readonly Outline[] {
  const look = clusters.length > 1 ? 'split' : 'cluster'
  const ofClusters = clusters.flatMap(
    ({ members: machines, voterCount }, position): Outline | [] => {
      const name = clusters.length > 1 ? `cluster ${position + 1}` : 'cluster'
      if (!hasPart(show, 'members', 'clusters')) return []
      const label = hasPart(show, 'members')
        ? `${name}: needs ${formatQuorumSize(voterCount)}`
        : name
      return { machines, label, name, layer: 0, look }
    },
  )
  const majorities = listParts(show, 'majority').map(
    ({ majority: machines, label }, layer): Outline => ({
      machines,
      label,
      layer,
      look: 'majority',
    }),
  )
  return [...ofClusters, ...majorities]
}

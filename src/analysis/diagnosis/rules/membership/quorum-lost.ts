import { formatNameList } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import type { Action } from '../../../../world/runtime/action.ts'
import type { RunFacts, Start } from '../../facts/facts.ts'
import { etcdMachines, hasFormed, hostOf, membersOf, runningOn } from '../../facts/members.ts'
import { type Missing, type Quorum, quorumOf } from '../../facts/quorum.ts'
import { isFound } from '../../facts/reachability.ts'
import { inTurn, rejoinEmpty, startAgain, withToken } from '../../fixes/fix.ts'
import { beginWithOne } from '../../fixes/sequential-join.ts'
import { startNewcomer } from '../../fixes/start-added-member.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { uncapitalize } from '../../text.ts'
import { bringBack, formatMissing, isIdle } from './missing-members.ts'

/** Fewer members are there than have to agree. */
export const quorumLost: DiagnosisRule = {
  names: ['quorum-lost'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'no-quorum') return []
      const { clusterId, at, seq } = symptom
      const quorum = quorumOf(facts, clusterId)
      const gone = quorum.missing.map(({ machine = '' }) => machine)
      return [
        {
          name: 'quorum-lost',
          machine: gone.find((name) => name !== '') ?? symptom.machine,
          at,
          seq,
          sentence: `${formatPresent(quorum)}: ${formatMissing(facts, quorum)}.`,
          ...remedyOf(facts, clusterId, quorum),
          remedyParams: [quorum.present.length, quorum.missing.map(({ why }) => why)],
          explains: symptoms.filter(
            (one) =>
              one === symptom ||
              (one.kind === 'waits' && one.start.clusterId === clusterId) ||
              (one.kind !== 'no-quorum' && gone.includes(one.machine) && one.at >= at),
          ),
        },
      ]
    }),
}

function formatPresent({ needed, members, present }: Quorum): string {
  const here = formatNameList(present.map(({ machine }) => machine))
  const who =
    present.length === 0 ? 'nobody is' : `only ${here} ${present.length === 1 ? 'is' : 'are'}`
  return `${needed} of ${members.length} members have to agree, and ${who} there`
}

type Remedy = Pick<Finding, 'remedy' | 'mentionsBackup' | 'fixes'>

function remedyOf(facts: RunFacts, clusterId: string, { present, missing, needed }: Quorum): Remedy {
  const [survivor] = present
  const lost = missing.filter(({ why }) => why === 'disk-lost')
  // Who still has a disk brings the majority back without anything being given up.
  const isBeyondReturn = present.length + missing.length - lost.length < needed
  const [first] = lost
  if (first !== undefined && isBeyondReturn && survivor !== undefined) {
    return facts.edition === '0.4'
      ? lostForGood(facts, survivor, first)
      : beginWithOne(facts, survivor, [...present.slice(1), ...lastOf(facts, lost)])
  }
  const back = missing.filter(({ why }) => isOneOf(why, 'off', 'stopped', 'paused', 'partitioned'))
  const isEnough = present.length + back.length >= needed
  if (back.length > 0 && isEnough) return returning(facts, back)
  const moved = missing.filter(({ why }) => why === 'moved')
  if (moved.length > 0 && survivor !== undefined) {
    const { remedy, fixes } = beginWithOne(facts, survivor, lastOf(facts, moved))
    if (!hasFormed(facts, clusterId)) return { remedy, fixes }
    const old = 'Give the machines back the addresses that the list has. Where that cannot be:'
    return { remedy: `${old} ${uncapitalize(remedy)}`, fixes }
  }
  const unbegun = missing.filter(({ why }) => why === 'not-begun')
  if (unbegun.length > 0 && survivor !== undefined) return startFounders(survivor, unbegun)
  const absent = missing.filter(({ why }) => why === 'never-started')
  if (absent.length > 0 && survivor !== undefined && facts.edition === '3.4') {
    return awaited(facts, clusterId, [survivor, ...present.slice(1)], absent)
  }
  if (back.length === 0) {
    const remedy = 'Begin again with a new cluster, and write the keys back from a backup.'
    return { remedy, fixes: [] }
  }
  return returning(facts, back)
}

function returning(facts: RunFacts, back: readonly Missing[]): Remedy {
  const names = formatNameList(back.map(({ machine = '' }) => machine))
  const moves = back.flatMap((one) => bringBack(facts, one))
  const areIdle = back.every(({ machine, why }) => {
    return (why === 'off' || why === 'stopped') && isIdle(facts, machine)
  })
  const how = areIdle ? `Start the etcd of ${names} again` : `Bring ${names} back`
  return {
    remedy: `${how}: whoever has its disk still takes its old place by itself.`,
    fixes: [inTurn([[{ kind: 'heal' }, ...moves]])],
  }
}

/** The last etcds of those who are missing, as far as their machines run. */
const lastOf = ({ starts, down }: RunFacts, missing: readonly Missing[]): readonly Start[] =>
  missing.flatMap(({ machine = '' }) => {
    const last = starts.findLast((start) => start.machine === machine)
    return last === undefined || down.has(machine) ? [] : [last]
  })

/** Somebody was added and has not come, or not as a member of this cluster. */
function awaited(
  facts: RunFacts,
  clusterId: string,
  [survivor, ...others]: readonly [Start, ...(readonly Start[])],
  absent: readonly Missing[],
): Remedy {
  const own = membersOf(facts, clusterId).find(({ id }) => id === survivor.id)
  if (own !== undefined && !isFound(facts, own, survivor)) {
    const { remedy, fixes } = beginWithOne(facts, survivor, lastOf(facts, absent))
    const why = `Nobody else can call ${survivor.machine} at ${own.url}: give it an address that leads to it before another one is added.`
    return { remedy: `${why} Now ${uncapitalize(remedy)}`, fixes }
  }
  const stranger = absent
    .map((one) => runningOn(facts, one.machine ?? ''))
    .find((start) => start !== undefined && start.clusterId !== clusterId)
  if (stranger !== undefined) {
    const { machine, config } = stranger
    return {
      remedy: `Stop ${machine}, empty its data directory (${config.dataDir}), and start it with --initial-cluster-state=existing and the list that "member add" printed.`,
      fixes: [rejoinEmpty(facts, clusterId, stranger, 'anew')],
    }
  }
  const [{ listed, machine } = {}] = absent.filter((one) => one.machine !== undefined)
  return listed !== undefined && machine !== undefined
    ? startNewcomer(facts, clusterId, survivor, { url: listed.url, machine })
    : beginWithOne(facts, survivor, others)
}

/** Those who founded a cluster together wait for a majority of them. */
function startFounders(founder: Start, unbegun: readonly Missing[]): Remedy {
  const { cluster } = founder.config
  const names = formatNameList(unbegun.map(({ machine, listed }) => machine ?? hostOf(listed.url)))
  const steps = unbegun.flatMap(({ machine, listed: { url } }): readonly Action[] => {
    const name = cluster
      .split(',')
      .find((pair) => pair.endsWith(`=${url}`))
      ?.split('=')[0]
    const clients = `http://${hostOf(url)}:2379`
    const flags = {
      ...(name === undefined ? {} : { name, 'data-dir': `${name}.etcd` }),
      'initial-cluster': cluster,
      'listen-peer-urls': url,
      'initial-advertise-peer-urls': url,
      'listen-client-urls': clients,
      'advertise-client-urls': clients,
    }
    const step = startAgain(founder, flags)
    return step.kind === 'start' && machine !== undefined ? [{ ...step, machine }] : []
  })
  return {
    remedy: `Start the etcd of ${names}, too, with the same --initial-cluster as that of ${founder.machine}.`,
    fixes: [inTurn([steps])],
  }
}

/** 0.4 has no way back: what is not on the list when the disk goes is there for ever. */
const lostForGood = (facts: RunFacts, survivor: Start, { listed: { id } }: Missing): Remedy => ({
  mentionsBackup: true,
  remedy: `Take a machine off the list before its disk goes. Now copy the keys from ${survivor.machine}, and begin again with a new token and at least three machines.`,
  fixes: [
    { ...inTurn([[takingOff(survivor, id)]]), kind: 'earlier' },
    {
      kind: 'rebuild',
      changes: withToken(facts, etcdMachines(facts)),
    },
  ],
})

/** 0.4: the peer port of a member takes another one off the list. */
const takingOff = ({ machine, config }: Start, id: string): Action => ({
  kind: 'request',
  id: `cure:remove-${id}`,
  via: machine,
  method: 'DELETE',
  url: `${config.peerUrls[0]}/v2/admin/machines/${id}`,
  headers: [],
  body: '',
  redirects: 1,
  timeoutUs: seconds(5),
})

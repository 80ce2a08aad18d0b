import { sayNames } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { Intervention } from '../../world/runtime/action.ts'
import type { Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import { inTurn, joinAfresh, startAgain, withToken } from './fix.ts'
import { beginWithOne } from './joining/sequential-join.ts'
import { startNewcomer } from './joining/start-added-member.ts'
import { hasFormed, hostOf, lastOn, membersOf, runningOn } from './members.ts'
import { type Missing, type Quorum, quorumOf } from './quorum.ts'
import { isFound } from './reachability.ts'
import { endings, on, type Symptom, sayAt } from './symptom.ts'

/** Fewer members are there than have to agree. */
export const quorumLost: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'no-quorum') return []
    const { lineage, at, seq } = symptom
    const quorum = quorumOf(situation, lineage)
    const gone = quorum.missing.map(({ machine = '' }) => machine)
    return [
      {
        name: 'quorum-lost',
        machine: gone.find((name) => name !== '') ?? symptom.machine,
        at,
        seq,
        sentence: `${sayPresent(quorum)}: ${sayMissing(situation, quorum)}.`,
        ...remedyOf(situation, lineage, quorum),
        explains: symptoms.filter(
          (one) =>
            one === symptom ||
            (one.kind === 'waits' && one.start.lineage === lineage) ||
            (one.kind !== 'no-quorum' && gone.includes(one.machine) && one.at >= at),
        ),
      },
    ]
  })

function sayPresent({ needed, members, present }: Quorum): string {
  const here = sayNames(present.map(({ machine }) => machine))
  const who =
    present.length === 0 ? 'nobody is' : `only ${here} ${present.length === 1 ? 'is' : 'are'}`
  return `${needed} of ${members.length} members have to agree, and ${who} there`
}

/** Somebody asks a member that is gone, while the others go on. */
export const memberGone: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'unanswered') return []
    const { machine, missing } = symptom
    const { at, seq, why } = missing
    const start = lastOn(situation, machine)
    if (why === 'removed' && start !== undefined) return [removedAsked(situation, symptom, start)]
    const moves = [{ kind: 'heal' } as const, ...bringBack(situation, missing)]
    return [
      {
        name: why === 'cut-off' ? 'cut-off' : 'member-gone',
        machine,
        at,
        seq,
        sentence: `${sayMissing(situation, { missing: [missing] })}. The others go on without it.`,
        remedy: `Ask another member meanwhile, and bring ${machine} back: with its disk it takes its old place by itself.`,
        explains: [symptom],
        cures: [inTurn([moves])],
      },
    ]
  })

/** Somebody asks a machine whose member was taken off the list. */
function removedAsked(
  situation: Situation,
  symptom: Extract<Symptom, { readonly kind: 'unanswered' }>,
  start: Start,
): Finding {
  const { machine, missing } = symptom
  const { at, seq } = missing
  return {
    name: 'member-gone',
    machine,
    at,
    seq,
    sentence: `${sayMissing(situation, { missing: [missing] })}. The others go on without it.`,
    remedy: `Ask one of the others. To have ${machine} back, "member add" it, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing.`,
    explains: [symptom],
    cures: [joinAfresh(situation, start.lineage, start, 'not-at-all')],
  }
}

/** Who is missing, and why: those who went alike in one breath. */
function sayMissing(situation: Situation, { missing }: Pick<Quorum, 'missing'>): string {
  const groups = new Map<string, string[]>()
  for (const one of missing) {
    const why = whyMissing(situation, one)
    groups.set(why, [...(groups.get(why) ?? []), one.machine ?? hostOf(one.listed.url)])
  }
  return [...groups]
    .map(([why, machines]) => {
      const one = why
        .replace('HAS', 'has')
        .replace('WAS', 'was')
        .replace('ITSELF', 'itself')
        .replace('ITS', 'its')
      const many = why
        .replace('HAS', 'have')
        .replace('WAS', 'were')
        .replace('ITSELF', 'themselves')
        .replace('ITS disk', 'their disks')
        .replace('a stranger', 'strangers')
      return `${sayNames(machines)} ${machines.length === 1 ? one : many}`
    })
    .join('; ')
}

function whyMissing(situation: Situation, { machine, listed, why, at }: Missing): string {
  const { starts } = situation
  const start = starts.findLast((one) => one.machine === machine && one.id === listed.id)
  const since = sayAt(at)
  switch (why) {
    case 'not-begun':
      return 'HAS never been started'
    case 'never-started':
      if (runningOn(situation, machine ?? '') !== undefined) {
        return `WAS added at ${since}, and the etcd there belongs to another cluster by its data`
      }
      return `WAS added at ${since}, and nobody has answered at ${listed.url} yet`
    case 'disk-lost':
      return `lost ITS disk at ${since} and HAS been a stranger since`
    case 'cut-off':
      return `HAS been cut off since ${since}`
    case 'moved':
      return `HAS been at another address than the list says since ${since}`
    case 'paused':
      return `HAS been frozen since ${since}`
    case 'removed':
      return `WAS taken off the list at ${since}, so that no etcd runs there any more`
    case 'stopped':
      return start?.end?.isMeant === false && start.words !== ''
        ? `ended by ITSELF at ${since} ("${start.words}")`
        : sayDown(situation, machine, since)
    case 'off':
      return sayDown(situation, machine, since)
  }
}

const sayDown = (situation: Situation, machine: string | undefined, since: string): string =>
  isIdle(situation, machine) ? `HAS run no etcd since ${since}` : `HAS been down since ${since}`

/** Whether a machine is on, but nothing has started its etcd again. */
const isIdle = (situation: Situation, machine = ''): boolean =>
  !situation.down.has(machine) && runningOn(situation, machine) === undefined

type Remedy = Pick<Finding, 'remedy' | 'cures'>

function remedyOf(
  situation: Situation,
  lineage: string,
  { present, missing, needed }: Quorum,
): Remedy {
  const [survivor] = present
  const lost = missing.filter(({ why }) => why === 'disk-lost')
  // Who still has a disk brings the majority back without anything being given up.
  const isBeyondReturn = present.length + missing.length - lost.length < needed
  const [first] = lost
  if (first !== undefined && isBeyondReturn && survivor !== undefined) {
    return situation.edition === '0.4'
      ? lostForGood(situation, survivor, first)
      : beginWithOne(situation, survivor, [...present.slice(1), ...lastOf(situation, lost)])
  }
  const back = missing.filter(({ why }) => /^(?:off|stopped|paused|cut-off)$/.test(why))
  const isEnough = present.length + back.length >= needed
  if (back.length > 0 && isEnough) return returning(situation, back)
  const moved = missing.filter(({ why }) => why === 'moved')
  if (moved.length > 0 && survivor !== undefined) {
    const { remedy, cures } = beginWithOne(situation, survivor, lastOf(situation, moved))
    if (!hasFormed(situation, lineage)) return { remedy, cures }
    const old = 'Give the machines back the addresses that the list has. Where that cannot be:'
    return { remedy: `${old} ${remedy.replace(/^S/, 's')}`, cures }
  }
  const unbegun = missing.filter(({ why }) => why === 'not-begun')
  if (unbegun.length > 0 && survivor !== undefined) return startFounders(survivor, unbegun)
  const absent = missing.filter(({ why }) => why === 'never-started')
  if (absent.length > 0 && survivor !== undefined && situation.edition === '3.4') {
    return awaited(situation, lineage, [survivor, ...present.slice(1)], absent)
  }
  if (back.length === 0) {
    const remedy = 'Begin again with a new cluster, and write the keys back from a backup.'
    return { remedy, cures: [] }
  }
  return returning(situation, back)
}

function returning(situation: Situation, back: readonly Missing[]): Remedy {
  const names = sayNames(back.map(({ machine = '' }) => machine))
  const moves = back.flatMap((one) => bringBack(situation, one))
  const areIdle = back.every(({ machine, why }) => {
    return (why === 'off' || why === 'stopped') && isIdle(situation, machine)
  })
  const how = areIdle ? `Start the etcd of ${names} again` : `Bring ${names} back`
  return {
    remedy: `${how}: whoever has its disk still takes its old place by itself.`,
    cures: [inTurn([[{ kind: 'heal' }, ...moves]])],
  }
}

/** The last etcds of those who are missing, as far as their machines run. */
const lastOf = ({ starts, down }: Situation, missing: readonly Missing[]): readonly Start[] =>
  missing.flatMap(({ machine = '' }) => {
    const last = starts.findLast((start) => start.machine === machine)
    return last === undefined || down.has(machine) ? [] : [last]
  })

/** Somebody was added and has not come, or not as a member of this cluster. */
function awaited(
  situation: Situation,
  lineage: string,
  [survivor, ...others]: readonly [Start, ...(readonly Start[])],
  absent: readonly Missing[],
): Remedy {
  const own = membersOf(situation, lineage).find(({ id }) => id === survivor.id)
  if (own !== undefined && !isFound(situation, own, survivor)) {
    const { remedy, cures } = beginWithOne(situation, survivor, lastOf(situation, absent))
    const why = `Nobody else can call ${survivor.machine} at ${own.url}: give it an address that leads to it before another one is added.`
    return { remedy: `${why} Now ${remedy.replace(/^S/, 's')}`, cures }
  }
  const stranger = absent
    .map((one) => runningOn(situation, one.machine ?? ''))
    .find((start) => start !== undefined && start.lineage !== lineage)
  if (stranger !== undefined) {
    const { machine, config } = stranger
    return {
      remedy: `Stop ${machine}, empty its data directory (${config.dataDir}), and start it with --initial-cluster-state=existing and the list that "member add" printed.`,
      cures: [joinAfresh(situation, lineage, stranger, 'anew')],
    }
  }
  const [{ listed, machine } = {}] = absent.filter((one) => one.machine !== undefined)
  return listed !== undefined && machine !== undefined
    ? startNewcomer(situation, lineage, survivor, { url: listed.url, machine })
    : beginWithOne(situation, survivor, others)
}

/** Those who founded a cluster together wait for a majority of them. */
function startFounders(founder: Start, unbegun: readonly Missing[]): Remedy {
  const { cluster } = founder.config
  const names = sayNames(unbegun.map(({ machine, listed }) => machine ?? hostOf(listed.url)))
  const steps = unbegun.flatMap(({ machine, listed: { url } }): readonly Intervention[] => {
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
    cures: [inTurn([steps])],
  }
}

/** 0.4 has no way back: what is not on the list when the disk goes is there for ever. */
const lostForGood = (
  situation: Situation,
  survivor: Start,
  { listed: { id } }: Missing,
): Remedy => ({
  remedy: `Take a machine off the list before its disk goes. Now copy the keys from ${survivor.machine}, and begin again with a new token and at least three machines.`,
  cures: [
    { ...inTurn([[takingOff(survivor, id)]]), kind: 'earlier' },
    {
      kind: 'anew',
      changes: withToken(situation, [...new Set(situation.starts.map((one) => one.machine))]),
    },
  ],
})

/** 0.4: the peer port of a member takes another one off the list. */
const takingOff = ({ machine, config }: Start, id: string): Intervention => ({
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

function bringBack({ starts }: Situation, { machine = '', why }: Missing): readonly Intervention[] {
  const last = starts.findLast((start) => start.machine === machine)
  if (why === 'paused') return [{ kind: 'resume', machine }]
  if (why === 'cut-off') return []
  const boot = { kind: 'boot', machine } as const
  return last?.byHand == null ? [boot] : [boot, startAgain(last)]
}

/** A fault of the network keeps somebody from everybody else. */
export const cutOff: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    // Whoever is cut off from the discovery service alone has a trouble of its own name.
    const faults = [...situation.cut].filter(
      ([pair]) => pair.split('>').includes(machine) && !pair.includes('discovery'),
    )
    const [first] = faults.map(([, fact]) => fact).sort((a, b) => a.at - b.at)
    if (first === undefined) return []
    const others = new Set(faults.flatMap(([pair]) => pair.split('>')))
    others.delete(machine)
    return [
      {
        name: 'cut-off',
        machine,
        ...first,
        sentence: `${machine} has been cut off from ${sayNames([...others])} since ${sayAt(first.at)}.`,
        remedy: `Mend the network between them, then start the etcd of ${machine} again. A unit does so by itself.`,
        explains: on(symptoms, machine),
        cures: [inTurn([[{ kind: 'heal' }], start.byHand === null ? [] : [startAgain(start)]])],
      },
    ]
  })

import { sayNames } from '../../base/text/name-list.ts'
import type { Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import { inTurn, joinAfresh, startAgain, withToken } from './fix.ts'
import { isListed, joinInTurn } from './joining/sequential-join.ts'
import { hostOf, isLoopback, lastOn, mainLineage, membersOf, runningOn, urlsIn } from './members.ts'
import { quorumOf } from './quorum.ts'
import { endings, on, sayAt } from './symptom.ts'

/** The id on the disk was removed: it is never let in again. */
export const removedMember: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap((symptom): readonly Finding[] => {
    const { machine } = symptom
    const start = lastOn(situation, machine) ?? symptom.start
    const removed = situation.lists.get(start.lineage)?.get(start.id)?.removed
    const isForced = situation.starts.some(
      (one) => one.machine === removed?.by && one.config.traits.includes('forced'),
    )
    if (removed == null || isForced || start.config.onDisk !== start.id) return []
    const { at, seq } = removed
    const lineage = mainLineage(situation)
    const isBack = isListed(situation, lineage, start)
    return [
      {
        name: 'removed-member',
        machine,
        at,
        seq,
        sentence: `${machine} still has the data of the member that was removed at ${sayAt(at)}, and a removed member is never let in again.`,
        remedy: `Empty the data directory of ${machine} (${start.config.dataDir}) and start it once more${isBack ? '' : ', after "member add"'}.`,
        explains: on(symptoms, machine),
        isProven: true,
        cures: [joinAfresh(situation, lineage, start, isBack ? 'anew' : 'not-at-all')],
      },
    ]
  })

/** The others know a member that knows nothing any more. */
export const lostDisk: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const disk = situation.lostDisks.findLast((one) => one.machine === machine && one.at < start.at)
    const lineage = mainLineage(situation)
    const isKnown = isListed(situation, lineage, start)
    if (disk === undefined || !isKnown || situation.edition === '0.4') return []
    const { at, seq } = disk
    return [
      {
        name: 'lost-disk',
        machine,
        at,
        seq,
        sentence: `${machine} lost its disk at ${sayAt(at)}. The others expect the member that it was, and it remembers nothing.`,
        remedy: `"member remove" ${machine}, "member add" it again, empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing. That flag alone ends in a panic.`,
        explains: on(symptoms, machine),
        cures: [joinAfresh(situation, lineage, start, 'as-itself')],
      },
    ]
  })

/** A member is started beside its log, which lies in another directory. */
export const otherDirectory: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { config, at, seq } = start
    const was = situation.starts.findLast(
      (one) => one.machine === machine && one.serving !== null && one.end !== null && one.at < at,
    )
    const isLost = situation.lostDisks.some((disk) => disk.machine === machine && disk.at < at)
    const isElsewhere = was !== undefined && was.config.dataDir !== config.dataDir
    if (!isElsewhere || isLost || config.onDisk !== '' || was.id === '') return []
    const { dataDir } = was.config
    return [
      {
        name: 'other-directory',
        machine,
        at,
        seq,
        sentence: `${machine} was started with the data directory ${config.dataDir}, and its log lies in ${dataDir}: it takes itself for a new member.`,
        remedy: `Start it with --data-dir=${dataDir}. Without that flag the directory follows the name.`,
        explains: on(symptoms, machine),
        isProven: true,
        cures: [inTurn([[startAgain(start, { 'data-dir': dataDir })]])],
      },
    ]
  })

/** Somebody who was added began a cluster of the same people instead. */
export const foundedApart: Suspect = (situation, symptoms) => {
  const main = mainLineage(situation)
  const urls = membersOf(situation, main).map(({ url }) => url)
  const unbegun = quorumOf(situation, main).missing.flatMap(({ why, machine = '' }) =>
    why === 'not-begun' ? [machine] : [],
  )
  const namesOthers = ({ config, founded }: Start): boolean =>
    founded &&
    urlsIn(config.cluster).some((url) => urls.includes(url) && !config.peerUrls.includes(url))
  const apart = situation.starts.filter((start) => {
    const { config, lineage } = start
    if (lineage === '' || lineage === main || config.discovery !== '') return false
    // Who was to found that cluster with the others was to join nobody.
    if (unbegun.includes(start.machine)) return false
    // Its own list names members of a cluster that was there already, or that cluster's list names it.
    return namesOthers(start) || (start.end === null && isListed(situation, main, start))
  })
  const joining = joinInTurn(situation, main, apart)
  return apart.map((start, place): Finding => {
    const { machine, config, lineage, at, seq } = start
    return {
      name: 'founded-apart',
      machine,
      at,
      seq,
      sentence: namesOthers(start)
        ? `${machine} was to join, and has founded a cluster of its own: it was started with --initial-cluster-state=new, which is the default.`
        : `${machine} was to join, and its data directory belongs to another cluster, in which it goes on.`,
      remedy: `Stop ${machine}, empty its data directory (${config.dataDir}), and start it with --initial-cluster-state=existing. The flag alone changes nothing: the disk counts.`,
      explains: symptoms.filter(
        (one) => one.machine === machine || ('lineage' in one && one.lineage === lineage),
      ),
      cures: [{ kind: 'now', moves: joining[place] ?? [] }],
    }
  })
}

/** One member struck the others off while they lived. */
export const forcedApart: Suspect = (situation, symptoms) =>
  situation.starts.flatMap((start): readonly Finding[] => {
    const { machine, at, seq, config, lineage } = start
    if (!config.traits.includes('forced')) return []
    const struck = [...(situation.lists.get(lineage)?.values() ?? [])].filter(
      ({ removed }) =>
        removed?.by === machine &&
        removed.at >= at &&
        (start.end === null || removed.at <= start.end.at),
    )
    const gone = endings(symptoms).filter(
      (one) => struck.some(({ id }) => id === one.start.id) && one.at >= at,
    )
    const broken = symptoms.filter((one) => one.kind === 'violated' && one.at >= at)
    if (gone.length === 0) {
      return [
        {
          name: 'forced-alone',
          machine,
          at,
          seq,
          sentence: `${machine} was started with --force-new-cluster at ${sayAt(at)}: it goes on alone, and what the others had agreed to without it is lost.`,
          remedy: 'That is what the flag does. Let nobody else come back with old data.',
          explains: broken,
          cures: [],
        },
      ]
    }
    const names = sayNames(gone.map((one) => one.machine))
    const ended = gone.map((one) => one.start)
    const moves = joinInTurn(situation, lineage, ended).flat()
    const isReturn = ended.every((one) => one.at > at)
    return [
      {
        name: 'forced-apart',
        machine,
        at,
        seq,
        sentence: isReturn
          ? `${machine} was started with --force-new-cluster at ${sayAt(at)}: it struck ${names} off the list. Now ${gone.length === 1 ? 'it has' : 'they have'} come back with old data, and nobody lets ${gone.length === 1 ? 'it' : 'them'} in.`
          : `${machine} was started with --force-new-cluster at ${sayAt(at)} while ${names} still ran: it struck them off the list, so they shut down.`,
        remedy: `${isReturn ? 'Add' : 'Use that flag once, when all others are stopped for good. Now add'} ${names} again, one by one, with empty disks.`,
        explains: [...gone, ...symptoms.filter(({ kind }) => kind === 'violated')],
        isProven: true,
        cures: [{ kind: 'now', moves }],
      },
    ]
  })

/** 0.4: the list has this address under another name. */
export const newName: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { config, at, seq } = start
    const holder = membersOf(situation, mainLineage(situation)).find(
      ({ url, id }) => config.peerUrls.includes(url) && id !== config.name,
    )
    if (situation.edition !== '0.4' || holder === undefined || isLoopback(holder.url)) return []
    // With the address of another machine it is nobody's old member.
    if (situation.addresses.get(machine)?.includes(hostOf(holder.url)) !== true) return []
    // Beside the holder itself it is a second etcd, and not the old one with a new name.
    if (runningOn(situation, machine)?.id === holder.id) return []
    return [
      {
        name: 'new-name',
        machine,
        at,
        seq,
        sentence: `${machine} comes as "${config.name}", and the list has its address under the name "${holder.id}": it is not let in.`,
        remedy: `Start it under its old name, or take the old one off the list first ("curl -L -X DELETE http://LEADER:7001/v2/admin/machines/${holder.id}").`,
        explains: on(symptoms, machine),
        isProven: true,
        cures: [inTurn([[startAgain(start, { name: holder.id })]])],
      },
    ]
  })

/** 0.4: whoever comes with a name that is taken overwrites its owner on the token's list. */
export const duplicateName: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { name, discovery } = start.config
    const { starts, edition } = situation
    const other = starts.find((one) => one.config.name === name && one.machine !== machine)
    if (edition !== '0.4' || discovery === '' || other === undefined) return []
    const isClone = /^[0-9a-f]{32}$/.test(name)
    const as = isClone ? `has the machine id of ${other.machine}, as a clone has, and is` : 'is'
    const changes = isClone
      ? [
          {
            kind: 'user-data' as const,
            machine,
            find: 'etcd:\n',
            put: `etcd:\n  name: ${machine}\n`,
          },
        ]
      : [{ kind: 'user-data' as const, machine: '*', find: `name: ${name}\n`, put: '\n' }]
    return [
      {
        name: 'duplicate-name',
        machine,
        at: start.at,
        seq: start.seq,
        sentence: `${machine} ${as} called "${name}", as ${other.machine} is: it wrote its address over that of ${other.machine}, and then found nobody else on the list.`,
        remedy: isClone
          ? `Give ${machine} an id of its own ("rm /etc/machine-id", then reboot), and begin again with a new token.`
          : 'Leave "name" out of the cloud-config, so that each machine is called by its own id, and begin again with a new token.',
        explains: on(symptoms, machine),
        isProven: true,
        cures: [
          {
            kind: 'anew',
            changes: [...withToken(situation, [other.machine, machine]), ...changes],
          },
        ],
      },
    ]
  })

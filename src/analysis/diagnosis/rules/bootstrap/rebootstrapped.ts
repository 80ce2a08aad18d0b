import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { membersOf } from '../../facts/members.ts'
import { type FoundedAgain, foundedAgain } from '../../facts/rebootstrap.ts'
import { rejoinEmpty } from '../../fixes/fix.ts'
import { beginWithOne } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A member without its disk founds the cluster that it was in once more, and keeps no promise. */
export const rebootstrapped: DiagnosisRule = {
  names: ['rebootstrapped'],
  detect(facts, symptoms) {
    const all = foundedAgain(facts).toSorted((a, b) => (a.start.machine < b.start.machine ? -1 : 1))
    const clusterIds = new Set(all.map(({ start }) => start.clusterId))
    return [...clusterIds].flatMap((clusterId) => {
      const own = all.filter(({ start }) => start.clusterId === clusterId)
      return own[0] === undefined ? [] : [findingOf(facts, symptoms, own[0], own)]
    })
  },
}

function findingOf(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { start, disk, witness }: FoundedAgain,
  all: readonly FoundedAgain[],
): Finding {
  const { machine, at, seq, clusterId, id } = start
  const machines = [...new Set(all.map((one) => one.start.machine))]
  const isOne = machines.length === 1
  const common = { name: 'rebootstrapped', machine, also: machines, at, seq }
  const explains = symptoms.filter(
    (one) => one.kind === 'violated' || machines.includes(one.machine),
  )
  const members = membersOf(facts, clusterId)
  const lost = `${formatNameList(machines)} lost ${isOne ? 'its disk' : 'their disks'} at ${formatTime(disk.at)}`
  if (members.length === 1 && members[0]?.id === id) {
    return {
      ...common,
      sentence: `${lost}, and it was the only member: its cluster began again without a key.`,
      remedy: 'Write the keys back from a backup; three members bear the loss of a disk.',
      explains: symptoms.filter(({ kind }) => kind === 'violated' || kind === 'forgotten'),
      fixes: [],
    }
  }
  const sentence = `${lost} and ${isOne ? 'was' : 'were'} started as at first, with --initial-cluster-state=new: ${isOne ? 'it' : 'they'} founded the old cluster a second time and ${isOne ? 'has' : 'have'} forgotten what had been agreed to.`
  const isTorn =
    symptoms.some(({ kind }) => kind === 'violated') || machines.length * 2 > members.length
  if (isTorn && witness !== undefined) {
    const running = facts.starts.filter(
      (one) => one.clusterId === clusterId && one.end === null && one !== witness,
    )
    const { remedy, fixes } = beginWithOne(facts, witness, running)
    return {
      ...common,
      sentence,
      remedyParams: [witness.machine, running.length],
      remedy: `Two histories exist now; ${witness.machine} has the old one. ${remedy}`,
      explains,
      fixes,
    }
  }
  const isListed = members.some((one) => one.id === id)
  return {
    ...common,
    sentence,
    remedyParams: [isListed, start.config.dataDir],
    remedy: `A member without its disk is a new member: ${isListed ? `"member remove" ${machine}, "member add" it again,` : `"member add" ${machine},`} empty its data directory (${start.config.dataDir}), and start it with --initial-cluster-state=existing.`,
    explains,
    fixes: [rejoinEmpty(facts, clusterId, start, isListed ? 'as-itself' : 'not-at-all')],
  }
}

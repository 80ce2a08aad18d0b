import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { membersOf } from '../../facts/members.ts'
import { findRebootstraps, type Rebootstrap } from '../../facts/rebootstrap.ts'
import { chooseRunbook, runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/**
 * A member that lost its disk bootstraps its old cluster again, without the log and votes that its
 * peers rely on.
 */
export const rebootstrapped: DiagnosisRule = {
  names: ['rebootstrapped'],
  detect(facts, symptoms) {
    const all = findRebootstraps(facts).toSorted((a, b) =>
      a.start.machine < b.start.machine ? -1 : 1,
    )
    const clusterIds = new Set(all.map(({ start }) => start.clusterId))
    return [...clusterIds].flatMap((clusterId) => {
      const own = all.filter(({ start }) => start.clusterId === clusterId)
      return own[0] === undefined ? [] : [toFinding(facts, symptoms, own[0], own)]
    })
  },
}

function toFinding(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { start, disk }: Rebootstrap,
  all: readonly Rebootstrap[],
): Finding {
  const { machine, at, seq, clusterId, id } = start
  const machines = [...new Set(all.map((rebootstrap) => rebootstrap.start.machine))]
  const isOne = machines.length === 1
  const common = { name: 'rebootstrapped', machine, otherMachines: machines, at, seq }
  const explains = symptoms.filter(
    (symptom) => symptom.kind === 'violated' || machines.includes(symptom.machine),
  )
  const members = membersOf(facts, clusterId)
  const lost = `${formatNameList(machines)} lost ${isOne ? 'its disk' : 'their disks'} at ${formatTime(disk.at)}`
  if (members.length === 1 && members[0]?.id === id) {
    return {
      ...common,
      causeText: `${lost}. It was the only member, so the cluster was bootstrapped again with no data.`,
      fix: runbook('restore-snapshot', machine),
      explains: symptoms.filter(({ kind }) => kind === 'violated' || kind === 'data-lost'),
    }
  }
  return {
    ...common,
    causeText: `${lost} and ${isOne ? 'was' : 'were'} restarted with the original --initial-cluster-state=new. ${isOne ? 'It' : 'They'} bootstrapped the same cluster a second time, without the log entries that had been committed.`,
    fix: chooseRunbook(facts, machine),
    explains,
  }
}

import { formatNameList } from '../../../../base/text/name-list.ts'
import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** Everybody joins, and nobody founds. */
export const noBootstrapMember: DiagnosisRule = {
  names: ['no-bootstrap-member'],
  detect(facts, symptoms) {
    const { starts, lostDisks } = facts
    const joiners = endings(symptoms).filter(({ start }) => start.config.begins === 'existing')
    const [first] = joiners
    const founders = starts.filter(({ founded }) => founded)
    const isGone = founders.every((one) =>
      lostDisks.some((disk) => disk.machine === one.machine && disk.at >= one.at),
    )
    if (first === undefined || !isGone) return []
    const machines = joiners.map(({ machine }) => machine)
    const isLost = founders.length > 0
    const flags = { 'initial-cluster-state': 'new' }
    return [
      {
        name: 'no-bootstrap-member',
        machine: first.machine,
        also: machines,
        at: first.start.at,
        seq: first.start.seq,
        sentence: `${formatNameList(machines)} ${machines.length === 1 ? 'was' : 'were all'} started with --initial-cluster-state=existing, and ${isLost ? 'everybody who was in the cluster has lost their disk: nobody is left to join' : 'there is no cluster yet that could be joined'}.`,
        mentionsBackup: isLost,
        remedy: isLost
          ? 'Begin again: start all with --initial-cluster-state=new, and write the keys back from a backup.'
          : 'Start the first members with --initial-cluster-state=new; whoever comes later joins them.',
        explains: on(symptoms, ...machines),
        isProven: true,
        fixes: [inTurn([joiners.map(({ start }) => startAgain(start, flags))])],
      },
    ]
  },
}

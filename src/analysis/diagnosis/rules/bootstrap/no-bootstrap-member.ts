import { formatNameList } from '../../../../base/text/name-list.ts'
import { advice } from '../../fixes/fix.ts'
import { runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

/** Every member tries to join an existing cluster, but there is none. */
export const noBootstrapMember: DiagnosisRule = {
  names: ['no-bootstrap-member'],
  detect(facts, symptoms) {
    const { starts, lostDisks } = facts
    const joiners = exitSymptoms(symptoms).filter(
      ({ start }) => start.config.bootstrapMode === 'existing',
    )
    const [first] = joiners
    const initialMembers = starts.filter(({ bootstrapped }) => bootstrapped)
    const isGone = initialMembers.every((start) =>
      lostDisks.some((disk) => disk.machine === start.machine && disk.at >= start.at),
    )
    if (first === undefined || !isGone) return []
    const machines = joiners.map(({ machine }) => machine)
    const isLost = initialMembers.length > 0
    return [
      {
        name: 'no-bootstrap-member',
        machine: first.machine,
        otherMachines: machines,
        at: first.start.at,
        seq: first.start.seq,
        causeText: `${formatNameList(machines)} ${machines.length === 1 ? 'was' : 'were all'} started with --initial-cluster-state=existing, but ${isLost ? 'every initial member has lost its disk, so there is no cluster left to join' : 'no cluster has been bootstrapped yet'}.`,
        fix: isLost
          ? runbook('restore-snapshot', first.machine)
          : advice(
              'Start the initial members with --initial-cluster-state=new, and use "existing" only for members that join later.',
            ),
        explains: symptomsOn(symptoms, ...machines),
        isProven: true,
      },
    ]
  },
}

import { findAbandonedDataDir } from '../../facts/rebootstrap.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A member was restarted with a different data directory from the one that holds its WAL. */
export const wrongDataDir: DiagnosisRule = {
  names: ['wrong-data-dir'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'exited' && symptom.kind !== 'data-lost' && symptom.kind !== 'waiting')
        return []
      const { machine, config, at, seq } = symptom.start
      const dataDir = findAbandonedDataDir(facts, symptom.start)
      if (dataDir === undefined) return []
      return [
        {
          name: 'wrong-data-dir',
          machine,
          at,
          seq,
          causeText: `${machine} was started with the data directory ${config.dataDir}, but its WAL is in ${dataDir}, so it behaves like a new member.`,
          fixParams: [dataDir],
          fix: advice(
            `Keep both directories, and start it with --data-dir=${dataDir} unless that directory was set aside on purpose.`,
          ),
          explains: symptoms.filter(
            (other) => other.machine === machine || (other.kind === 'violated' && other.at >= at),
          ),
          isProven: true,
        },
      ]
    }),
}

import { fixFromSequence, startEtcdAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

/** A member was restarted with a different data directory from the one that holds its WAL. */
export const wrongDataDir: DiagnosisRule = {
  names: ['wrong-data-dir'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const was = facts.starts.findLast(
        (other) =>
          other.machine === machine &&
          other.servingSince !== null &&
          other.exit !== null &&
          other.at < at,
      )
      const isLost = facts.lostDisks.some((disk) => disk.machine === machine && disk.at < at)
      const hasDataDirChanged = was !== undefined && was.config.dataDir !== config.dataDir
      if (!hasDataDirChanged || isLost || config.storedMemberId !== '' || was.id === '') return []
      const { dataDir } = was.config
      return [
        {
          name: 'wrong-data-dir',
          machine,
          at,
          seq,
          causeText: `${machine} was started with the data directory ${config.dataDir}, but its WAL is in ${dataDir}, so it behaves like a new member.`,
          fixParams: [dataDir],
          fixText: `Start it with --data-dir=${dataDir}. Without that flag, the directory is derived from the member name.`,
          explains: symptomsOn(symptoms, machine),
          isProven: true,
          fixes: [fixFromSequence([[startEtcdAgain(start, { 'data-dir': dataDir })]])],
        },
      ]
    }),
}

import { inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** A member is started beside its log, which lies in another directory. */
export const otherDirectory: DiagnosisRule = {
  names: ['wrong-data-dir'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const was = facts.starts.findLast(
        (one) => one.machine === machine && one.serving !== null && one.end !== null && one.at < at,
      )
      const isLost = facts.lostDisks.some((disk) => disk.machine === machine && disk.at < at)
      const isElsewhere = was !== undefined && was.config.dataDir !== config.dataDir
      if (!isElsewhere || isLost || config.onDisk !== '' || was.id === '') return []
      const { dataDir } = was.config
      return [
        {
          name: 'wrong-data-dir',
          machine,
          at,
          seq,
          sentence: `${machine} was started with the data directory ${config.dataDir}, and its log lies in ${dataDir}: it takes itself for a new member.`,
          remedyParams: [dataDir],
          remedy: `Start it with --data-dir=${dataDir}. Without that flag the directory follows the name.`,
          explains: on(symptoms, machine),
          isProven: true,
          fixes: [inTurn([[startAgain(start, { 'data-dir': dataDir })]])],
        },
      ]
    }),
}

import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/** Two etcd processes use the same data directory. */
export const sharedDataDir: DiagnosisRule = {
  names: ['shared-data-dir'],
  detect: ({ starts }, symptoms) =>
    starts.flatMap((start): readonly Finding[] => {
      const { machine, config, at, seq } = start
      const other = starts.find(
        (candidate) =>
          candidate.machine === machine &&
          candidate.config.dataDir === config.dataDir &&
          candidate.seq < seq &&
          (candidate.exit === null || candidate.exit.at > at),
      )
      if (other === undefined) return []

      return [
        {
          name: 'shared-data-dir',
          machine,
          at,
          seq,
          causeText: `Two etcd processes on ${machine} use the same data directory, ${config.dataDir}. The second one started at ${formatTime(at)}.`,
          fix: advice('Stop one of them, or give each its own --data-dir.'),
          explains: symptoms.filter(
            (symptom) => symptom.kind === 'violated' || symptom.machine === machine,
          ),
        },
      ]
    }),
}

import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/** Two processes write into one data directory. */
export const sharedDirectory: DiagnosisRule = {
  names: ['shared-directory'],
  detect: ({ starts }, symptoms) =>
    starts.flatMap((start): readonly Finding[] => {
      const { machine, config, at, seq } = start
      const other = starts.find(
        (one) =>
          one.machine === machine &&
          one.config.dataDir === config.dataDir &&
          one.seq < seq &&
          (one.end === null || one.end.at > at),
      )
      if (other === undefined) return []
      const flags = { 'data-dir': `${config.dataDir}-2` }
      return [
        {
          name: 'shared-directory',
          machine,
          at,
          seq,
          sentence: `Two etcds on ${machine} use one data directory, ${config.dataDir}: the second came at ${formatTime(at)}.`,
          remedy: 'Stop one of them, or give each a --data-dir of its own.',
          explains: symptoms.filter((one) => one.kind === 'violated' || one.machine === machine),
          fixes: [{ kind: 'rebuild', changes: [{ kind: 'flags', machine, from: at, flags }] }],
        },
      ]
    }),
}

import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A member does not come up because it dials its peers through an HTTP proxy. */
export const httpProxy: DiagnosisRule = {
  names: ['http-proxy'],
  detect: (_, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'waiting' && symptom.kind !== 'exited') return []
      const { start } = symptom
      const isCutOff =
        start.exit === null || start.errorMessage.includes('cannot fetch cluster info')
      if (!isCutOff || !start.config.traits.includes('http-proxy')) return []
      const { machine, at, seq } = start
      return [
        {
          name: 'http-proxy',
          machine,
          at,
          seq,
          causeText: `etcd on ${machine} has HTTP_PROXY or HTTPS_PROXY in its environment, and dials every peer that is not in NO_PROXY through that proxy.`,
          fix: advice(
            "Add the peers' addresses to NO_PROXY, or remove the variable, and restart etcd.",
          ),
          explains: [symptom],
          isProven: true,
        },
      ]
    }),
}

import { portOf, runningOn } from '../../facts/members.ts'
import { elsewhere } from '../../fixes/retry-endpoint.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A call goes to a port on which no etcd listens for clients, though one runs there. */
export const wrongPort: DiagnosisRule = {
  names: ['wrong-port'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'refused') return []
      const { machine, asked, at, seq } = symptom
      const start = runningOn(facts, machine)
      const port = portOf(asked.url)
      if (start === undefined || start.config.clientListen.some((one) => portOf(one) === port))
        return []
      const isPeer = start.config.peerListen.some((one) => portOf(one) === port)
      if (asked.failure !== 'refused' && !(isPeer && asked.status === 404)) return []
      const where = isPeer ? ', where members speak with each other' : ''
      return [
        {
          name: 'wrong-port',
          machine,
          at,
          seq,
          sentence: `"${asked.id}" calls ${machine} on port ${port || '80'}${where}, and its etcd listens for clients on ${start.config.clientListen.join(', ')}.`,
          remedyParams: [start.config.clientUrls],
          remedy: `Call ${start.config.clientUrls.join(' or ')} instead.`,
          explains: [symptom],
          fixes: elsewhere(facts, asked, start.config.clientUrls[0] ?? ''),
        },
      ]
    }),
}

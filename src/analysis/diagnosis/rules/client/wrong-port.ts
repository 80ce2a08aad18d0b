import { portOf } from '../../../../base/address.ts'
import { runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A client connects to a machine that runs etcd, but not on its client port. */
export const wrongPort: DiagnosisRule = {
  names: ['wrong-port'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'request-failed') return []
      const { machine, request, at, seq } = symptom
      const start = runningEtcdOn(facts, machine)
      const port = portOf(request.url)
      if (
        start === undefined ||
        start.config.clientListen.some((address) => portOf(address) === port)
      )
        return []
      const isPeer = start.config.peerListen.some((address) => portOf(address) === port)
      if (request.failure !== 'refused' && !(isPeer && request.status === 404)) return []
      const where = isPeer ? ' (the peer port)' : ''
      return [
        {
          name: 'wrong-port',
          machine,
          at,
          seq,
          causeText: `"${request.id}" was sent to port ${port || '80'}${where} on ${machine}, but etcd listens for clients on ${start.config.clientListen.join(', ')}.`,
          fixParams: [start.config.clientUrls],
          fix: advice(`Use ${start.config.clientUrls.join(' or ')} instead.`),
          explains: [symptom],
        },
      ]
    }),
}

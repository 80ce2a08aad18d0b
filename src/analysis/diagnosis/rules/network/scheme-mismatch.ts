import { portOf, schemeOf } from '../../../../base/address.ts'
import { membersOf, runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, oncePerMachine } from '../../rule.ts'
import { isConnectivitySymptom, symptomsOn } from '../../symptom.ts'

/** A member dials a peer with http:// although it listens with TLS, or the other way round. */
export const schemeMismatch: DiagnosisRule = {
  names: ['peer-scheme-mismatch'],
  hasNotes: true,
  detect: (facts, symptoms) =>
    oncePerMachine(
      facts.events.flatMap(({ event, t, seq, machine: from }): readonly Finding[] => {
        if (event.kind !== 'dial.tls-failed' || event.failure !== 'scheme-mismatch') return []
        const { to, address, scheme } = event
        const start = runningEtcdOn(facts, to)
        if (from === null || start === undefined || start.seq > seq) return []
        if (!start.config.peerListen.some((own) => portOf(own) === portOf(address))) return []
        // "etcdctl member update" may have corrected the URL since.
        const listed = membersOf(facts, start.clusterId).find(({ id }) => id === start.id)
        if (listed !== undefined && schemeOf(listed.url) !== scheme) return []
        return [
          {
            name: 'peer-scheme-mismatch',
            machine: to,
            at: t,
            seq,
            causeText: `${from} dials ${scheme}://${address}, but etcd on ${to} listens there ${scheme === 'http' ? 'with' : 'without'} TLS.`,
            fix: advice(
              'Use https:// in --listen-peer-urls and in every peer URL, with --peer-cert-file and --peer-key-file, and change the URL of an existing member with "etcdctl member update".',
            ),
            explains: symptomsOn(symptoms, from, to).filter(
              (symptom) =>
                isConnectivitySymptom(symptom) ||
                (symptom.kind === 'unhealthy' && symptom.problem.kind === 'peer-unreachable'),
            ),
            isProven: true,
            isNote: listed !== undefined,
          },
        ]
      }),
    ),
}

import { capabilitiesOf } from '../../../../base/version.ts'
import { runningEtcdOn, versionOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** A client uses the v2 API on a member that has it disabled. */
export const v2ApiDisabled: DiagnosisRule = {
  names: ['v2-api-disabled'],
  detect(facts, symptoms) {
    const hit = symptoms.filter(
      (symptom) => symptom.kind === 'request-failed' && symptom.request.status === 404,
    )
    return [...new Set(hit.map(({ machine }) => machine))].flatMap(
      (machine): readonly Finding[] => {
        const start = runningEtcdOn(facts, machine)
        if (start === undefined || !start.config.traits.includes('v2-off')) return []
        const { hasV2Api, release } = capabilitiesOf(versionOn(facts, machine))
        const removed = {
          causeText: `The client uses the v2 API, which etcd ${release} does not have, so every request returns "404 page not found".`,
          fix: advice('Switch the client to the v3 API, which etcdctl uses.'),
        }
        return [
          {
            name: 'v2-api-disabled',
            machine,
            at: start.at,
            seq: start.seq,
            causeText:
              'The client uses the v2 API, which is disabled by default since etcd 3.4, so every request returns "404 page not found".',
            problemKey: 'v2-api',
            fix: advice(
              'Start every member with --enable-v2 (or ETCD_ENABLE_V2=true), or switch the client to the v3 API, which etcdctl uses.',
            ),
            explains: symptomsOn(hit, machine),
            isProven: true,
            ...(hasV2Api ? {} : removed),
          },
        ]
      },
    )
  },
}

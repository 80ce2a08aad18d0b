import { capabilitiesOf } from '../../../../base/version.ts'
import { runningEtcdOn } from '../../facts/members.ts'
import { fixOf, restart } from '../../fixes/fix.ts'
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
        const { hasV2Api, release } = capabilitiesOf(facts.etcdVersion)
        const removed = {
          causeText: `The client uses the v2 API, which etcd ${release} does not have, so every request returns "404 page not found".`,
          fixText:
            'Switch the client to the v3 API, which etcdctl uses. The v2 API was removed in etcd 3.6.',
          fixes: [],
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
            fixText:
              'Start every member with --enable-v2 (or ETCD_ENABLE_V2=true), or switch the client to the v3 API, which etcdctl uses.',
            explains: symptomsOn(hit, machine),
            isProven: true,
            fixes: [fixOf(restart(machine, { 'enable-v2': 'true' }))],
            ...(hasV2Api ? {} : removed),
          },
        ]
      },
    )
  },
}

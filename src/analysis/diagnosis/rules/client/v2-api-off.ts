import { runningOn } from '../../facts/members.ts'
import { inTurn, startAgain, stopEtcd } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'

/** A client of the second version's API meets an etcd that does not speak it. */
export const v2ApiOff: DiagnosisRule = {
  names: ['v2-api-off'],
  detect(facts, symptoms) {
    const hit = symptoms.filter((one) => one.kind === 'refused' && one.asked.status === 404)
    return [...new Set(hit.map(({ machine }) => machine))].flatMap(
      (machine): readonly Finding[] => {
        const start = runningOn(facts, machine)
        if (start === undefined || !start.config.traits.includes('v2-off')) return []
        return [
          {
            name: 'v2-api-off',
            machine,
            at: start.at,
            seq: start.seq,
            sentence: `The client uses the v2 API, which is off by default since etcd 3.4: every path answers "404 page not found".`,
            problemKey: 'v2-api',
            remedy: `Start etcd on every member with --enable-v2 (or ETCD_ENABLE_V2=true), or let the client speak v3, as etcdctl does.`,
            explains: on(hit, machine),
            isProven: true,
            fixes: [inTurn([[stopEtcd(start)], [startAgain(start, { 'enable-v2': 'true' })]])],
          },
        ]
      },
    )
  },
}

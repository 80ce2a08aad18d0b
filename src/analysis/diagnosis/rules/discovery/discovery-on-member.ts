import { ownerOf } from '../../facts/members.ts'
import { type Change, FRESH_TOKEN, userDataChange } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** The discovery URL leads to a machine that is itself to find its cluster by it. */
export const discoveryOnMember: DiagnosisRule = {
  names: ['discovery-on-member'],
  detect: (facts, symptoms) =>
    endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { discovery } = start.config
      const owner = discovery === '' ? undefined : ownerOf(facts, discovery)
      const isToJoin = facts.starts.some(
        (one) => one.machine === owner && one.config.discovery === discovery,
      )
      if (owner === undefined || !isToJoin) return []
      const url = `https://discovery.etcd.io/${FRESH_TOKEN}`
      const changes: readonly Change[] = [
        userDataChange('*', discovery, url),
        { kind: 'flags', machine, from: 0, flags: { discovery: url } },
      ]
      return [
        {
          name: 'discovery-on-member',
          machine,
          at: start.at,
          seq: start.seq,
          sentence: `The discovery URL leads to ${owner}, which is to find its cluster by the same URL: nobody can answer there before the cluster is there.`,
          problemKey: owner,
          remedy:
            'Use the public service ("curl https://discovery.etcd.io/new"), or an etcd that runs already and is no part of this cluster.',
          explains: on(symptoms, machine),
          isProven: true,
          fixes: [{ kind: 'rebuild', changes }],
        },
      ]
    }),
}

import { membersOf, portOf } from '../../facts/members.ts'
import { isHidden } from '../../facts/reachability.ts'
import { inTurn, startAgain, stopEtcd } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'

/** So many members listen for the others on their loopback address that there is no majority. */
export const loopbackListeners: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'no-quorum' || facts.edition === '0.4') return []
      const { clusterId } = symptom
      const hidden = facts.starts.filter(
        (one) =>
          one.clusterId === clusterId && one.end === null && one.config.peerListen.every(isHidden),
      )
      const [first] = hidden
      if (first === undefined || hidden.length * 2 < membersOf(facts, clusterId).length) return []
      if (hidden.length < 2) return []
      const machines = hidden.map(({ machine }) => machine)
      const place = first.config.peerListen.join(', ')
      const flags = { 'listen-peer-urls': `http://0.0.0.0:${portOf(place)}` }
      return [
        {
          name: 'unreachable-peer-address',
          machine: first.machine,
          also: machines,
          at: first.at,
          seq: first.seq,
          sentence: `${first.machine} listens for the others on ${place}, where only ${first.machine} itself can call it, and so do ${machines.length - 1} more.`,
          remedyParams: [flags],
          remedy: `Start every member with --listen-peer-urls=${flags['listen-peer-urls']}.`,
          explains: [...new Set([symptom, ...on(symptoms, ...machines)])],
          isProven: true,
          fixes: [inTurn([hidden.map(stopEtcd), [], hidden.map((one) => startAgain(one, flags))])],
        },
      ]
    }),
}

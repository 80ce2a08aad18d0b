import { formatNameList } from '../../../../base/text/name-list.ts'
import type { EtcdStart } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { isLikelyTypo, tokenOf } from '../../facts/separate-cluster.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import type { DiagnosisRule } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'

/** Machines meant to form one cluster use different discovery tokens. */
export const tokenMismatch: DiagnosisRule = {
  names: ['token-mismatch'],
  detect(facts, symptoms) {
    const isolated = symptoms.filter(
      (symptom): symptom is Extract<Symptom, { readonly start: EtcdStart }> =>
        (symptom.kind === 'separate-cluster' || symptom.kind === 'waiting') &&
        symptom.start.config.discovery !== '',
    )
    const groups = new Map<string, Set<string>>()
    for (const { machine, config } of facts.starts) {
      const token = tokenOf(config.discovery)
      groups.set(token, (groups.get(token) ?? new Set()).add(machine))
    }
    const tokens = [...groups.keys()]
    const machines = etcdMachines(facts)
    const [first] = isolated
    const isEach = tokens.length === machines.length
    // If one cluster formed, the waiting machines may be meant to form a second one.
    const areAllIsolated = new Set(isolated.map(({ machine }) => machine)).size === machines.length
    const isMisspelt = tokens.some((token) => tokens.some((other) => isLikelyTypo(token, other)))
    if (first === undefined || tokens.length < 2 || isMisspelt || !(isEach || areAllIsolated))
      return []
    const sides = [...groups.values()].map((all) => formatNameList([...all]))
    const subject = isEach
      ? `${formatNameList(machines)} each use a different discovery token`
      : `One discovery token is used by ${sides[0]}, and another by ${sides.slice(1).join(' and ')}`
    return [
      {
        name: 'token-mismatch',
        machine: first.machine,
        otherMachines: machines,
        at: first.start.at,
        seq: first.start.seq,
        causeText: `${subject}. Each token identifies a separate cluster, so the machines do not find each other.`,
        problemKey: tokens.join(' '),
        fix: newTokenAdvice(facts),
        explains: isolated,
        isProven: true,
      },
    ]
  },
}

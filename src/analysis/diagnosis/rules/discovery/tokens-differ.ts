import { formatNameList } from '../../../../base/text/name-list.ts'
import type { Start } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { isAlmost, tokenOf } from '../../facts/separate-cluster.ts'
import { withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'

/** Machines that were to be one cluster have several tokens, so that they do not find each other. */
export const tokensDiffer: DiagnosisRule = {
  names: ['tokens-differ'],
  detect(facts, symptoms) {
    const lonely = symptoms.filter(
      (one): one is Extract<Symptom, { readonly start: Start }> =>
        (one.kind === 'apart' || one.kind === 'waits') && one.start.config.discovery !== '',
    )
    const groups = new Map<string, Set<string>>()
    for (const { machine, config } of facts.starts) {
      const token = tokenOf(config.discovery)
      groups.set(token, (groups.get(token) ?? new Set()).add(machine))
    }
    const tokens = [...groups.keys()]
    const machines = etcdMachines(facts)
    const [first] = lonely
    const isEach = tokens.length === machines.length
    // Where one cluster has come to be, whoever waits beside it may be another one.
    const isNobodyWell = new Set(lonely.map(({ machine }) => machine)).size === machines.length
    const isMisspelt = tokens.some((one) => tokens.some((other) => isAlmost(one, other)))
    if (first === undefined || tokens.length < 2 || isMisspelt || !(isEach || isNobodyWell))
      return []
    const sides = [...groups.values()].map((all) => formatNameList([...all]))
    const who = isEach
      ? `${formatNameList(machines)} have a discovery token each`
      : `${sides[0]} got one discovery token, and ${sides.slice(1).join(' and ')} another`
    return [
      {
        name: 'tokens-differ',
        machine: first.machine,
        also: machines,
        at: first.start.at,
        seq: first.start.seq,
        sentence: `${who}, and one token is one cluster: so they do not find each other.`,
        problemKey: tokens.join(' '),
        remedy: `Ask for one token ("curl https://discovery.etcd.io/new?size=${machines.length}") and give it to all of them.`,
        explains: lonely,
        isProven: true,
        fixes: [{ kind: 'rebuild', changes: withToken(facts, machines) }],
      },
    ]
  },
}

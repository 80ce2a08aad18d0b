import { seconds } from '../../../../base/time.ts'
import { commandOf } from '../../facts/rejected-requests.ts'
import { inTurn } from '../../fixes/fix.ts'
import { retyped } from '../../fixes/retry-command.ts'
import { FORM } from '../../fixes/retry-endpoint.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A key is read by another API than it was written with. */
export const otherKeySpace: DiagnosisRule = {
  names: ['wrong-api-version'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine, at, seq } = symptom
      const common = {
        name: 'wrong-api-version',
        machine,
        at,
        seq,
        explains: [symptom],
        isProven: true,
      }
      const apart = 'etcd 3 keeps the keys of its two APIs apart'
      if (symptom.kind === 'refused' && symptom.asked.status === 404) {
        const { url, via, id } = symptom.asked
        const key = /\/v2\/keys(\/[^?]*)/.exec(url)?.[1] ?? ''
        const value = facts.written.get(`v3 ${key}`)
        if (value === undefined) return []
        const request = { kind: 'request', via, method: 'PUT', url, headers: FORM } as const
        const copy = { ...request, id: `cure:copy-${id}`, body: `value=${value}`, redirects: 1 }
        return [
          {
            ...common,
            sentence: `"${id}" reads ${key} by the v2 API, and it was written by the v3 API (etcdctl): ${apart}.`,
            remedyParams: ['v2', key],
            problemKey: id,
            remedy: `Write it where the client reads: "ETCDCTL_API=2 etcdctl set ${key} …", or let the client speak v3.`,
            fixes: [inTurn([[{ ...copy, timeoutUs: seconds(5) }]])],
          },
        ]
      }
      if (symptom.kind !== 'rejected' || symptom.command.output !== '') return []
      const { command } = symptom
      const key = command.args.filter((arg) => !arg.startsWith('-'))[1] ?? ''
      const value = facts.written.get(`v2 /${key.replace(/^\//, '')}`) ?? ''
      return [
        {
          ...common,
          sentence: `"${commandOf(command)}" finds nothing, as ${key} was written by the v2 API: ${apart}.`,
          remedyParams: ['v3', key],
          problemKey: commandOf(command),
          remedy: `Read it with "ETCDCTL_API=2 etcdctl get ${key}", or write it by the v3 API, too ("etcdctl put ${key} …").`,
          fixes: [inTurn([[retyped(command, ['put', key, value], 'copy')]])],
        },
      ]
    }),
}

import { seconds } from '../../../../base/time.ts'
import { formatCommand } from '../../facts/rejected-requests.ts'
import { fixFromSequence } from '../../fixes/fix.ts'
import { retryCommand } from '../../fixes/retry-command.ts'
import { FORM_HEADERS } from '../../fixes/retry-endpoint.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A key was written with the v2 API and read with the v3 API, or the reverse. */
export const wrongApiVersion: DiagnosisRule = {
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
      const keyspaceNote = 'the two APIs have separate keyspaces'
      if (symptom.kind === 'request-failed' && symptom.request.status === 404) {
        const { url, via, id } = symptom.request
        const key = /\/v2\/keys(\/[^?]*)/.exec(url)?.[1] ?? ''
        const value = facts.writtenKeys.get(`v3 ${key}`)
        if (value === undefined) return []
        const request = {
          kind: 'request',
          from: via,
          method: 'PUT',
          url,
          headers: FORM_HEADERS,
        } as const
        const copy = { ...request, id: `fix:copy-${id}`, body: `value=${value}`, redirects: 1 }
        return [
          {
            ...common,
            causeText: `"${id}" reads ${key} with the v2 API, but the key was written with the v3 API (etcdctl), and ${keyspaceNote}.`,
            fixParams: ['v2', key],
            problemKey: id,
            fixText: `Write the key with the v2 API ("ETCDCTL_API=2 etcdctl set ${key} …"), or switch the client to the v3 API.`,
            fixes: [fixFromSequence([[{ ...copy, timeoutUs: seconds(5) }]])],
          },
        ]
      }
      if (symptom.kind !== 'command-failed' || symptom.command.output !== '') return []
      const { command } = symptom
      const key = command.args.filter((arg) => !arg.startsWith('-'))[1] ?? ''
      const value = facts.writtenKeys.get(`v2 /${key.replace(/^\//, '')}`) ?? ''
      return [
        {
          ...common,
          causeText: `"${formatCommand(command)}" finds nothing because ${key} was written with the v2 API, and ${keyspaceNote}.`,
          fixParams: ['v3', key],
          problemKey: formatCommand(command),
          fixText: `Read it with "ETCDCTL_API=2 etcdctl get ${key}", or also write it with the v3 API ("etcdctl put ${key} …").`,
          fixes: [fixFromSequence([[retryCommand(command, ['put', key, value], 'copy')]])],
        },
      ]
    }),
}

import { parseV2KeyRequest } from '../../facts/parse-request.ts'
import { formatCommand } from '../../facts/rejected-requests.ts'
import { advice } from '../../fixes/fix.ts'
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
        const { url, id } = symptom.request
        const key = parseV2KeyRequest(url, '')?.key ?? ''
        const value =
          facts.writtenKeys.get(`v3 ${key}`) ?? facts.writtenKeys.get(`v3 ${key.slice(1)}`)
        if (value === undefined) return []
        return [
          {
            ...common,
            causeText: `"${id}" reads ${key} with the v2 API, but the key was written with the v3 API (etcdctl), and ${keyspaceNote}.`,
            fixParams: ['v2', key],
            problemKey: id,
            fix: advice(
              `Write the key with the v2 API ("ETCDCTL_API=2 etcdctl set ${key} …"), or switch the client to the v3 API.`,
            ),
          },
        ]
      }
      if (symptom.kind !== 'command-failed' || symptom.command.output !== '') return []
      const { command } = symptom
      const key = command.args.filter((arg) => !arg.startsWith('-'))[1] ?? ''
      return [
        {
          ...common,
          causeText: `"${formatCommand(command)}" finds nothing because ${key} was written with the v2 API, and ${keyspaceNote}.`,
          fixParams: ['v3', key],
          problemKey: formatCommand(command),
          fix: advice(
            `Read it with "ETCDCTL_API=2 etcdctl get ${key}", or also write it with the v3 API ("etcdctl put ${key} …").`,
          ),
        },
      ]
    }),
}

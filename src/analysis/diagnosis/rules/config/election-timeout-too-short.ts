import { formatElapsed } from '../../../../base/text/format-time.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/**
 * The election timeout is too short for the heartbeat interval, so followers keep starting
 * elections.
 */
export const electionTimeoutTooShort: DiagnosisRule = {
  names: ['election-timeout-too-short'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'frequent-elections') return []
      const members = facts.starts.filter(
        ({ clusterId, exit }) => clusterId === symptom.clusterId && exit === null,
      )
      const start = members.find(({ config }) => config.electionUs < 3 * config.heartbeatUs)
      if (start === undefined) return []
      const { heartbeatUs, electionUs } = start.config
      const flag = !hasV3Api(facts.etcdVersion) ? 'peer-election-timeout' : 'election-timeout'
      const value = `${(heartbeatUs / 1000) * 10}`
      return [
        {
          name: 'election-timeout-too-short',
          machine: start.machine,
          at: start.at,
          seq: start.seq,
          causeText: `The election timeout (${formatElapsed(electionUs)}) is too short for the heartbeat interval (${formatElapsed(heartbeatUs)}), so followers start elections while the leader is healthy.`,
          fixParams: [value],
          problemKey: `${heartbeatUs} ${electionUs}`,
          fix: advice(`Set ${flag}: ${value} on every machine, which is ten heartbeat intervals.`),
          explains: symptoms.filter(
            (other) =>
              other.kind === 'frequent-elections' ||
              other.kind === 'slow' ||
              // etcd 0.4 gives up joining a cluster that has no stable leader.
              (other.kind === 'exited' && other.start.errorMessage.includes('via given peers')),
          ),
          isProven: true,
        },
      ]
    }),
}

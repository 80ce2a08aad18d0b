import { hostOf, isLocalAddress } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { isDiscoveryHost } from '../../../../world/host-roles.ts'
import type { TraceEvent } from '../../../../world/trace-record.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** etcd gets no response from the host in its discovery URL. */
export const noServiceResponse: DiagnosisRule = {
  names: ['no-discovery-service', 'service-unreachable'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'waiting' && symptom.kind !== 'exited') return []
      const { start, machine } = symptom
      const { discovery } = start.config
      const host = hostOf(discovery)
      // Other rules handle malformed URLs and URLs that point at one of the machines.
      const isClusterAddress =
        findMachineByUrl(facts, discovery) !== undefined || isLocalAddress(discovery)
      if (!/^https?:\/\/[^/<]/.test(discovery) || isClusterAddress) return []
      const common = {
        machine,
        at: start.at,
        seq: start.seq,
        explains: symptomsOn(symptoms, machine),
      }
      const { discoveryHosts } = facts
      if (!discoveryHosts.includes(host)) {
        return [
          { ...common, ...describeMissingService(facts, start), name: 'no-discovery-service' },
        ]
      }
      // etcd 0.4 exits instead of retrying, which `serviceUnreachable` handles.
      const failure = symptom.kind === 'waiting' ? lastFailure(facts, start) : undefined
      if (failure === undefined) return []
      return [
        {
          ...common,
          name: 'service-unreachable',
          causeText: `${machine} has been unable to reach the discovery service since ${formatTime(start.at)}, so it cannot bootstrap. It keeps retrying with exponential backoff.`,
          fixParams: [host],
          fix: advice(
            `Make ${host} reachable from the machine, then restart etcd to skip the backoff.`,
          ),
          isProven: true,
        },
      ]
    }),
}

/** Describes a scenario that has no discovery service, or has it under a different host name. */
function describeMissingService(
  { discoveryHosts, starts, etcdVersion }: RunFacts,
  { machine, config: { discovery } }: EtcdStart,
): Pick<Finding, 'causeText' | 'fix' | 'fixParams' | 'isProven'> {
  const host = hostOf(discovery)
  const [own] = discoveryHosts
  const intro = `The discovery URL of ${machine} points at ${host}`
  if (own === undefined) {
    const size = new Set(
      starts.filter(({ config }) => config.discovery === discovery).map((start) => start.machine),
    ).size
    // The default cluster size is 3.
    const sized = !hasV3Api(etcdVersion) || size === 3 ? '' : `, size: ${size}`
    return {
      causeText: `${intro}, but this scenario has no discovery service.`,
      fixParams: [discovery, size],
      fix: advice(`Add \`discovery: { url: ${discovery}${sized} }\` to the scenario.`),
      isProven: true,
    }
  }
  return {
    causeText: `${intro}, but this scenario's discovery service is ${own}.`,
    fixParams: [host],
    fix: advice(`Replace ${host} with ${own} in the discovery URL.`),
    isProven: true,
  }
}

type HttpFailure = Extract<TraceEvent, { readonly kind: 'http.failed' }>

/**
 * Returns the outcome of the last completed request to the discovery service, if it was a failure.
 */
function lastFailure({ events }: RunFacts, start: EtcdStart): HttpFailure | undefined {
  // If the host name in the discovery URL does not resolve, `http.failed` has that name in `to`
  // instead of the name of a simulated host.
  const dnsName = hostOf(start.config.discovery)
  const last = events.findLast(
    ({ machine, seq, event }) =>
      machine === start.machine &&
      seq > start.seq &&
      ((event.kind === 'http.failed' && (isDiscoveryHost(event.to) || event.to === dnsName)) ||
        (event.kind === 'http.responded' && isDiscoveryHost(event.from))),
  )?.event
  return last?.kind === 'http.failed' ? last : undefined
}

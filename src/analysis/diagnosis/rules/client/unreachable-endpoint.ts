import { hostPortOf, portOf } from '../../../../base/address.ts'
import { findMachineByUrl, runningEtcdOn } from '../../facts/members.ts'
import { findBlockedAddress } from '../../facts/reachability.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A client's endpoint is firewalled, has no route, or is on a machine that never started etcd. */
export const unreachableEndpoint: DiagnosisRule = {
  names: ['firewall', 'no-route', 'not-running'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'request-failed' || symptom.request.status !== null) return []
      const { machine, request, at, seq } = symptom
      const address = findBlockedAddress(facts, request) ?? hostPortOf(request.url)
      const blocked = facts.blocked.get(request.via)?.get(address)
      const owner = findMachineByUrl(facts, address) ?? machine
      const start = runningEtcdOn(facts, machine)
      const isForClients = start?.config.clientListen.some(
        (other) => portOf(other) === portOf(address),
      )
      // A blocked peer port is reported for the members, not for a client that probes it.
      if (blocked !== undefined && isForClients !== true) return []
      const common = { machine, at, seq, explains: [symptom], isProven: true }
      if (blocked?.reason === 'firewall') {
        return [
          {
            ...common,
            name: 'firewall',
            isInjectedFault: true,
            causeText: `A firewall blocks ${request.via} from reaching ${address}, the client address of ${owner}.`,
            fixParams: [portOf(address), owner],
            fix: advice(`Open port ${portOf(address)} on ${owner} to its clients.`),
          },
        ]
      }
      if (blocked !== undefined) {
        return [
          {
            ...common,
            name: 'no-route',
            causeText: `${address} is a private address in another region, so ${request.via} has no route to it.`,
            fix: advice(
              `Connect to the public address of ${machine}, and make etcd listen on and advertise that address.`,
            ),
          },
        ]
      }
      if (facts.starts.some((start) => start.machine === machine)) return []
      return [
        {
          ...common,
          name: 'not-running',
          isNormalDuringSetup: true,
          causeText: `"${request.id}" was sent to ${machine}, where etcd has never been started.`,
          fix: advice(
            'Start etcd there, and enable its unit so that it starts at boot, or use a machine that runs it.',
          ),
        },
      ]
    }),
}

import { ownerOf, placeOf, portOf, runningOn } from '../../facts/members.ts'
import { blockedPlace } from '../../facts/reachability.ts'
import { OPEN_FIREWALLS } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A client calls where no packet of its own arrives, or where nobody has started an etcd. */
export const unreachableEndpoint: DiagnosisRule = {
  names: ['firewall', 'wrong-port', 'not-running'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'refused' || symptom.asked.status !== null) return []
      const { machine, asked, at, seq } = symptom
      const place = blockedPlace(facts, asked) ?? placeOf(asked.url)
      const blocked = facts.blocked.get(asked.via)?.get(place)
      const owner = ownerOf(facts, place) ?? machine
      const start = runningOn(facts, machine)
      const isForClients = start?.config.clientListen.some((one) => portOf(one) === portOf(place))
      // What keeps members from each other is told of them, not of whoever looks into it.
      if (blocked !== undefined && isForClients !== true) return []
      const common = { machine, at, seq, explains: [symptom], isProven: true }
      if (blocked?.why === 'firewall') {
        return [
          {
            ...common,
            name: 'firewall',
            sentence: `A firewall keeps ${asked.via} from ${place}, where ${owner} listens for clients.`,
            remedyParams: [portOf(place), owner],
            remedy: `Open port ${portOf(place)} of ${owner} for its clients.`,
            fixes: [OPEN_FIREWALLS],
          },
        ]
      }
      if (blocked !== undefined) {
        return [
          {
            ...common,
            name: 'wrong-port',
            sentence: `${place} is a private address of another region: ${asked.via} has no way there.`,
            remedy: `Call ${machine} by its public address, and let it listen and advertise there.`,
            fixes: [],
          },
        ]
      }
      if (facts.starts.some((start) => start.machine === machine)) return []
      return [
        {
          ...common,
          name: 'not-running',
          sentence: `"${asked.id}" calls ${machine}, and no etcd has ever been started there.`,
          remedy: `Start one there, or call a machine that has one. A unit is only started at boot when it is enabled.`,
          fixes: [],
        },
      ]
    }),
}

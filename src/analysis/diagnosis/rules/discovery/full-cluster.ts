import type { Recorded } from '../../../../world/trace/event.ts'
import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { oncePerMachine } from '../../discovery/once-per-machine.ts'
import { isOfGoneCluster, type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'

/**
 * A machine came to a cluster that has all the members it wants, and does not become one. Nothing is
 * broken, but etcd 0.4 says so only with `-v`, and 3.4 does not say what to do.
 */
export const fullCluster: Diagnoser = {
  name: 'full-cluster',
  find(events) {
    const sized = v2Refusals(events)
    const sizedMachines = new Set(sized.map(({ machine }) => machine))
    const standing = events.filter(({ machine }) => machine !== null && !sizedMachines.has(machine))
    const members = new Set(events.filter(isServing).map(({ machine }) => machine))
    const full = sized.filter(
      (one) => one.reason === 'cluster-full' && !isOfGoneCluster(one) && !members.has(one.machine),
    )
    return oncePerMachine([...standing.flatMap(diagnoseStandby), ...full.map(diagnoseSized)])
  },
}

/** Proxies serve, too, and do not say so by this event. */
const isServing = ({ event }: Recorded): boolean => event.kind === 'server.listening'

function diagnoseStandby({ machine, seq, event }: Recorded): readonly KnownProblem[] {
  if (event.kind !== 'discovery.refused' || machine === null) return []
  if (event.reason !== 'cluster-full') return []
  return [
    {
      name: 'full-cluster',
      machine,
      sentence: `${machine} found its cluster full: it runs as a standby, sends clients on to the leader and holds no data.`,
      remedy: `Leave it: it takes the next free place by itself. To have it as a member, raise "activeSize" by PUT to /v2/admin/config on a member's peer port.`,
      evidence: [seq],
    },
  ]
}

function diagnoseSized({ machine, evidence }: V2Refusal): KnownProblem {
  return {
    name: 'full-cluster',
    machine,
    sentence: `${machine} found as many machines under its token as the token wants: it is no member and holds no data. It never becomes one by itself, not even when a member dies.`,
    remedy: `To have it as a member, add it by the members API, empty its data directory and start it without the token, with --initial-cluster-state=existing.`,
    evidence,
  }
}

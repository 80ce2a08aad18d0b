import type { Recorded } from '../../../../world/trace/event.ts'
import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { isOfGoneCluster, type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'

/**
 * A machine stands on its token's list from an earlier start, and has no log that says of which
 * cluster it is: it was killed while it waited, or has lost its disk.
 */
export const registeredBefore: Diagnoser = {
  name: 'registered-before',
  find: (events) => firstRefusals(events).filter(isBefore).map(diagnose),
}

/** Who is refused for another reason first is told about that one. */
function firstRefusals(events: readonly Recorded[]): readonly V2Refusal[] {
  const all = v2Refusals(events)
  return all.filter((one) => all.find(({ machine }) => machine === one.machine) === one)
}

const isBefore = (refusal: V2Refusal): boolean =>
  refusal.reason === 'previously-registered' && !isOfGoneCluster(refusal)

function diagnose({ machine, founders, evidence }: V2Refusal): KnownProblem {
  const isMember = founders.includes(machine)
  return {
    name: 'registered-before',
    machine,
    sentence: `The address of ${machine} stands under its token from an earlier start, and its disk holds no log to go back to: it is refused at every start.`,
    remedy: isMember
      ? `Take ${machine} off the list of members, add it again by the members API, and start it without the token, with --initial-cluster-state=existing.`
      : 'Ask for a new token and boot every machine of the cluster with it.',
    evidence,
  }
}

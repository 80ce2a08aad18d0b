import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { oncePerMachine } from '../../discovery/once-per-machine.ts'
import { v2Refusals } from '../../facts/discovery-v2.ts'

/** Two machines registered under one name, which no list of members can hold: all of them end. */
export const duplicateName: Diagnoser = {
  name: 'duplicate-name',
  find: (events) =>
    oncePerMachine(
      v2Refusals(events)
        .filter(({ reason }) => reason === 'duplicate-name')
        .map(({ machine, evidence }) => diagnose(machine, evidence)),
    ),
}

function diagnose(machine: string, evidence: readonly number[]): KnownProblem {
  return {
    name: 'duplicate-name',
    machine,
    sentence: `${machine} read a list on which two machines have one name, so there is no cluster for any of them.`,
    remedy:
      'Leave --name out of the document, so that each machine is called by its own id, and boot all of them with a new token.',
    evidence,
  }
}

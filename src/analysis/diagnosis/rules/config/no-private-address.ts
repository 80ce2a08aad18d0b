import type { ConfigFlawed } from '../../../../machine/cloudinit/event.ts'
import type { Recorded } from '../../../../world/trace/event.ts'
import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { oncePerMachine } from '../../discovery/once-per-machine.ts'

/**
 * The provider supplies no address for a variable of the cloud-config: it became the empty text, and
 * etcd was given an address without a host.
 */
export const noPrivateAddress: Diagnoser = {
  name: 'no-private-address',
  find: (events) => oncePerMachine(events.flatMap(diagnose)),
}

function diagnose({ machine, seq, event }: Recorded): readonly KnownProblem[] {
  if (event.kind !== 'config.flawed' || machine === null) return []
  if (event.code === 'BUTANE_UNKNOWN_VARIABLE') return [unknownVariable(machine, seq, event)]
  if (event.code !== 'CLOUD_CONFIG_EMPTY_ADDRESS') return []
  return [
    {
      name: 'no-private-address',
      machine,
      sentence: `The cloud-config of ${machine} asks for an address that its provider does not supply, so line ${event.line} is left with an empty one. ${event.message}`,
      remedy: `Write the address itself into line ${event.line}, or use a variable that this provider fills.`,
      evidence: [seq],
    },
  ]
}

function unknownVariable(machine: string, seq: number, event: ConfigFlawed): KnownProblem {
  return {
    name: 'no-private-address',
    machine,
    sentence: `The Butane document of ${machine} asks for an address that its platform's metadata do not hold, so line ${event.line} is left with an empty one. ${event.message}`,
    remedy: `Use the name of ${machine}'s platform in line ${event.line} and provision ${machine} anew; "etcdsim validate --provider NAME" tells the names.`,
    evidence: [seq],
  }
}

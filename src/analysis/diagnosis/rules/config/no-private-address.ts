import type { ConfigFlawed } from '../../../../machine/cloudinit/event.ts'
import { describeWarning, matchRule } from '../../../../machine/lint/messages.ts'
import type { Recorded } from '../../../../world/trace/event.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { type Change, type Fix, rebuildWith, userDataChange } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'
import { fixesForFlaw } from './user-data.ts'

/**
 * The provider supplies no address for a variable of the cloud-config: it became the empty text, and
 * etcd was given an address without a host.
 */
export const noPrivateAddress: DiagnosisRule = {
  names: ['no-private-address'],
  detect: (facts, symptoms) =>
    oncePerMachine(facts.events.flatMap((one) => diagnose(facts, symptoms, one))),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq, event }: Recorded,
): readonly Finding[] {
  if (event.kind !== 'config.warning' || machine === null) return []
  if (event.code === 'BUTANE_UNKNOWN_VARIABLE')
    return [unknownVariable(facts, symptoms, machine, seq, event)]
  if (event.code !== 'CLOUD_CONFIG_EMPTY_ADDRESS') return []
  return [
    {
      name: 'no-private-address',
      machine,
      sentence: `The cloud-config of ${machine} asks for an address that its provider does not supply, so line ${event.line} is left with an empty one. ${describeWarning(event).message}`,
      remedy: `Write the address itself into line ${event.line}, or use a variable that this provider fills.`,
      ...fromEvidence(facts, [seq]),
      remedyParams: [event.code, event.line],
      explains: hasNoHost(facts, machine) ? bootSymptoms(symptoms, machine) : [],
      isProven: true,
      fixes: fillAddresses(facts, machine),
    },
  ]
}

function unknownVariable(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  machine: string,
  seq: number,
  event: ConfigFlawed,
): Finding {
  return {
    name: 'no-private-address',
    machine,
    sentence: `The Butane document of ${machine} asks for an address that its platform's metadata do not hold, so line ${event.line} is left with an empty one. ${describeWarning(event).message}`,
    remedy: `Use the name of ${machine}'s platform in line ${event.line} and provision ${machine} anew; "etcdsim validate --provider NAME" tells the names.`,
    ...fromEvidence(facts, [seq]),
    remedyParams: [event.code, event.line],
    explains: hasNoHost(facts, machine) ? bootSymptoms(symptoms, machine) : [],
    isProven: true,
    fixes: fillAddresses(facts, machine),
  }
}

/** An empty variable explains an address without a host, and nothing else. */
const hasNoHost = ({ starts }: RunFacts, machine: string): boolean =>
  starts
    .filter((start) => start.machine === machine)
    .every(({ config, words }) =>
      /:\/\/:|:\/\/$|"":|^:|no host/m.test(
        [...config.peerUrls, ...config.clientUrls, ...config.peerListen, words].join('\n'),
      ),
    )

const isEmptied = ({ code }: RunFacts['flaws'][number]): boolean =>
  /_(?:EMPTY_ADDRESS|UNKNOWN_VARIABLE)$/.test(code)

function fillAddresses(facts: RunFacts, machine: string): readonly Fix[] {
  const own = facts.addresses.get(machine)?.find((address) => address !== '') ?? ''
  const changes = facts.flaws
    .filter((flaw) => flaw.machine === machine && isEmptied(flaw))
    .flatMap((flaw): readonly Change[] => {
      const match = matchRule(flaw)
      if (match?.rule === 'EMPTY_ADDRESS')
        return [userDataChange(machine, `$${match.data.variable}`, own)]
      return fixesForFlaw(flaw, facts).flatMap((fix) => (fix.kind === 'rebuild' ? fix.changes : []))
    })
  return changes.length === 0 ? [] : [rebuildWith(...changes)]
}

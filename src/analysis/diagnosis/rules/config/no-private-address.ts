import type { ConfigWarning } from '../../../../machine/cloudinit/event.ts'
import { describeWarning } from '../../../../machine/lint/messages.ts'
import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * The provider does not supply an address variable in the user-data. It expands to an empty string,
 * so etcd gets an address without a host.
 */
export const noPrivateAddress: DiagnosisRule = {
  names: ['no-private-address'],
  detect: (facts, symptoms) =>
    oncePerMachine(facts.events.flatMap((record) => diagnose(facts, symptoms, record))),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq, event }: TraceRecord,
): readonly Finding[] {
  if (event.kind !== 'config.warning' || machine === null) return []
  if (event.issueCode === 'BUTANE_UNKNOWN_VARIABLE')
    return [unknownVariable(facts, symptoms, machine, seq, event)]
  if (event.issueCode !== 'CLOUD_CONFIG_EMPTY_ADDRESS') return []
  return [
    {
      name: 'no-private-address',
      machine,
      causeText: `Line ${event.line} of the cloud-config of ${machine} uses an address variable that the provider does not supply. ${describeWarning(event).message}`,
      fix: advice(
        `Put the IP address itself on line ${event.line}, or use a variable that this provider supports.`,
      ),
      ...fromEvidence(facts, [seq]),
      fixParams: [event.issueCode, event.line],
      explains: hasNoHost(facts, machine) ? bootSymptoms(symptoms, machine) : [],
      isProven: true,
    },
  ]
}

function unknownVariable(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  machine: string,
  seq: number,
  event: ConfigWarning,
): Finding {
  return {
    name: 'no-private-address',
    machine,
    causeText: `Line ${event.line} of the Butane config of ${machine} uses an address variable that is not in the platform's metadata. ${describeWarning(event).message}`,
    fix: advice(
      `Use this platform's variable on line ${event.line}, as listed by "etcdsim validate --provider NAME".`,
    ),
    ...fromEvidence(facts, [seq]),
    fixParams: [event.issueCode, event.line],
    explains: hasNoHost(facts, machine) ? bootSymptoms(symptoms, machine) : [],
    isProven: true,
  }
}

/** An empty variable explains a failure only if etcd was given an address without a host. */
const hasNoHost = ({ starts }: RunFacts, machine: string): boolean =>
  starts
    .filter((start) => start.machine === machine)
    .every(({ config, errorMessage }) =>
      /:\/\/:|:\/\/$|"":|^:|no host/m.test(
        [...config.peerUrls, ...config.clientUrls, ...config.peerListen, errorMessage].join('\n'),
      ),
    )

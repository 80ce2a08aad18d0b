import { isLocalAddress } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { runningEtcdsIn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, symptomsOn } from '../../symptom.ts'

/** Several machines advertise a loopback peer address, at the discovery URL or in a static list. */
export const loopbackAdvertised: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect(facts, symptoms) {
    const { starts, etcdVersion } = facts
    const all = starts.filter(
      ({ config }) => config.peerUrls.some(isLocalAddress) && config.discovery !== '',
    )
    const machines = [...new Set(all.map(({ machine }) => machine))]
    const [first] = all
    // If a correct peer address was overridden, the user-data rule reports the line that overrides
    // it.
    const isTwice = facts.warnings.some(
      ({ code, data }) => code.endsWith('_SET_TWICE') && String(data.variable).includes('PEER'),
    )
    if (first === undefined) return findInMemberLists(facts, symptoms)
    if (machines.length < 2 || isTwice) return []
    const isOld = !hasV3Api(etcdVersion)
    const finding: Finding = {
      name: 'unreachable-peer-address',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${formatNameList(machines)} ${machines.length === 2 ? 'both' : 'all'} advertise ${first.config.peerUrls[0]} as their peer address. ${isOld ? 'Each machine that dials it reaches itself.' : 'The discovery service sees one member registering several times.'}`,
      fix: advice(
        isOld
          ? 'Set "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" in the cloud-config, and bootstrap again with a new discovery token.'
          : "Advertise each machine's own address (--initial-advertise-peer-urls=http://ADDRESS:2380), and bootstrap again with a new discovery token.",
      ),
      explains: symptomsOn(symptoms, ...machines),
      isProven: true,
    }
    return [finding]
  },
}

function findInMemberLists(facts: RunFacts, symptoms: readonly Symptom[]): readonly Finding[] {
  return symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'no-quorum' || !hasV3Api(facts.etcdVersion)) return []
    const all = runningEtcdsIn(facts, symptom.clusterId).filter(({ config }) =>
      config.peerUrls.every(isLocalAddress),
    )
    const machines = [...new Set(all.map(({ machine }) => machine))]
    const [first] = all
    if (first === undefined || machines.length < 2) return []
    return [
      {
        name: 'unreachable-peer-address',
        machine: first.machine,
        otherMachines: machines,
        at: first.at,
        seq: first.seq,
        causeText: `${formatNameList(machines)} advertise loopback peer URLs, such as ${first.config.peerUrls[0]}. A machine or container that dials one reaches only itself.`,
        fix: advice('Advertise an address at which the other members can reach each one.'),
        explains: [...new Set([symptom, ...symptomsOn(symptoms, ...machines)])],
        isProven: true,
      },
    ]
  })
}

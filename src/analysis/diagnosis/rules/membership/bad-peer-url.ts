import { formatNameList } from '../../../../base/text/name-list.ts'
import { findMachineByUrl } from '../../facts/members.ts'
import { runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer. */
const PANIC_MESSAGE = /newURLs \[(.*?)\] should never fail/

/**
 * A member was updated with an invalid peer URL. Its peers panic when they apply that entry, and
 * again at every restart.
 */
export const badPeerUrl: DiagnosisRule = {
  names: ['bad-peer-url'],
  detect(facts, symptoms) {
    const ended = symptoms.filter(
      (symptom) => symptom.kind === 'exited' && PANIC_MESSAGE.test(symptom.start.errorMessage),
    ) as readonly Extract<(typeof symptoms)[number], { readonly kind: 'exited' }>[]
    const [first] = ended
    if (first === undefined) return []
    const [, url = ''] = PANIC_MESSAGE.exec(first.start.errorMessage) ?? []
    const machines = ended.map(({ machine }) => machine)
    const owner = findMachineByUrl(facts, `http://${url.replace(/^\w*:?\/*/, '')}`)

    const whose = owner === undefined ? 'A member' : `The member on ${owner}`

    const finding: Finding = {
      name: 'bad-peer-url',
      machine: first.machine,
      otherMachines: machines.slice(1),
      at: first.at,
      seq: first.seq,
      causeText: `${whose} was given the peer URL "${url}", which is invalid without http://. The change is now in the Raft log, so ${formatNameList(machines)} ${machines.length === 1 ? 'panics' : 'panic'} when applying it at every start.`,
      fix: runbook('restore-snapshot', owner ?? first.machine),
      explains: symptoms.filter(
        (other) =>
          ended.some((symptom) => symptom === other) ||
          (other.kind === 'no-quorum' && other.at >= first.at),
      ),
      isProven: true,
    }
    return [finding]
  },
}

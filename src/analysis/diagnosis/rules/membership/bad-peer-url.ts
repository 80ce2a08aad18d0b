import { formatNameList } from '../../../../base/text/name-list.ts'
import { ownerOf, runningOn } from '../../facts/members.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer. */
const WORDS = /newURLs \[(.*?)\] should never fail/

/**
 * A member was given an address that is none. All others end when they read it in their logs, whenever they start.
 */
export const badPeerUrl: DiagnosisRule = {
  names: ['bad-peer-url'],
  detect(facts, symptoms) {
    const ended = symptoms.filter(
      (one) => one.kind === 'ended' && WORDS.test(one.start.words),
    ) as readonly Extract<(typeof symptoms)[number], { readonly kind: 'ended' }>[]
    const [first] = ended
    if (first === undefined) return []
    const [, url = ''] = WORDS.exec(first.start.words) ?? []
    const machines = ended.map(({ machine }) => machine)
    const owner = ownerOf(facts, `http://${url.replace(/^\w*:?\/*/, '')}`)
    const survivor = facts.starts.find(
      ({ machine }) => !machines.includes(machine) && runningOn(facts, machine) !== undefined,
    )?.machine
    const whose = owner === undefined ? 'A member' : `The member of ${owner}`
    const backup =
      survivor === undefined
        ? 'Take the last backup'
        : `${survivor} still runs: save what it has ("etcdctl snapshot save FILE" there)`
    const finding: Finding = {
      name: 'bad-peer-url',
      machine: first.machine,
      also: machines.slice(1),
      at: first.at,
      seq: first.seq,
      sentence: `${whose} was given the peer URL "${url}", which is none without http:// in front. It stands in the log now, and ${formatNameList(machines)} ${machines.length === 1 ? 'ends' : 'end'} at each start when they come to it.`,
      remedy: `No start mends that, and no other URL. ${backup}, make a new cluster of it on empty disks ("etcdctl snapshot restore FILE" on each machine), and change members by "etcdctl member update", which looks at the URL first.`,
      explains: symptoms.filter(
        (one) =>
          ended.some((end) => end === one) || (one.kind === 'no-quorum' && one.at >= first.at),
      ),
      isProven: true,
      fixes: [],
    }
    return [finding]
  },
}

import { seconds } from '../../../base/time.ts'
import type { Complaint, Situation } from '../facts.ts'
import type { Finding, Suspect } from '../finding.ts'
import { type Cure, inTurn } from '../fix.ts'
import { startNewcomer } from '../joining/start-added-member.ts'
import { mainLineage, membersOf, ownerOf, runningOn } from '../members.ts'
import { on, type Symptom, sayAt } from '../symptom.ts'
import { databaseFull } from './quota.ts'
import { commandOf } from './rejected.ts'
import { restarting, retyped, type Told } from './retry-command.ts'
import { FORM } from './retry-endpoint.ts'
import { wrongRevision } from './revision.ts'

/** Names of what etcdctl is told. */
export const COMMAND_CAUSES: readonly string[] = [
  ...['database-full', 'compacted-revision', 'request-too-large', 'lease-ended', 'learner-behind'],
  ...['other-key-space', 'not-allowed', 'listed-already'],
]

type Rejected = Extract<Symptom, { readonly kind: 'rejected' }>

interface KnownWords {
  readonly words: RegExp
  readonly tell: (situation: Situation, complaint: Complaint) => Told
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/rpctypes/error.go. */
const KNOWN: readonly KnownWords[] = [
  { words: /database space exceeded/, tell: databaseFull },
  { words: /has been compacted|is a future revision/, tell: wrongRevision },
  {
    words: /request is too large|message larger than max/,
    tell(situation, complaint) {
      const moves = restarting(situation, { 'max-request-bytes': '10485760' })
      return {
        name: 'request-too-large',
        sentence: `"${commandOf(complaint)}" sends more than a request may have: 1.5 MiB without --max-request-bytes.`,
        remedy:
          'Write it in pieces, or keep it elsewhere and its address here. Where it must be: start every member with --max-request-bytes=10485760.',
        cures: [{ kind: 'now', moves }],
      }
    },
  },
  {
    words: /user name is empty|permission denied/,
    tell: (_, complaint) => ({
      name: 'not-allowed',
      sentence: `"${commandOf(complaint)}" comes without a user that may do it, and "auth enable" has made etcd ask for one.`,
      remedy: 'Write --user=NAME:PASSWORD, and give that user a role that reaches the key.',
      cures: [],
    }),
  },
  {
    words: /Peer URLs already exists/,
    tell: (_, complaint) => ({
      name: 'listed-already',
      sentence: `"${commandOf(complaint)}" adds an address that is on the list already.`,
      remedy:
        'Look at "etcdctl member list": start the etcd of that address if it has never run; where its disk is lost, "member remove" it first.',
      cures: [],
    }),
  },
  {
    words: /requested lease not found/,
    tell(_, complaint) {
      const { args } = complaint
      const lease = 'cure:lease'
      return {
        name: 'lease-ended',
        sentence: `"${commandOf(complaint)}" names a lease that is over: nobody renewed it in time, and its keys went with it.`,
        remedy:
          'Take a new one ("etcdctl lease grant SECONDS"), renew it ("etcdctl lease keep-alive"), and let it live for longer than an election and a pause of your program.',
        cures: curesOfLease(complaint, args, lease),
      }
    },
  },
]

function curesOfLease(
  complaint: Complaint,
  args: readonly string[],
  lease: string,
): readonly Cure[] {
  if (args[0] !== 'put') return []
  const name = lease.replace(':', '-')
  const again = args.map((arg) => (arg.startsWith('--lease=') ? `--lease=$${name}` : arg))
  const grant = retyped(complaint, ['lease', 'grant', '60'])
  return [inTurn([[{ ...grant, id: name }], [retyped(complaint, again)]])]
}

/** etcdctl was told what is wrong, in words that not everybody understands. */
export const brokenCommand: Suspect = (situation, symptoms) =>
  symptoms
    .filter((one): one is Rejected => one.kind === 'rejected')
    .flatMap((symptom): readonly Finding[] => {
      const { machine, at, seq, complaint } = symptom
      const known = KNOWN.find(({ words }) => words.test(complaint.output))
      if (known === undefined) return []
      const told = known.tell(situation, complaint)
      return [{ ...told, machine, at, seq, explains: [symptom], isProven: true }]
    })

/** A key is read by another API than it was written with. */
export const otherKeySpace: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const { machine, at, seq } = symptom
    const facts = { name: 'other-key-space', machine, at, seq, explains: [symptom], isProven: true }
    const apart = 'etcd 3 keeps the keys of its two APIs apart'
    if (symptom.kind === 'refused' && symptom.asked.status === 404) {
      const { url, via, id } = symptom.asked
      const key = /\/v2\/keys(\/[^?]*)/.exec(url)?.[1] ?? ''
      const value = situation.written.get(`v3 ${key}`)
      if (value === undefined) return []
      const request = { kind: 'request', via, method: 'PUT', url, headers: FORM } as const
      const copy = { ...request, id: `cure:copy-${id}`, body: `value=${value}`, redirects: 1 }
      return [
        {
          ...facts,
          sentence: `"${id}" reads ${key} by the v2 API, and it was written by the v3 API (etcdctl): ${apart}.`,
          remedy: `Write it where the client reads: "ETCDCTL_API=2 etcdctl set ${key} …", or let the client speak v3.`,
          cures: [inTurn([[{ ...copy, timeoutUs: seconds(5) }]])],
        },
      ]
    }
    if (symptom.kind !== 'rejected' || symptom.complaint.output !== '') return []
    const { complaint } = symptom
    const key = complaint.args.filter((arg) => !arg.startsWith('-'))[1] ?? ''
    const value = situation.written.get(`v2 /${key.replace(/^\//, '')}`) ?? ''
    return [
      {
        ...facts,
        sentence: `"${commandOf(complaint)}" finds nothing, as ${key} was written by the v2 API: ${apart}.`,
        remedy: `Read it with "ETCDCTL_API=2 etcdctl get ${key}", or write it by the v3 API, too ("etcdctl put ${key} …").`,
        cures: [inTurn([[retyped(complaint, ['put', key, value], 'copy')]])],
      },
    ]
  })

/** A learner may not vote before it has all that the leader has. */
export const learnerBehind: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'rejected') return []
    const { complaint } = symptom
    if (!/learner member which is in sync/.test(complaint.output)) return []
    const lineage = mainLineage(situation)
    const listed = membersOf(situation, lineage).find(({ url }) => situation.learners.has(url))
    const machine = ownerOf(situation, listed?.url ?? '')
    const survivor = runningOn(situation, symptom.machine)
    if (listed === undefined || machine === undefined || survivor === undefined) return []
    const isThere = runningOn(situation, machine) !== undefined
    const { at, seq } = symptom
    const start = startNewcomer(situation, lineage, survivor, { url: listed.url, machine })
    return [
      {
        name: 'learner-behind',
        machine,
        at,
        seq,
        sentence: isThere
          ? `${machine} was to vote at ${sayAt(at)}, and it had not yet got all that the leader has.`
          : `${machine} was to vote at ${sayAt(at)}, and no etcd has been started there yet.`,
        remedy: `${isThere ? '' : `${start.remedy.replace(/ Another address.*/, '')} `}Promote it some seconds later, once it has caught up.`,
        explains: on(symptoms, symptom.machine, machine),
        isProven: true,
        cures: isThere ? [inTurn([])] : start.cures,
      },
    ]
  })

import type { Complaint, Situation } from '../../../facts/facts.ts'
import { commandOf } from '../../../facts/rejected-requests.ts'
import type { Finding, Suspect } from '../../../finding.ts'
import { type Cure, inTurn } from '../../../fixes/fix.ts'
import { type CommandFinding, restarting, retyped } from '../../../fixes/retry-command.ts'
import type { Symptom } from '../../../symptom.ts'
import { databaseFull } from './quota.ts'
import { wrongRevision } from './revision.ts'

/** Names of what etcdctl is told. */
export const COMMAND_CAUSES: readonly string[] = [
  ...['database-full', 'compacted-revision', 'request-too-large', 'lease-ended', 'learner-behind'],
  ...['other-key-space', 'not-allowed', 'listed-already'],
]

type Rejected = Extract<Symptom, { readonly kind: 'rejected' }>

interface KnownWords {
  readonly words: RegExp
  readonly tell: (situation: Situation, complaint: Complaint) => CommandFinding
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

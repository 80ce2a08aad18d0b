import type { FailedCommand, RunFacts } from '../../../facts/facts.ts'
import { commandOf } from '../../../facts/rejected-requests.ts'
import { type Fix, inTurn } from '../../../fixes/fix.ts'
import { type CommandFinding, restarting, retyped } from '../../../fixes/retry-command.ts'
import type { DiagnosisRule, Finding } from '../../../rule.ts'
import type { Symptom } from '../../../symptom.ts'
import { databaseFull } from './quota.ts'
import { wrongRevision } from './revision.ts'

type Rejected = Extract<Symptom, { readonly kind: 'rejected' }>

interface ErrorPattern {
  readonly words: RegExp
  readonly describe: (facts: RunFacts, command: FailedCommand) => CommandFinding
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/rpctypes/error.go. */
const PATTERNS: readonly ErrorPattern[] = [
  { words: /database space exceeded/, describe: databaseFull },
  { words: /has been compacted|is a future revision/, describe: wrongRevision },
  {
    words: /request is too large|message larger than max/,
    describe(facts, command) {
      const moves = restarting(facts, { 'max-request-bytes': '10485760' })
      return {
        name: 'request-too-large',
        sentence: `"${commandOf(command)}" sends more than a request may have: 1.5 MiB without --max-request-bytes.`,
        remedy:
          'Write it in pieces, or keep it elsewhere and its address here. Where it must be: start every member with --max-request-bytes=10485760.',
        fixes: [{ kind: 'now', moves }],
      }
    },
  },
  {
    words: /user name is empty|permission denied/,
    describe: (_, command) => ({
      name: 'permission-denied',
      sentence: `"${commandOf(command)}" comes without a user that may do it, and "auth enable" has made etcd ask for one.`,
      remedy: 'Write --user=NAME:PASSWORD, and give that user a role that reaches the key.',
      fixes: [],
    }),
  },
  {
    words: /Peer URLs already exists/,
    describe: (_, command) => ({
      name: 'listed-already',
      sentence: `"${commandOf(command)}" adds an address that is on the list already.`,
      remedy:
        'Look at "etcdctl member list": start the etcd of that address if it has never run; where its disk is lost, "member remove" it first.',
      fixes: [],
    }),
  },
  {
    words: /requested lease not found/,
    describe(_, command) {
      const { args } = command
      const lease = 'cure:lease'
      return {
        name: 'lease-expired',
        sentence: `"${commandOf(command)}" names a lease that is over: nobody renewed it in time, and its keys went with it.`,
        remedy:
          'Take a new one ("etcdctl lease grant SECONDS"), renew it ("etcdctl lease keep-alive"), and let it live for longer than an election and a pause of your program.',
        fixes: leaseFixes(command, args, lease),
      }
    },
  },
]

function leaseFixes(
  command: FailedCommand,
  args: readonly string[],
  lease: string,
): readonly Fix[] {
  if (args[0] !== 'put') return []
  const name = lease.replace(':', '-')
  const again = args.map((arg) => (arg.startsWith('--lease=') ? `--lease=$${name}` : arg))
  const grant = retyped(command, ['lease', 'grant', '60'])
  return [inTurn([[{ ...grant, id: name }], [retyped(command, again)]])]
}

/** etcdctl was told what is wrong, in words that not everybody understands. */
export const etcdctlError: DiagnosisRule = {
  names: [
    'request-too-large',
    'permission-denied',
    'listed-already',
    'lease-expired',
    'database-full',
    'compacted-revision',
  ],
  detect: (facts, symptoms) =>
    symptoms
      .filter((one): one is Rejected => one.kind === 'rejected')
      .flatMap((symptom): readonly Finding[] => {
        const { machine, at, seq, command } = symptom
        const known = PATTERNS.find(({ words }) => words.test(command.output))
        if (known === undefined) return []
        const described = known.describe(facts, command)
        return [
          {
            problemKey: commandOf(command),
            ...described,
            machine,
            at,
            seq,
            explains: [symptom],
            isProven: true,
          },
        ]
      }),
}

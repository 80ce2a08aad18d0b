// Diagnoses etcdctl commands that the server rejected.
//
// This file matches etcdctl's output against etcd's error messages and defines the rule. quota.ts
// explains an exceeded space quota, and revision.ts explains errors about revisions.

import type { EtcdctlCommand, RunFacts } from '../../../facts/facts.ts'
import { formatCommand } from '../../../facts/rejected-requests.ts'
import { advice } from '../../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../../rule.ts'
import type { Symptom } from '../../../symptom.ts'
import { describeDatabaseFull } from './quota.ts'
import { type CommandFinding, describeBadRevision } from './revision.ts'

type CommandFailure = Extract<Symptom, { readonly kind: 'command-failed' }>

interface ErrorPattern {
  readonly pattern: RegExp
  readonly describe: (facts: RunFacts, command: EtcdctlCommand) => CommandFinding
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/rpctypes/error.go. */
const PATTERNS: readonly ErrorPattern[] = [
  { pattern: /database space exceeded/, describe: describeDatabaseFull },
  { pattern: /has been compacted|is a future revision/, describe: describeBadRevision },
  {
    pattern: /request is too large|message larger than max/,
    describe(_, command) {
      return {
        name: 'request-too-large',
        causeText: `"${formatCommand(command)}" exceeds the request size limit (--max-request-bytes), which is 1.5 MiB by default.`,
        fix: advice(
          'Split the value, store it elsewhere, or start every member with a larger --max-request-bytes (at most 10485760).',
        ),
      }
    },
  },
  {
    pattern: /user name is empty|permission denied/,
    describe: (_, command) => ({
      name: 'permission-denied',
      causeText: `Authentication is enabled ("auth enable"), and "${formatCommand(command)}" was not run as a user with the required permission.`,
      fix: advice(
        'Pass --user=NAME:PASSWORD, and grant that user a role with permission for the key.',
      ),
    }),
  },
  {
    pattern: /Peer URLs already exists/,
    describe: (_, command) => ({
      name: 'peer-url-exists',
      causeText: `"${formatCommand(command)}" adds a peer URL that is already in the member list.`,
      fix: advice(
        'Find that member in "etcdctl member list", and start it if it is unstarted, or "member remove" it first if it has lost its disk.',
      ),
    }),
  },
  {
    pattern: /requested lease not found/,
    describe(_, command) {
      return {
        name: 'lease-expired',
        causeText: `"${formatCommand(command)}" uses an expired lease. The lease was not renewed within its TTL, and its keys were deleted with it.`,
        fix: advice(
          'Grant a new lease whose TTL outlasts a leader election and any pause of your program, and keep it alive ("etcdctl lease keep-alive").',
        ),
      }
    },
  },
]

/**
 * Explains the server errors that etcdctl prints. The first pattern that matches the output
 * applies.
 */
export const etcdctlError: DiagnosisRule = {
  names: [
    'request-too-large',
    'permission-denied',
    'peer-url-exists',
    'lease-expired',
    'database-full',
    'compacted-revision',
    'future-revision',
  ],
  detect: (facts, symptoms) =>
    symptoms
      .filter((symptom): symptom is CommandFailure => symptom.kind === 'command-failed')
      .flatMap((symptom): readonly Finding[] => {
        const { machine, at, seq, command } = symptom
        const known = PATTERNS.find(({ pattern }) => pattern.test(command.output))
        if (known === undefined) return []
        const described = known.describe(facts, command)
        return [
          {
            problemKey: formatCommand(command),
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

// Diagnoses etcdctl commands that the server rejected.
//
// This file matches etcdctl's output against etcd's error messages and defines the rule. quota.ts
// explains an exceeded space quota, and revision.ts explains errors about revisions.

import type { EtcdctlCommand, RunFacts } from '../../../facts/facts.ts'
import { formatCommand } from '../../../facts/rejected-requests.ts'
import type { Fix } from '../../../fixes/fix.ts'
import { fixOf, restartAll } from '../../../fixes/fix.ts'
import type { CommandFinding } from '../../../fixes/retry-command.ts'
import { commandLike, insteadOfRequest } from '../../../fixes/retry-command.ts'
import type { DiagnosisRule, Finding } from '../../../rule.ts'
import type { Symptom } from '../../../symptom.ts'
import { describeDatabaseFull } from './quota.ts'
import { describeBadRevision } from './revision.ts'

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
    describe(facts, command) {
      const steps = restartAll(facts, { 'max-request-bytes': '10485760' })
      return {
        name: 'request-too-large',
        causeText: `"${formatCommand(command)}" exceeds the request size limit (--max-request-bytes), which is 1.5 MiB by default.`,
        fixText:
          'Split the value, or store it elsewhere and keep a reference in etcd. If neither is possible, start every member with --max-request-bytes=10485760.',
        fixes: [fixOf(steps)],
      }
    },
  },
  {
    pattern: /user name is empty|permission denied/,
    describe: (_, command) => ({
      name: 'permission-denied',
      causeText: `Authentication is enabled ("auth enable"), and "${formatCommand(command)}" was not run as a user with the required permission.`,
      fixText: 'Pass --user=NAME:PASSWORD, and grant that user a role with permission for the key.',
      fixes: [],
    }),
  },
  {
    pattern: /Peer URLs already exists/,
    describe: (_, command) => ({
      name: 'peer-url-exists',
      causeText: `"${formatCommand(command)}" adds a peer URL that is already in the member list.`,
      fixText:
        'Check "etcdctl member list". If that member is unstarted, start it. If it has lost its disk, "member remove" it first.',
      fixes: [],
    }),
  },
  {
    pattern: /requested lease not found/,
    describe(_, command) {
      return {
        name: 'lease-expired',
        causeText: `"${formatCommand(command)}" uses an expired lease. The lease was not renewed within its TTL, and its keys were deleted with it.`,
        fixText:
          'Grant a new lease ("etcdctl lease grant SECONDS") and keep it alive ("etcdctl lease keep-alive"). Choose a TTL that outlasts a leader election and any pause of your program.',
        fixes: leaseFixes(command),
      }
    },
  },
]

function leaseFixes(command: EtcdctlCommand): readonly Fix[] {
  if (command.name !== 'put') return []
  const again = command.args.map((arg) => (arg.startsWith('--lease=') ? '--lease=$lease' : arg))
  const grant = { ...commandLike(command, ['lease', 'grant', '60']), leaseVariable: 'lease' }
  return [insteadOfRequest(grant, commandLike(command, again))]
}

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

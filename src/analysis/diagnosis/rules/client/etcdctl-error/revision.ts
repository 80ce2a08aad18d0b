import type { EtcdctlCommand, RunFacts } from '../../../facts/facts.ts'
import { formatCommand } from '../../../facts/rejected-requests.ts'
import { advice } from '../../../fixes/fix.ts'

import type { Finding } from '../../../rule.ts'

/** The part of a finding that depends on the etcdctl error. */
export type CommandFinding = Pick<
  Finding,
  'name' | 'causeText' | 'fix' | 'fixParams' | 'problemKey'
>

/** Describes a command that requests a compacted or future revision. */
export function describeBadRevision(_: RunFacts, command: EtcdctlCommand): CommandFinding {
  const { positionals, flags, output } = command
  const isFuture = output.includes('future')
  const name = isFuture ? 'future-revision' : 'compacted-revision'
  if (command.name === 'compaction') {
    const [target] = positionals
    return {
      name,
      causeText: isFuture
        ? `"${formatCommand(command)}" compacts up to revision ${target}, which does not exist yet.`
        : `"${formatCommand(command)}" compacts up to revision ${target}, which has already been compacted.`,
      fixParams: [isFuture],
      fix: advice(
        isFuture
          ? 'Use an existing revision, such as the one that "etcdctl endpoint status -w json" shows.'
          : 'To discard more history, compact at a later revision.',
      ),
    }
  }
  const revision = flags.get('rev') ?? 'N'
  return {
    name,
    causeText: isFuture
      ? `"${formatCommand(command)}" requests revision ${revision}, which does not exist yet.`
      : `"${formatCommand(command)}" requests revision ${revision}, which has been compacted.`,
    fix: advice(
      'Read the current values without --rev, then watch from the revision in that response.',
    ),
  }
}

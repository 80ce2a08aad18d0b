import type { EtcdctlCommand, RunFacts } from '../../../facts/facts.ts'
import { formatCommand } from '../../../facts/rejected-requests.ts'
import type { CommandFinding } from '../../../fixes/retry-command.ts'
import { commandLike, insteadOfRequest } from '../../../fixes/retry-command.ts'

/** Returns a lower bound on the current revision: each acknowledged put creates one. */
export const estimateRevision = ({ succeededCommands }: RunFacts): number =>
  succeededCommands.filter(({ name }) => name === 'put').length + 1

/** Describes a command that requests a compacted or future revision. */
export function describeBadRevision(facts: RunFacts, command: EtcdctlCommand): CommandFinding {
  const { args, positionals, flags, output } = command
  const isFuture = output.includes('future')
  const name = isFuture ? 'future-revision' : 'compacted-revision'
  if (command.name === 'compaction') {
    const [target] = positionals
    const last = estimateRevision(facts)
    return {
      name,
      causeText: isFuture
        ? `"${formatCommand(command)}" compacts up to revision ${target}, which does not exist yet.`
        : `"${formatCommand(command)}" compacts up to revision ${target}, which has already been compacted.`,
      fixParams: [isFuture],
      fixText: isFuture
        ? 'Use an existing revision. "etcdctl endpoint status -w json" shows the current one.'
        : 'No action is needed. To discard more history, compact at a later revision.',
      fixes: isFuture ? [insteadOfRequest(commandLike(command, ['compaction', `${last}`]))] : [],
    }
  }
  const revision = flags.get('rev') ?? 'N'
  const now = ['get', ...args.slice(1).filter((arg) => !arg.startsWith('--rev'))]
  return {
    name,
    causeText: isFuture
      ? `"${formatCommand(command)}" requests revision ${revision}, which does not exist yet.`
      : `"${formatCommand(command)}" requests revision ${revision}, which has been compacted.`,
    fixText:
      'Read the current values without --rev, then watch from the revision in that response.',
    fixes: [insteadOfRequest(commandLike(command, now))],
  }
}

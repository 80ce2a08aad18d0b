import type { FailedCommand, RunFacts } from '../../../facts/facts.ts'
import { commandOf } from '../../../facts/rejected-requests.ts'
import { inTurn } from '../../../fixes/fix.ts'
import { type CommandFinding, retyped } from '../../../fixes/retry-command.ts'

/** At least so many revisions exist: each write that a client was told of makes one. */
export const revisionOf = ({ events }: RunFacts): number =>
  events.filter(
    ({ event }) => event.kind === 'etcdctl.exited' && event.code === 0 && event.output === 'OK\n',
  ).length + 1

/** A command names a revision that is forgotten, or one that has not come yet. */
export function wrongRevision(facts: RunFacts, command: FailedCommand): CommandFinding {
  const { args, output } = command
  const name = 'compacted-revision'
  const isFuture = output.includes('future')
  const [verb, wanted] = args.filter((arg) => !arg.startsWith('-'))
  if (verb === 'compaction') {
    const last = revisionOf(facts)
    return {
      name,
      sentence: isFuture
        ? `"${commandOf(command)}" is to forget what came before revision ${wanted}, and there have been fewer changes yet.`
        : `"${commandOf(command)}" is to forget what came before revision ${wanted}, and that has been done already.`,
      remedyParams: [isFuture],
      remedy: isFuture
        ? 'Name a revision that is there: "etcdctl endpoint status -w json" tells the last one.'
        : 'There is nothing to do. A later revision would forget more.',
      fixes: isFuture ? [inTurn([[retyped(command, [verb, `${last}`])]])] : [],
    }
  }
  const revision = /--rev=(\d+)/.exec(args.join(' '))?.[1] ?? 'it asks for'
  const now = ['get', ...args.slice(1).filter((arg) => !arg.startsWith('--rev'))]
  return {
    name,
    sentence: isFuture
      ? `"${commandOf(command)}" wants what is there at revision ${revision}, and there have been fewer changes yet.`
      : `"${commandOf(command)}" wants what was there at revision ${revision}, and that has been forgotten by a compaction.`,
    remedy:
      'Read the keys as they are now, without --rev, and watch from the revision of that answer on.',
    fixes: [inTurn([[retyped(command, now)]])],
  }
}

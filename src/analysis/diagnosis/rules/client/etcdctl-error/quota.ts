import { seconds } from '../../../../../base/time.ts'
import type { FailedCommand, RunFacts } from '../../../facts/facts.ts'
import { type FixStep, inTurn } from '../../../fixes/fix.ts'
import { type CommandFinding, restarting, retyped } from '../../../fixes/retry-command.ts'
import { revisionOf } from './revision.ts'

const SENTENCE_END = 'An alarm (NOSPACE) refuses all writes until somebody takes it back.'

/** The database has reached its quota: by versions that nobody needs any more, or by the keys themselves. */
export function databaseFull(facts: RunFacts, command: FailedCommand): CommandFinding {
  const commands: readonly (readonly string[])[] = [
    ['compaction', `${revisionOf(facts)}`],
    ['defrag', '--cluster'],
    ['alarm', 'disarm'],
  ]
  const tidying = inTurn(commands.map((words) => [retyped(command, words, words[0])])).moves
  const larger = restarting(facts, { 'quota-backend-bytes': '8589934592' })
  const later = tidying.map((move): FixStep => ({ ...move, afterUs: move.afterUs + seconds(12) }))
  const raising = { kind: 'now', moves: [...larger, ...later] } as const
  const { all, live } = writtenBytes(facts)
  // Half of the room at least has to come back, or the next writes fill it again.
  if (live * 2 > all) {
    return {
      name: 'database-full',
      sentence: `The database has reached --quota-backend-bytes with the keys as they are now; old versions take little of it. ${SENTENCE_END}`,
      remedyParams: ['raise-quota'],
      problemKey: 'live-keys',
      remedy:
        'Start every member with a larger quota (--quota-backend-bytes=8589934592 at most), or delete keys, then "etcdctl compaction REVISION" and "etcdctl defrag --cluster". Afterwards "etcdctl alarm disarm".',
      fixes: [raising],
    }
  }
  return {
    name: 'database-full',
    sentence: `The database has reached --quota-backend-bytes, as every old version of every key is kept. ${SENTENCE_END}`,
    problemKey: 'old-versions',
    remedy:
      'Forget old versions ("etcdctl compaction REVISION"), make the files small ("etcdctl defrag --cluster"), then "etcdctl alarm disarm". --auto-compaction-retention=1 keeps it from coming back; where the keys themselves are too many, raise the quota first.',
    fixes: [{ kind: 'now', moves: tidying }, raising],
  }
}

/** How much etcdctl has written in all, and how much of it is the last version of a key. */
function writtenBytes({ events }: RunFacts): { readonly all: number; readonly live: number } {
  const asked = new Map<string, { readonly key: string; readonly size: number }>()
  const latest = new Map<string, number>()
  let all = 0
  for (const { event } of events) {
    if (event.kind === 'action.applied' && event.does.kind === 'etcdctl') {
      const { id, args, input } = event.does
      const [verb, key = '', value = input] = args.filter((arg) => !arg.startsWith('-'))
      if (verb === 'put' || verb === 'del') {
        asked.set(id, { key, size: verb === 'put' ? key.length + value.length : 0 })
      }
    }
    const done =
      event.kind === 'etcdctl.exited' && event.code === 0 ? asked.get(event.id) : undefined
    if (done === undefined) continue
    all += done.size
    latest.set(done.key, done.size)
  }
  return { all, live: [...latest.values()].reduce((sum, size) => sum + size, 0) }
}

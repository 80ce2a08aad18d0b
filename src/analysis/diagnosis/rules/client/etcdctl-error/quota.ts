import type { EtcdctlCommand, RunFacts } from '../../../facts/facts.ts'
import { fixOf, restartAll } from '../../../fixes/fix.ts'
import type { CommandFinding } from '../../../fixes/retry-command.ts'
import { commandLike } from '../../../fixes/retry-command.ts'
import { estimateRevision } from './revision.ts'

const ALARM_NOTE = 'The NOSPACE alarm rejects all writes until it is disarmed.'

/**
 * Describes an exceeded space quota. The fix depends on whether live keys or old revisions fill the
 * database.
 */
export function describeDatabaseFull(facts: RunFacts, command: EtcdctlCommand): CommandFinding {
  const commands: readonly (readonly string[])[] = [
    ['compaction', `${estimateRevision(facts)}`],
    ['defrag', '--cluster'],
    ['alarm', 'disarm'],
  ]
  const cleanup = commands.map((args) => commandLike(command, args))
  const raiseQuota = fixOf(
    restartAll(facts, { 'quota-backend-bytes': '8589934592' }),
    cleanup.slice(-1),
  )
  const { all, live } = writtenBytes(facts)
  // Compaction must free at least half of the space, or the next writes fill it again.
  if (live * 2 > all) {
    return {
      name: 'database-full',
      causeText: `The database has reached its space quota (--quota-backend-bytes), mostly with live keys rather than old revisions. ${ALARM_NOTE}`,
      fixParams: ['raise-quota'],
      problemKey: 'live-keys',
      fixText:
        'Start every member with a larger quota (at most --quota-backend-bytes=8589934592), or delete keys and run "etcdctl compaction REVISION" and "etcdctl defrag --cluster". Then run "etcdctl alarm disarm".',
      fixes: [raiseQuota],
    }
  }
  return {
    name: 'database-full',
    causeText: `The database has reached its space quota (--quota-backend-bytes), because etcd keeps every revision of every key until compaction. ${ALARM_NOTE}`,
    problemKey: 'old-versions',
    fixText:
      'Compact old revisions ("etcdctl compaction REVISION"), defragment ("etcdctl defrag --cluster"), then run "etcdctl alarm disarm". Set --auto-compaction-retention=1 to prevent a recurrence. If the live keys alone are too large, raise the quota first.',
    fixes: [fixOf(cleanup), raiseQuota],
  }
}

/**
 * Returns the total bytes that etcdctl has written, and the bytes in the latest version of each
 * key.
 */
function writtenBytes(facts: RunFacts): { readonly all: number; readonly live: number } {
  const latest = new Map<string, number>()
  let all = 0
  for (const { name, positionals, input } of facts.succeededCommands) {
    if (name !== 'put' && name !== 'del') continue
    const [key = '', value = input] = positionals
    const size = name === 'put' ? key.length + value.length : 0
    all += size
    latest.set(key, size)
  }
  return { all, live: [...latest.values()].reduce((sum, size) => sum + size, 0) }
}

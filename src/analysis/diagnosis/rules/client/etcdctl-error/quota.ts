import type { RunFacts } from '../../../facts/facts.ts'
import { advice } from '../../../fixes/fix.ts'
import type { CommandFinding } from './revision.ts'

const ALARM_NOTE = 'The NOSPACE alarm rejects all writes until it is disarmed.'

/**
 * Describes an exceeded space quota. The fix depends on whether live keys or old revisions fill the
 * database.
 */
export function describeDatabaseFull(facts: RunFacts): CommandFinding {
  const { all, live } = writtenBytes(facts)
  // Compaction must free at least half of the space, or the next writes fill it again.
  if (live * 2 > all) {
    return {
      name: 'database-full',
      causeText: `The database has reached its space quota (--quota-backend-bytes), mostly with live keys rather than old revisions. ${ALARM_NOTE}`,
      fixParams: ['raise-quota'],
      problemKey: 'live-keys',
      fix: advice(
        'Raise --quota-backend-bytes on every member (at most 8589934592), or delete keys, compact and defragment, and then run "etcdctl alarm disarm".',
      ),
    }
  }
  return {
    name: 'database-full',
    causeText: `The database has reached its space quota (--quota-backend-bytes), because etcd keeps every revision of every key until compaction. ${ALARM_NOTE}`,
    problemKey: 'old-versions',
    fix: advice(
      'Run "etcdctl compaction REVISION", "etcdctl defrag --cluster" and "etcdctl alarm disarm", and set --auto-compaction-retention to prevent a recurrence.',
    ),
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

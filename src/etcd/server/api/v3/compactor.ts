import { goDuration } from '../../../../base/go/duration.ts'
import { type Micros, minutes } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { NOBODY } from '../../../auth/permission.ts'
import { say } from '../../logger.ts'
import type { AutomaticCompaction } from '../../options/v3-config.ts'
import type { Outcome } from '../../raft/pending-requests.ts'
import { proposeOperation } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'

/** The timer of the next look whether the history is to be compacted. */
export const COMPACTOR_TIMER = 'compactor'

const MAX_US = minutes(60)
const REVISION_ROUND_US = minutes(5)
/** Revisions are noted so often within the span that is kept. */
const NOTES = 10

function roundOf(compaction: AutomaticCompaction): Micros {
  if (compaction.kind === 'revision') return REVISION_ROUND_US
  return Math.floor(Math.min(compaction.keptUs, MAX_US) / NOTES)
}

/** Begins to look after the history, if flags want it. */
export function startCompactor(server: ApiMember, system: System): void {
  const { compaction } = server.config.v3
  if (compaction === null) return
  if (compaction.kind === 'periodic') noteRevision(server, compaction.keptUs)
  system.setTimer(COMPACTOR_TIMER, 0, roundOf(compaction))
}

function noteRevision({ calls, backend }: ApiMember, keptUs: Micros): void {
  const most = Math.floor(keptUs / roundOf({ kind: 'periodic', keptUs })) + 1
  const { compactor } = calls
  compactor.revisions = [...compactor.revisions, backend.keys.revision].slice(-most)
}

/**
 * Compacts if this member leads and it is time.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3compactor, periodic.go and revision.go.
 */
export function onCompactorTimer(server: ApiMember, system: System): void {
  const { compaction } = server.config.v3
  if (compaction === null) return
  if (server.leadership.isOwn) {
    const revision = dueRevision(server, compaction, system)
    if (revision !== undefined) compact(server, compaction, revision, system)
  }
  if (compaction.kind === 'periodic') noteRevision(server, compaction.keptUs)
  system.setTimer(COMPACTOR_TIMER, 0, roundOf(compaction))
}

function dueRevision(
  { calls, backend }: ApiMember,
  compaction: AutomaticCompaction,
  system: System,
): number | undefined {
  const { compactor } = calls
  if (compaction.kind === 'revision') {
    const revision = backend.keys.revision - compaction.kept
    return revision > 0 && revision !== compactor.done ? revision : undefined
  }
  const { keptUs } = compaction
  const pauseUs = compactor.isFirst ? keptUs : Math.min(keptUs, MAX_US)
  return system.monotonic() - compactor.lastUs < pauseUs ? undefined : compactor.revisions[0]
}

const retentionOf = (compaction: AutomaticCompaction): string =>
  compaction.kind === 'revision' ? String(compaction.kept) : goDuration(compaction.keptUs)

function compact(
  server: ApiMember,
  compaction: AutomaticCompaction,
  revision: number,
  system: System,
): void {
  server.calls.compactor.isFirst = false
  const what = `Starting auto-compaction at revision ${revision}`
  say(system, 'N', 'compactor', `${what} (retention: ${retentionOf(compaction)})`)
  const operation = { kind: 'compaction', request: { revision, physical: false } } as const
  const purpose = { kind: 'v3', task: { kind: 'compact', revision } } as const
  const waiting = { exchange: 0, purpose, startedUs: system.monotonic() }
  proposeOperation(server, { asker: NOBODY, operation }, waiting, system)
}

/** The compaction is done, or has failed; that all is compacted already is as good as done. */
export function noteCompacted(
  { calls }: ApiMember,
  revision: number,
  outcome: Outcome,
  system: System,
): void {
  const refused = outcome.kind === 'v3' && 'refused' in outcome.result ? outcome.result.refused : ''
  if (outcome.kind !== 'v3' || (refused !== '' && refused !== 'compacted')) {
    say(system, 'N', 'compactor', `Failed auto-compaction at revision ${revision} (${refused})`)
    return
  }
  calls.compactor.lastUs = system.monotonic()
  calls.compactor.done = revision
  say(system, 'N', 'compactor', `Finished auto-compaction at revision ${revision}`)
}

import type { Progress } from '../../../../src/etcd/raft/progress.ts'
import { describeConfState } from '../format/configuration.ts'
import { hex } from '../format/message.ts'
import { describeProgress } from '../format/progress.ts'
import { debug, type Formatters, info, type LogLine, type RaftEventOf, warn } from './line.ts'

type Kind =
  | 'snapshot-held-back'
  | 'snapshot-unavailable'
  | 'snapshot-sent'
  | 'snapshot-paused'
  | 'snapshot-recovered'
  | 'snapshot-succeeded'
  | 'snapshot-failed'
  | 'snapshot-restoring'
  | 'snapshot-restored'
  | 'snapshot-fast-forwarded'
  | 'snapshot-accepted'
  | 'snapshot-ignored'
  | 'snapshot-without-self'

export const SNAPSHOT_LINES: Formatters<Kind> = {
  'snapshot-held-back': ({ peer }) =>
    debug(`ignore sending snapshot to ${hex(peer)} since it is not recently active`),
  'snapshot-unavailable': ({ node, peer }) =>
    debug(
      `${hex(node)} failed to send snapshot to ${hex(peer)} ` +
        'because snapshot is temporarily unavailable',
    ),
  'snapshot-sent': ({ node, peer, firstIndex, commit, snapshot, progress }) =>
    debug(
      `${hex(node)} [firstindex: ${firstIndex}, commit: ${commit}] sent snapshot${formatEntryId(snapshot)} ` +
        `to ${hex(peer)} [${describeProgress(progress)}]`,
    ),
  'snapshot-paused': (event) => replication(event, 'paused sending'),
  'snapshot-recovered': (event) =>
    replication(event, 'recovered from needing snapshot, resumed sending'),
  'snapshot-succeeded': (event) => replication(event, 'snapshot succeeded, resumed sending'),
  'snapshot-failed': (event) => replication(event, 'snapshot failed, resumed sending'),
  'snapshot-restoring': (event) =>
    info(`log [${formatLog(event)}] starts to restore snapshot ${formatEntryId(event.snapshot)}`),
  'snapshot-restored': (event) =>
    info(
      `${hex(event.node)} ${logState(event)} restored snapshot ${formatEntryId(event.snapshot)}`,
    ),
  'snapshot-fast-forwarded': (event) =>
    info(
      `${hex(event.node)} ${logState(event)} fast-forwarded commit to snapshot ${formatEntryId(event.snapshot)}`,
    ),
  'snapshot-accepted': ({ node, commit, snapshot }) =>
    info(`${hex(node)} [commit: ${commit}] restored snapshot ${formatEntryId(snapshot)}`),
  'snapshot-ignored': ({ node, commit, snapshot }) =>
    info(`${hex(node)} [commit: ${commit}] ignored snapshot ${formatEntryId(snapshot)}`),
  'snapshot-without-self': ({ node, snapshot }) =>
    warn(
      `${hex(node)} attempted to restore snapshot but it is not in the ConfState ` +
        `{${describeConfState(snapshot.confState)}}; should never happen`,
    ),
}

function replication(
  { node, peer, progress }: { node: number; peer: number; progress: Progress },
  action: string,
): LogLine {
  const shown = describeProgress(progress)
  return debug(`${hex(node)} ${action} replication messages to ${hex(peer)} [${shown}]`)
}

function formatEntryId({ index, term }: { readonly index: number; readonly term: number }): string {
  return `[index: ${index}, term: ${term}]`
}

function logState(event: RaftEventOf<'snapshot-restored' | 'snapshot-fast-forwarded'>): string {
  return `[commit: ${event.commit}, lastindex: ${event.lastIndex}, lastterm: ${event.lastTerm}]`
}

function formatLog({ log }: RaftEventOf<'snapshot-restoring'>): string {
  const { unstable } = log
  return (
    `committed=${log.committed}, applied=${log.applied}, applying=${log.applying}, ` +
    `unstable.offset=${unstable.entries.first}, ` +
    `unstable.offsetInProgress=${unstable.offsetInProgress}, ` +
    `len(unstable.Entries)=${unstable.entries.length}`
  )
}

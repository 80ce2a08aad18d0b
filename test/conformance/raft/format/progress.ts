import { isWindowFull, type Progress, sendAllowance } from '../../../../src/etcd/raft/progress.ts'

const STATES: Readonly<Record<Progress['flow']['state'], string>> = {
  probe: 'StateProbe',
  replicate: 'StateReplicate',
  snapshot: 'StateSnapshot',
}

/** Formats as `StateReplicate match=14 next=15 inflight=2[full]`. */
export function describeProgress(progress: Progress): string {
  const { flow, limits } = progress
  const inflight = flow.state === 'replicate' ? flow.lastIndexes.length : 0
  return [
    `${STATES[flow.state]} match=${progress.match} next=${progress.next}`,
    progress.isLearner ? ' learner' : '',
    sendAllowance(progress) === 'none' ? ' paused' : '',
    flow.state === 'snapshot' ? ` pendingSnap=${flow.index}` : '',
    progress.isRecentlyActive ? '' : ' inactive',
    inflight > 0 ? ` inflight=${inflight}` : '',
    flow.state === 'replicate' && isWindowFull(flow, limits) ? '[full]' : '',
  ].join('')
}

/** Formats one line per peer, sorted by ID: `1: StateProbe match=0 next=1`. */
export function describeProgresses(peers: Iterable<Progress>): string {
  return [...peers]
    .sort((a, b) => a.id - b.id)
    .map((progress) => `${progress.id}: ${describeProgress(progress)}\n`)
    .join('')
}

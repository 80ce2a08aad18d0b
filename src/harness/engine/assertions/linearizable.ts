import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../../analysis/linearizability/v2-checker.ts'
import { clientHistory, V2_HISTORY_KINDS } from '../../../analysis/linearizability/v2-history.ts'
import { hostOf } from '../../../base/address.ts'
import { extraDiscoveryHosts } from '../../../world/hosts.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { type RunView, recordsOf } from '../run-view.ts'

/**
 * Checks the v2 and v3 client histories so far, each against its own store.
 * @param allowsStaleReads If false, every v2 read is held to the rules of one with `quorum=true`.
 */
export function checkRunLinearizability(
  view: RunView,
  allowsStaleReads = true,
): LinearizabilityResult {
  const result = checkV2Records(listV2Records(view), allowsStaleReads)
  if (result.kind !== 'linearizable') return result
  const v3 = view.v3Linearizability()
  if (v3.kind !== 'linearizable') return v3
  return { ...result, operations: result.operations + v3.operations }
}

/**
 * Like `checkRunLinearizability`, but a member that starts on restored data or is forced begins a new
 * history. Such a disaster recovery discards writes by design. Returns a violation if there is one.
 */
export function checkEachHistory(view: RunView): LinearizabilityResult {
  const records = listV2Records(view)
  const starts = [{ seq: 0, isForced: false }, ...listRecoveries(view)]
  const results = starts.map(({ seq: from, isForced }, index): LinearizabilityResult => {
    const until = starts[index + 1]?.seq ?? Infinity
    const result = checkV2Records(records.filter(({ seq }) => seq >= from && seq < until))
    // The checker starts with an empty store. A restored one has no v2 keys, but a forced one may.
    const inheritsKeys =
      isForced && records.some(({ seq, event }) => seq < from && event.kind === 'store.changed')
    return result.kind === 'violated' && inheritsKeys ? { kind: 'unknown', steps: 0 } : result
  })
  const v3 = view.v3Linearizability(true)
  const find = (kind: string) => [...results, v3].find((result) => result.kind === kind)
  return find('violated') ?? find('unknown') ?? v3
}

/** Returns the events at which a member has bootstrapped a cluster from stored data. */
const listRecoveries = (view: RunView) =>
  recordsOf(view, 'cluster.bootstrapped').flatMap(({ machine, seq }) => {
    const start = recordsOf(view, 'etcd.configured', machine).findLast((one) => one.seq < seq)
    if (start?.event.bootstrapMode !== 'restart') return []
    return { seq, isForced: start.event.traits.includes('force-new-cluster') }
  })

function listV2Records(view: RunView): readonly TraceRecord[] {
  const { discovery } = view.scenario
  const service = [
    discovery?.ip,
    ...(discovery?.names ?? []),
    ...extraDiscoveryHosts(view.scenario).map(({ ip }) => ip),
  ]
  // The discovery service has its own store.
  return [...view.eventsOfKind(V2_HISTORY_KINDS)].filter(
    ({ event }) => event.kind !== 'client.requested' || !service.includes(hostOf(event.url)),
  )
}

const checkV2Records = (records: readonly TraceRecord[], allowsStaleReads = true) =>
  checkV2Linearizability({ ...clientHistory(records), allowsStaleReads })

export function formatLinearizability(result: LinearizabilityResult): string {
  switch (result.kind) {
    case 'linearizable':
      return `all ${result.operations} operations were linearizable`
    case 'violated':
      return result.message.replace(/\.$/, '')
    case 'unknown':
      return `the result is unknown: the search gave up after ${result.steps} steps`
  }
}

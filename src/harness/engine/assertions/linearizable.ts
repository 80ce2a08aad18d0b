import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../../analysis/linearizability/v2-checker.ts'
import { clientHistory, V2_HISTORY_KINDS } from '../../../analysis/linearizability/v2-history.ts'
import { hostOf } from '../../../base/address.ts'
import { extraDiscoveryHosts } from '../../../world/hosts.ts'
import type { RunView } from '../run-view.ts'

/**
 * Checks the v2 and v3 client histories so far, each against its own store.
 * @param allowsStaleReads If false, every v2 read is held to the rules of one with `quorum=true`.
 */
export function checkRunLinearizability(
  view: RunView,
  allowsStaleReads = true,
): LinearizabilityResult {
  const { discovery } = view.scenario
  const service = [
    discovery?.ip,
    ...(discovery?.names ?? []),
    ...extraDiscoveryHosts(view.scenario).map(({ ip }) => ip),
  ]
  // The discovery service has its own store.
  const records = [...view.eventsOfKind(V2_HISTORY_KINDS)].filter(
    ({ event }) => event.kind !== 'client.requested' || !service.includes(hostOf(event.url)),
  )
  const history = clientHistory(records)
  const operations = history.operations.map((operation) => {
    const { method, url } = operation
    if (allowsStaleReads || method !== 'GET' || /[?&](quorum|wait)=/.test(url)) return operation
    return { ...operation, url: `${url}${url.includes('?') ? '&' : '?'}quorum=true` }
  })
  const result = checkV2Linearizability({ ...history, operations })
  if (result.kind !== 'linearizable') return result
  const v3 = view.v3Linearizability()
  if (v3.kind !== 'linearizable') return v3
  return { ...result, operations: result.operations + v3.operations }
}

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

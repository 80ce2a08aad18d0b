// Decides whether a run tried to write a key, so that asserting its absence means something.

import { keysRouteOf } from '../../../analysis/requests/outcome.ts'
import { decodeUtf8 } from '../../../base/text/utf8.ts'
import { routeOf } from '../../../etcd/api/route.ts'
import { listRequests } from '../../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../../world/actions/action.ts'
import { isAudit, isRequestAction } from '../../../world/actions/action-properties.ts'
import { type RunView, recordsOf } from '../run-view.ts'

/** Returns true if a request, even one that failed, may have written the key or a key below it. */
export const mayHaveBeenWritten = (key: string, view: RunView): boolean =>
  recordsOf(view, 'action.applied').some(
    ({ event: { action } }) =>
      isOpaqueTraffic(action) ||
      listWrittenTexts(action).some((text) => `${text}/`.startsWith(`${key}/`)),
  )

/** Returns true if the requests of an action are random, or have encoded keys and values. */
const isOpaqueTraffic = (action: Action): boolean =>
  (action.kind === 'workload' && !isAudit(action)) ||
  ((action.kind === 'request' || action.kind === 'raw-request') && routeOf(action).kind === 'rpc')

function listWrittenTexts(action: Action): readonly string[] {
  if (action.kind === 'etcdctl') {
    if (action.keyRequest?.operation === 'put') return [action.keyRequest.key]
    return listRequests(action).flatMap(({ name, positionals }) => {
      // The arguments of a lock include those of the program that it runs.
      if (name === 'lock') return positionals
      return name === 'put' || name === 'elect' ? positionals.slice(0, 1) : []
    })
  }
  const route = isRequestAction(action) ? keysRouteOf(action) : undefined
  return route?.operation === 'write' ? [decodeUtf8(route.key)] : []
}

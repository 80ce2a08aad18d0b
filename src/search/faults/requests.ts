// Names the kinds of request of a test. A search gives each kind its turn, and reports those that no
// fault has disturbed.

import { type RoutableRequest, routeOf } from '../../etcd/api/route.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import { recordsOf } from '../../harness/engine/run-view.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import type { MemberChange } from '../../world/actions/action.ts'
import { isRequestAction, type RequestAction } from '../../world/actions/action-properties.ts'
import { isMemberChange } from '../../world/actions/member-changes.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'

export const withoutQuery = (path: string): string => path.replace(/\?.*/, '').replace(/^\/+/, '/')

/** Replaces the IDs and numbers, in which the same request or error can differ between runs. */
export const withoutIds = (text: string): string => text.replace(/(?<!\/v)[\da-f]*\d[\da-f]*/g, '#')

/** Returns an RPC, with its name in client libraries if that differs, or an HTTP method and a route. */
export function nameCall(call: RoutableRequest): string {
  const route = routeOf(call)
  if (route.kind !== 'rpc')
    return `${call.method} ${withoutIds(route.path.split('/', 3).join('/'))}`
  const rpc = route.rpc.replace(/^\w+\./, '')
  return rpc.endsWith('Range') ? `${rpc === 'KV/Range' ? 'get' : 'delete'} (${rpc})` : rpc
}

export function nameAction(action: RequestAction | MemberChange): string {
  if (action.kind === 'raw-request' || action.kind === 'request') return nameCall(action)
  if (action.kind !== 'etcdctl') return action.kind
  return action.keyRequest?.operation ?? `etcdctl ${readCommand(action).name ?? ''}`.trim()
}

/** Returns the requests and the changes of members that the user's own steps have started. */
export function listStepRequests(simulation: Simulation) {
  const own = simulation.steps.flatMap((step) => (step.isGenerated ? [] : step.actions))
  const ids = new Set(own.map(withoutTrigger).map((one) => isRequestAction(one) && one.id))
  return recordsOf(simulation, 'action.applied').flatMap(({ t: at, event: { action } }) => {
    if (!isRequestAction(action) && !isMemberChange(action)) return []
    const isOwn = isRequestAction(action)
      ? ids.has(action.repetition?.step ?? action.id) && !('tool' in action)
      : action.kind !== 'replace-member'
    return isOwn ? { at, action, name: nameAction(action) } : []
  })
}

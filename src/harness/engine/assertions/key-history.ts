// Decides whether a run tried to write a key, so that asserting its absence means something.

import { listRequests } from '../../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../../world/actions/action.ts'
import { isAudit } from '../../../world/actions/action-properties.ts'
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
  action.kind === 'raw-request' ||
  (action.kind === 'request' && action.url.includes('/v3'))

function listWrittenTexts(action: Action): readonly string[] {
  if (action.kind === 'etcdctl') {
    if (action.keyRequest?.operation === 'put') return [action.keyRequest.key]
    return listRequests(action).flatMap(({ name, positionals }) => {
      // The arguments of a lock include those of the program that it runs.
      if (name === 'lock') return positionals
      return name === 'put' || name === 'elect' ? positionals.slice(0, 1) : []
    })
  }
  if (action.kind !== 'request' || ['GET', 'DELETE'].includes(action.method)) return []
  return action.url
    .replace(/^.*?\/v2\/keys/, '')
    .concat('&', action.body)
    .split(/[?&=]/)
    .map(decodeForm)
}

function decodeForm(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '))
  } catch {
    return text
  }
}

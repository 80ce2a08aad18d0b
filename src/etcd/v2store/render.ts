import { formatRfc3339 } from '../../base/date.ts'
import type { NodeView, StoreEvent } from './event.ts'
import { quoteJson } from './go-json-quote.ts'
import { type Store, storeStatistics } from './store.ts'

/**
 * JSON of an event, members in upstream's order, zeros and empty listings left out; no newline.
 * Bytes.
 *
 * @param namespace Taken off the front of every key (3.4: `/1`); what is empty then is left out.
 *
 * Source: etcd v0.4.9, store/event.go and store/node_extern.go.
 */
export function renderEvent(event: StoreEvent, namespace = ''): string {
  const node = renderNode(event.node, namespace)
  const before =
    event.prevNode === null ? '' : `,"prevNode":${renderNode(event.prevNode, namespace)}`
  return `{"action":"${event.action}","node":${node}${before}}`
}

/**
 * JSON of the counters of `/v2/stats/store`; no newline.
 *
 * Source: etcd v0.4.9, store/stats.go, toJson.
 */
export function renderStatistics(store: Store): string {
  return JSON.stringify(storeStatistics(store))
}

/** Piece by piece: a directory can be thousands of levels deep, and each holds all that is below. */
function renderNode(top: NodeView, namespace: string): string {
  if (top.nodes === null) return renderLeaf(top, namespace)
  const pieces: string[] = []
  const left: (NodeView | string)[] = [top]
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    if (typeof next === 'string') pieces.push(next)
    else if (next.nodes === null || next.nodes.length === 0)
      pieces.push(renderLeaf(next, namespace))
    else {
      const indexes = renderIndexes(next)
      pieces.push(`{${renderContent(next, namespace)}"nodes":[`)
      left.push(indexes === '' ? ']}' : `],${indexes}}`)
      for (let place = next.nodes.length - 1; place >= 0; place -= 1) {
        const node = next.nodes[place]
        if (node !== undefined) left.push(node)
        if (place > 0) left.push(',')
      }
    }
  }
  return pieces.join('')
}

function renderLeaf(view: NodeView, namespace: string): string {
  const content = renderContent(view, namespace)
  const indexes = renderIndexes(view)
  return indexes === '' ? `{${content.slice(0, -1)}}` : `{${content}${indexes}}`
}

/** What stands before the nodes; each member ends in a comma. */
function renderContent(view: NodeView, namespace: string): string {
  const key = view.key.slice(namespace.length)
  let members = key === '' ? '' : `"key":${quoteJson(key)},`
  if (view.value !== null) members += `"value":${quoteJson(view.value)},`
  if (view.isDirectory) members += '"dir":true,'
  if (view.expirationUs !== null) {
    members += `"expiration":"${formatRfc3339(view.expirationUs, 9)}",`
  }
  if (view.ttlSeconds !== 0) members += `"ttl":${view.ttlSeconds},`
  return members
}

/** What stands behind the nodes. */
function renderIndexes({ modifiedIndex, createdIndex }: NodeView): string {
  const modified = modifiedIndex === 0 ? '' : `"modifiedIndex":${modifiedIndex}`
  if (createdIndex === 0) return modified
  return `${modified}${modified === '' ? '' : ','}"createdIndex":${createdIndex}`
}

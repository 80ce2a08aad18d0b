import { formatRfc3339 } from '../../base/date.ts'
import type { NodeView, StoreEvent } from './event.ts'
import { quoteJson } from './go-json-quote.ts'
import { type Store, storeStatistics } from './store.ts'

/**
 * Encodes an event as a JSON byte string without a trailing newline. Fields are in upstream's
 * order; zero values and empty listings are omitted.
 *
 * @param namespace Prefix to strip from every key (`/1` in 3.4). A key that becomes empty is
 *   omitted.
 *
 * Source: etcd v0.4.9, store/event.go and store/node_extern.go.
 */
export function renderStoreEvent(event: StoreEvent, namespace = ''): string {
  const node = renderNode(event.node, namespace)
  const before =
    event.prevNode === null ? '' : `,"prevNode":${renderNode(event.prevNode, namespace)}`
  return `{"action":"${event.action}","node":${node}${before}}`
}

/**
 * Returns the JSON body of `/v2/stats/store`, without a trailing newline.
 *
 * Source: etcd v0.4.9, store/stats.go, toJson.
 */
export function renderStoreStatistics(store: Store): string {
  return JSON.stringify(storeStatistics(store))
}

/**
 * Uses an explicit stack and joins the chunks once, because a tree can be thousands of levels deep.
 */
function renderNode(top: NodeView, namespace: string): string {
  if (top.nodes === null) return renderLeaf(top, namespace)
  const chunks: string[] = []
  const stack: (NodeView | string)[] = [top]
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    if (typeof next === 'string') chunks.push(next)
    else if (next.nodes === null || next.nodes.length === 0)
      chunks.push(renderLeaf(next, namespace))
    else {
      const indexes = renderIndexes(next)
      chunks.push(`{${renderContent(next, namespace)}"nodes":[`)
      stack.push(indexes === '' ? ']}' : `],${indexes}}`)
      for (let index = next.nodes.length - 1; index >= 0; index -= 1) {
        const node = next.nodes[index]
        if (node !== undefined) stack.push(node)
        if (index > 0) stack.push(',')
      }
    }
  }
  return chunks.join('')
}

function renderLeaf(view: NodeView, namespace: string): string {
  const content = renderContent(view, namespace)
  const indexes = renderIndexes(view)
  return indexes === '' ? `{${content.slice(0, -1)}}` : `{${content}${indexes}}`
}

/** Renders the fields that precede `nodes`, each with a trailing comma. */
function renderContent(view: NodeView, namespace: string): string {
  const key = view.key.slice(namespace.length)
  let fields = key === '' ? '' : `"key":${quoteJson(key)},`
  if (view.value !== null) fields += `"value":${quoteJson(view.value)},`
  if (view.isDirectory) fields += '"dir":true,'
  if (view.expirationUs !== null) {
    fields += `"expiration":"${formatRfc3339(view.expirationUs, 9)}",`
  }
  if (view.ttlSeconds !== 0) fields += `"ttl":${view.ttlSeconds},`
  return fields
}

/** Renders the fields that follow `nodes`. */
function renderIndexes({ modifiedIndex, createdIndex }: NodeView): string {
  const modified = modifiedIndex === 0 ? '' : `"modifiedIndex":${modifiedIndex}`
  if (createdIndex === 0) return modified
  return `${modified}${modified === '' ? '' : ','}"createdIndex":${createdIndex}`
}

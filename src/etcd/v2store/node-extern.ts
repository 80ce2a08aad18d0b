import type { NodeView } from './event.ts'
import type { StoreNode } from './node.ts'

/** Returns the response form of a node at `nowUs`, without its children. */
export function toNodeView(node: StoreNode, nowUs: number): NodeView {
  return {
    key: node.path,
    value: node.kind === 'file' ? node.value : null,
    isDirectory: node.kind === 'directory',
    expirationUs: node.expirationUs,
    ttlSeconds: node.expirationUs === null ? 0 : ttlSecondsAt(node.expirationUs, nowUs),
    nodes: null,
    modifiedIndex: node.modifiedIndex,
    createdIndex: node.createdIndex,
  }
}

/**
 * Returns the remaining TTL in seconds, rounded up. Past the expiration it is negative, truncated
 * towards zero.
 *
 * Source: etcd v0.4.9, store/node.go, ExpirationAndTTL.
 */
export function ttlSecondsAt(expirationUs: number, nowUs: number): number {
  // Adding 0 turns -0 into 0.
  return Math.ceil((expirationUs - nowUs) / 1_000_000) + 0
}

/** Returns the `node` of a delete event, which has the key and indexes but no value or TTL. */
export function toDeletedNodeView(
  node: StoreNode,
  { index, setsDirFlag }: { readonly index: number; readonly setsDirFlag: boolean },
): NodeView {
  return {
    key: node.path,
    value: null,
    isDirectory: setsDirFlag && node.kind === 'directory',
    expirationUs: null,
    ttlSeconds: 0,
    nodes: null,
    modifiedIndex: index,
    createdIndex: node.createdIndex,
  }
}

import { assertDefined } from '../../base/assert.ts'
import { compareStrings } from '../../base/sorted.ts'
import type { NodeView, StoreResult } from './event.ts'
import { BUCKET_SLOTS, type Directory, type StoreNode } from './node.ts'
import { toNodeView } from './node-extern.ts'
import type { GetOptions, ListingDraw } from './options.ts'
import { failOperation, toLookupFailure } from './outcome.ts'
import { isHidden, normalizeKey } from './path.ts'
import type { Store } from './store.ts'
import { findNode } from './tree.ts'

/**
 * Reads a key, or lists a directory without its hidden children. Updates the statistics.
 *
 * Errors: 100 (cause: the first missing component), 104 (cause: the component that is a file).
 *
 * Source: etcd v0.4.9, store/store.go, Get; store/node_extern.go, loadInternalNode.
 */
export function getKey(store: Store, path: string, options: GetOptions): StoreResult {
  const lookup = findNode(store, normalizeKey(path))
  if (lookup.kind !== 'found') return failOperation(store, 'gets', toLookupFailure(lookup))
  store.counters.getsSuccess += 1
  const node = listNode(lookup.node, options)
  return { kind: 'event', event: { action: 'get', node, prevNode: null, isRefresh: false } }
}

/** Returns the node at `path` without updating the statistics. For the server's internal reads. */
export function peekNode(store: Store, path: string): StoreNode | undefined {
  const lookup = findNode(store, normalizeKey(path))
  return lookup.kind === 'found' ? lookup.node : undefined
}

/**
 * Returns a directory's children, including hidden ones, sorted by key. Empty if `path` is not a
 * directory.
 */
export function listChildren(store: Store, path: string): readonly StoreNode[] {
  const node = peekNode(store, path)
  if (node?.kind !== 'directory') return []
  return [...node.children.values()].sort((a, b) => compareStrings(a.path, b.path))
}

/** Counts the non-hidden files under a directory, recursively. */
export function countFiles(store: Store, path: string): number {
  const top = peekNode(store, path)
  const stack = top === undefined ? [] : [top]
  let count = 0
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node.kind === 'file') count += 1
    else for (const child of node.children.values()) if (!isHidden(child.path)) stack.push(child)
  }
  return count
}

/** Iterative, because a tree thousands of levels deep would overflow the call stack. */
function listNode(top: StoreNode, options: GetOptions): NodeView {
  const views: NodeView[] = []
  const stack: { readonly node: StoreNode; readonly into: NodeView[] }[] = [
    { node: top, into: views },
  ]
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { node, into } = next
    const view = toNodeView(node, options.nowUs)
    if (node.kind === 'file' || !(node === top || options.isRecursive)) {
      into.push(view)
      continue
    }
    const children = options.isSorted ? sortedChildren(node) : mapIterationOrder(node, options.draw)
    const nodes: NodeView[] = []
    into.push({ ...view, nodes })
    for (const child of children.reverse()) {
      if (!isHidden(child.path)) stack.push({ node: child, into: nodes })
    }
  }
  return assertDefined(views[0], 'the listing contains its top node')
}

function sortedChildren(directory: Directory): StoreNode[] {
  return [...directory.children.values()].sort((a, b) => compareStrings(a.path, b.path))
}

/**
 * Returns the children in Go's map iteration order: up to eight in slot order from a random
 * starting slot, more than eight shuffled.
 */
function mapIterationOrder(directory: Directory, draw: ListingDraw): StoreNode[] {
  const { slots, children } = directory
  if (children.size === 0) return []
  if (slots === null) return shuffle([...children.values()], draw)
  const start = draw(0, BUCKET_SLOTS - 1)
  const ordered: StoreNode[] = []
  for (let step = 0; step < BUCKET_SLOTS; step += 1) {
    const name = slots[(start + step) % BUCKET_SLOTS] ?? null
    const child = name === null ? undefined : children.get(name)
    if (child !== undefined) ordered.push(child)
  }
  return ordered
}

function shuffle(nodes: StoreNode[], draw: ListingDraw): StoreNode[] {
  const remaining = nodes
  const ordered: StoreNode[] = []
  while (remaining.length > 1) {
    ordered.push(...remaining.splice(draw(0, remaining.length - 1), 1))
  }
  return [...ordered, ...remaining]
}

import { assertDefined } from '../../base/assert.ts'
import { addExpiry, removeExpiry, toMutableExpiries } from './expiry.ts'
import {
  addChild,
  createDirectory,
  type Directory,
  digestNode,
  type FileNode,
  type MutableDirectory,
  reinsertChild,
  removeChild,
  replaceChild,
  type StoreNode,
  setDirectoryExpiration,
  toMutableDirectory,
  visitPostOrder,
} from './node.ts'
import { baseName, joinPath, splitPath } from './path.ts'
import type { Store } from './store.ts'
import { storeTraits } from './version-profile.ts'

export type NodeLookup =
  | { readonly kind: 'found'; readonly node: StoreNode }
  /** `path` is the first component that does not exist. */
  | { readonly kind: 'missing'; readonly path: string }
  /** `path` is a component that is a file instead of a directory. */
  | { readonly kind: 'blocked'; readonly path: string }

/** Looks up the node at a normalized path. */
export function findNode(store: Store, path: string): NodeLookup {
  let node: StoreNode = store.root
  for (const component of splitPath(path)) {
    if (node.kind === 'file') return { kind: 'blocked', path: node.path }
    const child: StoreNode | undefined = node.children.get(component)
    if (child === undefined) return { kind: 'missing', path: joinPath(node.path, component) }
    node = child
  }
  return { kind: 'found', node }
}

/**
 * Inserts a new node. Missing parent directories are created with the node's created index and no
 * TTL. No ancestor may be a file.
 */
export function insertNode(store: Store, node: StoreNode): void {
  addChild(mutableParent(store, node.path, node.createdIndex), baseName(node.path), node)
  trackNode(store, node)
}

/**
 * Replaces a file by deleting and inserting, as upstream does, so the node may move to an earlier
 * slot of its directory.
 */
export function reinsertFile(store: Store, before: FileNode, after: StoreNode): void {
  reinsertChild(mutableParent(store, after.path, 0), baseName(after.path), after)
  untrackNode(store, before)
  trackNode(store, after)
}

/** Replaces a file, keeping its slot in the directory. */
export function replaceNode(store: Store, before: StoreNode, after: StoreNode): void {
  replaceChild(mutableParent(store, after.path, 0), baseName(after.path), after)
  untrackNode(store, before)
  trackNode(store, after)
}

/** Removes a subtree and calls `onRemoved` for each of its paths, children first. */
export function removeNode(store: Store, node: StoreNode, onRemoved: (path: string) => void): void {
  removeChild(mutableParent(store, node.path, 0), baseName(node.path))
  visitPostOrder(node, (removed) => {
    untrackNode(store, removed)
    onRemoved(removed.path)
  })
}

/**
 * Sets a directory's expiration and returns the updated directory. Its modified index is unchanged.
 */
export function updateDirectoryTtl(
  store: Store,
  directory: Directory,
  expirationUs: number | null,
): Directory {
  untrackNode(store, directory)
  const parent = mutableParent(store, directory.path, 0)
  const mutable = mutableChild(parent, baseName(directory.path), directory, store)
  setDirectoryExpiration(mutable, expirationUs)
  trackNode(store, mutable)
  return mutable
}

/**
 * Returns the parent directory of `path`, after making all ancestors mutable and creating missing
 * ones.
 */
function mutableParent(store: Store, path: string, createdIndex: number): MutableDirectory {
  const root = toMutableDirectory(store.root, store.owner)
  store.root = root
  let directory = root
  const components = splitPath(path)
  for (let depth = 0; depth < components.length - 1; depth += 1) {
    const name = assertDefined(components[depth], 'depth is within the path')
    const child = directory.children.get(name)
    directory =
      child?.kind === 'directory'
        ? mutableChild(directory, name, child, store)
        : createChildDirectory(directory, name, createdIndex, store)
  }
  return directory
}

function mutableChild(
  parent: MutableDirectory,
  name: string,
  child: Directory,
  store: Store,
): MutableDirectory {
  const mutable = toMutableDirectory(child, store.owner)
  if (mutable !== child) replaceChild(parent, name, mutable)
  return mutable
}

function createChildDirectory(
  parent: MutableDirectory,
  name: string,
  createdIndex: number,
  store: Store,
): MutableDirectory {
  const path = joinPath(parent.path, name)
  const init = { path, createdIndex, modifiedIndex: createdIndex, expirationUs: null }
  const child = createDirectory(init, store.owner)
  addChild(parent, name, child)
  trackNode(store, child)
  return child
}

function trackNode(store: Store, node: StoreNode): void {
  if (store.cachedDigest !== null) store.cachedDigest = (store.cachedDigest + digestNode(node)) | 0
  if (node.expirationUs === null) return
  const expiries = toMutableExpiries(store.expiries, store.owner)
  addExpiry(expiries, node, storeTraits(store.etcdVersion))
  store.expiries = expiries
}

function untrackNode(store: Store, node: StoreNode): void {
  if (store.cachedDigest !== null) store.cachedDigest = (store.cachedDigest - digestNode(node)) | 0
  if (node.expirationUs === null) return
  const expiries = toMutableExpiries(store.expiries, store.owner)
  removeExpiry(expiries, node, storeTraits(store.etcdVersion))
  store.expiries = expiries
}

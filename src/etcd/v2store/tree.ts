import { present } from '../../base/assert.ts'
import { addExpiry, dropExpiry, ownExpiries } from './expiry.ts'
import {
  addChild,
  createDirectory,
  type Directory,
  dropChild,
  type FileNode,
  type OwnDirectory,
  ownDirectory,
  replaceChild,
  type StoreNode,
  setDirectoryExpiration,
  supplantChild,
  visitUpwards,
} from './node.ts'
import { baseName, componentsOf, joinPath } from './path.ts'
import type { Store } from './store.ts'
import { traitsOf } from './version-profile.ts'

/** What stands at a path. */
export type Finding =
  | { readonly kind: 'found'; readonly node: StoreNode }
  /** `path` is the first component that does not exist. */
  | { readonly kind: 'missing'; readonly path: string }
  /** `path` is the file that stands where a directory was needed. */
  | { readonly kind: 'blocked'; readonly path: string }

/** Looks for the node at a clean path. */
export function findNode(store: Store, path: string): Finding {
  let node: StoreNode = store.root
  for (const component of componentsOf(path)) {
    if (node.kind === 'file') return { kind: 'blocked', path: node.path }
    const child: StoreNode | undefined = node.children.get(component)
    if (child === undefined) return { kind: 'missing', path: joinPath(node.path, component) }
    node = child
  }
  return { kind: 'found', node }
}

/**
 * Puts a node where none is. Missing directories above it are made with the node's created index
 * and live for ever. The way must not be blocked.
 */
export function insertNode(store: Store, node: StoreNode): void {
  addChild(ownParent(store, node.path, node.createdIndex), baseName(node.path), node)
  count(store, node)
}

/**
 * Puts a node where a file is. As upstream takes that out first, the node gets the first free slot of the directory,
 * maybe another.
 */
export function supplantFile(store: Store, before: FileNode, after: StoreNode): void {
  supplantChild(ownParent(store, after.path, 0), baseName(after.path), after)
  discount(store, before)
  count(store, after)
}

/** Puts a file in the place of a file; the slot in the directory stays. */
export function replaceNode(store: Store, before: StoreNode, after: StoreNode): void {
  replaceChild(ownParent(store, after.path, 0), baseName(after.path), after)
  discount(store, before)
  count(store, after)
}

/** Takes a node out with everything below it; tells every path that goes, children first. */
export function removeNode(store: Store, node: StoreNode, onGone: (path: string) => void): void {
  dropChild(ownParent(store, node.path, 0), baseName(node.path))
  visitUpwards(node, (gone) => {
    discount(store, gone)
    onGone(gone.path)
  })
}

/** Changes a directory's lifetime and gives it; its modified index stays. */
export function changeLifetime(
  store: Store,
  directory: Directory,
  expirationUs: number | null,
): Directory {
  discount(store, directory)
  const parent = ownParent(store, directory.path, 0)
  const own = ownChild(parent, baseName(directory.path), directory, store)
  setDirectoryExpiration(own, expirationUs)
  count(store, own)
  return own
}

/** The directory above a path, made changeable together with all above it. */
function ownParent(store: Store, path: string, createdIndex: number): OwnDirectory {
  const root = ownDirectory(store.root, store.owner)
  store.root = root
  let directory = root
  const components = componentsOf(path)
  for (let depth = 0; depth < components.length - 1; depth += 1) {
    const name = present(components[depth], 'a path has its components')
    const child = directory.children.get(name)
    directory =
      child?.kind === 'directory'
        ? ownChild(directory, name, child, store)
        : makeChild(directory, name, createdIndex, store)
  }
  return directory
}

function ownChild(
  parent: OwnDirectory,
  name: string,
  child: Directory,
  store: Store,
): OwnDirectory {
  const own = ownDirectory(child, store.owner)
  if (own !== child) replaceChild(parent, name, own)
  return own
}

function makeChild(
  parent: OwnDirectory,
  name: string,
  createdIndex: number,
  store: Store,
): OwnDirectory {
  const path = joinPath(parent.path, name)
  const seed = { path, createdIndex, modifiedIndex: createdIndex, expirationUs: null }
  const child = createDirectory(seed, store.owner)
  addChild(parent, name, child)
  count(store, child)
  return child
}

function count(store: Store, node: StoreNode): void {
  store.contentDigest = (store.contentDigest + node.digest) | 0
  if (node.expirationUs === null) return
  const expiries = ownExpiries(store.expiries, store.owner)
  addExpiry(expiries, node, traitsOf(store.edition))
  store.expiries = expiries
}

function discount(store: Store, node: StoreNode): void {
  store.contentDigest = (store.contentDigest - node.digest) | 0
  if (node.expirationUs === null) return
  const expiries = ownExpiries(store.expiries, store.owner)
  dropExpiry(expiries, node, traitsOf(store.edition))
  store.expiries = expiries
}

import { foldNumber, hashText } from '../../base/hash.ts'

/**
 * Copy-on-write ownership token, compared by identity. A store may mutate a structure in place only
 * if it holds the same token; otherwise it copies the structure first. Cloning a store gives both
 * stores new tokens, so all existing structures become shared and immutable.
 */
export interface Owner {
  readonly kind: 'owner'
}

interface NodeFields {
  /** Normalized absolute path, as a byte string. */
  readonly path: string
  readonly createdIndex: number
  readonly modifiedIndex: number
  /** Unix time in microseconds; null without a TTL. */
  readonly expirationUs: number | null
}

/** A key with a value. Immutable: a write replaces the node. */
export interface FileNode extends NodeFields {
  readonly kind: 'file'
  /** Byte string. */
  readonly value: string
  readonly valueHash: number
}

/** A directory node. Only its owner may mutate it. */
export interface Directory extends NodeFields {
  readonly kind: 'directory'
  readonly owner: Owner
  /** Keyed by base name. */
  readonly children: ReadonlyMap<string, StoreNode>
  /**
   * Models the iteration order of a Go map: the child names in the slots of its single bucket.
   * Becomes null permanently when a ninth child is added; listing order is then fully random.
   */
  readonly slots: readonly (string | null)[] | null
}

export type StoreNode = FileNode | Directory

export interface MutableDirectory extends NodeFields {
  readonly kind: 'directory'
  readonly owner: Owner
  expirationUs: number | null
  readonly children: Map<string, StoreNode>
  slots: (string | null)[] | null
}

/** Number of entries in one bucket of a Go map. */
export const BUCKET_SLOTS = 8

/** The fields needed to create a file or directory node. */
export interface NodeInit {
  readonly path: string
  readonly createdIndex: number
  readonly modifiedIndex: number
  readonly expirationUs: number | null
}

/**
 * Cache of recently created files, by modified index. The members of a cluster create identical
 * nodes at about the same time and can share them.
 */
const fileCache = new Array<FileNode | undefined>(64).fill(undefined)

/** Creates a file node, or returns an identical cached one. */
export function createFile(init: NodeInit, value: string): FileNode {
  const { path, createdIndex, modifiedIndex, expirationUs } = init
  const slot = modifiedIndex % fileCache.length
  const cached = fileCache[slot]
  if (cached !== undefined && matchesInit(cached, init) && cached.value === value) return cached
  const valueHash = hashText(value, 1)
  const kind = 'file'
  const file = { kind, path, createdIndex, modifiedIndex, expirationUs, valueHash, value } as const
  fileCache[slot] = file
  return file
}

function matchesInit(node: StoreNode, init: NodeInit): boolean {
  const hasSameIndexes =
    node.modifiedIndex === init.modifiedIndex && node.createdIndex === init.createdIndex
  return hasSameIndexes && node.expirationUs === init.expirationUs && node.path === init.path
}

export function createDirectory(init: NodeInit, owner: Owner): MutableDirectory {
  const { path, createdIndex, modifiedIndex, expirationUs } = init
  const children = new Map<string, StoreNode>()
  const kind = 'directory'
  const slots: (string | null)[] = []
  return { kind, path, createdIndex, modifiedIndex, expirationUs, owner, children, slots }
}

/**
 * Copy-on-write: returns the directory if `owner` owns it, otherwise a shallow copy owned by
 * `owner`.
 */
export function toMutableDirectory(directory: Directory, owner: Owner): MutableDirectory {
  // A matching owner token means that the directory is not shared.
  if (directory.owner === owner) return directory as MutableDirectory
  const { slots } = directory
  return {
    ...directory,
    owner,
    children: new Map(directory.children),
    slots: slots === null ? null : [...slots],
  }
}

/** Sets a directory's expiration without changing its modified index. */
export function setDirectoryExpiration(
  directory: MutableDirectory,
  expirationUs: number | null,
): void {
  directory.expirationUs = expirationUs
}

/** Adds a new child in the first free slot. */
export function addChild(directory: MutableDirectory, name: string, child: StoreNode): void {
  directory.children.set(name, child)
  if (directory.slots === null) return
  const free = directory.slots.indexOf(null)
  if (free >= 0) directory.slots[free] = name
  else if (directory.slots.length < BUCKET_SLOTS) directory.slots.push(name)
  else directory.slots = null
}

/** Replaces a child, keeping its slot. */
export function replaceChild(directory: MutableDirectory, name: string, child: StoreNode): void {
  directory.children.set(name, child)
}

/** Replaces a child as if by delete and insert, which moves it to the first free slot. */
export function reinsertChild(directory: MutableDirectory, name: string, child: StoreNode): void {
  directory.children.set(name, child)
  const { slots } = directory
  const free = slots === null ? -1 : slots.indexOf(null)
  const slot = slots === null ? -1 : slots.indexOf(name)
  if (slots === null || free < 0 || free > slot) return
  slots[free] = name
  slots[slot] = null
}

/** Removes a child and frees its slot. */
export function removeChild(directory: MutableDirectory, name: string): void {
  directory.children.delete(name)
  const slot = directory.slots?.indexOf(name) ?? -1
  if (directory.slots !== null && slot >= 0) directory.slots[slot] = null
}

/** Visits a subtree in post-order: children before their directory. */
export function visitPostOrder(top: StoreNode, visit: (node: StoreNode) => void): void {
  // Collects the nodes parent first, last child first. The reverse of that order is post-order.
  const preOrder: StoreNode[] = []
  const stack = [top]
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    preOrder.push(node)
    if (node.kind === 'directory') for (const child of node.children.values()) stack.push(child)
  }
  for (let node = preOrder.pop(); node !== undefined; node = preOrder.pop()) visit(node)
}

/** Returns a 32-bit hash of path, value, indexes and expiration; children not included. */
export function digestNode(node: StoreNode): number {
  const value = node.kind === 'file' ? node.valueHash : 0
  const indexes = foldNumber(foldNumber(value, node.createdIndex), node.modifiedIndex)
  return hashText(node.path, foldNumber(indexes, node.expirationUs ?? -1))
}

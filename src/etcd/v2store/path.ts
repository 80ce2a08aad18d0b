import { cleanPath } from '../../base/go/path.ts'
import { memoize } from '../../base/memoize.ts'

/** Size of the path caches. Workloads tend to reuse a small set of keys. */
const MAX_CACHED_PATHS = 1024

/**
 * Returns the absolute path without empty, `.` or `..` components and without a trailing slash.
 *
 * @param path Byte string; the leading slash is optional. An empty path yields `/`.
 *
 * Source: Go, path.Clean(path.Join("/", key)), as used in etcd v0.4.9 store/store.go.
 */
export const normalizeKey: (path: string) => string = memoize(
  (path: string) => cleanPath(`/${path}`),
  { maxEntries: MAX_CACHED_PATHS },
)

export function joinPath(directory: string, name: string): string {
  return directory === '/' ? `/${name}` : `${directory}/${name}`
}

/** Returns the last component of a normalized path; empty for the root. */
export function baseName(path: string): string {
  // Reuses the cached component: V8 would have to hash a new substring for every Map lookup.
  return splitPath(path).at(-1) ?? ''
}

/**
 * Returns true if the last component starts with an underscore, which hides the node from listings.
 */
export function isHidden(path: string): boolean {
  return path.startsWith('_', path.lastIndexOf('/') + 1)
}

/**
 * Splits a normalized path into components; the root has none. Memoized because each member splits
 * a path four times per write.
 */
export const splitPath: (path: string) => readonly string[] = memoize(
  (path: string) => (path === '/' ? [] : path.slice(1).split('/')),
  { maxEntries: MAX_CACHED_PATHS },
)

/** Returns true if `path` is a descendant of `directory`. Both must be normalized. */
export function isDescendant(path: string, directory: string): boolean {
  return directory === '/' ? path !== '/' : path.startsWith(`${directory}/`)
}

/**
 * Returns true if the part of `key` below the watched path contains a hidden component.
 *
 * Source: etcd v0.4.9, store/watcher_hub.go, isHidden.
 */
export function isHiddenBelow(key: string, watched: string): boolean {
  if (watched.length > key.length) return false
  const rest = key.slice(watched.length)
  return rest.startsWith('_') || rest.includes('/_')
}

import { cleanPath } from '../../base/go/path.ts'
import { memoize } from '../../base/memoize.ts'

/** Paths that are remembered: members come back to those of a small key space all the time. */
const MAX_PATHS = 1024

/**
 * Gives the path from the root without empty, `.` and `..` components or a slash at its end.
 *
 * @param path Bytes; a slash in front may be missing. The empty path gives `/`.
 *
 * Source: Go, path.Clean(path.Join("/", key)), as etcd v0.4.9 store/store.go applies it.
 */
export const normalizeKey: (path: string) => string = memoize(
  (path: string) => cleanPath(`/${path}`),
  { maxEntries: MAX_PATHS },
)

/** Path of a child. */
export function joinPath(directory: string, name: string): string {
  return directory === '/' ? `/${name}` : `${directory}/${name}`
}

/** Last component of a clean path; empty for the root. */
export function baseName(path: string): string {
  // Not cut out anew: V8 would have to hash it before it can look for it in a directory.
  return componentsOf(path).at(-1) ?? ''
}

/** Whether listings leave a clean path out: its last component begins with an underscore. */
export function isHidden(path: string): boolean {
  return path.startsWith('_', path.lastIndexOf('/') + 1)
}

/**
 * The components of a clean path; none for the root. Each member of a cluster takes a changed path
 * apart four times.
 */
export const componentsOf: (path: string) => readonly string[] = memoize(
  (path: string) => (path === '/' ? [] : path.slice(1).split('/')),
  { maxEntries: MAX_PATHS },
)

/** Whether a path lies below a directory, both clean. */
export function isBelow(path: string, directory: string): boolean {
  return directory === '/' ? path !== '/' : path.startsWith(`${directory}/`)
}

/**
 * Whether what lies between a watched path and a changed key is hidden from the watcher.
 *
 * Source: etcd v0.4.9, store/watcher_hub.go, isHidden.
 */
export function isHiddenBelow(key: string, watched: string): boolean {
  if (watched.length > key.length) return false
  const rest = key.slice(watched.length)
  return rest.startsWith('_') || rest.includes('/_')
}

/** Orders bytes as Go does; total. */
export function compareBytes(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}

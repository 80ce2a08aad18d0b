// Compares the paths of a machine's files by whole components.

import { cleanPath } from '../../base/go/path.ts'

/** Returns true if a path is the directory or lies below it. */
export const isWithin = (path: string, directory: string): boolean =>
  `${cleanPath(path)}/`.startsWith(cleanPath(directory).replace(/\/?$/, '/'))

/** The directories that systemd keeps in memory, or empties at boot. Source: file-hierarchy(7). */
const VOLATILE_DIRECTORIES = ['/run', '/var/run', '/tmp', '/dev/shm']

/** Returns the directory above a path whose contents a reboot loses, if there is one. */
export const findVolatileParent = (path: string): string | undefined =>
  VOLATILE_DIRECTORIES.find((directory) => isWithin(path, directory))

/** Returns the absolute paths in a command line or a script. They may contain wildcards and variables. */
export const listPaths = (text: string): readonly string[] =>
  text
    .split(/[\s'"`;|&()<>=,:]+/)
    // A path may be attached to a short option, or follow a variable that names a root directory.
    .map((word) => word.replace(/^(-\w*|\$\{?\w+\}?)(?=\/)/, ''))
    .filter((word) => word.startsWith('/'))

/** A wildcard, a variable or a brace expansion of the shell. */
const PLACEHOLDER = /\*|\?|\[.*?\]|\$\{?\w*\}?|\{.*/

const componentsOf = (path: string): readonly string[] => cleanPath(path).split('/').slice(1)

function matchesComponent(pattern: string, name: string): boolean {
  const literals = pattern.split(PLACEHOLDER).map((text) => text.replace(/\W/g, '\\$&'))
  return new RegExp(`^${literals.join('.*')}$`).test(name)
}

/** Returns true if a path of `listPaths` can mean `path`, something below it, or a parent other than `/`. */
export function overlaps(pattern: string, path: string): boolean {
  const names = componentsOf(path)
  return (
    path.startsWith('/') &&
    componentsOf(pattern)
      .slice(0, names.length)
      .every((part, at) => matchesComponent(part, names[at] ?? ''))
  )
}

/** Returns true if a path of `listPaths` can mean exactly `path`. */
export const canMean = (pattern: string, path: string): boolean =>
  componentsOf(pattern).length === componentsOf(path).length && overlaps(pattern, path)

export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

export const parentOf = (path: string): string => cleanPath(`${path}/..`)

/** Returns true if a pattern with the wildcards of glob(7) matches a path. */
export function matchesGlob(pattern: string, path: string): boolean {
  const source = pattern.replace(/\[(!?)(\w(?:[\w.]|-(?=\w))*)\]|\W/g, (text, not, set) => {
    if (set !== undefined) return `[${not === '' ? '' : '^'}${dropEmptyRanges(set)}]`
    return text === '*' ? '[^/]*' : text === '?' ? '[^/]' : `\\${text}`
  })
  return new RegExp(`^${source}$`).test(path)
}

/** A range that runs backwards matches nothing, but is an error in a regular expression. */
const dropEmptyRanges = (set: string): string =>
  set.replace(/(.)-(.)|-/g, (range, from, to) => (from <= to ? range : '')).replace(/^-|-$/g, '')

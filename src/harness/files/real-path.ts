import { readlinkSync, realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path'

/**
 * Returns the absolute path, without symbolic links, of the file that `path` names, or would name
 * once it and its directories have been created. So it follows a dangling link too.
 */
export const toRealPath = (path: string): string => followLinks(path, new Set())

function followLinks(path: string, followed: Set<string>): string {
  try {
    // Only the native function resolves `link/..` as the operating system does.
    return realpathSync.native(path)
  } catch {
    if (dirname(path) === path) return resolve(path)
  }
  const directory = followLinks(dirname(path), followed)
  const entry = join(directory, basename(path))
  const target = followed.has(entry) ? undefined : tryReadLink(entry)
  if (target === undefined) return entry
  followed.add(entry)
  return followLinks(isAbsolute(target) ? target : `${directory}${sep}${target}`, followed)
}

function tryReadLink(path: string): string | undefined {
  try {
    return readlinkSync(path)
  } catch {
    return undefined
  }
}

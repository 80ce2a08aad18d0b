import { statSync } from 'node:fs'

/**
 * Returns the type of a path, or `missing` if it does not exist or `stat` fails for any other
 * reason.
 */
export function pathKind(path: string): 'file' | 'directory' | 'missing' {
  try {
    return statSync(path).isDirectory() ? 'directory' : 'file'
  } catch {
    return 'missing'
  }
}

import type { ButaneEntry, ButanePath } from './butane-report.ts'

/** Returns an error entry at `path` plus `subpath`, or no entry if `problem` is undefined. */
export function errorAt(
  path: ButanePath,
  subpath: ButanePath,
  problem: string | undefined,
): readonly ButaneEntry[] {
  return entryAt('error', [...path, ...subpath], problem)
}

/** Returns a warning entry at `path` plus `subpath`, or no entry if `problem` is undefined. */
export function warningAt(
  path: ButanePath,
  subpath: ButanePath,
  problem: string | undefined,
): readonly ButaneEntry[] {
  return entryAt('warning', [...path, ...subpath], problem)
}

function entryAt(
  kind: ButaneEntry['kind'],
  path: ButanePath,
  message: string | undefined,
): readonly ButaneEntry[] {
  return message === undefined ? [] : [{ kind, path, message }]
}

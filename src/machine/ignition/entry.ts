import type { ButaneEntry, ButanePath } from './butane-report.ts'

/** Entries of the report at a path below a struct; none for a problem that is undefined. */
export function errorAt(
  path: ButanePath,
  below: ButanePath,
  problem: string | undefined,
): readonly ButaneEntry[] {
  return entryAt('error', [...path, ...below], problem)
}

/** The same as a warning. */
export function warningAt(
  path: ButanePath,
  below: ButanePath,
  problem: string | undefined,
): readonly ButaneEntry[] {
  return entryAt('warning', [...path, ...below], problem)
}

function entryAt(
  kind: ButaneEntry['kind'],
  path: ButanePath,
  message: string | undefined,
): readonly ButaneEntry[] {
  return message === undefined ? [] : [{ kind, path, message }]
}

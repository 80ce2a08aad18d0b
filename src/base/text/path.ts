/** Begins a path that is relative to the project; see harness/scenario/user-data-reference.ts. */
export const REFERENCE_PREFIX = 'ref:'

/** Resolves a path that is written in the file `from`. A browser has no `node:path`. */
export function resolvePath(from: string, path: string): string {
  if (path.startsWith(REFERENCE_PREFIX) || /^([a-z]:)?[/\\]/i.test(path)) return path
  const parts: string[] = []
  for (const part of [...from.split(/[/\\]/).slice(0, -1), ...path.split(/[/\\]/)]) {
    if (part === '..' && !['', '..'].includes(parts.at(-1) ?? '')) parts.pop()
    else if (part !== '.') parts.push(part)
  }
  return parts.join('/')
}

import { partitionPoint } from '../../base/sorted.ts'

/**
 * Line numbers of keys and list elements, found by plain text search as in the upstream validator.
 */
export interface LineIndex {
  readonly keyLines: ReadonlyMap<string, readonly number[]>
  readonly elementLines: readonly number[]
}

const KEY = /^ *(?! )-? ?(.*?):/
const ELEMENT = /^ *-/

/**
 * Builds the index. Like upstream, it strips carriage returns and ignores indentation, quotes and
 * block scalars.
 *
 * Source: coreos-cloudinit 1.14, config/validate/node.go, find.
 */
export function indexLines(text: string): LineIndex {
  const keyLines = new Map<string, number[]>()
  const elementLines: number[] = []
  const lines = text.replaceAll('\r', '').split('\n')
  for (const [position, line] of lines.entries()) {
    const key = KEY.exec(line)?.[1]
    if (key !== undefined) {
      const found = keyLines.get(key)
      if (found === undefined) keyLines.set(key, [position + 1])
      else found.push(position + 1)
    }
    if (ELEMENT.test(line)) elementLines.push(position + 1)
  }
  return { keyLines, elementLines }
}

/** Returns the first line at or after `from` that has the key, or undefined. */
export function findKey(index: LineIndex, key: string, from: number): number | undefined {
  // As upstream, an empty name matches any key.
  if (key === '') return firstFrom([...index.keyLines.values()].flat().sort(byNumber), from)
  return firstFrom(index.keyLines.get(key) ?? [], from)
}

/** Returns up to `count` lines at or after `from` that look like list items. */
export function findElements(index: LineIndex, from: number, count: number): readonly number[] {
  const first = partitionPoint(index.elementLines, (line) => line < from)
  return index.elementLines.slice(first, first + count)
}

const byNumber = (a: number, b: number): number => a - b

const firstFrom = (lines: readonly number[], from: number): number | undefined =>
  lines[partitionPoint(lines, (line) => line < from)]

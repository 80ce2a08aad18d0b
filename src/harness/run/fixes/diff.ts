import { createTwoFilesPatch, diffLines, FILE_HEADERS_ONLY } from 'diff'
import type { EditFix } from '../../../analysis/diagnosis/fixes/fix.ts'
import { escapeOutput } from '../../../base/text/escape.ts'
import { mayHaveSecret, REDACTED, redactText } from '../../../base/text/redact.ts'

/** A file before and after an edit, exactly as on disk. */
export interface FileChange {
  /** The path as the user gave it, with `/` as separator. */
  readonly file: string
  readonly before: string
  readonly after: string
}

/** Removes a byte order mark, and converts CRLF to LF. */
export const normalizeText = (text: string): string =>
  text.replace(/^\ufeff/, '').replaceAll('\r\n', '\n')

/** Undoes `normalizeText` on an edited text. Unchanged lines keep their own line endings. */
export function restoreText(original: string, edited: string): string {
  const mark = original.startsWith('\ufeff') ? '\ufeff' : ''
  const lines = original.slice(mark.length).split(/(?<=\n)/)
  const parts = diffLines(normalizeText(original), edited).map(
    ({ added, removed, count, value }) => {
      if (added) return original.includes('\r\n') ? value.replaceAll('\n', '\r\n') : value
      const own = lines.splice(0, count).join('')
      return removed ? '' : own
    },
  )
  return mark + parts.join('')
}

const CONTEXT_LINES = 3

/**
 * Formats a unified diff. A redacted line would not apply, so a file that may contain a secret gets
 * no context lines. Returns undefined if a changed line itself has a secret, or cannot be printed.
 */
export function formatDiff(
  changes: readonly FileChange[],
): Pick<EditFix, 'diff' | 'directory'> | undefined {
  if (changes.some(changesSecret)) return undefined
  const directory = chooseDirectory(changes.map(({ file }) => file))
  const diffs = changes.map(({ file, before, after }) => {
    const path = file.slice(directory.length)
    const context = mayHaveSecret(before) ? 0 : CONTEXT_LINES
    // `patch` reads a file name only up to the first space, unless a tab and a label follow the
    // name.
    const [oldLabel, newLabel] = path.includes(' ') ? ['original', 'edited'] : []
    return createTwoFilesPatch(path, path, before, after, oldLabel, newLabel, {
      context,
      headerOptions: FILE_HEADERS_ONLY,
    })
  })
  const diff = diffs.join('')
  // The terminal would escape control characters and bytes that are not UTF-8.
  if (escapeOutput(diff) !== diff || diff.includes('\ufffd')) return undefined
  return { diff, directory: directory === '' ? '.' : directory }
}

/**
 * Returns true if a changed line has a secret. A value that was redacted for the simulation must
 * not be written into the file in its redacted form.
 */
function changesSecret({ before, after }: FileChange): boolean {
  const listSecretLines = (text: string) => {
    const redacted = redactText(text).split('\n')
    return text
      .split('\n')
      .filter((line, index) => line !== redacted[index] || line.includes(REDACTED))
  }
  const secrets = new Set([before, after].flatMap(listSecretLines))
  return diffLines(before, after).some(
    ({ added, removed, value }) =>
      (added || removed) && value.split('\n').some((line) => secrets.has(line)),
  )
}

/**
 * Returns the directory that the paths in the diff are relative to. `patch` refuses absolute paths
 * and `..`, so if a path has either, this is the files' common directory with a final slash.
 * Otherwise it is an empty string.
 */
function chooseDirectory(files: readonly string[]): string {
  if (!files.some((file) => /^(\/|[A-Za-z]:)|(^|\/)\.\.\//.test(file))) return ''
  const [first = ''] = files
  const ancestors = [...first.matchAll(/\//g)].map(({ index }) => first.slice(0, index + 1))
  return ancestors.findLast((ancestor) => files.every((file) => file.startsWith(ancestor))) ?? ''
}

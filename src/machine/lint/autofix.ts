import { sourceText } from '../../base/text/source.ts'
import { classifyUserData } from '../cloudinit/user-data.ts'
import { indentOf } from './key-fixes.ts'
import { lintUserData } from './lint.ts'
import { explainYaml } from './parse-errors.ts'
import { mendYaml } from './repair-yaml.ts'

/** Mistakes of one document that are mended; one with more is written anew. */
const MOST = 50

/**
 * A cloud-config as it was most likely meant: its header and its YAML are mended, keys have their right names, and
 * stand where they are read. What nobody can guess stays.
 */
export function mendedDocument(text: string): string {
  const isHeaded = classifyUserData(text) === 'cloud-config'
  let mended = withoutTabs(isHeaded ? text : withHeader(text))
  for (let round = 0; round < MOST; round += 1) {
    const source = sourceText('user-data', mended)
    const issue = explainYaml(source)
    if (issue === undefined) break
    const place = { line: issue.line ?? 1, column: issue.column ?? 1 }
    mended = mendYaml(source, place, issue.code).text
  }
  for (let round = 0; round < MOST; round += 1) {
    const next = applyFirstFix(mended)
    if (next === mended) break
    mended = next
  }
  return mended
}

/** The first line is the header, or a failed attempt at one, or the document begins at once. */
function withHeader(text: string): string {
  const [first = '', ...lines] = text.split('\n')
  const isAttempt = /^\W*(?:cloud[-_ ]?config|---)?\W*$/i.test(first)
  return ['#cloud-config', ...(isAttempt ? [] : [first]), ...lines].join('\n')
}

/** Lines that begin with a tab stand as deep as the one before, or below it. */
function withoutTabs(text: string): string {
  const lines: string[] = []
  for (const line of text.split('\n')) {
    const before = lines.at(-1) ?? ''
    const depth = indentOf(before) + (/:\s*$/.test(before) ? 2 : 0)
    lines.push(/^ *\t/.test(line) ? ' '.repeat(depth) + line.trimStart() : line)
  }
  return lines.join('\n')
}

/** Applies the first fix that lint offers. Later ones may refer to lines that it changes. */
function applyFirstFix(text: string): string {
  const fix = lintUserData('user-data', text).find((issue) => issue.fix !== undefined)?.fix
  if (fix === undefined) return text
  return text
    .split('\n')
    .toSpliced(fix.line - 1, fix.deleteCount, ...fix.insert)
    .join('\n')
}

import { createSourceText } from '../../base/text/source.ts'
import { classifyUserData } from '../cloudinit/user-data.ts'
import { indentOf } from './key-fixes.ts'
import { lintUserData } from './lint.ts'
import { explainYaml } from './parse-errors.ts'
import { repairYaml } from './repair-yaml.ts'

/** Maximum number of fixes per pass over a document. */
const MAX_FIXES = 50

/**
 * Returns the cloud-config that the author most likely intended: fixes the header and the YAML
 * syntax, and renames or moves misplaced keys. Issues without an obvious fix remain.
 */
export function autofixCloudConfig(text: string): string {
  const hasHeader = classifyUserData(text) === 'cloud-config'
  let fixed = withoutTabs(hasHeader ? text : withHeader(text))
  for (let round = 0; round < MAX_FIXES; round += 1) {
    const source = createSourceText('user-data', fixed)
    const issue = explainYaml(source)
    if (issue === undefined) break
    const location = { line: issue.line ?? 1, column: issue.column ?? 1 }
    fixed = repairYaml(source, location, issue.code).text
  }
  for (let round = 0; round < MAX_FIXES; round += 1) {
    const next = applyFirstFix(fixed)
    if (next === fixed) break
    fixed = next
  }
  return fixed
}

/** Adds the header. It replaces the first line if that is blank or a misspelled header. */
function withHeader(text: string): string {
  const [first = '', ...lines] = text.split('\n')
  const isMisspelledHeader = /^\W*(?:cloud[-_ ]?config|---)?\W*$/i.test(first)
  return ['#cloud-config', ...(isMisspelledHeader ? [] : [first]), ...lines].join('\n')
}

/**
 * Re-indents tab-indented lines to match the previous line, or one level deeper if that line opens
 * a block.
 */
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

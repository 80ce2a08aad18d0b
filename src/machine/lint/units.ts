import type { GoYamlNode } from '../../base/go/yaml-node.ts'
import { resolveScalarV1 } from '../../base/go/yaml-v1-scalar.ts'
import { lineText } from '../../base/text/source.ts'
import { lintUnitContent } from './butane-units.ts'
import { cloudConfigIssueAt } from './issues.ts'
import { lintWarning } from './messages.ts'
import {
  type LintContext,
  listItems,
  locateMark,
  mapValue,
  reportIssue,
  scalarText,
} from './node.ts'

const SUFFIX =
  /\.(service|socket|device|mount|automount|swap|target|path|timer|snapshot|slice|scope|network|netdev|link)$/

/** Checks the names, drop-ins and contents of `coreos.units`. */
export function lintUnits(lint: LintContext): void {
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  for (const unit of listItems(lint, mapValue(lint, coreos, 'units'))) lintUnit(lint, unit)
}

function lintUnit(lint: LintContext, unit: GoYamlNode): void {
  const name = scalarText(lint, mapValue(lint, unit, 'name')) ?? ''
  const at = mapValue(lint, unit, 'name')?.at ?? unit.at
  if (name === '') {
    reportIssue(lint, at, lintWarning('UNIT_WITHOUT_NAME', {}))
  } else if (!SUFFIX.test(name)) {
    reportIssue(lint, at, lintWarning('UNIT_SUFFIX', { value: name }))
  }
  const command = mapValue(lint, unit, 'command')
  const isStarted = /^(re)?start$/.test(scalarText(lint, command) ?? '')
  if (isStarted && isTrue(lint, mapValue(lint, unit, 'mask'))) {
    reportIssue(lint, command?.at ?? at, lintWarning('MASKED_AND_STARTED', {}))
  }
  // Only the sections of service units are known to the parser.
  const isService = name.endsWith('.service')
  if (isService) lintContent(lint, mapValue(lint, unit, 'content'))
  for (const dropIn of listItems(lint, mapValue(lint, unit, 'drop_ins'))) {
    lintDropIn(lint, dropIn)
    if (isService) lintContent(lint, mapValue(lint, dropIn, 'content'))
  }
}

/**
 * Lints a unit's content if it is a literal block (`|`), the only style that preserves line
 * numbers.
 */
function lintContent(lint: LintContext, node: GoYamlNode | undefined): void {
  const text = scalarText(lint, node)
  if (node === undefined || text === undefined || lint.parsed.text[node.at.index] !== '|') return
  const start = locateMark(lint, node.at).line
  for (const { line = 1, text: issue } of lintUnitContent(text, [])) {
    const column = lineText(lint.source, start + line).search(/\S|$/) + 1
    lint.issues.push(cloudConfigIssueAt(lint.source, { line: start + line, column }, issue))
  }
}

function lintDropIn(lint: LintContext, dropIn: GoYamlNode): void {
  const name = scalarText(lint, mapValue(lint, dropIn, 'name')) ?? ''
  const content = scalarText(lint, mapValue(lint, dropIn, 'content')) ?? ''
  if (name === '' || content === '') {
    reportIssue(
      lint,
      dropIn.at,
      lintWarning('DROP_IN_SKIPPED', { missing: name === '' ? 'name' : 'content' }),
    )
  } else if (!name.endsWith('.conf')) {
    reportIssue(
      lint,
      mapValue(lint, dropIn, 'name')?.at ?? dropIn.at,
      lintWarning('DROP_IN_SUFFIX', { value: name }),
    )
  }
}

function isTrue(lint: LintContext, node: GoYamlNode | undefined): boolean {
  const text = scalarText(lint, node)
  if (text === undefined) return false
  const value = resolveScalarV1({ text, isPlain: true, tag: '' })
  return value.kind === 'bool' && value.value
}

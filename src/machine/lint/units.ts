import type { GoYamlNode } from '../../base/go/yaml-node.ts'
import { resolveScalarV1 } from '../../base/go/yaml-v1-scalar.ts'
import { showName } from '../../base/text/shown.ts'
import { lineText } from '../../base/text/source.ts'
import { readSetup } from '../init/setup.ts'
import { lintUnitContent } from './butane-units.ts'
import { type EtcdLintOptions, lintEtcdCommands } from './etcd-command.ts'
import { cloudConfigIssueAt, type LintText } from './issues.ts'
import { lintWarning } from './messages.ts'
import {
  type LintContext,
  listItems,
  locateMark,
  mapValue,
  reportIssue,
  scalarText,
} from './node.ts'
import { lintRequirements, lintStart } from './start.ts'

const SUFFIX =
  /\.(service|socket|device|mount|automount|swap|target|path|timer|snapshot|slice|scope|network|netdev|link)$/

/** Checks the names, drop-ins and contents of `coreos.units`. */
export function lintUnits(lint: LintContext): void {
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  for (const unit of listItems(lint, mapValue(lint, coreos, 'units'))) lintUnit(lint, unit)
}

/** Checks the etcd commands of the units under `coreos.units` and `write_files`. */
export function lintEtcdUnits(lint: LintContext, options: EtcdLintOptions): void {
  const nodes = locateFiles(lint)
  // The provisioned files include the encoded ones, but there are none if the syntax had to be repaired.
  const files = new Map([
    ...[...nodes].map(([path, node]) => [path, scalarText(lint, node) ?? ''] as const),
    ...readSetup(lint.source.text).files,
  ])
  const found = [
    ...lintEtcdCommands(files, options),
    ...lintStart(files),
    ...lintRequirements(files, () => false),
  ]
  for (const { file, line, text } of found) {
    const node = nodes.get(file)
    if (node !== undefined) reportAtLine(lint, node, line, text)
  }
}

/** Returns the content of each file, or the encoding of an encoded one, by path. */
function locateFiles(lint: LintContext): ReadonlyMap<string, GoYamlNode> {
  const root = lint.document.root ?? undefined
  const textOf = (node: GoYamlNode, key: string) =>
    scalarText(lint, mapValue(lint, node, key)) ?? ''
  const nodes = new Map<string, GoYamlNode>()
  const add = (path: string, entry: GoYamlNode) => {
    const content = mapValue(lint, entry, textOf(entry, 'encoding') === '' ? 'content' : 'encoding')
    if (content !== undefined && textOf(entry, 'content') !== '') nodes.set(path, content)
  }
  for (const file of listItems(lint, mapValue(lint, root, 'write_files')))
    add(textOf(file, 'path'), file)
  for (const unit of listItems(lint, mapValue(lint, mapValue(lint, root, 'coreos'), 'units'))) {
    if (isTrue(lint, mapValue(lint, unit, 'mask'))) continue
    const folder = isTrue(lint, mapValue(lint, unit, 'runtime')) ? '/run' : '/etc'
    const path = `${folder}/systemd/system/${textOf(unit, 'name')}`
    add(path, unit)
    for (const dropIn of listItems(lint, mapValue(lint, unit, 'drop_ins')))
      add(`${path}.d/${textOf(dropIn, 'name')}`, dropIn)
  }
  return nodes
}

function lintUnit(lint: LintContext, unit: GoYamlNode): void {
  const name = scalarText(lint, mapValue(lint, unit, 'name')) ?? ''
  const at = mapValue(lint, unit, 'name')?.at ?? unit.at
  if (name === '') {
    reportIssue(lint, at, lintWarning('UNIT_WITHOUT_NAME', {}))
  } else if (!SUFFIX.test(name)) {
    reportIssue(lint, at, lintWarning('UNIT_SUFFIX', { value: showName(name) }))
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

/** A literal block (`|`) is the only style of scalar that preserves line numbers. */
const isLiteralBlock = (lint: LintContext, node: GoYamlNode): boolean =>
  lint.parsed.text[node.at.index] === '|'

/** Lints a unit's content if it is a literal block. */
function lintContent(lint: LintContext, node: GoYamlNode | undefined): void {
  const text = scalarText(lint, node)
  if (node === undefined || text === undefined || !isLiteralBlock(lint, node)) return
  for (const { line = 1, text: issue } of lintUnitContent(text, []))
    reportAtLine(lint, node, line, issue)
}

/** Reports an issue at a 1-based line of a literal block, or at the start of any other scalar. */
function reportAtLine(lint: LintContext, node: GoYamlNode, offset: number, text: LintText): void {
  if (!isLiteralBlock(lint, node)) {
    reportIssue(lint, node.at, text)
    return
  }
  const line = locateMark(lint, node.at).line + offset
  const column = lineText(lint.source, line).search(/\S|$/) + 1
  lint.issues.push(cloudConfigIssueAt(lint.source, { line, column }, text))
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
      lintWarning('DROP_IN_SUFFIX', { value: showName(name) }),
    )
  }
}

function isTrue(lint: LintContext, node: GoYamlNode | undefined): boolean {
  const text = scalarText(lint, node)
  if (text === undefined) return false
  const value = resolveScalarV1({ text, isPlain: true, tag: '' })
  return value.kind === 'bool' && value.value
}

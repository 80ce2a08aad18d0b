import type { GoYamlNode } from '../../base/go/yaml-node.ts'
import { resolveScalarV1 } from '../../base/go/yaml-v1-scalar.ts'
import { lineText } from '../../base/text/source.ts'
import { lintUnitContent } from './butane-units.ts'
import {
  findWrongEtcdService,
  lintEtcdServiceConflict,
  lintOverriddenOptions,
  lintUnconfiguredEtcd,
} from './etcd-etcd2-conflict.ts'
import { cloudConfigIssueAt } from './issues.ts'
import { lintWarning } from './messages.ts'
import {
  type LintContext,
  listItems,
  locateMark,
  mapEntries,
  mapValue,
  reportIssue,
  scalarText,
} from './node.ts'

const SUFFIX =
  /\.(service|socket|device|mount|automount|swap|target|path|timer|snapshot|slice|scope|network|netdev|link)$/
/** The unit that each section configures. Configuring a unit does not start it. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ['etcd', 'etcd.service'],
  ['etcd2', 'etcd2.service'],
  ['fleet', 'fleet.service'],
])
const STARTING = /start/

/** Checks `coreos.units` for units that are invalid, conflict or are never started. */
export function lintUnits(lint: LintContext): void {
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  const units = listItems(lint, mapValue(lint, coreos, 'units'))
  const started = new Set<string>()
  const enabled = new Set<string>()
  /** Started units without custom content, which use the options of their section. */
  const stockUnits = new Set<string>()
  for (const unit of units) {
    const name = scalarText(lint, mapValue(lint, unit, 'name')) ?? ''
    const command = scalarText(lint, mapValue(lint, unit, 'command')) ?? ''
    const isEnabled = isTrue(lint, mapValue(lint, unit, 'enable'))
    if (isEnabled && !STARTING.test(command) && /^etcd2?\.service$/.test(name)) enabled.add(name)
    else if (isEnabled || STARTING.test(command)) {
      if (mapValue(lint, unit, 'content') === undefined) stockUnits.add(name)
      for (const other of [name, ...findDependencies(lint, unit, name)]) started.add(other)
    }
    lintUnit(lint, unit, name)
    lintOverriddenOptions(lint, unit, name)
  }
  lintEtcdServiceConflict(lint, units)
  lintUnconfiguredEtcd(lint, units)
  for (const entry of mapEntries(lint, coreos)) {
    const unit = SECTIONS.get(entry.name)
    if (unit === undefined || started.has(unit)) continue
    const isMasked = units.some(
      (candidate) =>
        scalarText(lint, mapValue(lint, candidate, 'name')) === unit &&
        isTrue(lint, mapValue(lint, candidate, 'mask')),
    )
    const cause = enabled.has(unit) ? 'only-enabled' : isMasked ? 'masked' : 'no-command'
    const conflict =
      cause === 'only-enabled' ? undefined : findWrongEtcdService(lint, entry.name, stockUnits)
    reportIssue(
      lint,
      entry.key,
      conflict ?? lintWarning('NEVER_STARTED', { cause, unit, section: entry.written }),
    )
  }
}

/**
 * Returns the units that a unit pulls in as dependencies. fleet.service pulled in etcd.service
 * until April 2015.
 */
function findDependencies(lint: LintContext, unit: GoYamlNode, name: string): readonly string[] {
  const contents = [unit, ...listItems(lint, mapValue(lint, unit, 'drop_ins'))]
  const unitFiles = contents.map((item) => scalarText(lint, mapValue(lint, item, 'content')) ?? '')
  const lines = [...unitFiles.join('\n').matchAll(/^(?:Requires|Wants|BindsTo)=(.*)$/gm)]
  const named = lines.flatMap(([, units = '']) => units.split(/\s+/))
  return name === 'fleet.service' ? ['etcd.service', ...named] : named
}

function lintUnit(lint: LintContext, unit: GoYamlNode, name: string): void {
  const at = mapValue(lint, unit, 'name')?.at ?? unit.at
  if (name === '') {
    reportIssue(lint, at, lintWarning('UNIT_WITHOUT_NAME', {}))
  } else if (!SUFFIX.test(name)) {
    reportIssue(lint, at, lintWarning('UNIT_SUFFIX', { value: name }))
  }
  if (isTrue(lint, mapValue(lint, unit, 'mask')) && mapValue(lint, unit, 'command') !== undefined) {
    reportIssue(
      lint,
      mapValue(lint, unit, 'command')?.at ?? at,
      lintWarning('MASKED_AND_STARTED', {}),
    )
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

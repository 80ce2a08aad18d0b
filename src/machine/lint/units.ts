import type { LibyamlNode } from '../../base/go/yaml-node.ts'
import { resolveScalar } from '../../base/go/yaml-scalar.ts'
import { lineText } from '../../base/text/source.ts'
import { textTroubles } from './butane-units.ts'
import { lintBothEtcds, lintOverridden, lintUnset, otherEtcd } from './etcd-etcd2-conflict.ts'
import { cloudConfigIssueAt } from './issues.ts'
import { lintWarning } from './messages.ts'
import { entriesOf, itemsOf, type Lint, note, placeOf, textAt, valueAt } from './node.ts'

const SUFFIX =
  /\.(service|socket|device|mount|automount|swap|target|path|timer|snapshot|slice|scope|network|netdev|link)$/
/** Sections that configure a unit, which only a command starts. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ['etcd', 'etcd.service'],
  ['etcd2', 'etcd2.service'],
  ['fleet', 'fleet.service'],
])
const STARTING = /start/

/** Looks through `coreos: units:` for units that will not do what they seem to. */
export function lintUnits(lint: Lint): void {
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  const units = itemsOf(lint, valueAt(lint, coreos, 'units'))
  const started = new Set<string>()
  const enabled = new Set<string>()
  /** Without a text of their own they read the settings here. */
  const bare = new Set<string>()
  for (const unit of units) {
    const name = textAt(lint, valueAt(lint, unit, 'name')) ?? ''
    const command = textAt(lint, valueAt(lint, unit, 'command')) ?? ''
    const isEnabled = isTrue(lint, valueAt(lint, unit, 'enable'))
    if (isEnabled && !STARTING.test(command) && /^etcd2?\.service$/.test(name)) enabled.add(name)
    else if (isEnabled || STARTING.test(command)) {
      if (valueAt(lint, unit, 'content') === undefined) bare.add(name)
      for (const other of [name, ...startedBy(lint, unit, name)]) started.add(other)
    }
    lintUnit(lint, unit, name)
    lintOverridden(lint, unit, name)
  }
  lintBothEtcds(lint, units)
  lintUnset(lint, units)
  for (const entry of entriesOf(lint, coreos)) {
    const unit = SECTIONS.get(entry.name)
    if (unit === undefined || started.has(unit)) continue
    const isMasked = units.some(
      (one) =>
        textAt(lint, valueAt(lint, one, 'name')) === unit &&
        isTrue(lint, valueAt(lint, one, 'mask')),
    )
    const cause = enabled.has(unit) ? 'only-enabled' : isMasked ? 'masked' : 'no-command'
    const conflict = cause === 'only-enabled' ? undefined : otherEtcd(lint, entry.name, bare)
    note(
      lint,
      entry.key,
      conflict ?? lintWarning('NEVER_STARTED', { cause, unit, section: entry.written }),
    )
  }
}

/** What a unit starts along with itself; fleet.service did so until April 2015. */
function startedBy(lint: Lint, unit: LibyamlNode, name: string): readonly string[] {
  const contents = [unit, ...itemsOf(lint, valueAt(lint, unit, 'drop_ins'))]
  const texts = contents.map((item) => textAt(lint, valueAt(lint, item, 'content')) ?? '')
  const lines = [...texts.join('\n').matchAll(/^(?:Requires|Wants|BindsTo)=(.*)$/gm)]
  const named = lines.flatMap(([, units = '']) => units.split(/\s+/))
  return name === 'fleet.service' ? ['etcd.service', ...named] : named
}

function lintUnit(lint: Lint, unit: LibyamlNode, name: string): void {
  const at = valueAt(lint, unit, 'name')?.at ?? unit.at
  if (name === '') {
    note(lint, at, lintWarning('UNIT_WITHOUT_NAME', {}))
  } else if (!SUFFIX.test(name)) {
    note(lint, at, lintWarning('UNIT_SUFFIX', { value: name }))
  }
  if (isTrue(lint, valueAt(lint, unit, 'mask')) && valueAt(lint, unit, 'command') !== undefined) {
    note(lint, valueAt(lint, unit, 'command')?.at ?? at, lintWarning('MASKED_AND_STARTED', {}))
  }
  // Of other kinds of units the sections are not known here.
  const isService = name.endsWith('.service')
  if (isService) lintContent(lint, valueAt(lint, unit, 'content'))
  for (const dropIn of itemsOf(lint, valueAt(lint, unit, 'drop_ins'))) {
    lintDropIn(lint, dropIn)
    if (isService) lintContent(lint, valueAt(lint, dropIn, 'content'))
  }
}

/** Looks through the text of a unit, where it stands as it is: behind a bar. */
function lintContent(lint: Lint, node: LibyamlNode | undefined): void {
  const text = textAt(lint, node)
  if (node === undefined || text === undefined || lint.parsed.text[node.at.index] !== '|') return
  const start = placeOf(lint, node.at).line
  for (const { line = 1, text: said } of textTroubles(text, [])) {
    const column = lineText(lint.source, start + line).search(/\S|$/) + 1
    lint.issues.push(cloudConfigIssueAt(lint.source, { line: start + line, column }, said))
  }
}

function lintDropIn(lint: Lint, dropIn: LibyamlNode): void {
  const name = textAt(lint, valueAt(lint, dropIn, 'name')) ?? ''
  const content = textAt(lint, valueAt(lint, dropIn, 'content')) ?? ''
  if (name === '' || content === '') {
    note(
      lint,
      dropIn.at,
      lintWarning('DROP_IN_SKIPPED', { missing: name === '' ? 'name' : 'content' }),
    )
  } else if (!name.endsWith('.conf')) {
    note(
      lint,
      valueAt(lint, dropIn, 'name')?.at ?? dropIn.at,
      lintWarning('DROP_IN_SUFFIX', { value: name }),
    )
  }
}

function isTrue(lint: Lint, node: LibyamlNode | undefined): boolean {
  const text = textAt(lint, node)
  if (text === undefined) return false
  const value = resolveScalar({ text, isPlain: true, tag: '' })
  return value.kind === 'bool' && value.value
}

import type { LibyamlNode } from '../../base/go/yaml-node.ts'
import type { IssueText } from '../../base/text/source.ts'
import { lintWarning } from './messages.ts'
import { entriesOf, itemsOf, type Lint, note, textAt, valueAt } from './node.ts'

/**
 * What to say of settings for an etcd that nothing starts, when the other one is started and has none: each reads
 * its own settings only.
 *
 * @param section `etcd` or `etcd2`.
 * @returns Undefined when the other one is not started, or has settings of its own.
 */
export function otherEtcd(
  lint: Lint,
  section: string,
  started: ReadonlySet<string>,
): IssueText | undefined {
  const other = section === 'etcd' ? 'etcd2' : 'etcd'
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  const hasOwn = valueAt(lint, coreos, other) !== undefined
  if (!/^etcd2?$/.test(section) || hasOwn || !started.has(`${other}.service`)) return undefined
  return lintWarning('OTHER_ETCD', { section, started: other })
}

/** Notes that both etcds are started: they exclude each other, and the one that comes last stays. */
export function lintBothEtcds(lint: Lint, units: readonly LibyamlNode[]): void {
  const started = units.filter((unit) => {
    const isStarted = /start/.test(textAt(lint, valueAt(lint, unit, 'command')) ?? '')
    return isStarted && /^etcd2?\.service$/.test(textAt(lint, valueAt(lint, unit, 'name')) ?? '')
  })
  const names = started.map((unit) => textAt(lint, valueAt(lint, unit, 'name')) ?? '')
  const [last] = started.slice(-1)
  const [first] = names
  if (last === undefined || first === names.at(-1)) return
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  const idle = ['etcd', 'etcd2'].find((section) => valueAt(lint, coreos, section) === undefined)
  note(
    lint,
    valueAt(lint, last, 'name')?.at ?? last.at,
    lintWarning('BOTH_ETCDS', {
      first: first ?? '',
      last: names.at(-1) ?? '',
      unconfigured: idle ?? null,
    }),
  )
}

/** Notes settings that stand in a drop-in, too, with another value: of two the later file counts. */
export function lintOverridden(lint: Lint, unit: LibyamlNode, name: string): void {
  const section = /^(etcd2?)\.service$/.exec(name)?.[1]
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  if (section === undefined) return
  const options = entriesOf(lint, valueAt(lint, coreos, section))
  for (const dropIn of itemsOf(lint, valueAt(lint, unit, 'drop_ins'))) {
    const file = textAt(lint, valueAt(lint, dropIn, 'name')) ?? ''
    const content = valueAt(lint, dropIn, 'content')
    const text = textAt(lint, content) ?? ''
    for (const { name: option, written, value } of options) {
      const variable = `ETCD_${option.toUpperCase()}`
      const other = new RegExp(`\\b${variable}=([^"\\s]*)`).exec(text)?.[1]
      if (content === undefined || other === undefined || other === textAt(lint, value)) continue
      note(
        lint,
        content.at,
        lintWarning('SET_TWICE', {
          dropIn: file,
          variable,
          value: other,
          option: written,
          section,
        }),
      )
    }
  }
}

/** Notes an etcd that is started and has no settings at all. */
export function lintUnset(lint: Lint, units: readonly LibyamlNode[]): void {
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  if (['etcd', 'etcd2'].some((section) => valueAt(lint, coreos, section) !== undefined)) return
  for (const unit of units) {
    const name = valueAt(lint, unit, 'name')
    const isStarted = /start/.test(textAt(lint, valueAt(lint, unit, 'command')) ?? '')
    // A text or a drop-in of its own may hold the settings.
    const isSet = ['content', 'drop_ins', 'mask'].some(
      (key) => valueAt(lint, unit, key) !== undefined,
    )
    const section = /^(etcd2?)\.service$/.exec(textAt(lint, name) ?? '')?.[1]
    if (name === undefined || section === undefined || !isStarted || isSet) continue
    note(lint, name.at, lintWarning('NO_SETTINGS', { started: section }))
  }
}

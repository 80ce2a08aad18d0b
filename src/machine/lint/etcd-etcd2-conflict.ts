import type { GoYamlNode } from '../../base/go/yaml-node.ts'
import type { IssueText } from '../../base/text/source.ts'
import { lintWarning } from './messages.ts'
import {
  type LintContext,
  listItems,
  mapEntries,
  mapValue,
  reportIssue,
  scalarText,
} from './node.ts'

/**
 * Warns if one of etcd and etcd2 is configured but only the other is started. Each reads only its
 * own section.
 *
 * @param section - The configured section, `etcd` or `etcd2`.
 * @returns Undefined if the other service is not started or has a section of its own.
 */
export function findWrongEtcdService(
  lint: LintContext,
  section: string,
  started: ReadonlySet<string>,
): IssueText | undefined {
  const other = section === 'etcd' ? 'etcd2' : 'etcd'
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  const hasOwn = mapValue(lint, coreos, other) !== undefined
  if (!/^etcd2?$/.test(section) || hasOwn || !started.has(`${other}.service`)) return undefined
  return lintWarning('OTHER_ETCD', { section, started: other })
}

/**
 * Warns if both etcd.service and etcd2.service are started. They conflict, so only the last keeps
 * running.
 */
export function lintEtcdServiceConflict(lint: LintContext, units: readonly GoYamlNode[]): void {
  const started = units.filter((unit) => {
    const isStarted = /start/.test(scalarText(lint, mapValue(lint, unit, 'command')) ?? '')
    return (
      isStarted && /^etcd2?\.service$/.test(scalarText(lint, mapValue(lint, unit, 'name')) ?? '')
    )
  })
  const names = started.map((unit) => scalarText(lint, mapValue(lint, unit, 'name')) ?? '')
  const [last] = started.slice(-1)
  const [first] = names
  if (last === undefined || first === names.at(-1)) return
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  const unconfigured = ['etcd', 'etcd2'].find(
    (section) => mapValue(lint, coreos, section) === undefined,
  )
  reportIssue(
    lint,
    mapValue(lint, last, 'name')?.at ?? last.at,
    lintWarning('BOTH_ETCDS', {
      first: first ?? '',
      last: names.at(-1) ?? '',
      unconfigured: unconfigured ?? null,
    }),
  )
}

/**
 * Warns about options that a drop-in sets to a different value. The drop-in that sorts last wins.
 */
export function lintOverriddenOptions(lint: LintContext, unit: GoYamlNode, name: string): void {
  const section = /^(etcd2?)\.service$/.exec(name)?.[1]
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  if (section === undefined) return
  const options = mapEntries(lint, mapValue(lint, coreos, section))
  for (const dropIn of listItems(lint, mapValue(lint, unit, 'drop_ins'))) {
    const file = scalarText(lint, mapValue(lint, dropIn, 'name')) ?? ''
    const content = mapValue(lint, dropIn, 'content')
    const text = scalarText(lint, content) ?? ''
    for (const { name: option, written, value } of options) {
      const variable = `ETCD_${option.toUpperCase()}`
      const other = new RegExp(`\\b${variable}=([^"\\s]*)`).exec(text)?.[1]
      if (content === undefined || other === undefined || other === scalarText(lint, value))
        continue
      reportIssue(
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

/** Warns if etcd is started without any configuration. */
export function lintUnconfiguredEtcd(lint: LintContext, units: readonly GoYamlNode[]): void {
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  if (['etcd', 'etcd2'].some((section) => mapValue(lint, coreos, section) !== undefined)) return
  for (const unit of units) {
    const name = mapValue(lint, unit, 'name')
    const isStarted = /start/.test(scalarText(lint, mapValue(lint, unit, 'command')) ?? '')
    // The unit's content or a drop-in may hold the configuration.
    const isSet = ['content', 'drop_ins', 'mask'].some(
      (key) => mapValue(lint, unit, key) !== undefined,
    )
    const section = /^(etcd2?)\.service$/.exec(scalarText(lint, name) ?? '')?.[1]
    if (name === undefined || section === undefined || !isStarted || isSet) continue
    reportIssue(lint, name.at, lintWarning('NO_SETTINGS', { started: section }))
  }
}

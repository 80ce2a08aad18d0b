import type { YamlEntry, YamlMap, YamlNode, YamlSpan } from '../../base/text/yaml.ts'
import { findYamlEntry, toPlainValue } from '../../base/text/yaml.ts'
import { eventFieldsOf } from '../../world/trace/event-schema.ts'
import { createIssue, type DocumentPath, type ScenarioIssue } from './issues.ts'
import { LEGACY_SCENARIO, LEGACY_STEP, type LegacyNames } from './legacy-names.ts'

/** One occurrence of a legacy name. */
export interface LegacyUse {
  readonly oldName: string
  readonly newName: string
  /** Location in the upgraded document. */
  readonly path: DocumentPath
  readonly target: 'key' | 'value'
}

/** A document with every legacy name replaced. */
export interface UpgradeResult<T> {
  readonly upgraded: T
  readonly renamed: readonly LegacyUse[]
  /** Old keys whose mapping also has the new key. They are omitted from `upgraded`. */
  readonly conflicts: readonly LegacyUse[]
}

interface Findings {
  readonly renamed: LegacyUse[]
  readonly conflicts: LegacyUse[]
}

/**
 * Replaces the legacy names in a parsed scenario file. Every node keeps its source span, so errors
 * and `--update` still refer to the text as it was written.
 */
export function upgradeScenario(document: YamlNode): UpgradeResult<YamlNode> {
  const findings: Findings = { renamed: [], conflicts: [] }
  return { upgraded: upgradeNode(document, LEGACY_SCENARIO, [], findings), ...findings }
}

/** Replaces the legacy names in one line of a steps file, given as parsed JSON. */
export function upgradeStep(step: unknown): UpgradeResult<unknown> {
  const findings: Findings = { renamed: [], conflicts: [] }
  const node = upgradeNode(toYamlNode(step, 0), LEGACY_STEP, [], findings)
  return { upgraded: findings.renamed.length === 0 ? step : toPlainValue(node), ...findings }
}

/** Returns the former name of an assertion key, such as `exit` for `exit-code`, if it has one. */
export const legacyAssertionKey = (key: string): string | undefined =>
  Object.entries(LEGACY_SCENARIO.children?.expect?.keys ?? {}).find(([, name]) => name === key)?.[0]

/**
 * Creates the single deprecation warning of a file, which lists each distinct rename once.
 * Returns an empty list if nothing was renamed.
 *
 * @param stepsFile - Name of the steps file that has the old names; null for the scenario file.
 */
export function createDeprecationWarnings(
  renamed: readonly LegacyUse[],
  stepsFile: string | null,
): readonly ScenarioIssue[] {
  const [first] = renamed
  if (first === undefined) return []
  const renames = [...new Set(renamed.map(({ oldName, newName }) => `${oldName} -> ${newName}`))]
  const { path, target } = stepsFile === null ? first : STEPS_FILE_LOCATION
  const issue = createIssue('SCENARIO_DEPRECATED_NAMES', path, { stepsFile, renames }, target)
  return [{ ...issue, severity: 'warning' }]
}

/** Creates an error for each mapping that has a key under both its old and its new name. */
export function createConflictErrors(
  conflicts: readonly LegacyUse[],
  stepsFile: string | null,
): readonly ScenarioIssue[] {
  return conflicts.map(({ oldName, newName, ...location }) => {
    const { path, target } = stepsFile === null ? location : STEPS_FILE_LOCATION
    return createIssue('SCENARIO_OLD_AND_NEW_KEY', path, { oldName, newName }, target)
  })
}

/** Issues in a steps file are reported where the scenario file refers to it. */
const STEPS_FILE_LOCATION = { path: ['steps-file'], target: 'value' } as const

function upgradeNode(
  node: YamlNode,
  names: LegacyNames,
  path: DocumentPath,
  findings: Findings,
): YamlNode {
  switch (node.kind) {
    case 'null':
      return node
    case 'list': {
      const items = node.items.map((item, i) => upgradeNode(item, names, [...path, i], findings))
      return { ...node, items }
    }
    case 'map':
      return { ...node, entries: upgradeEntries(node, names, path, findings) }
    case 'scalar': {
      const newName = lookUp(names.values, node.raw)
      if (newName === undefined) return node
      findings.renamed.push({ oldName: node.raw, newName, path, target: 'value' })
      return { ...node, raw: newName, value: newName }
    }
  }
}

function upgradeEntries(
  map: YamlMap,
  names: LegacyNames,
  parent: DocumentPath,
  findings: Findings,
): readonly YamlEntry[] {
  const eventKind = names.isEventPattern ? findEventKind(map, names) : undefined
  const entries = new Map<string, YamlEntry>()
  for (const entry of map.entries) {
    const key =
      eventKind === undefined
        ? (lookUp(names.keys, entry.key) ?? entry.key)
        : renameEventField(entry.key, eventKind, names)
    // A mapping's own keys come first and override those from `<<`, under either name.
    if (entry.isMerged && entries.has(key)) continue
    const path = [...parent, key]
    let { value } = entry
    if (key !== entry.key) {
      const use = { oldName: entry.key, newName: key, path, target: 'key' } as const
      const current = findYamlEntry(map, key)
      if (current !== undefined && !current.isMerged) {
        if (!entry.isMerged) findings.conflicts.push(use)
        continue
      }
      if (names.negatedKeys?.includes(entry.key) && isBoolean(value)) {
        const negated = { ...value, raw: String(!value.value), value: !value.value }
        const [oldName, newName] = [`${entry.key}: ${value.value}`, `${key}: ${negated.value}`]
        findings.renamed.push({ ...use, oldName, newName })
        value = negated
      } else findings.renamed.push(use)
    }
    const child = lookUp(names.children, `${eventKind} ${key}`) ?? lookUp(names.children, key)
    if (child !== undefined) {
      // In an event pattern, a value may also be written as `{ contains: value }`.
      const inner = eventKind === undefined ? child : { ...child, children: { contains: child } }
      value = upgradeNode(value, inner, path, findings)
    }
    entries.set(key, { ...entry, key, value })
  }
  return [...entries.values()]
}

/** Returns the current name of a pattern's event kind, or '' if it has none. */
function findEventKind(pattern: YamlMap, names: LegacyNames): string {
  const node = findYamlEntry(pattern, 'kind')?.value
  const kind = node?.kind === 'scalar' ? node.raw : ''
  return lookUp(names.children?.kind?.values, kind) ?? kind
}

function renameEventField(field: string, eventKind: string, names: LegacyNames): string {
  const [first = '', ...rest] = field.split('.')
  if (eventFieldsOf(eventKind)?.has(first) !== false) return field
  const find = (name: string) =>
    lookUp(names.keys, `${eventKind} ${name}`) ?? lookUp(names.keys, name)
  return find(field) ?? [find(first) ?? first, ...rest].join('.')
}

const isBoolean = (node: YamlNode): node is YamlNode & { kind: 'scalar'; value: boolean } =>
  node.kind === 'scalar' && typeof node.value === 'boolean'

/** Ignores inherited properties, because a file may use a key such as "constructor". */
const lookUp = <V>(table: Readonly<Record<string, V>> | undefined, key: string): V | undefined =>
  table !== undefined && Object.hasOwn(table, key) ? table[key] : undefined

const NO_SPAN: YamlSpan = { from: 0, to: 0, line: 1, column: 1 }

/** No valid step is nested this deeply. The limit keeps hostile JSON from overflowing the stack. */
const MAX_STEP_DEPTH = 16

function toYamlNode(value: unknown, depth: number): YamlNode {
  const at = NO_SPAN
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') {
    return { kind: 'scalar', at, raw: String(value), value, isQuoted: false }
  }
  if (typeof value !== 'object' || value === null || depth > MAX_STEP_DEPTH) {
    return { kind: 'null', at }
  }
  if (Array.isArray(value)) {
    return { kind: 'list', at, items: value.map((item) => toYamlNode(item, depth + 1)) }
  }
  const entries = Object.entries(value).map(([key, inner]) => {
    return { key, keyAt: at, value: toYamlNode(inner, depth + 1) }
  })
  return { kind: 'map', at, entries }
}

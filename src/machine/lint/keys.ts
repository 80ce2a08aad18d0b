import type { LibyamlNode } from '../../base/go/yaml-node.ts'
import { resolveScalar } from '../../base/go/yaml-scalar.ts'
import { followAlias } from '../../base/go/yaml-value.ts'
import { nearestName } from '../../base/text/suggest.ts'
import {
  CLOUD_CONFIG,
  type LeafSchema,
  type ListSchema,
  type Schema,
  type StructSchema,
} from '../cloudinit/schema.ts'
import { unknownKeyFix, wrongTypeFix } from './key-fixes.ts'
import { lintWarning, UNIT_COMMANDS, type WrongType } from './messages.ts'
import { entriesOf, itemsOf, type Lint, type LintEntry, note, placeOf } from './node.ts'

/** Looks whether every key is known and every value fits its key. */
export function lintKeys(lint: Lint): void {
  const { root } = lint.document
  if (root === null) return
  const found = followAlias(lint.document, root)
  if (found?.kind === 'map') {
    lintStruct(lint, found, CLOUD_CONFIG, '')
    return
  }
  if (found?.kind === 'scalar' && resolveScalar(found).kind === 'null') return
  note(lint, root.at, {
    ...lintWarning('ROOT', { found: found?.kind === 'list' ? 'list' : 'text' }),
    severity: 'error',
  })
}

function lintValue(lint: Lint, entry: LintEntry, schema: Schema, path: string): void {
  const { value } = entry
  const found = followAlias(lint.document, value)
  if (found === undefined) return
  switch (schema.kind) {
    case 'struct':
      if (found.kind === 'map') lintStruct(lint, found, schema, path)
      else wrongType(lint, entry, schema, found)
      return
    case 'list':
      if (found.kind === 'list') lintList(lint, found, schema, path)
      else wrongType(lint, entry, schema, found)
      return
    default:
      lintLeaf(lint, entry, schema, found)
  }
}

function lintStruct(lint: Lint, node: LibyamlNode, schema: StructSchema, path: string): void {
  const seen = new Map<string, LintEntry>()
  for (const entry of entriesOf(lint, node)) {
    const field = schema.fields.get(entry.name)
    if (field === undefined) unknownKey(lint, entry, schema, path)
    else {
      const inner = path === '' ? entry.name : `${path}.${entry.name}`
      if (seen.has(entry.name)) duplicateKey(lint, entry, field)
      if (field.deprecated?.startsWith('etcd2 options') === true) etcd2Only(lint, entry)
      lintValue(lint, entry, field, inner)
    }
    seen.set(entry.name, entry)
  }
}

function lintList(lint: Lint, node: LibyamlNode, schema: ListSchema, path: string): void {
  for (const item of itemsOf(lint, node)) {
    lintValue(lint, { name: '', written: '', key: item.at, value: item }, schema.of, path)
  }
}

function lintLeaf(lint: Lint, entry: LintEntry, schema: LeafSchema, found: LibyamlNode): void {
  if (found.kind !== 'scalar') {
    wrongType(lint, entry, schema, found)
    return
  }
  const value = resolveScalar(found)
  const fits =
    schema.kind === 'string'
      ? value.kind !== 'null'
      : schema.kind === 'float64'
        ? value.kind === 'int' || value.kind === 'float'
        : value.kind === schema.kind
  if (!fits) wrongType(lint, entry, schema, found)
  else if (schema.valid !== undefined && found.text !== '' && !schema.valid.test(found.text)) {
    invalidValue(lint, entry, schema.valid, found.text)
  }
}

/** Where a key would be known: for sections that lost their indentation. */
const HOMES: readonly (readonly [string, StructSchema])[] = [...CLOUD_CONFIG.fields].flatMap(
  ([name, schema]) => (schema.kind === 'struct' ? [[name, schema] as const] : []),
)

/** At most this many known keys are listed for an unknown one. */
const MAX_LISTED_KEYS = 8

function unknownKey(lint: Lint, entry: LintEntry, schema: StructSchema, path: string): void {
  const { name, written, key } = entry
  const home = HOMES.find(([, fields]) => fields.fields.has(name))?.[0]
  const known = [...schema.fields.keys()].map((field) => field.replaceAll('_', '-'))
  const data = {
    format: 'cloud-config',
    key: written,
    path,
    isOldAddress: path.endsWith('etcd2') && /^(?:peer_)?addr$/.test(name),
    belongsUnder: home === undefined || home === path ? null : home,
    suggestion: nearestName(written, known) ?? null,
    known: known.slice(0, MAX_LISTED_KEYS),
  } as const
  const fix = unknownKeyFix(lint.source, placeOf(lint, key).line, data)
  note(lint, key, { ...lintWarning('UNKNOWN_KEY', data), ...(fix && { fix }) })
}

function duplicateKey(lint: Lint, { written, key }: LintEntry, schema: Schema): void {
  if (schema.kind !== 'struct') note(lint, key, lintWarning('DUPLICATE_KEY', { key: written }))
}

function etcd2Only(lint: Lint, { written, key }: LintEntry): void {
  note(lint, key, lintWarning('ETCD2_OPTION', { option: written }))
}

function wrongType(lint: Lint, entry: LintEntry, schema: Schema, found: LibyamlNode): void {
  const data = {
    key: entry.name === '' ? null : entry.written,
    expected: schema.kind,
    element: schema.kind === 'list' ? schema.of.kind : null,
    found: typeOf(found),
    value: found.kind === 'scalar' ? found.text : '',
  }
  const fix = wrongTypeFix(lint.source, placeOf(lint, entry.key).line, data)
  note(lint, entry.key, { ...lintWarning('WRONG_TYPE', data), ...(fix && { fix }) })
}

function typeOf(node: LibyamlNode): WrongType['found'] {
  if (node.kind === 'list') return 'list'
  if (node.kind === 'map') return node.entries[0]?.key.kind === 'map' ? 'template' : 'map'
  return node.kind === 'scalar' && resolveScalar(node).kind !== 'null' ? 'scalar' : 'null'
}

function invalidValue(lint: Lint, entry: LintEntry, valid: RegExp, value: string): void {
  const suggestion = entry.name === 'command' ? (nearestName(value, UNIT_COMMANDS) ?? null) : null
  const data = { key: entry.written, value, pattern: valid.source, suggestion }
  note(lint, entry.value.at, { ...lintWarning('INVALID_VALUE', data), severity: 'error' })
}

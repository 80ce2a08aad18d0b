// Takes the secrets out of user-data. A scenario holds only the result, so no run ever has a secret,
// and neither has anything that is made from a run.
//
// The result is in the same format, has the same line numbers, gives the same verdict, and is its own
// reduction. This file finds the values in the document. `contents.ts` reduces files and units,
// `unparsed.ts` text with syntax errors, `mask.ts` has the rules for words, and `scenario-text.ts`
// covers copies of the user's own files.

import { isGzip } from '../../../base/go/gunzip.ts'
import { cleanPath } from '../../../base/go/path.ts'
import type { GoYamlDocument, GoYamlNode, GoYamlScalarNode } from '../../../base/go/yaml-node.ts'
import { parseGoYaml } from '../../../base/go/yaml-parse.ts'
import { hasBinaryTag } from '../../../base/go/yaml-v1-scalar.ts'
import { memoize } from '../../../base/memoize.ts'
import { isUtf16 } from '../../../base/text/encoding.ts'
import { REDACTED } from '../../../base/text/redact.ts'
import { createSourceText } from '../../../base/text/source.ts'
import { replaceScalars, type ScalarEdit } from '../../../base/text/yaml-edit.ts'
import { isForIgnition } from '../../../machine/cloudinit/user-data.ts'
import { readDataUrl } from '../../../machine/ignition/data-url.ts'
import { UNIT_DIRECTORY } from '../../../machine/ignition/files.ts'
import { HASH_NOTE, hashContent } from '../../../machine/ignition/image.ts'
import { repairSyntax as repairButane } from '../../../machine/lint/butane.ts'
import { repairSyntax as repairCloudConfig } from '../../../machine/lint/lint.ts'
import { ContentReducer } from './contents.ts'
import { type Change, inBase64, inDataUrl, inGzip, inUtf8 } from './encodings.ts'
import { dropUnread, isEtcdSetting, isSecretName, maskCommand, maskSettings } from './mask.ts'
import { dropComments, dropContents, dropRejected, INVISIBLE, maskLines } from './unparsed.ts'

/**
 * A pass can remove the only use of a variable or a name, so passes repeat until nothing changes.
 * A replay reduces the text again, and must get the same.
 *
 * @param raw - Plain text, or gzip data with one character per byte.
 */
export const reduceUserData: Change = memoize((raw: string): string => {
  let [before, text] = ['', raw]
  for (let pass = 0; pass < MAX_PASSES && text !== before; pass += 1) {
    before = text
    text = keepLastLine(text, reduceOnce(text))
  }
  return text
})

const MAX_PASSES = 5

/** Leaves an empty comment in place of a dropped last line, because a block of YAML loses its final blank lines. */
function keepLastLine(raw: string, reduced: string): string {
  const lines = reduced.split('\n')
  const last = raw.split('\n').findLastIndex((line) => line.trim() !== '')
  const isDropped =
    !isGzip(raw) && last >= 0 && lines.slice(last).every((line) => line.trim() === '')
  return isDropped && last < lines.length ? lines.with(last, '#').join('\n') : reduced
}

function reduceOnce(raw: string): string {
  if (isGzip(raw)) return inGzip(inUtf8(reduceOnce))(raw)
  if (/^(#!|Content-Type:|MIME-Version:)/.test(raw)) return dropUnread(raw, new Set())
  if (isUtf16(raw)) return REDACTED.replace(/./g, '$&\0')
  if (!isForIgnition(raw) && !CLOUD_CONFIG.test(raw)) return dropRejected(raw)
  return reduceDocument(raw) ?? reduceInvalid(raw)
}

const parse = (text: string) => parseGoYaml(text, isForIgnition(text) ? 'v3' : 'v1')

/** Returns the line of the first syntax error, counted from 0, or undefined if there is none. */
function findErrorLine(text: string): number | undefined {
  const document = parse(text)
  return document.kind === 'failed' ? ((document.at ?? document.context)?.line ?? 0) : undefined
}

/**
 * Reduces a config that has a syntax error. Removing text can remove the error too, and the machine
 * would then boot. So this returns the first of several reductions that still fails, at the same
 * line if possible.
 */
function reduceInvalid(raw: string): string {
  const errorLine = findErrorLine(raw)
  const masked = maskLines(raw).split('\n')
  const dropped = dropContents(masked.join('\n')).split('\n')
  const known = reduceRepaired(raw)
  const merged = raw.split('\n').map((line, at) => {
    const isOfUnit = known !== undefined && UNIT_SYNTAX.test(line)
    return known?.[at] ?? (isOfUnit ? masked[at] : dropped[at])
  })
  const withErrorFrom = (lines: readonly string[]) =>
    merged.map((line, at) => (at === errorLine ? lines[at] : line))
  const candidates = [merged, withErrorFrom(dropped), withErrorFrom(masked), dropped].map((lines) =>
    lines.join('\n'),
  )
  return (
    candidates.find((text) => findErrorLine(text) === errorLine) ??
    candidates.find((text) => findErrorLine(text) !== undefined) ??
    dropRejected(raw)
  )
}

/** Returns the reduction of each line that the repair of a config leaves alone, or undefined if the repair fails. */
function reduceRepaired(raw: string): readonly (string | undefined)[] | undefined {
  const repair = isForIgnition(raw) ? repairButane : repairCloudConfig
  const { text } = repair(createSourceText('', raw)).parsed
  const document = parse(text)
  if (document.kind === 'failed' || document.root?.kind === 'scalar') return undefined
  const [lines, before] = [raw.split('\n'), text.split('\n')]
  const after = reduceDocument(text)?.split('\n')
  if (after?.length !== lines.length) return undefined
  return lines.map((line, at) =>
    before[at]?.trim() === line.trim()
      ? line.slice(0, line.length - line.trimStart().length) + after[at]?.trimStart()
      : undefined,
  )
}

/** A section or a directive of a unit. */
const UNIT_SYNTAX = /^\s*(\[\w+\]|[A-Z][a-z]\w*=)/

const CLOUD_CONFIG =
  /^\W{0,9}cloud.?config|^\W?(coreos|units|etcd2?|write[-_]files|hostname|users|runcmd|bootcmd|packages|ssh[-_]authorized[-_]keys|ignitionVersion)"?:|^\{/im

/** The sections that the simulation reads. */
const SECTION =
  /^(variant|version|ignition(Version)?|storage|systemd|passwd|coreos|units|etcd2?|write.files|hostname|manage.etc.hosts|users|ssh.authorized.keys)$/

/** Keys whose values the simulation interprets. */
const READ_KEY = /^(name|path|hostname|target|device|label|filesystem|hash|home.?dir|peers)$|addr$/i
const PUBLIC_KEYS = /^ssh.?authorized.?keys$/i

type Entries = readonly (readonly [key: string, value: GoYamlNode])[]

/** Returns undefined if the text has a syntax error. */
function reduceDocument(text: string): string | undefined {
  const document = parse(text)
  if (document.kind === 'failed') return undefined
  const reducer = new DocumentReducer(document, new ContentReducer(text))
  if (document.root !== null) reducer.visit(document.root, [])
  const edits = reducer.listEdits()
  // A parser stops at the end of the first document.
  const end = edits.at(-1)?.to ?? 0
  const rest = text.slice(end)
  return replaceScalars(text.slice(0, end), edits, dropComments) + dropContents(maskLines(rest))
}

class DocumentReducer {
  private readonly document: GoYamlDocument
  private readonly contents: ContentReducer
  /** An alias can use a value in several places. It counts as unread only if it is so in all. */
  private readonly values = new Map<GoYamlScalarNode, { value: string; isRead: boolean }>()
  private readonly visited = new Map<GoYamlNode, boolean>()
  /** The values that have been given each replacement. */
  private readonly replaced = new Map<string, Map<string, number>>()

  constructor(document: GoYamlDocument, contents: ContentReducer) {
    this.document = document
    this.contents = contents
  }

  listEdits(): readonly ScalarEdit[] {
    return [...this.values]
      .map(([{ span, text }, { value }]) => ({ ...span, text, value }))
      .sort((a, b) => a.from - b.from)
  }

  /** @param reduce - Reduces the content of the file or unit that the node belongs to. */
  visit(written: GoYamlNode, keys: readonly string[], reduce?: Change, parent: Entries = []): void {
    const node = this.resolve(written)
    const isRead = SECTION.test(keys[0] ?? 'version')
    if (this.visited.get(node) === true || this.visited.get(node) === isRead) return
    this.visited.set(node, isRead)
    if (node.kind === 'list') for (const item of node.items) this.visit(item, keys, reduce)
    if (node.kind === 'scalar') {
      const change: Change = (text) => this.reduceValue(text, keys, reduce, parent)
      const isPacked = hasBinaryTag(node) && this.textOf(parent, 'encoding') !== ''
      const decoded = hasBinaryTag(node) ? inBase64(isPacked ? change : inUtf8(change)) : change
      const value = decoded(node.text)
      // A value keeps its type, which the parser may reject.
      const isNumber = node.isPlain && value !== node.text && /^-?\d[\d.]*$/.test(node.text)
      this.values.set(node, { value: isNumber ? '0' : value, isRead })
    }
    if (node.kind !== 'map') return
    const entries = this.entriesOf(node)
    const [path, name] = [this.textOf(entries, 'path'), this.textOf(entries, 'name')]
    const unit = `${UNIT_DIRECTORY}/${keys.findLast((key) => key.includes('.')) ?? name}`
    const own: Change | undefined =
      path !== ''
        ? (text) => this.contents.reduceFile(cleanPath(`/${path}`), text)
        : keys.includes('units')
          ? (text) =>
              this.contents.reduceUnit(
                /drop.?ins/.test(`${keys}`) ? `${unit}.d/${name}` : unit,
                text,
              )
          : reduce
    for (const { key } of node.entries)
      if (key.kind === 'scalar') this.values.set(key, { value: this.reduceKey(key.text), isRead })
    this.visitResource(entries, own, (change) => {
      for (const [key, value] of [...entries, ...this.entriesOf(node, false)]) {
        const inner = /^drop.?ins$/.test(key) ? [name, key] : [key]
        this.visit(value, [...keys, ...inner], change, entries)
      }
    })
  }

  /** A line that lacks its colon, or is indented too little, can end up as a key. */
  private reduceKey(key: string): string {
    return /^[\w-]{0,32}$/.test(key) ? key : this.distinguish(key, maskCommand(key))
  }

  private reduceValue(
    text: string,
    keys: readonly string[],
    reduce: Change | undefined,
    parent: Entries,
  ): string {
    const key = keys.at(-1) ?? ''
    if (keys.length === 0 && INVISIBLE.test(text)) return dropRejected(text)
    const drop: Change = (one) => dropUnread(one, this.contents.names)
    const isContent = /^(contents?|inline)$/.test(key)
    if (key === 'source' && /^data:/i.test(text)) {
      const change = inUtf8(reduce ?? drop)
      const isPacked = this.textOf(parent, 'compression') === 'gzip'
      const url = inDataUrl(isPacked ? inGzip(change) : change)(text)
      return reduce === undefined ? this.distinguish(text, url, (at) => `data:,${at}`) : url
    }
    if (isContent && reduce !== undefined) {
      const encoding = this.textOf(parent, 'encoding')
      if (encoding === '') return reduce(text)
      const change = encoding.startsWith('gz') ? inGzip(inUtf8(reduce)) : inUtf8(reduce)
      return (encoding.endsWith('64') ? inBase64(change) : change)(text)
    }
    if (/^(|~|null|true|false|yes|no|on|off)$/i.test(text) || PUBLIC_KEYS.test(key)) return text
    const isSecret = isSecretName(key) || keys.some((one) => /^(http.?headers|clevis)$/i.test(one))
    if (isSecret && !isEtcdSetting(key) && key !== 'name' && !/^\d$/.test(text))
      return key === 'url' ? maskCommand(text) : REDACTED
    const isMisspelt =
      /^(cont|inl)/.test(key) ||
      (/^(contents?|append)$/.test(keys.at(-2) ?? '') && !/^(source|compression|local)$/.test(key))
    if (isMisspelt || text.includes('\n') || !SECTION.test(keys[0] ?? ''))
      return this.distinguish(text, drop(text))
    if (READ_KEY.test(key) || isEtcdSetting(key)) return maskSettings(text)
    return this.distinguish(text, maskCommand(text, this.contents.names))
  }

  /** Ignition refuses a list with two equal entries, so values that differ must still differ. */
  private distinguish(text: string, reduced: string, rename?: (marker: string) => string): string {
    if (!reduced.includes(REDACTED)) return reduced
    const others = this.replaced.get(reduced) ?? new Map<string, number>()
    const position = others.get(text) ?? others.size
    this.replaced.set(reduced, others.set(text, position))
    if (position === 0) return reduced
    const marker = `${REDACTED}-${position}`
    return rename?.(marker) ?? reduced.replace(REDACTED, marker)
  }

  /**
   * Reduces a resource. If its hash was right, it becomes that of the reduced content. If it was
   * wrong, the content gets a note, so that Ignition's error stays the same.
   */
  private visitResource(
    entries: Entries,
    reduce: Change | undefined,
    visit: (reduce?: Change) => void,
  ): void {
    const verification = this.find(entries, 'verification')
    const hash = this.find(this.entriesOf(verification), 'hash')
    const source = this.find(entries, 'source')
    const content = source ?? this.find(entries, 'inline')
    if (hash?.kind !== 'scalar' || content?.kind !== 'scalar') return void visit(reduce)
    const [name, expected] = hash.text.toLowerCase().split('-')
    const hashOf = (text: string) => {
      if (source === undefined) return hashContent(name, new TextEncoder().encode(text))
      const data = readDataUrl(text, this.textOf(entries, 'compression'))
      return data?.kind === 'decompressed' ? hashContent(name, data.bytes) : undefined
    }
    const before = hashOf(content.text)
    const isRight = before?.actual === expected
    const withNote: Change = (text) => {
      const reduced = reduce?.(text.replace(new RegExp(`${HASH_NOTE}\\w+`), '')) ?? text
      return reduced === text ? text : reduced.replace(/\n?$/, `${HASH_NOTE}${before?.original}$&`)
    }
    visit(isRight ? reduce : reduce && withNote)
    const reduced = this.values.get(content)?.value ?? content.text
    if (!isRight || reduced === content.text) return
    // A block scalar would lose the empty lines at its end.
    const value = reduced.trimEnd() + content.text.slice(content.text.trimEnd().length)
    this.values.set(content, { value, isRead: true })
    this.values.set(hash, { value: `${name}-${hashOf(value)?.actual}`, isRead: true })
  }

  private resolve(node: GoYamlNode): GoYamlNode {
    return (node.kind === 'alias' && this.document.anchors.get(node.name)) || node
  }

  /** @param merges - Whether `<<` is replaced by the entries that it stands for. */
  private entriesOf(node: GoYamlNode | undefined, merges = true): Entries {
    return (node?.kind === 'map' ? node.entries : []).flatMap(({ key, value }): Entries => {
      const name = key.kind === 'scalar' ? key.text : ''
      const target = this.resolve(value)
      if (name !== '<<' || !merges) return [[name, target]]
      const maps = target.kind === 'list' ? target.items : [target]
      return maps.flatMap((one) => this.entriesOf(this.resolve(one), false))
    })
  }

  private find(entries: Entries, key: string): GoYamlNode | undefined {
    return entries.findLast(([name]) => name === key)?.[1]
  }

  private textOf(entries: Entries, key: string): string {
    const node = this.find(entries, key)
    return node?.kind === 'scalar' ? node.text : ''
  }
}

// Changes a YAML text so that it says another value. It walks the parsed document beside the old and
// the new value, and replaces, inserts or deletes only the entries that differ. Printing the parser's
// document instead would also change the spacing and the line breaks of all other entries.

import { deepEqual } from 'fast-equals'
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type ParsedNode,
  parse,
  parseDocument,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml'
import { assertDefined } from '../assert.ts'
import type { YamlPath } from './yaml.ts'
import { formatAfterKey, formatBlock, formatFlow, withLineEndsOf } from './yaml-format.ts'
import { type Entry, type ParsedPair, type Span, YamlLayout } from './yaml-layout.ts'

export type Edit =
  | { readonly kind: 'set'; readonly path: YamlPath; readonly value: unknown }
  | { readonly kind: 'remove'; readonly path: YamlPath; readonly count: number }
  | { readonly kind: 'comment-out'; readonly path: readonly [string] }
  | { readonly kind: 'append'; readonly path: readonly [string]; readonly items: readonly object[] }

interface Change {
  readonly before: unknown
  readonly after: unknown
  /** The values do not tell which of two equal items is removed, or what becomes of its text. */
  readonly edit: Edit
}

/** Where a value stands: at the top, after a key or a dash in a block, or between brackets. */
interface Slot {
  readonly kind: 'root' | 'key' | 'dash' | 'flow'
  /** The indentation of a line that may follow the value. */
  readonly indent: string
}

type Collection = YAMLMap.Parsed | YAMLSeq.Parsed
type Fields = Readonly<Record<string, unknown>>

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const keyOf = ({ key }: ParsedPair): string => (isScalar(key) ? key.source : '')

export function rewriteYaml(written: string, change: Change): string {
  const mark = written.startsWith('\ufeff') ? '\ufeff' : ''
  const ended = written
    .slice(mark.length)
    .replaceAll('\r\n', '\n')
    .replace(/(?<!\n)$/, '\n')
  // Spaces on a last line without its end are dropped, unless they belong to a block scalar.
  const trimmed = written.endsWith(' ') ? ended.replace(/\n +\n$/, '\n') : ended
  const read = (text: string) => parse(text, { maxAliasCount: -1 })
  const isSame = trimmed === ended || deepEqual(read(trimmed), read(written))
  const text = isSame ? trimmed : ended
  return withLineEndsOf(written, mark + new Rewriter(text, change).rewrite())
}

class Rewriter {
  private readonly layout: YamlLayout
  private readonly document: Document.Parsed
  private readonly change: Change
  private readonly splices: (Span & { readonly text: string })[] = []
  /** The new values of the anchors that the new text has up to the current node. */
  private readonly anchors = new Map<string, unknown>()
  /** The list items that the edit removes. */
  private readonly removed: readonly unknown[] = []

  constructor(text: string, change: Change) {
    this.layout = new YamlLayout(text)
    this.document = parseDocument(text, { merge: true })
    this.change = change
    const { edit } = change
    if (edit.kind !== 'remove') return
    const index = edit.path.at(-1)
    const isItem = typeof index === 'number'
    const list = this.document.getIn(isItem ? edit.path.slice(0, -1) : edit.path)
    if (isSeq(list))
      this.removed = isItem ? list.items.slice(index, index + edit.count) : list.items
  }

  rewrite(): string {
    const { before, after } = this.change
    const root = assertDefined(this.document.contents, 'the document has a value')
    this.visit(root, before, after, { kind: 'root', indent: '' })
    let [text, offset] = ['', 0]
    for (const one of this.splices.sort((a, b) => a.from - b.from || a.to - b.to)) {
      text += this.layout.slice({ from: offset, to: one.from }) + one.text
      offset = one.to
    }
    return text + this.layout.text.slice(offset)
  }

  private splice(from: number, to: number, text = ''): void {
    this.splices.push({ from, to, text })
  }

  private visit(node: ParsedNode, before: unknown, after: unknown, slot: Slot): void {
    if (!this.editWithin(node, before, after)) this.replace(node, after, slot)
    else if (!isAlias(node) && node.anchor) this.anchors.set(node.anchor, after)
  }

  /** Returns false if the node cannot get its new value without being replaced. */
  private editWithin(node: ParsedNode, before: unknown, after: unknown): boolean {
    if (isAlias(node)) return deepEqual(this.anchors.get(node.source), after)
    if (isScalar(node) || node.items.length === 0) return deepEqual(before, after)
    if (isSeq(node)) return Array.isArray(after) && this.visitList(node, Object(before), after)
    return isFields(after) && this.visitMap(node, Object(before), after)
  }

  private slotOf(parent: Collection, entry: Entry): Slot {
    const kind = parent.flow ? 'flow' : isMap(parent) ? 'key' : 'dash'
    const from = parent.flow ? parent.range[0] : this.layout.entrySpan(entry, false).from
    return { kind, indent: this.layout.indentAt(from) }
  }

  /** Returns false if no item stays, so that the list must be replaced. */
  private visitList(list: YAMLSeq.Parsed, before: unknown[], after: unknown[]): boolean {
    const kept = list.items
      .map((item, index) => ({ item, value: before[index] }))
      .filter(({ item }) => !this.removed.includes(item))
      .slice(0, after.length)
    if (kept.length === 0) return false
    const standsAt = (start: number) =>
      kept.every(({ value }, index) => deepEqual(value, after[start + index]))
    const added = after.length - kept.length
    const start = !standsAt(0) && standsAt(added) ? added : 0
    for (const [index, { item, value }] of kept.entries())
      this.visit(item, value, after[start + index], this.slotOf(list, item))
    const format = (value: unknown) => `${list.flow ? '' : '- '}${formatFlow(value)}`
    const items = kept.map(({ item }) => item)
    this.prepend(list, after.slice(0, start).map(format))
    this.keepOnly(list, items, () => after.slice(start + kept.length).map(format))
    return true
  }

  /** Returns false if the map must be replaced. */
  private visitMap(map: YAMLMap.Parsed, before: Fields, after: Fields): boolean {
    const own = map.items.map(keyOf)
    const kept: ParsedPair[] = []
    let inherited: Fields = {}
    // In `[a: 1]`, the map has no braces that could hold another key.
    const isBare = map.flow && this.layout.text[map.range[0]] !== '{'
    if (isBare && !deepEqual(own, Object.keys(after))) return false
    for (const pair of map.items) {
      const key = keyOf(pair)
      if (pair.value === null) {
        if (after[key] === null) kept.push(pair)
      } else if (key === '<<') {
        const sources = this.readMerged(pair.value)
        const fields = Object.assign({}, ...[sources].flat().reverse())
        const isTrue = (one: string) =>
          one in after && (own.includes(one) || deepEqual(fields[one], after[one]))
        if (![sources].flat().every(isFields) || !Object.keys(fields).every(isTrue)) continue
        inherited = fields
        kept.push(pair)
        this.visit(pair.value, sources, sources, this.slotOf(map, pair))
      } else if (Object.hasOwn(after, key)) {
        kept.push(pair)
        this.visit(pair.value, before[key], after[key], this.slotOf(map, pair))
      }
    }
    if (kept.length === 0) return false
    const known = [...kept.map(keyOf), ...Object.keys(inherited)]
    const added = Object.entries(after).filter(([key]) => !known.includes(key))
    this.keepOnly(map, kept, (indent) =>
      added.map(
        ([key, value]) =>
          `${formatFlow(key)}:${map.flow ? ` ${formatFlow(value)}` : formatAfterKey(value, indent)}`,
      ),
    )
    return true
  }

  /** Returns the map or the maps that a merge key names in the new text. */
  private readMerged(node: ParsedNode): unknown {
    if (isAlias(node)) return this.anchors.get(node.source)
    return isSeq(node) ? node.items.map((item) => this.readMerged(item)) : node.toJS(this.document)
  }

  /** Returns the comments in a span, except those of the removed list items. */
  private listKeptComments(span: Span): string[] {
    const { layout } = this
    const dropped = this.removed.map((item) => {
      const { from, to } = layout.valueSpan(item as ParsedNode)
      const line = layout.lineStart(from)
      const start = /^[ -]*$/.test(layout.slice({ from: line, to: from }))
        ? layout.startOfCommentsAbove(line)
        : from
      const end = layout.afterComma(to)
      return { from: start, to: layout.endsLine(end) ? layout.lineEnd(end) : to }
    })
    return layout
      .commentsIn(span)
      .filter(({ from }) => !dropped.some((one) => one.from <= from && from < one.to))
      .map((comment) => layout.slice(comment))
  }

  private replace(node: ParsedNode, value: unknown, { kind, indent }: Slot): void {
    const { layout } = this
    const span = layout.valueSpan(node)
    if (kind === 'root' && isFields(value) && Object.keys(value).length > 0) {
      const comments = this.listKeptComments(span).map((one) => `${one}\n`)
      const isFirst = layout.slice({ from: layout.lineStart(span.from), to: span.from }) === ''
      this.splice(
        span.from,
        span.to,
        (isFirst ? '' : '\n') + comments.join('') + formatBlock(value),
      )
      return
    }
    if (kind === 'root' || kind === 'flow') {
      const comments = this.listKeptComments(span).map((one) => ` ${one}\n${indent}`)
      const space = span.from === span.to ? ' ' : ''
      this.splice(span.from, span.to, space + formatFlow(value) + comments.join(''))
      return
    }
    const from = layout.indicatorOf(node).to
    const end = layout.lineEnd(span.to)
    const text = kind === 'key' ? formatAfterKey(value, indent) : ` ${formatFlow(value)}`
    const [head = '', ...items] = text.split('\n')
    const isOneLine = layout.lineEnd(from) === end
    const comments = isOneLine ? [] : this.listKeptComments({ from, to: end })
    const rest = isOneLine ? layout.slice({ from: span.to, to: end }) : ''
    const lines = [head + rest, ...comments.map((one) => indent + one), ...items]
    this.splice(from, end, lines.join('\n'))
  }

  private prepend(list: YAMLSeq.Parsed, items: readonly string[]): void {
    const { layout } = this
    const [first] = list.items
    if (first === undefined || items.length === 0) return
    const span = layout.entrySpan(first, list.flow === true)
    const indent = layout.indentAt(span.from)
    if (!list.flow && layout.hasOwnLines(span)) {
      const start = layout.startOfCommentsAbove(span.from)
      this.splice(start, start, items.map((item) => `${indent}${item}\n`).join(''))
      return
    }
    const separator = list.flow ? ', ' : `\n${indent}`
    this.splice(span.from, span.from, items.join(separator) + separator)
  }

  /** Deletes the other entries of a collection, and adds some after the last one that stays. */
  private keepOnly(
    parent: Collection,
    kept: readonly Entry[],
    formatAdded: (indent: string) => readonly string[],
  ): void {
    const { layout } = this
    const isFlow = parent.flow === true
    const entries: readonly Entry[] = parent.items
    const last = assertDefined(kept.at(-1), 'an entry stays')
    const span = layout.entrySpan(last, isFlow)
    const indent = layout.indentAt(span.from)
    const added = formatAdded(indent)
    const withComma = { ...span, to: isFlow ? layout.afterComma(span.to) : span.to }
    if (added.length > 0 && isFlow && !layout.hasOwnLines(withComma))
      this.splice(span.to, span.to, `, ${added.join(', ')}`)
    else if (added.length > 0) {
      const end = isFlow ? layout.lineEnd(withComma.to) : layout.endOfLines(span)
      if (isFlow && withComma.to === span.to) this.splice(span.to, span.to, ',')
      this.splice(end, end, added.map((one) => `\n${indent}${one}${isFlow ? ',' : ''}`).join(''))
    }
    if (kept.length === entries.length) return
    const staying = new Set(kept)
    for (let start = 0; start < entries.length; start += 1) {
      const stop = entries.findIndex((entry, index) => index >= start && staying.has(entry))
      const deleted = entries.slice(start, stop < 0 ? undefined : stop)
      if (deleted.length > 0) this.delete(parent, deleted, entries[start - 1], entries[stop])
      start += deleted.length
    }
  }

  /** Deletes adjacent entries. Their comments take their place. */
  private delete(parent: Collection, deleted: readonly Entry[], previous?: Entry, next?: Entry) {
    const { layout } = this
    const isFlow = parent.flow === true
    const spanOf = (entry?: Entry) => layout.entrySpan(assertDefined(entry, 'it exists'), isFlow)
    const [first, last] = [spanOf(deleted[0]), spanOf(deleted.at(-1))]
    const span = { from: first.from, to: isFlow ? layout.afterComma(last.to) : last.to }
    const indent = layout.indentAt(span.from)
    const format = (whole: Span, separator: (line: string) => string): string => {
      const lines =
        this.change.edit.kind === 'comment-out' && parent === this.document.contents
          ? layout
              .slice(whole)
              .trimEnd()
              .replace(/^(?=.)/gm, '# ')
              .split('\n')
          : this.listKeptComments(whole)
      return lines.map(separator).join('')
    }
    if (layout.hasOwnLines(span)) {
      const from = isSeq(parent)
        ? layout.startOfCommentsAbove(span.from)
        : layout.lineStart(span.from)
      let to = (isFlow ? layout.lineEnd(span.to) : layout.endOfLines(last)) + 1
      if (layout.followsKeptLines(from)) while (layout.text[to] === '\n') to += 1
      this.splice(
        from,
        to,
        format({ from, to }, (line) => `${indent}${line}\n`),
      )
      return
    }
    // The last entry takes the comma before it, and any other one the comma after it.
    const gap = next
      ? { from: span.from, to: spanOf(next).from }
      : { from: spanOf(previous).to, to: last.to }
    this.splice(
      gap.from,
      gap.to,
      format(gap, (line) => ` ${line}\n${indent}`),
    )
  }
}

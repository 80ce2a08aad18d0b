/** Builds the node tree from js-yaml's events, and rejects what only YAML 1.2 allows. */
import {
  type AliasEvent,
  COLLECTION_STYLE,
  EVENT_ID,
  type Event,
  getScalarValue,
  type MappingEvent,
  SCALAR_STYLE,
  type ScalarEvent,
  type SequenceEvent,
} from 'js-yaml'
import { type GoYamlError, type SyntaxErrorCode, toGoYamlError } from './yaml-error.ts'
import type { YamlSource } from './yaml-events.ts'
import {
  CORE_TAG_PREFIX,
  type GoYamlDocument,
  type GoYamlEntry,
  type GoYamlNode,
  type GoYamlVersion,
} from './yaml-node.ts'

type CollectionEvent = SequenceEvent | MappingEvent

/** The collection that contains a node. */
interface Parent {
  readonly isFlow: boolean
  readonly isList: boolean
  readonly start: number
  /** The column of the innermost block collection. */
  readonly column: number
}

/** The indicator that an empty node follows, after any whitespace, comments and closing brackets. */
const INDICATOR = /(?:[\s\]}]|#.*$)*[-?:]/my

export function buildYamlTree(
  source: YamlSource,
  events: readonly Event[],
  version: GoYamlVersion,
): GoYamlDocument | GoYamlError {
  const builder = new TreeBuilder(source, events, version)
  const document = builder.build()
  return builder.failure ?? document
}

class TreeBuilder {
  /** The first construct that go-yaml rejects, if any. */
  failure: GoYamlError | undefined

  private readonly source: YamlSource
  private readonly events: Iterator<Event, undefined>
  private readonly version: GoYamlVersion
  private readonly anchors = new Map<string, GoYamlNode>()
  /** For each anchor seen so far, its key in `anchors`. */
  private readonly anchorKeys = new Map<string, string>()
  private readonly tagHandles = new Map([['!!', CORE_TAG_PREFIX]])
  /** The end of the last token. js-yaml gives no offsets for empty nodes and block headers. */
  private cursor = 0
  /** Tabs may indent the following lines from this column on: 0 inside brackets. */
  private tabColumn = Number.POSITIVE_INFINITY

  constructor(source: YamlSource, events: readonly Event[], version: GoYamlVersion) {
    this.source = source
    this.events = events.values()
    this.version = version
  }

  build(): GoYamlDocument {
    const document = this.events.next().value
    for (const directive of document?.type === EVENT_ID.DOCUMENT ? document.directives : []) {
      if (directive.kind === 'tag') this.tagHandles.set(directive.handle, directive.prefix)
    }
    const root = this.nextNode({ isFlow: false, isList: false, start: 0, column: -1 }) ?? null
    this.skipTo(this.source.text.length)
    return { kind: 'document', root, anchors: this.anchors }
  }

  /** Undefined at the end of the parent. */
  private nextNode(parent: Parent, isKey = false): GoYamlNode | undefined {
    const event = this.events.next().value
    if (event === undefined || event.type === EVENT_ID.POP || event.type === EVENT_ID.DOCUMENT) {
      return undefined
    }
    if (event.type === EVENT_ID.ALIAS) return this.alias(event)
    const anchorKey = event.anchorStart < 0 ? undefined : this.defineAnchor(event)
    const properties = [event.anchorStart - 1, event.tagStart].filter((offset) => offset >= 0)
    if (properties.length > 0) this.skipTo(Math.max(event.anchorEnd, event.tagEnd))
    const content =
      event.type === EVENT_ID.SCALAR
        ? this.scalar(event, parent, isKey)
        : this.collection(event, parent)
    const at = properties.length > 0 ? this.source.mark(Math.min(...properties)) : content.at
    const node = { ...content, at }
    if (anchorKey !== undefined) this.anchors.set(anchorKey, node)
    return node
  }

  private collection(event: CollectionEvent, parent: Parent): GoYamlNode {
    this.skipTo(event.start)
    const at = this.source.mark(event.start)
    const isFlow = event.style === COLLECTION_STYLE.FLOW
    const isList = event.type === EVENT_ID.SEQUENCE
    const self = { isFlow, isList, start: event.start, column: isFlow ? parent.column : at.column }
    if (isFlow) this.tabColumn = 0
    const children: GoYamlNode[] = []
    for (;;) {
      const child = this.nextNode(self, !isList && children.length % 2 === 0)
      if (child === undefined) break
      children.push(child)
      if (isFlow) this.tabColumn = 0
    }
    if (isList) return { kind: 'list', at, items: children }
    return { kind: 'map', at, entries: toEntries(children) }
  }

  private scalar(event: ScalarEvent, parent: Parent, isKey: boolean): GoYamlNode {
    const start =
      event.valueStart < 0 ? this.locateEmpty(event, isKey) : this.locateScalar(event, parent)
    const text = getScalarValue(this.source.text, event)
    const isPlain = event.style === SCALAR_STYLE.PLAIN
    if (parent.isFlow && isPlain) this.checkFlowScalar(text, start, parent)
    const at = this.source.mark(start)
    const span = { from: at.index, to: this.source.mark(this.cursor).index }
    return { kind: 'scalar', at, span, text, isPlain, tag: this.tag(event) }
  }

  /** Inside brackets a plain scalar ends at `?`, and v1 allows no colon in it. */
  private checkFlowScalar(text: string, start: number, parent: Parent): void {
    if (this.version === 'v1' && text.includes(':')) {
      this.reject('colon-in-flow', this.source.text.indexOf(':', start), start)
    } else if (text.includes('?')) {
      const code = parent.isList ? 'unclosed-list' : 'unclosed-map'
      this.reject(code, this.source.text.indexOf('?', start), parent.start)
    }
  }

  private locateEmpty(event: ScalarEvent, isKey: boolean): number {
    if (event.anchorStart >= 0 || event.tagStart >= 0) return this.cursor
    INDICATOR.lastIndex = this.cursor
    const indicator = INDICATOR.exec(this.source.text)?.[0] ?? ''
    this.skipTo(this.cursor + indicator.length)
    if (isKey && indicator.endsWith(':')) this.reject('expected-key', this.cursor - 1)
    return this.cursor
  }

  private locateScalar({ style, valueStart, valueEnd }: ScalarEvent, parent: Parent): number {
    const isQuoted = style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED
    let start = isQuoted ? valueStart - 1 : valueStart
    if (style === SCALAR_STYLE.LITERAL_BLOCK || style === SCALAR_STYLE.FOLDED_BLOCK) {
      const header = Math.max(this.cursor, this.source.lineStart(valueStart - 1))
      start = header + this.source.text.slice(header, valueStart).search(/[|>]/)
    }
    this.skipTo(start)
    this.cursor = isQuoted ? valueEnd + 1 : valueEnd
    if (style === SCALAR_STYLE.PLAIN) this.tabColumn = parent.column + 1
    return start
  }

  private alias(event: AliasEvent): GoYamlNode {
    const name = this.anchorName(event)
    this.skipTo(event.anchorEnd)
    const key = this.anchorKeys.get(name)
    // v1 notices an unknown anchor only if the alias is decoded.
    if (key === undefined && this.version === 'v3') {
      const problem = `unknown anchor '${name}' referenced`
      this.failure ??= { kind: 'failed', code: 'unknown-anchor', problem }
    }
    return { kind: 'alias', at: this.source.mark(event.anchorStart - 1), name: key ?? name }
  }

  /** A redefined anchor applies to all aliases in v1, and only to later ones in v3. */
  private defineAnchor(event: ScalarEvent | CollectionEvent): string {
    const name = this.anchorName(event)
    const isRedefined = this.version === 'v3' && this.anchorKeys.has(name)
    const key = isRedefined ? `${name} ${event.anchorStart}` : name
    this.anchorKeys.set(name, key)
    return key
  }

  private anchorName({ anchorStart, anchorEnd }: AliasEvent | ScalarEvent | CollectionEvent) {
    const name = this.source.text.slice(anchorStart, anchorEnd)
    if (!/^[\w-]+$/.test(name)) this.reject('invalid-anchor', anchorStart)
    return name
  }

  private tag({ tagStart, tagEnd }: ScalarEvent): string {
    const tag = tagStart < 0 ? '' : this.source.text.slice(tagStart, tagEnd)
    if (tag.startsWith('!<')) return tag.slice(2, -1)
    return tag.replace(/^!(?:[\w-]*!|(?=.))/, (handle) => this.tagHandles.get(handle) ?? handle)
  }

  /** Moves the cursor over the text between two nodes, where go-yaml allows no indenting tab. */
  private skipTo(offset: number): void {
    if (offset <= this.cursor) return
    if (this.tabColumn > 0) this.checkTabs(this.source.text.slice(this.cursor, offset))
    this.cursor = offset
    this.tabColumn = Number.POSITIVE_INFINITY
  }

  private checkTabs(gap: string): void {
    const startsLine = this.source.lineStart(this.cursor) === this.cursor
    const scalarEnd = Number.isFinite(this.tabColumn) ? gap.search(/\S|$/) : -1
    const [firstComment, lastComment] = [gap.indexOf('#'), gap.lastIndexOf('#')]
    for (const { index, 0: indentation } of gap.matchAll(/^ *\t/gm)) {
      const isBetweenComments = firstComment < index && index < lastComment
      if ((index === 0 && !startsLine) || (isBetweenComments && this.version === 'v3')) continue
      const column = indentation.length - 1
      const tab = this.cursor + index + column
      if (index >= scalarEnd) this.reject('unexpected-character', tab)
      else if (column < this.tabColumn) this.reject('tab-after-scalar', tab, this.cursor)
    }
  }

  private reject(code: SyntaxErrorCode, offset: number, context = offset): void {
    const error = { code, at: this.source.mark(offset), context: this.source.mark(context) }
    this.failure ??= toGoYamlError(error, this.version)
  }
}

function toEntries(children: readonly GoYamlNode[]): GoYamlEntry[] {
  return children.flatMap((key, index) => {
    const value = children[index + 1]
    return index % 2 === 0 && value !== undefined ? [{ key, value }] : []
  })
}

import type { ConfigChange } from '../../../analysis/diagnosis/fixes/fix.ts'
import { SimError } from '../../../base/errors.ts'
import { redactText } from '../../../base/text/redact.ts'
import { createSourceText, locationAt, type SourceText } from '../../../base/text/source.ts'
import { findYamlEntry, parseYaml, type YamlNode } from '../../../base/text/yaml.ts'
import { lineChange, type Position, type Word } from '../deployment.ts'

/** A node of a YAML document that may be absent, so that optional fields need no checks. */
export class Field {
  readonly source: SourceText
  readonly line: number
  private readonly node: YamlNode | undefined

  constructor(source: SourceText, node: YamlNode | undefined, line: number) {
    this.source = source
    this.node = node
    this.line = line
  }

  /** The line of the field's key or, if it is absent, of its closest ancestor. */
  get at(): Position {
    return { source: this.source, line: this.line }
  }

  get exists(): boolean {
    return this.node !== undefined && this.node.kind !== 'null'
  }

  get isList(): boolean {
    return this.node?.kind === 'list'
  }

  /** Undefined unless the field is a scalar. */
  get text(): string | undefined {
    if (this.node?.kind !== 'scalar') return undefined
    return typeof this.node.value === 'string' ? this.node.value : this.node.raw
  }

  get word(): Word {
    return { text: this.text ?? '', at: this.at }
  }

  /** The items of a list. A scalar is treated as a list with one item. */
  get items(): readonly Field[] {
    if (this.node?.kind === 'scalar') return [this]
    const items = this.node?.kind === 'list' ? this.node.items : []
    return items.map((item) => new Field(this.source, item, item.at.line))
  }

  get words(): readonly Word[] {
    return this.items.map(({ word }) => word)
  }

  get entries(): readonly (readonly [key: string, value: Field])[] {
    const entries = this.node?.kind === 'map' ? this.node.entries : []
    return entries.map(({ key, keyAt, value }) => [key, new Field(this.source, value, keyAt.line)])
  }

  get(key: string, ...rest: readonly string[]): Field {
    const entry = this.node && findYamlEntry(this.node, key)
    const child = new Field(this.source, entry?.value, entry?.keyAt.line ?? this.line)
    const [next, ...more] = rest
    return next === undefined ? child : child.get(next, ...more)
  }

  /** Returns the line on which a scalar that may span several lines contains `text`. */
  find(text: string): Position {
    const { from = 0, to = 0 } = this.node?.at ?? {}
    const offset = this.source.text.slice(from, to).indexOf(text)
    if (offset < 0) return this.at
    return { source: this.source, line: locationAt(this.source, from + offset).line }
  }
}

/**
 * Parses the documents of a YAML file.
 * @throws {SimError} `YAML_*` and `TEXT_*`.
 */
export function parseDocuments(source: SourceText): readonly Field[] {
  let linesBefore = 0
  return source.text.split(/^---(?=\s|$)/m).flatMap((part) => {
    // Blank lines stand in for the earlier documents, so that line numbers stay right.
    const padded = createSourceText(source.file, '\n'.repeat(linesBefore) + part)
    linesBefore += part.split('\n').length - 1
    if (!/^\s*[^#\s]/m.test(part)) return []
    const { document, issues } = parseYaml(padded)
    // Drop the source excerpts: one might show the end of a password without the key by which it
    // would be recognized and redacted.
    const errors = issues.map(({ excerpt: _, ...issue }) => ({
      ...issue,
      message: redactText(issue.message),
    }))
    if (errors.length > 0) throw new SimError(errors)
    return [new Field(padded, document, document.at.line)]
  })
}

/** Returns the change that sets a key of a map. A new key is added before the first one. */
export function setField(map: Field, key: string, value: string): readonly ConfigChange[] {
  const { text, at } = map.get(key)
  if (text !== undefined) return [lineChange(at, `${key}: ${text}`, `${key}: ${value}`)]
  return map.entries
    .slice(0, 1)
    .map(([first, field]) => lineChange(field.at, `${first}:`, `${key}: ${value}\n${first}:`))
}

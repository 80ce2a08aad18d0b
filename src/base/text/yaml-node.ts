import type { Issue } from '../errors.ts'
import type { SourceLocation } from './source.ts'

/** A node of a YAML document, with its source location. */
export type YamlNode = YamlMap | YamlList | YamlScalar | YamlNull

/** A node's start and end offsets, and the line and column of its start. */
export interface YamlSpan extends SourceLocation {
  readonly from: number
  readonly to: number
}

export interface YamlMap {
  readonly kind: 'map'
  readonly at: YamlSpan
  /** In file order. Only the first occurrence of a duplicate key is kept. */
  readonly entries: readonly YamlEntry[]
}

export interface YamlEntry {
  /** Always a string; a numeric or boolean key is its source text. */
  readonly key: string
  readonly keyAt: YamlSpan
  readonly value: YamlNode
}

export interface YamlList {
  readonly kind: 'list'
  readonly at: YamlSpan
  readonly items: readonly YamlNode[]
}

export interface YamlScalar {
  readonly kind: 'scalar'
  readonly at: YamlSpan
  /** The source text without quotes: `"1"` and `1` are both 1. */
  readonly raw: string
  /** Resolved as in YAML 1.2: `1` is a number; `"1"`, `4s` and `yes` are strings. */
  readonly value: string | number | boolean
}

/** An empty value, `~` or `null`. */
export interface YamlNull {
  readonly kind: 'null'
  readonly at: YamlSpan
}

/** The tree and all issues, in file order. If there are issues, the tree may be partial. */
export interface YamlResult {
  readonly document: YamlNode
  readonly issues: readonly Issue[]
}

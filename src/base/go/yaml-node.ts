/** A position in a document. All three numbers count from 0; the column counts code points. */
export interface YamlMark {
  readonly index: number
  readonly line: number
  readonly column: number
}

export const START_MARK: YamlMark = { index: 0, line: 0, column: 0 }

/** A syntax node: scalars are not resolved to types yet, and aliases are not followed. */
export type GoYamlNode =
  | GoYamlScalarNode
  | { readonly kind: 'list'; readonly at: YamlMark; readonly items: readonly GoYamlNode[] }
  | { readonly kind: 'map'; readonly at: YamlMark; readonly entries: readonly GoYamlEntry[] }
  | { readonly kind: 'alias'; readonly at: YamlMark; readonly name: string }

export interface GoYamlScalarNode {
  readonly kind: 'scalar'
  readonly at: YamlMark
  readonly text: string
  /** The offsets of the value as it is written: with its quotes or block header, without its tag or anchor. */
  readonly span: { readonly from: number; readonly to: number }
  /** Neither quoted nor a block scalar, so it may be a number, a boolean or null. */
  readonly isPlain: boolean
  /** The expanded tag; empty when there is none. */
  readonly tag: string
}

export interface GoYamlEntry {
  readonly key: GoYamlNode
  readonly value: GoYamlNode
}

export interface GoYamlDocument {
  readonly kind: 'document'
  /** Null when the text has no content. */
  readonly root: GoYamlNode | null
  /** The target of each alias, by the alias node's `name`. */
  readonly anchors: ReadonlyMap<string, GoYamlNode>
}

/** The expansion of the `!!` tag handle. */
export const CORE_TAG_PREFIX = 'tag:yaml.org,2002:'

/** Deeper nesting is rejected, so that recursion over a document cannot overflow the stack. */
export const MAX_YAML_DEPTH = 1000

/** The go-yaml release to imitate: coreos-cloudinit has v1, Butane v3. etcd's v2 parses like v3. */
export type GoYamlVersion = 'v1' | 'v3'

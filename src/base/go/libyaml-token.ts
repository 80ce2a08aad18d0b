import type { Mark } from './libyaml-error.ts'

/** A piece of YAML's grammar, with the place where it begins. */
export type Token =
  | { readonly kind: PlainTokenKind; readonly at: Mark }
  | { readonly kind: 'scalar'; readonly at: Mark; readonly text: string; readonly isPlain: boolean }
  | { readonly kind: 'anchor'; readonly at: Mark; readonly text: string }
  | { readonly kind: 'alias'; readonly at: Mark; readonly text: string }
  | { readonly kind: 'tag'; readonly at: Mark; readonly handle: string; readonly suffix: string }
  | {
      readonly kind: 'tag-directive'
      readonly at: Mark
      readonly handle: string
      readonly prefix: string
    }
  | { readonly kind: 'version-directive'; readonly at: Mark; readonly version: string }

export type PlainTokenKind =
  | 'stream-start'
  | 'stream-end'
  | 'document-start'
  | 'document-end'
  | 'block-sequence-start'
  | 'block-mapping-start'
  | 'block-end'
  | 'flow-sequence-start'
  | 'flow-sequence-end'
  | 'flow-mapping-start'
  | 'flow-mapping-end'
  | 'block-entry'
  | 'flow-entry'
  | 'key'
  | 'value'

export type TokenKind = Token['kind']

/** What follows a document that has no content. */
export const DOCUMENT_ENDS: ReadonlySet<TokenKind> = new Set([
  'version-directive',
  'tag-directive',
  'document-start',
  'document-end',
  'stream-end',
] as const)
/** What follows an empty element of a list. */
export const ENTRY_ENDS: ReadonlySet<TokenKind> = new Set(['block-entry', 'block-end'] as const)
/** The same for a list at the column of its key. */
export const INDENTLESS_ENDS: ReadonlySet<TokenKind> = new Set([
  'block-entry',
  'key',
  'value',
  'block-end',
] as const)
/** What follows an empty key or value of a block map. */
export const PART_ENDS: ReadonlySet<TokenKind> = new Set(['key', 'value', 'block-end'] as const)
/** What follows an empty key inside brackets. */
export const PAIR_KEY_ENDS: ReadonlySet<TokenKind> = new Set([
  'value',
  'flow-entry',
  'flow-sequence-end',
] as const)
/** What follows an empty value inside brackets. */
export const PAIR_VALUE_ENDS: ReadonlySet<TokenKind> = new Set([
  'flow-entry',
  'flow-sequence-end',
] as const)
/** What follows an empty key inside braces. */
export const MAP_KEY_ENDS: ReadonlySet<TokenKind> = new Set([
  'value',
  'flow-entry',
  'flow-mapping-end',
] as const)
/** What follows an empty value inside braces. */
export const MAP_VALUE_ENDS: ReadonlySet<TokenKind> = new Set([
  'flow-entry',
  'flow-mapping-end',
] as const)

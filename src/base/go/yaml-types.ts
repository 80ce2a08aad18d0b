/**
 * The type of a plain scalar, from its text.
 *
 * Each schema is a list of rules, as in the YAML specification (1.2, section 10.3.2; for 1.1,
 * yaml.org/type). go-yaml uses Go's number syntax instead of YAML's, and has no base 60.
 */
import { parseAnyGoFloat, parseGoFloat, parseGoInteger } from './number.ts'
import type { GoYamlVersion } from './yaml-node.ts'

export type ImplicitValue =
  | { readonly kind: 'null' }
  | { readonly kind: 'bool'; readonly value: boolean }
  | { readonly kind: 'int'; readonly value: number }
  | { readonly kind: 'float'; readonly value: number }

type Rule = (text: string) => ImplicitValue | undefined

const matching =
  (pattern: RegExp, value: ImplicitValue): Rule =>
  (text) =>
    pattern.test(text) ? value : undefined

/** Underscores are ignored, except in a number that starts with its decimal point. */
const numeric =
  (kind: 'int' | 'float', parse: (digits: string) => number | undefined): Rule =>
  (text) => {
    const value = /^[-+.\d]/.test(text) ? parse(text.replace(/(^\..*)|_/gs, '$1')) : undefined
    return value === undefined ? undefined : { kind, value }
  }

const CORE: readonly Rule[] = [
  matching(/^(~|null|Null|NULL|)$/, { kind: 'null' }),
  matching(/^(true|True|TRUE)$/, { kind: 'bool', value: true }),
  matching(/^(false|False|FALSE)$/, { kind: 'bool', value: false }),
  matching(/^\+?\.(inf|Inf|INF)$/, { kind: 'float', value: Number.POSITIVE_INFINITY }),
  matching(/^-\.(inf|Inf|INF)$/, { kind: 'float', value: Number.NEGATIVE_INFINITY }),
  matching(/^\.(nan|NaN|NAN)$/, { kind: 'float', value: Number.NaN }),
]

const YAML_11_BOOLEANS: readonly Rule[] = [
  matching(/^(y|Y|yes|Yes|YES|on|On|ON)$/, { kind: 'bool', value: true }),
  matching(/^(n|N|no|No|NO|off|Off|OFF)$/, { kind: 'bool', value: false }),
]

const SCHEMAS: Readonly<Record<GoYamlVersion, readonly Rule[]>> = {
  v1: [
    ...CORE,
    ...YAML_11_BOOLEANS,
    numeric('int', (digits) => parseGoInteger(digits, false)),
    numeric('float', parseAnyGoFloat),
  ],
  v3: [
    ...CORE,
    numeric('int', (digits) => parseGoInteger(digits, true)),
    numeric('float', parseGoFloat),
  ],
}

/** Resolves a plain scalar to null, a boolean or a number. Returns undefined for a string. */
export function resolveImplicitValue(
  text: string,
  version: GoYamlVersion,
): ImplicitValue | undefined {
  for (const rule of SCHEMAS[version]) {
    const value = rule(text)
    if (value !== undefined) return value
  }
  return undefined
}

// Finds the error codes in the source, with their messages. Codes are declared where they
// are raised, so there is no registry to read.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Expression, type ObjectExpression, parseSync, Visitor } from 'oxc-parser'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { toPortablePath } from '../../src/harness/files/platform.ts'

export interface ErrorCode {
  readonly code: string
  /** The wordings, with `…` for each variable part. Empty if they are computed elsewhere. */
  readonly messages: readonly string[]
}

/** The simulated programs have error codes of their own, which are not etcdsim's. */
const SKIPPED_FOLDERS = ['etcd', 'frontends/playground']

/** Node's own codes, such as ECONNRESET, which `etcdsim/testing` imitates. */
const NODE_CODE = /^(?:[A-Z]+$|ERR_|MODULE_NOT_FOUND$)/

/** The linter's checks are shared by the user-data formats, each of which adds its prefix. */
const LINT_FOLDER = 'machine/lint'
const LINT_PREFIX = /^(?:CLOUD_CONFIG|BUTANE|IGNITION)_/

/** Lists the codes alphabetically. Those of the user-data linter start with `FORMAT_`. */
export function findErrorCodes(): readonly ErrorCode[] {
  const found = new Map<string, Set<string>>()
  const source = join(PACKAGE_FOLDER, 'src')
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .map(toPortablePath)
    .filter((path) => path.endsWith('.ts'))
    .filter((path) => !SKIPPED_FOLDERS.some((folder) => path.startsWith(`${folder}/`)))
  for (const file of files.sort()) {
    for (const { code, messages } of errorCodesIn(file, readFileSync(join(source, file), 'utf8'))) {
      found.set(code, new Set([...(found.get(code) ?? []), ...messages]))
    }
  }
  return [...found.keys()].sort().map((code) => ({ code, messages: [...(found.get(code) ?? [])] }))
}

/**
 * Recognizes `{ code: 'CODE', message, hint }`, `CODE: defineIssue({ message, hint })` and the
 * linter's `CODE: (data) => ({ message, hint })`.
 * @param file - Relative to `src`.
 */
export function errorCodesIn(file: string, text: string): readonly ErrorCode[] {
  const isLint = file.startsWith(`${LINT_FOLDER}/`)
  const codes: ErrorCode[] = []
  const add = (name: string, definition: Expression): void => {
    if (!/^[A-Z][A-Z\d_]+$/.test(name) || (!isLint && NODE_CODE.test(name))) return
    const code = isLint ? `FORMAT_${name.replace(LINT_PREFIX, '')}` : name
    codes.push({ code, messages: wordingsOf(definition) })
  }
  new Visitor({
    ObjectExpression(node) {
      for (const [key, value] of propertiesOf(node)) {
        if (key === 'code') for (const name of textsOf(value)) add(name, node)
        if (value.type === 'CallExpression' && value.callee.type === 'Identifier') {
          const [definition] = value.arguments
          if (value.callee.name === 'defineIssue' && definition?.type === 'ObjectExpression') {
            add(key, definition)
          }
        }
        if (file === `${LINT_FOLDER}/messages.ts`) add(key, value)
      }
    },
  }).visit(parseSync(file, text).program)
  return codes
}

function propertiesOf({ properties }: ObjectExpression): ReadonlyMap<string, Expression> {
  return new Map(
    properties.flatMap((property) =>
      property.type === 'Property' && property.key.type === 'Identifier'
        ? [[property.key.name, property.value] as const]
        : [],
    ),
  )
}

/** Returns the expressions that an expression can evaluate to or, for a function, return. */
function resultsOf(node: Expression): readonly Expression[] {
  switch (node.type) {
    case 'ParenthesizedExpression':
      return resultsOf(node.expression)
    case 'ConditionalExpression':
      return [...resultsOf(node.consequent), ...resultsOf(node.alternate)]
    case 'ArrowFunctionExpression':
      return node.body.type === 'BlockStatement' ? [] : resultsOf(node.body)
    default:
      return [node]
  }
}

function textsOf(node: Expression | undefined): readonly string[] {
  return (node === undefined ? [] : resultsOf(node)).flatMap((result) => {
    if (result.type === 'Literal' && typeof result.value === 'string') return [result.value]
    const template = result.type === 'TaggedTemplateExpression' ? result.quasi : result
    if (template.type !== 'TemplateLiteral') return []
    return [template.quasis.map(({ value }) => value.cooked).join('…')]
  })
}

/** A text that is mostly variable tells the reader nothing. */
const isInformative = (text: string): boolean =>
  (text.match(/\b(?!(?:the|has)\b)[a-z]{2,}/gi) ?? []).length >= 2

function wordingsOf(definition: Expression): readonly string[] {
  return resultsOf(definition).flatMap((result) =>
    result.type === 'ObjectExpression'
      ? textsOf(propertiesOf(result).get('message')).filter(isInformative)
      : [],
  )
}

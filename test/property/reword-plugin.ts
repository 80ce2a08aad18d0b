/** An esbuild plugin that replaces the simulator's own messages with placeholders. */
import { readFile } from 'node:fs/promises'
import { type Plugin, transform } from 'esbuild'
import { parseAst } from 'vitest/node'

/**
 * Folders that contain the simulator's own messages. The rest of src produces the output of
 * simulated programs.
 */
const OUR_FOLDERS = /src[\\/](?:analysis|harness|world|base[\\/]text|machine[\\/]lint)[\\/].*\.ts$/

/** Every string in a property or variable of one of these names is prose. */
const PROSE_NAME = /^(?:message|hint|summary)$/

/** Any other string is prose if it reads like the end of a sentence. */
const SENTENCE = /\w \w.*\.$/

/**
 * Arguments of these methods are patterns. They are not replaced, so code that matches on our
 * wording fails the test.
 */
const MATCHER = /^(?:includes|startsWith|endsWith|indexOf|replace|replaceAll|split|has|get)$/

/** Equal messages get equal placeholders, but no word or value of a message survives. */
const PLACEHOLDER = `const __placeholder = (text) => typeof text === 'object' ? { ...text, text: __placeholder(text.text) } :
  '<' + [...text].reduce((hash, char) => (hash * 31 + char.codePointAt(0)) >>> 0, 0) + '>';`

interface Node {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [field: string]: unknown
}

const isNode = (value: unknown): value is Node =>
  typeof value === 'object' && value !== null && 'type' in value

const nameOf = (node: unknown): string => (isNode(node) ? String(node.name ?? '') : '')

function isPattern(node: Node, field: string): boolean {
  if (field === 'test' || field === 'key') return true
  if (node.type === 'BinaryExpression') return node.operator !== '+'
  return field === 'arguments' && isNode(node.callee) && MATCHER.test(nameOf(node.callee.property))
}

/** The outermost string literals and templates under `node` that are prose, in source order. */
function findProse(code: string, node: Node, isInProse: boolean): readonly Node[] {
  if (node.type === 'TaggedTemplateExpression' && isNode(node.quasi))
    return findProse(code, node.quasi, isInProse).map((one) => (one === node.quasi ? node : one))
  if (node.type === 'TemplateLiteral' || typeof node.value === 'string') {
    const text = code.slice(node.start + 1, node.end - 1)
    if (SENTENCE.test(text) || (isInProse && /\w | \w/.test(text))) return [node]
  }
  const isProse = isInProse || PROSE_NAME.test(nameOf(node.key ?? node.id))
  return Object.entries(node)
    .filter(([field]) => field !== 'quasis' && !isPattern(node, field))
    .flatMap(([, value]) => [value].flat().filter(isNode))
    .flatMap((child) => findProse(code, child, isProse))
    .sort((a, b) => a.start - b.start)
}

export const rewordPlugin: Plugin = {
  name: 'reword',
  setup(build) {
    build.onLoad({ filter: OUR_FOLDERS }, async ({ path }) => {
      const { code } = await transform(await readFile(path, 'utf8'), { loader: 'ts' })
      const program: unknown = parseAst(code)
      let contents = code
      for (const { start, end } of (isNode(program)
        ? findProse(code, program, false)
        : []
      ).toReversed()) {
        contents = `${contents.slice(0, start)} __placeholder(${code.slice(start, end)})${contents.slice(end)}`
      }
      return { contents: `${PLACEHOLDER}\n${contents}`, loader: 'js' }
    })
  },
}

// Reads the hooks of injected bugs, and the types of their inputs, from the declarations in src.

import { readFileSync } from 'node:fs'
import { parseSync, Visitor } from 'oxc-parser'
import { CORRECT_HOOKS, listReplacedHooks } from '../../src/world/bug-hooks.ts'
import { BUGS } from '../../src/world/bugs/registry.ts'
import { userOfHook } from '../../src/world/hook-users.ts'
import { code, escapeText, table } from './markdown.ts'

const FILES = [
  'world/bug-hooks.ts',
  'etcd/discovery/bug-hooks.ts',
  'etcd/discovery/registration.ts',
  'etcd/goraft/bug-hooks.ts',
  'etcd/raft/bug-hooks.ts',
  'etcd/server/bug-hooks.ts',
  'etcd/shared/expiry-rules.ts',
]

interface Member {
  readonly name: string
  readonly type: string
  readonly description: string
}

interface Declaration {
  readonly name: string
  readonly parents: readonly string[]
  readonly members: readonly Member[]
}

const toOneLine = (text: string): string => text.replace(/\s+/g, ' ').trim()

/** @param signature The source of a member, after its name. */
const formatType = (signature: string): string =>
  toOneLine(signature)
    .replace(/^: /, '')
    .replace('): ', ') => ')
    .replace('( ', '(')
    .replace(', )', ')')

const formatComment = (comment: string): string =>
  toOneLine(comment.replace(/^\s*\*/gm, '')).replace(/@param (\w+) - /g, '`$1`: ')

function readInterfaces(file: string): readonly Declaration[] {
  const source = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8')
  const { program, comments } = parseSync(file, source)
  const commentBefore = (start: number): string =>
    comments.find(({ end }) => end <= start && source.slice(end, start).trim() === '')?.value ?? ''
  const found: Declaration[] = []
  new Visitor({
    TSInterfaceDeclaration(node) {
      const members = node.body.body
        .filter((member) => 'key' in member)
        .map(({ key, start, end }) => ({
          name: source.slice(key.start, key.end),
          type: formatType(source.slice(key.end, end)),
          description: formatComment(commentBefore(start)),
        }))
      const parents = node.extends.map(({ start, end }) => source.slice(start, end))
      found.push({ name: node.id.name, parents, members })
    },
  }).visit(program)
  return found
}

function describe({ name, description }: Member): string {
  if (description === '') throw new Error(`The hook or input "${name}" has no docstring.`)
  return escapeText(description)
}

function describeHook(name: string, hook: Member): readonly string[] {
  const real = name.split('.').reduce<unknown>((value, key) => Object(value)[key], CORRECT_HOOKS)
  const bugs = BUGS.filter((bug) => listReplacedHooks(bug).includes(name))
  const facts = [
    `- Type: ${code(hook.type)}`,
    ...(typeof real === 'function' ? [] : [`- Without a bug: ${code(String(real))}`]),
    `- Needs: ${userOfHook(name).description}`,
    ...(bugs.length === 0
      ? []
      : [`- Replaced by: ${bugs.map((bug) => code(bug.name)).join(', ')}`]),
  ]
  return [`### ${code(name)}`, describe(hook), facts.join('\n')]
}

const inputTable = ({ name, members }: Declaration): string =>
  table(
    [`Field of ${code(name)}`, 'Type', 'Meaning'],
    members.map((field) => [code(field.name), code(field.type), describe(field)]),
  )

/** Returns the blocks of a section for each component. */
export function listHookSections(): readonly string[] {
  const declarations = FILES.flatMap(readInterfaces)
  const membersOf = (type: string): readonly Member[] =>
    declarations
      .filter(({ name }) => name === type)
      .flatMap(({ members, parents }) => [...members, ...parents.flatMap(membersOf)])
  return membersOf('WorldHooks')
    .filter(({ name }) => name !== 'limits')
    .flatMap((component) => [
      `## ${code(component.name)}`,
      describe(component),
      ...membersOf(component.type).flatMap((hook) => [
        ...describeHook(`${component.name}.${hook.name}`, hook),
        ...declarations.filter(({ name }) => hook.type.split(/\W+/).includes(name)).map(inputTable),
      ]),
    ])
}

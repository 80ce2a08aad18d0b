import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** A module of types, of which only some names are asked for. */
interface Module {
  readonly statements: readonly string[]
  readonly asked: Set<string>
}

/** Where a statement begins, or the comments before it. Other comments at the margin are inside of a statement. */
const BEGIN =
  /(?<!\*\/\n)^(?=(?:\/\*\*(?:(?!\*\/).)*\*\/\n)*(?:export|import|declare|interface|type) )/ms
const NAME = /^(?:export )?(?:declare )?(?:interface|type|class|function|const) (\w+)/m
const LINK = /^((?:import|export) (?:type )?)\{([^}]*)\} from '(\.[^']+)';$/m
const ALL = /^export \* from '(\.[^']+)';$/m
const COMMENT = /\/\*\*.*?\*\//gs
/** Types begin with a capital; values stand in types behind `typeof` or as the key of a field. */
const REFERENCE = /(?:typeof |\[)\w+|\b[A-Z]\w*/g
const INLINE = /import\("(\.[^"]+)"\)\.(\w+)/g

/**
 * What is left of the modules of types that some entries lead to, by path: the declarations that somebody who
 * imports the entries can come upon. All others serve the source alone.
 */
export function askedTypes(entries: readonly string[]): ReadonlyMap<string, string> {
  const modules = new Map<string, Module>()
  for (const entry of entries) askAll(modules, entry)
  return new Map(
    [...modules].map(([path, { statements, asked }]) => [
      path,
      statements.map((statement) => leftOf(statement, asked)).join(''),
    ]),
  )
}

function moduleAt(modules: Map<string, Module>, path: string): Module {
  const known = modules.get(path)
  if (known !== undefined) return known
  const module = { statements: readFileSync(path, 'utf8').split(BEGIN), asked: new Set<string>() }
  modules.set(path, module)
  return module
}

function askAll(modules: Map<string, Module>, path: string): void {
  for (const statement of moduleAt(modules, path).statements) {
    const from = ALL.exec(statement)?.[1]
    if (from !== undefined) askAll(modules, fileOf(path, from))
    const names = statement.startsWith('import ') ? [] : itemsOf(statement).map(({ name }) => name)
    for (const name of [...names, nameOf(statement)]) ask(modules, path, name)
  }
}

function ask(modules: Map<string, Module>, path: string, name: string): void {
  const { statements, asked } = moduleAt(modules, path)
  if (asked.has(name)) return
  asked.add(name)
  for (const statement of statements) {
    const item = itemsOf(statement).find((each) => each.name === name)
    if (item !== undefined) ask(modules, fileOf(path, item.from), item.original)
    if (nameOf(statement) !== name) continue
    const code = statement.replace(COMMENT, '')
    for (const [, from = '', other = ''] of code.matchAll(INLINE)) {
      ask(modules, fileOf(path, from), other)
    }
    for (const [reference] of code.matchAll(REFERENCE)) {
      ask(modules, path, reference.replace(/^typeof |^\[/, ''))
    }
  }
}

const fileOf = (path: string, from: string): string =>
  resolve(dirname(path), from.replace(/\.[jt]s$/, '.d.ts'))

/** The name that a statement declares; empty if it declares none. */
const nameOf = (statement: string): string => NAME.exec(statement)?.[1] ?? ''

/** What a statement takes from another module: as it is called here, and there. */
function itemsOf(statement: string) {
  const [, , items = '', from = ''] = LINK.exec(statement) ?? []
  return items.split(',').flatMap((text) => {
    const [original = '', name = original] = text
      .trim()
      .replace(/^type /, '')
      .split(' as ')
    return original === '' ? [] : [{ text: text.trim(), original, name, from }]
  })
}

function leftOf(statement: string, asked: ReadonlySet<string>): string {
  const name = nameOf(statement)
  if (name !== '') return asked.has(name) ? statement : ''
  const items = itemsOf(statement)
  if (items.length === 0) return statement
  const left = items.filter((item) => asked.has(item.name)).map(({ text }) => text)
  if (left.length === 0) return ''
  return statement.replace(
    LINK,
    (_, begin, __, from) => `${begin}{ ${left.join(', ')} } from '${from}';`,
  )
}

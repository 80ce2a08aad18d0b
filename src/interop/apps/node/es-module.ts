// Rewrites an ES module as the body of a generator function, so that every process can have its own
// instance. The code up to the `yield` links the module, and the rest evaluates it. As in Node, all
// modules of a cycle are therefore linked before any is evaluated. Line numbers are preserved.

import { type Export, type Import, parse, type StaticImport } from 'es-module-lexer'
import { loadSucrase } from './compiler-packages.ts'

/** The parameter `__esm` of a compiled module. */
export interface ModuleContext {
  /** The namespaces of the static imports, in the order of `RewrittenModule.imports`. */
  readonly imports: readonly object[]
  readonly meta: object
  import(specifier: string | URL): Promise<object>
  /** Defines live exports. */
  export(getters: Readonly<Record<string, () => unknown>>): void
}

export interface ModuleRequest {
  readonly specifier: string
  /** True for `export * from`. */
  readonly isStarExport: boolean
  /** The names that an `import` statement takes from the module, such as `default`. */
  readonly importedNames: readonly string[]
  /** The names that an `export ... from` statement takes from the module. */
  readonly reexportedNames: readonly string[]
}

interface RewrittenModule {
  readonly body: string
  readonly imports: readonly ModuleRequest[]
}

type Edit = readonly [from: number, to: number, text: string]

/** Matches a whole comment in only one way, so that repeating it cannot backtrack exponentially. */
const COMMENT = String.raw`\/\/.*(?!.)|\/\*(?:(?!\*\/)[^])*\*\/`
const GAP = String.raw`(?:\s|${COMMENT})*`
const EXPORT_LIST = new RegExp(String.raw`export${GAP}\{(?:${COMMENT}|(?!\/[/*])[^}])*?\}`, 'y')
const EXPORT_DEFAULT = new RegExp(
  String.raw`export${GAP}default\b${GAP}((?:async\s+)?function\b\s*\*?|class\b)?`,
  'y',
)
/**
 * Matches the `__esModule` marker that Sucrase adds for `export {}`, a statement that the lexer
 * does not report.
 */
const ES_MODULE_MARKER = /(?<=^"use strict";)Object\.defineProperty\(exports, [^;]*;/
const DEFAULT_NAME = '__default'

/**
 * Rewrites the `import()` calls in a CommonJS file to use the process's module registry. Returns
 * undefined if the source is an ES module.
 */
export function rewriteScript(source: string, file: string): string | undefined {
  if (!/\b(?:import|export)\b/.test(source)) return source
  const [found, , , hasModuleSyntax] = parse(source, file)
  return hasModuleSyntax ? undefined : applyEdits(source, found.map(editImport))
}

export function rewriteEsModule(source: string, file: string): RewrittenModule {
  const [found, exported] = parse(source, file)
  const statics = found.filter(isStatic)
  const declarations = statics.map(({ importStart, start }, index) => {
    const head = source
      .slice(importStart, start - 1)
      .replace(new RegExp(`${COMMENT}|\\s`, 'g'), ' ')
    return head.startsWith('import') ? `${head}'etcdsim:${index}';` : ''
  })
  // Key the edits by offset, because all the names that one statement exports share one edit.
  const edits = new Map(found.map(editImport).map((edit) => [edit[0], edit]))
  const getters = exported.flatMap((item) => {
    const edit = edits.get(item.exportStart) ?? editExport(source, item)
    edits.set(item.exportStart, edit)
    if (item.type === 'reexport-all') return []
    const key = `[${JSON.stringify(item.name)}]`
    if (item.type === 'direct') return `${key}: () => ${localNameOf(item) ?? DEFAULT_NAME}`
    const index = found.slice(0, item.importIndex).filter(isStatic).length
    const member = item.importName === null ? '' : `[${JSON.stringify(item.importName)}]`
    return `${key}: () => __esm.imports[${index}]${member}`
  })
  const link = `${declarations.join('')}__esm.export({${getters.join()}}); yield;`
  // Sucrase rewrites the references to imported names, which requires scope analysis.
  const { code } = loadSucrase().transform(link + applyEdits(source, [...edits.values()]), {
    filePath: file,
    transforms: ['imports'],
    disableESTransforms: true,
  })
  return {
    body: code
      .replace(ES_MODULE_MARKER, '')
      .replace(/require\('etcdsim:(\d+)'\)/g, '__esm.imports[$1]'),
    imports: statics.map((item, index) => ({
      specifier: item.specifier,
      isStarExport: item.type === 'reexport-star',
      importedNames: listImportedNames(declarations[index] ?? ''),
      reexportedNames: exported.flatMap((other) =>
        other.type === 'reexport' && found[other.importIndex] === item
          ? (other.importName ?? [])
          : [],
      ),
    })),
  }
}

/** Lists the names in an `import` statement without comments: `a` in `import { a as b } from`. */
function listImportedNames(declaration: string): readonly string[] {
  const list = /\{(.*)\}/.exec(declaration)?.[1] ?? ''
  const names = [...list.matchAll(/(?:^|,) *(?:"(.*?)"|'(.*?)'|([^ ,]+))/g)].map(
    ([, double, single, name]) => double ?? single ?? name ?? '',
  )
  return /^import +[^ {*']/.test(declaration) ? ['default', ...names] : names
}

const isStatic = (item: Import): item is StaticImport =>
  item.type === 'static' || item.type === 'reexport-star'

function editImport(item: Import): Edit {
  if (item.type === 'import-meta') return [item.start, item.end, '__esm.meta']
  if (item.type === 'dynamic') return [item.importStart, item.dynamicStart, '__esm.import']
  return [item.importStart, item.importEnd, ';']
}

/**
 * Returns the local name of an export, if it has one. The lexer takes `extends` in `export
 * default class extends Base` for a name.
 */
const localNameOf = (item: Export): string | undefined =>
  item.type === 'direct' && item.localName !== 'extends' ? item.localName : undefined

/** Turns an export statement into a plain declaration, or removes it if it only lists names. */
function editExport(source: string, item: Export): Edit {
  const from = item.exportStart
  const match = (pattern: RegExp) => Object.assign(pattern, { lastIndex: from }).exec(source)
  const list = match(EXPORT_LIST)
  if (list !== null) return [from, from + list[0].length, ';']
  const [head, keyword] = match(EXPORT_DEFAULT) ?? []
  if (head === undefined) return [from, from + 'export'.length, ';']
  const name = localNameOf(item) === undefined ? DEFAULT_NAME : ''
  return [from, from + head.length, keyword ? `;${keyword} ${name} ` : `;const ${DEFAULT_NAME} = `]
}

/** Applies edits that do not overlap, and keeps the line breaks of the text that they replace. */
function applyEdits(source: string, edits: readonly Edit[]): string {
  let [code, done] = ['', 0]
  for (const [from, to, text] of [...edits].sort(([a], [b]) => a - b)) {
    code += source.slice(done, from) + text + source.slice(from, to).replace(/[^\n]/g, '')
    done = to
  }
  return code + source.slice(done)
}

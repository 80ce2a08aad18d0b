import fs from 'node:fs'
import { dirname } from 'node:path'
import { compileFunction } from 'node:vm'
import enhancedResolve from 'enhanced-resolve'
import { parse } from 'es-module-lexer'
import { transform } from 'sucrase'
import type { Callback } from './shim.ts'

/** A source file as a function, which every process calls to get its own instance of the module. */
export interface CompiledModule {
  /** Takes `PARAMETERS`. Returns a promise if the module has a top-level `await`. */
  readonly evaluate: Callback
  /** The specifiers of an ES module's static imports. Undefined for CommonJS. */
  readonly imports: readonly string[] | undefined
}

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname', '__esm']

export const isTypeScript = (file: string): boolean => /\.[cm]?ts$/.test(file)

const compiled = new Map<string, CompiledModule>()

/** Compiles a JSON, CommonJS, ES or TypeScript module, once. Line numbers are preserved. */
export function compileModule(file: string): CompiledModule {
  const module =
    compiled.get(file) ?? compile(file, fs.readFileSync(file, 'utf8').replace(/^\uFEFF/, ''))
  compiled.set(file, module)
  return module
}

function compile(file: string, text: string): CompiledModule {
  const toFunction = (code: string) =>
    compileFunction(code, PARAMETERS, { filename: file }) as Callback
  if (file.endsWith('.json')) {
    return {
      evaluate: toFunction(`module.exports = JSON.parse(${JSON.stringify(text)})`),
      imports: undefined,
    }
  }
  const options = { filePath: file, disableESTransforms: true }
  const script = text.replace(/^#!/, '//')
  const source = isTypeScript(file)
    ? transform(script, { ...options, transforms: ['typescript'] }).code
    : script
  const { code, imports, hasModuleSyntax } = redirectImports(source, file)
  if (!hasModuleSyntax) {
    try {
      return { evaluate: toFunction(code), imports: undefined }
    } catch {
      // Like Node, try it as an ES module: it may have a top-level `await`.
    }
  }
  const body = transform(code, { ...options, transforms: ['imports'] }).code.replace(
    /require\(['"]etcdsim:(\d+)['"]\)/g,
    '__esm.imports[$1]',
  )
  // In a scope of its own, so that the module can declare `require` or `__dirname`.
  try {
    return { evaluate: toFunction(`(() => {${body}\n})()`), imports }
  } catch {
    return { evaluate: toFunction(`return (async () => {${body}\n})()`), imports }
  }
}

/** Numbers the static imports, and points `import()` and `import.meta` at the process's registry. */
function redirectImports(source: string, file: string) {
  const imports: string[] = []
  if (!/\b(?:import|export)\b/.test(source))
    return { code: source, imports, hasModuleSyntax: false }
  const [found, , , hasModuleSyntax] = parse(source, file)
  const edits = found.map((item): readonly [from: number, to: number, text: string] => {
    if (item.type === 'import-meta') return [item.start, item.end, '__esm.meta']
    if (item.type === 'dynamic') return [item.importStart, item.dynamicStart, '__esm.import']
    return [item.start, item.end, `etcdsim:${imports.push(item.specifier) - 1}`]
  })
  const code = edits
    .sort(([a], [b]) => b - a)
    .reduce((edited, [from, to, text]) => edited.slice(0, from) + text + edited.slice(to), source)
  return { code, imports, hasModuleSyntax }
}

/** Node's algorithm, plus TypeScript's habit of importing a file by its compiled name, or without an extension. */
const createResolver = (condition: string) =>
  enhancedResolve.create.sync({
    fileSystem: fs,
    conditionNames: ['node', condition],
    extensions: ['.js', '.json', '.node', '.ts'],
    extensionAlias: { '.js': ['.js', '.ts'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] },
  })

const RESOLVERS = { import: createResolver('import'), require: createResolver('require') }
const resolved = new Map<string, string | undefined>()

/** Returns the file that a specifier in the file `parent` refers to, or undefined. */
export function resolveModule(
  specifier: string,
  parent: string,
  how: 'import' | 'require',
): string | undefined {
  const directory = dirname(parent)
  const key = `${how} ${directory} ${specifier}`
  if (resolved.has(key)) return resolved.get(key)
  let file: string | undefined
  try {
    file = RESOLVERS[how](directory, specifier) || undefined
  } catch {
    // The caller reports it. Libraries routinely probe for optional dependencies.
  }
  resolved.set(key, file)
  return file
}

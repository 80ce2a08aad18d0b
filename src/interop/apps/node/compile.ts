import fs from 'node:fs'
import { dirname } from 'node:path'
import { compileFunction } from 'node:vm'
import { loadEnhancedResolve } from './compiler-packages.ts'
import { type ModuleRequest, rewriteEsModule, rewriteScript } from './es-module.ts'
import { appGlobal } from './global.ts'
import type { Callback } from './shim.ts'
import {
  compileTypeScript,
  isTypeScript,
  matchTsconfigPaths,
  throwBadModule,
} from './typescript.ts'

/**
 * A source file compiled to a function. Each process calls the function to get its own instance of
 * the module.
 */
export interface CompiledModule {
  /**
   * The module's code, with the parameters listed in `PARAMETERS`. For an ES module it returns a
   * generator: see es-module.ts.
   */
  readonly evaluate: Callback
  /** The static imports of an ES module. Undefined for CommonJS. */
  readonly imports: readonly ModuleRequest[] | undefined
}

const PARAMETERS = ['__esm', 'exports', 'require', 'module', '__filename', '__dirname']

const compiled = new Map<string, CompiledModule>()

/**
 * Compiles a JSON, CommonJS, ES or TypeScript module and caches the result. Line numbers are
 * preserved, except as typescript.ts describes.
 */
export function compileModule(file: string): CompiledModule {
  const module =
    compiled.get(file) ?? compile(file, fs.readFileSync(file, 'utf8').replace(/^\uFEFF/, ''))
  compiled.set(file, module)
  return module
}

function compile(file: string, text: string): CompiledModule {
  // `globalThis` and `global` are parameters of an outer function, so that the module can declare
  // these names itself.
  const toFunction = (code: string): Callback =>
    compileFunction(`return function (${PARAMETERS}) {${code}\n}`, ['globalThis', 'global'], {
      filename: file,
    })(appGlobal, appGlobal)
  if (file.endsWith('.json')) {
    return {
      evaluate: toFunction(`module.exports = JSON.parse(${JSON.stringify(text)})`),
      imports: undefined,
    }
  }
  const script = text.replace(/^#!/, '//')
  const { code: source, importsTypes = false } = isTypeScript(file)
    ? compileTypeScript(script, file)
    : { code: script }
  const commonJs = file.endsWith('.mjs') ? undefined : rewriteScript(source, file)
  try {
    if (commonJs !== undefined) return { evaluate: toFunction(commonJs), imports: undefined }
  } catch {
    // Like Node, retry the file as an ES module: it may have a top-level `await`.
  }
  const { body, imports: requests } = rewriteEsModule(source, file)
  const imports = importsTypes ? requests.map((item) => ({ ...item, importedNames: [] })) : requests
  // Wrap the body in an inner function, so that the module can declare `require` or `__dirname`.
  const toGenerator = (keyword: string) => toFunction(`return (${keyword}* () {${body}\n})()`)
  try {
    return { evaluate: toGenerator('function'), imports }
  } catch {
    try {
      return { evaluate: toGenerator('async function'), imports }
    } catch (error) {
      return throwSyntaxError(file, error)
    }
  }
}

function throwSyntaxError(file: string, error: unknown): never {
  const { message, stack = '' } = error as Error
  // The stack of a syntax error starts with the file and the line.
  const [location = file] = stack.startsWith(file) ? stack.split('\n', 1) : [file]
  return throwBadModule(location, message)
}

/**
 * Creates a resolver that follows Node's algorithm. As in TypeScript, a file may also be imported
 * by its compiled name or without an extension.
 */
const createResolver = (condition: string) =>
  loadEnhancedResolve().create.sync({
    fileSystem: fs,
    conditionNames: ['node', condition],
    extensions: ['.js', '.json', '.node', '.ts'],
    extensionAlias: { '.js': ['.js', '.ts'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] },
  })

const resolvers: Record<string, ReturnType<typeof createResolver>> = {}
const resolved = new Map<string, string | undefined>()

/** Returns the file that a specifier in the file `parent` refers to, or undefined. */
export function resolveModule(
  specifier: string,
  parent: string,
  how: 'import' | 'require',
): string | undefined {
  const directory = dirname(parent)
  const key = `${how} ${isTypeScript(parent)} ${directory} ${specifier}`
  if (resolved.has(key)) return resolved.get(key)
  resolvers[how] ??= createResolver(how)
  let file: string | undefined
  for (const candidate of [...matchTsconfigPaths(specifier, parent), specifier]) {
    try {
      file ??= resolvers[how](directory, candidate) || undefined
    } catch {
      // The caller reports the missing module. Libraries routinely probe for optional dependencies.
    }
  }
  resolved.set(key, file)
  return file
}

import fs from 'node:fs'
import { dirname } from 'node:path'
import { compileFunction } from 'node:vm'
import enhancedResolve from 'enhanced-resolve'
import { transform } from 'sucrase'
import { throwIssue } from '../../../base/errors.ts'
import { type ModuleRequest, rewriteEsModule, rewriteScript } from './es-module.ts'
import type { Callback } from './shim.ts'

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

export const isTypeScript = (file: string): boolean => /\.[cm]?ts$/.test(file)

const compiled = new Map<string, CompiledModule>()

/**
 * Compiles a JSON, CommonJS, ES or TypeScript module and caches the result. Line numbers are
 * preserved.
 */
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
  const script = text.replace(/^#!/, '//')
  const source = isTypeScript(file)
    ? transform(script, { filePath: file, disableESTransforms: true, transforms: ['typescript'] })
        .code
    : script
  const commonJs = file.endsWith('.mjs') ? undefined : rewriteScript(source, file)
  try {
    if (commonJs !== undefined) return { evaluate: toFunction(commonJs), imports: undefined }
  } catch {
    // Like Node, retry the file as an ES module: it may have a top-level `await`.
  }
  const { body, imports } = rewriteEsModule(source, file)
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
  const [location] = stack.startsWith(file) ? stack.split('\n', 1) : [file]
  return throwIssue({
    code: 'TESTING_BAD_MODULE',
    message: `${location}: ${message}.`,
    hint: 'If it uses decorators or JSX, compile the application and start its JavaScript.',
  })
}

/**
 * Creates a resolver that follows Node's algorithm. As in TypeScript, a file may also be imported
 * by its compiled name or without an extension.
 */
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
    // The caller reports the missing module. Libraries routinely probe for optional dependencies.
  }
  resolved.set(key, file)
  return file
}

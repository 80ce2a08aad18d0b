// Implements `--module` and `--fail-on-known-bugs`. A worker process cannot receive functions, so
// each process loads the module itself.

import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type * as Lexer from 'es-module-lexer'
import { isStateProperty } from '../../../analysis/invariants/property.ts'
import { startChecks } from '../../../analysis/invariants/registry.ts'
import { SimError, throwIssue } from '../../../base/errors.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import { createWorldExtensions } from '../../../harness/engine/compile.ts'
import { SIMULATION_OPTIONS } from '../../../harness/engine/simulation-options.ts'
import { loadSucrase } from '../../../interop/apps/node/compiler-packages.ts'
import { compileTypeScript } from '../../../interop/apps/node/typescript.ts'
import type { Extensions } from '../../../search/attempt.ts'
import { describeExtensionError } from '../../../search/tally.ts'
import { type InjectedBug, wrapHooks } from '../../../world/bug-hooks.ts'
import { pathKind } from '../path-kind.ts'

/** The options that change how every run of a job is checked. Plain JSON data. */
export interface ExtensionOptions {
  /** The path of a module that exports `properties`, `bugs` or both. */
  readonly module?: string | undefined
  readonly strict?: boolean | undefined
  readonly failOnKnownBugs?: boolean | undefined
}

/** Returns the arguments with which a command repeats the options. */
export const formatExtensionArgs = ({
  module,
  failOnKnownBugs,
  strict,
}: ExtensionOptions): string[] => [
  ...(module === undefined ? [] : ['--module', shellQuote(module)]),
  ...(failOnKnownBugs === true ? ['--fail-on-known-bugs'] : []),
  ...(strict === true ? ['--strict'] : []),
]

/**
 * Returns the options for the simulations of a job.
 * @param bugs The values of `--bug`.
 * @throws {SimError} CLI_BAD_MODULE, and the codes of `Simulation.start` for properties and bugs.
 */
export function loadExtensions(
  { module, failOnKnownBugs = false, strict = false }: ExtensionOptions,
  bugs: readonly string[] = [],
): Required<Omit<Extensions, 'allowViolations'>> {
  const { properties = [], bugs: ownBugs = [] } = module === undefined ? {} : readExports(module)
  const all = [...bugs, ...ownBugs]
  // Report a misspelt name or kind of event once, before the first run.
  startChecks(properties)
  createWorldExtensions({ bugs: all })
  return { properties, bugs: all, failOnKnownBugs, strict, allowIdleProperties: true }
}

/** Returns the file of a loaded module, and the files that it requires or imports by a literal path. */
export function listModuleFiles(path: string | undefined): readonly string[] {
  if (path === undefined) return []
  const require = createRequire(import.meta.url)
  const files = new Set([require.resolve(resolve(path))])
  for (const file of files) {
    for (const { filename } of require.cache[file]?.children ?? []) files.add(filename)
    for (const imported of listImportedFiles(file)) files.add(imported)
  }
  return [...files]
}

/** Node records what a module requires, but not what it imports. Packages are not followed. */
function listImportedFiles(file: string): readonly string[] {
  if (!/\.m?js$/.test(file) || file.includes('node_modules')) return []
  const { parse }: typeof Lexer = createRequire(import.meta.url)('es-module-lexer')
  const [imports] = parse(readFileSync(file, 'utf8'))
  return imports.flatMap((one) => {
    const specifier = ('specifier' in one && one.specifier) || ''
    if (!/^(\.{0,2}\/|file:)/.test(specifier)) return []
    const path = fileURLToPath(new URL(specifier, pathToFileURL(file)))
    return pathKind(path) === 'file' ? path : []
  })
}

function readExports(path: string): Extensions {
  const exported = blameModule(path, 'cannot be loaded', () => requireModule(path))
  const { properties = [], bugs = [] }: Extensions = Object(exported)
  for (const [name, value] of [
    ['properties', properties],
    ['bugs', bugs],
  ] as const) {
    const { accepts, expected } = SIMULATION_OPTIONS[name]
    if (!accepts(value)) throwBadModule(path, `must export as "${name}" ${expected}`)
  }
  if (properties.length + bugs.length === 0) throwBadModule(path, 'exports no property and no bug')
  if (['properties', 'bugs'].some((name) => name in Object(Object(exported).default)))
    throwBadModule(path, 'has properties or bugs in its default export, which is not read')
  for (const [wrong, right] of Object.entries({
    property: 'properties',
    invariants: 'properties',
    bug: 'bugs',
  })) {
    if (wrong in Object(exported) && !(right in Object(exported)))
      throwBadModule(path, `exports "${wrong}" instead of "${right}"`)
  }
  // An error in the user's code must not be reported as a defect in etcdsim.
  const guarded = properties.map((property): typeof property =>
    isStateProperty(property)
      ? property
      : Object.assign(Object.create(property), {
          onEvent: guard(path, property.name, property.onEvent.bind(property)),
        }),
  )
  return {
    properties: guarded,
    bugs: bugs.map((bug) => (typeof bug === 'string' ? bug : guardBug(path, bug))),
  }
}

function guardBug(path: string, bug: InjectedBug): InjectedBug {
  return blameModule(path, `cannot inject "${bug.name}"`, () =>
    wrapHooks(bug, (hook) => guard(path, bug.name, hook)),
  )
}

function guard<A extends unknown[], R>(file: string, name: string, call: (...args: A) => R) {
  return (...args: A): R => {
    try {
      return call(...args)
    } catch (thrown) {
      const issue = describeExtensionError(`"${name}"`, thrown)
      return throwIssue({ ...issue, file })
    }
  }
}

/** Loads a CommonJS, ES or TypeScript module. Node 20 cannot load TypeScript by itself. */
function requireModule(path: string): unknown {
  const require = createRequire(import.meta.url)
  for (const extension of ['.ts', '.mts', '.cts']) {
    require.extensions[extension] ??= (module, filePath) => {
      const source = compileTypeScript(readFileSync(filePath, 'utf8'), filePath).code
      const options = { filePath, disableESTransforms: true }
      const { code } = loadSucrase().transform(source, { ...options, transforms: ['imports'] })
      Reflect.get(module, '_compile').call(module, code, filePath)
    }
  }
  return require(resolve(path))
}

function blameModule<T>(path: string, problem: string, call: () => T): T {
  try {
    return call()
  } catch (thrown) {
    const [issue] = thrown instanceof SimError ? thrown.issues : []
    if (issue?.code === 'BUG_INVALID') throwIssue({ ...issue, code: 'CLI_BAD_MODULE', file: path })
    if (issue?.code === 'TESTING_NEEDS_ESBUILD') throw thrown
    const cause = issue?.code === 'TESTING_BAD_MODULE' ? issue : thrown
    const [reason] = String(Object(cause).message ?? cause).split('\n')
    return throwBadModule(path, `${problem}: ${reason?.replace(/\.$/, '')}`)
  }
}

function throwBadModule(file: string, problem: string): never {
  return throwIssue({
    code: 'CLI_BAD_MODULE',
    file,
    message: `The module ${problem}.`,
    hint: 'Pass a JavaScript or TypeScript file with `export const properties = [...]`, `export const bugs = [...]` or both.',
  })
}

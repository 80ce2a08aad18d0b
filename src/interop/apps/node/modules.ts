import { readFileSync } from 'node:fs'
import nodeModule, { createRequire, isBuiltin } from 'node:module'
import { dirname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { outsideSandbox } from '../runtime/context.ts'
import type { AppProcess } from '../runtime/process.ts'
import { type CompiledModule, compileModule, resolveModule } from './compile.ts'
import type { ModuleContext, ModuleRequest } from './es-module.ts'
import { loadSharedLibrary, observeLibrary } from './libraries.ts'
import { mainGlobal, shimForApps } from './shim.ts'
import { isTypeScript } from './typescript.ts'

/** One process's instance of a module. It doubles as CommonJS's `module`. */
interface Module {
  readonly id: string
  readonly filename: string
  readonly path: string
  readonly paths: readonly string[]
  readonly children: readonly Module[]
  readonly parent: Module | null
  readonly isEsModule: boolean
  exports: unknown
  loaded: boolean
  /** Set while a top-level `await` is pending in this module or in one of its imports. */
  pending: Promise<void> | undefined
  /** Evaluates the module. Undefined once evaluation has begun. */
  start: (() => void) | undefined
  /** Set if evaluating the module threw an error. */
  failure: { readonly error: unknown } | undefined
}

/** An imported module, with the namespace object that one importer sees. */
interface Dependency {
  readonly module: Module
  /** For a CommonJS module, the namespace is empty until the module has been evaluated. */
  readonly namespace: object
}

const registries = new WeakMap<AppProcess, ModuleRegistry>()

/** Evaluates an entry module and everything that it imports, with new module state. Resolves to its exports. */
export async function loadEntry(
  process: AppProcess,
  file: string,
): Promise<{ readonly exports: unknown }> {
  const registry = new ModuleRegistry()
  registries.set(process, registry)
  const module = registry.load(file, null)
  await module.pending
  return module
}

/** Keeps the modules that an application loads through `createRequire` in its own registry. */
export function shimCreateRequire(): void {
  shimForApps(nodeModule, 'createRequire', ({ process, real }, from: string | URL) => {
    const registry = registries.get(process)
    return registry === undefined ? real(from) : registry.createRequire(toPath(from), null)
  })
}

const toPath = (location: string | URL): string =>
  String(location).startsWith('file:') ? fileURLToPath(location) : String(location)

/** The modules of one process. */
class ModuleRegistry {
  private readonly cache: Record<string, Module> = Object.create(null)
  private main: Module | undefined

  /** @param file An absolute path, or the name of a built-in module. */
  load(file: string, parent: Module | null): Module {
    const module = this.link(file, parent)
    this.evaluate(module)
    return module
  }

  createRequire(from: string, parent: Module | null) {
    const require = (specifier: string): unknown => {
      const module = this.load(resolve(specifier, from, 'require'), parent)
      if (module.pending === undefined) return module.exports
      const error = new Error(`Cannot require ${module.filename}, which uses top-level await.`)
      throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' })
    }
    const resolveFile = (specifier: string) => resolve(specifier, from, 'require')
    return Object.assign(require, {
      resolve: resolveFile,
      cache: this.cache,
      main: this.main,
      extensions: {},
    })
  }

  /** Creates a module and its static imports, without evaluating any of them. */
  private link(file: string, parent: Module | null): Module {
    const cached = this.cache[file]
    if (cached !== undefined) return cached
    const shared = outsideSandbox(() => loadShared(file))
    const compiled = shared === undefined ? outsideSandbox(() => compileModule(file)) : undefined
    const isEsModule = compiled?.imports !== undefined
    const module: Module = {
      id: file,
      filename: file,
      path: dirname(file),
      paths: [],
      children: [],
      parent,
      isEsModule,
      exports: shared ?? (isEsModule ? createNamespace() : {}),
      loaded: compiled === undefined,
      pending: undefined,
      start: undefined,
      failure: undefined,
    }
    this.cache[file] = module
    this.main ??= module
    try {
      if (compiled === undefined) return module
      module.start = isEsModule
        ? this.linkEsModule(module, compiled)
        : () => this.runCommonJs(module, compiled)
      return module
    } catch (error) {
      delete this.cache[file]
      throw error
    }
  }

  private evaluate(module: Module): void {
    const { start, failure } = module
    if (failure !== undefined) throw failure.error
    module.start = undefined
    try {
      start?.()
    } catch (error) {
      module.failure = { error }
      delete this.cache[module.id]
      throw error
    }
  }

  private runCommonJs(module: Module, { evaluate }: CompiledModule): void {
    const { filename, path, exports } = module
    const require = this.createRequire(filename, module)
    Object.assign(module, { require })
    evaluate.call(exports, this.createContext(module, []), exports, require, module, filename, path)
    observeLibrary(filename, module.exports)
    module.loaded = true
  }

  /** Returns a function that evaluates the module as soon as its imports have been evaluated. */
  private linkEsModule(module: Module, { evaluate, imports = [] }: CompiledModule): () => void {
    const { filename, path } = module
    const exports = module.exports as object
    const dependencies = imports.map(({ specifier }) => this.linkImport(specifier, module))
    const context = this.createContext(module, dependencies)
    // TypeScript that targets CommonJS may use both `import` and `require`.
    const commonJs = isTypeScript(filename)
      ? [exports, this.createRequire(filename, module), module, filename, path]
      : []
    const steps = evaluate(context, ...commonJs) as Generator | AsyncGenerator
    void steps.next()
    const stars = dependencies.filter((_, index) => imports[index]?.isStarExport)
    const exportStar = ({ namespace }: Dependency) =>
      forwardProperties(
        namespace,
        exports,
        Object.keys(namespace).filter((key) => key !== 'default'),
      )
    stars.forEach(exportStar)
    const finish = (): void => {
      module.loaded = true
      module.pending = undefined
    }
    return () => {
      for (const dependency of dependencies) {
        this.evaluateImport(dependency, module)
        // Repeat `export *`: the export names of a CommonJS module, or of a module in a cycle, are
        // known only after evaluation.
        if (stars.includes(dependency)) exportStar(dependency)
      }
      requireExports(filename, imports, dependencies)
      const waits = dependencies.flatMap((dependency) => dependency.module.pending ?? [])
      const result = waits.length === 0 ? steps.next() : Promise.all(waits).then(() => steps.next())
      if ('then' in result) module.pending = result.then(finish)
      else finish()
    }
  }

  private linkImport(specifier: string, importer: Module): Dependency {
    const module = this.link(resolve(specifier, importer.filename, 'import'), importer)
    return { module, namespace: module.isEsModule ? (module.exports as object) : createNamespace() }
  }

  private evaluateImport({ module, namespace }: Dependency, importer: Module): void {
    this.evaluate(module)
    if (!module.isEsModule) fillNamespace(namespace, module.exports, importer.filename)
  }

  private createContext(module: Module, dependencies: readonly Dependency[]): ModuleContext {
    return {
      imports: dependencies.map(({ namespace }) => namespace),
      meta: module.isEsModule ? this.createImportMeta(module) : {},
      import: async (specifier) => {
        // As in Node, the code that calls `import()` runs to completion before the module is
        // evaluated.
        await undefined
        const dependency = this.linkImport(String(specifier), module)
        this.evaluateImport(dependency, module)
        await dependency.module.pending
        return dependency.namespace
      },
      export(getters) {
        for (const [name, get] of Object.entries(getters))
          Object.defineProperty(module.exports, name, { get, enumerable: true })
      },
    }
  }

  private createImportMeta(module: Module): object {
    const { filename, path } = module
    const toUrl = (file: string) => (isBuiltin(file) ? file : pathToFileURL(file).href)
    return {
      url: toUrl(filename),
      filename,
      dirname: path,
      main: module === this.main,
      resolve: (specifier: string) => toUrl(resolve(specifier, filename, 'import')),
    }
  }
}

function resolve(specifier: string, parent: string, how: 'import' | 'require'): string {
  if (isBuiltin(specifier)) return specifier
  const file = outsideSandbox(() => resolveModule(toPath(specifier), parent, how))
  if (file !== undefined) return file
  const error = new Error(`Cannot find module '${specifier}' imported from ${parent}`)
  throw Object.assign(error, {
    code: how === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND',
  })
}

/**
 * Returns the exports of a built-in module, native addon or shared library. Returns undefined for
 * any other file.
 */
function loadShared(file: string): unknown {
  if (isBuiltin(file)) return mainGlobal.process.getBuiltinModule(file)
  return file.endsWith('.node') ? createRequire(file)(file) : loadSharedLibrary(file)
}

/** @throws {SyntaxError} As Node does, if a module lacks a name that is imported from it. */
function requireExports(
  importer: string,
  requests: readonly ModuleRequest[],
  dependencies: readonly Dependency[],
): void {
  // TypeScript may re-export a type, which does not exist at run time.
  const types = isTypeScript(importer) ? requests.flatMap((item) => item.reexportedNames) : []
  for (const [index, { specifier, importedNames, reexportedNames }] of requests.entries()) {
    const { module, namespace } = dependencies[index] as Dependency
    for (const name of [...importedNames, ...reexportedNames]) {
      if (name in namespace || types.includes(name) || mayExportLater(module, name)) continue
      throw new SyntaxError(
        `The requested module '${specifier}' does not provide an export named '${name}', which ${importer} imports`,
      )
    }
  }
}

/**
 * Returns true if a module may still define an export that it lacks now: through `export *` in a
 * cycle, or through an assignment inside a function of a CommonJS file. Node accepts an import of
 * such a name, because it finds exports by static analysis.
 */
function mayExportLater({ id, isEsModule, loaded }: Module, name: string): boolean {
  if (isBuiltin(id)) return false
  if (!isEsModule) return readFileSync(id, 'utf8').includes(`exports.${name} =`)
  return !loaded && compileModule(id).imports?.some(({ isStarExport }) => isStarExport) === true
}

const createNamespace = (): object =>
  Object.create(null, { __esModule: { value: true }, [Symbol.toStringTag]: { value: 'Module' } })

/**
 * Defines a getter on `to` for each of `keys` that `to` lacks. The getter reads the property of
 * `from`.
 */
function forwardProperties(from: object, to: object, keys: readonly string[]): void {
  for (const key of keys) {
    if (Object.hasOwn(to, key)) continue
    Object.defineProperty(to, key, { get: () => Reflect.get(from, key), enumerable: true })
  }
}

/**
 * Fills the namespace that an `import` of a CommonJS module returns. In Node, the default export is
 * the whole `exports` object. In a TypeScript importer, a module with an `__esModule` marker keeps
 * its own default export.
 */
function fillNamespace(namespace: object, exports: unknown, importer: string): void {
  const object: object = Object(exports)
  const hasOwnDefault = isTypeScript(importer) && '__esModule' in object && 'default' in object
  if (!hasOwnDefault) Object.assign(namespace, { default: exports })
  forwardProperties(object, namespace, Object.getOwnPropertyNames(object))
  // Also expose inherited members, such as `process.on`.
  if (typeof exports === 'object') Object.setPrototypeOf(namespace, Object.getPrototypeOf(object))
}

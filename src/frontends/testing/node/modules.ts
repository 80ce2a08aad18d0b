import nodeModule, { createRequire, isBuiltin } from 'node:module'
import { dirname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { type AppProcess, outsideApps } from '../runtime/process.ts'
import { type CompiledModule, compileModule, isTypeScript, resolveModule } from './compile.ts'
import { loadSharedLibrary } from './libraries.ts'
import { mainGlobal, shim } from './shim.ts'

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
  /** Set while a top-level `await`, in the module or in one that it imports, is pending. */
  pending: Promise<void> | undefined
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
  shim(nodeModule, 'createRequire', ({ process, real }, from: string | URL) => {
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
    const cached = this.cache[file]
    if (cached !== undefined) return cached
    const shared = outsideApps(() => loadShared(file))
    const compiled = shared === undefined ? outsideApps(() => compileModule(file)) : undefined
    const isEsModule = compiled?.imports !== undefined
    const module: Module = {
      id: file,
      filename: file,
      path: dirname(file),
      paths: [],
      children: [],
      parent,
      isEsModule,
      exports:
        shared ?? (isEsModule ? Object.defineProperty({}, '__esModule', { value: true }) : {}),
      loaded: compiled === undefined,
      pending: undefined,
    }
    this.cache[file] = module
    this.main ??= module
    try {
      if (compiled !== undefined) this.link(module, compiled)
    } catch (error) {
      delete this.cache[file]
      throw error
    }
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

  /** Loads a module's imports, and evaluates it as soon as they have been evaluated. */
  private link(module: Module, { evaluate, imports = [] }: CompiledModule): void {
    const { filename, path } = module
    const importModule = (specifier: string) =>
      this.load(resolve(specifier, filename, 'import'), module)
    const dependencies = imports.map(importModule)
    const run = (): unknown => {
      const require = this.createRequire(filename, module)
      Object.assign(module, { require })
      const esm = {
        imports: dependencies.map((dependency) => toNamespace(dependency, filename)),
        meta: module.isEsModule ? this.createImportMeta(module) : undefined,
        async import(specifier: string | URL) {
          const imported = importModule(String(specifier))
          await imported.pending
          return toNamespace(imported, filename)
        },
      }
      const result = evaluate.call(
        module.exports,
        module.exports,
        require,
        module,
        filename,
        path,
        esm,
      )
      return module.isEsModule ? result : undefined
    }
    const waits = dependencies.flatMap(({ pending }) => pending ?? [])
    const result = waits.length === 0 ? run() : Promise.all(waits).then(run)
    const finish = (): void => {
      module.loaded = true
      module.pending = undefined
    }
    if (result === undefined) finish()
    else module.pending = Promise.resolve(result).then(finish)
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
  const file = outsideApps(() => resolveModule(toPath(specifier), parent, how))
  if (file !== undefined) return file
  const error = new Error(`Cannot find module '${specifier}' imported from ${parent}`)
  throw Object.assign(error, {
    code: how === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND',
  })
}

/** Returns the exports of a module that all processes share, or undefined for any other. */
function loadShared(file: string): unknown {
  if (isBuiltin(file)) return mainGlobal.process.getBuiltinModule(file)
  return file.endsWith('.node') ? createRequire(file)(file) : loadSharedLibrary(file)
}

/**
 * Returns what importing a module yields. In Node, the default export of CommonJS is all of its
 * exports. TypeScript honours an `__esModule` marker instead.
 */
function toNamespace({ exports, isEsModule }: Module, importer: string): unknown {
  const object: object = Object(exports)
  if (isEsModule || (isTypeScript(importer) && '__esModule' in object && 'default' in object))
    return exports
  const namespace = Object.defineProperty({ default: exports }, '__esModule', { value: true })
  for (const key of Object.getOwnPropertyNames(object)) {
    if (key in namespace) continue
    Object.defineProperty(namespace, key, { get: () => Reflect.get(object, key), enumerable: true })
  }
  // Members that are inherited, such as `process.on`.
  return Object.setPrototypeOf(
    namespace,
    typeof exports === 'object' ? Object.getPrototypeOf(object) : null,
  )
}

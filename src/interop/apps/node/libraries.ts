// Special handling of particular npm packages. An entry module works without any of it.

import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { describePath, toConnectionFacts } from '../network/describe-call.ts'
import { outsideSandbox } from '../runtime/context.ts'
import { currentProcess } from '../runtime/process.ts'
import { compileModule } from './compile.ts'

/**
 * Matches @grpc/proto-loader. Parsing `.proto` files takes most of a gRPC client's startup time and
 * always gives the same result, so processes share the result.
 */
const PROTO_LOADER = /[\\/]node_modules[\\/]@grpc[\\/]proto-loader[\\/]build[\\/]src[\\/]index\.js$/

const protoLoaders = new Map<string, object>()

/** Returns the exports of a library that processes can share, or undefined for any other file. */
export function loadSharedLibrary(file: string): object | undefined {
  if (!PROTO_LOADER.test(file)) return undefined
  const loader = protoLoaders.get(file) ?? memoizeLoadSync(createRequire(file)(file))
  protoLoaders.set(file, loader)
  return loader
}

function memoizeLoadSync(loader: { loadSync(...args: unknown[]): unknown }): object {
  const definitions = new Map<string, unknown>()
  const loadSync = (...args: unknown[]): unknown => {
    // Options such as `longs: String` are functions, which JSON would omit from the cache key.
    const key = JSON.stringify(args, (_, value) =>
      typeof value === 'function' ? value.name : value,
    )
    if (!definitions.has(key))
      definitions.set(
        key,
        outsideSandbox(() => loader.loadSync(...args)),
      )
    return definitions.get(key)
  }
  return Object.defineProperty({ ...loader, loadSync }, '__esModule', { value: true })
}

/**
 * Files that keep connections or timers in module state: the connection pool and the channel
 * registry of grpc-js, and the timers of undici.
 */
const STATEFUL_FILES =
  /\/node_modules\/(?:@grpc\/grpc-js\/build\/src\/(?:subchannel-pool|channelz)|undici\/lib\/(?:util\/)?timers)\.js$/

const inspected = new Set<string>()

/**
 * Gives every process its own instance of each loaded file in `STATEFUL_FILES`. An application that
 * is a function uses the libraries that the test file imported, so its processes would otherwise
 * share those files' state.
 */
export function isolateLoadedLibraries(): void {
  const { cache } = createRequire(import.meta.url)
  for (const file of Object.keys(cache)) {
    if (inspected.has(file)) continue
    inspected.add(file)
    observeLibrary(file, cache[file]?.exports)
    if (STATEFUL_FILES.test(file.replaceAll('\\', '/'))) isolate(file, cache[file]?.exports)
  }
}

const GRPC_CALL_FILE = /[\\/]@grpc[\\/]grpc-js[\\/]build[\\/]src[\\/]load-balancing-call\.js$/

/** One attempt of a call in grpc-js. It has a `child` once it has a connection. */
interface GrpcCall {
  readonly methodName: string
  readonly child: unknown
  readonly ended: boolean
  outputStatus?(status: { readonly code: number }, ...others: unknown[]): void
}

/** Records the calls that grpc-js fails before it has a connection, and that the network thus never sees. */
export function observeLibrary(file: string, exports: unknown): void {
  if (!GRPC_CALL_FILE.test(file)) return
  const prototype: GrpcCall | undefined = Object(exports).LoadBalancingCall?.prototype
  const real = prototype?.outputStatus
  if (prototype === undefined || real === undefined) return
  prototype.outputStatus = function (this: GrpcCall, status, ...others) {
    const process = currentProcess()
    if (process !== undefined && !this.ended && this.child === null) {
      const text = `${describePath(this.methodName)}: never sent, for lack of a connection (code ${status.code})`
      const call = { ...toConnectionFacts(text, text), isUnsent: true }
      process.runtime.timeline.add('failed', process.host, text, { call })
    }
    real.call(this, status, ...others)
  }
}

function isolate(file: string, shared: Record<string, unknown>): void {
  const require = createRequire(file)
  const instantiate = (): Record<string, unknown> => {
    const module = { exports: {} }
    const { evaluate } = outsideSandbox(() => compileModule(file))
    evaluate(undefined, module.exports, require, module, file, dirname(file))
    return module.exports
  }
  for (const [name, value] of Object.entries(shared)) {
    const get = () => currentProcess()?.local(file, instantiate)[name] ?? value
    Reflect.defineProperty(shared, name, { get })
  }
}

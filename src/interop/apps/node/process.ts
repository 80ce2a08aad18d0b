import fs from 'node:fs'
import os from 'node:os'
import perfHooks from 'node:perf_hooks'
import { format } from 'node:util'
import v8 from 'node:v8'
import { outsideSandbox } from '../runtime/context.ts'
import { type AppProcess, currentSandbox } from '../runtime/process.ts'
import { hasPassed } from '../runtime/test-process.ts'
import {
  type Callback,
  GLOBALS,
  type InterceptedCall,
  mainGlobal,
  replace,
  shim,
  shimForApps,
  shimProperty,
} from './shim.ts'

const LISTENER_METHODS = [
  'on',
  'once',
  'off',
  'addListener',
  'prependListener',
  'prependOnceListener',
  'removeListener',
  'removeAllListeners',
  'listeners',
  'listenerCount',
] as const

const GIB = 2 ** 30
const MEMORY = {
  rss: GIB / 16,
  heapTotal: GIB / 32,
  heapUsed: GIB / 64,
  external: 0,
  arrayBuffers: 0,
}
const CPU = {
  model: 'Simulated CPU',
  speed: 2000,
  times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 },
}
const CPU_COUNT = 2

/** Gives each application its own `process` object, console and host information. */
export function shimProcess(): void {
  for (const global of GLOBALS) {
    shimProcessObject(global.process)
    for (const name of ['log', 'info', 'warn', 'error', 'debug']) {
      shim(global.console, name, (call, ...args) =>
        call.process.isTest ? printForTest(call, args) : print(call, `${format(...args)}\n`, args),
      )
    }
  }
  replace(mainGlobal.process, 'emit', (real) => catchErrorsOfApps(real as Callback))
  shimOutput()
  shimOs()
  shimLoadMeters()
}

function shimProcessObject(real: NodeJS.Process): void {
  shimProperty(real, 'env', ({ host, options }) => {
    // Drop variables such as HTTP_PROXY: the real host's proxy does not exist in the simulation.
    const inherited = outsideSandbox(() => Object.entries(real.env)).filter(
      ([name]) => !/_proxy$/i.test(name),
    )
    return { ...Object.fromEntries(inherited), HOSTNAME: host, ...options.env }
  })
  shimProperty(real, 'argv', ({ options }) => [real.execPath, ...(options.argv ?? [])])
  shimProperty(real, 'pid', ({ options }) => options.pid)
  for (const name of LISTENER_METHODS) {
    shimForApps(real, name, ({ process: { events } }, ...args) => {
      const result: unknown = Reflect.apply(events[name], events, args)
      return result === events ? real : result
    })
  }
  const exit = (process: AppProcess, code: number): never => {
    process.exit(code)
    // Throw to unwind the stack, because `exit` must not return. Errors from a process that has
    // exited are ignored.
    throw new Error('The simulated process has exited.')
  }
  shimForApps(real, 'exit', ({ process }, code?: number) =>
    exit(process, Number(code ?? (real.exitCode || process.exitCode))),
  )
  shimForApps(real, 'abort', ({ process }) => exit(process, 134))
  shimForApps(real, 'kill', ({ process }, pid: number, signal: string | 0 = 'SIGTERM') => {
    if (pid !== process.options.pid)
      process.forbid('signal another process', 'Use the kill method of a service.')
    if (signal !== 0) process.kill(signal)
    return true
  })
  shimForApps(real, 'chdir', ({ process }) =>
    process.forbid('change the working directory', 'Use absolute paths.'),
  )
  shimForApps(real, 'memoryUsage', () => ({ ...MEMORY }))
  shimForApps(real.memoryUsage, 'rss', () => MEMORY.rss)
  shimForApps(real, 'cpuUsage', () => ({ user: 0, system: 0 }))
  shimForApps(real, 'resourceUsage', (call) => zeroed(call.real()))
  for (const name of ['getActiveResourcesInfo', '_getActiveHandles', '_getActiveRequests'])
    shimForApps(real, name, () => [])
}

const zeroed = (figures: unknown): object =>
  Object.fromEntries(Object.keys(figures as object).map((name) => [name, 0]))

/**
 * Reports constant heap and event loop statistics, so that an application's metrics and load
 * shedding do not depend on how busy the real process is.
 */
function shimLoadMeters(): void {
  shimForApps(v8, 'getHeapStatistics', ({ real }) => ({
    ...zeroed(real()),
    total_heap_size: MEMORY.heapTotal,
    used_heap_size: MEMORY.heapUsed,
    heap_size_limit: GIB,
  }))
  shimForApps(v8, 'getHeapSpaceStatistics', () => [])
  shim(perfHooks, 'eventLoopUtilization', () => perfHooks.performance.eventLoopUtilization())
  shim(perfHooks, 'monitorEventLoopDelay', () =>
    Object.assign(perfHooks.createHistogram(), { enable: () => true, disable: () => true }),
  )
  shim(
    perfHooks.PerformanceObserver.prototype,
    'observe',
    ({ real }, options: { readonly type?: string; readonly entryTypes?: readonly string[] }) => {
      const entryTypes = (options.entryTypes ?? [options.type]).filter((type) => type !== 'gc')
      if (entryTypes.length > 0) real(options.entryTypes ? { entryTypes } : options)
    },
  )
}

/**
 * Wraps `process.emit`, so that an uncaught error goes to its simulated process. Only the error of
 * a test that has already passed reaches the test runner.
 */
function catchErrorsOfApps(real: Callback): Callback {
  return function (this: unknown, kind, ...args) {
    const process = currentSandbox()
    if (process === undefined || (kind !== 'uncaughtException' && kind !== 'unhandledRejection')) {
      return real.call(this, kind, ...args)
    }
    if (hasPassed(process)) return outsideSandbox(() => real.call(this, kind, ...args))
    process.handleUncaught(kind, args[0])
    return true
  }
}

/** The test's output belongs to the runner, which may use the real clock and timers to report it. */
const printForTest = ({ real }: InterceptedCall<unknown>, args: readonly unknown[]): unknown =>
  outsideSandbox(() => real(...args))

function print(
  { process, real }: InterceptedCall<unknown>,
  text: string,
  args: readonly unknown[],
): void {
  process.write(text)
  if (process.runtime.echoesOutput && process.isAlive) outsideSandbox(() => real(...args))
}

function shimOutput(): void {
  const toText = (data: unknown) =>
    ArrayBuffer.isView(data) ? new TextDecoder().decode(data as Uint8Array) : String(data)
  for (const stream of [mainGlobal.process.stdout, mainGlobal.process.stderr]) {
    shim(stream, 'write', (call, data: unknown, ...rest: unknown[]) => {
      if (call.process.isTest) return printForTest(call, [data, ...rest])
      print(call, toText(data), [data])
      const done = rest.at(-1)
      if (typeof done === 'function') queueMicrotask(() => done())
      return true
    })
  }
  // Loggers such as pino write directly to file descriptors 1 and 2.
  for (const name of ['write', 'writeSync']) {
    shimForApps(fs, name, (call, fd: number, data: string | Buffer, ...rest: unknown[]) => {
      if (fd !== 1 && fd !== 2) return call.real(fd, data, ...rest)
      mainGlobal.process[fd === 1 ? 'stdout' : 'stderr'].write(data)
      const [done, length] = [rest.at(-1), Buffer.byteLength(data)]
      return typeof done === 'function' ? queueMicrotask(() => done(null, length, data)) : length
    })
  }
}

function shimOs(): void {
  shimForApps(os, 'hostname', ({ process }) => process.host)
  shim(os, 'uptime', ({ process }) => process.monotonic() / 1e6)
  shimForApps(os, 'cpus', () => Array.from({ length: CPU_COUNT }, () => structuredClone(CPU)))
  shimForApps(os, 'availableParallelism', () => CPU_COUNT)
  shimForApps(os, 'totalmem', () => 4 * GIB)
  shimForApps(os, 'freemem', () => 2 * GIB)
  shimForApps(os, 'loadavg', () => [0, 0, 0])
  shimForApps(os, 'networkInterfaces', ({ process: { runtime, host } }) => {
    const describe = (address: string, internal: boolean) => ({
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/8`,
    })
    const eth0 = runtime.network.addressesOf(host).map((address) => describe(address, false))
    return { lo: [describe('127.0.0.1', true)], eth0 }
  })
}

import { getSystemErrorMap } from 'node:util'
import { runInThisContext } from 'node:vm'
import { type AppProcess, currentProcess, currentSandbox } from '../runtime/process.ts'

export type Callback = (...args: unknown[]) => unknown

/**
 * Node's own global object. Jest gives each test file a separate global object, with a copy of
 * `process`.
 */
export const mainGlobal: typeof globalThis = runInThisContext('globalThis')

/** The global objects that application code can see. */
export const GLOBALS = [...new Set([mainGlobal, globalThis])]

/** The call that a shim has intercepted. */
export interface InterceptedCall<This> {
  readonly process: AppProcess
  readonly self: This
  /** Calls the original function with the same `this`. */
  readonly real: Callback
}

const installed = new WeakSet<object>()

type Shim = <This, A extends unknown[]>(
  holder: This & object,
  name: string,
  simulated: (call: InterceptedCall<This>, ...args: A) => unknown,
) => void

/** Replaces a function for applications and tests. Other callers get the original. */
export const shim: Shim = (...args) => intercept(currentSandbox, ...args)

/** Replaces a function for applications only. */
export const shimForApps: Shim = (...args) => intercept(currentProcess, ...args)

function intercept<This, A extends unknown[]>(
  findProcess: () => AppProcess | undefined,
  holder: This & object,
  name: string,
  simulated: (call: InterceptedCall<This>, ...args: A) => unknown,
): void {
  replace(holder, name, (original) => {
    const wrapper = function (this: This, ...args: A): unknown {
      const process = findProcess()
      if (process === undefined) return Reflect.apply(original as Callback, this, args)
      const real: Callback = (...given) => Reflect.apply(original as Callback, this, given)
      return simulated({ process, self: this, real }, ...args)
    }
    // Keep properties such as `hrtime.bigint` and `util.promisify.custom`.
    const { prototype: _, ...properties } = Object.getOwnPropertyDescriptors(original)
    return Object.defineProperties(wrapper, properties)
  })
}

/**
 * Gives each application its own value of a property. `create` is called when a process first uses the
 * property.
 */
export function shimProperty(
  holder: object,
  name: string,
  create: (process: AppProcess) => unknown,
): void {
  const existing = Object.getOwnPropertyDescriptor(holder, name)?.get
  if (existing !== undefined && installed.has(existing)) return
  let real: unknown = Reflect.get(holder, name)
  const cellOf = (process: AppProcess) => process.local(name, () => ({ value: create(process) }))
  const get = (): unknown => {
    const process = currentProcess()
    return process === undefined ? real : cellOf(process).value
  }
  const set = (value: unknown): void => {
    const process = currentProcess()
    if (process === undefined) real = value
    else cellOf(process).value = value
  }
  installed.add(get)
  Object.defineProperty(holder, name, { get, set, enumerable: true, configurable: true })
}

/** Changes what an existing getter returns, for applications and tests. */
export function shimGetter<T>(
  holder: object,
  name: string,
  simulated: (real: T, process: AppProcess) => T,
): void {
  const { get: real } = Object.getOwnPropertyDescriptor(holder, name) ?? {}
  if (real === undefined || installed.has(real)) return
  function get(this: unknown): T {
    const value: T = real?.call(this)
    const process = currentSandbox()
    return process === undefined ? value : simulated(value, process)
  }
  installed.add(get)
  Object.defineProperty(holder, name, { get })
}

/** Replaces a function or object, unless it is absent or has been replaced already. */
export function replace(holder: object, name: PropertyKey, make: (real: object) => object): void {
  const real: unknown = Reflect.get(holder, name)
  if ((typeof real !== 'function' && typeof real !== 'object') || real === null) return
  if (installed.has(real)) return
  const value = make(real)
  installed.add(value)
  Reflect.set(holder, name, value)
}

/** Creates an error like those of Node's system calls: `connect ECONNREFUSED 10.0.0.1:80`. */
export function createSystemError(
  code: string,
  syscall: string,
  detail: string,
  fields: object = {},
): Error {
  const errno = [...getSystemErrorMap()].find(([, [name]]) => name === code)?.[0]
  const error = new Error(`${syscall} ${code} ${detail}`.trimEnd())
  return Object.assign(error, { errno, code, syscall, ...fields })
}

import { isPromise } from 'node:util/types'
import type { AppProcess } from './process.ts'

/** The original of each proxy. */
const originals = new WeakMap<object, object>()

/** Limits the search for code in large data, which an `always` may read after every task. */
const MAX_INSPECTED = 100

const unwrap = (value: unknown): unknown => originals.get(value as object) ?? value

/**
 * Wraps the exports of an application, so that their functions, methods and getters run in its
 * process when the test calls them. Plain data is not wrapped.
 */
export function bindExports(process: AppProcess, value: unknown): unknown {
  if (!isBindable(value) || !hasCode(value, new Set())) return value
  const proxies = process.local(bindExports, () => new WeakMap<object, object>())
  const proxy = proxies.get(value) ?? createProxy(process, value)
  proxies.set(value, proxy)
  originals.set(proxy, value)
  return proxy
}

const createProxy = (process: AppProcess, original: object): object =>
  new Proxy(original, {
    get(target, key) {
      const value: unknown = process.enter(() => Reflect.get(target, key))
      // A proxy must return a frozen property unchanged, and matchers compare constructors.
      const { writable, configurable } = Object.getOwnPropertyDescriptor(target, key) ?? {}
      const isFrozen = writable === false && configurable === false
      return isFrozen || key === 'constructor' || key === 'prototype'
        ? value
        : bindExports(process, value)
    },
    set: (target, key, value) => process.enter(() => Reflect.set(target, key, unwrap(value))),
    apply: (target, self, args) =>
      process.enter(() => {
        const result = Reflect.apply(target as () => unknown, unwrap(self), args.map(unwrap))
        const bind = (value: unknown) => bindExports(process, value)
        return isPromise(result) ? result.then(bind) : bind(result)
      }),
  })

/** A proxy cannot stand in for a built-in object such as a `Map`, a `Date` or a `Buffer`. */
const isBindable = (value: unknown): value is object =>
  typeof value === 'function' ||
  /^\[object (?:Object|Module|Array)\]$/.test(Object.prototype.toString.call(value))

/** Whether a value is or contains a function, a getter or an instance of a class. */
function hasCode(value: unknown, seen: Set<unknown>): boolean {
  if (!isBindable(value) || seen.has(value) || seen.size >= MAX_INSPECTED) return false
  seen.add(value)
  const { name = 'Object' } = Object.getPrototypeOf(value)?.constructor ?? {}
  if (name !== 'Object' && name !== 'Array') return true
  return Object.keys(Array.isArray(value) ? value.slice(0, MAX_INSPECTED) : value).some((key) => {
    const property = Object.getOwnPropertyDescriptor(value, key)
    return property?.get !== undefined || hasCode(property?.value, seen)
  })
}

import { currentProcess } from '../runtime/process.ts'
import { mainGlobal } from './shim.ts'

/**
 * Returns the object that stores a global property: the real global object, or the calling
 * process's own object for a new symbol key.
 */
function holderOf(key: PropertyKey): object {
  if (typeof key !== 'symbol' || key in mainGlobal) return mainGlobal
  return currentProcess()?.local(appGlobal, () => Object.create(null)) ?? mainGlobal
}

/**
 * `globalThis` and `global` in an entry module and its imports. A new property whose key is a symbol
 * belongs to the process. A property with a name stays shared, because code can also read it as a
 * variable, which bypasses this object.
 */
export const appGlobal: object = new Proxy(mainGlobal, {
  get: (_, key) => Reflect.get(holderOf(key), key),
  set: (_, key, value) => Reflect.set(holderOf(key), key, value),
  has: (_, key) => Reflect.has(holderOf(key), key),
  deleteProperty: (_, key) => Reflect.deleteProperty(holderOf(key), key),
  // A proxy may report a property as not configurable only if its target has that property.
  defineProperty(target, key, descriptor) {
    const holder = descriptor.configurable === false ? target : holderOf(key)
    const defaults = holder === target ? {} : { configurable: true }
    return Reflect.defineProperty(holder, key, { ...defaults, ...descriptor })
  },
  getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(holderOf(key), key),
})

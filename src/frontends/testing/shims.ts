import nodeCrypto from 'node:crypto'
import http from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import promises from 'node:timers/promises'
import { promisify } from 'node:util'
import { currentLife, type Life } from './app-context.ts'
import { type Dispatcher, simulatedDispatcher } from './fetch.ts'
import { simulatedSocket } from './socket.ts'
import { sleep, Timer } from './timers.ts'

type Callback = (...args: unknown[]) => unknown

const ours = new WeakSet<object>()

/**
 * Puts simulated surroundings in front of the real ones: `fetch`, `node:http`, timers, clocks and chance. They
 * look at who asks: code that is not on a simulated machine gets what was there before. Whoever has replaced
 * them since (fake timers) is served behind them.
 */
export function prepareSurroundings(): void {
  prepareTimers()
  prepareClocks()
  prepareChance()
  inLife(http.Agent.prototype, 'createConnection', simulatedSocket)
  // Node loads its fetch, and with it the dispatcher, when it is first looked at.
  void globalThis.Response
  replace(globalThis, Symbol.for('undici.globalDispatcher.1'), (real) =>
    simulatedDispatcher(real as Dispatcher),
  )
  syncBuiltinESMExports()
}

function prepareTimers(): void {
  for (const holder of [globalThis, timers]) {
    inLife(holder, 'setTimeout', (life, callback: Callback, ms?: unknown, ...args: unknown[]) => {
      return new Timer(life, () => callback(...args), ms)
    })
    inLife(holder, 'setInterval', (life, callback: Callback, ms?: unknown, ...args: unknown[]) => {
      return new Timer(life, () => callback(...args), ms, true)
    })
    inLife(holder, 'setImmediate', (life, callback: Callback, ...args: unknown[]) => {
      return new Timer(life, () => callback(...args))
    })
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate']) {
      inLife(holder, name, (_, timer?: unknown) => {
        if (timer instanceof Timer) timer.close()
      })
    }
  }
  inLife(promises, 'setTimeout', sleep)
  inLife(promises, 'setImmediate', (life, value?: unknown, options?: object) =>
    sleep(life, 1, value, options),
  )
  inLife(promises, 'setInterval', async function* (life: Life, ms?: unknown, value?: unknown) {
    for (;;) yield sleep(life, ms, value)
  })
  inLife(promises.scheduler, 'wait', (life, ms?: unknown, options?: object) =>
    sleep(life, ms, undefined, options),
  )
  for (const name of ['setTimeout', 'setImmediate'] as const) {
    const own = { value: promises[name], configurable: true }
    Object.defineProperty(globalThis[name], promisify.custom, own)
    Object.defineProperty(timers[name], promisify.custom, own)
  }
  inLife(AbortSignal, 'timeout', (life, ms: number) => {
    const controller = new AbortController()
    const reason = () =>
      new DOMException('The operation was aborted due to timeout', 'TimeoutError')
    new Timer(life, () => controller.abort(reason()), ms)
    return controller.signal
  })
}

function prepareClocks(): void {
  replace(globalThis, 'Date', simulatedDate)
  inLife(performance, 'now', (life) => life.monotonic() / 1000)
  const bigint = (life: Life): bigint => BigInt(life.monotonic()) * 1000n
  const real = process.hrtime
  inLife(process, 'hrtime', (life, [seconds, nanos]: readonly [number, number] = [0, 0]) => {
    const since = bigint(life) - BigInt(seconds) * 1_000_000_000n - BigInt(nanos)
    return [Number(since / 1_000_000_000n), Number(since % 1_000_000_000n)]
  })
  if (process.hrtime !== real) inLife(process.hrtime, 'bigint', bigint)
}

function simulatedDate(replaced: object): object {
  const real = replaced as DateConstructor
  const now = (): number => {
    const life = currentLife()
    return life === undefined ? real.now() : Math.floor(life.wallClock() / 1000)
  }
  return new Proxy(real, {
    construct: (target, args, made) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, made),
    apply: () => new real(now()).toString(),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  })
}

function prepareChance(): void {
  inLife(Math, 'random', (life) => life.random())
  for (const holder of [crypto, nodeCrypto]) {
    inLife(holder, 'randomUUID', uuidOf)
    inLife(holder, 'getRandomValues', fill)
  }
  inLife(
    nodeCrypto,
    'randomFillSync',
    (life, into: ArrayBufferView, from?: number, size?: number) => fill(life, into, from, size),
  )
  inLife(nodeCrypto, 'randomInt', (life, low: number, high?: unknown, done?: unknown) => {
    const [from, to] = typeof high === 'number' ? [low, high] : [0, low]
    const drawn = from + Math.floor(life.random() * (to - from))
    const tell = typeof high === 'function' ? high : done
    return typeof tell === 'function' ? queueMicrotask(() => tell(null, drawn)) : drawn
  })
  inLife(nodeCrypto, 'randomBytes', (life, size: number, done?: unknown) => {
    const bytes = fill(life, Buffer.alloc(size))
    return typeof done === 'function' ? queueMicrotask(() => done(null, bytes)) : bytes
  })
}

function fill<V extends ArrayBufferView>(life: Life, into: V, from = 0, size?: number): V {
  const bytes = new Uint8Array(into.buffer, into.byteOffset, into.byteLength)
  const end = size === undefined ? bytes.length : from + size
  for (let place = from; place < end; place += 1) bytes[place] = life.random() * 256
  return into
}

/** Of version 4. */
function uuidOf(life: Life): string {
  const digit = (most: number) => Math.floor(life.random() * most).toString(16)
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (place) =>
    place === 'x' ? digit(16) : '89ab'.charAt(Math.floor(life.random() * 4)),
  )
}

/** Replaces a function for simulated code only. */
function inLife<A extends unknown[]>(
  holder: object,
  name: string,
  simulated: (life: Life, ...args: A) => unknown,
): void {
  replace(holder, name, (real) => {
    const either = function (this: unknown, ...args: A): unknown {
      const life = currentLife()
      return life === undefined
        ? Reflect.apply(real as Callback, this, args)
        : simulated(life, ...args)
    }
    return Object.assign(either, real)
  })
}

function replace(holder: object, name: PropertyKey, make: (real: object) => object): void {
  const real: unknown = Reflect.get(holder, name)
  if ((typeof real !== 'function' && typeof real !== 'object') || real === null) return
  if (ours.has(real)) return
  const value = make(real)
  ours.add(value)
  Reflect.set(holder, name, value)
}

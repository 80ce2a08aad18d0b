import dns from 'node:dns'
import { isIP } from 'node:net'
import type { AppProcess } from '../runtime/process.ts'
import { captureContext } from './async-hook.ts'
import { type Callback, createSystemError, shim } from './shim.ts'

/** Resolves a DNS query. Returns the arguments for the query's callback, or throws its error. */
type Query = (process: AppProcess, name: string, options: unknown) => readonly unknown[]

const has = (options: unknown, key: string): boolean =>
  typeof options === 'object' && options !== null && Reflect.get(options, key) === true

const TTL_SECONDS = 30

const lookup: Query = ({ runtime, options: { contacts } }, name, options) => {
  const addresses = isIP(name) === 0 ? runtime.network.lookup(name, contacts) : [name]
  const all = addresses.map((address) => ({ address, family: isIP(address) }))
  const [first] = all
  if (first === undefined)
    throw createSystemError('ENOTFOUND', 'getaddrinfo', name, { hostname: name })
  return has(options, 'all') ? [all] : [first.address, first.family]
}

/** Creates the query for one record type. A simulated host has an A record and no other records. */
function resolve(type: string): Query {
  return ({ runtime, options: { contacts } }, name, options) => {
    const addresses = runtime.network.lookup(name, contacts)
    const wanted = type || (typeof options === 'string' ? options : '4')
    if (addresses.length > 0 && (wanted === '4' || wanted === 'A')) {
      return [
        has(options, 'ttl')
          ? addresses.map((address) => ({ address, ttl: TTL_SECONDS }))
          : addresses,
      ]
    }
    const code = addresses.length === 0 ? 'ENOTFOUND' : 'ENODATA'
    throw createSystemError(code, `query${wanted}`, name, { hostname: name })
  }
}

const notFound: Query = (_, name) => {
  throw createSystemError('ENOTFOUND', 'getHostByAddr', name, { hostname: name })
}

/** Resolves the DNS queries of applications against the names of the simulated hosts. */
export function shimDns(): void {
  const resolvers = Object.keys(dns).filter((name) => name.startsWith('resolve'))
  const queries: readonly (readonly [string, Query])[] = [
    ['lookup', lookup],
    ['lookupService', notFound],
    ['reverse', notFound],
    ...resolvers.map((name) => [name, resolve(name.slice('resolve'.length))] as const),
  ]
  for (const [method, query] of queries) {
    for (const holder of [dns, dns.Resolver.prototype]) {
      shim(holder, method, ({ process }, name: string, ...rest: unknown[]) =>
        answer(process, () => query(process, name, rest[0]), rest.at(-1) as Callback),
      )
    }
    for (const holder of [dns.promises, dns.promises.Resolver.prototype]) {
      shim(
        holder,
        method,
        ({ process }, name: string, options?: unknown) =>
          new Promise((fulfil, reject) =>
            answer(
              process,
              () => query(process, name, options),
              (error, address, family) => {
                if (error !== null) reject(error)
                else fulfil(family === undefined ? address : { address, family })
              },
            ),
          ),
      )
    }
  }
}

function answer(process: AppProcess, query: () => readonly unknown[], callback: Callback): void {
  const context = captureContext()
  let results: readonly unknown[]
  try {
    results = [null, ...query()]
  } catch (error) {
    results = [error]
  }
  process.schedule(0, () => context.runInAsyncScope(callback, undefined, ...results))
}

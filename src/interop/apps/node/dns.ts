import dns from 'node:dns'
import { isIP } from 'node:net'
import { LOOKUP_TIMEOUT_US } from '../../../sim/network/dns.ts'
import type { AppProcess } from '../runtime/process.ts'
import { captureContext } from './async-hook.ts'
import { type Callback, createSystemError, shim } from './shim.ts'

/** Resolves a DNS query. Returns the arguments for the query's callback, or throws its error. */
type Query = (process: AppProcess, name: string, options: unknown) => readonly unknown[]

const has = (options: unknown, key: string): boolean =>
  typeof options === 'object' && options !== null && Reflect.get(options, key) === true

const TTL_SECONDS = 30

/** The error codes of `getaddrinfo` and of c-ares for a name server that does not answer. */
const TIMEOUT_CODES: readonly unknown[] = ['EAI_AGAIN', 'ETIMEOUT']

function findAddresses(
  { runtime: { network }, host, options }: AppProcess,
  name: string,
): readonly string[] | 'timeout' {
  const forced = network.applyDnsFaults(host, name)
  if (forced === undefined) return network.lookup(name, options.contacts)
  if (forced.failure === 'lookup-timeout') return 'timeout'
  return forced.answer === undefined ? [] : [forced.answer]
}

const lookup: Query = (process, name, options) => {
  const addresses = isIP(name) === 0 ? findAddresses(process, name) : [name]
  if (addresses === 'timeout')
    throw createSystemError('EAI_AGAIN', 'getaddrinfo', name, { hostname: name })
  const all = addresses.map((address) => ({ address, family: isIP(address) }))
  const [first] = all
  if (first === undefined)
    throw createSystemError('ENOTFOUND', 'getaddrinfo', name, { hostname: name })
  return has(options, 'all') ? [all] : [first.address, first.family]
}

/** Creates the query for one record type. A simulated host has an A record and no other records. */
function resolve(type: string): Query {
  return (process, name, options) => {
    const addresses = findAddresses(process, name)
    const wanted = type || (typeof options === 'string' ? options : '4')
    if (addresses === 'timeout')
      throw createSystemError('ETIMEOUT', `query${wanted}`, name, { hostname: name })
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
  let delayUs = 0
  try {
    results = [null, ...query()]
  } catch (error) {
    results = [error]
    if (TIMEOUT_CODES.includes((error as NodeJS.ErrnoException).code)) delayUs = LOOKUP_TIMEOUT_US
  }
  process.schedule(delayUs, () => context.runInAsyncScope(callback, undefined, ...results))
}

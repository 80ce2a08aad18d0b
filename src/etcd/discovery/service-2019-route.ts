import { parseGoBool } from '../../base/go/number.ts'
import type { Method } from '../../sim/network/http.ts'

/** What the discovery service of 2019 does with a request. */
export type Route2019 =
  /** Mint a token; `size` as given, empty when it is not. */
  | { readonly kind: 'new'; readonly size: string }
  | { readonly kind: 'health' }
  | { readonly kind: 'home' }
  | { readonly kind: 'robots' }
  /** `key`: `/<token>` or `/<token>/<key>`. */
  | { readonly kind: 'read'; readonly key: string; readonly isRecursive: boolean }
  /** `index`: the first one that counts; 1 when none is given. */
  | {
      readonly kind: 'wait'
      readonly key: string
      readonly isRecursive: boolean
      readonly index: number
    }
  | { readonly kind: 'set'; readonly key: string }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'wrong-method' }
  | { readonly kind: 'not-found' }

const TOKEN = /^\/[a-f0-9]{32}\/?$/
const MACHINE = /^\/[a-f0-9]{32}\/[^/]+$/
const SIZE = /^\/[a-f0-9]{32}\/_config\/size$/

/**
 * Decides what a request is for. Tokens are matched to the letter: 32 lowercase hexadecimal digits.
 *
 * A wait begins with the index that is asked for: the handler adds one, and the revisions of the v3
 * store below it are one ahead of the indexes that it shows.
 *
 * Source: discoveryserver of 2019, http/http.go; handlers/token.go, TokenHandler; etcd v3.4,
 * etcdserver/api/v2v3/watcher.go, Watch.
 */
export function routeService2019(method: Method, target: string): Route2019 {
  const mark = target.indexOf('?')
  const path = mark === -1 ? target : target.slice(0, mark)
  const query = mark === -1 ? '' : target.slice(mark + 1)
  switch (path) {
    case '/':
      return { kind: 'home' }
    case '/new':
      return { kind: 'new', size: parameter(query, 'size') }
    case '/health':
      return { kind: 'health' }
    case '/robots.txt':
      return { kind: 'robots' }
    default:
      return routeToken(method, path, query)
  }
}

function routeToken(method: Method, path: string, query: string): Route2019 {
  const methods = methodsOn(path)
  if (methods.length === 0) return { kind: 'not-found' }
  if (!methods.includes(method)) return { kind: 'wrong-method' }
  const key = path.replace(/\/$/, '')
  if (method === 'PUT') return { kind: 'set', key }
  if (method === 'DELETE') return { kind: 'delete', key }
  const isRecursive = parseGoBool(parameter(query, 'recursive')) === true
  if (parameter(query, 'wait') === '') return { kind: 'read', key, isRecursive }
  const index = parameter(query, 'waitIndex')
  return {
    kind: 'wait',
    key,
    isRecursive,
    index: /^\d{1,15}$/.test(index) ? Math.max(1, Number(index)) : 1,
  }
}

function methodsOn(path: string): readonly Method[] {
  if (TOKEN.test(path)) return ['GET', 'PUT']
  if (SIZE.test(path)) return ['GET']
  return MACHINE.test(path) ? ['GET', 'PUT', 'DELETE'] : []
}

/** First value of a parameter as written; empty when it is missing. */
function parameter(query: string, name: string): string {
  const pair = query.split('&').find((one) => one === name || one.startsWith(`${name}=`))
  return pair?.slice(name.length + 1) ?? ''
}

/** A size that the service takes, or why it does not, in the words of Go's parser. */
export type SizeReading =
  | { readonly kind: 'size'; readonly size: string }
  | { readonly kind: 'refused'; readonly why: string }

const DEFAULT_SIZE = '3'
const LARGEST = 2n ** 63n

/**
 * Reads the size of a new token. Nothing is too small: 0 and negative numbers are taken.
 *
 * @param text Empty for none, which is 3.
 *
 * Source: discoveryserver of 2019, handlers/new.go, NewTokenHandler.
 */
export function readNewSize(text: string): SizeReading {
  if (text === '') return { kind: 'size', size: DEFAULT_SIZE }
  const refuse = (reason: string): SizeReading => ({
    kind: 'refused',
    why: `strconv.Atoi: parsing ${JSON.stringify(text)}: ${reason}`,
  })
  if (!/^[+-]?\d+$/.test(text)) return refuse('invalid syntax')
  const size = BigInt(text.replace('+', ''))
  if (size >= LARGEST || size < -LARGEST) return refuse('value out of range')
  return { kind: 'size', size: String(size) }
}

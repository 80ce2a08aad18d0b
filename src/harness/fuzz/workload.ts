import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Headers } from '../../sim/network/http.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { type Asked, KEYS_WORKLOADS, type Turn } from './v3-workload.ts'

/** When clients are at work, and whom they ask. */
export interface WorkTime {
  readonly from: Micros
  readonly until: Micros
  /** Client URLs, without a slash at the end. */
  readonly endpoints: readonly string[]
  readonly edition: EtcdVersion
}

const keyAt = (path: string): string => `/v2/keys${path}`
const put = (path: string, body: string): Asked => ({ method: 'PUT', path: keyAt(path), body })
const get = (path: string): Asked => ({ method: 'GET', path: keyAt(path) })

/** What clients of version 2 do, by name. */
const WORKLOADS: ReadonlyMap<string, Turn> = new Map<string, Turn>([
  ['register', register],
  ['compare-and-swap', compareAndSwap],
  ['counter', count],
  ['lock', lock],
  ['queue', queue],
  ['watch', watch],
])

function register(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const path = `/register/${random.pick('register', ['a', 'b'])}`
  switch (random.between('register asks', 1, 6)) {
    case 1:
    case 2:
    case 3:
      return put(path, `value=${name}-${turn}`)
    case 4:
      return get(path)
    default:
      return get(`${path}?quorum=true`)
  }
}

/** Nobody looks at answers: what the key may hold is guessed, and often enough right. */
function compareAndSwap(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  const [before, after] = [random.between('swap from', 0, 2), random.between('swap to', 0, 2)]
  if (turn === 0) return put('/swap', 'value=0')
  if (random.happens('swap by index', 10)) {
    return put(`/indexed?prevIndex=${turn * 4}`, `value=${name}`)
  }
  if (random.happens('swap reads', 30)) return get('/swap?quorum=true')
  return put(`/swap?prevValue=${before}`, `value=${after}`)
}

function count(random: FuzzRandom, { turn }: { turn: number }): Asked {
  if (turn === 0) return put('/counter', 'value=0')
  if (random.happens('counter reads', 20)) return get('/counter?quorum=true')
  const now = Math.max(0, turn - 1 - random.between('counter behind', 0, 1))
  return put(`/counter?prevValue=${now}`, `value=${now + 1}`)
}

/** Taken for some seconds, held on to, and given back by whoever has it. */
function lock(random: FuzzRandom, { name }: { name: string }): Asked {
  switch (random.between('lock asks', 1, 4)) {
    case 1:
      return { method: 'DELETE', path: keyAt(`/lock?prevValue=${name}`) }
    case 2:
      return put(`/lock?prevValue=${name}`, `value=${name}&ttl=4`)
    default:
      return put('/lock?prevExist=false', `value=${name}&ttl=${random.between('lock ttl', 2, 6)}`)
  }
}

function queue(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  switch (random.between('queue asks', 1, 8)) {
    case 1:
      return { method: 'DELETE', path: keyAt('/queue?recursive=true') }
    case 2:
    case 3:
      return get('/queue?quorum=true&recursive=true&sorted=true')
    default:
      return { method: 'POST', path: keyAt('/queue'), body: `value=${name}-${turn}` }
  }
}

/** Waits, and makes something to wait for; what is heard is for the invariants to judge. */
function watch(random: FuzzRandom, { name, turn }: { name: string; turn: number }): Asked {
  if (random.happens('watch writes', 50)) return put(`/watched/${name}`, `value=${turn}`)
  const long = random.happens('watch streams', 50) ? '&stream=true' : ''
  const from = random.happens('watch looks back', 40) ? `&waitIndex=${4 + turn * 3}` : ''
  return get(`/watched?wait=true&recursive=true${long}${from}`)
}

const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]
const CLIENTS = 5
/** Longer than a member keeps a request. */
const TIMEOUT = seconds(10)

/** Requests of five clients while a storm lasts: some workloads, drawn with it. */
export function planWork(
  random: FuzzRandom,
  { from, until, endpoints, edition }: WorkTime,
): readonly PlannedStep[] {
  const known = edition === '3.4' ? new Map([...WORKLOADS, ...KEYS_WORKLOADS]) : WORKLOADS
  const names = random.shuffle('workloads', [...known.keys()])
  const chosen = names.slice(0, random.between('workload count', 1, 4))
  const pause = random.span('pause of clients', ms(80), ms(1600))
  const steps: PlannedStep[] = []
  let at = from
  for (let place = 0; at < until; place += 1) {
    const name = `c${(place % CLIENTS) + 1}`
    const workload = known.get(random.pick('workload', chosen)) ?? register
    const asked = workload(random, { name, turn: Math.floor(place / 2) })
    const endpoint = random.pick('endpoint', endpoints)
    steps.push({ at, does: requestOf(`${name}-${place}`, endpoint, asked) })
    at += random.between('pause', 1, 2 * Math.floor(pause / 1000)) * 1000
  }
  return steps
}

/** A last write of version 2, by which all can be seen to agree. */
export const lastWrite = (name: string): Asked => put(`/last/${name}`, 'value=after')

/** A request as a client outside of the cluster makes it. */
export function requestOf(
  id: string,
  endpoint: string,
  { method, path, body = '' }: Asked,
): Action {
  const url = `${endpoint}${path}`
  const headers = body === '' ? [] : FORM
  const limits = { redirects: 3, timeoutUs: TIMEOUT }
  return { kind: 'request', id, via: 'operator', method, url, headers, body, ...limits }
}

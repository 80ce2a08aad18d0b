import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Headers } from '../../sim/network/http.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { ScheduledStep } from '../../world/runtime/config.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { V3_WORKLOADS, type Workload, type WorkloadRequest } from './v3-workload.ts'

export interface WorkloadOptions {
  readonly from: Micros
  readonly until: Micros
  /** Client URLs, without a trailing slash. */
  readonly endpoints: readonly string[]
  readonly etcdVersion: EtcdVersion
}

const keyAt = (path: string): string => `/v2/keys${path}`
const put = (path: string, body: string): WorkloadRequest => ({
  method: 'PUT',
  path: keyAt(path),
  body,
})
const get = (path: string): WorkloadRequest => ({ method: 'GET', path: keyAt(path) })

/** The v2 API workloads, by name. */
const V2_WORKLOADS: ReadonlyMap<string, Workload> = new Map<string, Workload>([
  ['register', register],
  ['compare-and-swap', compareAndSwap],
  ['counter', count],
  ['lock', lock],
  ['queue', queue],
  ['watch', watch],
])

function register(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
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

/** Requests are generated before the run, so the previous value is a guess that is often right. */
function compareAndSwap(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  const [before, after] = [random.between('swap from', 0, 2), random.between('swap to', 0, 2)]
  if (turn === 0) return put('/swap', 'value=0')
  if (random.happens('swap by index', 10)) {
    return put(`/indexed?prevIndex=${turn * 4}`, `value=${name}`)
  }
  if (random.happens('swap reads', 30)) return get('/swap?quorum=true')
  return put(`/swap?prevValue=${before}`, `value=${after}`)
}

function count(random: FuzzRandom, { turn }: { turn: number }): WorkloadRequest {
  if (turn === 0) return put('/counter', 'value=0')
  if (random.happens('counter reads', 20)) return get('/counter?quorum=true')
  const now = Math.max(0, turn - 1 - random.between('counter behind', 0, 1))
  return put(`/counter?prevValue=${now}`, `value=${now + 1}`)
}

/** Acquires, refreshes and releases a lock key with a TTL. */
function lock(random: FuzzRandom, { name }: { name: string }): WorkloadRequest {
  switch (random.between('lock asks', 1, 4)) {
    case 1:
      return { method: 'DELETE', path: keyAt(`/lock?prevValue=${name}`) }
    case 2:
      return put(`/lock?prevValue=${name}`, `value=${name}&ttl=4`)
    default:
      return put('/lock?prevExist=false', `value=${name}&ttl=${random.between('lock ttl', 2, 6)}`)
  }
}

function queue(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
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

/** Starts watches and writes the watched keys. Invariants check the delivered events. */
function watch(
  random: FuzzRandom,
  { name, turn }: { name: string; turn: number },
): WorkloadRequest {
  if (random.happens('watch writes', 50)) return put(`/watched/${name}`, `value=${turn}`)
  const stream = random.happens('watch streams', 50) ? '&stream=true' : ''
  const from = random.happens('watch looks back', 40) ? `&waitIndex=${4 + turn * 3}` : ''
  return get(`/watched?wait=true&recursive=true${stream}${from}`)
}

const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]
const CLIENTS = 5
/** Longer than etcd's own request timeout. */
const REQUEST_TIMEOUT_US = seconds(10)

/** Generates the requests of five clients, from a random selection of workloads. */
export function generateWorkload(
  random: FuzzRandom,
  { from, until, endpoints, etcdVersion }: WorkloadOptions,
): readonly ScheduledStep[] {
  const available =
    etcdVersion === '3.4' ? new Map([...V2_WORKLOADS, ...V3_WORKLOADS]) : V2_WORKLOADS
  const names = random.shuffle('workloads', [...available.keys()])
  const chosen = names.slice(0, random.between('workload count', 1, 4))
  const pause = random.duration('pause of clients', ms(80), ms(1600))
  const steps: ScheduledStep[] = []
  let at = from
  for (let index = 0; at < until; index += 1) {
    const name = `c${(index % CLIENTS) + 1}`
    const workload = available.get(random.pick('workload', chosen)) ?? register
    const request = workload(random, { name, turn: Math.floor(index / 2) })
    const endpoint = random.pick('endpoint', endpoints)
    steps.push({ at, action: toRequestAction(`${name}-${index}`, endpoint, request) })
    at += random.between('pause', 1, 2 * Math.floor(pause / 1000)) * 1000
  }
  return steps
}

/** The final v2 write through a member, used to check that the cluster has converged. */
export const finalWrite = (name: string): WorkloadRequest => put(`/last/${name}`, 'value=after')

/** Converts a workload request to an action that sends it from the operator's host. */
export function toRequestAction(
  id: string,
  endpoint: string,
  { method, path, body = '' }: WorkloadRequest,
): Action {
  const url = `${endpoint}${path}`
  const headers = body === '' ? [] : FORM
  const limits = { redirects: 3, timeoutUs: REQUEST_TIMEOUT_US }
  return { kind: 'request', id, from: 'operator', method, url, headers, body, ...limits }
}

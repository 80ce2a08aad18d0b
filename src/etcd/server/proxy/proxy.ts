import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { advanceSized, cloneSized, isSizedInput, startSized } from '../../discovery/v2-client.ts'
import type { SizedOutcome } from '../../discovery/v2-outcome.ts'
import { tell } from '../../shared/emit.ts'
import { compareBytes } from '../../v2store/path.ts'
import { CORS_HEADERS } from '../api/responses.ts'
import { say, sayInterrupted } from '../logger.ts'
import { sortedMembers } from '../member.ts'
import type { Config } from '../options/config.ts'
import { useProxy } from '../options/discovery-proxy.ts'
import { countNames, parseUrlsMap } from '../options/urls-map.ts'
import { proxyFile } from '../raft/storage.ts'
import {
  advanceFetch,
  beginFetch,
  isFetchInput,
  type MembersFound,
} from '../transport/members-fetch.ts'
import {
  abandon,
  available,
  forward,
  isForwardInput,
  RETEST_TIMER,
  takeForwardInput,
} from './forward.ts'
import type { Forward, ProxiedRequest, Proxy34 } from './state.ts'

/** The timer of the next look at the members. */
const REFRESH_TIMER = 'proxy-refresh'

/** Timers of a proxy. */
export const PROXY_TIMERS = [REFRESH_TIMER, RETEST_TIMER]

/** Limit of one request for the members. */
const MEMBERS_LIMIT_US = seconds(10)
/** With this much or more between two looks, an empty list is looked at again every second. */
const DEFAULT_REFRESH_US = seconds(30)
const IMPATIENT_US = seconds(1)

/**
 * Begins a proxy: from what it kept, from the discovery service, or from `--initial-cluster`.
 *
 * @param held Requests that came while it wanted to be a member.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startProxy.
 */
export function startProxy(
  config: Config,
  held: readonly ProxiedRequest[],
  system: System,
): Proxy34 {
  const proxy: Proxy34 = {
    config,
    discovery: null,
    peerUrls: [],
    fetch: null,
    endpoints: [],
    failed: new Map(),
    nextEndpoint: 0,
    hasToldEndpoints: false,
    isListening: false,
    held: [...held],
    forwards: new Map(),
  }
  greet(system)
  tell(system, { kind: 'proxy.started', name: config.name })
  const kept = system.disk.value(proxyFile(config)) as ClusterFile | undefined
  if (kept !== undefined) {
    const where = JSON.stringify(proxyFile(config))
    if (config.discovery !== '') {
      const what = 'discovery token ignored since the proxy has already been initialized.'
      say(system, 'W', 'etcdmain', `${what} Valid cluster file found at ${where}`)
    }
    const urls = kept.PeerURLs.join(' ')
    say(system, 'I', 'etcdmain', `proxy: using peer urls [${urls}] from cluster file ${where}`)
    begin(proxy, kept.PeerURLs, system)
  } else if (config.discovery !== '') {
    const through = useProxy(config, system)
    const options = {
      purpose: 'get-cluster',
      memberId: '',
      registration: '',
      proxy: through,
    } as const
    proxy.discovery = startSized({ url: config.discovery, ...options }, system)
  } else useUrls(proxy, config.initialCluster, system)
  return proxy
}

/** What a proxy says first. */
export function greet(system: System): void {
  say(system, 'N', 'etcdmain', 'proxy: this proxy supports v2 API only!')
}

/** What a proxy keeps of its cluster. */
interface ClusterFile {
  readonly PeerURLs: readonly string[]
}

function useUrls(proxy: Proxy34, text: string, system: System): void {
  const parsed = parseUrlsMap(text)
  const urls = parsed.kind === 'map' ? [...parsed.urls.values()].flat().sort(compareBytes) : []
  say(system, 'I', 'etcdmain', `proxy: using peer urls [${urls.join(' ')}] `)
  begin(proxy, urls, system)
}

function begin(proxy: Proxy34, peerUrls: readonly string[], system: System): void {
  proxy.peerUrls = peerUrls
  refresh(proxy, system)
}

function refresh(proxy: Proxy34, system: System): void {
  const options = { urls: proxy.peerUrls, limitUs: MEMBERS_LIMIT_US, isTold: true }
  proxy.fetch = beginFetch(options, system) ?? null
  if (proxy.fetch === null) {
    const why = 'could not retrieve cluster information from the given URLs'
    afterRefresh(proxy, { kind: 'failed', why }, system)
  }
}

/** Source: etcd v3.4.23, proxy/httpproxy/director.go, refresh; etcdmain/etcd.go, startProxy. */
function afterRefresh(proxy: Proxy34, found: MembersFound, system: System): void {
  proxy.fetch = null
  if (found.kind === 'failed') {
    say(system, 'W', 'etcdmain', `proxy: ${found.why}`)
    proxy.endpoints = []
  } else {
    const members = sortedMembers(found.members)
    const peerUrls = members.flatMap((member) => member.peerUrls).sort(compareBytes)
    const cluster: ClusterFile = { PeerURLs: peerUrls }
    system.disk.replace(proxyFile(proxy.config), cluster)
    system.disk.flush()
    proxy.peerUrls = peerUrls
    const urls = members.flatMap((member) => member.clientUrls).sort(compareBytes)
    proxy.endpoints = shuffled(urls, system).map((url) => {
      proxy.nextEndpoint += 1
      return { number: proxy.nextEndpoint, url }
    })
  }
  tellEndpoints(proxy, system)
  armRefresh(proxy, system)
  if (!proxy.isListening) listen(proxy, system)
}

function shuffled(urls: readonly string[], system: System): readonly string[] {
  const order = [...urls]
  for (let at = 1; at < order.length; at += 1) {
    const other = system.draw('proxy-order', 0, at)
    const [mine = '', theirs = ''] = [order[at], order[other]]
    order[at] = theirs
    order[other] = mine
  }
  return order
}

function tellEndpoints(proxy: Proxy34, system: System): void {
  if (proxy.hasToldEndpoints || proxy.endpoints.length === 0) return
  proxy.hasToldEndpoints = true
  const urls = proxy.endpoints.map(({ url }) => JSON.stringify(url)).join(' ')
  say(system, 'I', 'proxy/httpproxy', `endpoints found [${urls}]`)
}

function armRefresh(proxy: Proxy34, system: System): void {
  const { refreshUs } = proxy.config.proxyTimes
  const isImpatient = refreshUs >= DEFAULT_REFRESH_US && available(proxy).length === 0
  system.setTimer(REFRESH_TIMER, 0, isImpatient ? IMPATIENT_US : refreshUs)
}

function listen(proxy: Proxy34, system: System): void {
  proxy.isListening = true
  system.notifyReady()
  for (const { url, port, host } of proxy.config.clientListen) {
    // After a fallback this process has the port already.
    system.listen(port, host)
    const where = JSON.stringify(url)
    say(system, 'I', 'etcdmain', `v2 proxy started listening on client requests on ${where}`)
  }
  const { held } = proxy
  proxy.held = []
  for (const asked of held) serveProxy(proxy, asked, system)
}

/** Handles an input of a proxy. */
export function takeProxyInput(proxy: Proxy34, input: ProgramInput, system: System): void {
  if (input.kind === 'request') serveProxy(proxy, input, system)
  else if (input.kind === 'signal') {
    sayInterrupted(input.signal, system)
    system.exitBySignal(input.signal)
  } else if (input.kind === 'aborted') abandon(proxy, input.exchange, system)
  else if (input.kind === 'timer' && input.timer === REFRESH_TIMER) refresh(proxy, system)
  else if (isForwardInput(proxy, input)) takeForwardInput(proxy, input, system)
  else if (proxy.fetch !== null && isFetchInput(proxy.fetch, input)) {
    const found = advanceFetch(proxy.fetch, input, system)
    if (found !== undefined) afterRefresh(proxy, found, system)
  } else if (proxy.discovery !== null && isSizedInput(proxy.discovery, input)) {
    const outcome = advanceSized(proxy.discovery, input, {
      system,
      say: (...line) => say(system, ...line),
      countNames,
    })
    if (outcome !== undefined) afterDiscovery(proxy, outcome, system)
  }
}

function afterDiscovery(proxy: Proxy34, outcome: SizedOutcome, system: System): void {
  proxy.discovery = null
  switch (outcome.kind) {
    case 'cluster':
      useUrls(proxy, outcome.text, system)
      return
    case 'full':
      say(system, 'C', 'etcdmain', 'discovery: cluster is full')
      system.exit(1)
      return
    case 'panic':
      system.log(outcome.line)
      system.exit(2)
      return
    case 'failed':
      say(system, 'C', 'etcdmain', outcome.reason)
      system.exit(1)
  }
}

function serveProxy(proxy: Proxy34, asked: ProxiedRequest, system: System): void {
  const { exchange, request } = asked
  const { method, path } = request
  if (!proxy.isListening) {
    proxy.held.push(asked)
    return
  }
  if (proxy.config.proxy === 'readonly' && method !== 'GET') {
    system.answer(exchange, { status: 501, headers: [] }, '')
  } else if (method === 'OPTIONS') {
    system.answer(exchange, { status: 200, headers: CORS_HEADERS }, '')
  } else if (path.replace(/\?.*/, '') === '/v2/config/local/proxy') {
    answerConfig(proxy, asked, system)
  } else forward(proxy, asked, system)
}

/** Source: etcd v3.4.23, proxy/httpproxy/proxy.go, newConfigHandler. */
function answerConfig(proxy: Proxy34, { exchange, request }: ProxiedRequest, system: System): void {
  const type = ['Content-Type', 'text/plain; charset=utf-8'] as const
  if (request.method !== 'GET') {
    const headers = [...CORS_HEADERS, ['Allow', 'GET'] as const, type]
    const sniff = ['X-Content-Type-Options', 'nosniff'] as const
    system.answer(exchange, { status: 405, headers: [...headers, sniff] }, 'Method Not Allowed\n')
    return
  }
  const endpoints = available(proxy).map(({ url }) => url)
  const headers = [...CORS_HEADERS, type]
  system.answer(exchange, { status: 200, headers }, `${JSON.stringify({ endpoints })}\n`)
}

/** A copy that shares only immutable values. */
export function cloneProxy(proxy: Proxy34): Proxy34 {
  const forwards = new Map<number, Forward>()
  for (const [own, attempt] of proxy.forwards) forwards.set(own, { ...attempt })
  return {
    ...proxy,
    discovery: proxy.discovery === null ? null : cloneSized(proxy.discovery),
    fetch: proxy.fetch === null ? null : { ...proxy.fetch },
    failed: new Map(proxy.failed),
    held: [...proxy.held],
    forwards,
  }
}

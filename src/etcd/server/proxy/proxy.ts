// The v2 HTTP proxy (`--proxy=on`), which forwards client requests to the cluster without being a
// member. Upstream: proxy/httpproxy and `startProxy` in etcdmain/etcd.go.
//
// A proxy (`V2Proxy` in `state.ts`) gets the cluster's peer URLs from its cluster file, from
// discovery or from `--initial-cluster`. It periodically fetches the member list to refresh its
// endpoints. `forward.ts` forwards each request and fails over between the endpoints.

import { compareStrings } from '../../../base/sorted.ts'
import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { V2DiscoveryOutcome } from '../../discovery/v2/client.ts'
import {
  advanceV2Discovery,
  cloneV2Discovery,
  isV2DiscoveryInput,
  startV2Discovery,
} from '../../discovery/v2/client.ts'
import { emitEvent, printFatalError } from '../../shared/emit.ts'
import { CORS_HEADERS } from '../api/responses.ts'
import { logEvent, logInterrupt, logLine } from '../logger.ts'
import { sortedMembers } from '../member.ts'
import type { Config } from '../options/config.ts'
import { resolveDiscoveryProxy } from '../options/discovery-proxy.ts'
import { countMemberNames, parseUrlsMap } from '../options/urls-map.ts'
import {
  advanceMembersFetch,
  isMembersFetchInput,
  type MembersFetchResult,
  startMembersFetch,
} from '../transport/members-fetch.ts'
import { CONNECTION_CLOSE } from '../transport/request.ts'
import {
  abortForwardedRequests,
  availableEndpoints,
  forwardProxyRequest,
  handleForwardInput,
  isForwardInput,
  RETEST_TIMER,
} from './forward.ts'
import type { ForwardedRequest, ProxiedRequest, V2Proxy } from './state.ts'

/** Returns the path of the file in which a proxy stores the cluster's peer URLs. */
const proxyFile = ({ dataDir }: Config): string => `${dataDir}/proxy/cluster`

/** Timer for the next refresh of the member list. */
const REFRESH_TIMER = 'proxy-refresh'

export const PROXY_TIMERS = [REFRESH_TIMER, RETEST_TIMER]

const FETCH_MEMBERS_TIMEOUT_US = seconds(10)
/**
 * If the refresh interval is at least this long, a proxy with no available endpoints refreshes
 * every second instead.
 */
const DEFAULT_REFRESH_US = seconds(30)
const FAST_REFRESH_US = seconds(1)

/**
 * Starts a proxy. Its peer URLs come from its cluster file, from discovery or from
 * `--initial-cluster`.
 *
 * @param held - Requests that arrived before the process fell back to being a proxy.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startProxy.
 */
export function startProxy(
  config: Config,
  held: readonly ProxiedRequest[],
  system: System,
): V2Proxy {
  const proxy: V2Proxy = {
    config,
    discovery: null,
    peerUrls: [],
    fetch: null,
    endpoints: [],
    failed: new Map(),
    nextEndpoint: 0,
    hasLoggedEndpoints: false,
    isListening: false,
    held: [...held],
    forwards: new Map(),
  }
  logProxyBanner(system)
  emitEvent(system, { kind: 'proxy.started', name: config.name })
  const stored = system.disk.value(proxyFile(config)) as ClusterFile | undefined
  if (stored !== undefined) {
    const quoted = JSON.stringify(proxyFile(config))
    if (config.discovery !== '') {
      const message = 'discovery token ignored since the proxy has already been initialized.'
      logLine(system, 'W', 'etcdmain', `${message} Valid cluster file found at ${quoted}`)
    }
    const urls = stored.PeerURLs.join(' ')
    logLine(system, 'I', 'etcdmain', `proxy: using peer urls [${urls}] from cluster file ${quoted}`)
    startFromPeerUrls(proxy, stored.PeerURLs, system)
  } else if (config.discovery !== '') {
    const proxyUrl = resolveDiscoveryProxy(config, system)
    const options = {
      purpose: 'get-cluster',
      name: config.name,
      memberId: '',
      registration: '',
      proxy: proxyUrl,
    } as const
    proxy.discovery = startV2Discovery({ url: config.discovery, ...options }, system)
  } else startFromUrlsMap(proxy, config.initialCluster, system)
  return proxy
}

export function logProxyBanner(system: System): void {
  logLine(system, 'N', 'etcdmain', 'proxy: this proxy supports v2 API only!')
}

/** The contents of `proxy/cluster` in the data directory. */
interface ClusterFile {
  readonly PeerURLs: readonly string[]
}

function startFromUrlsMap(proxy: V2Proxy, text: string, system: System): void {
  const parsed = parseUrlsMap(text)
  const urls = parsed.kind === 'map' ? [...parsed.urls.values()].flat().sort(compareStrings) : []
  logLine(system, 'I', 'etcdmain', `proxy: using peer urls [${urls.join(' ')}] `)
  startFromPeerUrls(proxy, urls, system)
}

function startFromPeerUrls(proxy: V2Proxy, peerUrls: readonly string[], system: System): void {
  proxy.peerUrls = peerUrls
  refresh(proxy, system)
}

function refresh(proxy: V2Proxy, system: System): void {
  const options = {
    urls: proxy.peerUrls,
    timeoutUs: FETCH_MEMBERS_TIMEOUT_US,
    logsErrors: true,
    // A transport with a write timeout keeps no idle connections, so each refresh dials again.
    headers: CONNECTION_CLOSE,
    dialer: { ...proxy.config.peerDialer, timeoutUs: proxy.config.proxyTimes.dialUs },
  }
  proxy.fetch = startMembersFetch(options, system) ?? null
  if (proxy.fetch === null) {
    const reason = 'could not retrieve cluster information from the given URLs'
    handleRefreshResult(proxy, { kind: 'failed', reason }, system)
  }
}

/** Source: etcd v3.4.23, proxy/httpproxy/director.go, refresh; etcdmain/etcd.go, startProxy. */
function handleRefreshResult(proxy: V2Proxy, result: MembersFetchResult, system: System): void {
  proxy.fetch = null
  if (result.kind === 'failed') {
    logLine(system, 'W', 'etcdmain', `proxy: ${result.reason}`)
    proxy.endpoints = []
  } else {
    const members = sortedMembers(result.members)
    const peerUrls = members.flatMap((member) => member.peerUrls).sort(compareStrings)
    const cluster: ClusterFile = { PeerURLs: peerUrls }
    system.disk.replace(proxyFile(proxy.config), cluster)
    system.disk.flush()
    proxy.peerUrls = peerUrls
    const urls = members.flatMap((member) => member.clientUrls).sort(compareStrings)
    proxy.endpoints = shuffled(urls, system).map((url) => {
      proxy.nextEndpoint += 1
      return { number: proxy.nextEndpoint, url }
    })
  }
  logEndpointsOnce(proxy, system)
  armRefresh(proxy, system)
  if (!proxy.isListening) listen(proxy, system)
}

function shuffled(urls: readonly string[], system: System): readonly string[] {
  const order = [...urls]
  for (let at = 1; at < order.length; at += 1) {
    const other = system.randomInt('proxy-order', 0, at)
    const [a = '', b = ''] = [order[at], order[other]]
    order[at] = b
    order[other] = a
  }
  return order
}

function logEndpointsOnce(proxy: V2Proxy, system: System): void {
  if (proxy.hasLoggedEndpoints || proxy.endpoints.length === 0) return
  proxy.hasLoggedEndpoints = true
  const urls = proxy.endpoints.map(({ url }) => JSON.stringify(url)).join(' ')
  logLine(system, 'I', 'proxy/httpproxy', `endpoints found [${urls}]`)
}

function armRefresh(proxy: V2Proxy, system: System): void {
  const { refreshUs } = proxy.config.proxyTimes
  const hasNoEndpoints = refreshUs >= DEFAULT_REFRESH_US && availableEndpoints(proxy).length === 0
  system.setRetryTimer(REFRESH_TIMER, 0, hasNoEndpoints ? FAST_REFRESH_US : refreshUs)
}

function listen(proxy: V2Proxy, system: System): void {
  proxy.isListening = true
  system.notifyReady()
  for (const { url, port, host } of proxy.config.clientListen) {
    // After a discovery fallback, this process is already listening on the port.
    system.listen(port, host)
    const quoted = JSON.stringify(url)
    const msg = 'v2 proxy started listening on client requests'
    logEvent(system, {
      level: 'info',
      msg,
      fields: { host: url },
      capnslog: [['I', 'etcdmain', `${msg} on ${quoted}`]],
    })
  }
  const { held } = proxy
  proxy.held = []
  for (const proxied of held) serveProxy(proxy, proxied, system)
}

export function handleProxyInput(proxy: V2Proxy, input: ProgramInput, system: System): void {
  if (input.kind === 'request') serveProxy(proxy, input, system)
  else if (input.kind === 'signal') {
    logInterrupt(input.signal, system)
    system.exitBySignal(input.signal)
  } else if (input.kind === 'aborted') abortForwardedRequests(proxy, input.exchange, system)
  else if (input.kind === 'timer' && input.timer === REFRESH_TIMER) refresh(proxy, system)
  else if (isForwardInput(proxy, input)) handleForwardInput(proxy, input, system)
  else if (proxy.fetch !== null && isMembersFetchInput(proxy.fetch, input)) {
    const result = advanceMembersFetch(proxy.fetch, input, system)
    if (result !== undefined) handleRefreshResult(proxy, result, system)
  } else if (proxy.discovery !== null && isV2DiscoveryInput(proxy.discovery, input)) {
    const outcome = advanceV2Discovery(proxy.discovery, input, {
      system,
      log: (event) => logEvent(system, event),
      countNames: countMemberNames,
    })
    if (outcome !== undefined) handleDiscoveryOutcome(proxy, outcome, system)
  }
}

function handleDiscoveryOutcome(proxy: V2Proxy, outcome: V2DiscoveryOutcome, system: System): void {
  proxy.discovery = null
  switch (outcome.kind) {
    case 'cluster':
      startFromUrlsMap(proxy, outcome.text, system)
      return
    case 'full':
      logLine(system, 'C', 'etcdmain', 'discovery: cluster is full')
      system.exit(1)
      return
    case 'panic':
      printFatalError(system, outcome.line)
      system.exit(2)
      return
    case 'failed':
      logLine(system, 'C', 'etcdmain', outcome.error)
      system.exit(1)
  }
}

function serveProxy(proxy: V2Proxy, proxied: ProxiedRequest, system: System): void {
  const { exchange, request } = proxied
  const { method, path } = request
  if (!proxy.isListening) {
    proxy.held.push(proxied)
    return
  }
  if (proxy.config.proxy === 'readonly' && method !== 'GET') {
    system.sendResponse(exchange, { status: 501, headers: [] }, '')
  } else if (method === 'OPTIONS') {
    system.sendResponse(exchange, { status: 200, headers: CORS_HEADERS }, '')
  } else if (path.replace(/\?.*/, '') === '/v2/config/local/proxy') {
    serveConfig(proxy, proxied, system)
  } else forwardProxyRequest(proxy, proxied, system)
}

/** Source: etcd v3.4.23, proxy/httpproxy/proxy.go, configHandler. */
function serveConfig(proxy: V2Proxy, { exchange, request }: ProxiedRequest, system: System): void {
  const type = ['Content-Type', 'text/plain; charset=utf-8'] as const
  if (request.method !== 'GET') {
    const headers = [...CORS_HEADERS, ['Allow', 'GET'] as const, type]
    const sniff = ['X-Content-Type-Options', 'nosniff'] as const
    system.sendResponse(
      exchange,
      { status: 405, headers: [...headers, sniff] },
      'Method Not Allowed\n',
    )
    return
  }
  const endpoints = availableEndpoints(proxy).map(({ url }) => url)
  const headers = [...CORS_HEADERS, type]
  system.sendResponse(exchange, { status: 200, headers }, `${JSON.stringify({ endpoints })}\n`)
}

/** Returns a deep copy that shares only immutable values. */
export function cloneProxy(proxy: V2Proxy): V2Proxy {
  const forwards = new Map<number, ForwardedRequest>()
  for (const [upstream, attempt] of proxy.forwards) forwards.set(upstream, { ...attempt })
  return {
    ...proxy,
    discovery: proxy.discovery === null ? null : cloneV2Discovery(proxy.discovery),
    fetch: proxy.fetch === null ? null : { ...proxy.fetch },
    failed: new Map(proxy.failed),
    held: [...proxy.held],
    forwards,
  }
}

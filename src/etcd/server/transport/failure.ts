import { goDialFailure } from '../../../sim/network/go-errors.ts'
import type { ConnectionFailure, ExchangeId } from '../../../sim/network/http.ts'
import { targetOf } from '../../../sim/network/request-url.ts'
import type { RemoteLink, TransportView } from './state.ts'

/**
 * What Go's HTTP client says about a request that failed: `Get "URL": dial tcp A: ...`.
 *
 * @param method In capitals.
 */
export function requestFailure(method: string, url: string, failure: ConnectionFailure): string {
  const verb = method.charAt(0) + method.slice(1).toLowerCase()
  return `${verb} "${url}": ${connectionFailure(url, failure)}`
}

/** The part after the URL. Source: Go 1.19, net, OpError; measured, fixtures/etcd-v2. */
export function connectionFailure(url: string, failure: ConnectionFailure): string {
  const endpoint = targetOf(url)?.endpoint ?? { host: '', port: 0 }
  if (failure === 'reset') return 'EOF'
  return goDialFailure(endpoint, failure) ?? 'context deadline exceeded'
}

/**
 * Go's word for why a request to another member failed, without the URL before it.
 *
 * Source: Go 1.19, net, OpError; measured, fixtures/etcd-v2.
 */
export function callFailure(
  link: RemoteLink,
  exchange: ExchangeId,
  failure: ConnectionFailure,
  view: TransportView,
): string {
  const isTimeout = failure === 'header-timeout' || failure === 'total-timeout'
  if (isTimeout) return readTimeout(link, exchange, view)
  return connectionFailure(link.urls[link.picked] ?? '', failure)
}

/** A stream of which nothing was heard for too long. */
export function readTimeout(link: RemoteLink, exchange: ExchangeId, view: TransportView): string {
  const local = `${hostOf(view.peerUrls[0])}:${localPort(exchange)}`
  return `read tcp ${local}->${authorityOf(link.urls[link.picked])}: i/o timeout`
}

/** A stream whose reader is gone. */
export function writeReset(link: RemoteLink, exchange: ExchangeId, view: TransportView): string {
  const remote = `${hostOf(link.urls[link.picked])}:${localPort(exchange)}`
  const ends = `${authorityOf(view.peerUrls[0])}->${remote}`
  return `write tcp ${ends}: write: connection reset by peer`
}

const FIRST_PORT = 32_768
const PORT_COUNT = 28_232

/** The network knows no client's ports: one of Linux's ephemeral ports stands for each exchange. */
function localPort(exchange: ExchangeId): number {
  return FIRST_PORT + (exchange % PORT_COUNT)
}

function hostOf(url = ''): string {
  return targetOf(url)?.endpoint.host ?? ''
}

function authorityOf(url = ''): string {
  const { host = '', port = 0 } = targetOf(url)?.endpoint ?? {}
  return `${host}:${port}`
}

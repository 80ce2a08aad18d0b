import { hostOf } from '../../../base/address.ts'
import { localPort } from '../../../base/source-port.ts'
import { formatGoDialError } from '../../../sim/network/go-errors.ts'
import type { ConnectionFailure, ExchangeId } from '../../../sim/network/http.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import { findHttpProxy, type PeerDialer } from '../options/peer-dialer.ts'
import type { RemoteLink, TransportView } from './state.ts'

/**
 * Formats a failed request like Go's HTTP client: `Get "URL": dial tcp A: ...`.
 *
 * @param method - HTTP method, in uppercase.
 */
export function formatRequestFailure(
  method: string,
  url: string,
  failure: ConnectionFailure,
  dialer: PeerDialer,
): string {
  const verb = method.charAt(0) + method.slice(1).toLowerCase()
  return `${verb} "${url}": ${formatConnectionFailure(url, failure, dialer)}`
}

/**
 * Formats the cause of a failed request, which follows the URL in Go's error.
 *
 * Source: Go 1.19, net, OpError; measured, fixtures/etcd-v2.
 */
export function formatConnectionFailure(
  url: string,
  failure: ConnectionFailure,
  dialer?: PeerDialer,
): string {
  const endpoint = parseRequestTarget(url)?.endpoint ?? { host: '', port: 0 }
  if (failure === 'reset') return 'EOF'
  const proxy = dialer && findHttpProxy(dialer, endpoint)
  const error = formatGoDialError(proxy ?? endpoint, failure)
  if (error === undefined) return 'context deadline exceeded'
  return proxy === undefined ? error : `proxyconnect tcp: ${error}`
}

/**
 * Formats Go's error for a failed request to a peer, without the URL prefix.
 *
 * Source: Go 1.19, net, OpError; measured, fixtures/etcd-v2.
 */
export function formatPeerFailure(
  link: RemoteLink,
  exchange: ExchangeId,
  failure: ConnectionFailure,
  view: TransportView,
): string {
  const isTimeout = failure === 'header-timeout' || failure === 'total-timeout'
  if (isTimeout) return formatReadTimeout(link, exchange, view)
  return formatConnectionFailure(link.urls[link.picked] ?? '', failure, view.dialer)
}

/** Formats Go's error for a read that timed out. The default `cause` is that of a read deadline. */
export function formatReadTimeout(
  link: RemoteLink,
  exchange: ExchangeId,
  view: TransportView,
  cause = 'i/o timeout',
): string {
  const local = `${hostOf(view.peerUrls[0] ?? '')}:${localPort(exchange)}`
  return `read tcp ${local}->${authorityOf(link.urls[link.picked])}: ${cause}`
}

/** Formats Go's error for a failed write to a stream. */
export function formatWriteFailure(
  link: RemoteLink,
  exchange: ExchangeId,
  view: TransportView,
  cause: 'i/o timeout' | 'write: connection reset by peer',
): string {
  const remote = `${hostOf(link.urls[link.picked] ?? '')}:${localPort(exchange)}`
  const ends = `${authorityOf(view.peerUrls[0])}->${remote}`
  return `write tcp ${ends}: ${cause}`
}

function authorityOf(url = ''): string {
  const { host = '', port = 0 } = parseRequestTarget(url)?.endpoint ?? {}
  return `${host}:${port}`
}

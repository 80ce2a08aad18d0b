import type { ConnectionFailure, Endpoint, LookupFailure } from './http.ts'

/** The error that the TLS side of a connection reports when the other side sends plain text. */
export const NOT_A_HANDSHAKE = 'tls: first record does not look like a TLS handshake'

/**
 * Returns Go's error message for a failed dial or handshake; undefined for a later failure.
 *
 * Source: Go 1.19, net, OpError; measured, fixtures/etcd-0.4 and etcd-v2.
 */
export function formatGoDialError(
  { host, port, tls }: Endpoint,
  failure: ConnectionFailure,
): string | undefined {
  const dial = `dial tcp ${host === 'localhost' ? '127.0.0.1' : host}:${port}:`
  switch (failure) {
    case 'refused':
      return `${dial} connect: connection refused`
    case 'dial-timeout':
      return `${dial} i/o timeout`
    case 'no-route':
      return `${dial} connect: no route to host`
    case 'unknown-host':
    case 'lookup-timeout':
      return `dial tcp: ${formatGoLookupError(host, failure)}`
    case 'scheme-mismatch':
      return tls === 'off' ? 'EOF' : NOT_A_HANDSHAKE
    case 'certificate-required':
      return 'remote error: tls: certificate required'
    default:
      return undefined
  }
}

/**
 * Returns Go's error message for a failed lookup, in the form that names no DNS server.
 *
 * Source: Go 1.19, net, DNSError; measured with etcd 3.4.23.
 */
export const formatGoLookupError = (name: string, failure: LookupFailure): string =>
  `lookup ${name}: ${failure === 'unknown-host' ? 'no such host' : 'i/o timeout'}`

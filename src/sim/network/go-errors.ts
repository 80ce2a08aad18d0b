import type { ConnectionFailure, Endpoint } from './http.ts'

/**
 * Returns Go's error message for a failed dial; undefined if the failure occurred after dialing.
 *
 * Source: Go 1.19, net, OpError; measured, fixtures/etcd-0.4 and etcd-v2.
 */
export function formatGoDialError(
  { host, port }: Endpoint,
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
      return `dial tcp: lookup ${host}: no such host`
    default:
      return undefined
  }
}

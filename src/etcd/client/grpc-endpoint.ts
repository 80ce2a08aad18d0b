import type { Endpoint } from '../../sim/network/http.ts'

/**
 * The TLS mode that a gRPC client's flags select: no TLS, TLS without a client certificate, or TLS
 * with one.
 */
export type TlsFlags = 'none' | 'anonymous' | 'certificate'

/**
 * Derives the TLS mode from a client's flags.
 *
 * @param get - Returns the value of a flag, named as in etcdctl, or '' if it is not set.
 */
export function readTlsFlags(get: (flag: string) => string): TlsFlags {
  if (get('cert') !== '' && get('key') !== '') return 'certificate'
  const hasFile = ['cacert', 'cert', 'key'].some((flag) => get(flag) !== '')
  return hasFile || get('insecure-transport') === 'false' ? 'anonymous' : 'none'
}

/**
 * Parses `host:port` or a URL. Without a scheme, TLS is used if there are TLS flags.
 *
 * Source: etcd v3.5.16, client/v3/internal/endpoint, translateEndpoint.
 */
export function parseGrpcEndpoint(text: string, flags: TlsFlags): Endpoint {
  const [, scheme, host = '', digits] = /^(?:(https?):\/\/)?([^:/]+)(?::(\d+))?/.exec(text) ?? []
  // An out-of-range port is clamped to 1 or 65535, where nothing listens.
  const port = Math.min(Math.max(Number(digits ?? 2379), 1), 65_535)
  if (scheme === undefined ? flags === 'none' : scheme === 'http') return { host, port, tls: 'off' }
  return { host, port, tls: flags === 'certificate' ? flags : 'anonymous' }
}

import { isLoopbackAddress } from '../../../base/address.ts'
import type { Micros } from '../../../base/time.ts'
import type { Endpoint } from '../../../sim/network/http.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'

/** The settings of a member's HTTP client for its peers. */
export interface PeerDialer {
  /** Time to establish a connection. Source: etcd v3.4.23, etcdserver/config.go, peerDialTimeout. */
  readonly timeoutUs: Micros
  readonly hasCertificate: boolean
  /** `HTTP_PROXY`, `HTTPS_PROXY` and the entries of `NO_PROXY`. Empty if not set. */
  readonly httpProxy: string
  readonly httpsProxy: string
  readonly noProxy: readonly string[]
}

/** Source: golang.org/x/net/http/httpproxy, FromEnvironment. */
export function createPeerDialer(
  { timeoutUs, hasCertificate }: Pick<PeerDialer, 'timeoutUs' | 'hasCertificate'>,
  env: ReadonlyMap<string, string>,
): PeerDialer {
  const get = (name: string): string => env.get(name) || env.get(name.toLowerCase()) || ''
  const noProxy = get('NO_PROXY').toLowerCase().split(',')
  return {
    timeoutUs,
    hasCertificate,
    httpProxy: get('HTTP_PROXY'),
    httpsProxy: get('HTTPS_PROXY'),
    noProxy: noProxy.map((entry) => entry.trim()).filter((entry) => entry !== ''),
  }
}

/**
 * Returns the endpoint that is dialled to reach a peer: the HTTP proxy if one applies, and
 * otherwise the peer itself.
 */
export function routeToPeer(dialer: PeerDialer, peer: Endpoint): Endpoint {
  const isAnonymous = peer.tls === 'certificate' && !dialer.hasCertificate
  return findHttpProxy(dialer, peer) ?? (isAnonymous ? { ...peer, tls: 'anonymous' } : peer)
}

/**
 * Returns the proxy for a peer, if the environment selects one. No simulated program is an HTTP
 * proxy, so a request through it fails.
 *
 * Source: golang.org/x/net/http/httpproxy, proxyForURL and useProxy.
 */
export function findHttpProxy(dialer: PeerDialer, peer: Endpoint): Endpoint | undefined {
  const proxy = peer.tls === 'off' ? dialer.httpProxy : dialer.httpsProxy
  if (proxy === '' || isLoopbackAddress(peer.host)) return undefined
  if (dialer.noProxy.some((entry) => matchesNoProxy(entry, peer))) return undefined
  return (parseRequestTarget(proxy) ?? parseRequestTarget(`http://${proxy}`))?.endpoint
}

/**
 * Returns true if a `NO_PROXY` entry matches an endpoint. An entry is `*`, a CIDR block, or an
 * address or domain with an optional port.
 */
function matchesNoProxy(entry: string, { host, port }: Endpoint): boolean {
  const [, network, bits] = /^([\d.]+)\/(\d+)$/.exec(entry) ?? []
  if (network !== undefined) {
    const prefixOf = (ip: string) => Math.floor(ipv4ToNumber(ip) / 2 ** (32 - Number(bits)))
    return prefixOf(network) === prefixOf(host)
  }
  const [domain = '', entryPort = String(port)] = entry.replace(/^\*\./, '.').split(':')
  const name = host.toLowerCase()
  const isMatch = name === domain || name.endsWith(domain.startsWith('.') ? domain : `.${domain}`)
  return entry === '*' || (isMatch && entryPort === String(port))
}

/** Converts an IPv4 address to a 32-bit number. Returns NaN for a host name. */
const ipv4ToNumber = (ip: string): number =>
  ip.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0)

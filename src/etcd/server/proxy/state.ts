import type { ExchangeId, HttpRequest, ResponseHead } from '../../../sim/network/http.ts'
import type { V2DiscoveryClient } from '../../discovery/v2/client.ts'
import type { Config } from '../options/config.ts'
import type { MembersFetch } from '../transport/members-fetch.ts'

/** The state of an etcd 3.4 process that runs as a v2 proxy. */
export interface V2Proxy {
  readonly config: Config
  /** The discovery client, or null if discovery is finished or not used. */
  discovery: V2DiscoveryClient | null
  /** The peer URLs to fetch the member list from, in order. */
  peerUrls: readonly string[]
  /** The member list fetch in progress, or null. */
  fetch: MembersFetch | null
  /** The members' client URLs, in the order in which they are tried. */
  endpoints: readonly ProxyEndpoint[]
  /**
   * URLs of failed endpoints by endpoint number, until they are retested. May include endpoints
   * from earlier refreshes.
   */
  failed: Map<number, string>
  /** Counter for numbering endpoints. */
  nextEndpoint: number
  /** Whether the first non-empty endpoint list has been logged. */
  hasLoggedEndpoints: boolean
  isListening: boolean
  /** Requests that arrived before the proxy started serving. */
  held: ProxiedRequest[]
  /** Forwarded requests, keyed by the proxy's exchange with the member. */
  forwards: Map<ExchangeId, ForwardedRequest>
}

/** A member's client URL. */
export interface ProxyEndpoint {
  readonly number: number
  readonly url: string
}

/** A request that a client sent to the proxy. */
export interface ProxiedRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
  /** The client's IP address. */
  readonly client: string
}

/** A request that is being forwarded to a member. */
export interface ForwardedRequest extends ProxiedRequest {
  /** The endpoints to try. `position` is the index of the current one. */
  readonly endpoints: readonly ProxyEndpoint[]
  readonly position: number
  head: ResponseHead | null
  body: string
}

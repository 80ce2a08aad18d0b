import type { ExchangeId, Head, HttpRequest } from '../../../sim/network/http.ts'
import type { SizedClient } from '../../discovery/v2-request.ts'
import type { Config } from '../options/config.ts'
import type { MembersFetch } from '../transport/members-fetch.ts'

/** State of a proxy. */
export interface Proxy34 {
  readonly config: Config
  /** Asks the discovery service for peers; null when it need not or is done. */
  discovery: SizedClient | null
  /** Whom it asks for members, in order. */
  peerUrls: readonly string[]
  /** A look at the members; null between two. */
  fetch: MembersFetch | null
  /** Client URLs in the order in which they are tried; those that failed lately left out. */
  endpoints: readonly ProxyEndpoint[]
  /** Endpoints that failed, by their numbers, until they are tried again; also former ones. */
  failed: Map<number, string>
  /** Number of the next endpoint. */
  nextEndpoint: number
  /** The first list that was not empty has been told. */
  hasToldEndpoints: boolean
  isListening: boolean
  /** Requests that came before it listened. */
  held: ProxiedRequest[]
  /** Forwarded requests by the own exchange. */
  forwards: Map<ExchangeId, Forward>
}

/** A member as a proxy sees it. */
export interface ProxyEndpoint {
  readonly number: number
  readonly url: string
}

/** A client's request. */
export interface ProxiedRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
  /** Its address. */
  readonly client: string
}

/** A request on its way to a member. */
export interface Forward extends ProxiedRequest {
  /** All that may be tried, and which one is being tried. */
  readonly endpoints: readonly ProxyEndpoint[]
  readonly position: number
  head: Head | null
  body: string
}

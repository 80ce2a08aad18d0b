// The ports, tokens and responses that the services of 2014 and 2019 have in common.

import { formatHttpDate } from '../../../base/date.ts'
import { formatRedirectBody } from '../../../base/go/html.ts'
import type { StartOptions } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, Headers } from '../../../sim/network/http.ts'

/** A response that the discovery service generates itself instead of relaying it. */
export interface ServiceResponse {
  readonly status: number
  readonly headers: Headers
  /** A byte string: one character per byte. */
  readonly body: string
}

/** The public HTTP and HTTPS ports, and the application's own port. */
const PORTS = [80, 443, 8087]
/**
 * The environment variable that overrides the base of the issued discovery URLs.
 *
 * Source: discovery.etcd.io of 2019, README, "Configuration".
 */
export const PUBLIC_URL_VARIABLE = 'DISC_HOST'
const PUBLIC_URL = 'https://discovery.etcd.io'

/** Listens on the service's ports and returns the base of the discovery URLs that it issues. */
export function startDiscoveryService(system: System, { env }: StartOptions): string {
  for (const port of PORTS) system.listen(port)
  return env.get(PUBLIC_URL_VARIABLE) ?? PUBLIC_URL
}

const DOCUMENTATION_URL = 'https://coreos.com/docs/cluster-management/setup/etcd-cluster-discovery/'
const TEXT_HEADERS: Headers = [['Content-Type', 'text/plain; charset=utf-8']]

/** Sends a response, prepending the Date and Content-Length headers. */
export function sendServiceResponse(
  client: ExchangeId,
  response: ServiceResponse,
  system: System,
): void {
  const { status, headers, body } = response
  const allHeaders: Headers = [
    ['Date', formatHttpDate(system.wallClock())],
    ['Content-Length', String(body.length)],
    ...headers,
  ]
  system.sendResponse(client, { status, headers: allHeaders }, body)
}

export function plainTextResponse(status: number, body: string): ServiceResponse {
  return { status, headers: TEXT_HEADERS, body }
}

export function documentationRedirect(): ServiceResponse {
  return {
    status: 301,
    headers: [
      ['Location', DOCUMENTATION_URL],
      ['Content-Type', 'text/html; charset=utf-8'],
    ],
    body: formatRedirectBody(DOCUMENTATION_URL, 'Moved Permanently'),
  }
}

/** Generates a random token of 32 lowercase hex digits. */
export function generateDiscoveryToken(system: System): string {
  let token = ''
  for (let group = 0; group < 8; group += 1) {
    token += system.randomInt('token', 0, 0xffff).toString(16).padStart(4, '0')
  }
  return token
}

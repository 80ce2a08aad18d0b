// The HTTP layer of the control API (`/_sim/`), whose routes are defined in ../control.ts.
//
// This file routes requests and rejects those from other hosts or from cross-origin web pages.
// body.ts and response.ts read requests and write responses. advance.ts and trace.ts implement the
// routes of the same names. etcd has no counterpart to this API.

import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http'
import { hostOf, isIpAddress, isLoopbackAddress, withoutBrackets } from '../../../base/address.ts'
import type { Issue } from '../../../base/errors.ts'
import { isBodyTooLarge, MAX_BODY_BYTES, readBody } from './body.ts'
import {
  type ControlResponse,
  errorResponse,
  exceptionToResponse,
  sendControlResponse,
} from './response.ts'

/** A request that has passed routing and the origin checks. */
export interface ControlRequest {
  /** The origin that the client used, such as http://127.0.0.1:8080. */
  readonly origin: string
  readonly query: URLSearchParams
  /** Empty for GET. */
  readonly body: string
  /** Returns true once the client has disconnected. */
  readonly isDisconnected: () => boolean
}

export interface Route {
  readonly method: 'GET' | 'POST'
  readonly path: string
  readonly handle: (request: ControlRequest) => ControlResponse | Promise<ControlResponse>
}

export interface ServerOptions {
  /** Timeout for receiving a whole request, including its body. Default: 30 s. */
  readonly requestMs?: number
  /**
   * Accepts connections from other computers, which may address the server by any IP address or by
   * one of these names. Default: loopback only.
   */
  readonly remoteNames?: readonly string[]
}

/**
 * Creates a server that rejects cross-origin browser requests. The caller starts it listening.
 */
export function createLocalServer(
  routes: readonly Route[],
  { requestMs = 30_000, remoteNames }: ServerOptions,
): Server {
  const options = {
    headersTimeout: requestMs,
    requestTimeout: requestMs,
    connectionsCheckingInterval: Math.ceil(requestMs / 10),
  }
  const serve = (
    request: IncomingMessage,
    response: ServerResponse,
    sendContinue: () => void,
  ): void => {
    routeRequest(routes, { request, response, sendContinue }, remoteNames)
      .catch(exceptionToResponse)
      .then((result) => sendControlResponse(response, result))
      // The client disconnected or a streamed body failed, so truncate the response.
      .catch(() => response.destroy())
  }
  const server = createServer(options, (request, response) => {
    serve(request, response, () => undefined)
  })
  server.on('checkContinue', (request, response: ServerResponse) => {
    // A rejected client does not send its body, so the start of the next request would be
    // ambiguous.
    response.shouldKeepAlive = false
    serve(request, response, () => response.writeContinue())
  })
  server.on('connection', (socket) => {
    if (remoteNames === undefined && !isLoopback(socket.remoteAddress)) socket.destroy()
  })
  return server
}

interface Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** Sends 100 Continue if the client is waiting for it. */
  readonly sendContinue: () => void
}

async function routeRequest(
  routes: readonly Route[],
  { request, response, sendContinue }: Exchange,
  remoteNames: ServerOptions['remoteNames'],
): Promise<ControlResponse> {
  const { headers, url = '/', method = 'GET' } = request
  const originIssue = validateOrigin(headers, remoteNames)
  if (originIssue !== undefined) return errorResponse(403, [originIssue])
  const [path = '/', ...query] = url.split('?')
  const origin = `http://${headers.host ?? 'localhost'}`
  const route = routes.find((candidate) => candidate.path === path || candidate.path === `${path}/`)
  if (route === undefined) return unknownPath(path, routes)
  if (route.method !== (method === 'HEAD' ? 'GET' : method)) {
    return wrongMethod(method, route, origin)
  }
  if (isBodyTooLarge(request)) return tooLarge()
  sendContinue()
  const body = await readBody(request)
  if (body === undefined) return tooLarge()
  const isDisconnected = (): boolean => response.destroyed
  const parameters = new URLSearchParams(query.join('?'))
  return route.handle({ origin, query: parameters, body, isDisconnected })
}

function unknownPath(path: string, routes: readonly Route[]): ControlResponse {
  const paths = routes.map((route) => `${route.method} ${route.path}`).join(', ')
  const message = `Unknown path "${path.slice(0, 60)}".`
  return errorResponse(404, [
    { severity: 'error', code: 'CONTROL_UNKNOWN_PATH', message, hint: `Use one of ${paths}.` },
  ])
}

function wrongMethod(
  method: string,
  { method: allowed, path }: Route,
  origin: string,
): ControlResponse {
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_METHOD_NOT_ALLOWED',
    message: `${path} does not support ${method}.`,
    hint: `Use ${allowed}, such as \`curl -X ${allowed} ${origin}${path}\`.`,
  }
  const allow = allowed === 'GET' ? 'GET, HEAD' : allowed
  return { ...errorResponse(405, [issue]), headers: { allow } }
}

function tooLarge(): ControlResponse {
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_BODY_TOO_LARGE',
    message: `The body is larger than ${MAX_BODY_BYTES / 1_048_576} MiB.`,
    hint: 'Send fewer steps per request.',
  }
  return errorResponse(413, [issue])
}

/**
 * Returns true if a Host header names this server. DNS rebinding needs a name that the attacker
 * controls, so any IP address is safe.
 */
function isOwnHost(host: string, remoteNames: ServerOptions['remoteNames']): boolean {
  if (isLoopbackAddress(host)) return true
  const name = withoutBrackets(hostOf(host)).toLowerCase()
  const isName = (candidate: string): boolean => candidate.toLowerCase() === name
  return remoteNames !== undefined && (isIpAddress(name) || remoteNames.some(isName))
}

/** A dual-stack socket reports an IPv4 client with the prefix `::ffff:`. */
function isLoopback(address: string | undefined): boolean {
  return address !== undefined && isLoopbackAddress(address.replace(/^::ffff:/i, ''))
}

/**
 * Returns an error for a cross-origin browser request. Any web page can post a form to 127.0.0.1
 * (CSRF), and with DNS rebinding it could read the response too. Browsers send Origin or
 * Sec-Fetch-Site; curl sends neither.
 */
function validateOrigin(
  headers: IncomingHttpHeaders,
  remoteNames: ServerOptions['remoteNames'],
): Issue | undefined {
  const { host, origin } = headers
  if (host !== undefined && !isOwnHost(host, remoteNames)) {
    return {
      severity: 'error',
      code: 'CONTROL_INVALID_HOST',
      message: `Host "${host.slice(0, 60)}" is not an address of this server.`,
      hint: 'Use the control URL that `etcdsim serve` printed.',
    }
  }
  const site = headers['sec-fetch-site'] ?? 'none'
  const isSameOrigin =
    origin === undefined || origin.toLowerCase() === `http://${host}`.toLowerCase()
  if (isSameOrigin && (site === 'none' || site === 'same-origin')) return undefined
  return {
    severity: 'error',
    code: 'CONTROL_CROSS_ORIGIN',
    message: 'Cross-origin requests to the control API are not allowed.',
    hint: 'Use curl, or type the address into the browser.',
  }
}

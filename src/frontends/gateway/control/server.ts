import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { Issue } from '../../../base/errors.ts'
import { isTooLarge, MAX_BODY, readBody } from './body.ts'
import { type Answer, answerOfThrown, refusal, send } from './response.ts'

/** A request that may be answered. */
export interface Asked {
  /** Where the caller has reached the server, such as http://127.0.0.1:8080. */
  readonly origin: string
  readonly query: URLSearchParams
  /** Empty for GET. */
  readonly body: string
  /** True as soon as nobody waits for the answer any more. */
  readonly isGone: () => boolean
}

/** Something that can be asked for. */
export interface Route {
  readonly method: 'GET' | 'POST'
  readonly path: string
  readonly answer: (asked: Asked) => Answer | Promise<Answer>
}

/** How long a caller may take. */
export interface ServerLimits {
  /** Milliseconds until a request has arrived with its whole body. */
  readonly requestMs: number
}

/**
 * A server that answers people and programs on this very machine, and no page of a browser that comes
 * from elsewhere. It does not listen yet.
 */
export function localServer(routes: readonly Route[], { requestMs }: ServerLimits): Server {
  const options = {
    headersTimeout: requestMs,
    requestTimeout: requestMs,
    connectionsCheckingInterval: Math.ceil(requestMs / 10),
  }
  const serve = (request: IncomingMessage, response: ServerResponse, go: () => void): void => {
    answerTo(routes, { request, response, go })
      .catch(answerOfThrown)
      .then((answer) => send(response, answer))
      // The caller has gone, or the rest of a long answer cannot be made: it ends short of its end.
      .catch(() => response.destroy())
  }
  const server = createServer(options, (request, response) => {
    serve(request, response, () => undefined)
  })
  server.on('checkContinue', (request, response: ServerResponse) => {
    // Who is refused does not send the body, and the next request could not be told from it.
    response.shouldKeepAlive = false
    serve(request, response, () => response.writeContinue())
  })
  server.on('connection', (socket) => {
    if (!isLoopback(socket.remoteAddress)) socket.destroy()
  })
  return server
}

interface Call {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** Asks for the body, where the caller waits for that. */
  readonly go: () => void
}

async function answerTo(
  routes: readonly Route[],
  { request, response, go }: Call,
): Promise<Answer> {
  const { headers, url = '/', method = 'GET' } = request
  const foreign = refusalOf(headers)
  if (foreign !== undefined) return refusal(403, [foreign])
  const [path = '/', ...query] = url.split('?')
  const origin = `http://${headers.host ?? 'localhost'}`
  const route = routes.find((known) => known.path === path || known.path === `${path}/`)
  if (route === undefined) return unknownPath(path, routes)
  if (route.method !== (method === 'HEAD' ? 'GET' : method)) {
    return wrongMethod(method, route, origin)
  }
  if (isTooLarge(request)) return tooLarge()
  go()
  const body = await readBody(request)
  if (body === undefined) return tooLarge()
  const isGone = (): boolean => response.destroyed
  const parameters = new URLSearchParams(query.join('?'))
  return route.answer({ origin, query: parameters, body, isGone })
}

function unknownPath(path: string, routes: readonly Route[]): Answer {
  const known = routes.map((route) => `${route.method} ${route.path}`).join(', ')
  const message = `There is nothing at "${path.slice(0, 60)}".`
  return refusal(404, [
    { severity: 'error', code: 'CONTROL_UNKNOWN_PATH', message, hint: `Use one of ${known}.` },
  ])
}

function wrongMethod(method: string, { method: right, path }: Route, origin: string): Answer {
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_WRONG_METHOD',
    message: `${path} does not take ${method}.`,
    hint: `Use ${right}, such as \`curl -X ${right} ${origin}${path}\`.`,
  }
  const allow = right === 'GET' ? 'GET, HEAD' : right
  return { ...refusal(405, [issue]), headers: { allow } }
}

function tooLarge(): Answer {
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_BODY_TOO_LARGE',
    message: `The body has more than ${MAX_BODY / 1_048_576} MiB.`,
    hint: 'Send fewer steps at once.',
  }
  return refusal(413, [issue])
}

/** A name under which only this machine itself is reached, perhaps with a port. */
const LOOPBACK_HOST = /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i
const LOOPBACK_ADDRESS = /^(?:::1|(?:::ffff:)?127(?:\.\d{1,3}){3})$/i

/** Whether somebody at this address sits on this very machine. */
function isLoopback(address: string | undefined): boolean {
  return address !== undefined && LOOPBACK_ADDRESS.test(address)
}

/**
 * Why a request may not be answered: it was sent by a page that a browser has from elsewhere.
 *
 * Such a page can send forms to 127.0.0.1, and with a name of its own that leads to 127.0.0.1 it could
 * even read the answers. A browser always says where a page comes from; curl says nothing of it.
 */
function refusalOf(headers: IncomingHttpHeaders): Issue | undefined {
  const { host, origin } = headers
  if (host !== undefined && !LOOPBACK_HOST.test(host)) {
    return {
      severity: 'error',
      code: 'CONTROL_FOREIGN_HOST',
      message: `"${host.slice(0, 60)}" is no name of this machine for itself.`,
      hint: 'Ask by address, such as http://127.0.0.1 with the port that was printed.',
    }
  }
  const site = headers['sec-fetch-site'] ?? 'none'
  const isOwn = origin === undefined || origin.toLowerCase() === `http://${host}`.toLowerCase()
  if (isOwn && (site === 'none' || site === 'same-origin')) return undefined
  return {
    severity: 'error',
    code: 'CONTROL_FOREIGN_PAGE',
    message: 'A page from elsewhere may not steer the simulated world.',
    hint: 'Use curl, or type the address into the browser.',
  }
}

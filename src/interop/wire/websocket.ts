// The JSON gateway over WebSocket. The client's messages form the body of one POST request, and each
// line of the response is a text message. The status and headers of the response are not sent.
//
// Upstream: etcd v3.4.23, embed/serve.go, createMux; tmc/grpc-websocket-proxy, wsproxy.

import { type IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { type WebSocket, WebSocketServer } from 'ws'
import { METHOD_BY_GATEWAY_PATH, METHODS } from '../../etcd/api/methods.ts'
import { Backpressure } from './backpressure.ts'
import { resetSocket } from './reset-socket.ts'
import type { Exchange, Upstream, UpstreamRequest } from './upstream.ts'

const GATEWAY_PREFIX = /^\/v3(?:beta)?(?=\/)/

/**
 * A request that asks for an upgrade only if it opens a WebSocket to the gateway. Node would detach
 * the socket for any Upgrade header, whereas etcd ignores all others, such as curl's `h2c`.
 */
export class GatewayRequest extends IncomingMessage {
  // Not initialized, because the constructor of the base class calls the setter.
  declare private hasUpgrade: boolean

  get upgrade(): boolean {
    if (!this.hasUpgrade || this.method === 'CONNECT') return this.hasUpgrade
    return GATEWAY_PREFIX.test(this.url ?? '') && /^websocket$/i.test(this.headers.upgrade ?? '')
  }

  set upgrade(value: boolean) {
    this.hasUpgrade = value
  }
}

/** Completes the WebSocket handshake, and forwards the connection's messages as one request. */
export function acceptWebSocket(
  upstream: Upstream,
  request: IncomingMessage,
  head: Buffer,
  onError: (error: Error) => void,
): void {
  const server = new WebSocketServer({
    noServer: true,
    handleProtocols: ([first]) => first?.startsWith('Bearer') === true && 'Bearer',
  })
  server.handleUpgrade(request, request.socket, head, (client) => {
    const path = request.url ?? ''
    const method = METHOD_BY_GATEWAY_PATH.get(path.replace(GATEWAY_PREFIX, '').replace(/\?.*/, ''))
    const isOpen = method !== undefined && METHODS[method][2] === 'stream'
    const headers = toAuthorization(request.headers)
    let exchange: Exchange | undefined
    const forward = (body: string): void => {
      try {
        if (exchange === undefined)
          exchange = submit(upstream, client, request.socket, {
            method: 'POST',
            path,
            headers,
            body,
            isOpen,
          })
        else if (isOpen) exchange.send(body)
      } catch (thrown) {
        client.terminate()
        onError(thrown as Error)
      }
    }
    client.on('message', (data: Buffer) => forward(`${data.toString('latin1')}\n`))
    client.on('error', () => client.terminate())
    client.on('close', () => exchange?.cancel())
    // The gateway rejects an unknown path without reading the body.
    if (method === undefined) forward('')
  })
}

function submit(
  upstream: Upstream,
  client: WebSocket,
  socket: Socket,
  request: UpstreamRequest['request'],
): Exchange {
  const backpressure = new Backpressure()
  const exchange = upstream.submit({
    isWatch: request.isOpen === true,
    request,
    onEvent(event) {
      if (event.kind === 'client.head') return 'head'
      if (event.kind === 'client.chunk') {
        for (const line of event.body.split('\n'))
          if (line !== '') client.send(Buffer.from(line, 'latin1'), { binary: false })
        queueMicrotask(() => backpressure.check(socket, exchange))
        return 'head'
      }
      // etcd closes the connection without a close frame, so the client reports code 1006.
      if (event.kind === 'client.responded') socket.end()
      else resetSocket(socket)
      return 'all'
    },
    reset: () => resetSocket(socket),
  })
  return exchange
}

/**
 * Returns the Authorization header for the cookie `token`, or else for the subprotocols `Bearer` and
 * a token. The client's own Authorization header is not forwarded.
 */
function toAuthorization(headers: IncomingHttpHeaders): UpstreamRequest['request']['headers'] {
  const token =
    /(?:^|; *)token=([^;]*)/.exec(headers.cookie ?? '')?.[1] ??
    /Bearer, *(.*)/.exec(headers['sec-websocket-protocol'] ?? '')?.[1]
  return token === undefined ? [] : [['Authorization', `Bearer ${token}`]]
}

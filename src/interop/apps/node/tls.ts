// TLS for applications, modelled as in scenarios (sim/network/tls.ts): nothing is encrypted, and
// every certificate counts as valid. A TLS socket is a simulated plain socket with the members of a
// `TLSSocket`, and the client's side of the handshake is a field of its TCP socket.

import { connect, type NetConnectOpts, type Server, Socket } from 'node:net'
import tls, { type ConnectionOptions, type SecureContextOptions } from 'node:tls'
import type { TcpSocket, TlsHello } from '../network/tcp.ts'
import type { AppProcess } from '../runtime/process.ts'
import { type InterceptedCall, shim } from './shim.ts'
import { backendOf } from './socket.ts'

const contextsWithCertificate = new WeakSet<object>()

const CIPHER = 'TLS_AES_128_GCM_SHA256'

export function shimTls(): void {
  shim(tls, 'connect', connectTls)
  // Certificates and keys are never parsed, so a test can give an application placeholders.
  shim(tls, 'createSecureContext', ({ real }, options?: SecureContextOptions) => {
    const context = real({ ca: [] }) as object
    if (hasCertificate(options)) contextsWithCertificate.add(context)
    return context
  })
  // Every TLS socket calls `_wrapHandle` when it is constructed, before it has a connection. The
  // package http2-wrapper constructs a TLS socket around a dummy stream at load time.
  shim(
    tls.TLSSocket.prototype,
    '_wrapHandle',
    ({ process, real }, wrapped?: { stream?: object }, ...rest: unknown[]) =>
      wrapped?.stream === undefined || wrapped.stream instanceof Socket
        ? forbidRealTls(process)
        : real(wrapped, ...rest),
  )
}

const forbidRealTls = (process: AppProcess): never =>
  process.forbid(
    'construct a TLSSocket, or use TLS over a stream other than its own TCP socket',
    'Use tls.connect() or tls.createServer().',
  )

const hasCertificate = ({ cert, pfx }: SecureContextOptions = {}): boolean => Boolean(cert ?? pfx)

function connectTls({ process }: InterceptedCall<unknown>, ...args: unknown[]): Socket {
  const [first, second] = args
  const address =
    typeof first === 'object'
      ? {}
      : Number.isNaN(Number(first))
        ? { path: first }
        : { port: first, host: typeof second === 'string' ? second : undefined }
  const options: ConnectionOptions = Object.assign(
    address,
    ...args.filter((arg) => typeof arg === 'object'),
  )
  const socket = (options.socket as Socket | undefined) ?? connect(options as NetConnectOpts)
  const backend = backendOf(socket) ?? forbidRealTls(process)
  const { secureContext, ALPNProtocols: offered, servername } = options
  const isIdentified = secureContext
    ? contextsWithCertificate.has(secureContext)
    : hasCertificate(options)
  const protocols = Array.isArray(offered) ? offered.map(String) : []
  const hello: TlsHello = {
    mode: isIdentified ? 'certificate' : 'anonymous',
    // Prefer HTTP/1.1: a member's port serves only gRPC over HTTP/2, and gRPC clients never offer
    // HTTP/1.1.
    protocol: protocols.includes('http/1.1') ? 'http/1.1' : protocols[0],
    servername,
  }
  backend.startTls(hello)
  addTlsMembers(socket, hello)
  const callback = args.at(-1)
  if (typeof callback === 'function') socket.once('secureConnect', () => callback.call(socket))
  const finish = (): void => void socket.emit('secureConnect')
  if (socket.connecting) socket.once('connect', finish)
  else backend.notify(finish)
  return socket
}

/** Gives a connection to a TLS server, or closes it if the client sends plain text. */
export function acceptTls(server: Server, socket: Socket, tcp: TcpSocket): void {
  const finish = (): void => {
    const hello = tcp.peer?.tls
    const needsCertificate =
      Reflect.get(server, 'requestCert') && Reflect.get(server, 'rejectUnauthorized')
    if (hello === undefined || (needsCertificate && hello.mode === 'anonymous')) socket.destroy()
    else server.emit('secureConnection', addTlsMembers(socket, hello))
  }
  // By default, Node ignores the errors of a connection whose handshake has not completed.
  socket.on('error', () => undefined)
  // A client such as grpc-js starts TLS only after it has connected.
  if (tcp.peer?.tls === undefined) socket.once('readable', () => process.nextTick(finish))
  else finish()
}

function addTlsMembers(socket: Socket, { protocol, servername }: TlsHello): Socket {
  const nothing = () => undefined
  return Object.assign(socket, {
    encrypted: true,
    authorized: true,
    authorizationError: null,
    alpnProtocol: protocol ?? false,
    servername: servername ?? false,
    getProtocol: () => 'TLSv1.3',
    getCipher: () => ({ name: CIPHER, standardName: CIPHER, version: 'TLSv1.3' }),
    getCertificate: () => ({}),
    getPeerCertificate: () => ({}),
    getPeerX509Certificate: nothing,
    getSession: nothing,
    isSessionReused: () => false,
    setServername: nothing,
    disableRenegotiation: nothing,
  })
}

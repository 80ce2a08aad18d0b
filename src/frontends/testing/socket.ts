import { STATUS_CODES } from 'node:http'
import { Duplex } from 'node:stream'
import { seconds } from '../../base/time.ts'
import type { AppInstance, HeaderList, RequestFailure, RequestHandle } from './app-context.ts'

/** The Linux defaults: `connect` gives up after 127 s, and reads never time out. */
export const SOCKET_TIMEOUTS = {
  connectTimeoutUs: seconds(127),
  readTimeoutUs: Number.POSITIVE_INFINITY,
}

/** The errno code and system call for each kind of failure. */
const ERRORS: Readonly<Record<RequestFailure, readonly [code: string, call: string]>> = {
  refused: ['ECONNREFUSED', 'connect'],
  'dial-timeout': ['ETIMEDOUT', 'connect'],
  'no-route': ['EHOSTUNREACH', 'connect'],
  'unknown-host': ['ENOTFOUND', 'getaddrinfo'],
  'header-timeout': ['ETIMEDOUT', 'read'],
  'total-timeout': ['ETIMEDOUT', 'read'],
  'read-timeout': ['ETIMEDOUT', 'read'],
  'scheme-mismatch': ['ECONNRESET', 'read'],
  'certificate-required': ['ECONNRESET', 'read'],
  reset: ['ECONNRESET', 'read'],
}

/** Creates the error that a Node socket emits for a failed connection. */
export function createSocketError(failure: RequestFailure, host: string, port: number): Error {
  const [code, syscall] = ERRORS[failure]
  const error = new Error(`${syscall} ${code} ${host}:${port}`)
  return Object.assign(error, { code, syscall, address: host, port })
}

/**
 * Creates a socket for `node:http`. It parses the request that the client writes and returns the
 * simulated response as HTTP/1.1 text, so libraries built on `node:http` (axios, got) work
 * unchanged.
 */
export function createSimulatedSocket(
  instance: AppInstance,
  { host = 'localhost', port = 80 }: { readonly host?: string; readonly port?: number | string },
): Duplex {
  let written: Buffer = Buffer.alloc(0)
  let sent: RequestHandle | undefined
  const sendIfComplete = (): void => {
    const request = sent === undefined ? parseRequest(written, `http://${host}:${port}`) : undefined
    if (request === undefined) return
    sent = instance.send(
      { ...request, ...SOCKET_TIMEOUTS },
      {
        head: (status, headers) => socket.push(formatResponseHead(status, headers)),
        data: (chunk) => socket.push(chunk),
        end: () => socket.push(null),
        fail: (failure) => socket.destroy(createSocketError(failure, host, Number(port))),
      },
    )
  }
  const socket = new Duplex({
    read: () => undefined,
    write(bytes: Buffer, _, done) {
      written = Buffer.concat([written, bytes])
      sendIfComplete()
      done()
    },
    destroy(error, done) {
      sent?.disconnect()
      done(error)
    },
  })
  const noop = () => socket
  const settings = {
    setTimeout: noop,
    setNoDelay: noop,
    setKeepAlive: noop,
    ref: noop,
    unref: noop,
  }
  return Object.assign(socket, settings)
}

/**
 * Formats the status line and headers. The response has no length: closing the connection ends the
 * body.
 */
function formatResponseHead(status: number, headers: HeaderList): string {
  const lines = omitHeaders(headers, /^(content-length|transfer-encoding|connection)$/i)
  const text = lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')
  return `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${text}Connection: close\r\n\r\n`
}

/** Returns undefined while the request is incomplete. */
function parseRequest(bytes: Buffer, origin: string) {
  const end = bytes.indexOf('\r\n\r\n')
  if (end < 0) return undefined
  const [first = '', ...lines] = bytes.toString('latin1', 0, end).split('\r\n')
  const [method = 'GET', path = '/'] = first.split(' ')
  const headers = lines.map((line): readonly [string, string] => {
    const colon = line.indexOf(':')
    return [line.slice(0, colon), line.slice(colon + 1).trim()]
  })
  const getHeader = (name: string) => headers.find(([key]) => key.toLowerCase() === name)?.[1]
  const rest = bytes.subarray(end + 4)
  const body = getHeader('transfer-encoding') === undefined ? rest : decodeChunked(rest)
  if (body === undefined || body.length < Number(getHeader('content-length') ?? 0)) return undefined
  const url = new URL(path, origin)
  const others = omitHeaders(headers, /^(host|transfer-encoding|connection)$/i)
  return { method, url, headers: [['Host', url.host] as const, ...others], body }
}

const omitHeaders = (headers: HeaderList, names: RegExp): HeaderList =>
  headers.filter(([name]) => !names.test(name))

/** Decodes a chunked body. Returns undefined until the last chunk has arrived. */
function decodeChunked(bytes: Buffer): Buffer | undefined {
  const chunks: Buffer[] = []
  for (let from = 0; ; ) {
    const line = bytes.indexOf('\r\n', from)
    if (line < 0) return undefined
    const size = Number.parseInt(bytes.toString('latin1', from, line), 16)
    const next = line + 2 + size + 2
    if (next > bytes.length) return undefined
    if (size === 0) return Buffer.concat(chunks)
    chunks.push(bytes.subarray(line + 2, next - 2))
    from = next
  }
}

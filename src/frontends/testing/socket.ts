import { STATUS_CODES } from 'node:http'
import { Duplex } from 'node:stream'
import { seconds } from '../../base/time.ts'
import type { Headers, Life, Sent, WebFailure } from './app-context.ts'

/** As Linux has them when nobody says otherwise. */
export const SOCKET_LIMITS = { connectUs: seconds(127), silenceUs: Number.POSITIVE_INFINITY }

/** What a socket says of a connection that failed. */
const ERRORS: Readonly<Record<WebFailure, readonly [code: string, call: string]>> = {
  refused: ['ECONNREFUSED', 'connect'],
  'dial-timeout': ['ETIMEDOUT', 'connect'],
  'no-route': ['EHOSTUNREACH', 'connect'],
  'unknown-host': ['ENOTFOUND', 'getaddrinfo'],
  'header-timeout': ['ETIMEDOUT', 'read'],
  'total-timeout': ['ETIMEDOUT', 'read'],
  silence: ['ETIMEDOUT', 'read'],
  reset: ['ECONNRESET', 'read'],
}

/** The error that a socket gives for a connection that failed. */
export function socketError(failure: WebFailure, host: string, port: number): Error {
  const [code, syscall] = ERRORS[failure]
  const error = new Error(`${syscall} ${code} ${host}:${port}`)
  return Object.assign(error, { code, syscall, address: host, port })
}

/**
 * A connection for `node:http`: reads a request from what the client writes, and writes the answer of the
 * simulation back as text. So everything above it (axios, got, ...) stays as it is.
 */
export function simulatedSocket(
  life: Life,
  { host = 'localhost', port = 80 }: { readonly host?: string; readonly port?: number | string },
): Duplex {
  let written: Buffer = Buffer.alloc(0)
  let sent: Sent | undefined
  const ask = (): void => {
    const request = sent === undefined ? readRequest(written, `http://${host}:${port}`) : undefined
    if (request === undefined) return
    sent = life.send(
      { ...request, ...SOCKET_LIMITS },
      {
        head: (status, headers) => socket.push(headText(status, headers)),
        data: (piece) => socket.push(piece),
        end: () => socket.push(null),
        fail: (failure) => socket.destroy(socketError(failure, host, Number(port))),
      },
    )
  }
  const socket = new Duplex({
    read: () => undefined,
    write(bytes: Buffer, _, done) {
      written = Buffer.concat([written, bytes])
      ask()
      done()
    },
    destroy(error, done) {
      sent?.hangUp()
      done(error)
    },
  })
  const same = () => socket
  const settings = {
    setTimeout: same,
    setNoDelay: same,
    setKeepAlive: same,
    ref: same,
    unref: same,
  }
  return Object.assign(socket, settings)
}

/** The answer ends with its connection: its length is not told beforehand. */
function headText(status: number, headers: Headers): string {
  const lines = without(headers, /^(content-length|transfer-encoding|connection)$/i)
  const text = lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')
  return `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${text}Connection: close\r\n\r\n`
}

/** Undefined while a part of it is still to come. */
function readRequest(bytes: Buffer, origin: string) {
  const end = bytes.indexOf('\r\n\r\n')
  if (end < 0) return undefined
  const [first = '', ...lines] = bytes.toString('latin1', 0, end).split('\r\n')
  const [method = 'GET', path = '/'] = first.split(' ')
  const headers = lines.map((line): readonly [string, string] => {
    const colon = line.indexOf(':')
    return [line.slice(0, colon), line.slice(colon + 1).trim()]
  })
  const lookUp = (name: string) => headers.find(([key]) => key.toLowerCase() === name)?.[1]
  const rest = bytes.subarray(end + 4)
  const body = lookUp('transfer-encoding') === undefined ? rest : unchunked(rest)
  if (body === undefined || body.length < Number(lookUp('content-length') ?? 0)) return undefined
  const url = new URL(path, origin)
  const others = without(headers, /^(host|transfer-encoding|connection)$/i)
  return { method, url, headers: [['Host', url.host] as const, ...others], body }
}

const without = (headers: Headers, names: RegExp): Headers =>
  headers.filter(([name]) => !names.test(name))

/** What was sent in pieces, each behind its length; undefined while the last piece is missing. */
function unchunked(bytes: Buffer): Buffer | undefined {
  const pieces: Buffer[] = []
  for (let from = 0; ; ) {
    const line = bytes.indexOf('\r\n', from)
    if (line < 0) return undefined
    const size = Number.parseInt(bytes.toString('latin1', from, line), 16)
    const next = line + 2 + size + 2
    if (next > bytes.length) return undefined
    if (size === 0) return Buffer.concat(pieces)
    pieces.push(bytes.subarray(line + 2, next - 2))
    from = next
  }
}

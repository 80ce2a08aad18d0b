import { connect } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { RealMember } from './real-member.ts'
import { type ServedWorld, serve } from './served-world.ts'

const IP = '127.77.7.11'
const HOST = `Host: ${IP}:2379\r\n`
const FORM = 'Content-Type: application/x-www-form-urlencoded\r\n'
const TEN_MIB = 10 * 1024 * 1024

const get = (path: string, headers = ''): string => `GET ${path} HTTP/1.1\r\n${HOST}${headers}\r\n`
const put = (path: string, body: string, headers = ''): string =>
  `PUT ${path} HTTP/1.1\r\n${HOST}${FORM}${headers}Content-Length: ${body.length}\r\n\r\n${body}`

/**
 * The raw bytes that each client sends, as chunks written one after another. All cases share one
 * member.
 */
const EXCHANGES: Readonly<Record<string, readonly string[]>> = {
  'a pipelined write and read': [put('/v2/keys/a', 'value=1') + get('/v2/keys/a')],
  'a request after Connection: close': [
    put('/v2/keys/a', 'value=2', 'Connection: close\r\n') + get('/v2/keys/a'),
  ],
  HEAD: [`HEAD /v2/keys/a HTTP/1.1\r\n${HOST}\r\n`],
  'no Host header': ['GET /v2/keys/a HTTP/1.1\r\n\r\n'],
  'two Host headers': [get('/v2/keys/a', HOST)],
  'a header without a colon': [get('/v2/keys/a', 'no colon\r\n')],
  'an absolute URL': [get('http://elsewhere/v2/keys/a')],
  'Expect: 100-continue': [
    `PUT /v2/keys/e HTTP/1.1\r\n${HOST}${FORM}Expect: 100-continue\r\nContent-Length: 7\r\n\r\n`,
    'value=1',
  ],
  'an unknown Expect value': [put('/v2/keys/e', 'value=1', 'Expect: miracle\r\n')],
  'a chunked body': [
    `PUT /v2/keys/c HTTP/1.1\r\n${HOST}${FORM}Transfer-Encoding: chunked\r\n\r\n`,
    '5\r\nvalue\r\n',
    '2\r\n=1\r\n0\r\n\r\n',
  ],
  'an invalid Content-Length': [
    `PUT /v2/keys/c HTTP/1.1\r\n${HOST}Content-Length: x\r\n\r\nvalue=1`,
  ],
  'a GET with a body': [`GET /v2/keys/a HTTP/1.1\r\n${HOST}Content-Length: 3\r\n\r\nabc`],
  'an Upgrade request': [get('/v2/keys/a', 'Connection: Upgrade\r\nUpgrade: websocket\r\n')],
  'a body of 10 MiB': [put('/v2/keys/big', `value=${'x'.repeat(TEN_MIB - 6)}`)],
  'a body one byte over 10 MiB': [put('/v2/keys/big', `value=${'x'.repeat(TEN_MIB - 5)}`)],
  'a long header': [get('/v2/keys/none', `X-Long: ${'y'.repeat(100_000)}\r\n`)],
  'a control byte': [get('/v2/keys/\x01')],
  'a watch for a future event': [get('/v2/keys/w?wait=true')],
  'a watch for a past event': [get('/v2/keys/?wait=true&recursive=true&waitIndex=4')],
  'a streaming watch': [get('/v2/keys/?wait=true&recursive=true&stream=true&waitIndex=4')],
}

/**
 * The first byte of a response may be slow on a busy machine. Later bytes follow within
 * `SILENCE_MS`.
 */
const TIMEOUT_MS = 20_000
const SILENCE_MS = 400

/**
 * Sends the chunks and returns everything received until the server closes the connection or goes
 * idle.
 */
function exchange(chunks: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: IP, port: 2379 })
    let received = ''
    let end = 'stays open'
    socket.setEncoding('latin1').setTimeout(TIMEOUT_MS, () => socket.destroy())
    socket.on('data', (bytes) => {
      received += bytes
      socket.setTimeout(SILENCE_MS)
    })
    socket.on('end', () => {
      end = 'closed by the server'
    })
    socket.on('error', (error) => {
      end = error.message
    })
    socket.on('close', () => resolve(`${normalize(received)}\n(${end})`))
    chunks.forEach((chunk, position) => {
      setTimeout(() => socket.write(chunk, 'latin1'), position * 50)
    })
  })
}

const normalize = (bytes: string): string =>
  bytes
    .replace(/Date: .*/g, 'Date: …')
    .replace(/X-Raft-(Index|Term): \d+/g, 'X-Raft-$1: …')
    .replaceAll('x'.repeat(1024), '')

async function runExchanges(): Promise<ReadonlyMap<string, string>> {
  const received = new Map<string, string>()
  for (const [name, chunks] of Object.entries(EXCHANGES)) received.set(name, await exchange(chunks))
  return received
}

let real: ReadonlyMap<string, string> = new Map()
let simulated: ReadonlyMap<string, string> = new Map()
let world: ServedWorld | undefined
afterAll(() => world?.stop())

beforeAll(async () => {
  const flags = [`--initial-cluster=default=http://${IP}:2380`]
  const member = new RealMember({ name: 'default', ip: IP, flags })
  try {
    await member.ready()
    real = await runExchanges()
  } finally {
    await member.stop()
  }
  world = await serve('one-member', '--ip-prefix', '127.77.7')
  simulated = await runExchanges()
})

test.each(Object.keys(EXCHANGES))(
  "%s: the response matches a real member's byte for byte",
  (name) => {
    expect(simulated.get(name)).toBe(real.get(name))
  },
)

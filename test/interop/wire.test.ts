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

/** What clients send, byte for byte; pieces leave one after the other. They share one member. */
const TALKS: Readonly<Record<string, readonly string[]>> = {
  'a write and a read at once': [put('/v2/keys/a', 'value=1') + get('/v2/keys/a')],
  'more after the last request': [
    put('/v2/keys/a', 'value=2', 'Connection: close\r\n') + get('/v2/keys/a'),
  ],
  HEAD: [`HEAD /v2/keys/a HTTP/1.1\r\n${HOST}\r\n`],
  'no host': ['GET /v2/keys/a HTTP/1.1\r\n\r\n'],
  'two hosts': [get('/v2/keys/a', HOST)],
  'a header without a colon': [get('/v2/keys/a', 'no colon\r\n')],
  'a whole URL': [get('http://elsewhere/v2/keys/a')],
  'a body that waits for leave': [
    `PUT /v2/keys/e HTTP/1.1\r\n${HOST}${FORM}Expect: 100-continue\r\nContent-Length: 7\r\n\r\n`,
    'value=1',
  ],
  'another expectation': [put('/v2/keys/e', 'value=1', 'Expect: miracle\r\n')],
  'a body in chunks': [
    `PUT /v2/keys/c HTTP/1.1\r\n${HOST}${FORM}Transfer-Encoding: chunked\r\n\r\n`,
    '5\r\nvalue\r\n',
    '2\r\n=1\r\n0\r\n\r\n',
  ],
  'a length that is none': [`PUT /v2/keys/c HTTP/1.1\r\n${HOST}Content-Length: x\r\n\r\nvalue=1`],
  'a read with a body': [`GET /v2/keys/a HTTP/1.1\r\n${HOST}Content-Length: 3\r\n\r\nabc`],
  'a wish to upgrade': [get('/v2/keys/a', 'Connection: Upgrade\r\nUpgrade: websocket\r\n')],
  'ten mebibytes': [put('/v2/keys/big', `value=${'x'.repeat(TEN_MIB - 6)}`)],
  'one byte more': [put('/v2/keys/big', `value=${'x'.repeat(TEN_MIB - 5)}`)],
  'a long header': [get('/v2/keys/none', `X-Long: ${'y'.repeat(100_000)}\r\n`)],
  'a control byte': [get('/v2/keys/\x01')],
  'a wait for what comes': [get('/v2/keys/w?wait=true')],
  'a wait for what was': [get('/v2/keys/?wait=true&recursive=true&waitIndex=4')],
  'an endless wait': [get('/v2/keys/?wait=true&recursive=true&stream=true&waitIndex=4')],
}

/** A first word may take its time on a busy machine; what follows it does not. */
const TIMEOUT_MS = 20_000
const SILENCE_MS = 400

/** All that a server says until it hangs up or has said nothing for a while. */
function talk(pieces: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: IP, port: 2379 })
    let heard = ''
    let end = 'stays open'
    socket.setEncoding('latin1').setTimeout(TIMEOUT_MS, () => socket.destroy())
    socket.on('data', (bytes) => {
      heard += bytes
      socket.setTimeout(SILENCE_MS)
    })
    socket.on('end', () => {
      end = 'hangs up'
    })
    socket.on('error', (error) => {
      end = error.message
    })
    socket.on('close', () => resolve(`${normal(heard)}\n(${end})`))
    pieces.forEach((piece, position) => {
      setTimeout(() => socket.write(piece, 'latin1'), position * 50)
    })
  })
}

const normal = (bytes: string): string =>
  bytes
    .replace(/Date: .*/g, 'Date: …')
    .replace(/X-Raft-(Index|Term): \d+/g, 'X-Raft-$1: …')
    .replaceAll('x'.repeat(1024), '')

async function talkAll(): Promise<ReadonlyMap<string, string>> {
  const heard = new Map<string, string>()
  for (const [name, pieces] of Object.entries(TALKS)) heard.set(name, await talk(pieces))
  return heard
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
    real = await talkAll()
  } finally {
    await member.stop()
  }
  world = await serve('one-member', '--base', '127.77.7')
  simulated = await talkAll()
})

test.each(Object.keys(TALKS))('%s: every byte is what a real member says', (name) => {
  expect(simulated.get(name)).toBe(real.get(name))
})

import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Serving, serveScenario } from '../../../src/frontends/gateway/serve.ts'
import { loadScenario } from '../../../src/node.ts'
import { ownAddresses } from './own-addresses.ts'

const BASE = ownAddresses()
const HOST = 'Host: localhost\r\n'

let serving: Serving | undefined

beforeAll(async () => {
  serving = await serveScenario(loadScenario('scenarios/one-member.yaml'), {
    pace: { kind: 'manual' },
    base: BASE,
    control: 0,
    isRecording: false,
    onTrouble: (trouble) => expect.fail(trouble.message),
  })
})
afterAll(() => serving?.close())

/** Sends bytes and reads until the server hangs up. */
async function talk(bytes: string): Promise<string> {
  const socket = connect({ host: `${BASE}.11`, port: 2379 })
  socket.write(bytes, 'latin1')
  return text(socket)
}

test('a read that is sent together with a write finds what was written', async () => {
  const form = 'Content-Type: application/x-www-form-urlencoded\r\n'
  const write = `PUT /v2/keys/a HTTP/1.1\r\n${HOST}${form}Content-Length: 7\r\n\r\nvalue=1`
  const read = `GET /v2/keys/a HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`

  const heard = await talk(write + read)

  expect(heard.match(/^HTTP.*/gm)).toEqual(['HTTP/1.1 201 Created', 'HTTP/1.1 200 OK'])
  expect(heard).toContain('{"action":"get","node":{"key":"/a","value":"1"')
})

test('a client that has said all may close its half', async () => {
  const form = 'Content-Type: application/x-www-form-urlencoded\r\n'
  const socket = connect({ host: `${BASE}.11`, port: 2379 })

  socket.end(`PUT /v2/keys/half HTTP/1.1\r\n${HOST}${form}Content-Length: 7\r\n\r\nvalue=1`)

  expect(await text(socket)).toMatch('HTTP/1.1 201 Created')
})

test.each([
  [
    'lines that end in a line feed alone',
    `GET /version HTTP/1.1\nHost: x\nConnection: close\n\n`,
    '200 OK',
  ],
  [
    'chunks beside a length',
    `PUT /v2/keys/both HTTP/1.1\r\n${HOST}Connection: close\r\nContent-Type: application/x-www-form-urlencoded\r\n\
Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n7\r\nvalue=1\r\n0\r\n\r\n`,
    '201 Created',
  ],
  [
    'a whole URL of a safe server',
    `GET https://foo/version HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`,
    '200 OK',
  ],
  [
    'a question to the server itself',
    `OPTIONS * HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`,
    '200 OK',
  ],
])('%s: as real etcd takes them', async (_, bytes, status) => {
  const heard = await talk(bytes)

  expect(heard).toMatch(`HTTP/1.1 ${status}`)
  if (bytes.startsWith('OPTIONS')) expect(heard).not.toContain('Access-Control')
})

test.each([
  ['bytes that are no HTTP', 'hello\r\n\r\n'],
  [
    'a first line that is too long',
    `GET /v2/keys/${'a'.repeat(4073)} HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`,
  ],
])('%s: the connection is closed without an answer', async (_, bytes) => {
  const heard = await talk(bytes).catch(() => '')

  expect(heard).toBe('')
})

test.each([
  ['a method that nobody knows', 'FOO /v2/keys/a', '405 Method Not Allowed'],
  ['a tunnel', 'CONNECT /v2/keys/a', '405 Method Not Allowed'],
  ['a byte above 127 in a query', 'GET /v2/keys//a?b=\xe9', '301 Moved Permanently'],
  ['a whole URL', 'GET http://elsewhere/v2/keys/none', '404 Not Found'],
  ['a broken escape', 'GET /v2/keys/%', '400 Bad Request'],
])('%s is for the simulated server to judge', async (_, asked, status) => {
  const heard = await talk(`${asked} HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`)

  expect(heard).toMatch(`HTTP/1.1 ${status}`)
})

import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { loadScenario, type ServedCluster, serve } from '../../../src/node.ts'

const HOST = 'Host: localhost\r\n'

let serving: ServedCluster | undefined

beforeAll(async () => {
  const scenario = loadScenario('scenarios/raft/one-member.yaml')
  serving = await serve(scenario, { speed: 'manual' })
})
afterAll(() => serving?.close())

const connectToMember = () =>
  connect(Number(new URL(serving?.endpoints[0] ?? '').port), '127.0.0.1')

/** Sends raw bytes and reads until the server closes the connection. */
async function sendRaw(bytes: string): Promise<string> {
  const socket = connectToMember()
  socket.write(bytes, 'latin1')
  return text(socket)
}

test('a pipelined read sees the write before it', async () => {
  const form = 'Content-Type: application/x-www-form-urlencoded\r\n'
  const write = `PUT /v2/keys/a HTTP/1.1\r\n${HOST}${form}Content-Length: 7\r\n\r\nvalue=1`
  const read = `GET /v2/keys/a HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`

  const response = await sendRaw(write + read)

  expect(response.match(/^HTTP.*/gm)).toEqual(['HTTP/1.1 201 Created', 'HTTP/1.1 200 OK'])
  expect(response).toContain('{"action":"get","node":{"key":"/a","value":"1"')
})

test('responds to a client that half-closes after its request', async () => {
  const form = 'Content-Type: application/x-www-form-urlencoded\r\n'
  const socket = connectToMember()

  socket.end(`PUT /v2/keys/half HTTP/1.1\r\n${HOST}${form}Content-Length: 7\r\n\r\nvalue=1`)

  expect(await text(socket)).toMatch('HTTP/1.1 201 Created')
})

test.each([
  ['bare LF line endings', `GET /version HTTP/1.1\nHost: x\nConnection: close\n\n`, '200 OK'],
  [
    'chunked encoding together with Content-Length',
    `PUT /v2/keys/both HTTP/1.1\r\n${HOST}Connection: close\r\nContent-Type: application/x-www-form-urlencoded\r\n\
Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n7\r\nvalue=1\r\n0\r\n\r\n`,
    '201 Created',
  ],
  [
    'an absolute https URL',
    `GET https://foo/version HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`,
    '200 OK',
  ],
  ['OPTIONS *', `OPTIONS * HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`, '200 OK'],
])('accepts %s, as real etcd does', async (_, bytes, status) => {
  const response = await sendRaw(bytes)

  expect(response).toMatch(`HTTP/1.1 ${status}`)
  if (bytes.startsWith('OPTIONS')) expect(response).not.toContain('Access-Control')
})

test.each([
  ['bytes that are not HTTP', 'hello\r\n\r\n'],
  [
    'a request line that is too long',
    `GET /v2/keys/${'a'.repeat(4073)} HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`,
  ],
])('closes the connection without a response for %s', async (_, bytes) => {
  const response = await sendRaw(bytes).catch(() => '')

  expect(response).toBe('')
})

test.each([
  ['an unknown method', 'FOO /v2/keys/a', '405 Method Not Allowed'],
  ['a CONNECT request', 'CONNECT /v2/keys/a', '405 Method Not Allowed'],
  ['a byte above 127 in a query', 'GET /v2/keys//a?b=\xe9', '301 Moved Permanently'],
  ['an absolute URL', 'GET http://elsewhere/v2/keys/none', '404 Not Found'],
  ['an invalid percent escape', 'GET /v2/keys/%', '400 Bad Request'],
])('forwards %s to the simulated server', async (_, requestLine, status) => {
  const response = await sendRaw(`${requestLine} HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`)

  expect(response).toMatch(`HTTP/1.1 ${status}`)
})

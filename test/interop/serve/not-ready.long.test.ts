// Connections to a served member that is not ready. test/real has the same with etcdctl.

import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { type ServedCluster, type ServeOptions, serve } from '../../../src/node.ts'

async function serveWithUnready(options: ServeOptions = {}, version: '3.4' | '0.4' = '3.4') {
  const etcd = await serve({ 'etcd-version': version, cluster: 3 }, { speed: 'manual', ...options })
  onTestFinished(() => etcd.close())
  await etcd.apply([{ isolate: 'm3' }, { crash: 'm3', duration: '1s' }])
  await etcd.advance('10s')
  const url = etcd.endpoints[2] ?? ''
  return { etcd, url, port: Number(new URL(url).port) }
}

async function heal(etcd: ServedCluster): Promise<void> {
  await etcd.apply({ heal: true })
  await etcd.advance('20s')
}

const isPending = (promise: Promise<unknown>): Promise<boolean> =>
  Promise.race([promise.then(() => false), sleep(300, true)])

test.for(['HTTP/2', 'TLS'])('the handshake of %s waits until the member is ready', async (kind) => {
  const { etcd, url, port } = await serveWithUnready(kind === 'TLS' ? { tls: {} } : {})
  const before = etcd.simulation.now
  const client =
    kind === 'TLS'
      ? connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false })
      : connectHttp2(url)
  const handshake = once(client, kind === 'TLS' ? 'secureConnect' : 'remoteSettings')

  expect(await isPending(handshake)).toBe(true)
  expect(etcd.simulation.now).toBe(before)
  await heal(etcd)

  await handshake
  client.destroy()
})

test('at manual speed, a request advances time until the member is ready', async () => {
  const { etcd, url } = await serveWithUnready()
  await etcd.apply({ heal: true })

  expect((await fetch(`${url}/version`)).status).toBe(200)
})

test('a waiting connection outlasts a pause, and ends with the member', async () => {
  const { etcd, port } = await serveWithUnready()
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  const closed = new Promise((resolve) => socket.resume().on('close', resolve))

  await etcd.apply({ pause: 'm3' })
  expect(await isPending(closed)).toBe(true)
  await etcd.apply({ crash: 'm3' })

  await closed
})

test('a waiting connection is closed once its client gives up', async () => {
  const { port } = await serveWithUnready()

  expect(await text(connect(port, '127.0.0.1').end('PRI * HTTP/2.0'))).toBe('')
})

test('a restart within one advance ends the connections', async () => {
  const { etcd, url } = await serveWithUnready()
  await heal(etcd)
  const client = connectHttp2(url).on('error', () => {})
  await once(client, 'remoteSettings')
  const closed = new Promise((resolve) => client.on('close', resolve))

  await etcd.apply({ isolate: 'm3' })
  etcd.simulation.applyAction({ kind: 'kill', machine: 'm3', program: 'etcd', signal: 'SIGKILL' })
  etcd.simulation.runUntil(etcd.simulation.now + 30_000_000)
  await etcd.advance('1ms')

  await closed
})

test('etcd 0.4 answers without a quorum', async () => {
  const { url } = await serveWithUnready({}, '0.4')

  expect((await fetch(`${url}/version`)).status).toBe(200)
})

import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { Etcd3 } from 'etcd3'
import type { World } from '../../../src/frontends/testing/testing.ts'

/**
 * Exercises many Node APIs concurrently: every type of request body, unread responses, aborted
 * requests, long polling, gRPC streams, file I/O, hashing and compression. Returns a log of what
 * each machine observed.
 */
export async function runMixedApp(world: World): Promise<readonly string[]> {
  const seen: string[] = []
  const app = async (machine: string) => {
    const log = (text: unknown) => seen.push(`${Date.now()} ${machine} ${text}`)
    const keys = `${world.url(machine)}/v2/keys`
    const put = (key: string, body: RequestInit['body']) =>
      fetch(`${keys}/${key}`, { method: 'PUT', body, ...FORM, duplex: 'half' } as RequestInit)
        .then((response) => response.status)
        .catch((error: Error) => error.name)
    const wait = fetch(`${keys}/news?wait=true`, { signal: AbortSignal.timeout(4000) })
      .then((response) => response.text())
      .catch((error: Error) => error.name)
    log(
      await Promise.all([
        put('a', 'value=text'),
        put('b', new Blob(['value=', 'blob'])),
        put('c', new Blob(['value=stream']).stream()),
        put('d', Buffer.from('value=bytes')),
        getByHttp(`${keys}/a`),
      ]),
    )
    // These response bodies are deliberately never read.
    const unread = ['a', 'b', 'c'].map((key) => fetch(`${keys}/${key}`).catch(() => undefined))
    await Promise.race(unread)
    const controller = new AbortController()
    const aborted = fetch(`${keys}/d?quorum=true`, { signal: controller.signal }).catch(
      (error: Error) => error.name,
    )
    await sleep(Math.random() * 3)
    controller.abort()
    log(typeof (await aborted))
    const etcd = new Etcd3({ hosts: world.endpoints })
    const watcher = await etcd.watch().prefix('m').create()
    watcher.on('put', ({ value }) => log(`watched ${value}`))
    const lease = etcd.lease(2)
    await lease.put(machine).value(Math.random())
    await etcd
      .put('late')
      .value(machine)
      .options({ deadline: Date.now() + 4 })
      .catch(log)
    log((await world.v3(machine).get('m', { prefix: true })).count)
    const file = await readFile('package.json')
    const compressed = await promisify(gzip)(file)
    const digest = await crypto.subtle.digest('SHA-1', compressed)
    log(createHash('sha1').update(new Uint8Array(digest)).digest('hex').length)
    await put('news', `value=${machine}`)
    log(await wait)
  }
  for (const machine of world.machines) {
    // The faults may make any call fail.
    world.start(machine, () => app(machine).catch((error: Error) => seen.push(error.name)))
  }
  await world.advance('8s')
  return seen
}

const FORM = { headers: { 'content-type': 'application/x-www-form-urlencoded' } }

const getByHttp = (url: string): Promise<unknown> =>
  new Promise((resolve) => {
    const request = http.get(url, (response) => {
      let text = ''
      response.on('data', (chunk) => {
        text += chunk
      })
      response.on('end', () => resolve(`${response.statusCode} ${text.length}`))
    })
    request.on('error', (error: NodeJS.ErrnoException) => resolve(error.code))
  })

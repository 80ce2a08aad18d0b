import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { Etcd3 } from 'etcd3'
import type { World } from '../../../src/frontends/testing/testing.ts'

/**
 * Code that does what programs do, all at once: bodies of every kind, answers that nobody reads, requests that are
 * given up, long polling, gRPC with its streams, files, digests and compression. Gives what each machine saw, in order.
 */
export async function doEverything(world: World): Promise<readonly string[]> {
  const seen: string[] = []
  await world.live(async (me) => {
    const tell = (text: unknown) => seen.push(`${Date.now()} ${me} ${text}`)
    const keys = `${world.url(me)}/v2/keys`
    const put = (key: string, body: RequestInit['body']) =>
      fetch(`${keys}/${key}`, { method: 'PUT', body, ...FORM, duplex: 'half' } as RequestInit)
        .then((answer) => answer.status)
        .catch((error: Error) => error.name)
    const wait = fetch(`${keys}/news?wait=true`, { signal: AbortSignal.timeout(4000) })
      .then((answer) => answer.text())
      .catch((error: Error) => error.name)
    tell(
      await Promise.all([
        put('a', 'value=text'),
        put('b', new Blob(['value=', 'blob'])),
        put('c', new Blob(['value=stream']).stream()),
        put('d', Buffer.from('value=bytes')),
        getByHttp(`${keys}/a`),
      ]),
    )
    // Nobody reads these answers.
    const unread = ['a', 'b', 'c'].map((key) => fetch(`${keys}/${key}`).catch(() => undefined))
    await Promise.race(unread)
    const hurry = new AbortController()
    const given = fetch(`${keys}/d?quorum=true`, { signal: hurry.signal }).catch(
      (error: Error) => error.name,
    )
    await sleep(Math.random() * 3)
    hurry.abort()
    tell(typeof (await given))
    const etcd = new Etcd3(world.etcd3())
    const watcher = await etcd.watch().prefix('m').create()
    watcher.on('put', ({ value }) => tell(`hears ${value}`))
    const lease = etcd.lease(2)
    await lease.put(me).value(Math.random())
    await etcd
      .put('late')
      .value(me)
      .options({ deadline: Date.now() + 4 })
      .catch(tell)
    tell((await world.v3(me).get('m', { prefix: true })).count)
    const file = await readFile('package.json')
    const packed = await promisify(gzip)(file)
    const digest = await crypto.subtle.digest('SHA-1', packed)
    tell(createHash('sha1').update(new Uint8Array(digest)).digest('hex').length)
    await put('news', `value=${me}`)
    tell(await wait)
  })
  return seen
}

const FORM = { headers: { 'content-type': 'application/x-www-form-urlencoded' } }

const getByHttp = (url: string): Promise<unknown> =>
  new Promise((resolve) => {
    const request = http.get(url, (answer) => {
      let text = ''
      answer.on('data', (piece) => {
        text += piece
      })
      answer.on('end', () => resolve(`${answer.statusCode} ${text.length}`))
    })
    request.on('error', (error: NodeJS.ErrnoException) => resolve(error.code))
  })

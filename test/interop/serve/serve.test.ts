import { once } from 'node:events'
import { get as httpGet, type IncomingMessage } from 'node:http'
import { get as httpsGet, type RequestOptions } from 'node:https'
import { createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { Etcd3 } from 'etcd3'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { ScenarioArgument } from '../../../src/harness/scenario/build.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { createSelfSignedCertificate } from '../../../src/interop/serve/certificate.ts'
import { loadScenario, type ServedCluster, type ServeOptions, serve } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'
import { loopbackRangeTest } from '../../support/platform.ts'
import { allocateIpPrefix } from './ip-prefix.ts'

const clusters: ServedCluster[] = []
afterEach(() => Promise.all(clusters.splice(0).map((cluster) => cluster.close())))

async function start(
  options: ServeOptions = {},
  served: ScenarioArgument = 3,
): Promise<ServedCluster> {
  const cluster = await serve(served, { speed: 'manual', ...options })
  clusters.push(cluster)
  return cluster
}

async function post(url: string | undefined, path: string, body: object = {}) {
  const response = await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })
  return JSON.parse(await response.text())
}

/** Sends a GET request on a new connection, and returns the status and the body. */
async function get(url: string, options: RequestOptions = {}): Promise<[number, string]> {
  const send = url.startsWith('https:') ? httpsGet : httpGet
  const [response] = (await once(send(url, { agent: false, ...options }), 'response')) as [
    IncomingMessage,
  ]
  return [response.statusCode ?? 0, await text(response)]
}

const portOf = (url: string | undefined): number => Number(new URL(url ?? '').port)
const KEY = btoa('key')

describe('ports', () => {
  longTest('eight clusters run at once without configuration, each with its own data', async () => {
    const all = await Promise.all(Array.from({ length: 8 }, () => start()))

    for (const [n, { endpoints }] of all.entries())
      await post(endpoints[0], 'kv/put', { key: KEY, value: btoa(`${n}`) })
    const read = await Promise.all(all.map((c) => post(c.endpoints[2], 'kv/range', { key: KEY })))

    expect(read.map(({ kvs }) => atob(kvs[0].value)).join('')).toBe('01234567')
    expect(all[0]?.endpoints).toEqual(
      Array(3).fill(expect.stringMatching(/^http:\/\/127\.0\.0\.1:/)),
    )
  })

  longTest('member lists have the real client URLs, over gRPC and JSON', async () => {
    const { endpoints } = await start({ speed: 1 })
    const client = new Etcd3({ hosts: [...endpoints] })

    const lists = [
      await client.cluster.memberList({}),
      await post(endpoints[1], 'cluster/member/list'),
    ]
    client.close()

    for (const { members } of lists) {
      const urls = members.flatMap(({ clientURLs }: { clientURLs: string[] }) => clientURLs)
      expect(urls.toSorted()).toEqual(endpoints.toSorted())
    }
  })

  longTest('a stored value that looks like a member URL is returned unchanged', async () => {
    const { endpoints, machines } = await start({}, loadScenario('scenarios/new-cluster.yaml'))
    const value = `http://${machines[0]?.ip}:4001`

    // etcd 0.4 redirects a write to the leader, so this also needs a real URL in the redirect.
    const body = new URLSearchParams({ value })
    const written = await fetch(`${endpoints[1]}/v2/keys/a`, { method: 'PUT', body })
    const [, listed] = await get(`${endpoints[0]}/v2/machines`)

    expect([written.redirected, await written.json()]).toMatchObject([true, { node: { value } }])
    expect(listed.split(', ').toSorted()).toEqual(endpoints.toSorted())
  })

  longTest('the discovery service issues URLs that lead back to it', async () => {
    const { discovery } = await start({}, loadScenario('scenarios/new-cluster-v2-discovery.yaml'))
    const { origin } = new URL(discovery ?? '')

    const [, issued] = await get(`${origin}/new?size=3`)

    expect(new URL(issued).origin).toBe(origin)
    expect(await get(`${issued}/_config/size`)).toEqual([200, expect.stringContaining('"3"')])
  })

  loopbackRangeTest(
    'fixed ports are 10 apart, and a conflict leaves none of them open',
    async () => {
      const listenHost = `${allocateIpPrefix()}.1`
      const other = createServer().listen(2399, listenHost)
      await once(other, 'listening')

      await expect(serve(3, { listenHost, port: 2379 })).rejects.toThrow(
        `${listenHost}:2399 is already in use`,
      )
      await once(other.close(), 'close')

      expect((await start({ listenHost, port: 2379 })).endpoints.map(portOf)).toEqual([
        2379, 2389, 2399,
      ])
    },
  )

  longTest(
    'a stopped member keeps its port, resets connections and returns on the same port',
    async () => {
      const etcd = await start()
      const url = `${etcd.endpoints[1]}/version`

      await etcd.apply({ crash: 'm2' })
      await expect(get(url)).rejects.toMatchObject({
        code: expect.stringMatching(/ECONNRESET|EPIPE/),
      })
      await expect(serve(3, { port: portOf(url) })).rejects.toThrow('SERVE_ADDRESS_IN_USE')
      await etcd.apply({ boot: 'm2' })
      await etcd.advance('30s')

      expect((await get(url))[0]).toBe(200)
    },
  )

  loopbackRangeTest(
    'the advertised host replaces the listen address, but the control API stays local',
    async () => {
      const listenHost = `${allocateIpPrefix()}.1`
      const { endpoints, control } = await start({ listenHost, advertiseHost: 'etcd' })

      const { members } = await post(
        `http://${listenHost}:${portOf(endpoints[0])}`,
        'cluster/member/list',
      )

      expect(members[0].clientURLs).toEqual([expect.stringMatching(/^http:\/\/etcd:\d+$/)])
      expect(new URL(control).hostname).toBe('127.0.0.1')
      expect((await get(`${control}/_sim/`, { headers: { host: 'etcd' } }))[0]).toBe(403)
    },
  )

  loopbackRangeTest(
    'a control API on another address accepts the advertised host and no other name',
    async () => {
      const { control } = await start({
        controlHost: `${allocateIpPrefix()}.1`,
        advertiseHost: 'etcd',
      })
      const statusFor = async (host: string) =>
        (await get(`${control}/_sim/`, { headers: { host } }))[0]

      expect(await Promise.all(['etcd:7379', '192.0.2.1', 'evil.test'].map(statusFor))).toEqual([
        200, 200, 403,
      ])
    },
  )

  test.each<[ServeOptions, string]>([
    [{ port: 70_000 }, 'SERVE_BAD_OPTION'],
    [{ speed: 0 }, 'SERVE_BAD_OPTION'],
    [{ advertiseHost: 'http://etcd' }, 'SERVE_BAD_OPTION'],
    [{ ipPrefix: '127.0.9', port: 2379 }, 'SERVE_BAD_OPTION'],
    [{ tls: { cert: 'x' } }, 'SERVE_BAD_TLS'],
    [{ tls: { cert: 'x', key: 'y' } }, 'SERVE_BAD_TLS'],
    [{ tls: { trustedCa: 'x' } }, 'SERVE_BAD_TLS'],
  ])('rejects %j', async (options, code) => {
    await expect(serve(3, options)).rejects.toThrow(code)
  })

  test.each<[unknown, unknown, string]>([
    [3, { members: 5 }, 'Unknown option "members"'],
    [3, null, 'not an object'],
    [3, { at: 5 }, 'BAD_DURATION'],
    ['new-cluster', {}, 'SCENARIO_BAD_ARGUMENT'],
    [{ speed: 'manual' }, {}, 'serve(3, { speed: ... })'],
  ])('does not ignore a misused argument (%#)', async (served, options, message) => {
    await expect(serve(served as number, options as object)).rejects.toThrow(message)
  })
})

describe('TLS', () => {
  const startSecureMember = (...flags: string[]) => {
    const urls = [
      '--listen-client-urls=https://0.0.0.0:2379',
      '--advertise-client-urls=https://10.0.0.1:2379',
    ]
    const args = [...urls, ...flags]
    return start(
      {},
      {
        'etcd-version': '3.4',
        machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', etcd: { flags: args } }],
        duration: '10s',
      },
    )
  }

  test('a member with an https URL gets TLS, and refuses plain HTTP', async () => {
    const { endpoints, certificate } = await startSecureMember('--auto-tls')
    const url = `${endpoints[0]}/health`

    expect(await get(url, { ca: certificate ?? '' })).toEqual([200, '{"health":"true"}'])
    await expect(get(url.replace('https:', 'http:'))).rejects.toThrow()
  })

  test('a member with --client-cert-auth serves only clients that have a certificate', async () => {
    const { endpoints, certificate } = await startSecureMember(
      '--cert-file=/server.crt',
      '--key-file=/server.key',
      '--client-cert-auth',
      '--trusted-ca-file=/ca.crt',
    )
    const url = `${endpoints[0]}/version`
    const ca = certificate ?? ''

    expect((await get(url, { ca, ...createSelfSignedCertificate(['client']) }))[0]).toBe(200)
    await expect(get(url, { ca })).rejects.toThrow()
  })

  longTest('with a trusted CA, only clients whose certificate it signed are served', async () => {
    const [server, trusted, stranger] = [1, 2, 3].map(() =>
      createSelfSignedCertificate(['127.0.0.1']),
    )
    const { endpoints } = await start({ tls: { ...server, trustedCa: trusted?.cert } })
    const url = `${endpoints[0]}/version`
    const ca = server?.cert

    expect((await get(url, { ca, ...trusted }))[0]).toBe(200)
    await expect(get(url, { ca, ...stranger })).rejects.toThrow()
    await expect(get(url, { ca })).rejects.toThrow()
  })
})

describe('control', () => {
  longTest('a reset restores the start or a fork, on the same ports', async () => {
    const etcd = await start()
    const count = async () => (await post(etcd.endpoints[0], 'kv/range', { key: KEY })).count
    await post(etcd.endpoints[0], 'kv/put', { key: KEY })
    const fork = await etcd.fork()

    await etcd.reset()
    const atStart = await count()
    await etcd.reset(fork)

    expect([atStart, await count()]).toEqual([undefined, '1'])
  })

  longTest(
    'a fault has taken effect when apply resolves, and ends after its duration',
    async () => {
      const etcd = await start({ speed: 100 })
      const isolated = () => etcd.simulation.machines()[0]?.partitionedFrom

      await etcd.apply({ partition: [['m1'], ['m2']], duration: '5m' })

      expect(isolated()).toEqual(['m2'])
      await expect.poll(isolated, { timeout: 20_000 }).toEqual([])
    },
  )

  longTest.each(['manual', 1] as const)('apply and advance work at speed %s', async (speed) => {
    const etcd = await start({ speed })

    const watched = etcd.apply({ watch: { key: 'a' } })
    await etcd.advance('10s')
    await etcd.apply({ put: { key: 'a', value: 'green', ttl: 60 } })

    expect(await watched).toMatchObject({ ok: true, value: 'green' })
    expect(await etcd.apply({ get: { key: 'a' } })).toMatchObject({ value: 'green' })
    await etcd.advance('2m')
    expect(await etcd.apply({ get: { key: 'a' } })).toMatchObject({ value: null })
  })

  test('rejects a step that is invalid, fails or has no effect', async () => {
    const etcd = await start()
    const failing = { put: { key: 'a', 'prev-exist': true } }

    await expect(etcd.apply({ kill: 'm9' })).rejects.toThrow('step.kill: Unknown machine "m9"')
    await expect(etcd.apply({ resume: 'm1' })).rejects.toThrow('m1 was not paused')
    await expect(etcd.apply(failing)).rejects.toThrow('A step failed')
    expect(await etcd.apply({ ...failing, 'allow-failure': true })).toMatchObject({ ok: false })
  })

  test('a reset aborts a pending request', async () => {
    const etcd = await start({ speed: 1 })
    const watched = expect(etcd.apply({ watch: { key: 'a' } })).rejects.toThrow('CONTROL_ABORTED')

    await etcd.advance('1s')
    await etcd.reset()

    await watched
  })

  longTest(
    'close checks the expectations of the scenario, even those that are not due',
    async () => {
      const served = { cluster: 3, expect: [{ at: '40s', store: { a: 'green' }, on: 'm1' }] }
      const [written, unwritten] = [await start({}, served), await start({}, served)]

      await written.apply({ put: { key: 'a', value: 'green' } })

      await written.close()
      await expect(unwritten.close()).rejects.toThrow(/Expected: .*green/)
      await expect(get(unwritten.control)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
    },
  )

  longTest('a recording names the machines that had a role, and replays the session', async () => {
    const etcd = await start({ record: true })
    await post(etcd.endpoints[0], 'kv/put', { key: KEY })
    await etcd.apply({ isolate: 'follower', duration: '2s' })
    await etcd.apply({ at: '30s', pause: 'follower', duration: '1s' })
    await etcd.apply({ get: { key: 'key', to: 'leader' } })
    await expect(etcd.apply({ resume: 'm1' })).rejects.toThrow()
    await etcd.advance('20s')

    const { yaml } = etcd.recording()
    const run = runScenario(parseScenario(yaml, { file: 'session.yaml', read: () => undefined }))

    const steps = [...yaml.matchAll(/^ {2}- \{ at: \S+ (.*) \}$/gm)].map(([, step]) => step)
    expect(steps.slice(1, 6)).toEqual([
      'select: { role: follower, as: follower-step-2, machines: [ m1 ] }',
      'partition: [ [ follower-step-2 ], [ m1, m2, m3 ] ], duration: 2s',
      'select: { role: leader, as: leader-step-4, machines: [ m2 ] }',
      expect.stringMatching(/get.*leader-step-4.*as: step-4/),
      'resume: m1, allow-failure: true',
    ])
    expect(run).toMatchObject({
      verdict: { kind: 'passed' },
      fingerprint: etcd.simulation.fingerprint,
    })
  })

  test('errors speak of the arguments and options of the library', async () => {
    const etcd = await start()

    await expect(etcd.advance(5 as never)).rejects.toThrow(/Invalid duration: 5\. .* with a unit/)
    expect(() => etcd.recording()).toThrow('record: true')
  })

  test('commands fail once the cluster is closed', async () => {
    const etcd = await start()

    await etcd.close()

    for (const command of [
      () => etcd.apply({ heal: true }),
      () => etcd.advance('1s'),
      etcd.fork,
      etcd.reset,
    ])
      await expect(command()).rejects.toThrow('SERVE_CLOSED')
  })

  test('disposal closes every port and keeps the recording', async () => {
    const etcd = await start({ record: true })
    await etcd.apply({ kill: 'm1' })

    await etcd[Symbol.asyncDispose]()

    expect(etcd.recording().yaml).toContain('kill')
    for (const url of [...etcd.endpoints, etcd.control])
      await expect(get(url)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  })
})

test('reset-connections ends the watch of a real client', async () => {
  const etcd = await start({ speed: 1 })
  const body = JSON.stringify({ create_request: { key: KEY } })
  const watch = await fetch(`${etcd.endpoints[0]}/v3/watch`, { method: 'POST', body })
  const ended = expect(watch.text()).rejects.toThrow('terminated')

  await etcd.apply({ 'reset-connections': 'operator' })

  await ended
})

longTest('changes its speed and its seed while it runs', async () => {
  const etcd = await start()
  const { fingerprint, now } = etcd.simulation

  await etcd.setSpeed(100)
  await expect.poll(() => etcd.simulation.now, { timeout: 30_000 }).toBeGreaterThan(now)
  await etcd.setSpeed('manual')
  await etcd.reset({ seed: 7 })
  const reseeded = etcd.simulation.fingerprint
  await post(etcd.endpoints[0], 'kv/put', { key: KEY })
  await etcd.reset()

  expect(reseeded).not.toBe(fingerprint)
  expect(etcd.simulation).toMatchObject({ seed: '7', fingerprint: reseeded, now })
  await expect(etcd.setSpeed(0)).rejects.toThrow('Invalid speed 0')
  await expect(etcd.reset({ seed: '' })).rejects.toThrow('Invalid seed')
})

longTest(
  'close prints the warnings of the verdict, and fails for them if the scenario is strict',
  async () => {
    const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
    onTestFinished(() => printed.mockRestore())
    const closeUnhealthy = async (strict: boolean) => {
      const cluster = await start({}, { cluster: 3, strict })
      await cluster.apply({ crash: 'm3' })
      await cluster.close()
    }

    await closeUnhealthy(false)
    expect(printed).toHaveBeenCalledWith(expect.stringContaining('ends unhealthy'))
    await expect(closeUnhealthy(true)).rejects.toThrow('ends unhealthy')
  },
)

// Applications run with the configuration that they have in production.

import { exec, execSync, spawnSync } from 'node:child_process'
import dgram from 'node:dgram'
import dns from 'node:dns/promises'
import { on, once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http2 from 'node:http2'
import https from 'node:https'
import os from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { Etcd3 } from 'etcd3'
import { describe, expect, onTestFinished, test } from 'vitest'
import WebSocket from 'ws'
import { simulate, type World, type WorldOptions } from '../../../src/frontends/testing/testing.ts'
import { sampleCases } from '../../support/long-suite.ts'

const OPTIONS = { seed: 1, hosts: ['a', 'b'], echo: false }

const onA = (app: (world: World) => unknown, options: WorldOptions = {}, size = 1) =>
  simulate(size, { ...OPTIONS, ...options }, (world) =>
    world.runApp(() => app(world), { on: ['a'] }),
  )

async function putAndGet(options: ConstructorParameters<typeof Etcd3>[0]): Promise<void> {
  const etcd = new Etcd3(options)
  await etcd.put('a').value('1')
  expect(await etcd.get('a')).toBe('1')
}

describe('TLS', () => {
  const PEM = Buffer.from('placeholder')
  const ANONYMOUS = { rootCertificate: PEM }
  const IDENTIFIED = { ...ANONYMOUS, privateKey: PEM, certChain: PEM }

  const onSecureMember = (extra: readonly string[], app: (world: World) => unknown) => {
    const flags = [
      '--listen-client-urls=https://0.0.0.0:2379',
      '--advertise-client-urls=https://10.0.0.1:2379',
      '--cert-file=/server.crt',
      '--key-file=/server.key',
      ...extra,
    ]
    const machines = [{ name: 'm1', 'private-ipv4': '10.0.0.1', etcd: { flags } }]
    return simulate({ 'etcd-version': '3.5', machines }, OPTIONS, (world) =>
      world.runApp(() => app(world), { on: ['a'] }),
    )
  }
  const MUTUAL = ['--client-cert-auth', '--trusted-ca-file=/ca.crt']

  test("a name reaches another port that a member's flags open", () => {
    const flags = [
      '--listen-client-urls=http://0.0.0.0:2379,http://0.0.0.0:443',
      '--advertise-client-urls=http://10.0.0.1:2379',
    ]
    const machines = [{ name: 'm1', 'private-ipv4': '10.0.0.1', etcd: { flags } }]
    return simulate({ machines }, { ...OPTIONS, names: { 'etcd.example': 'm1' } }, (world) =>
      world.runApp(() => putAndGet({ hosts: 'https://etcd.example:443', credentials: ANONYMOUS }), {
        on: ['a'],
      }),
    )
  })

  test('gRPC, fetch and https reach a plain member', () =>
    onA(async () => {
      await putAndGet({ hosts: 'https://m1:2379', credentials: ANONYMOUS })
      expect((await fetch('https://m1:2379/version')).status).toBe(200)
      const [response] = await once(https.get('https://m1:2379/version'), 'response')
      expect(await text(response)).toContain('etcdserver')
    }))

  test('a client with a certificate, and the built-in one, reach a member that requires one', () =>
    onSecureMember(MUTUAL, async (world) => {
      expect(world.endpoints).toEqual(['https://10.0.0.1:2379'])
      await putAndGet({ hosts: world.endpoints, credentials: IDENTIFIED })
      expect((await world.v3('m1').get('a')).count).toBe(1)
    }))

  test.each([
    ['http', [], 'm1 requires https'],
    ['https', MUTUAL, 'm1 requires a client certificate'],
  ])('a member refuses %s if it has %j', async (scheme, flags, message) => {
    const app = () => fetch(`${scheme}://m1:2379/version`).catch(() => undefined)

    await expect(onSecureMember(flags, app)).rejects.toThrow(`no request succeeded (${message})`)
  })

  test('an application serves HTTP/1.1 and HTTP/2, and refuses plain text', () =>
    simulate(1, OPTIONS, async (world) => {
      const options = { key: PEM, cert: PEM, allowHTTP1: true }
      world.start('b', () =>
        http2.createSecureServer(options, (request, to) => to.end(request.httpVersion)).listen(443),
      )
      const client = async () => {
        expect(await (await fetch('https://b/')).text()).toBe('1.1')
        expect(await text(http2.connect('https://b').request())).toBe('2.0')
        await expect(fetch('http://b:443/')).rejects.toThrow('fetch failed')
      }
      await world.runApp(client, { on: ['a'] })
    }))
})

describe('the names of a deployment', () => {
  const MEMBERS = ['m1', 'm2', 'm3']
  const names = { etcd: MEMBERS, 'etcd-0.etcd.svc': 'm1', '10.96.0.7': 'm2', localhost: 'm3' }

  test.each(sampleCases(['etcd', 'etcd-0.etcd.svc', '10.96.0.7', '127.0.0.1', 'localhost']))(
    '%s reaches etcd',
    (host) => onA(() => putAndGet({ hosts: `${host}:2379` }), { names }, 3),
  )

  test('a name of several hosts has all their addresses, and each comes first at times', () =>
    onA(
      async () => {
        const answers = await Promise.all(Array.from({ length: 20 }, () => dns.resolve4('etcd')))
        expect(answers.map((addresses) => addresses.length)).toEqual(Array(20).fill(3))
        expect(new Set(answers.map(([first]) => first)).size).toBe(3)
      },
      { names },
      3,
    ))

  test.each([
    ['etdc:2379', { etcd: 'm1' }, 'no host is named "etdc"'],
    ['127.0.0.1:2379', { etcd: 'm1' }, 'it tried 127.0.0.1:2379'],
    ['127.0.0.1:2397', { localhost: 'm1' }, 'it tried 127.0.0.1:2397'],
  ])('%s fails the test with %j', async (endpoint, names, message) => {
    const app = () => fetch(`http://${endpoint}/version`).catch(() => undefined)

    await expect(onA(app, { names })).rejects.toThrow(message)
  })

  test('a fault cuts a host with a qualified name off from its forwarded localhost', () =>
    simulate(1, { hosts: ['api.default.svc'], names: { localhost: 'm1' } }, async (world) => {
      const app = async () => {
        const get = () =>
          fetch('http://localhost:2379/version', { signal: AbortSignal.timeout(500) })
        expect([os.hostname(), (await get()).status]).toEqual(['api.default.svc', 200])
        await world.apply({ isolate: 'api.default.svc', duration: '5s' })
        await expect(get()).rejects.toThrow('timeout')
      }
      await world.runApp(app, { on: ['api.default.svc'] })
    }))

  test.each([
    [{ etcd: 'm9' }, 'Unknown machine "m9"'],
    [{ 'etcd:2379': 'm1' }, 'Cannot add "etcd:2379"'],
    [{ etcd: [] }, 'Cannot add "etcd"'],
    [{ b: 'm1' }, 'Cannot add "b"'],
  ])('%j is rejected', (names, message) =>
    expect(onA(() => undefined, { names })).rejects.toThrow(message),
  )
})

describe('WebSocket', () => {
  test('a watch takes several requests, and has one message for each response', () =>
    onA(async (world) => {
      const socket = new WebSocket('wss://m1:2379/v3/watch')
      const messages = on(socket, 'message')
      const next = async () => JSON.parse((await messages.next()).value[0]).result
      await once(socket, 'open')
      for (const key of ['a', 'b']) {
        socket.send(JSON.stringify({ create_request: { key: btoa(key) } }))
        expect(await next()).toMatchObject({ created: true })
      }
      await world.v3('m1').put('b', '1')
      expect(await next()).toMatchObject({ watch_id: '1', events: [{ kv: { value: btoa('1') } }] })
    }))

  test('a unary call ends its connection without a close frame', () =>
    onA(async () => {
      const socket = new WebSocket('ws://m1:2379/v3/kv/range')
      await once(socket, 'open')
      socket.send('{"key":"YQ=="}')
      const [[message], [code]] = await Promise.all([
        once(socket, 'message'),
        once(socket, 'close'),
      ])
      expect([JSON.parse(message).header.revision, code]).toEqual(['1', 1006])
    }))
})

describe('the option ignore', () => {
  test('drops UDP packets', () =>
    onA(
      async () => {
        const socket = dgram.createSocket('udp4')
        await new Promise<void>((resolve) => socket.connect(8125, 'statsd', resolve))
        expect(await new Promise((resolve) => socket.send('a:1|c', resolve))).toBe(null)
        await once(socket.close(), 'close')
      },
      { ignore: ['udp'] },
    ))

  test('fails child processes', () =>
    onA(
      async () => {
        expect(() => execSync('true')).toThrow('ENOENT')
        expect(spawnSync('true').error).toMatchObject({ code: 'ENOENT' })
        await expect(promisify(exec)('true')).rejects.toThrow('ENOENT')
      },
      { ignore: ['child-processes'] },
    ))

  test('covers only what it lists, and no worker but that of a log transport', async () => {
    const options: WorldOptions = { ignore: ['udp', 'log-transports'] }

    await expect(onA(() => execSync('true'), options)).rejects.toThrow("['child-processes']")
    await expect(onA(() => new Worker('', { eval: true }), options)).rejects.toThrow('a worker')
  })
})

describe('an entry module', () => {
  /** Runs the first file on two hosts, and returns the lines that each process prints. */
  function run(files: Readonly<Record<string, string>>, options: WorldOptions = {}) {
    const folder = mkdtempSync(join(os.tmpdir(), 'etcdsim-project-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    for (const [name, source] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), source)
    }
    const entry = join(folder, Object.keys(files)[0] ?? '')
    return simulate(1, { ...OPTIONS, ...options }, async (world) => {
      const apps = ['a', 'b'].map((on) => world.start(on, entry, { allow: ['exit', 'no-etcd'] }))
      await world.advance('1s')
      return apps.map(({ output }) => output.join())
    })
  }
  const tsconfig = (compilerOptions: object) => JSON.stringify({ compilerOptions })

  test.each([
    [{}, 'method'],
    [{ experimentalDecorators: true }, 'run'],
    [{ experimentalDecorators: true, emitDecoratorMetadata: true }, 'run'],
  ])('has the decorators of %j', async (options, printed) => {
    const output = await run({
      'main.ts': `const log = (_: unknown, key: any) => console.log(key.kind ?? key)
        export class Job { @log run() {} }`,
      'base.json': tsconfig(options),
      'tsconfig.json': '{ "extends": "./base.json", /* a comment */ }',
    })

    expect(output).toEqual([printed, printed])
  })

  test('has the paths and the class fields of its tsconfig, and namespaces', async () => {
    const [output] = await run({
      'src/main.ts': `import { Config } from '@app/config'
        class Base { port = Config.port }
        class Server extends Base { port!: number }
        console.log(new Server().port)`,
      'src/lib/config.ts': 'export namespace Config { export const port = 80 }',
      'tsconfig.json': tsconfig({ target: 'ES2021', paths: { '@app/*': ['./src/lib/*'] } }),
    })

    expect(output).toBe('80')
  })

  test('ignores an unreadable tsconfig only if it belongs to an installed package', async () => {
    const inFolder = (folder: string) => ({
      [`${folder}/main.ts`]: 'console.log(1 as number)',
      [`${folder}/tsconfig.json`]: '{ "extends": "./unpublished.json" }',
    })

    expect(await run(inFolder('node_modules/app'))).toEqual(['1', '1'])
    await expect(run(inFolder('src'))).rejects.toThrow('Cannot read its tsconfig.json')
  })

  test('has its own global properties whose keys are symbols', async () => {
    const output = await run({
      'main.cjs': `const key = Symbol.for('db'), had = key in globalThis
        globalThis[key] ??= require('node:os').hostname()
        setTimeout(() => console.log(had, global[key], delete global[key], globalThis[key]), 5)`,
    })

    expect(output).toEqual(['false a true undefined', 'false b true undefined'])
    expect(Symbol.for('db') in globalThis).toBe(false)
  })

  test('prints the lines of an ignored log transport', async () => {
    const files = {
      'main.cjs': `const stream = new (require('node:events'))()
        const workerData = { stateBuf: new SharedArrayBuffer(4) }
        new (require('node:worker_threads').Worker)('./worker.js', { workerData }).stream = new WeakRef(stream)
        stream.on('ready', () => stream.write('line\\n'))`,
    }

    expect(await run(files, { ignore: ['log-transports'] })).toEqual(['line', 'line'])
    await expect(run(files)).rejects.toThrow("ignore: ['log-transports']")
  })
})

import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { type ClientHttp2Session, connect } from 'node:http2'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runScenario } from '../../src/index.ts'
import { createSelfSignedCertificate } from '../../src/interop/serve/certificate.ts'
import { loadScenario } from '../../src/node.ts'
import { run } from './child.ts'
import { serve, startCli } from './served-world.ts'

const newFolder = (): string => mkdtempSync(join(tmpdir(), 'serve-'))

/** A gRPC frame with a request to watch the key "a". */
const CREATE_WATCH = Buffer.from('00000000050a030a0161', 'hex')

async function openWatch(url: string): Promise<ClientHttp2Session> {
  const session = connect(url).on('error', () => {})
  const path = '/etcdserverpb.Watch/Watch'
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
  })
  stream.on('error', () => {}).write(CREATE_WATCH)
  await once(stream, 'data')
  return session
}

test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
  'exits with 0 and a recording that replays if %s arrives while 100 clients disconnect',
  async (signal) => {
    const file = join(newFolder(), 'session.yaml')
    const world = await serve('--record', file)
    const sessions = await Promise.all(
      Array.from({ length: 100 }, () => openWatch(world.endpoints[0] ?? '')),
    )

    // While the server is frozen, the disconnects and the signal queue up to arrive together.
    world.process.kill('SIGSTOP')
    await Promise.all(
      sessions.map((session) => new Promise((resolve) => session.once('close', resolve).destroy())),
    )
    const stopped = world.process.stop(signal)
    world.process.kill('SIGCONT')
    const { code, err } = await stopped

    expect([code, err]).toEqual([
      0,
      expect.stringContaining(runScenario(loadScenario(file)).fingerprint),
    ])
  },
)

test('fails with status 2 if another program has the port', async () => {
  const other = createServer().listen(0, '127.0.0.1')
  await once(other, 'listening')
  const { port } = other.address() as AddressInfo

  const { code, err } = await startCli('serve', '--port', `${port}`).ended
  other.close()

  expect([code, err]).toEqual([2, expect.stringContaining(`127.0.0.1:${port} is already in use`)])
})

test('fails with status 2 if a certificate file is missing', async () => {
  const { code, err } = await startCli('serve', '--port=0', '--trusted-ca-file=missing.crt').ended

  expect([code, err]).toEqual([2, expect.stringMatching(/^missing\.crt: .* PEM format/)])
})

test('etcdctl reaches every member over mutual TLS, and none without a certificate', async () => {
  const folder = newFolder()
  for (const name of ['server', 'client']) {
    const { cert, key } = createSelfSignedCertificate(['127.0.0.1'])
    writeFileSync(join(folder, `${name}.crt`), cert)
    writeFileSync(join(folder, `${name}.key`), key)
  }
  const world = await serve(
    `--cert-file=${folder}/server.crt`,
    `--key-file=${folder}/server.key`,
    `--trusted-ca-file=${folder}/client.crt`,
  )
  const etcdctl = (...args: string[]) =>
    run(['etcdctl', `--endpoints=${world.endpoints[0]}`, '--cacert=server.crt', ...args], {
      cwd: folder,
    })

  const health = await etcdctl(
    '--cert=client.crt',
    '--key=client.key',
    '--command-timeout=60s',
    '--dial-timeout=60s',
    'endpoint',
    'health',
    '--cluster',
  )
  const anonymous = await etcdctl('--command-timeout=1s', 'get', 'a')
  const curl = await run(
    [
      'curl',
      '-sS',
      '--cacert',
      'server.crt',
      '--cert',
      'client.crt',
      '--key',
      'client.key',
      `${world.endpoints[1]}/health`,
    ],
    { cwd: folder },
  )
  const { code } = await world.stop()

  for (const url of world.endpoints) expect(health.out + health.err).toContain(`${url} is healthy`)
  expect([anonymous.code, curl.out, code]).toEqual([
    1,
    expect.stringContaining('"health":"true"'),
    0,
  ])
})

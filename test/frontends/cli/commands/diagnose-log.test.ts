import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { findKnownMessages } from '../../../../src/analysis/diagnosis/log-messages.ts'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim, runCli, writeTempFile } from '../run-cli.ts'

const pathOf = (name: string): string => `test/fixtures/logs/${name}.txt`
const log = (name: string): string => readFileSync(pathOf(name), 'utf8')
const pipe = (text: string, ...args: readonly string[]) =>
  runCli(['diagnose', ...args], { input: Readable.from([Buffer.from(text)]) })

describe.each(['3.4', '3.5'])('a log of etcd %s', (version) => {
  test.each<[string, (line: string) => string]>([
    ['no prefix', (line) => line],
    ['the prefix of journalctl', (line) => `Dec 26 11:33:35 db1 etcd[412]: ${line}`],
    ['the prefix of docker compose', (line) => `kv1-1  | ${line}`],
    ['the prefix of kubectl', (line) => `[pod/kv-0/etcd] 2026-12-26T11:33:35.685418Z ${line}`],
    ["Docker's JSON around each line", (line) => JSON.stringify({ log: line, stream: 'stderr' })],
  ])('with %s', async (_, wrap) => {
    const failed = await pipe(log(`${version}-name`).replace(/.+/g, wrap))
    const healthy = await pipe(log(`${version}-healthy`).replace(/.+/g, wrap), '-')

    expect(failed.out).toMatch(/^stdin:\d+: .*\n.*\[name-not-in-initial-cluster\]/m)
    expect(failed.code).toBe(1)
    expect(healthy).toMatchObject({
      code: 2,
      out: '',
      err: expect.stringContaining('does not mean'),
    })
  })
})

test('the printed command reproduces the cause', async () => {
  const { out } = await etcdsim('diagnose', pathOf('3.5-value'), '--json')
  const [{ command }] = JSON.parse(out).messages[0].causes

  expect(await etcdsim(...command.split(' ').slice(1))).toMatchObject({
    code: 0,
    out: expect.stringContaining('Use http://10.10.10.1:2380'),
  })
})

longTest('a log may be larger than a scenario', async () => {
  const file = writeTempFile('large.log', log('3.5-healthy').repeat(500) + log('3.5-name'))

  expect(await etcdsim('diagnose', file)).toMatchObject({ code: 1 })
})

test('no line of the log is printed', async () => {
  const { code, out } = await pipe('invalid value "http://u:hunter2@db" for flag -discovery: x\n')

  expect(code).toBe(1)
  expect(out).not.toContain('hunter2')
})

test('a timeout counts only if the member did not get ready afterwards', () => {
  const timeout = 'E | etcdserver: publish error: etcdserver: request timed out\n'

  expect(findKnownMessages(timeout + log('3.4-healthy'))).toEqual([])
  expect(findKnownMessages(log('3.4-healthy') + timeout + timeout)).toMatchObject([{ count: 2 }])
})

test('a specific error wins over the general one around it', () => {
  const line = 'error setting up initial cluster: cannot find local etcd member "a" in SRV records'

  expect(findKnownMessages(line)).toMatchObject([
    { known: { message: 'cannot find local etcd member' } },
  ])
})

test('standard input may also be a deployment file', async () => {
  expect(await pipe('ETCD_NAME=a\n')).toMatchObject({ code: 0 })
  expect(await pipe('ETCD_LISTEN_PEER_URLS=0.0.0.0:2380\n')).toMatchObject({
    code: 1,
    out: expect.stringContaining('+ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380'),
  })
})

test.each([
  ['no input', []],
  ['a log with other files', [pathOf('3.4-name'), 'test/fixtures/deployments/config-healthy.yml']],
  ['a log with --save', [pathOf('3.4-name'), '--save', 'never-written.yaml']],
])('%s is an error', async (_, args) => {
  expect(await etcdsim('diagnose', ...args)).toMatchObject({ code: 2, out: '' })
})

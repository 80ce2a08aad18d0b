// Files as people save them, and input that exceeds a limit.

import { truncateSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { MAX_DECOMPRESSED_BYTES, MAX_LINK_STEPS, MEBIBYTE } from '../../../src/base/limits.ts'
import { parseLinkSteps } from '../../../src/frontends/playground/added-step.ts'
import { etcdsim, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const BUTANE =
  'variant: flatcar\nversion: 1.0.0\nsystemd:\n  units:\n    - name: etcd-member.service\n'
const CLOUD_CONFIG = '#cloud-config\ncoreos:\n  units:\n    - name: etcd.service\n'
const IGNITION = '{"ignition": {"version": "3.3.0"}}\n'
const DOCUMENTS = { butane: BUTANE, cloud: CLOUD_CONFIG, ignition: IGNITION, run: IDLE_MACHINE }

const toUtf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')
const idle = writeTempFile('idle.yaml', IDLE_MACHINE)

async function expectRefusal(text: string, ...args: readonly string[]): Promise<void> {
  const { code, out, err } = await etcdsim(...args)
  expect([code, out + err]).toEqual([2, expect.stringContaining(text)])
}

describe.each(Object.entries(DOCUMENTS))('validate of %s', (name, text) => {
  test('names UTF-16 in either byte order, with or without its mark', async () => {
    for (const bytes of [toUtf16(text), toUtf16(text).swap16(), toUtf16(text).subarray(2)])
      await expectRefusal('encoded in UTF-16', 'validate', writeTempFile(name, bytes))
  })

  test('names a no-break space after a colon', async () => {
    const damaged = text.replace(/(- name|"version"|duration): /, '$1:\u00a0')

    await expectRefusal('no-break space', 'validate', '--strict', writeTempFile(name, damaged))
  })
})

test('a no-break space in a string does not hide another error', () =>
  expectRefusal(
    'Unknown key "titel"',
    'validate',
    writeTempFile('string.yaml', `${IDLE_MACHINE}titel: "Note:\u00a0one"\n`),
  ))

test('validate names the byte order mark of an Ignition config', () =>
  expectRefusal('byte order mark', 'validate', writeTempFile('mark.ign', `\ufeff${IGNITION}`)))

test('a folder does not run a cloud-config with a byte order mark', async () => {
  const { err } = await etcdsim('run', dirname(writeTempFile('mark.yaml', `\ufeff${CLOUD_CONFIG}`)))

  expect(err).toContain('mark.yaml, because it is user-data')
})

test.each([
  ['a steps file', '{"at":"1s","stop":"m1"}\n\n{"at":"2s","boot":"m1"}\n', 'a.jsonl'],
  ['a trace', ['inspect', 'trace', idle], 'a.ndjson'],
  ['a report', ['run', idle, '--bug', 'watch-gap', '--reporter', 'json'], 'a.json'],
] as const)('%s may have a mark and CRLF, and UTF-16 is named', async (_, source, name) => {
  const text = typeof source === 'string' ? source : (await etcdsim(...source)).out
  const path = writeTempFile(name, text)
  const scenario = writeTempFile('steps.yml', `${IDLE_MACHINE}steps-file: a.jsonl\n`)
  const args = {
    'a.jsonl': ['run', scenario],
    'a.ndjson': ['walk', path],
    'a.json': ['run', idle, '--failed', path],
  }[name]
  const clean = await etcdsim(...args)
  writeTempFile(name, `\ufeff${text.replaceAll('\n', '\r\n')}`)

  expect(await etcdsim(...args)).toEqual({ ...clean, code: 0 })
  writeTempFile(name, toUtf16(text))
  await expectRefusal('encoded in UTF-16', ...args)
})

describe('gzip data that expands beyond the limit', () => {
  const bomb = gzipSync(Buffer.alloc(MAX_DECOMPRESSED_BYTES + 1, '#'))
  const base64 = bomb.toString('base64')
  const contents = { compression: 'gzip', source: `data:;base64,${base64}` }
  const storage = { files: [{ path: '/etc/a', contents }] }

  test.each([
    ['user-data', bomb],
    ['user-data with a false length', Buffer.concat([bomb.subarray(0, -4), Buffer.of(9, 0, 0, 0)])],
    [
      'a cloud-config',
      `${CLOUD_CONFIG}write_files:\n  - path: /a\n    encoding: gz+b64\n    content: ${base64}\n`,
    ],
    ['Ignition', JSON.stringify({ ignition: { version: '3.3.0' }, storage })],
    ['Butane', `${BUTANE}storage: ${JSON.stringify(storage)}\n`],
  ])('is refused in %s', async (_, content) => {
    const scenario = 'cluster: { size: 1, user-data: bomb }\nduration: 5s\n'

    for (const args of [
      ['validate', writeTempFile('bomb', content)],
      ['run', writeTempFile('bomb.yml', scenario)],
    ])
      await expectRefusal(`${basename(args[1] ?? '')}: Gzip data in the user-data`, ...args)
  })
})

test('an oversized trace is refused', async () => {
  const part = gzipSync(Buffer.alloc(MEBIBYTE))
  const packed = writeTempFile('large.ndjson.gz', Buffer.concat(Array(501).fill(part)))
  const plain = writeTempFile('large.ndjson', '')
  truncateSync(plain, 257 * MEBIBYTE)

  await expectRefusal('expands to more than the limit of 500 MiB', 'walk', packed)
  await expectRefusal('a line that is longer than the limit of 256 MiB', 'walk', plain)
  await expectRefusal('larger than the limit of 128 MiB', 'playground', plain)
})

test('too many runs, requests at once and steps of a link are refused', async () => {
  const step = '{ at: 1s, put: { key: a, value: b }, repeat: 100000, every: 0s }'
  const burst = writeTempFile('burst.yml', `cluster: 1\nsteps: [${step}]\nduration: 5s\n`)
  const steps = (count: number) => JSON.stringify(Array(count).fill({ at: '1s', heal: true }))

  await expectRefusal('The number is too large', 'fuzz', '--runs', '1000000000000')
  await expectRefusal('100000 requests are sent at once', 'run', burst)
  expect(parseLinkSteps(steps(MAX_LINK_STEPS))).toHaveLength(MAX_LINK_STEPS)
  expect(() => parseLinkSteps(steps(MAX_LINK_STEPS + 1))).toThrow('LINK_TOO_LARGE')
})

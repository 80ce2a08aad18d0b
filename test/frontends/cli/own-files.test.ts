import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, IDLE_MACHINE, runCli, writeTempFile } from './run-cli.ts'

const FAILING = `${IDLE_MACHINE}expect: [{ at: 1s, leader: m1 }]\n`
const idle = writeTempFile('idle.yaml', IDLE_MACHINE)
const folder = dirname(idle)

test.each<[string, string | Buffer]>([
  ['scenario.yaml', IDLE_MACHINE],
  ['unfinished.yml', 'title: [\n'],
  ['scenario.json', '{ "cluster": 3, "duration": "5s" }'],
  ['scenario.txt', `# A comment\r\n${IDLE_MACHINE}`],
  ['user-data', '#cloud-config\nhostname: a\n'],
  ['user-data-with-mark', '\ufeff#cloud-config\nhostname: a\n'],
  ['user-data-in-utf-16', Buffer.from('\ufeff#cloud-config\n', 'utf16le')],
  ['user-data.gz', gzipSync('#cloud-config\n')],
  ['steps.ndjson', '{"at":"1s","crash":"m1"}\r\n{"at":"2s","boot":"m1"}\r\n'],
  ['cluster.test.ts', 'export {}\n'],
  ['boot-script', '#!/bin/sh\netcd\n'],
  ['node.tmpl', 'variant: flatcar\nversion: 1.0.0\n'],
  ['ignition.json', '{"ignition":{"version":"3.3.0"}}'],
])('no output replaces %s', async (name, content) => {
  const path = writeTempFile(name, content)

  for (const args of [
    ['walk', '--cast', path, idle],
    ['run', idle, '--reporter', `json=${path}`],
    ['serve', '--port', '0', '--record', path],
  ])
    expect(await etcdsim(...args)).toMatchObject({
      code: 2,
      err: expect.stringContaining('would replace a file of your own'),
    })
  expect(readFileSync(path)).toEqual(Buffer.from(content))
})

test.skipIf(IS_WINDOWS)('no output replaces a scenario through a link', async () => {
  const link = join(folder, 'link.xml')
  symlinkSync(writeTempFile('target.yaml', 'title: a draft\n'), link)

  expect(await etcdsim('run', idle, '--reporter', `junit=${link}`)).toMatchObject({ code: 2 })
})

test.each(['json', 'ndjson', 'junit', 'tap', 'pretty'])(
  'a report in %s replaces an earlier one',
  async (name) => {
    const args = ['run', idle, '--reporter', `${name}=${writeTempFile(`${name}.out`, '')}`]

    expect([(await etcdsim(...args)).code, (await etcdsim(...args)).code]).toEqual([0, 0])
  },
)

longTest('a recording replaces an earlier one, unless that has been made a test', async () => {
  const path = join(folder, 'session.yaml')
  const record = async () => {
    const args = ['serve', '--port', '0', '--record', path]
    return (await runCli(args, { interrupted: () => Promise.resolve() })).code
  }

  expect([await record(), await record()]).toEqual([0, 0])
  writeTempFile('session.yaml', `${readFileSync(path, 'utf8')}expect: [{ at: 0s, healthy: false }]`)
  expect(await record()).toBe(2)
  writeTempFile('session.yaml', 'Some notes')
  expect(await record()).toBe(2)
})

test('shrinking keeps a file of the user that is where the shrunk one would be', async () => {
  mkdirSync(join(folder, 'own/shrunk-1'), { recursive: true })
  const path = writeTempFile('own/shrunk-1/shrunk.yaml', FAILING)

  const { err } = await etcdsim('run', path, '--output', join(folder, 'own'))

  expect(err).toContain('shrunk-1-2/shrunk.yaml')
  expect(readFileSync(path, 'utf8')).toBe(FAILING)
})

test('a shrunk file replaces only the saved failure of the same scenario', async () => {
  const output = join(folder, 'shrunk')
  mkdirSync(join(folder, 'other'))

  for (const name of ['障害.yaml', '復旧.yaml', 'a.yaml', 'other/a.yaml', 'a.yaml', 'other/a.yaml'])
    await etcdsim('run', writeTempFile(name, FAILING), '--output', output)

  expect(readdirSync(output).sort()).toEqual(['a-1', 'a-1-2', '復旧-1', '障害-1'])
  expect(readFileSync(join(output, 'a-1-2/shrunk.yaml'), 'utf8')).toContain('other/a.yaml')
})

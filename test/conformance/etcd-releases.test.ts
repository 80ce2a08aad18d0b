import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { sampleCases } from '../support/long-suite.ts'
import { etcdRelease } from './etcd-releases/kind.ts'

const folderOf = (version: string): string =>
  fileURLToPath(new URL(`../fixtures/etcd-${version}`, import.meta.url))

describe.each(['3.5', '3.6'] as const)('etcd %s', (version) => {
  const driver = etcdRelease(version)

  for (const { name, read } of sampleCases(driver.list(folderOf(version)))) {
    test(`matches the recording ${name}`, () => expect(driver.play(read())).toBeUndefined())
  }
})

/** Changes one recorded value, to check that the driver detects it. */
test.each(
  sampleCases([
    ['flags/debug', '"exitCode": 2', '"exitCode": 1', 'exit: 2, recorded 1'],
    ['flags/name-only', '8e9e05c52164694d', '8e9e05c52164694e', 'log lacks'],
    ['health/healthy', '"status":404', '"status":200', 'step 14 (http)'],
    ['health/healthy', '"reason":""', '"reason":"x"', 'step 4 (http)'],
    ['health/healthy', 'ready to serve client requests', 'starting an etcd server', 'log lacks'],
    ['versions/skipped-version', '"exits":[2]', '"exits":[1]', 'step 12 (exits)'],
  ] as const),
)('in %s, reports a change to %s', (name, before, after, expected) => {
  const recorded = readFileSync(`${folderOf('3.6')}/${name}.json`, 'utf8')

  expect(recorded).toContain(before)
  expect(etcdRelease('3.6').play(recorded.replace(before, after))).toContain(expected)
})

test('the answers of one release do not pass for another', () => {
  const [gateway] = etcdRelease('3.6').list(`${folderOf('3.6')}/v3-keys/gateway.json`)

  expect(etcdRelease('3.5').play(gateway?.read() ?? '')).toContain('status: 405, recorded 501')
})

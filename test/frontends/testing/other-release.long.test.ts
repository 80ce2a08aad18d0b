import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { always, check, simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { packageVersion } from '../../../src/harness/files/package.ts'

const folder = mkdtempSync(join(tmpdir(), 'release-'))

afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

const passing = (world: World) => world.advance('1s')

async function saveReplay(name: string, changes: object): Promise<void> {
  await expect(simulate(1, { name }, () => expect(1).toBe(2))).rejects.toThrow()
  const replay = JSON.parse(readFileSync(`.etcdsim/${name}.json`, 'utf8'))
  expect(replay.release).toBe(packageVersion())
  writeFileSync(join(folder, name), JSON.stringify({ ...replay, ...changes }))
  vi.stubEnv('ETCDSIM_REPLAY', join(folder, name))
}

test.each([
  ['1.9.0', '1.9.0'],
  [undefined, '1.4'],
])('a replay with the release %s fails if it passes', async (release, named) => {
  const name = 'foreign-replay'
  await saveReplay(name, { release })
  const message = new RegExp(`from etcdsim ${named},.*bug may remain.*vitest run`, 's')

  await expect(simulate(1, { name }, passing)).rejects.toThrow(message)
  await expect(check(1, { name }, passing)).rejects.toThrow(message)
})

test('a replay of this release may pass', async () => {
  await saveReplay('own-replay', {})

  await expect(simulate(1, { name: 'own-replay' }, () => 'fixed')).resolves.toBe('fixed')
})

test('a shrunk file names its etcd version, and as an example its release', async () => {
  const options = { seed: 1, runs: 1, faults: false } as const
  const properties = [always('no leader', ({ leaders }) => leaders.length === 0)]
  const message = await check(1, { ...options, properties }).catch(String)
  const [, path = ''] = /Scenario of this run: (.*)/.exec(`${message}`) ?? []
  const text = readFileSync(path, 'utf8')
  expect(text).toMatch(/^etcd-version: "3.6"$/m)
  const example = join(folder, 'kept.yaml')
  writeFileSync(example, text.replace(packageVersion(), '1.3.0'))
  const log = vi.spyOn(console, 'error').mockImplementation(() => {})

  const fixed = [always('no leader', () => true)]
  await check(1, { ...options, properties: fixed, examples: [example] })

  expect(log.mock.calls.join()).toContain('kept.yaml is from etcdsim 1.3.0,')
})

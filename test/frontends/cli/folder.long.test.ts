// A folder of scenarios that share a base with two versions, under each command.

import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path/posix'
import { afterEach, expect, test, vi } from 'vitest'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'
import { loadScenario } from '../../../src/harness/files/load-scenario.ts'
import { etcdsim, runCli } from './run-cli.ts'

const BASE = 'etcd-version: ["3.5", "3.6"]\ncluster: 1\n'
const PASSING = 'extends: ../base.yaml\nduration: 5s\n'
/** Holds only on 3.5. */
const ON_35 = '{ at: 5s, event: { kind: etcd.started, etcdVersion: "3.5" } }'
const FAILING = `${PASSING}expect: [${ON_35}]\n`

afterEach(() => void vi.unstubAllEnvs())

/** Returns a function that gives the path of a file in a new, readable folder. */
function createFolder(files: Readonly<Record<string, string>>): (name?: string) => string {
  const root = mkdtempSync(join(tmpdir(), 'folder-'))
  vi.stubEnv('ETCDSIM_ALLOW_READ', root)
  for (const [name, text] of Object.entries({ 'base.yaml': BASE, ...files })) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  return (name = '') => join(root, name)
}

const verdictsOf = ({ out }: { out: string }) =>
  out.match(/^(ok|FAILED) +\S+/gm)?.map((line) => line.replace(/ +/, ' '))

test('run takes each version of each scenario, and not the base', async () => {
  const at = createFolder({ 'cases/a.yaml': FAILING })

  const outcome = await etcdsim('run', at())

  expect([outcome.code, outcome.err]).toEqual([1, ''])
  expect(verdictsOf(outcome)).toEqual(['ok a@3.5', 'FAILED a@3.6'])
  expect(outcome.out).toMatch(/Reproduce: .* --etcd-version 3\.6\n/)
})

test('a file without a duration is an error unless another extends it', async () => {
  const at = createFolder({ 'cases/a.yaml': PASSING, 'forgotten.yaml': 'cluster: 1\n' })

  const { code, err } = await etcdsim('run', at())

  expect([code, err.match(/\w+\.yaml:\d+/g)]).toEqual([2, ['forgotten.yaml:1']])
  expect((await etcdsim('validate', at('base.yaml'), at('cases/a.yaml'))).code).toBe(0)
  expect((await etcdsim('validate', at('base.yaml'))).code).toBe(2)
})

test('a base outside the project is not read', async () => {
  const at = createFolder({ 'cases/a.yaml': PASSING })
  vi.unstubAllEnvs()

  const { code, err } = await etcdsim('run', at('cases/a.yaml'))

  expect([code, err]).toEqual([2, expect.stringMatching(/a.yaml:1:10: .*FILE_NOT_ALLOWED/)])
})

test('the reporters and --failed keep the versions apart', async () => {
  const at = createFolder({ 'cases/a.yaml': FAILING })
  const reporters = ['json', 'junit', 'tap', 'html'].flatMap((one) => [
    '--reporter',
    `${one}=${at(one)}`,
  ])
  const read = (name: string) => readFileSync(at(name), 'utf8')

  const { out } = await etcdsim('run', at('cases'), '--reporter', 'github', ...reporters)

  expect(out).toContain('title=a@3.6%2C seed 1')
  expect(JSON.parse(read('json')).runs).toMatchObject([
    { etcdVersion: '3.5', verdict: 'passed' },
    { etcdVersion: '3.6', verdict: 'failed' },
  ])
  expect(read('junit')).toMatch(/\(etcd 3.5\)" tests="1" failures="0".*\(etcd 3.6\)" tests="1"/s)
  expect(read('tap')).toMatch(/^ok 1 - a@3.5.*^not ok 2 - a@3.6/ms)
  const { report, scenarios } = JSON.parse(
    /id="embedded-content">(.*?)<\/script>/.exec(read('html'))?.[1] ?? '',
  )
  expect(report.results).toMatchObject([
    { passed: 1 },
    { failed: 1, failures: [{ link: expect.stringContaining('etcd=3.6') }] },
  ])
  expect(Object.keys(scenarios[0].edits)).toEqual(['../base.yaml', 'scenario'])
  expect(verdictsOf(await etcdsim('run', '--failed', at('json')))).toEqual(['FAILED a@3.6'])
  writeFileSync(at('base.yaml'), BASE.replace('3.6', '3.7'))
  expect(verdictsOf(await etcdsim('run', '--failed', at('json')))).toContain('FAILED a@3.7')
})

test('shards and resume files keep the versions apart, and notice a changed base', async () => {
  const at = createFolder({ 'cases/a.yaml': FAILING })
  const run = (...args: string[]) =>
    etcdsim('run', at('cases'), '--resume', at('out/1.ndjson'), ...args)
  const merge = async () => (await etcdsim('merge-reports', at('out'))).out

  await run('--seeds', '1..2', '--shard', '1/2')
  expect(await merge()).toContain('2 of 4 runs have a result')
  await run('--seeds', '1..2', '--shard', '2/2')
  await run('--seeds', '3..3')
  expect(await merge()).toMatch(/a.yaml@3.5 3 of 3 as.*a.yaml@3.6 0 of 3 as/s)
  writeFileSync(at('base.yaml'), BASE.replace('3.6', '3.4'))
  await run()
  expect(await merge()).not.toContain('@3.6')
})

test('a sometimes property must be met on each version', async () => {
  const property = '{ sometimes: { event: { kind: etcd.started, etcdVersion: "3.5" } } }'
  const at = createFolder({ 'cases/a.yaml': `${PASSING}from: power-on\nproperties: [${property}]` })

  const { code, out, err } = await etcdsim('run', at('cases'), '--seeds', '1..2')

  expect([code, out + err]).toEqual([1, expect.stringContaining('on etcd 3.6 was never true')])
})

test('--update edits only the named file', async () => {
  const base = `${BASE}steps: [{ at: 3s, put: { key: a, value: new } }]
expect: [{ at: 4s, store: { a: stale }, on: m1 }]\n`
  const own = `${PASSING}expect: [{ at: 5s, store: { a: old }, on: m1 }]\n`
  const at = createFolder({ 'base.yaml': base, 'cases/a.yaml': own })

  const { code, out, err } = await etcdsim('run', at('cases/a.yaml'), '--update')

  expect(readFileSync(at('cases/a.yaml'), 'utf8')).toBe(own.replace('old', 'new'))
  expect(readFileSync(at('base.yaml'), 'utf8')).toBe(base)
  expect([code, err]).toEqual([1, expect.stringContaining('base.yaml:4 is inherited')])
  expect(out).toMatch(/Source: .*base.yaml:4:10/)
})

test('a further failure names its base', async () => {
  const at = createFolder({
    'base.yaml': `${BASE}expect: [{ at: 5s, leader: none }]\n`,
    'cases/a.yaml': `${PASSING}expect: [{ at: 4s, healthy: false }]\n`,
  })

  expect((await etcdsim('run', at('cases'))).out).toMatch(/\(line 3 of .*base.yaml\)/)
})

test('--watch runs again when the base changes', async () => {
  const at = createFolder({ 'cases/a.yaml': PASSING })
  let out = ''
  let end = (): void => undefined
  const interrupted = new Promise<void>((resolve) => {
    end = resolve
  })

  await runCli(['run', at('cases/a.yaml'), '--watch'], {
    interrupted: () => interrupted,
    out: (text) => {
      out += text
    },
    err: (text) => {
      if (!text.startsWith('Waiting for changes')) return
      if (out.includes('@3.7')) end()
      else writeFileSync(at('base.yaml'), 'etcd-version: ["3.7"]\ncluster: 1\n')
    },
  })

  expect(verdictsOf({ out })).toEqual(['ok a@3.5', 'ok a@3.6', 'ok a@3.7'])
})

test('a shrunk file stands alone, and has the version that failed', async () => {
  const at = createFolder({ 'cases/a.yaml': FAILING })
  await etcdsim('fuzz', at('cases/a.yaml'), '--runs', '1', '--output', at('out'))
  writeFileSync(at('base.yaml'), '')

  const file = at('out/a_3.6-1/shrunk.yaml')

  expect(loadScenario(file).etcdVersion).toBe('3.6')
  expect((await etcdsim('run', file)).code).toBe(1)
})

test('walk shows the first version', async () => {
  const at = createFolder({ 'cases/a.yaml': PASSING })

  expect((await etcdsim('walk', at('cases/a.yaml'))).out).toContain('etcd 3.5')
})

test('a run with a workload reports its failed requests and its longest outage', async () => {
  const steps = '[{ at: 3s, workload: { for: 6s }, as: load }, { at: 4s, crash: m1, duration: 1s }]'
  const at = createFolder({ 'a.yaml': `cluster: 1\nsteps: ${steps}\nduration: 15s\n` })

  const { out } = await etcdsim('run', at('a.yaml'), '--reporter', `json=${at('json')}`)
  const [{ failed, requests }] = JSON.parse(readFileSync(at('json'), 'utf8')).runs[0].traffic

  expect(failed).toBeGreaterThan(0)
  expect(out).toContain(
    `\n  load: ${failed} of ${requests} requests failed; the longest outage was `,
  )
  expect((await etcdsim('run', at('a.yaml'), '--seeds', '1..2')).out).toMatch(
    /s with seed [12]\.\n/,
  )
})

test('the library inherits the duration and the expectations of a base', async () => {
  const at = createFolder({ 'base.yaml': `${BASE}expect: [${ON_35}]\nduration: 7s\n` })
  const base = { extends: at('base.yaml') }
  const options = { runs: 2, seed: 1, faults: false } as const

  await simulate({ ...base, 'etcd-version': '3.5' }, {}, (world) => {
    expect(world.simulation.scenario).toMatchObject({ endsAt: 7e6, etcdVersion: '3.5' })
  })
  await check({ ...base, 'etcd-version': '3.5' }, options)
  await expect(check({ ...base, 'etcd-version': '3.6' }, options)).rejects.toThrow('etcd.started')
  await expect(check(base, options)).rejects.toThrow('the scenario lists 3.5, 3.6')
  await expect(
    simulate(
      { ...loadScenario(base.extends), steps: [{ at: '1s', crash: 'm1' }] },
      {},
      () => undefined,
    ),
  ).rejects.toThrow("Extend its file instead: { extends: '")
})

test('the clients that a search adds are not reported as a workload of the scenario', async () => {
  const at = createFolder({ 'a.yaml': 'cluster: 3\nduration: 20s\n' })

  const { out } = await etcdsim('fuzz', at('a.yaml'), '--seeds', '1..4', '--output', at('out'))

  expect(out).toMatch(/[1-4] of 4 runs had clients/)
  expect(out).not.toContain('longest outage')
})

// Law: two spellings of a scenario agree. That covers a base and its flattened file, a region and the list
// of its machines, and a list of versions and each alone, under each entry point. It has no exception.

import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { Random } from '../../../src/base/random.ts'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'
import { always, type Run, runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { etcdsim, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { listSeeds } from './generate.ts'

/** The arguments of etcd, which a fingerprint covers, keep the flags that later ones override. */
const summarize = ({ verdict, expectations, trace }: Run) => ({
  verdict: verdict.kind,
  claims: expectations.map(({ holds }) => holds),
  events: [...trace].flatMap(({ t, machine, event }) =>
    event.kind.startsWith('raft.') ? `${t} ${machine} ${event.kind}` : [],
  ),
})

test.each(listSeeds(3, 200))(
  'a scenario with a base agrees with its flattened file: %s',
  (seed) => {
    const random = new Random(seed)
    const draw = () => ({
      version: random.pick(['3.4', '3.5', '3.6']),
      latency: `${random.between(1, 9)}ms`,
      link: `${random.between(1, 400)}ms`,
      action: random.pick(['accept', 'drop']),
      timeout: random.pick([500, 1000, 1500]),
      region: random.pick(['eu', 'us']),
    })
    const write = (values: Partial<ReturnType<typeof draw>>) => ({
      'etcd-version': values.version,
      cluster: { size: 3, flags: values.timeout && [`--election-timeout=${values.timeout}`] },
      machines: [
        { name: 'm1', region: 'eu' },
        { name: 'm2', region: values.region },
      ],
      network: {
        latency: values.latency,
        links: values.link && [{ from: 'm1', to: 'm2', latency: values.link }],
        firewall: values.action && [{ from: 'm3', to: 'm1', port: 2380, action: values.action }],
      },
    })
    const inherited = draw()
    const own = Object.fromEntries(Object.entries(draw()).filter(() => random.chance(70)))
    const rest = { seed, expect: [{ by: '6s', healthy: true }], duration: '6s' }
    const run = (input: object) =>
      runScenario(
        scenario(JSON.parse(JSON.stringify(input)), { read: () => stringify(write(inherited)) }),
      )

    expect(summarize(run({ extends: 'base.yaml', ...write(own), ...rest }))).toEqual(
      summarize(run({ ...write({ ...inherited, ...own }), ...rest })),
    )
  },
)

test.each(listSeeds(2, 100))('a region agrees with the list of its machines: %s', (seed) => {
  const random = new Random(seed)
  const machines = ['m1', 'm2', 'm3', 'm4'].map((name) => ({
    name,
    region: name === 'm1' || random.chance(60) ? 'eu' : 'us',
  }))
  const joins = random.chance(75)
  const list = machines.flatMap(({ name, region }) =>
    region === 'eu' && (joins || name !== 'm4') ? name : [],
  )
  const cutOff = random.pick(['m3', joins ? 'm4' : 'm2', joins ? 'm4' : 'm1'])
  const decide = (eu: string | string[], isInCode: boolean) => {
    const claim = { store: { '/a': null }, on: eu }
    const written = { ...claim, store: { '/a': '1' } }
    const input: ScenarioInput = {
      seed,
      cluster: { size: 3, spares: 1 },
      machines,
      steps: [
        ...(joins ? [{ at: '8s', join: 'm4' } as const] : []),
        { at: '16s', isolate: cutOff },
        { at: '20s', put: { key: '/a', value: '1', to: 'leader' } },
        { at: '22s', 'slow-disk': { machine: eu, by: '1ms' } },
      ],
      expect: [{ at: '21s', ...written }],
      properties: isInCode ? [] : [{ sometimes: written }],
      duration: '23s',
    }
    const run = runScenario(scenario(input), {
      properties: isInCode ? [always('empty', claim)] : [],
    })
    return { ...summarize(run), failures: run.failures.map(({ kind, at }) => [kind, at]) }
  }

  for (const isInCode of [false, true])
    expect(decide('eu', isInCode)).toEqual(decide(list, isInCode))
})

test('a list of versions is run whole or refused, by each entry point', async () => {
  // etcd 3.6 no longer has this flag.
  const input = {
    'etcd-version': ['3.5', '3.6'],
    cluster: { size: 1, flags: ['--enable-v2'] },
    duration: '5s',
  }
  const file = writeTempFile('versions.yaml', stringify(input))
  const alone = input['etcd-version'].map((version) =>
    runScenario(scenario({ ...input, 'etcd-version': version })),
  )
  const refusal = /lists 3\.5, 3\.6.*\{ extends: '.+', 'etcd-version': '3\.5' \}/s

  expect(alone.map(({ verdict }) => verdict.kind)).toEqual(['passed', 'failed'])
  const { code, out } = await etcdsim('run', file, '--jobs', '1')
  expect(code).toBe(1)
  for (const { fingerprint } of alone) expect(out).toContain(fingerprint)
  expect((await etcdsim('inspect', 'journal', file)).err).toContain('This is etcd 3.5')
  for (const argument of [scenario(input), loadScenario(file)]) {
    expect(() => runScenario(argument)).toThrow(refusal)
    await expect(simulate(argument, {}, () => {})).rejects.toThrow(refusal)
    await expect(check(argument, { runs: 1 })).rejects.toThrow(refusal)
    await expect(check(argument, { runs: 1 }, () => {})).rejects.toThrow(refusal)
  }
  await expect(simulate(input, {}, () => {})).rejects.toThrow(refusal)
})

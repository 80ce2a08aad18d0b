// A known bug sets a run aside for its own consequences, and for no other failure of that run.

import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { check, type World } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import { inFirstRun } from '../../search/subjects.ts'

const SCENARIO = {
  'etcd-version': '3.5',
  cluster: { size: 3, spares: 1, bootstrap: 'discovery-v2' },
} as const
const OPTIONS = { seed: 1, runs: 1, from: 'power-on', shrinkTime: '0s' } as const

/** Sets off `registered-but-never-started`. */
const CRASH: Step = {
  at: '0s',
  when: { kind: 'discovery.registered', machine: 'm1' },
  crash: 'm1',
  duration: '1s',
}
const BAD_BOOT: Step = { at: '10s', boot: { machine: 'm4', flags: ['--election-timeout=1'] } }

const awaitHealth = async (world: World) => {
  await world.advance('15s')
  await world.eventually({ healthy: true }, { within: '5s' })
}

test('a body that times out for a known bug does not hide an exit', async () => {
  const faults = fc.constant([CRASH, BAD_BOOT])

  await expect(check(SCENARIO, { ...OPTIONS, faults }, awaitHealth)).rejects.toThrow(
    /^etcd .* on m4.*election-timeout/,
  )
})

test('nor does it hide an expectation of the scenario that was false before', async () => {
  const scenario = {
    ...SCENARIO,
    expect: [{ never: { event: { kind: 'machine.crashed' } }, until: '10s' }],
  } as const

  await expect(
    check(scenario, { ...OPTIONS, faults: fc.constant([CRASH]) }, awaitHealth),
  ).rejects.toThrow(/machine.crashed/)
})

test('the panic of a known bug does not hide a later exit', async () => {
  const text = readFileSync('scenarios/upstream/snapshot-installed-again.yaml', 'utf8')
  const { steps, 'expected-failure': _, ...scenario } = parse(text)
  scenario.cluster.spares = 1
  const boot: Step = { at: '38s', boot: { machine: 'm4', flags: ['-addr=nowhere'] } }
  const options = { ...OPTIONS, faults: fc.constant([...steps, boot]) }
  const search = check({ ...scenario, 'allow-etcd-failure': true }, options, (world) =>
    world.advance('41s'),
  )

  await expect(search).rejects.toThrow(/etcd exited on m4/)
})

test('a search with a body goes on after its only run was set aside', async () => {
  const faults = inFirstRun([CRASH])

  const result = await check(SCENARIO, { ...OPTIONS, faults }, awaitHealth)

  expect(result).toMatchObject({ runs: 2, exemptions: [{ kind: 'set-aside', runs: 1 }] })
})

test('a search without a body makes 30 runs before it fails for having set all aside', async () => {
  const cluster = { size: 2, bootstrap: 'discovery-v2', 'boot-at': ['3s', '10s'] } as const
  const scenario = {
    ...SCENARIO,
    cluster,
    discovery: { service: 'registry' },
    duration: '16s',
  } as const
  const faults = { kinds: ['kill'], after: '6s', within: '8s' } as const

  const seeds: string[] = []
  const search = check(scenario, { ...OPTIONS, faults, onRun: ({ seed }) => seeds.push(seed) })

  await expect(search).rejects.toThrow(/every run in which a fault had an effect was set aside/)
  expect(seeds).toHaveLength(30)
})

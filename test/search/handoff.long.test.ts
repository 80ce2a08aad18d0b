import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import { ETCD_VERSIONS } from '../../src/base/version.ts'
import { check, eventually, simulate, type World } from '../../src/frontends/testing/testing.ts'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { FAULT_KINDS } from '../../src/search/faults/catalogue.ts'
import { type FaultOptions, toMicros } from '../../src/search/faults/space.ts'
import { createCluster, createHandoff, handOff } from './handoff.ts'
import { createSubject, listSeeds, nameExemptions } from './subjects.ts'

describe.each(ETCD_VERSIONS)('every machine of etcd %s is replaced twice', (version) => {
  const options = { seed: 1, runs: 2, strict: true }

  test('by a scenario with generated faults', async () => {
    expect((await check(createHandoff(version), options)).exemptions).toEqual([])
  })

  test('by a test with generated faults', async () => {
    const { exemptions } = await check(createCluster(version), options, handOff)

    // On etcd 0.4, about one run in ten hits this known bug.
    expect(['', 'told-it-was-removed']).toContain(nameExemptions({ exemptions }))
  })
})

test.each(['0.4', '3.6'])(
  'the report and properties see only the last machines of etcd %s',
  (version) => {
    const moved = eventually('moved', ({ currentMembers }) => currentMembers.join() === 'm7,m8,m9')
    const run = runScenario(scenario(createHandoff(version)), { properties: [moved] })

    expect(run.report()).toMatchObject({
      failures: [],
      diagnoses: [],
      isHealthy: true,
      clusters: [{ listedBy: ['m7', 'm8', 'm9'] }],
    })
  },
)

test("a test's endpoints and default hosts follow the members, with or without a leader", () =>
  simulate(createCluster('3.6'), {}, async (world) => {
    const hosts: string[] = []
    await handOff(world)
    await world.runApp((host) => world.v3(host).put(`${hosts.push(host)}`, ''))
    await world.apply({ crash: ['m7', 'm8', 'm9'] })

    expect([hosts.sort(), world.members]).toEqual(Array(2).fill(['m7', 'm8', 'm9']))
    expect(world.endpoints).toEqual([7, 8, 9].map((n) => `http://10.10.10.${n}:2379`))
  }))

describe('generated faults', () => {
  const listCrashes = (text: string, options: FaultOptions) =>
    listSeeds(6).flatMap((seed) => {
      const faults = {
        kinds: ['crash'],
        exclude: ['workload'],
        max: 1,
        maxDuration: '1s',
        ...options,
      } as const
      return createSubject(text, { faults }, seed).run().faults
    })

  test('hit no machine that has left', () => {
    const text = 'cluster: 2\nsteps: [{ at: 9s, replace-member: m1 }]\nduration: 25s'
    const crashes = JSON.stringify(listCrashes(text, { after: '20s' }))

    expect([crashes.includes('m1'), crashes.includes('m2')]).toEqual([false, true])
  })

  test.each(['replace-member', 'crash'])("keep the quorum after the scenario's own %s", (step) => {
    const text = `cluster: 3\nsteps: [{ at: 40s, ${step}: m1 }]\nduration: 60s`
    const others = listCrashes(text, { keepQuorum: true, after: '10s' }).filter(
      (fault) => !JSON.stringify(fault).includes('m1'),
    )

    expect(others.filter(({ at }) => toMicros(at) > seconds(25))).toEqual([])
  })

  test("may delay a scenario's own request under a test with a body", async () => {
    const subject = { cluster: 1, steps: [{ at: '6s', put: { key: '/a' } }] }
    const faults = [{ at: '1s', crash: 'm1', duration: '20s' }]

    await simulate(subject, { faults }, (world) => world.advance('5s'))
  })
})

describe('a generated replacement', () => {
  const options = {
    seed: 1,
    runs: 8,
    shrinkTime: '0s',
    faults: { kinds: ['replace-member'] },
  } as const
  const crashAndWrite = async (world: World) => {
    await world.apply({ crash: 'm3' })
    await world.advance('10s')
    await world.eventually(() => world.apply({ put: { key: '/a', value: '1' } }))
  }

  test('that the test asks for counts as its own step', async () => {
    await expect(check(3, options, crashAndWrite)).rejects.toThrow('eventually() timed out')
  })

  test('hides no failure while the cluster still works', async () => {
    const result = check(
      3,
      {
        ...options,
        runs: 1,
        faults: fc.constant([{ at: '60s', 'replace-member': 'm1', duration: '1s' }]),
      },
      async (world) => {
        await world.apply({ stop: 'm3' })
        await world.advance('1m')
        if (world.simulation.world.replacements.length > 0) throw new Error('my own error')
      },
    )

    await expect(result).rejects.toThrow('my own error')
  })

  test('is no default for a test that takes a member down for good', async () => {
    const exclude = FAULT_KINDS.filter((kind) => kind !== 'replace-member')

    await expect(check(3, { faults: { exclude } }, crashAndWrite)).rejects.toThrow(
      'None of the fault kinds',
    )
  })
})

test("a replacement ends although a lagging peer gives the joiner its predecessor's ID", () => {
  const { trace, failures } = runScenario(loadScenario('test/fixtures/stale-member-id.yaml'))

  expect(failures).toEqual([])
  expect(
    [...trace.of(new Set(['member-change.finished']))].map(({ machine }) => machine),
  ).toContain('m2')
  expect(
    [...trace.of(new Set(['machine.crashed']))].filter(
      ({ event }) => Object(event).disk === 'wiped',
    ),
  ).toHaveLength(2)
})

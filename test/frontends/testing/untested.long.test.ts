// A search either tests each part of a test, or says that it has not.

import assert from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { v3Api } from '../../../src/analysis/invariants/v3/v3-api.ts'
import {
  always,
  check,
  eventually,
  simulate,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { FAULT_KINDS } from '../../../src/search/faults/catalogue.ts'

const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
const readSummary = () => printed.mock.calls.join('\n')
afterEach(() => printed.mockClear())

const QUICK = { seed: 1, runs: 20, shrinkTime: '0s' } as const

/** Sends eight writes, and tolerates no failure. */
async function probe(world: World): Promise<void> {
  for (let index = 0; index < 8; index += 1) {
    await world.advance('1s')
    const etcdctl = { run: 'put /probe 1 --command-timeout=2s', to: 'm1' }
    assert((await world.apply({ etcdctl, 'allow-failure': true })).ok, 'the probe failed')
  }
}

describe('faults meet the requests of a body', () => {
  test('after the last call of an application', async () => {
    const body = async (world: World) => {
      await world.runApp(() => world.v3('m2').put('/seed', '1').then(Object, Object), { on: 'a' })
      await world.eventually({ healthy: true })
      await world.advance('25s')
      await probe(world)
    }

    await expect(check(3, { ...QUICK, hosts: ['a'] }, body)).rejects.toThrow('the probe failed')
  })

  test('after `heal: true`', async () => {
    const body = async (world: World) => {
      await world.apply({ heal: true })
      await probe(world)
    }

    await expect(check(3, QUICK, body)).rejects.toThrow('the probe failed')
  })

  test('that is the only one among long waits', async () => {
    const body = async (world: World) => {
      await world.advance('30m')
      const etcdctl = { run: 'get /a --consistency=s', to: 'm1' }
      assert((await world.apply({ etcdctl, 'allow-failure': true })).ok, 'the probe failed')
      await world.advance('30m')
    }
    const options = { ...QUICK, faults: { kinds: ['crash'] } } as const

    await expect(check(3, options, body)).rejects.toThrow('the probe failed')
  })

  test.each([
    ['is lost', 'isolate', null],
    ['is stored, although it fails', 'drop-response', '1'],
  ] as const)('so that a write to a healthy cluster %s', async (_, kind, stored) => {
    const body = async (world: World) => {
      await world.runApp(() => world.v3('m2').put('/seed', '1').then(Object, Object), { on: 'a' })
      await world.advance('1m')
      await world.eventually({ healthy: true })
      const { ok } = await world.apply({ put: { key: '/a', value: '1' }, 'allow-failure': true })
      await world.apply({ 'stop-faults': true })
      await world.eventually({ healthy: true })
      const { value } = await world.apply({ get: { key: '/a' } })
      assert(ok || value !== stored, 'the write has failed')
    }
    const options = { ...QUICK, hosts: ['a'], faults: { kinds: [kind] } }

    await expect(check(3, options, body)).rejects.toThrow('the write has failed')
  })

  test('so that the member that it asks has missed an earlier write', async () => {
    const body = async (world: World) => {
      await world.advance('5m')
      const { ok } = await world.apply({ put: { key: '/a', to: 'm1' }, 'allow-failure': true })
      await world.advance('1m')
      const etcdctl = { run: 'get /a --consistency=s', from: 'operator', to: 'm3' }
      const read = await world.apply({ etcdctl, 'allow-failure': true })
      await world.advance('5m')
      assert(!ok || !read.ok || read.output.includes('/a'), 'the read is stale')
    }
    const options = { ...QUICK, runs: 100, faults: { kinds: ['partition'], max: 1 } } as const

    await expect(check(3, options, body)).rejects.toThrow('the read is stale')
  })

  test('but not after `stop-faults`, whose requests do not count as untested', async () => {
    const { untested } = await check(3, QUICK, async (world) => {
      await world.advance('10s')
      await world.apply({ 'stop-faults': true })
      await world.advance('1m')
      await probe(world)
    })

    expect(untested).toEqual([])
    expect(readSummary()).not.toContain('Not tested')
  })
})

describe('the requests that no fault has disturbed', () => {
  const faults = { kinds: ['isolate'], within: '2s', maxDuration: '1s' } as const
  const options = { ...QUICK, runs: 5, faults }

  test('are in the summary and the result, and do not fail `strict`', async () => {
    const { untested } = await check(3, { ...options, strict: true }, async (world) => {
      await world.advance('25s')
      await probe(world)
    })

    expect(untested).toMatchObject([{ kind: 'requests', name: 'etcdctl put' }])
    expect(readSummary()).toMatch(
      'Not tested: no fault disturbed `etcdctl put`. Raise `runs`, or widen `after`, `within`',
    )
  })

  test.each(['kill', 'crash'] as const)(
    'include those long after a %s of an application',
    async (kind) => {
      const faults = { within: '5s', max: 1, kinds: [kind] } as const
      const { untested } = await check(
        3,
        { ...QUICK, runs: 5, hosts: ['a'], faults },
        async (world) => {
          const app = () => world.v3('m1').put('a', '1').then(Object, Object)
          await world.runApp(app, { on: 'a', duration: '5m', allow: ['no-etcd'] })
          await world.advance('2m')
          await world.apply({ put: { key: 'b', value: '1' }, 'allow-failure': true })
        },
      )

      expect(untested).toContainEqual(expect.objectContaining({ name: 'put' }))
    },
  )

  test.each([
    ['include a call that always succeeds', 'drop-response', 1, ['delete (KV/DeleteRange)']],
    ['omit a call that fails long after its fault', 'half-open', 3, []],
  ] as const)('%s', async (_, kind, max, names) => {
    const faults = { kinds: [kind], max, within: '1s', maxDuration: '2s' } as const
    let hasFailed = false
    const app = (world: World) => async () => {
      const etcd = world.v3('m1')
      await etcd.put('a', '1').catch(Object)
      await sleep(50_000)
      await etcd.delete('a').catch(() => (hasFailed = true))
    }
    const { untested } = await check(3, { ...QUICK, runs: 12, hosts: ['a'], faults }, (world) =>
      world.runApp(app(world), { on: 'a', duration: '5m' }),
    )

    expect(hasFailed).toBe(names.length === 0)
    expect(untested).toMatchObject(names.map((name) => ({ name })))
  })

  test('include the steps of a scenario', async () => {
    const steps = [{ at: '40s', put: { key: '/late' } }]
    const { untested } = await check({ cluster: 3, steps }, options)

    expect(untested).toMatchObject([{ kind: 'requests', name: 'put' }])
  })
})

describe('a runbook', () => {
  /** Goes on to the next member although a defragmentation may still be running. */
  async function defragment(world: World): Promise<void> {
    for (const to of world.machines)
      await world.apply({ etcdctl: { run: 'defrag', to }, 'allow-failure': true })
  }

  test('gets a defragmentation that outlasts its timeout', async () => {
    const body = async (world: World) => {
      const busy = new Set<string | null>()
      world.on('backend.blocked', ({ machine, by }) => by === 'defrag' && busy.add(machine))
      world.on('backend.unblocked', ({ machine }) => busy.delete(machine))
      world.on('etcdctl.started', () => assert(busy.size === 0, 'two defragmentations overlap'))
      await defragment(world)
    }

    await expect(check(3, QUICK, body)).rejects.toThrow('two defragmentations overlap')
  })

  test('is told which fault its undisturbed command needs', async () => {
    await check(3, { ...QUICK, runs: 3, faults: { kinds: ['duplicate'] } }, async (world) => {
      await defragment(world)
      await world.advance('5s')
    })

    expect(readSummary()).toContain(
      'Not tested: no fault disturbed `etcdctl defrag`. Raise `runs`, or allow the fault `slow-disk`.',
    )
  })

  test('is not told to allow a fault that is already allowed', async () => {
    await check(
      3,
      { ...QUICK, runs: 1, faults: fc.constant([{ at: '5s', crash: 'm1', duration: '1s' }]) },
      async (world) => {
        await world.apply({ etcdctl: 'get /a', 'allow-failure': true })
        await world.advance('10s')
      },
    )

    expect(readSummary()).toContain('no fault disturbed `etcdctl get`. Raise `runs`.')
  })

  test('gets no defragmentation that it has not asked for', () =>
    check(3, { ...QUICK, runs: 8, faults: { kinds: ['slow-disk'], max: 8 } }, async (world) => {
      world.on('etcdctl.started', ({ args }) => assert(!args.includes('defrag')))
      await world.advance('2s')
      await world.apply({ put: { key: 'a' }, 'allow-failure': true })
    }))

  test('that restarts a machine gets no replacement of a member by default', async () => {
    const exclude = FAULT_KINDS.filter((kind) => kind !== 'replace-member')
    const result = check(3, { ...QUICK, faults: { exclude } }, async (world) => {
      await world.apply({ reboot: 'm1' })
      await world.advance('30s')
    })

    await expect(result).rejects.toThrow('None of the fault kinds')
  })

  test('has the generated requests marked in its report', async () => {
    const faults = [{ at: '1s', etcdctl: 'member remove $m3' }]
    const result = simulate(3, { seed: 1, faults }, async (world) => {
      await world.advance('10s')
      assert.fail()
    })

    await expect(result).rejects.toThrow('(generated) etcdctl member remove')
  })
})

describe('a run that uses up its events', () => {
  const input = {
    cluster: 3,
    steps: [{ at: '120m', stop: 'follower', duration: '20s' }],
    duration: '121m',
  }
  const options = {
    seed: 1,
    runs: 1,
    faults: { kinds: ['wipe'], within: '1m' },
    properties: [always('a leader', { leader: 'any' }, { tolerance: '10s' })],
  } as const

  test('names the step that it has not run, and gives no warning for the wipe that was asked for', async () => {
    const { untested } = await check(input, options)

    expect(untested).toEqual([{ kind: 'ended-early', step: 1, runs: 1 }])
    expect(readSummary()).toContain('Not tested: 1 run ended early, before step 1.')
    // A warning would have a line of its own. The summary of a single run only gives the cause.
    expect(readSummary()).not.toMatch(/^etcdsim: .*Recovery was not required/m)
  })

  test('fails under `strict`', async () => {
    await expect(check(input, { ...options, strict: true })).rejects.toThrow('before step 1')
  })
})

describe('linearizability', () => {
  const STALE_READS: ScenarioInput = {
    'etcd-version': '3.4',
    cluster: { size: 3, flags: ['--enable-v2'] },
    bugs: ['local-leader-read'],
    steps: [
      { at: '10s', workload: { for: '5s', mix: { v2: 1 }, keys: 1 } },
      { at: '11s', partition: [['m1'], ['m2', 'm3']], duration: '4s' },
    ],
    duration: '20s',
  }

  test('is required of the run without faults too', async () => {
    await expect(check(STALE_READS, { ...QUICK, seed: 2, runs: 1 })).rejects.toThrow(
      /took effect.*without generated faults/s,
    )
  })

  test('is reported as dropped if the scenario intends otherwise, which fails `strict`', async () => {
    const intended = { ...STALE_READS, expect: [{ at: '20s', linearizable: false }] }
    const options = {
      ...QUICK,
      seed: 2,
      runs: 1,
      faults: { kinds: ['delay'], after: '18s' },
    } as const

    expect((await check(intended, options)).untested).toContainEqual({
      kind: 'check',
      check: 'linearizable',
      runs: 1,
    })
    await expect(check(intended, { ...options, strict: true })).rejects.toThrow(
      '1 run did not have to be linearizable',
    )
  })
})

test('a known bug names the step that has set it off, which fails `strict`', async () => {
  const input = {
    'etcd-version': '3.5',
    cluster: { size: 3, bootstrap: 'discovery' },
  } as const
  const options = {
    seed: 1,
    runs: 12,
    from: 'power-on',
    faults: { kinds: ['isolate'], within: '2s' },
    properties: [eventually('healthy', ({ healthy }) => healthy)],
  } as const
  const body = async (world: World) => {
    await world.advance('8s')
    if (!world.leader) await world.apply({ reboot: ['m1', 'm2', 'm3'], 'allow-failure': true })
    await world.eventually({ healthy: true }, { within: '2m' })
  }

  expect((await check(input, options, body)).exemptions).toContainEqual(
    expect.objectContaining({
      bug: 'registered-but-never-started',
      step: expect.stringMatching(/^reboot m\d$/),
    }),
  )
  await expect(check(input, { ...options, strict: true }, body)).rejects.toThrow(
    /strict.*registered-but-never-started after the step "reboot m\d/,
  )
})

describe('a machine that the body stops', () => {
  const faults = { kinds: ['delay'], within: '2s', maxDuration: '2s' } as const

  test('has no waiver if it is booting at the end', async () => {
    const properties = [eventually('healthy', ({ healthy }) => healthy)]
    await check(3, { ...QUICK, runs: 4, faults, properties }, async (world) => {
      await world.apply({ stop: 'm3' })
      await world.advance('15s')
      await world.apply({ boot: 'm3' })
    })

    expect(readSummary()).toContain('passed 4 runs')
    expect(readSummary()).not.toContain('waived')
  })

  test('has a waiver if it stays off, and a single run prints the cause with its time', async () => {
    await check(3, { ...QUICK, runs: 1, faults }, async (world) => {
      await world.advance('5s')
      await world.apply({ stop: 'm3' })
      await world.advance('10s')
    })

    expect(readSummary()).toMatch(/m3, which a step has left off\. Cause, at [\d.]+s: stop m3/)
  })
})

test('a run warns of the invariants that it could not check for lack of a model', () => {
  const { create } = v3Api
  const spy = vi
    .spyOn(v3Api, 'create')
    .mockImplementation((...args) => ({ ...create(...args), hasLostModel: true }))
  onTestFinished(() => spy.mockRestore())

  expect(runScenario(scenario({ cluster: 1, duration: '5s' })).warnings).toMatchObject([
    { kind: 'not-checked', message: expect.stringContaining('kv-matches-model') },
  ])
})

describe('a search says what it did', () => {
  const idle = (world: World) => world.advance('2s')
  /** Only the first run has a fault before its end. */
  const mostlyLate = () => {
    let count = 0
    return fc
      .noShrink(fc.integer())
      .map(() => [{ at: count++ === 0 ? '1s' : '9s', pause: 'm1', duration: '1s' }])
  }

  test('warns if most runs ended before any fault, and fails under strict', async () => {
    const { untested } = await check(1, { ...QUICK, runs: 10, faults: mostlyLate() }, idle)

    expect(untested).toEqual([{ kind: 'no-fault', runs: 9 }])
    expect(readSummary()).toContain('passed 10 runs, 1 of them with faults')
    await expect(
      check(1, { ...QUICK, runs: 10, faults: mostlyLate(), strict: true }, idle),
    ).rejects.toThrow('ended before any fault began')
  })

  test('does not warn after fewer than ten runs', async () => {
    const { untested } = await check(1, { ...QUICK, runs: 9, faults: mostlyLate() }, idle)

    expect(untested).toEqual([])
  })

  test('counts the cases of everyStep, and advises only what would add more', async () => {
    const faults = { kinds: ['pause'] } as const
    const body = async (world: World) => {
      await world.apply({ put: { key: '/a', value: '1' }, 'allow-failure': true })
    }

    const { runs } = await check(1, { seed: 1, everyStep: true, faults }, body)
    expect(readSummary()).toContain(`It tried ${runs} of ${runs} case`)
    expect(readSummary()).not.toContain('Raise')

    await check(3, { seed: 1, everyStep: true, runs: 1 }, body)
    expect(readSummary()).toMatch(/It tried 1 of \d\d+ cases/)
  })
})

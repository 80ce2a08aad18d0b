// Tests that could never fail, each beside a similar one that could.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  always,
  check,
  fuzz,
  simulate,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import {
  type InjectedBug,
  type Property,
  runScenario,
  type ScenarioInput,
  SimError,
  type Step,
  scenario,
} from '../../../src/index.ts'
import type { WorldHooks } from '../../../src/world/bug-hooks.ts'
import { describeLong, longTest } from '../../support/long-suite.ts'

const home = process.cwd()
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))
beforeAll(() => process.chdir(folder))
afterAll(() => {
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

const ONE = { cluster: 1, duration: '8s' } as const
const wait = (world: World) => world.advance('2s')

const warningsOf = (input: object, bugs: readonly (string | InjectedBug)[] = []): string =>
  runScenario(scenario({ ...ONE, ...input } as ScenarioInput), { bugs })
    .warnings.flatMap(({ kind, message }) => (kind === 'unhealthy' ? [] : message))
    .join('\n')

describe('an invariant', () => {
  const valid = {
    name: 'mine',
    kinds: ['raft.became-leader'],
    create: () => ({ count: 0 }),
    onEvent: () => undefined,
  } as const satisfies Property
  // @ts-expect-error A number cannot be changed in place.
  const counts: Property = { ...valid, create: () => 0 }
  // @ts-expect-error The state would be a promise.
  const createsLate: Property = { ...valid, create: async () => ({}) }
  // @ts-expect-error Nothing awaits the result.
  const failsLate: Property = { ...valid, onEvent: () => Promise.reject(new Error('late')) }

  test.each([
    ['"create" of the invariant "mine" returned 0', counts],
    ['"create" of the invariant "mine" returned a promise', createsLate],
    ['"onEvent" of the invariant "mine" returned a promise', failsLate],
  ])('is rejected: %s', async (message, invariant) => {
    const options = { seed: 1, properties: [invariant] }

    expect(() => runScenario(scenario(ONE), options)).toThrow(message)
    await expect(simulate(1, options, wait)).rejects.toThrow(message)
    await expect(check(1, options)).rejects.toThrow(message)
    await expect(check(1, options, wait)).rejects.toThrow(message)
  })
})

describe('a bug', () => {
  const custom = (raft: Partial<WorldHooks['raft']>): InjectedBug => ({
    name: 'mine',
    hooks: { raft },
  })
  const v04 = { 'etcd-version': '0.4' }
  const v35 = { 'etcd-version': '3.5' }
  const discovery = { cluster: { size: 1, bootstrap: 'discovery' } } as const
  const alwaysWaits = custom({ waitsForDisk: () => true })

  test.each([
    [
      'another version',
      'assume-dead-means-new',
      { ...v35, ...discovery },
      { ...v04, ...discovery },
    ],
    ['another version for its constant', custom({ respondsToStaleTerms: false }), v04, v35],
    ['discovery', 'discovery-over-admission', v35, { ...v35, ...discovery }],
    ['the v2 API', 'watch-gap', v35, { ...v35, cluster: { size: 1, flags: ['--enable-v2'] } }],
    [
      'a newer machine',
      alwaysWaits,
      v35,
      { ...v35, machines: [{ name: 'm1', 'etcd-version': '3.6' }] },
    ],
    [
      'an upgrade',
      alwaysWaits,
      v35,
      { ...v35, steps: [{ at: '5s', upgrade: { machine: 'm1', to: '3.6' } }] },
    ],
  ])('warns if it needs %s', (_, bug, lacking, having) => {
    expect(warningsOf(lacking, [bug])).toMatch(/cannot act in this run. Its hook \S+ needs etcd/)
    expect(warningsOf(having, [bug])).toBe('')
  })

  test('warns if it comes from a step', () => {
    expect(warningsOf({ steps: [{ at: '0s', bug: 'watch-gap' }] })).toContain('cannot act')
  })

  test('is refused if it replaces nothing', () => {
    expect(() => warningsOf({}, [custom({})])).toThrow('"mine" replaces no hook')
  })

  test.each([
    ['is asynchronous', async () => false],
    ['returns a promise', () => Promise.resolve(false)],
    ['returns a rejected promise', () => Promise.reject(new Error('unhandled'))],
  ])('stops the run if a hook %s', async (_, hook) => {
    const options = { bugs: [custom({ waitsForDisk: hook as never })] }
    const message = 'The hook "raft.waitsForDisk" of the bug "mine" returned a promise.'

    expect(() => runScenario(scenario(ONE), options)).toThrow(message)
    await expect(simulate(1, options, wait)).rejects.toThrow(message)
    await expect(check(1, options)).rejects.toThrow(message)
    await expect(check(1, options, wait)).rejects.toThrow(message)
  })

  longTest('that can act only in the discovery service warns, and is watched there', async () => {
    const input = { ...ONE, ...v35, ...discovery, bugs: ['ttl-uses-local-clock'] }
    const search = check(input, { seed: 1, runs: 2, faults: { kinds: ['pause'] } })

    expect(runScenario(scenario({ ...input, duration: '5s' })).warnings[0]?.message).toContain(
      'can act only in the discovery service',
    )
    await expect(search).rejects.toThrow('changed no decision in any run')
  })

  test('fails a strict test', () =>
    expect(simulate(1, { bugs: ['watch-gap'], strict: true }, wait)).rejects.toThrow('cannot act'))

  longTest('fails every kind of search in which it cannot act', async () => {
    const bugs = ['assume-dead-means-new']
    const options = { seed: 1, runs: 2 }
    const message = /changed no decision of the cluster in any run. Its hook discovery.mayBootstrap/

    await expect(check({ ...ONE, bugs }, options)).rejects.toThrow(message)
    await expect(check(1, { ...options, bugs }, wait)).rejects.toThrow(message)
    await expect(fuzz({ ...options, bugs, generate: ['bootstrap'] })).rejects.toThrow(message)
  })

  longTest('passes a search in which only some versions have its hook', async () => {
    const scenarios = fc.constantFrom({ ...ONE, ...v04 }, ONE)

    await check(scenarios, {
      seed: 1,
      runs: 6,
      bugs: ['learner-counts'],
      faults: { kinds: ['pause'] },
    })
  })

  longTest('fails a check with a body if it always decides as etcd does', () =>
    expect(
      check(1, { seed: 1, runs: 1, bugs: [custom({ majority: () => 1 })] }, wait),
    ).rejects.toThrow('"mine" changed no decision'),
  )

  const pauses = { seed: 1, runs: 2, faults: { kinds: ['pause'] } } as const

  longTest('fails a search in which a ready-made bug always decides as etcd does', async () => {
    const options = { ...pauses, bugs: ['entry-applied-twice'] }
    const message = '"entry-applied-twice" changed no decision in any run'

    await expect(check(ONE, options)).rejects.toThrow(message)
    await expect(check(1, options, wait)).rejects.toThrow(message)
  })

  longTest('passes if a ready-made bug acts without harm, or sets a constant', async () => {
    await check(ONE, { ...pauses, bugs: ['ack-before-fsync', 'learner-counts'] })
  })

  longTest('does not take an equal copy for another decision', () => {
    const copies: InjectedBug = {
      name: 'copies',
      hooks: { discovery: { selectMembers: (all, size) => all.slice(0, size) } },
    }

    return expect(check({ ...ONE, ...discovery }, { ...pauses, bugs: [copies] })).rejects.toThrow(
      '"copies" changed no decision',
    )
  })

  longTest('names the later bug that has replaced its hook', () =>
    expect(
      check(ONE, { ...pauses, bugs: ['vote-not-persisted', 'term-reset-on-restart'] }),
    ).rejects.toThrow('member.restoreHardState is replaced by the bug "term-reset-on-restart"'),
  )
})

describeLong('the clients of a check without a body', () => {
  const isEmpty = always('only the audit writes', ({ members }) =>
    members.every(({ keys }) => [...keys.keys()].every((key) => key === 'k/audit')),
  )
  const options = { seed: 1, runs: 5, strict: true, faults: { kinds: ['crash'] } } as const
  const summarize = async (search: () => Promise<unknown>) => {
    const log = vi.spyOn(console, 'error').mockImplementation(() => undefined)
    onTestFinished(() => log.mockRestore())
    await search()
    return log.mock.calls.join('\n')
  }

  test('are counted in the summary', async () =>
    expect(await summarize(() => check(1, options))).toMatch(/[1-5] of 5 runs had clients/))

  test('are marked in a failure that needs them, which says how to turn them off', async () => {
    const properties = [isEmpty]
    const faults = { ...options.faults, exclude: ['workload'] } as const

    await expect(check(1, { ...options, properties })).rejects.toThrow(
      /random requests for .* \(generated-clients\).*exclude: \['workload'\]/s,
    )
    expect(await summarize(() => check(1, { ...options, properties, faults }))).toContain(
      'No run had clients',
    )
  })
})

describe('a forbidden event', () => {
  const event = { kind: 'raft.voted', machine: 'm1' } as const
  const crash = { at: '5s', crash: 'm1' }
  const OFF = 'm1 was off throughout the window'

  test.each([
    { never: { event } },
    { never: { event: { kind: event.kind, name: 'm1' } } },
    { never: { event: { ...event, machine: 'old' } } },
    { never: { journal: { contains: 'panic' }, on: 'm1' } },
    { never: { 'exit-code': 1, on: 'm1' } },
    { at: '8s', event, count: 0 },
  ])('warns only if the machine is off throughout: %j', (claim) => {
    const select = { at: '4.5s', select: { role: 'leader', as: 'old' } }
    const run = (step: object, since: string) =>
      warningsOf({ steps: [select, step], expect: [{ ...claim, since }] })

    expect(run(crash, '5s')).toContain(OFF)
    expect(run(crash, '4.9s')).toBe('')
    expect(run({ ...crash, duration: '1s' }, '5s')).toBe('')
  })

  test('may be the boot of that machine', () => {
    const never = { event: { ...event, kind: 'machine.powered-on' } }

    expect(warningsOf({ steps: [crash], expect: [{ never, since: '6s' }] })).toBe('')
  })

  test('warns in the body of a test', () =>
    expect(
      simulate(1, { strict: true }, async (world) => {
        await world.apply({ crash: 'm1' })
        world.always({ event, count: 0 })
        await wait(world)
      }),
    ).rejects.toThrow(OFF))
})

describe('an arbitrary', () => {
  test.each([
    { at: '1s', crash: 'm9' },
    { at: '1s', pause: 'm1', duration: '-1s' },
    { at: '1s', crsh: 'm1' },
    { at: '1s', start: { machine: 'm1', program: 'unknown' } },
  ])('is blamed for the invalid step %j', async (step) => {
    const steps = [step as Step & { at: string }]
    const scenarios = fc.constant({ ...ONE, steps })
    for (const search of [
      () => check(1, { seed: 1, faults: fc.constant(steps) }, wait),
      () => check(scenarios, { seed: 1 }, wait),
      () => check(scenarios, { seed: 1 }),
    ]) {
      const error = await search().catch((thrown) => thrown)

      expect(error.message).toMatch(/Your arbitrary generated this invalid value.* seed 1: .*'1s'/)
      expect(error.message).not.toContain('Failed')
      expect(error).toBeInstanceOf(SimError)
    }
  })

  const PROVISIONED = { cluster: { size: 1, 'user-data': '#cloud-config\nhostname: a\n' } }

  test.each([{ steps: [{ at: '1s', crash: 'm1' }] }, { network: { latency: '5ms' } }])(
    'cannot add %j to a built scenario',
    (added) =>
      expect(
        check(
          fc.constant({ ...scenario({ ...PROVISIONED, duration: '5s' }), ...added } as never),
          { seed: 1 },
          wait,
        ),
      ).rejects.toThrow(/cannot be added to a scenario.*Your arbitrary generated/s),
  )

  test('has an example that says where its user-data belongs', () =>
    expect(
      check(fc.constant(PROVISIONED), { seed: 1, from: 'power-on' }, () => expect.unreachable()),
    ).rejects.toThrow(/`examples`: .*'ref:#1'.*\n +Replace each 'ref:#N' by your user-data/))

  test('is not blamed for an invalid example', async () => {
    const examples = [{ cluster: { cluster: { size: 1, 'user-data': 'ref:#1' } }, seed: 1 }]
    const error = await check(fc.constant(ONE), { examples }, wait).catch((thrown) => thrown)

    expect(error.message).toContain('ref:#1')
    expect(error.message).not.toContain('Your arbitrary')
  })

  test('must generate lists of faults', () =>
    expect(check(1, { faults: fc.constant({ crash: 'm1' } as never) }, wait)).rejects.toThrow(
      'Invalid value of the arbitrary in "faults"',
    ))
})

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import {
  always,
  check,
  fuzz,
  simulate,
  sometimes,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import { scenario } from '../../../src/index.ts'
import { describeLong, longTest } from '../../support/long-suite.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-search-'))
const home = process.cwd()
const printed: string[] = []

beforeAll(() => process.chdir(folder))
beforeEach(() => {
  printed.length = 0
  vi.spyOn(console, 'error').mockImplementation((line) => void printed.push(line))
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => {
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

const CRASHES = { seed: 1, runs: 3, faults: { kinds: ['crash'] } } as const

/** Returns true if the leader has changed or is gone after some seconds. */
async function losesLeader(world: World): Promise<boolean> {
  const { leader } = world
  await world.advance('8s')
  return world.leader !== leader
}

describeLong('fc.pre', () => {
  test('skips runs, which do not count', async () => {
    let completed = 0
    const { runs } = await check(3, CRASHES, async (world) => {
      fc.pre(!(await losesLeader(world)))
      completed += 1
    })

    // The run without faults is made twice.
    expect([runs, completed]).toEqual([3, 5])
    expect(printed.join('\n')).toMatch(/fc\.pre skipped [1-9]\d* of \d+ runs/)
  })

  test('may require the effect of a fault', async () => {
    const result = await check(3, CRASHES, async (world) => fc.pre(await losesLeader(world)))

    expect(result).toMatchObject({ runs: 3, evidence: { system: expect.anything() } })
  })

  test('may reject the seed of the run without faults before any time has passed', async () => {
    const first = await simulate(3, { seed: 1 }, ({ leader }) => leader)
    let lateCrashes = 0
    await check(3, { ...CRASHES, runs: 6 }, async (world) => {
      fc.pre(world.leader !== first)
      await world.advance('2s')
      world.simulation.on('machine.crashed', () => {
        lateCrashes += 1
      })
      await world.advance('10s')
    })

    expect(lateCrashes).toBeGreaterThan(0)
  })

  test('may reject a generated scenario', async () => {
    const { runs } = await check(fc.constantFrom(1, 3), CRASHES, async (world) => {
      fc.pre(world.machines.length === 3)
      await world.advance('8s')
    })

    expect(runs).toBe(3)
  })

  test('holds in the shrunk failure', async () => {
    const result = check(3, CRASHES, async (world) => {
      fc.pre(await losesLeader(world))
      throw new Error('deposed')
    })

    await expect(result).rejects.toThrow(/^deposed\n[\s\S]*Failed in run 1 of[\s\S]*crash: /)
  })

  test('does not hide an earlier failure', async () => {
    const result = check(1, CRASHES, (world) => {
      expect(() => world.assert(() => false)).toThrow()
      fc.pre(false)
    })

    await expect(result).rejects.toThrow('assert() returned false')
  })

  test('fails a search that skips nearly all runs', async () => {
    await expect(check(1, CRASHES, () => fc.pre(false))).rejects.toThrow(
      'The search failed, because fc.pre skipped 50 of 50 runs.',
    )
  })

  test('leaves simulate as a precondition failure with a message', async () => {
    const error = await simulate(1, {}, () => fc.pre(false)).catch((thrown) => thrown)

    expect(fc.PreconditionFailure.isFailure(error)).toBe(true)
    expect(error.message).toMatch(/^The condition of fc\.pre\(\) is false/)
  })

  test('inside simulate skips a run of fc.assert', async () => {
    const completed: number[] = []
    const property = fc.asyncProperty(fc.constant(2), (n) =>
      simulate(1, {}, () => {
        fc.pre(n === 2)
        completed.push(n)
      }),
    )

    await fc.assert(property, { numRuns: 1, examples: [[1]] })

    expect(completed).toEqual([2])
  })
})

describe('a signal', () => {
  const reason = new Error('timed out')

  test('that is already aborted starts no run', async () => {
    const body = vi.fn()

    await expect(check(1, { signal: AbortSignal.abort(reason) }, body)).rejects.toBe(reason)
    expect(body).not.toHaveBeenCalled()
  })

  test('that is aborted while the cluster boots keeps the body from starting', async () => {
    const controller = new AbortController()
    const body = vi.fn()
    const result = check(1, { signal: controller.signal }, body)
    controller.abort(reason)

    await expect(result).rejects.toBe(reason)
    expect(body).not.toHaveBeenCalled()
  })

  test('must be an AbortSignal', async () => {
    await expect(fuzz({ signal: new AbortController() as never })).rejects.toThrow('an AbortSignal')
  })

  longTest('ends a body that would never return', async () => {
    const controller = new AbortController()
    let rounds = 0
    const result = check(1, { signal: controller.signal }, async (world) => {
      for (; rounds < 100; rounds += 1) {
        if (rounds === 2) controller.abort(reason)
        await world.advance('1s')
      }
    })

    await expect(result).rejects.toBe(reason)
    expect([rounds, reason.message]).toEqual([2, 'timed out'])
  })

  longTest.each([
    ['check', (options: object) => check(1, options)],
    ['fuzz', (options: object) => fuzz({ ...options, generate: ['bootstrap'] })],
  ])('ends %s between two runs', async (_, search) => {
    const controller = new AbortController()
    const onRun = vi.fn(() => setImmediate(() => controller.abort(reason)))

    await expect(search({ runs: 3, signal: controller.signal, onRun })).rejects.toBe(reason)
    expect(onRun).toHaveBeenCalledOnce()
  })

  longTest('ends shrinking, and the failure is thrown and printed', async () => {
    const controller = new AbortController()
    let failures = 0
    const result = check(3, { ...CRASHES, runs: 20, signal: controller.signal }, async (world) => {
      if (failures === 1) controller.abort(reason)
      if (!(await losesLeader(world))) return
      failures += 1
      throw new Error('deposed')
    })

    await expect(result).rejects.toThrow(/^deposed\n[\s\S]*Shrinking was aborted/)
    expect(failures).toBe(1)
    expect(printed.at(-1)).toContain('deposed')
  })
})

longTest.each([always, sometimes])(
  'a search says that a property was never checked if no cluster formed',
  async (kind) => {
    const steps = [{ at: '1ms', stop: ['m2', 'm3'] }]
    const broken = { cluster: 3, steps, 'allow-etcd-failure': true, duration: '10s' }
    const properties = [kind('anything', () => true)]

    await expect(check(broken, { seed: 1, runs: 3, properties })).rejects.toThrow(
      'was never checked, because the cluster never formed in 3 runs',
    )
  },
)

test('a scenario in a variable compiles without `as const`, unless a key is unknown', () => {
  const input = {
    'etcd-version': '3.5',
    cluster: { size: 3, bootstrap: 'discovery' },
    steps: [
      { at: '5s', partition: [['m1'], ['m2', 'm3']] },
      { at: '6s', heal: true },
    ],
    expect: [{ by: '20s', healthy: true }],
    from: 'up',
    duration: '20s',
  }
  const argument: Parameters<typeof simulate>[0] = input

  expect(scenario(input).machines).toHaveLength(3)
  expect(argument).toBe(input)
  // @ts-expect-error The key is misspelt.
  expect(() => scenario({ cluster: { sice: 3 }, duration: '1s' })).toThrow('sice')
})

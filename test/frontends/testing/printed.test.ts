import { expect, onTestFinished, test, vi } from 'vitest'
import { identifyTest } from '../../../src/frontends/testing/replay.ts'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { SearchTally } from '../../../src/search/tally.ts'

test('a test prints a warning once, although its runs have other steps, times and machines', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
  onTestFinished(() => printed.mockRestore())

  for (const [seed, machine] of ['m1', 'm2', 'm3'].entries())
    await simulate(3, { seed }, async (world) => {
      for (let count = 0; count < seed; count += 1)
        await world.apply({ put: { key: '/a', value: '1' } })
      await world.apply({ isolate: machine })
    })

  expect(printed.mock.calls.flat().sort()).toEqual([
    expect.stringContaining('The cluster ends unhealthy'),
    expect.stringContaining("{ isolate: 'm1' } had no effect"),
  ])
})

test('the command that reruns a test keeps its loader', () => {
  vi.stubEnv('NODE_OPTIONS', '--import tsx')
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(identifyTest(undefined).command).toMatch(/^NODE_OPTIONS='--import tsx' npx vitest run /)
})

test('a summary says whose seed it gives, and counts the runs that were set aside', () => {
  const tally = new SearchTally()
  const cause = { at: 0, text: 'm1 crashed' }
  const exemptions = [{ kind: 'set-aside', bug: 'registered-but-never-started', cause }] as const
  for (const seed of ['5', '7']) tally.add({ seed, verdict: 'passed', evidence: null, exemptions })

  expect(tally.formatExemptions()).toEqual([
    '2 runs set aside for the known upstream bug registered-but-never-started (the first has the seed 5).',
  ])
  expect(tally.setAsideRuns).toBe(2)
})

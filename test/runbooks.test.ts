import { describe, expect, test } from 'vitest'
import { collectOutcomes } from '../src/analysis/requests/outcome.ts'
import { runScenario, Simulation, seconds } from '../src/index.ts'
import { longTest, sampleCases } from './support/long-suite.ts'
import { loadRunbook, RUNBOOK_NAMES, toCommand } from './support/runbooks.ts'

const SIMULATED = sampleCases(RUNBOOK_NAMES)

/** The keys that were written before the problem, and that each runbook preserves. */
const KEYS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'recover-from-quorum-loss': { orders: '42', recent: '1' },
  'rejoin-after-split-brain': { orders: '42', invoices: '7' },
  'replace-member': { orders: '42' },
  'restore-snapshot': { orders: '42' },
}

/** Reads a key through one member, with a linearizable request. */
function read(run: Simulation, key: string, machine: string): string | undefined {
  const as = `read-${key}-${machine}`
  run.apply({ etcdctl: { run: `get ${key} --print-value-only`, to: machine }, as })
  run.runUntil(run.now + seconds(0.2))
  return collectOutcomes(run.trace).get(as)?.text.trim()
}

describe.each(RUNBOOK_NAMES)('the runbook %s', (name) => {
  const { page, scenario, commands, solution } = loadRunbook(name)

  if (SIMULATED.includes(name))
    longTest('ends with a healthy cluster that has the keys', () => {
      const run = runScenario(scenario)

      expect(run.verdict).toEqual({ kind: 'passed' })
      expect(run.report().isHealthy).toBe(true)

      const end = Simulation.start(scenario)
      end.runToEnd()
      for (const machine of ['m1', 'm2', 'm3']) {
        const values = Object.keys(KEYS[name] ?? {}).map((key) => [key, read(end, key, machine)])
        expect(Object.fromEntries(values), machine).toEqual(KEYS[name])
      }
    })

  test('has the same commands on its page as in its scenario', () => {
    expect(commands).toEqual(solution.map(toCommand))
  })

  test('says what can be lost, and starts by copying the data', () => {
    expect(page.match(/^#{1,3} (?!On ).*/gm)?.slice(0, 4)).toEqual([
      expect.stringMatching(/^# \w/),
      '## What can be lost',
      '## Steps',
      '### 1. Copy the data',
    ])
  })
})

import { describe, expect, test } from 'vitest'
import { RUNBOOKS } from '../src/analysis/diagnosis/fixes/runbooks.ts'
import { runScenario } from '../src/index.ts'
import { longTest, sampleCases } from './support/long-suite.ts'
import { loadRunbook, toCommand } from './support/runbooks.ts'

const SIMULATED = sampleCases(Object.keys(RUNBOOKS))

describe.each(Object.entries(RUNBOOKS))('the runbook %s', (name, { title }) => {
  const { page, scenario, commands, solution } = loadRunbook(name)

  if (SIMULATED.includes(name))
    longTest('ends with a healthy cluster that has the keys', () => {
      const run = runScenario(scenario)

      expect(run.verdict).toEqual({ kind: 'passed' })
      expect(run.health()?.isHealthy).toBe(true)
    })

  test('has the same commands on its page as in its scenario', () => {
    expect(commands).toEqual(solution.map(toCommand))
  })

  test('says what can be lost, and starts by copying the data', () => {
    expect(page.match(/^#{1,3} (?!On ).*/gm)?.slice(0, 4)).toEqual([
      `# ${title}`,
      '## What can be lost',
      '## Steps',
      '### 1. Copy the data',
    ])
  })
})

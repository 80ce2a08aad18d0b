import { describe, expect, test } from 'vitest'
import { serializeScenario } from '../../../src/harness/scenario/write.ts'
import { loadScenario, builtinScenarios } from '../../../src/node.ts'
import { meaningOf, readAgain } from './written.ts'

describe('a written scenario', () => {
  test.each(builtinScenarios())('is read as the same: %s', (name) => {
    const scenario = loadScenario(`scenarios/${name}.yaml`)

    expect(meaningOf(readAgain(scenario))).toEqual(meaningOf(scenario))
  })

  test('of thousands of steps has them in a file beside it', () => {
    const scenario = loadScenario('scenarios/new-cluster.yaml')
    const steps = Array.from({ length: 20_000 }, (_, position) => ({
      at: position,
      does: [{ kind: 'hang-up', id: `\u2028\ud800 request ${position}` } as const],
    }))
    const long = { ...scenario, steps, expect: [] }

    expect(serializeScenario(long).yaml.length).toBeLessThan(10_000)
    expect(readAgain(long).steps).toEqual(steps)
  })

  test('of hundreds of machines is short enough to be read', () => {
    const scenario = loadScenario('scenarios/thirty-machines.yaml')
    const [machine] = scenario.machines
    const userData = `#cloud-config\n${'# filler\n'.repeat(400)}`
    const machines = Array.from({ length: 240 }, (_, position) => ({
      ...machine,
      name: `m${position}`,
      privateIpv4: `10.1.0.${position}`,
      machineId: String(position).padStart(32, '0'),
      userData,
    }))
    const long = { ...scenario, machines, expect: [], story: { ...scenario.story, steps: [] } }

    expect(readAgain(long as typeof scenario).machines.map((one) => one.userData)).toEqual(
      machines.map((one) => one.userData),
    )
  })
})

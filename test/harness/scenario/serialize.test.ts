import { describe, expect, test } from 'vitest'
import { serializeScenario } from '../../../src/harness/scenario/serialize.ts'
import { loadScenario } from '../../../src/node.ts'
import { builtinScenarios } from '../../../src/package.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

describe('serializeScenario', () => {
  test.each(sampleCases(builtinScenarios()))('round-trips %s', (name) => {
    const scenario = loadScenario(`scenarios/${name}.yaml`)

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  longTest('moves thousands of steps to a steps file', () => {
    const scenario = loadScenario('scenarios/new-cluster.yaml')
    const steps = Array.from({ length: 20_000 }, (_, index) => ({
      at: index,
      actions: [{ kind: 'full-disk', machine: 'm1', id: `\u2028\ud800 fault ${index}` } as const],
    }))
    const long = { ...scenario, steps, expect: [] }

    expect(serializeScenario(long).yaml.length).toBeLessThan(10_000)
    expect(roundTrip(long).steps).toEqual(steps)
  })

  longTest('keeps a scenario with hundreds of machines small enough to parse', () => {
    const scenario = loadScenario('scenarios/thirty-machines.yaml')
    const [machine] = scenario.machines
    const userData = `#cloud-config\n${'# filler\n'.repeat(400)}`
    const machines = Array.from({ length: 240 }, (_, index) => ({
      ...machine,
      name: `m${index}`,
      privateIpv4: `10.1.0.${index}`,
      machineId: String(index).padStart(32, '0'),
      userData,
    }))
    const long = {
      ...scenario,
      machines,
      discovery: null,
      expect: [],
      narration: { ...scenario.narration, steps: [] },
    }

    expect(roundTrip(long as typeof scenario).machines.map((item) => item.userData)).toEqual(
      machines.map((item) => item.userData),
    )
  })
})

// Audits the built-in scenarios and the examples in the guide by mutation. A scenario is a useful
// regression test only if its expectations notice when its fault is missing or never ends. Failed
// steps and narration do not count here, because they fail for incidental reasons.

import { expect, test } from 'vitest'
import { formatDuration } from '../src/base/text/duration.ts'
import { builtinPath, builtinScenarios } from '../src/harness/files/package.ts'
import { parseScenario } from '../src/harness/scenario/parse.ts'
import type { ScenarioStep } from '../src/harness/scenario/scenario.ts'
import { type Scenario, Simulation } from '../src/index.ts'
import { loadScenario } from '../src/node.ts'
import type { Action } from '../src/world/actions/action.ts'
import { isDisruptive } from '../src/world/actions/action-properties.ts'
import { withoutTrigger } from '../src/world/actions/triggers.ts'
import { listPages, listScenariosOnPage } from './support/documented-scenarios.ts'

const START_BOOTS = 'The start step that follows powers the machine on by itself.'
const ORDERS_TIMEOUTS = 'Not the fault: the drift only makes the order of the timeouts reliable.'

/** The mutants that no expectation has to notice, by scenario, with the reason. */
const EXEMPTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'new-name-same-address': { 'no boot m3 at 16s': START_BOOTS },
  'quorum-lost-restore': { 'no boot at 25s': START_BOOTS },
  'split-brain': {
    'no heal at 2m10s': 'The point is that healing the partition changes nothing.',
  },
  'vote-lost-on-restart': {
    'no clock-skew m2 at 19s': ORDERS_TIMEOUTS,
    'no clock-skew m3 at 19s': ORDERS_TIMEOUTS,
    'no clock-skew m2 at 21s': ORDERS_TIMEOUTS,
    'no clock-skew m3 at 21s': ORDERS_TIMEOUTS,
  },
}

/** Scenarios whose fault is in the machines' configuration, by the scenario that has it right. */
const MISCONFIGURED: Readonly<Record<string, readonly string[]>> = {
  'new-cluster': [
    'cloud-config-errors',
    'datasource-order',
    'firewall',
    'invalid-cloud-config',
    'loopback-address',
    'metadata-late',
    'no-private-address',
    'started-too-early',
    'token-placeholder',
    'unreachable-member',
    'wrong-peer-address',
  ],
  'new-cluster-v2-discovery': [
    'custom-variables-missing',
    'duplicate-name',
    'two-regions-v2-discovery',
    'wrong-url-spelling',
  ],
}

type Mutant = readonly [name: string, scenario: Scenario]

const loadBuiltin = (name: string): Scenario => loadScenario(builtinPath(name), name)

/** Returns true if the action ends a fault, or restarts what an earlier step took down. */
function isRecovery(action: Action, earlier: readonly Action[]): boolean {
  switch (action.kind) {
    case 'heal':
    case 'resume':
    case 'join':
    case 'respawn':
      return true
    case 'host':
    case 'discovery':
    case 'firewall':
      return !isDisruptive(action)
    case 'boot':
    case 'start':
      return earlier.some(
        (other) => isDisruptive(other) && 'machine' in other && other.machine === action.machine,
      )
    default:
      return false
  }
}

/** Returns a fault that never ends, or undefined if this one does not end by itself either. */
function makePermanent(action: Action): Action | undefined {
  if (action.kind === 'reboot') return { kind: 'stop', machine: action.machine }
  if (!('durationUs' in action)) return undefined
  const { durationUs: _, ...permanent } = action
  return permanent
}

function mutateSteps(scenario: Scenario): readonly Mutant[] {
  const { steps } = scenario
  const actionsOf = ({ actions }: ScenarioStep) => actions.map(withoutTrigger)
  return steps.flatMap((step, index) => {
    const action = actionsOf(step).at(-1)
    if (action === undefined) return []
    const subject = step.actions.length === 1 && 'machine' in action ? ` ${action.machine}` : ''
    const label = `${action.kind}${subject} at ${formatDuration(step.at)}`
    const withActions = (actions: readonly Action[]): Scenario => ({
      ...scenario,
      steps: steps.with(index, { ...step, actions }),
    })
    const mutants: Mutant[] = []
    if (isDisruptive(action) || isRecovery(action, steps.slice(0, index).flatMap(actionsOf))) {
      // The selection stays, because later steps and expectations may use its alias.
      const selections = step.actions.filter(({ kind }) => kind === 'select')
      mutants.push([`no ${label}`, withActions(selections)])
    }
    if (step.actions.some((one) => makePermanent(one) !== undefined)) {
      const permanent = step.actions.map((one) => makePermanent(one) ?? one)
      mutants.push([`permanent ${label}`, withActions(permanent)])
    }
    return mutants
  })
}

/** Gives each machine the configuration of a healthy scenario, keeping its name and boot time. */
function withHealthyConfiguration(scenario: Scenario, healthy: Scenario): Scenario {
  const [template] = healthy.machines
  const machines = scenario.machines.map(({ name, machineId, bootAt }, index) => {
    const privateIpv4 = `10.10.10.${index + 1}`
    if (template === undefined) throw new Error(`${healthy.name} has no machines.`)
    return { ...template, name, machineId, bootAt, privateIpv4 }
  })
  const { network, discovery, token } = healthy
  return { ...scenario, machines, network, discovery, token }
}

function listMutants(scenario: Scenario): readonly Mutant[] {
  const machines = scenario.machines.map((machine) => ({ ...machine, bootAt: null }))
  const mutants: Mutant[] = [['nothing runs', { ...scenario, machines, steps: [] }]]
  if (scenario.bugs.length > 0) mutants.push(['no injected bug', { ...scenario, bugs: [] }])
  for (const [healthy, names] of Object.entries(MISCONFIGURED)) {
    if (!names.includes(scenario.name)) continue
    mutants.push([
      'healthy configuration',
      withHealthyConfiguration(scenario, loadBuiltin(healthy)),
    ])
  }
  return [...mutants, ...mutateSteps(scenario)]
}

/** Stops a mutant that never comes to rest. It then counts as a survivor. */
const MAX_EVENTS = 300_000

/** Runs the mutant until an expectation fails, in strides that double to keep long runs cheap. */
function survives(mutant: Scenario): boolean {
  const run = Simulation.start(mutant)
  for (let until = 1_000_000; run.now < mutant.endsAt; until *= 2) {
    const end = run.runUntil(Math.min(until, mutant.endsAt), { maxEvents: MAX_EVENTS })
    if (run.expectations().some(({ holds, at }) => !holds && at !== null)) return false
    if (end.kind === 'max-events') break
  }
  return true
}

const examples = listPages('docs/guide')
  .flatMap(listScenariosOnPage)
  .map(({ name, text }) => parseScenario(text, { file: name, read: () => undefined }))

test.each([...builtinScenarios().map(loadBuiltin), ...examples])(
  '$name fails an expectation in every mutant that is not exempt',
  (scenario) => {
    const mutants = listMutants(scenario)
    const exempt = Object.keys(EXEMPTIONS[scenario.name] ?? {})
    const survivors = mutants.filter(([name, mutant]) => !exempt.includes(name) && survives(mutant))

    expect(survivors.map(([name]) => name)).toEqual([])
    expect(exempt.filter((name) => !mutants.some(([known]) => known === name))).toEqual([])
  },
)

test('the lists above name only scenarios that exist', () => {
  const names = [...builtinScenarios(), ...examples.map(({ name }) => name)]
  const listed = [...Object.keys(EXEMPTIONS), ...Object.values(MISCONFIGURED).flat()]

  expect(listed.filter((name) => !names.includes(name))).toEqual([])
})

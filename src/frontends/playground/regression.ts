import {
  collectOutcomes,
  hasSucceeded,
  keysRouteOf,
  REQUEST_EVENT_KINDS,
  type RequestOutcome,
  readOutput,
} from '../../analysis/requests/outcome.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { isHealthy, leaderOf, membersOf, valueOn } from '../../harness/engine/assertions/state.ts'
import { Simulation } from '../../harness/engine/simulation.ts'
import { responseNameOf } from '../../harness/scenario/parse-steps.ts'
import type { Assertion, Expectation, Scenario } from '../../harness/scenario/scenario.ts'
import { deadlineOf } from '../../harness/scenario/timing.ts'

/**
 * Returns assertions that record a scenario's current behaviour, so that the scenario fails if the
 * behaviour changes. They cover the result of every request, the leader and the member list before
 * each step, and the cluster's health and the keys of every running member at the end.
 */
export function listObservedAssertions(scenario: Scenario): readonly Expectation[] {
  const { steps, endsAt, etcdVersion } = scenario
  const simulation = Simulation.start(scenario)
  const expect: Expectation[] = []
  const add = (at: SimTime, assertions: readonly Assertion[]): void => {
    if (assertions.length > 0)
      expect.push({ timing: { kind: 'at', at }, assertions, text: '', location: null })
  }
  let previous = ''
  const beforeSteps = steps.map(({ at }) => toWholeSeconds(at) - seconds(1)).filter((at) => at > 0)
  for (const at of new Set([...beforeSteps, endsAt])) {
    simulation.runUntil(at)
    const cluster = observeCluster(simulation)
    if (at === endsAt || JSON.stringify(cluster) !== previous) add(at, cluster)
    previous = JSON.stringify(cluster)
  }
  add(endsAt, [{ kind: 'healthy', expected: isHealthy(simulation) }])
  const outcomes = collectOutcomes(simulation.trace.of(REQUEST_EVENT_KINDS))
  // Assert only the requests of request steps. A `join` also sends requests, but they have no name
  // in the scenario.
  for (const name of steps.flatMap((step) => responseNameOf(step) ?? [])) {
    const outcome = outcomes.get(name)
    if (outcome === undefined || outcome.endedAt === null) continue
    add(Math.min(endsAt, toWholeSeconds(outcome.endedAt)), [observeResponse(outcome)])
  }
  const keys = listKeys(simulation, outcomes.values())
  for (const { machine } of simulation.members())
    add(endsAt, observeKeys(simulation, machine, keys))
  const violated = new Set(simulation.violations().map(({ invariant }) => invariant))
  for (const invariant of violated) add(endsAt, [{ kind: 'violated', invariant }])
  const history = hasV3Api(etcdVersion) ? simulation.v3Linearizability() : undefined
  if (history?.kind === 'linearizable' && history.operations > 0) {
    add(endsAt, [{ kind: 'linearizable', expected: true }])
  }
  return expect.sort((a, b) => deadlineOf(a.timing) - deadlineOf(b.timing))
}

/** Rounds a time up to a whole second. */
const toWholeSeconds = (at: SimTime): SimTime => seconds(Math.ceil(at / seconds(1)))

function observeCluster(simulation: Simulation): readonly Assertion[] {
  const leader = { kind: 'leader', machine: leaderOf(simulation) } as const
  const machines = membersOf(simulation, null)?.toSorted()
  // A member that has been added but has not started has no name yet.
  const isNamed = machines?.every((name) =>
    simulation.scenario.machines.some((machine) => machine.name === name),
  )
  return machines !== undefined && isNamed
    ? [leader, { kind: 'members', machines, on: null }]
    : [leader]
}

/**
 * Creates an assertion of a request's result. Error output is not asserted, because it contains
 * timestamps.
 */
function observeResponse(outcome: RequestOutcome): Assertion {
  const { action, exitCode, status, failure } = outcome
  const text = hasSucceeded(outcome) ? readOutput(outcome).replace(/\n$/, '') : null
  return action.kind === 'etcdctl'
    ? { kind: 'command', id: action.id, exit: exitCode, output: text }
    : { kind: 'response', id: action.id, status, body: text, failure }
}

/** Lists the keys that a request has named, since its write may be lost, and those of the members. */
function listKeys(simulation: Simulation, outcomes: Iterable<RequestOutcome>): readonly string[] {
  const stored = simulation.members().flatMap(({ view }) => {
    const listBelow = (key: string): readonly string[] =>
      view.childrenOf(key).flatMap((child) => [child, ...listBelow(child)])
    return view.changes?.().map(({ key }) => key) ?? listBelow('/')
  })
  const named = [...outcomes].flatMap(({ action }) => findKey(action) ?? [])
  return [...new Set([...stored.map((key) => decodeUtf8(key)), ...named])]
}

function findKey(action: RequestOutcome['action']): string | undefined {
  if (action.kind !== 'etcdctl') {
    const key = keysRouteOf(action)?.key
    return key && decodeUtf8(key)
  }
  const [command, key] = action.args.filter((arg) => !arg.startsWith('-'))
  return action.keyRequest?.key ?? (command === 'put' ? key : undefined)
}

const observeKeys = (simulation: Simulation, on: string, keys: readonly string[]) =>
  keys.flatMap((key): readonly Assertion[] => {
    const value = valueOn(simulation, on, key)
    return typeof value === 'string' || value === null ? [{ kind: 'store', on, key, value }] : []
  })

// The requests with which `confirm` reads the state of the members: at the end of a run, and at the
// deadlines of the scenario's `store`, `members` and `healthy` assertions.

import { hasFailed, type RequestOutcome, updateOutcomes } from '../../analysis/requests/outcome.ts'
import { seconds } from '../../base/time.ts'
import { curlRequest } from '../../etcd/client/v2-requests.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import type { Assertion, Expectation } from '../../harness/scenario/scenario.ts'
import { deadlineOf } from '../../harness/scenario/timing.ts'
import type { Action } from '../../world/actions/action.ts'
import { formatTime } from './plan.ts'

const TIMEOUT_US = seconds(2)
/** Every probe has ended after this time. */
export const PROBE_LIMIT_US = 4 * TIMEOUT_US

/** A request whose ID is its label, such as `keys on m1`. */
export type Probe = Extract<Action, { readonly kind: 'etcdctl' | 'request' }>

/** A member that is probed from its own machine. */
export interface ProbeTarget {
  readonly machine: string
  readonly url: string
  readonly hasV2Keys: boolean
}

function etcdctl({ machine, url }: ProbeTarget, name: string, ...args: readonly string[]): Probe {
  const command = { args, input: '', endpoints: [url], limitUs: TIMEOUT_US }
  return { kind: 'etcdctl', id: `${name} on ${machine}`, from: machine, ...command }
}

function readV2({ machine, url, hasV2Keys }: ProbeTarget, name: string, key: string): Probe[] {
  if (!hasV2Keys) return []
  const path = `/v2/keys/${encodeURI(key.replace(/^\//, ''))}?recursive=true&sorted=true`
  const request = curlRequest({ url: url + path, method: 'GET', timeoutUs: TIMEOUT_US })
  return [{ kind: 'request', id: `v2 ${name} on ${machine}`, from: machine, ...request }]
}

const listMembers = (target: ProbeTarget) => etcdctl(target, 'member list', 'member', 'list')
const readWithQuorum = (target: ProbeTarget) => etcdctl(target, 'quorum', 'get', 'quorum')

export const listFinalProbes = (target: ProbeTarget): readonly Probe[] => [
  listMembers(target),
  etcdctl(target, 'keys', 'get', '', '--from-key', '--consistency=s'),
  readWithQuorum(target),
  ...readV2(target, 'keys', ''),
]

/** Returns the probes that show the state which an assertion is about. Most kinds have none. */
export function listAssertionProbes(
  assertion: Assertion,
  targets: readonly ProbeTarget[],
): readonly Probe[] {
  // For a role or an alias, all members are probed.
  const named = targets.filter(({ machine }) => 'on' in assertion && assertion.on === machine)
  return (named.length > 0 ? named : targets).flatMap((target) => {
    if (assertion.kind === 'healthy') return [listMembers(target), readWithQuorum(target)]
    if (assertion.kind === 'members') return listMembers(target)
    if (assertion.kind !== 'store') return []
    const { key } = assertion
    return [
      etcdctl(target, `key ${key}`, 'get', '--consistency=s', '--', key),
      ...readV2(target, `key ${key}`, key),
    ]
  })
}

/** Sends probes in a fork, so that they do not change the run. Returns their outcomes by ID. */
export function simulateProbes(
  simulation: Simulation,
  probes: readonly Probe[],
): ReadonlyMap<string, RequestOutcome> {
  const outcomes = new Map<string, RequestOutcome>()
  if (probes.length === 0) return outcomes
  const unique = new Map(probes.map((probe) => [probe.id, probe]))
  const fork = simulation.fork().on('*', (record) => void updateOutcomes(outcomes, record))
  for (const probe of unique.values()) fork.applyAction(probe)
  const isDone = () => probes.every(({ id }) => outcomes.get(id)?.endedAt != null)
  fork.runUntil(isDone, { by: fork.now + PROBE_LIMIT_US })
  return new Map([...outcomes].filter(([id]) => unique.has(id)))
}

/** The assertions about responses and exits, all of which are compared. */
const OUTCOME_ASSERTIONS: readonly string[] = ['response', 'command', 'exit']

/** Names the parts of an expectation that the probes at its deadline do not show. */
export function listUnprobed(
  { assertions, timing }: Expectation,
  targets: readonly ProbeTarget[],
  outcomes: ReadonlyMap<string, RequestOutcome>,
): readonly string[] {
  const at = formatTime(deadlineOf(timing))
  return assertions.flatMap((assertion) => {
    const { kind } = assertion
    if (OUTCOME_ASSERTIONS.includes(kind)) return []
    const successes = listAssertionProbes(assertion, targets)
      .flatMap(({ id }) => outcomes.get(id) ?? [])
      .map((outcome) => !hasFailed(outcome))
    // A probe that fails rules out health, but says nothing about keys or members.
    const isShown =
      assertion.kind === 'healthy'
        ? successes.length > 0 && !(assertion.expected && successes.includes(false))
        : successes.includes(true)
    if (!isShown) return `${kind} at ${at}`
    return timing.kind === 'at' ? [] : `${kind} before ${at}`
  })
}

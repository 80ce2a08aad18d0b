import {
  collectOutcomes,
  hasSucceeded,
  REQUEST_EVENT_KINDS,
} from '../../analysis/requests/outcome.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { initialClusterFlag } from '../../etcd/shared/member-flags.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { expandCluster } from '../../harness/scenario/resolve/cluster.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { MachineConfig } from '../../world/runtime/config.ts'
import { machineIdOf } from '../../world/runtime/machine-id.ts'
import type { Fault } from './fault.ts'
import { parseMemberTarget, peerUrlOf, sandboxAddressOf } from './sandbox.ts'

/** How long to simulate after a membership command. This exceeds the command's timeout. */
const RESPONSE_WAIT_US = seconds(6)

/**
 * Completes a successful membership command as an operator would: boots the added machine with the
 * current member list, or powers off the removed machine. Simulates the scenario up to the response
 * to find out whether the command succeeded.
 *
 * @param scenario - A scenario that already contains the command.
 * @param requestId - Undefined if the change needs no command.
 */
export function completeMemberChange(
  scenario: Scenario,
  { at, action, target }: Fault,
  requestId: string | undefined,
): Scenario {
  const { member, via } = parseMemberTarget(target)
  const simulation = Simulation.start(scenario)
  simulation.runUntil(at + RESPONSE_WAIT_US)
  const outcome =
    requestId === undefined
      ? undefined
      : collectOutcomes(simulation.trace.of(REQUEST_EVENT_KINDS)).get(requestId)
  if (outcome !== undefined && !hasSucceeded(outcome)) return scenario
  const next = seconds(Math.ceil((outcome?.endedAt ?? at) / seconds(1)))
  if (action === 'remove-member') {
    const stop = { at: next + seconds(1), actions: [{ kind: 'stop', machine: member }] } as const
    return { ...scenario, steps: [...scenario.steps, stop].sort((a, b) => a.at - b.at) }
  }
  const listed = simulation.members().find(({ machine }) => machine === via)?.view.members ?? []
  const peers = scenario.machines
    .map(({ name }) => name)
    .filter((name) =>
      listed.some(({ peerUrl }) => peerUrl === peerUrlOf(name, scenario.etcdVersion)),
    )
  const machine = createJoiningMachine(scenario, peers, Math.max(next, at + 1))
  // A hand-edited URL may name a machine other than the next one in the cluster.
  return machine?.name === member
    ? { ...scenario, machines: [...scenario.machines, machine] }
    : scenario
}

/** Returns the next machine of the cluster, configured to join `peers`. */
function createJoiningMachine(
  { machines, etcdVersion }: Scenario,
  peers: readonly string[],
  bootAt: SimTime,
): MachineConfig | undefined {
  const [template] = machines
  const shape = expandCluster({ size: machines.length + 1 }, etcdVersion).at(-1)
  if (template === undefined || shape === undefined) return undefined
  const { name } = shape
  const members = [...peers, name].map((peer) => ({
    name: peer,
    peerUrl: peerUrlOf(peer, etcdVersion),
  }))
  const args = [
    ...(shape.etcd?.flags ?? []).filter((arg) => !arg.startsWith('--initial-cluster=')),
    ...(hasV3Api(etcdVersion)
      ? [initialClusterFlag(members), '--initial-cluster-state=existing']
      : []),
  ]
  return {
    ...template,
    name,
    machineId: machineIdOf(name),
    privateIpv4: sandboxAddressOf(name),
    bootAt,
    etcd: { args, env: {}, files: {} },
  }
}

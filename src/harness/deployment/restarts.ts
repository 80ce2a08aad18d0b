import { seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { MachineChange } from '../../world/runtime/action.ts'
import { assessHealth, formatHealth } from '../run/fixes/health.ts'
import type { Simulation } from '../run/simulation.ts'
import { findVolume, getSetting, listConnectionFlags } from './settings.ts'
import type { PlacedMember } from './topology.ts'

/** The result of restarting some members of a healthy cluster at once. */
export interface RestartResult {
  readonly members: readonly string[]
  /** What is wrong afterwards, in complete sentences. Null if nothing is. */
  readonly problem: string | null
}

const KEY = '/etcdsim-restart'
/** Long enough for a boot, an election and one automatic restart. */
const RECOVERY_US = seconds(15)

/**
 * Restarts each member, and then all of them, each time on a fork of the healthy cluster. A
 * container is recreated, as when its image changes: it keeps only its volumes, and a pod gets a
 * new address.
 */
export function checkRestarts(
  simulation: Simulation,
  members: readonly PlacedMember[],
): readonly RestartResult[] {
  const base = simulation.fork()
  writeKey(base, members)
  const hasKey = (run: Simulation) => run.members().some(({ view }) => view.getV3?.(KEY) != null)
  const groups = [...members.map((member) => [member]), ...(members.length > 1 ? [members] : [])]
  return groups.map((group) => {
    const fork = base.fork()
    for (const member of group) restart(fork, member)
    fork.runUntil(fork.now + RECOVERY_US)
    const health = assessHealth(fork, { members: members.map(({ name }) => name) })
    const outcome = !health.isHealthy
      ? formatHealth(health)
      : hasKey(base) && !hasKey(fork)
        ? 'All keys are lost.'
        : null
    const reasons = new Set(group.flatMap(listRestartEffects))
    return {
      members: group.map(({ name }) => name),
      problem: outcome && [outcome, ...reasons].join(' '),
    }
  })
}

function writeKey(simulation: Simulation, [first]: readonly PlacedMember[]): void {
  if (first === undefined || !hasV3Api(simulation.scenario.etcdVersion)) return
  const args = ['put', KEY, '1', ...listConnectionFlags(first)]
  simulation.apply({
    kind: 'etcdctl',
    id: 'before-restart',
    from: first.name,
    args,
    input: '',
    endpoints: [],
    limitUs: null,
  })
  simulation.runUntil(simulation.now + seconds(1))
}

const keepsData = (member: PlacedMember): boolean =>
  member.volumes === null ||
  findVolume(member, getSetting(member, 'data-dir')?.text ?? '') !== undefined

const getsNewAddress = ({ platform, container }: PlacedMember): boolean =>
  platform.kind === 'kubernetes' && container !== null

const listRestartEffects = (member: PlacedMember): readonly string[] => [
  ...(keepsData(member)
    ? []
    : ['The data directory is on no persistent volume, so a recreated container starts empty.']),
  ...(getsNewAddress(member) &&
  getSetting(member, 'initial-advertise-peer-urls')?.text.includes(`//${member.addresses[0]}:`)
    ? ["The peer URL contains the pod's address, which changes."]
    : []),
]

function restart(simulation: Simulation, member: PlacedMember): void {
  const { name: machine } = member
  const change = getsNewAddress(member) ? { change: moveToNewAddress(simulation, member) } : {}
  if (!keepsData(member)) simulation.apply({ kind: 'crash', machine, disk: 'wiped' })
  simulation.apply({ kind: 'reboot', machine, ...change })
}

function moveToNewAddress(
  { scenario }: Simulation,
  { name, addresses }: PlacedMember,
): MachineChange {
  const [old = ''] = addresses
  const privateIpv4 = old.replace(/^10\.244\./, '10.245.')
  const {
    args = [],
    env = {},
    files = {},
  } = scenario.machines.find((machine) => machine.name === name)?.etcd ?? {}
  const rewrite = (text: string): string => text.replaceAll(`//${old}:`, `//${privateIpv4}:`)
  const variables = Object.entries(env).map(([variable, value]) => [variable, rewrite(value)])
  return {
    privateIpv4,
    etcd: { args: args.map(rewrite), env: Object.fromEntries(variables), files },
  }
}

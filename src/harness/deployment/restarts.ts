import { seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { MachineChange } from '../../world/runtime/action.ts'
import { assessHealth, formatHealth } from '../run/fixes/health.ts'
import type { Simulation } from '../run/simulation.ts'
import type { Position } from './deployment.ts'
import { getSetting, keepsData, listConnectionFlags } from './settings.ts'
import type { DeploymentScenario } from './to-scenario.ts'
import type { PlacedMember } from './topology.ts'

/** A reason why a healthy cluster does not survive some restarts. */
export interface RestartWarning {
  readonly at: Position | null
  /** The warning, in complete sentences. */
  readonly text: string
}

export interface RestartReport {
  /**
   * Whether the cluster survives all restarts. Null if restarts were not tried, because something
   * that could affect them is not simulated.
   */
  readonly survives: boolean | null
  /** One warning for each cause of a failed restart. */
  readonly warnings: readonly RestartWarning[]
}

/** Returns the cause of a simulation's problems, if a rule finds one. */
type Explain = (simulation: Simulation) => RestartWarning | undefined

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
  { members, limits }: Pick<DeploymentScenario, 'members' | 'limits'>,
  explain: Explain,
): RestartReport {
  if (limits.some(({ affectsRestarts }) => affectsRestarts))
    return { survives: null, warnings: members.flatMap(findRestartHazards).slice(0, 1) }
  const base = simulation.fork()
  writeKey(base, members)
  const hasKey = (run: Simulation) => run.members().some(({ view }) => view.getV3?.(KEY) != null)
  const groups = [...members.map((member) => [member]), ...(members.length > 1 ? [members] : [])]
  const failures = groups.flatMap((group) => {
    const fork = base.fork()
    for (const member of group) restart(fork, member)
    fork.runUntil(fork.now + RECOVERY_US)
    const health = assessHealth(fork, { members: members.map(({ name }) => name) })
    const losesKeys = health.isHealthy && hasKey(base) && !hasKey(fork)
    if (health.isHealthy && !losesKeys) return []
    const [hazard] = group.flatMap(findRestartHazards)
    return { group, fork, health, losesKeys, hazard }
  })
  const causes = new Set(failures.map(({ hazard }) => hazard?.text))
  const warnings = [...causes].flatMap((cause) => {
    const same = failures.filter(({ hazard }) => hazard?.text === cause)
    const [first] = same
    if (first === undefined) return []
    const { at = null, text = formatHealth(first.health) } =
      first.hazard ?? explain(first.fork) ?? {}
    const restarted = same.map(({ group }) => (group.length > 1 ? 'all members' : group[0]?.name))
    const loss = same.some(({ losesKeys }) => losesKeys) ? ' All keys are lost.' : ''
    return {
      at,
      text: `The cluster does not survive a restart of ${restarted.join(', or of ')}.${loss} ${text}`,
    }
  })
  return { survives: failures.length === 0, warnings }
}

function writeKey(simulation: Simulation, [first]: readonly PlacedMember[]): void {
  if (first === undefined || !hasV3Api(simulation.scenario.etcdVersion)) return
  const args = ['put', KEY, '1', ...listConnectionFlags(first)]
  simulation.applyAction({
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

const getsNewAddress = ({ platform, container }: PlacedMember): boolean =>
  platform.kind === 'kubernetes' && container !== null

/**
 * Returns warnings about what a member loses when its container is recreated, as far as the files
 * show this without a simulation.
 */
function findRestartHazards(member: PlacedMember): readonly RestartWarning[] {
  if (keepsData(member) === false) {
    const { at } = getSetting(member, 'data-dir') ?? member
    const text =
      'The data directory is on no persistent volume, so a recreated container starts empty.'
    return [{ at, text }]
  }
  const peerUrl = getSetting(member, 'initial-advertise-peer-urls')
  return getsNewAddress(member) && peerUrl?.text.includes(`//${member.addresses[0]}:`)
    ? [{ at: peerUrl.at, text: "The peer URL contains the pod's address, which changes." }]
    : []
}

function restart(simulation: Simulation, member: PlacedMember): void {
  const { name: machine } = member
  const change = getsNewAddress(member) ? { change: moveToNewAddress(simulation, member) } : {}
  if (keepsData(member) === false) simulation.applyAction({ kind: 'crash', machine, disk: 'wiped' })
  simulation.applyAction({ kind: 'reboot', machine, ...change })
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

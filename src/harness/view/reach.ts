import type {
  ReachCell,
  ReachMatrix,
  ReachTarget,
  UnreachableReason,
} from '../../analysis/render/reachability.ts'
import { throwIssue } from '../../base/errors.ts'
import { parseUrl } from '../../base/go/url.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import { capabilitiesOf } from '../../base/version.ts'
import type { Reachability } from '../../sim/network/reachability.ts'
import type { TraceEvent } from '../../world/trace-record.ts'
import type { MachineView } from '../../world/view.ts'
import type { Simulation } from '../engine/simulation.ts'

export interface ReachOptions {
  /** Probe this port on every address instead of the peer and client ports. */
  readonly port?: number
}

/** Timeout of each probe. */
const TIMEOUT_US = seconds(3)
/** Maximum number of probes in one matrix. */
export const MAX_CELLS = 20_000

/**
 * Probes every registered peer address and its client port with `curl` from every machine. Without
 * a discovery service, the members' own addresses are probed. The probes run in a fork, so the
 * simulation is not affected.
 *
 * @throws {SimError} REACH_TOO_MANY.
 */
export function probeReachability(simulation: Simulation, options: ReachOptions = {}): ReachMatrix {
  const machines = simulation.machines()
  const targets = listTargets(simulation, options.port)
  if (machines.length * targets.length > MAX_CELLS) {
    throwIssue({
      code: 'REACH_TOO_MANY',
      message: `Probing ${targets.length} addresses from ${machines.length} machines needs too many requests.`,
      hint: `Choose an earlier time, or a scenario with at most ${MAX_CELLS} machine-address pairs.`,
    })
  }
  const results = runProbes(simulation, machines, targets)
  const cells = machines.flatMap((machine) =>
    targets.map((target) => createCell(simulation, machine, target, results)),
  )
  return { at: simulation.now, machines: machines.map(({ name }) => name), targets, cells }
}

const BLOCKED_KINDS: ReadonlySet<string> = new Set(['dial.blocked', 'link.dropping'])

/**
 * Finds the first time that a fault or firewall blocked traffic between two machines, rounded up to
 * a whole millisecond. Traffic to powered-off machines does not count. Returns undefined if nothing
 * was blocked.
 */
export function findFirstBlocked(
  simulation: Simulation,
): { readonly at: SimTime; readonly from: string; readonly to: string } | undefined {
  for (const { t, machine, event } of simulation.eventsOfKind(BLOCKED_KINDS)) {
    const at = Math.ceil(t / ms(1)) * ms(1)
    if (event.kind === 'dial.blocked') return { at, from: machine ?? '', to: event.to }
    if (event.kind !== 'link.dropping') continue
    if (event.reason === 'host-down' || event.reason === 'buffer-full') continue
    return { at, from: event.from, to: event.to }
  }
  return undefined
}

type ProbeResult = Extract<TraceEvent, { kind: 'client.responded' | 'client.failed' }>

const probeId = (from: string, { host, port }: ReachTarget): string =>
  `reach ${from} ${host}:${port}`

const canProbe = ({ power, paused }: MachineView): boolean => power === 'on' && !paused

function runProbes(
  simulation: Simulation,
  machines: readonly MachineView[],
  targets: readonly ReachTarget[],
): ReadonlyMap<string, ProbeResult> {
  const fork = simulation.fork()
  const results = new Map<string, ProbeResult>()
  const recordResult = ({ event }: { readonly event: TraceEvent }): void => {
    if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      results.set(event.id, event)
    }
  }
  fork.on('client.responded', recordResult).on('client.failed', recordResult)
  const probe = { kind: 'request', method: 'GET', headers: [], body: '', redirects: 0 } as const
  for (const { name } of machines.filter(canProbe)) {
    for (const target of targets) {
      const url = `http://${target.host}:${target.port}/version`
      fork.applyAction({
        ...probe,
        id: probeId(name, target),
        from: name,
        url,
        timeoutUs: TIMEOUT_US,
      })
    }
  }
  fork.runUntil(fork.now + TIMEOUT_US + seconds(1))
  return results
}

function createCell(
  simulation: Simulation,
  machine: MachineView,
  target: ReachTarget,
  results: ReadonlyMap<string, ProbeResult>,
): ReachCell {
  const from = machine.name
  if (!canProbe(machine)) {
    return {
      from,
      target,
      outcome: 'skipped',
      reason: machine.paused ? 'source-paused' : 'source-off',
    }
  }
  const result = results.get(probeId(from, target))
  if (result?.kind === 'client.responded') return { from, target, outcome: 'open', reason: null }
  const outcome = result === undefined ? 'timeout' : toOutcome(result)
  return { from, target, outcome, reason: findFailureReason(simulation, from, target, outcome) }
}

function toOutcome({
  failure,
}: Extract<ProbeResult, { kind: 'client.failed' }>): ReachCell['outcome'] {
  switch (failure) {
    case 'refused':
    case 'reset':
    case 'unknown-host':
      return failure
    case 'lookup-timeout':
      return 'unknown-host'
    default:
      return 'timeout'
  }
}

function findFailureReason(
  simulation: Simulation,
  from: string,
  target: ReachTarget,
  outcome: ReachCell['outcome'],
): UnreachableReason {
  const reachability: Reachability = simulation.world.reachability(from, target)
  if (reachability.kind === 'refused' || reachability.kind === 'silent') return reachability.reason
  if (reachability.kind === 'unknown') return 'no-such-name'
  const targetMachine = simulation.machines().find(({ name }) => name === target.machine)
  if (targetMachine?.paused === true) return 'paused'
  return outcome === 'reset' ? 'died' : 'lost'
}

function listTargets(simulation: Simulation, port: number | undefined): readonly ReachTarget[] {
  const targets = listEndpoints(simulation).flatMap(({ peer, client }): readonly ReachTarget[] => {
    const machine = ownerOf(simulation, peer.host)
    if (port !== undefined) return [{ host: peer.host, port, role: 'port', machine }]
    return [
      { ...peer, role: 'peer', machine },
      { ...client, role: 'client', machine: ownerOf(simulation, client.host) },
    ]
  })
  const order = simulation.scenario.machines.map(({ name }) => name)
  const rankOf = ({ machine }: ReachTarget): number =>
    machine === null ? order.length : order.indexOf(machine)
  return targets
    .map((target, index) => ({ target, index }))
    .sort((a, b) => rankOf(a.target) - rankOf(b.target) || a.index - b.index)
    .map(({ target }) => target)
}

interface Endpoints {
  readonly peer: { readonly host: string; readonly port: number }
  readonly client: { readonly host: string; readonly port: number }
}

/** Returns the registered addresses or, without a discovery service, the members' own addresses. */
function listEndpoints(simulation: Simulation): readonly Endpoints[] {
  const servers = simulation.parts.names.servers
  const registry = simulation.registry()
  const registered = registry?.entries.map(({ name, url }) => ({ name, url }))
  const { peerPort, clientPort } = capabilitiesOf(simulation.scenario.etcdVersion)
  const all = registered ?? [...servers].map(([name, { peerUrl }]) => ({ name, url: peerUrl }))
  return all.map(({ name, url }) => {
    const peer = parseEndpoint(url, peerPort)
    const clientUrl = servers.get(name)?.clientUrl
    const other = { host: peer.host, port: clientPort }
    return { peer, client: clientUrl === undefined ? other : parseEndpoint(clientUrl, clientPort) }
  })
}

function parseEndpoint(url: string, defaultPort: number): { host: string; port: number } {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') return { host: url, port: defaultPort }
  return { host: parsed.url.host, port: parsed.url.port ?? defaultPort }
}

function ownerOf({ scenario }: Simulation, host: string): string | null {
  const owner = scenario.machines.find(
    ({ privateIpv4, publicIpv4 }) => privateIpv4 === host || publicIpv4 === host,
  )
  return owner?.name ?? null
}

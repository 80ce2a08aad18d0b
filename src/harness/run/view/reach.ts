import type {
  ReachCell,
  ReachMatrix,
  ReachObstacle,
  ReachTarget,
} from '../../../analysis/render/reachability.ts'
import { throwIssue } from '../../../base/errors.ts'
import { parseUrl } from '../../../base/go/url.ts'
import { ms, type SimTime, seconds } from '../../../base/time.ts'
import type { DialOutlook } from '../../../sim/network/reachability.ts'
import type { MachineView } from '../../../world/runtime/view.ts'
import type { TraceEvent } from '../../../world/trace/event.ts'
import { versionTraits } from '../../scenario/version-traits.ts'
import type { Simulation } from '../simulation.ts'

/** What is asked. */
export interface ReachOptions {
  /** Ask this port of every address instead of the peer and client ports. */
  readonly port?: number
}

/** A person's patience with one `curl`. */
const TIMEOUT_US = seconds(3)
/** Most requests of one matrix. */
const MAX_CELLS = 20_000

/**
 * Asks every registered peer address and its client port by `curl` from every machine, now.
 *
 * It happens in a copy of the simulation, which goes on for three seconds: the simulation itself is
 * as it was. Without a discovery service the members' own addresses are asked.
 *
 * @throws {SimError} REACH_TOO_MANY.
 */
export function reachNow(simulation: Simulation, options: ReachOptions = {}): ReachMatrix {
  const machines = simulation.machines()
  const targets = targetsOf(simulation, options.port)
  if (machines.length * targets.length > MAX_CELLS) {
    throwIssue({
      code: 'REACH_TOO_MANY',
      message: `${machines.length} machines and ${targets.length} addresses make too many requests.`,
      hint: `Look at an earlier moment, or at a scenario with at most ${MAX_CELLS} pairs.`,
    })
  }
  const answers = ask(simulation, machines, targets)
  const cells = machines.flatMap((machine) =>
    targets.map((target) => cellOf(simulation, machine, target, answers)),
  )
  return { at: simulation.now, machines: machines.map(({ name }) => name), targets, cells }
}

const OBSTACLES: ReadonlySet<string> = new Set(['dial.blocked', 'link.dropping'])

/**
 * The first time up to now when a fault or a firewall kept one machine from another, in whole milliseconds after it;
 * undefined when none has. Machines that were off do not count.
 */
export function firstBlocked(
  simulation: Simulation,
): { readonly at: SimTime; readonly from: string; readonly to: string } | undefined {
  for (const { t, machine, event } of simulation.happened(OBSTACLES)) {
    const at = Math.ceil(t / ms(1)) * ms(1)
    if (event.kind === 'dial.blocked') return { at, from: machine ?? '', to: event.to }
    if (event.kind !== 'link.dropping' || event.reason === 'host-down') continue
    return { at, from: event.from, to: event.to }
  }
  return undefined
}

type Answer = Extract<TraceEvent, { kind: 'client.responded' | 'client.failed' }>

const idOf = (from: string, { host, port }: ReachTarget): string => `reach ${from} ${host}:${port}`

const canAsk = ({ power, paused }: MachineView): boolean => power === 'on' && !paused

function ask(
  simulation: Simulation,
  machines: readonly MachineView[],
  targets: readonly ReachTarget[],
): ReadonlyMap<string, Answer> {
  const fork = simulation.fork()
  const answers = new Map<string, Answer>()
  const hear = ({ event }: { readonly event: TraceEvent }): void => {
    if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      answers.set(event.id, event)
    }
  }
  fork.on('client.responded', hear).on('client.failed', hear)
  const asked = { kind: 'request', method: 'GET', headers: [], body: '', redirects: 0 } as const
  for (const { name } of machines.filter(canAsk)) {
    for (const target of targets) {
      const url = `http://${target.host}:${target.port}/version`
      fork.apply({ ...asked, id: idOf(name, target), via: name, url, timeoutUs: TIMEOUT_US })
    }
  }
  fork.runUntil(fork.now + TIMEOUT_US + seconds(1))
  return answers
}

function cellOf(
  simulation: Simulation,
  machine: MachineView,
  target: ReachTarget,
  answers: ReadonlyMap<string, Answer>,
): ReachCell {
  const from = machine.name
  if (!canAsk(machine)) {
    return {
      from,
      target,
      outcome: 'not-asked',
      why: machine.paused ? 'asking-paused' : 'asking-off',
    }
  }
  const answer = answers.get(idOf(from, target))
  if (answer?.kind === 'client.responded') return { from, target, outcome: 'open', why: null }
  const outcome = answer === undefined ? 'silent' : outcomeOf(answer)
  return { from, target, outcome, why: whyNot(simulation, from, target, outcome) }
}

function outcomeOf({ failure }: Extract<Answer, { kind: 'client.failed' }>): ReachCell['outcome'] {
  switch (failure) {
    case 'refused':
    case 'reset':
    case 'unknown-host':
      return failure
    default:
      return 'silent'
  }
}

function whyNot(
  simulation: Simulation,
  from: string,
  target: ReachTarget,
  outcome: ReachCell['outcome'],
): ReachObstacle {
  const outlook: DialOutlook = simulation.reachability(from, target)
  if (outlook.kind === 'refused' || outlook.kind === 'silent') return outlook.why
  if (outlook.kind === 'unknown') return 'no-such-name'
  const asked = simulation.machines().find(({ name }) => name === target.machine)
  if (asked?.paused === true) return 'paused'
  return outcome === 'reset' ? 'died' : 'lost'
}

function targetsOf(simulation: Simulation, port: number | undefined): readonly ReachTarget[] {
  const targets = endpointsOf(simulation).flatMap(({ peer, client }): readonly ReachTarget[] => {
    const machine = ownerOf(simulation, peer.host)
    if (port !== undefined) return [{ host: peer.host, port, role: 'port', machine }]
    return [
      { ...peer, role: 'peer', machine },
      { ...client, role: 'client', machine: ownerOf(simulation, client.host) },
    ]
  })
  const order = simulation.scenario.machines.map(({ name }) => name)
  const placeOf = ({ machine }: ReachTarget): number =>
    machine === null ? order.length : order.indexOf(machine)
  return targets
    .map((target, place) => ({ target, place }))
    .sort((a, b) => placeOf(a.target) - placeOf(b.target) || a.place - b.place)
    .map(({ target }) => target)
}

interface Endpoints {
  readonly peer: { readonly host: string; readonly port: number }
  readonly client: { readonly host: string; readonly port: number }
}

/** Registered addresses; without a discovery service those at which members listen. */
function endpointsOf(simulation: Simulation): readonly Endpoints[] {
  const servers = simulation.servers()
  const registry = simulation.registry()
  const registered = registry?.entries.map(({ name, url }) => ({ name, url }))
  const { peerPort, clientPort } = versionTraits(simulation.scenario.edition)
  const all = registered ?? [...servers].map(([name, { peerUrl }]) => ({ name, url: peerUrl }))
  return all.map(({ name, url }) => {
    const peer = endpointOf(url, peerPort)
    const clientUrl = servers.get(name)?.clientUrl
    const other = { host: peer.host, port: clientPort }
    return { peer, client: clientUrl === undefined ? other : endpointOf(clientUrl, clientPort) }
  })
}

function endpointOf(url: string, otherwise: number): { host: string; port: number } {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') return { host: url, port: otherwise }
  return { host: parsed.url.host, port: parsed.url.port ?? otherwise }
}

function ownerOf({ scenario }: Simulation, host: string): string | null {
  const owner = scenario.machines.find(
    ({ privateIpv4, publicIpv4 }) => privateIpv4 === host || publicIpv4 === host,
  )
  return owner?.name ?? null
}

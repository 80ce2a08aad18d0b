import { type SimTime, seconds } from '../../base/time.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Gateway } from './gateway.ts'

/**
 * The real addresses of a served simulation. `etcdsim serve --json` prints this once it is ready.
 */
export interface ServedEndpoints {
  readonly ready: true
  /** Base URL of the control API. */
  readonly control: string
  /** The discovery URL, or null if the scenario has no discovery service. */
  readonly discovery: string | null
  /** In scenario order. */
  readonly machines: readonly ServedMachine[]
}

export interface ServedMachine {
  readonly name: string
  /** The private IP address. */
  readonly ip: string
  /** The client URL, or null if no client port is open on the machine. */
  readonly client: string | null
  /** All open ports, in ascending order. */
  readonly ports: readonly number[]
}

/** The client ports of etcd 3.4 and 0.4. */
const CLIENT_PORTS = [2379, 4001]
/** Time allowed after the last boot for the cluster to bootstrap. */
const BOOTSTRAP_US = seconds(15)

/**
 * Returns the default virtual time at which external requests are first accepted: shortly after the
 * last machine boots.
 */
export function defaultReadyTime({ machines, endsAt }: Scenario): SimTime {
  const lastBoot = Math.max(0, ...machines.map(({ bootAt }) => bootAt ?? 0))
  return Math.min(lastBoot + BOOTSTRAP_US, endsAt)
}

/** Returns the endpoints that a gateway currently has open. */
export function listEndpoints(
  { session, ports: places }: Gateway,
  control: string,
): ServedEndpoints {
  return {
    ready: true,
    control,
    discovery: discoveryUrl(session.scenario),
    machines: session.run.machines().map(({ name, ip }) => {
      const machinePorts = places.filter(({ host, address }) => host === name && address === ip)
      const ports = machinePorts.map(({ port }) => port).sort((a, b) => a - b)
      const port = CLIENT_PORTS.find((candidate) => ports.includes(candidate))
      return { name, ip, client: port === undefined ? null : `http://${ip}:${port}`, ports }
    }),
  }
}

function discoveryUrl({ discovery, token }: Scenario): string | null {
  if (discovery === null || token === null) return null
  const { service, ip, publicUrl = `http://${ip}` } = discovery
  return service?.kind === 'registry'
    ? `http://${ip}:${service.port}/v2/keys${service.directory}/${token}`
    : `${publicUrl}/${token}`
}

import { type SimTime, seconds } from '../../base/time.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Gateway } from './gateway.ts'

/** Where things are found outside, as the ready line of `etcdsim serve --json` tells it. */
export interface Served {
  readonly ready: true
  /** Base URL of the control port. */
  readonly control: string
  /** The discovery URL; null without a service. */
  readonly discovery: string | null
  /** In the scenario's order. */
  readonly machines: readonly ServedMachine[]
}

export interface ServedMachine {
  readonly name: string
  /** Its private address. */
  readonly ip: string
  /** URL for clients; null while no etcd of the machine takes any. */
  readonly client: string | null
  /** All that are open, ascending. */
  readonly ports: readonly number[]
}

/** Ports for clients, of etcd 3.4 and 0.4, as the documents choose them. */
const CLIENT_PORTS = [2379, 4001]
/** After this a machine has found its cluster, or there is a story in why it has not. */
const FOUNDING_US = seconds(15)

/** When outside requests are let in, unless somebody wishes otherwise: after the last machine's boot. */
export function readyAt({ machines, endsAt }: Scenario): SimTime {
  const lastBoot = Math.max(0, ...machines.map(({ bootsAt }) => bootsAt ?? 0))
  return Math.min(lastBoot + FOUNDING_US, endsAt)
}

/** Looks where the ports of a gateway are now. */
export function servedBy({ session, places }: Gateway, control: string): Served {
  return {
    ready: true,
    control,
    discovery: discoveryUrl(session.scenario),
    machines: session.run.machines().map(({ name, ip }) => {
      const own = places.filter(({ host, address }) => host === name && address === ip)
      const ports = own.map(({ port }) => port).sort((a, b) => a - b)
      const port = CLIENT_PORTS.find((known) => ports.includes(known))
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

import seedrandom from 'seedrandom'
import { isIpv4, isLoopbackAddress } from '../../../base/address.ts'
import { throwIssue } from '../../../base/errors.ts'
import { capabilitiesOf } from '../../../base/version.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import { requireHost } from '../cluster.ts'

/** Maps a DNS name, an IPv4 address or `localhost` to the host or hosts behind it. */
type NameTable = Readonly<Record<string, string | readonly string[]>>

/** The names and addresses of a deployment, from `WorldOptions.names`. */
export class DeploymentNames {
  private readonly targets = new Map<string, readonly string[]>()
  /** The hosts that have no member of their own at `localhost`. */
  private readonly appHosts: readonly string[]
  private readonly clientPort: number
  private readonly random: () => number

  /** @throws {SimError} TESTING_BAD_NAME, TESTING_UNKNOWN_MACHINE. */
  constructor(simulation: Simulation, names: NameTable, hosts: readonly string[]) {
    const { scenario, seed } = simulation
    const { network } = simulation.world
    this.appHosts = [...hosts, 'operator']
    this.clientPort = capabilitiesOf(scenario.etcdVersion).clientPort
    this.random = seedrandom(`${seed} names`)
    for (const [name, value] of Object.entries(names)) {
      const key = isLoopbackAddress(name) && !/:\d+$/.test(name) ? 'localhost' : name.toLowerCase()
      const targets = [value].flat()
      const isTaken = network.names.has(key) || network.hosts.some((host) => host.name === key)
      if (isTaken || targets.length === 0 || !/^[\w-]+(\.[\w-]+)*$/.test(key)) {
        throwIssue({
          code: 'TESTING_BAD_NAME',
          message: `Cannot add "${name}" to the names.`,
          hint: "Map a name or IPv4 address that is not in use, without a scheme or port, to at least one host, as in { etcd: ['m1', 'm2'] }.",
        })
      }
      for (const target of targets) requireHost(scenario, target)
      this.targets.set(key, targets)
    }
  }

  /**
   * Returns the hosts behind a lower-case name. As with round-robin DNS, the first one varies, so
   * that a client that uses only the first can get past a member that is down.
   */
  resolve(name: string): readonly string[] | undefined {
    const hosts = this.targets.get(name)
    if (hosts === undefined) return undefined
    const first = Math.floor(this.random() * hosts.length)
    return [...hosts.slice(first), ...hosts.slice(0, first)]
  }

  /**
   * Returns the host to which a new connection to an IP address is forwarded, or undefined if it is
   * not forwarded.
   */
  forward(from: string, address: string, port: number): string | undefined {
    if (!isLoopbackAddress(address)) return isIpv4(address) ? this.resolve(address)?.[0] : undefined
    const isForwarded = port === this.clientPort && this.appHosts.includes(from)
    return isForwarded ? this.resolve('localhost')?.[0] : undefined
  }
}

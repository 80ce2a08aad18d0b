// Distinguishes real clients, so that a step can cut off one client and not its rival.
//
// The requests of each client come from a simulated host of its own: client-1, client-2 and so on.
// Under `serve`, each client has its own ports, which identify it. The clients of a command under
// `exec` share their ports, so their connections are grouped by a guess, which only aims faults:
//
// - A connection is a client of its own, and takes the first host that has no open connection.
// - Go's and Java's gRPC dial every endpoint at once, so such a set of connections is one client.
//   That client also gets the connection with which it replaces a lost one.
// - A connection that uses a lease belongs to the client that was granted the lease.

import type { Socket } from 'node:net'
import { addHosts } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

/** Returns true for the name of a host that stands for a real client. */
const isClientHost = (name: string): boolean => /^client-\d+$/.test(name)

export const listClientHosts = ({ machines }: Scenario): readonly string[] =>
  machines.map(({ name }) => name).filter(isClientHost)

/** Returns the machines that get a real port, which are all but the hosts of clients. */
export const listServedMachines = ({ machines }: Scenario): readonly string[] =>
  machines.flatMap(({ name, isAppHost }) => (isAppHost || isClientHost(name) ? [] : name))

/** Adds the hosts of `count` clients to a scenario, unless it declares such hosts itself. */
export function addClientHosts(scenario: Scenario, count: number): Scenario {
  if (listClientHosts(scenario).length > 0) return scenario
  const names = Array.from({ length: count }, (_, index) => `client-${index + 1}`)
  return addHosts(scenario, names)
}

/** An open connection of a real client. */
export interface ClientConnection {
  readonly socket: Socket
  /** The machine to which the connection leads. */
  readonly server: string
  /** The client's host. If it has to be guessed, undefined until the client's first request. */
  host: string | undefined
}

/** The user agents of the gRPC libraries with which etcd's clients dial every endpoint. */
const DIALS_EVERY_ENDPOINT = /\bgrpc-(?:go|java)/

/** Assigns connections to the hosts of clients. */
export class Clients {
  readonly hosts: readonly string[]
  /** In the order in which they were accepted. */
  private readonly connections = new Set<ClientConnection>()
  /** The hosts whose current client has dialled every endpoint. */
  private readonly balancing = new Set<string>()
  /** The host that was granted each lease, by lease ID. */
  private readonly leaseOwners = new Map<string, string>()
  private readonly listServers: () => readonly string[]

  /** @param listServers Returns the machines that complete handshakes. */
  constructor(hosts: readonly string[], listServers: () => readonly string[]) {
    this.hosts = hosts
    this.listServers = listServers
  }

  accept(socket: Socket, server: string, host: string | undefined): ClientConnection {
    const connection = { socket, server, host }
    this.connections.add(connection)
    socket.on('close', () => this.connections.delete(connection))
    return connection
  }

  /** Returns a client's open connections, or for undefined those that belong to no client yet. */
  connectionsOf(host: string | undefined): readonly ClientConnection[] {
    return [...this.connections].filter((connection) => connection.host === host)
  }

  /**
   * Returns the host from which a request comes: `operator` if all hosts are taken.
   * @param lease The ID of the lease that the request renews or attaches a key to.
   */
  identify(connection: ClientConnection, userAgent: string, lease: string | undefined): string {
    const host = connection.host ?? this.assign(connection, DIALS_EVERY_ENDPOINT.test(userAgent))
    const owner = (lease === undefined ? undefined : this.leaseOwners.get(lease)) ?? host
    // Two clients that dialled at the same time may have been given each other's connection.
    const mistaken = owner === host ? undefined : this.findConnection(owner, connection.server)
    if (mistaken !== undefined && this.balancing.has(host)) mistaken.host = host
    connection.host = owner
    return owner
  }

  recordGrant(lease: string, host: string): void {
    this.leaseOwners.set(lease, host)
  }

  /** Forgets the leases, whose IDs a simulation uses again after a reset. */
  forgetLeases(): void {
    this.leaseOwners.clear()
  }

  private assign(connection: ClientConnection, canBalance: boolean): string {
    const isFree = (host: string): boolean => this.connectionsOf(host).length === 0
    const siblings = this.listServers()
      .filter((server) => server !== connection.server)
      .map((server) => this.findConnection(undefined, server))
    const hasDialledAll = canBalance && siblings.length > 0 && !siblings.includes(undefined)
    if (canBalance && !hasDialledAll) {
      const reconnecting = [...this.balancing].find(
        (host) => !isFree(host) && this.findConnection(host, connection.server) === undefined,
      )
      if (reconnecting !== undefined) return reconnecting
    }
    const host = this.hosts.find(isFree) ?? 'operator'
    this.balancing.delete(host)
    if (!hasDialledAll) return host
    this.balancing.add(host)
    for (const sibling of siblings) if (sibling !== undefined) sibling.host = host
    return host
  }

  private findConnection(host: string | undefined, server: string): ClientConnection | undefined {
    return this.connectionsOf(host).find((connection) => connection.server === server)
  }
}

import type { AddressInfo, Server, Socket } from 'node:net'
import { throwIssue } from '../../base/errors.ts'
import type { OpenPort } from '../../world/runtime/view.ts'
import { resetSocket } from '../wire/reset-socket.ts'

/** A simulated port that is exposed as a real one at the same address. */
export interface ExposedPort {
  /** Name of the machine, or "discovery". */
  readonly host: string
  readonly address: string
  readonly port: number
}

export interface PortListenersOptions {
  /** Creates the server for a port, not yet listening. */
  readonly createServer: (endpoint: ExposedPort) => Server
  /** Selects the port that is also exposed at `DEFAULT_ENDPOINT`. */
  readonly isDefaultEndpoint?: (endpoint: ExposedPort) => boolean
  /** Called when a port cannot be opened. Not called again for failed retries. */
  readonly onError: (error: Error) => void
}

/** The default endpoint of etcd clients. */
const DEFAULT_ENDPOINT = '127.0.0.1:2379'

/** Delay before retrying a port that could not be opened. */
const RETRY_MS = 1000

/**
 * Keeps one real listener open for each simulated one. Clients therefore get "connection refused"
 * on a closed port, and a connection reset when a process exits.
 */
export class PortListeners {
  private readonly options: PortListenersOptions
  /** Ports that could not be opened, with the real time of the next attempt. */
  private readonly retries = new Map<string, number>()
  private readonly endpoints = new Map<string, ExposedPort>()
  private readonly servers = new Map<string, Server>()
  private readonly sockets = new Map<string, Set<Socket>>()
  private opening: Promise<unknown>[] = []

  constructor(options: PortListenersOptions) {
    this.options = options
  }

  /** The open ports, without the default endpoint. */
  get ports(): readonly ExposedPort[] {
    return [...this.endpoints]
      .filter(([key]) => key !== DEFAULT_ENDPOINT)
      .map(([, endpoint]) => endpoint)
  }

  get isDefaultEndpointOpen(): boolean {
    return this.endpoints.has(DEFAULT_ENDPOINT)
  }

  /**
   * The ports (`address:port`) that could not be opened, usually because another process uses them.
   */
  get portsInUse(): ReadonlySet<string> {
    return new Set([...this.retries.keys()].filter((key) => key !== DEFAULT_ENDPOINT))
  }

  /**
   * Opens and closes real listeners to match the simulated ports. Resolves when the new ones accept
   * connections.
   */
  async sync(ports: readonly OpenPort[]): Promise<void> {
    const wanted = new Map<string, ExposedPort>()
    for (const { host, addresses, port, mode } of ports) {
      if (mode === 'refusing' || mode === 'absent') continue
      for (const address of addresses) {
        if (address.startsWith('127.')) wanted.set(`${address}:${port}`, { host, address, port })
      }
    }
    const defaultEndpoint = [...wanted.values()].find(
      (endpoint) => this.options.isDefaultEndpoint?.(endpoint) === true,
    )
    if (defaultEndpoint !== undefined && !wanted.has(DEFAULT_ENDPOINT))
      wanted.set(DEFAULT_ENDPOINT, defaultEndpoint)
    for (const key of [...this.servers.keys()]) if (!wanted.has(key)) this.close(key)
    for (const key of [...this.retries.keys()]) if (!wanted.has(key)) this.retries.delete(key)
    for (const [key, endpoint] of wanted) {
      const isDue = performance.now() >= (this.retries.get(key) ?? 0)
      if (!this.servers.has(key) && isDue) this.open(key, endpoint)
    }
    const opening = this.opening
    this.opening = []
    await Promise.all(opening)
  }

  /** Closes all listeners and resets their connections. */
  closeAll(): void {
    for (const key of [...this.servers.keys()]) this.close(key)
  }

  private open(key: string, endpoint: ExposedPort): void {
    const server = this.options.createServer(endpoint)
    const sockets = new Set<Socket>()
    server.on('connection', (socket: Socket) => {
      // A response is written in many small chunks, which Nagle's algorithm would delay.
      socket.setNoDelay(true)
      sockets.add(socket)
      socket.on('close', () => sockets.delete(socket))
      socket.on('error', () => socket.destroy())
    })
    this.endpoints.set(key, endpoint)
    this.servers.set(key, server)
    this.sockets.set(key, sockets)
    const [address = '', port] = key.split(':')
    const opened = listen(server, address, Number(port)).then(
      () => void this.retries.delete(key),
      (error: Error) => this.handleListenError(key, server, error),
    )
    this.opening.push(opened)
  }

  private handleListenError(key: string, server: Server, error: Error): void {
    if (this.servers.get(key) === server) this.close(key)
    const isReported = this.retries.has(key)
    this.retries.set(key, performance.now() + RETRY_MS)
    if (!isReported && key !== DEFAULT_ENDPOINT) this.options.onError(error)
  }

  private close(key: string): void {
    this.servers.get(key)?.close()
    for (const socket of this.sockets.get(key) ?? []) resetSocket(socket)
    this.endpoints.delete(key)
    this.servers.delete(key)
    this.sockets.delete(key)
  }
}

/**
 * Starts a server listening.
 * @returns The port, which the operating system chooses if `port` is 0.
 * @throws {SimError} GATEWAY_ADDRESS_IN_USE, GATEWAY_ADDRESS_NOT_AVAILABLE, GATEWAY_CANNOT_LISTEN.
 */
export function listen(server: Server, address: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      try {
        throwListenError(address, port, error)
      } catch (simError) {
        reject(simError)
      }
    })
    server.listen(port, address, () => {
      resolve((server.address() as AddressInfo).port)
    })
  })
}

function throwListenError(address: string, port: number, error: NodeJS.ErrnoException): never {
  const hostPort = `${address}:${port}`
  switch (error.code) {
    case 'EADDRINUSE':
      return throwIssue({
        code: 'GATEWAY_ADDRESS_IN_USE',
        message: `Address ${hostPort} is already in use.`,
        hint: 'Stop the process that listens on it, or choose other addresses, for example with `--ip-prefix 127.0.7`.',
      })
    case 'EADDRNOTAVAIL':
      return throwIssue({
        code: 'GATEWAY_ADDRESS_NOT_AVAILABLE',
        message: `Address ${address} is not available. Some systems configure only 127.0.0.1 on the loopback interface.`,
        hint: `Add the address, for example with \`sudo ifconfig lo0 alias ${address}\`.`,
      })
    default:
      return throwIssue({
        code: 'GATEWAY_CANNOT_LISTEN',
        message: `Cannot listen on ${hostPort}: ${error.message}.`,
        hint: 'Choose other addresses, for example with `--ip-prefix 127.0.7`.',
      })
  }
}

import { ms } from '../../../base/time.ts'
import type { AppInstance, RequestFailure } from '../app-context.ts'
import { createSocketError, SOCKET_TIMEOUTS } from '../socket.ts'

/** The values of gRPC's `ConnectivityState`. `failing` is TRANSIENT_FAILURE. */
export const CONNECTIVITY_STATES = {
  idle: 0,
  connecting: 1,
  ready: 2,
  failing: 3,
  shutdown: 4,
} as const

/** The states of an open connection. */
type State = Exclude<keyof typeof CONNECTIVITY_STATES, 'shutdown'>

/** The gRPC channel options that affect the connection. */
export interface ConnectionOptions {
  readonly 'grpc.initial_reconnect_backoff_ms'?: number
  readonly 'grpc.max_reconnect_backoff_ms'?: number
  /** Without keepalive pings, the client does not notice that a server has lost power. */
  readonly 'grpc.keepalive_time_ms'?: number
  readonly 'grpc.keepalive_timeout_ms'?: number
}

/** Source: grpc-js 1.14.7, src/backoff-timeout.ts. */
const BACKOFF = { initialMs: 1000, maxMs: 120_000, growth: 1.6, jitter: 0.2 }
/** Source: grpc-js 1.14.7, src/transport.ts. */
const KEEPALIVE_TIMEOUT_MS = 20_000

/** A call in flight on a connection. */
interface ActiveCall {
  /** Fails the call because the connection was lost. */
  drop(): void
  /**
   * Writes an empty chunk on the call's own simulated connection, which fails the call if the
   * server has lost it.
   */
  ping(): void
}

/**
 * The state of an application instance's connection to one member. All its channels to that member
 * share it, like a subchannel in grpc-js.
 * Departure: each call dials separately, and the connectivity state is derived from the outcomes of
 * the calls.
 * Source: grpc-js 1.14.7, src/subchannel.ts.
 */
export class Connection {
  readonly instance: AppInstance
  /** Host and port, such as `10.10.10.1:2379`. */
  readonly host: string
  private readonly options: ConnectionOptions
  private readonly calls = new Set<ActiveCall>()
  private readonly watchers = new Set<() => void>()
  private current: State = 'idle'
  private nextDelayMs: number
  private retryAt = 0
  /** True if `connect` was called during backoff. */
  private isConnectPending = false
  private isKeepaliveActive = false
  private lastError = ''

  constructor(instance: AppInstance, host: string, options: ConnectionOptions) {
    this.instance = instance
    this.host = host
    this.options = options
    this.nextDelayMs = this.initialBackoffMs
  }

  /** The state is `failing` during backoff. */
  get state(): State {
    return this.current
  }

  /** The error that new calls fail with during backoff; otherwise undefined. */
  get backoffError(): string | undefined {
    return this.current === 'failing' ? this.lastError : undefined
  }

  /** Calls back once, on the next state change. Returns a function that unsubscribes. */
  onceChanged(callback: () => void): () => void {
    this.watchers.add(callback)
    return () => this.watchers.delete(callback)
  }

  /** Starts connecting without making a call. */
  connect(): void {
    if (this.current === 'failing') this.isConnectPending = true
    if (this.current !== 'idle') return
    this.beginDial()
    this.probe(Number.POSITIVE_INFINITY, (failure) => {
      if (failure === undefined) this.handleResponse()
      else this.handleFailure(failure)
    })
  }

  /** Registers a call, and starts to dial if the connection is idle. */
  addCall(call: ActiveCall): void {
    this.calls.add(call)
    if (this.current === 'idle') this.beginDial()
    this.keepAlive()
  }

  /** Unregisters a call that has ended. */
  removeCall(call: ActiveCall): void {
    this.calls.delete(call)
  }

  /** Marks the connection as ready and resets the backoff. */
  handleResponse(): void {
    this.nextDelayMs = this.initialBackoffMs
    this.setState('ready')
  }

  /** Handles a lost connection or a failed dial. Returns the gRPC status message for the call. */
  handleFailure(failure: RequestFailure): string {
    const message = formatConnectionError(failure, this.host)
    if (failure === 'reset') {
      this.setState('idle')
      return message
    }
    // A failure on a ready connection counts as a failed redial.
    if (this.current === 'idle' || this.current === 'ready') this.beginDial()
    this.lastError = `No connection established. Last error: Error: ${message}. Resolution note: `
    const backoffUs = this.retryAt - this.instance.monotonic()
    if (this.current !== 'failing' && backoffUs > 0) {
      this.setState('failing')
      this.instance.setTimer(backoffUs, () => this.endBackoff())
    } else if (this.current !== 'failing') this.setState('idle')
    return this.lastError
  }

  private get initialBackoffMs(): number {
    return this.options['grpc.initial_reconnect_backoff_ms'] ?? BACKOFF.initialMs
  }

  private beginDial(): void {
    const { growth, jitter, maxMs } = BACKOFF
    const delay = this.nextDelayMs
    this.retryAt = this.instance.monotonic() + ms(Math.round(delay))
    const maxDelay = this.options['grpc.max_reconnect_backoff_ms'] ?? maxMs
    const longer = Math.min(delay * growth, maxDelay)
    this.nextDelayMs = longer * (1 + jitter * (2 * this.instance.random() - 1))
    this.setState('connecting')
  }

  private endBackoff(): void {
    this.setState('idle')
    if (!this.isConnectPending) return
    this.isConnectPending = false
    this.connect()
  }

  private setState(state: State): void {
    if (this.current === state) return
    this.current = state
    for (const watcher of [...this.watchers]) {
      this.watchers.delete(watcher)
      watcher()
    }
  }

  /**
   * Pings the member periodically while calls are in flight. Each call's connection is pinged too,
   * because a restarted member responds to the probe but has lost those calls.
   */
  private keepAlive(): void {
    const intervalMs = this.options['grpc.keepalive_time_ms']
    if (intervalMs === undefined || this.isKeepaliveActive) return
    this.isKeepaliveActive = true
    this.instance.setTimer(ms(intervalMs), () => {
      this.isKeepaliveActive = false
      if (this.calls.size === 0) return
      const timeoutMs = this.options['grpc.keepalive_timeout_ms'] ?? KEEPALIVE_TIMEOUT_MS
      this.isKeepaliveActive = true
      for (const call of this.calls) call.ping()
      this.probe(ms(timeoutMs), (failure) => {
        this.isKeepaliveActive = false
        if (failure === undefined) this.keepAlive()
        else this.dropAll()
      })
    })
  }

  private dropAll(): void {
    this.setState('idle')
    for (const call of [...this.calls]) call.drop()
  }

  /** Sends `GET /version` in place of an HTTP/2 handshake or PING frame. */
  private probe(timeoutUs: number, callback: (failure?: RequestFailure) => void): void {
    const url = new URL(`http://${this.host}/version`)
    const connectTimeoutUs = Math.min(timeoutUs, SOCKET_TIMEOUTS.connectTimeoutUs)
    const limits = { connectTimeoutUs, readTimeoutUs: timeoutUs }
    const headers = [['Host', this.host]] as const
    const request = { method: 'GET', url, headers, body: Buffer.alloc(0), ...limits }
    this.instance.send(request, {
      head: () => undefined,
      data: () => undefined,
      end: () => callback(),
      fail: (failure) => callback(failure),
    })
  }
}

/** The grpc-js status message for a lost connection. */
export const CONNECTION_DROPPED = 'Connection dropped'

/** Returns the error message that gRPC or the operating system gives for a failed connection. */
export function formatConnectionError(failure: RequestFailure, member: string): string {
  const [host = '', port] = member.split(':')
  return failure === 'reset'
    ? CONNECTION_DROPPED
    : createSocketError(failure, host, Number(port)).message
}

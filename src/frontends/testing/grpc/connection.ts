import { ms } from '../../../base/time.ts'
import type { Life, WebFailure } from '../app-context.ts'
import { SOCKET_LIMITS, socketError } from '../socket.ts'

/** States of a connection by gRPC's numbers. */
export const CONNECTIVITY = { idle: 0, connecting: 1, ready: 2, failing: 3, shutdown: 4 } as const

/** What a connection can be. */
type State = Exclude<keyof typeof CONNECTIVITY, 'shutdown'>

/** Options of a channel that matter to its connection; the names are gRPC's. */
export interface ConnectionOptions {
  readonly 'grpc.initial_reconnect_backoff_ms'?: number
  readonly 'grpc.max_reconnect_backoff_ms'?: number
  /** Without it nobody notices that a machine has lost its power. */
  readonly 'grpc.keepalive_time_ms'?: number
  readonly 'grpc.keepalive_timeout_ms'?: number
}

/** Source: grpc-js 1.14.7, src/backoff-timeout.ts. */
const BACK_OFF = { firstMs: 1000, mostMs: 120_000, growth: 1.6, jitter: 0.2 }
/** Source: grpc-js 1.14.7, src/transport.ts. */
const KEEPALIVE_TIMEOUT_MS = 20_000

/** A call that ends with its connection. */
interface Carried {
  /** Its connection is gone. */
  drop(): void
  /** Asks over its own connection whether that still stands; the call fails when it does not. */
  ping(): void
}

/**
 * What a program knows of its connection to one member. All its channels there share it, as those of grpc-js do.
 *
 * Departure: each call dials for itself. The state follows from what becomes of the calls.
 *
 * Source: grpc-js 1.14.7, src/subchannel.ts.
 */
export class Connection {
  readonly life: Life
  /** `10.10.10.1:2379`. */
  readonly host: string
  private readonly options: ConnectionOptions
  private readonly calls = new Set<Carried>()
  private readonly watchers = new Set<() => void>()
  private current: State = 'idle'
  private nextDelayMs: number
  private triesAgainAt = 0
  /** Somebody waits for the connection while nobody may dial. */
  private isWanted = false
  private isKept = false
  private lastError = ''

  constructor(life: Life, host: string, options: ConnectionOptions) {
    this.life = life
    this.host = host
    this.options = options
    this.nextDelayMs = this.firstDelayMs
  }

  /** Failing: nobody may dial until some time has passed. */
  get state(): State {
    return this.current
  }

  /** Why no call can be made now; undefined when one can. */
  get refusal(): string | undefined {
    return this.current === 'failing' ? this.lastError : undefined
  }

  /** Calls back once, when the state has changed. What it returns takes that back. */
  onceChanged(callback: () => void): () => void {
    this.watchers.add(callback)
    return () => this.watchers.delete(callback)
  }

  /** Connects without a call. */
  connect(): void {
    if (this.current === 'failing') this.isWanted = true
    if (this.current !== 'idle') return
    this.beginDial()
    this.probe(Number.POSITIVE_INFINITY, (failure) => {
      if (failure === undefined) this.hear()
      else this.lose(failure)
    })
  }

  /** A call is under way. */
  carry(call: Carried): void {
    this.calls.add(call)
    if (this.current === 'idle') this.beginDial()
    this.keepAlive()
  }

  /** A call is over. */
  release(call: Carried): void {
    this.calls.delete(call)
  }

  /** The member has said something. */
  hear(): void {
    this.nextDelayMs = this.firstDelayMs
    this.turn('ready')
  }

  /** A call has lost its connection, or got none. Gives gRPC's words for it. */
  lose(failure: WebFailure): string {
    const words = sayBroken(failure, this.host)
    if (failure === 'reset') {
      this.turn('idle')
      return words
    }
    // A member that was there a moment ago is dialled anew, too.
    if (this.current === 'idle' || this.current === 'ready') this.beginDial()
    this.lastError = `No connection established. Last error: Error: ${words}. Resolution note: `
    const waits = this.triesAgainAt - this.life.monotonic()
    if (this.current !== 'failing' && waits > 0) {
      this.turn('failing')
      this.life.wake(waits, () => this.tryAgain())
    } else if (this.current !== 'failing') this.turn('idle')
    return this.lastError
  }

  private get firstDelayMs(): number {
    return this.options['grpc.initial_reconnect_backoff_ms'] ?? BACK_OFF.firstMs
  }

  private beginDial(): void {
    const { growth, jitter, mostMs } = BACK_OFF
    const delay = this.nextDelayMs
    this.triesAgainAt = this.life.monotonic() + ms(Math.round(delay))
    const most = this.options['grpc.max_reconnect_backoff_ms'] ?? mostMs
    const longer = Math.min(delay * growth, most)
    this.nextDelayMs = longer * (1 + jitter * (2 * this.life.random() - 1))
    this.turn('connecting')
  }

  private tryAgain(): void {
    this.turn('idle')
    if (!this.isWanted) return
    this.isWanted = false
    this.connect()
  }

  private turn(state: State): void {
    if (this.current === state) return
    this.current = state
    for (const watcher of [...this.watchers]) {
      this.watchers.delete(watcher)
      watcher()
    }
  }

  /**
   * Asks now and then whether the member is there, as long as calls wait for it; and it asks over the connection of
   * each call, for a member that has started anew answers, too, but knows none of them.
   */
  private keepAlive(): void {
    const everyMs = this.options['grpc.keepalive_time_ms']
    if (everyMs === undefined || this.isKept) return
    this.isKept = true
    this.life.wake(ms(everyMs), () => {
      this.isKept = false
      if (this.calls.size === 0) return
      const timeoutMs = this.options['grpc.keepalive_timeout_ms'] ?? KEEPALIVE_TIMEOUT_MS
      this.isKept = true
      for (const call of this.calls) call.ping()
      this.probe(ms(timeoutMs), (failure) => {
        this.isKept = false
        if (failure === undefined) this.keepAlive()
        else this.dropAll()
      })
    })
  }

  private dropAll(): void {
    this.turn('idle')
    for (const call of [...this.calls]) call.drop()
  }

  /** Stands for what HTTP/2 asks by frames of its own. */
  private probe(timeoutUs: number, tell: (failure?: WebFailure) => void): void {
    const url = new URL(`http://${this.host}/version`)
    const connectUs = Math.min(timeoutUs, SOCKET_LIMITS.connectUs)
    const limits = { connectUs, silenceUs: timeoutUs }
    const headers = [['Host', this.host]] as const
    const request = { method: 'GET', url, headers, body: Buffer.alloc(0), ...limits }
    this.life.send(request, {
      head: () => undefined,
      data: () => undefined,
      end: () => tell(),
      fail: (failure) => tell(failure),
    })
  }
}

/** What a call is told whose connection is gone. */
export const DROPPED = 'Connection dropped'

/** Why a call to a member has failed, in the words of gRPC or of the operating system. */
export function sayBroken(failure: WebFailure, member: string): string {
  const [host = '', port] = member.split(':')
  return failure === 'reset' ? DROPPED : socketError(failure, host, Number(port)).message
}

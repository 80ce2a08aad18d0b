import type { Micros, SimTime } from '../../../base/time.ts'
import { seconds } from '../../../base/time.ts'
import { retransmitDelay } from '../../../sim/network/link.ts'
import type { ClientTls } from '../../../sim/network/tls.ts'
import type { Scheduler } from '../runtime/scheduler.ts'
import type { Contacts } from './contacts.ts'

/** The network path from one host to another, in one direction. */
export interface Path {
  /** Draws the transit time of a packet. */
  drawTransit(): Micros
  /**
   * Returns false if a packet that is due to arrive now is dropped.
   * @param dialedPort The port that the packet dials, if it is a SYN.
   */
  delivers(dialedPort?: number): boolean
}

export interface TcpAddress {
  readonly host: string
  readonly address: string
  readonly port: number
}

/** A client's side of a TLS handshake. */
export interface TlsHello {
  readonly mode: Exclude<ClientTls, 'off'>
  /** The protocol that ALPN selects. */
  readonly protocol: string | undefined
  readonly servername: string | undefined
}

export type TcpError = 'ECONNREFUSED' | 'ECONNRESET' | 'EHOSTUNREACH' | 'ETIMEDOUT'

/**
 * Receives the events of a socket. The callbacks run in scheduler tasks that must not run
 * application code.
 */
export interface TcpListener {
  connected(): void
  data(bytes: Buffer): void
  end(): void
  error(code: TcpError): void
}

interface Segment {
  readonly kind: 'accept' | 'data' | 'fin' | 'reset'
  readonly chunks: Buffer[]
  readonly sentAt: SimTime
  readonly arrivesAt: SimTime
}

/** libuv's settings for TCP keepalive: ten probes, one second apart. */
const PROBES = { count: 10, intervalUs: seconds(1) }

/**
 * One end of a TCP connection. Segments arrive in order; one that is dropped is retransmitted with
 * Linux's backoff and holds up those behind it.
 *
 * Departure: buffers are unbounded, so a writer never blocks, and acknowledgements are never lost.
 * See `application-sockets` in docs/fidelity.md.
 */
export class TcpSocket {
  readonly local: TcpAddress
  readonly remote: TcpAddress
  readonly isServer: boolean
  listener: TcpListener | undefined
  /** Undefined until the server has accepted the connection. */
  peer: TcpSocket | undefined
  /** The activity of the application that opened the connection. Undefined for a server's end. */
  contacts: Contacts | undefined
  /** Set on a client's end if the client uses TLS. */
  tls: TlsHello | undefined
  isClosed = false
  /** Set on a client's end once the server's part of the handshake has arrived. */
  isEstablished = false
  lastActiveAt: SimTime
  /**
   * Set if a middlebox has forgotten the connection. The middlebox drops this socket's packets
   * until this time, and responds to later ones with a reset.
   */
  forgottenUntil: SimTime | undefined
  private readonly scheduler: Scheduler
  private readonly path: Path
  private readonly onGone: () => void
  private outbox: Segment[] = []
  private hasEnded = false
  private hasPower = true
  private keepAlive: object | undefined
  private onHandshakeLost: (() => void) | undefined

  constructor(
    scheduler: Scheduler,
    ends: Pick<TcpSocket, 'local' | 'remote' | 'isServer'>,
    path: Path,
    onGone: () => void,
  ) {
    this.scheduler = scheduler
    this.local = ends.local
    this.remote = ends.remote
    this.isServer = ends.isServer
    this.path = path
    this.onGone = onGone
    this.lastActiveAt = scheduler.now
  }

  /** True if this end is open, but the peer has closed its end or a middlebox has forgotten both. */
  get isHalfOpen(): boolean {
    return !this.isClosed && (this.peer?.isClosed === true || this.forgottenUntil !== undefined)
  }

  /**
   * Completes the handshake, as the server.
   * @param onLost Called if this end is gone before its response has reached the client.
   */
  accept(client: TcpSocket, onLost: () => void): void {
    this.onHandshakeLost = onLost
    this.peer = client
    client.peer = this
    this.send('accept')
  }

  write(bytes: Buffer): void {
    if (this.isClosed || this.hasEnded) return
    const last = this.outbox.at(-1)
    if (last?.kind === 'data' && last.sentAt === this.scheduler.now) last.chunks.push(bytes)
    else this.send('data', [bytes])
  }

  /** Sends a FIN. The socket can still receive. */
  end(): void {
    if (this.isClosed || this.hasEnded) return
    this.hasEnded = true
    this.send('fin')
  }

  /** Sends a FIN after the pending data. Any data that arrives later gets a reset. */
  close(): void {
    this.end()
    this.markClosed()
  }

  /** Closes the socket and sends a reset. */
  reset(): void {
    if (!this.isClosed) this.send('reset')
    this.markClosed()
  }

  /** A clean shutdown notifies the peer, unlike a power loss. After either, nothing is retransmitted. */
  powerOff(isClean: boolean): void {
    this.hasPower = false
    if (isClean) this.reset()
    else this.closeSilently()
  }

  /** Closes the socket without notifying the peer. */
  closeSilently(): void {
    if (this.outbox[0]?.kind === 'accept') this.onHandshakeLost?.()
    this.outbox = []
    this.markClosed()
  }

  /**
   * Closes the socket and reports an error to its listener. The peer is sent a reset only if
   * `resets` is true.
   */
  fail(code: TcpError, resets = false): void {
    const { listener } = this
    if (resets) this.reset()
    else this.closeSilently()
    listener?.error(code)
  }

  /** Probes the peer whenever the connection has been idle for `idleUs`. 0 turns probing off. */
  setKeepAlive(idleUs: Micros): void {
    const setting = {}
    this.keepAlive = setting
    const isCancelled = () => this.isClosed || this.keepAlive !== setting
    const probeAt = (at: SimTime, unanswered: number): void =>
      this.scheduler.schedule({ at, isCancelled, run: () => probe(unanswered) })
    const probe = (unanswered: number): void => {
      const { now } = this.scheduler
      if (now < this.lastActiveAt + idleUs) probeAt(this.lastActiveAt + idleUs, 0)
      // A socket with unacknowledged data relies on retransmission instead.
      else if (this.peer === undefined || this.outbox.length > 0) probeAt(now + idleUs, 0)
      else if (unanswered >= PROBES.count) this.fail('ETIMEDOUT')
      else if (!this.isDelivered() || !this.peer.path.delivers())
        probeAt(now + PROBES.intervalUs, unanswered + 1)
      else if (this.peer.isClosed || this.forgottenUntil !== undefined) this.fail('ECONNRESET')
      else probeAt(now + idleUs, 0)
    }
    if (idleUs > 0) probeAt(this.scheduler.now + idleUs, 0)
  }

  private markClosed(): void {
    this.isClosed = true
    this.listener = undefined
    if (this.outbox.length === 0) this.onGone()
  }

  private send(kind: Segment['kind'], chunks: Buffer[] = []): void {
    if (this.peer === undefined) return
    const { now } = this.scheduler
    const segment = { kind, chunks, sentAt: now, arrivesAt: now + this.path.drawTransit() }
    this.lastActiveAt = now
    if (this.outbox.push(segment) === 1) this.transmit(segment, segment.arrivesAt, 0)
  }

  private transmit(segment: Segment, at: SimTime, attempt: number): void {
    this.scheduler.schedule({
      at: Math.max(at, this.scheduler.now),
      isCancelled: () => this.outbox[0] !== segment,
      run: () => (this.isDelivered() ? this.deliver(segment) : this.retransmit(segment, attempt)),
    })
  }

  private isDelivered(): boolean {
    return this.scheduler.now >= (this.forgottenUntil ?? 0) && this.path.delivers()
  }

  private deliver(segment: Segment): void {
    if (this.forgottenUntil !== undefined) {
      this.fail('ECONNRESET')
      return
    }
    this.outbox.shift()
    const [next] = this.outbox
    if (next !== undefined) this.transmit(next, next.arrivesAt, 0)
    else if (this.isClosed) this.onGone()
    this.peer?.receive(segment)
  }

  private retransmit(segment: Segment, attempt: number): void {
    const isRetried = this.hasPower && segment.kind !== 'reset'
    const delay = isRetried ? retransmitDelay(false, attempt) : undefined
    if (delay === undefined) this.fail('ETIMEDOUT')
    else this.transmit(segment, segment.sentAt + delay + this.path.drawTransit(), attempt + 1)
  }

  private receive({ kind, chunks }: Segment): void {
    this.lastActiveAt = this.scheduler.now
    this.isEstablished ||= kind === 'accept'
    if (kind === 'reset') this.fail('ECONNRESET')
    else if (this.isClosed) {
      if (kind !== 'fin') this.send('reset')
    } else if (kind === 'accept') this.listener?.connected()
    else if (kind === 'fin') this.listener?.end()
    else this.listener?.data(Buffer.concat(chunks))
  }
}

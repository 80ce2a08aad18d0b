import { setImmediate as nextTurn } from 'node:timers/promises'
import type { SimTime } from '../../base/time.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { bridge } from './bridge.ts'
import type { Bridging, OutsideRequest } from './external-request.ts'
import { takeCall } from './grpc/call.ts'
import { type Pace, Ticker } from './pace.ts'
import { type Door, Doors } from './ports.ts'
import { Session } from './session.ts'

/** What a gateway is opened with. */
export interface GatewayOptions {
  readonly pace: Pace
  /** Virtual time that has passed before the first request, and again after each new beginning. */
  readonly from: SimTime
  /** Whether everything done from outside is kept, for a recording. */
  readonly isRecording: boolean
  /** Whether the first machine's etcd 3.4 is also found at 127.0.0.1:2379, while that is free. */
  readonly isAtUsualPlace?: boolean
  /** Told of trouble that does not end the gateway: a port that cannot be opened while it runs. */
  readonly onTrouble: (trouble: Error) => void
}

/** Where members of etcd 3.4 speak to each other. */
const PEER_PORT = 2380
const CLIENT_PORT = 2379

/** Without a clock an outside request lets this much time pass at most. */
const MAX_TIMEOUT_US = 10_000_000
/** One that waits for a change: until it is taken in, and what has changed already is on its way. */
const PARKING_US = 20_000
/** What a request has set off reaches others who wait. */
const SETTLING_US = 5_000
/** Requests that come so soon one after the other enter together: to let time pass costs more than a request. */
const AT_ONCE_US = 500
/** Events handled in one go while time is let pass; then others have their turn. */
const EVENTS_IN_ONE_GO = 50_000

/**
 * Real HTTP in front of a simulated world: real listeners at the addresses of its machines, and time
 * that passes with the real one, or on wish.
 */
export class Gateway {
  readonly session: Session
  readonly pace: Pace
  private readonly from: SimTime
  private readonly ticker: Ticker
  private readonly doors: Doors
  private readonly open = new Set<OutsideRequest>()

  private constructor(scenario: Scenario, options: GatewayOptions) {
    const { pace, from, isRecording, isAtUsualPlace = false, onTrouble } = options
    this.pace = pace
    this.from = from
    this.session = new Session(scenario, { isRecording, onTrouble })
    this.session.run.runUntil(from)
    const bridging: Bridging = {
      session: this.session,
      catchUp: (what) => this.catchUp(what),
      entered: (request) => this.entered(request),
      left: (request) => void this.open.delete(request),
    }
    this.doors = new Doors({
      answerAt: (door) => (request, response) => {
        bridge(bridging, door, request, response).catch((thrown: Error) => {
          response.destroy()
          onTrouble(thrown)
        })
      },
      callsAt: (door) => {
        const { host, port } = door
        const isShared = scenario.edition === '3.4' && host !== 'discovery' && port !== PEER_PORT
        if (!isShared) return undefined
        return (stream, headers) => takeCall(bridging, door, stream, headers)
      },
      isUsual: ({ host, port }) =>
        isAtUsualPlace &&
        scenario.edition === '3.4' &&
        host === scenario.machines[0]?.name &&
        port === CLIENT_PORT,
      onTrouble,
    })
    this.ticker = new Ticker(this.session, pace, () => void this.matchDoors())
  }

  /**
   * Opens real ports for a scenario whose addresses lie on loopback; see `relocate`.
   *
   * @throws {SimError} GATEWAY_PORT_TAKEN, GATEWAY_NO_ADDRESS, GATEWAY_CANNOT_LISTEN.
   */
  static async open(scenario: Scenario, options: GatewayOptions): Promise<Gateway> {
    const failures: Error[] = []
    let isOpen = false
    const onTrouble = (trouble: Error): void => {
      if (isOpen) options.onTrouble(trouble)
      else failures.push(trouble)
    }
    const gateway = new Gateway(scenario, { ...options, onTrouble })
    await gateway.matchDoors()
    isOpen = true
    const [failure] = failures
    if (failure === undefined) return gateway
    gateway.close()
    throw failure
  }

  /** Where simulated ports are found outside now, by host in the scenario's order. */
  get places(): readonly Door[] {
    return this.doors.places
  }

  /** Whether clients that are told no address find the first machine. */
  get isAtUsualPlace(): boolean {
    return this.doors.isUsualOpen
  }

  /** See `ControlFace`. */
  get taken(): ReadonlySet<string> {
    return this.doors.taken
  }

  /** Ends all outside requests and closes all ports. */
  close(): void {
    this.ticker.stop()
    this.doors.closeAll()
  }

  /** Lets virtual time pass; ends when everything due has been applied and its answers have left. */
  async advance(toUs: SimTime): Promise<void> {
    const { run } = this.session
    while (run.now < toUs && this.session.run === run) {
      this.session.letPass(() => run.runUntil(toUs, { maxEvents: EVENTS_IN_ONE_GO }))
      await this.matchDoors()
      await nextTurn()
    }
  }

  /** Begins anew, or goes back to a copy; outside requests are cut off. False: no such copy. */
  async reset(copy?: number): Promise<boolean> {
    if (!this.session.reset(copy)) return false
    for (const request of this.open) request.cutOff()
    this.open.clear()
    if (copy === undefined) this.session.run.runUntil(this.from)
    this.ticker.anchor()
    await this.matchDoors()
    return true
  }

  /** Something was planned by `session.act`: it happens now. */
  kick(): void {
    if (this.pace.kind === 'manual') this.letPass(SETTLING_US)
    else this.ticker.kick()
  }

  private catchUp(what: 'new' | 'more'): void {
    const { session, pace, ticker } = this
    if (pace.kind !== 'scaled') return
    const { now } = session.run
    const present = ticker.presentUs
    if (what === 'new' && present - now < AT_ONCE_US) return
    // More of a request comes when it has entered, and that takes a microsecond.
    session.letPass(() => session.run.runUntil(Math.max(present, now + 1)))
  }

  private entered(request: OutsideRequest): void {
    if (request.heard === 'all') this.open.delete(request)
    else this.open.add(request)
    if (this.pace.kind === 'scaled') this.ticker.kick()
    else this.answer(request)
  }

  /** Without a clock: lets the time pass that this request needs. */
  private answer(request: OutsideRequest): void {
    const { run } = this.session
    const by = run.now + (request.isWait ? PARKING_US : MAX_TIMEOUT_US)
    this.session.letPass(() => run.runUntil(() => request.heard === 'all', { by }))
    if (this.open.size > 0) this.letPass(SETTLING_US)
    void this.matchDoors()
  }

  private letPass(us: number): void {
    const { run } = this.session
    const until = run.now + us
    this.session.letPass(() => run.runUntil(until))
    void this.matchDoors()
  }

  private matchDoors(): Promise<void> {
    return this.doors.match(this.session.run.listening())
  }
}

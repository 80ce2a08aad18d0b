import { currentLife, type Life, refuseOutside } from '../app-context.ts'
import { GrpcCall } from './call.ts'
import { CONNECTIVITY, Connection, type ConnectionOptions } from './connection.ts'

/** The connections of each program, by host. */
const connections = new WeakMap<Life, Map<string, Connection>>()

/**
 * A channel of gRPC into the simulation, in place of one of grpc-js. It belongs to whichever simulated machine uses
 * it.
 *
 * Source: grpc-js 1.14.7, src/channel.ts.
 */
export class GrpcChannel {
  private readonly target: string
  private readonly options: ConnectionOptions
  private isClosed = false

  /** @param target `10.10.10.1:2379`, perhaps with a scheme such as `dns:`. */
  constructor(target: string, options: ConnectionOptions) {
    this.target = target
    this.options = options
  }

  /** Calls under way go on. */
  close(): void {
    this.isClosed = true
  }

  /** Its address, as it was given. */
  getTarget(): string {
    return this.target
  }

  /** Gives gRPC's number of the connection's state, and perhaps begins to connect. */
  getConnectivityState(tryToConnect: boolean): number {
    if (this.isClosed) return CONNECTIVITY.shutdown
    // A client can be closed when all code is over.
    if (currentLife() === undefined) return CONNECTIVITY.idle
    const connection = this.connection()
    const { state } = connection
    if (tryToConnect) connection.connect()
    return CONNECTIVITY[state]
  }

  /** Calls back when the state is another, or with an error at the deadline. */
  watchConnectivityState(
    state: number,
    deadline: Date | number,
    callback: (error?: Error) => void,
  ): void {
    if (this.isClosed) throw new Error('Channel has been shut down')
    const connection = this.connection()
    const { life } = connection
    if (CONNECTIVITY[connection.state] !== state) {
      process.nextTick(callback)
      return
    }
    const forget = connection.onceChanged(() => {
      stopTimer()
      process.nextTick(callback)
    })
    const left = Number(deadline) * 1000 - life.wallClock()
    const stopTimer = Number.isFinite(left)
      ? life.wake(left, () => {
          forget()
          callback(new Error('Deadline passed without connectivity state change'))
        })
      : () => undefined
  }

  /**
   * Only statistics want it.
   *
   * @throws {Error} always.
   */
  getChannelzRef(): never {
    throw new Error('A simulated channel has no statistics for channelz.')
  }

  /**
   * Begins nothing yet: see `GrpcCall.start`.
   *
   * @param deadline Milliseconds since 1970 on the machine's clock.
   */
  createCall(path: string, deadline: Date | number): GrpcCall {
    if (this.isClosed) throw new Error('Channel has been shut down')
    return new GrpcCall(this.connection(), path, deadline)
  }

  private connection(): Connection {
    const life = currentLife() ?? refuseOutside()
    const ofLife = connections.get(life) ?? new Map<string, Connection>()
    connections.set(life, ofLife)
    const host = this.target.replace(/^.*[:/](?=[^:/]+:\d+$)/, '')
    const connection = ofLife.get(host) ?? new Connection(life, host, this.options)
    ofLife.set(host, connection)
    return connection
  }
}

// A grpc-js transport that sends calls into the simulation instead of over a socket.
//
// etcd3.ts plugs `GrpcChannel` into the npm client `etcd3` through `channelFactoryOverride`. A
// channel creates a `GrpcCall` for each RPC and shares one `Connection` (connectivity state,
// backoff, keepalive) per application instance and host. rpc.ts sends a call as a simulated HTTP
// request whose body is JSON lines. The upstream counterparts are the channel, subchannel and call
// classes of grpc-js 1.14.7.

import { type AppInstance, currentAppInstance, throwOutsideApp } from '../app-context.ts'
import { GrpcCall } from './call.ts'
import { CONNECTIVITY_STATES, Connection, type ConnectionOptions } from './connection.ts'

/** The connections of each application instance, by host. */
const connections = new WeakMap<AppInstance, Map<string, Connection>>()

/**
 * Replaces the `Channel` of grpc-js. Calls are sent from the machine of the application instance
 * that makes them.
 * Source: grpc-js 1.14.7, src/channel.ts.
 */
export class GrpcChannel {
  private readonly target: string
  private readonly options: ConnectionOptions
  private isClosed = false

  /** @param target Host and port, optionally with a scheme: `dns:10.10.10.1:2379`. */
  constructor(target: string, options: ConnectionOptions) {
    this.target = target
    this.options = options
  }

  /** Closes the channel. In-flight calls continue. */
  close(): void {
    this.isClosed = true
  }

  /** Returns the target passed to the constructor. */
  getTarget(): string {
    return this.target
  }

  /** Returns the gRPC connectivity state, and starts connecting if `tryToConnect` is set. */
  getConnectivityState(tryToConnect: boolean): number {
    if (this.isClosed) return CONNECTIVITY_STATES.shutdown
    // A client may be closed after `runApp` has returned.
    if (currentAppInstance() === undefined) return CONNECTIVITY_STATES.idle
    const connection = this.connection()
    const { state } = connection
    if (tryToConnect) connection.connect()
    return CONNECTIVITY_STATES[state]
  }

  /** Calls back when the state differs from `state`, or with an error at the deadline. */
  watchConnectivityState(
    state: number,
    deadline: Date | number,
    callback: (error?: Error) => void,
  ): void {
    if (this.isClosed) throw new Error('Channel has been shut down')
    const connection = this.connection()
    const { instance } = connection
    if (CONNECTIVITY_STATES[connection.state] !== state) {
      process.nextTick(callback)
      return
    }
    const unsubscribe = connection.onceChanged(() => {
      stopTimer()
      process.nextTick(callback)
    })
    const remaining = Number(deadline) * 1000 - instance.wallClock()
    const stopTimer = Number.isFinite(remaining)
      ? instance.setTimer(remaining, () => {
          unsubscribe()
          callback(new Error('Deadline passed without connectivity state change'))
        })
      : () => undefined
  }

  /**
   * Not supported.
   * @throws {Error} Always.
   */
  getChannelzRef(): never {
    throw new Error('Simulated channels do not support channelz.')
  }

  /**
   * Creates a call. Nothing is sent before `GrpcCall.start`.
   * @param deadline Milliseconds since the Unix epoch on the machine's clock.
   */
  createCall(path: string, deadline: Date | number): GrpcCall {
    if (this.isClosed) throw new Error('Channel has been shut down')
    return new GrpcCall(this.connection(), path, deadline)
  }

  private connection(): Connection {
    const instance = currentAppInstance() ?? throwOutsideApp()
    const byHost = connections.get(instance) ?? new Map<string, Connection>()
    connections.set(instance, byHost)
    const host = this.target.replace(/^.*[:/](?=[^:/]+:\d+$)/, '')
    const connection = byHost.get(host) ?? new Connection(instance, host, this.options)
    byHost.set(host, connection)
    return connection
  }
}

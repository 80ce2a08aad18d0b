import type { GrpcCall, Listener, Metadata } from './call.ts'
import { GrpcChannel } from './channel.ts'
import type { ConnectionOptions } from './connection.ts'

/** What `etcd3` tells of a call that it is about to make. */
interface CallContext {
  readonly service: string
  readonly method: string
}

/** Options of the npm client `etcd3` that are completed here. */
interface Completed {
  readonly grpcOptions?: object
  readonly defaultCallOptions?: object | ((context: CallContext) => object)
}

/** What leads the npm client `etcd3` into the simulation. */
export interface SimulatedEtcd3 {
  readonly hosts: string[]
  readonly grpcOptions: {
    /** Makes a channel in place of one of grpc-js. */
    readonly channelFactoryOverride: (
      target: string,
      credentials: unknown,
      options: ConnectionOptions,
    ) => GrpcChannel
  }
  /** Those of the program; and what asks for a token stays in the simulation, too. */
  readonly defaultCallOptions: (context: CallContext) => object
}

/**
 * Options of one's own for `etcd3`, with ways into the simulation.
 *
 * @param hosts URLs of the members.
 */
export function etcd3Options<O extends object>(
  hosts: readonly string[],
  own: O,
): O & SimulatedEtcd3 {
  const { grpcOptions, defaultCallOptions: usual } = own as Completed
  return {
    ...own,
    hosts: [...hosts],
    grpcOptions: {
      ...grpcOptions,
      channelFactoryOverride: (target, _, options) => new GrpcChannel(target, options),
    },
    defaultCallOptions(context) {
      const options = (typeof usual === 'function' ? usual(context) : usual) ?? {}
      // It asks for its token by a channel without the options above.
      const isToken = context.service === 'Auth' && context.method === 'authenticate'
      return isToken ? { ...options, interceptors: [askForToken] } : options
    },
  }
}

/** What grpc-js hands to an interceptor. */
interface Intercepted {
  readonly deadline?: Date | number
  readonly method_definition: {
    readonly path: string
    readonly requestSerialize: (message: unknown) => Uint8Array
    readonly responseDeserialize: (message: Buffer) => Buffer
  }
}

/**
 * Makes one call through the simulation that was to leave by a real channel. That channel is asked for its address,
 * and never connects.
 *
 * Source: grpc-js 1.14.7, src/client-interceptors.ts, InterceptingCallInterface.
 */
function askForToken(
  options: Intercepted,
  next: (options: Intercepted) => Pick<GrpcCall, 'getPeer'>,
): object {
  const { path, requestSerialize, responseDeserialize } = options.method_definition
  const target = next({ ...options, deadline: Number.POSITIVE_INFINITY }).getPeer()
  const channel = new GrpcChannel(target, {})
  const call = channel.createCall(path, options.deadline ?? Number.POSITIVE_INFINITY)
  return {
    start(metadata: Metadata, listener: Listener) {
      call.start(metadata, {
        onReceiveMetadata: (head) => listener.onReceiveMetadata(head),
        onReceiveMessage: (bytes) => listener.onReceiveMessage(responseDeserialize(bytes)),
        onReceiveStatus: (status) => listener.onReceiveStatus(status),
      })
      call.startRead()
    },
    sendMessage: (message: unknown) => call.sendMessageWithContext({}, requestSerialize(message)),
    halfClose: () => call.halfClose(),
    startRead: () => call.startRead(),
    cancelWithStatus: (code: number, text: string) => call.cancelWithStatus(code, text),
    getPeer: () => target,
    getAuthContext: () => null,
  }
}

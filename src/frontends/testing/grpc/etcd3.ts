import type { CallListener, GrpcCall, Metadata } from './call.ts'
import { GrpcChannel } from './channel.ts'
import type { ConnectionOptions } from './connection.ts'

/** The argument that `etcd3` passes to `defaultCallOptions`. */
interface CallContext {
  readonly service: string
  readonly method: string
}

/** The `etcd3` options that are extended rather than replaced. */
interface ExtendedOptions {
  readonly grpcOptions?: object
  readonly defaultCallOptions?: object | ((context: CallContext) => object)
}

/** The options that connect the npm client `etcd3` to the simulation. */
export interface SimulatedEtcd3 {
  readonly hosts: string[]
  readonly grpcOptions: {
    /** Creates a simulated channel in place of a grpc-js one. */
    readonly channelFactoryOverride: (
      target: string,
      credentials: unknown,
      options: ConnectionOptions,
    ) => GrpcChannel
  }
  /**
   * Returns the caller's own call options, plus an interceptor that keeps `Authenticate` calls
   * inside the simulation.
   */
  readonly defaultCallOptions: (context: CallContext) => object
}

/**
 * Extends the caller's `etcd3` options so that the client connects to the simulation.
 * @param hosts Client URLs of the members.
 */
export function createEtcd3Options<O extends object>(
  hosts: readonly string[],
  base: O,
): O & SimulatedEtcd3 {
  const { grpcOptions, defaultCallOptions: baseCallOptions } = base as ExtendedOptions
  return {
    ...base,
    hosts: [...hosts],
    grpcOptions: {
      ...grpcOptions,
      channelFactoryOverride: (target, _, options) => new GrpcChannel(target, options),
    },
    defaultCallOptions(context) {
      const options =
        (typeof baseCallOptions === 'function' ? baseCallOptions(context) : baseCallOptions) ?? {}
      // etcd3 authenticates over a separate channel that ignores `grpcOptions`.
      const isAuthenticate = context.service === 'Auth' && context.method === 'authenticate'
      return isAuthenticate ? { ...options, interceptors: [redirectToSimulation] } : options
    },
  }
}

/** The options that grpc-js passes to an interceptor. */
interface InterceptorOptions {
  readonly deadline?: Date | number
  readonly method_definition: {
    readonly path: string
    readonly requestSerialize: (message: unknown) => Uint8Array
    readonly responseDeserialize: (message: Buffer) => Buffer
  }
}

/**
 * An interceptor that sends a call through the simulation instead of its real channel. The real
 * channel supplies only the address and never connects.
 * Source: grpc-js 1.14.7, src/client-interceptors.ts, InterceptingCallInterface.
 */
function redirectToSimulation(
  options: InterceptorOptions,
  next: (options: InterceptorOptions) => Pick<GrpcCall, 'getPeer'>,
): object {
  const { path, requestSerialize, responseDeserialize } = options.method_definition
  const target = next({ ...options, deadline: Number.POSITIVE_INFINITY }).getPeer()
  const channel = new GrpcChannel(target, {})
  const call = channel.createCall(path, options.deadline ?? Number.POSITIVE_INFINITY)
  return {
    start(metadata: Metadata, listener: CallListener) {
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

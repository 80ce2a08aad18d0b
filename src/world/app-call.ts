// What a world knows about the applications of a test. The applications run outside the simulation
// (interop/apps), but steps can name them and wait for their calls.

/** The name by which `pause` and `kill` select the applications on a machine. */
export const APP_PROGRAM = 'app'

/**
 * An application's request reached its server (`app.requested`), or the first part of the response
 * left the server (`app.responded`). Both events occur on the application's host.
 */
export interface AppCallEvent {
  readonly kind: 'app.requested' | 'app.responded'
  /** The server's host. */
  readonly to: string
  /** The HTTP method, or an empty string if the protocol is not HTTP. */
  readonly method: string
  /** Such as `/etcdserverpb.KV/Put`, or an empty string if the protocol is not HTTP. */
  readonly path: string
  /** `stream` for a watch or another streaming call to etcd. */
  readonly type: 'unary' | 'stream'
}

/** Returns true for an `AppCallEvent`, or a pattern of one. */
export const isAppCall = (event: { readonly kind: string }): event is Pick<AppCallEvent, 'kind'> =>
  event.kind.startsWith('app.')

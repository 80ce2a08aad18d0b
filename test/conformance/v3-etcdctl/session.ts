/** The expected output of a step. An omitted field is expected to be empty. */
export interface Expected {
  /** The exit code, a signal name, or `endless` for a command that was killed after its timeout. */
  readonly exit?: number | string
  readonly stdout?: string
  readonly stderr?: string
  /** The client's distinct log entries, in order, as `msg: error`. */
  readonly log?: readonly string[]
  readonly status?: number
  readonly type?: string
  readonly body?: string
  /** True if the response stalled before it was complete. */
  readonly isCut?: boolean
}

export interface EtcdctlCommand {
  readonly args: readonly string[]
  readonly stdin?: string
  readonly repeat?: { readonly text: string; readonly times: number }
  /** The members to list in `ETCDCTL_ENDPOINTS`. Null leaves the variable unset. */
  readonly endpoints?: readonly string[] | null
  readonly env?: Readonly<Record<string, string>>
  readonly mostMs?: number
}

/** A request to the JSON gateway of m1. */
export interface GatewayRequest {
  readonly path: string
  readonly body: string
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  /** The number of lines to read from a streaming response. */
  readonly lines?: number
}

/** One step of a session. The README next to the recordings describes each action. */
export type Step = (
  | ({ readonly does: 'run' } & EtcdctlCommand)
  | ({ readonly does: 'begin'; readonly name: string } & EtcdctlCommand)
  | { readonly does: 'type'; readonly name: string; readonly text: string }
  | { readonly does: 'hear'; readonly name: string; readonly lines: number }
  | { readonly does: 'end'; readonly name: string; readonly signal?: NodeJS.Signals }
  | ({ readonly does: 'http' } & GatewayRequest)
  | { readonly does: 'stop' | 'start'; readonly member: string }
  | { readonly does: 'settle' }
  | { readonly does: 'pause'; readonly ms: number }
) & { readonly expect?: Expected; readonly anyOrder?: boolean; readonly distinct?: boolean }

/** A sequence of `etcdctl` commands with their output against three members of etcd 3.4.23. */
export interface Session {
  readonly name: string
  readonly endpoints?: readonly string[]
  readonly flags?: readonly string[]
  readonly steps: readonly Step[]
}

/** A recorded run of real etcd 3.4.23. test/fixtures/etcd-v2/README.md documents the fields. */
export interface Recording {
  readonly scenario: string
  readonly topology: Topology
  readonly timeline: readonly TimelineEntry[]
  readonly logs: Readonly<Record<string, readonly LogRecord[]>>
  readonly exitCodes: Readonly<Record<string, readonly ExitRecord[]>>
  readonly probes?: readonly ProbeRecord[]
  readonly finalState: Readonly<Record<string, FinalState>>
  readonly environment: readonly EnvironmentEntry[]
  readonly operations: readonly Operation[]
  readonly observations: readonly Observation[]
  readonly expectedRandom: ExpectedRandom
}

export interface Topology {
  readonly machines: Readonly<Record<string, { readonly ip: string; readonly name: string }>>
  /** Empty in recordings without a discovery endpoint. */
  readonly discovery: {
    readonly endpoint?: string
    readonly token?: string
    readonly nodes?: number
    readonly publicShape?: boolean
  }
}

/** An HTTP exchange or an etcdctl invocation. */
export type TimelineEntry = ExchangeRecord | CommandRecord

export interface ExchangeRecord {
  readonly t_ms: number
  readonly from: string
  readonly to: string
  readonly method: string
  readonly path: string
  readonly headers: RecordedHeaders
  readonly body: string | null
  readonly status: number | null
  readonly responseHeaders?: RecordedHeaders
  readonly responseBody?: string
  readonly dur_ms?: number
  readonly headers_ms?: number
  readonly closedByPeer_ms?: number
  readonly cutAfter_ms?: number
  readonly injected?: unknown
  readonly error?: string
}

export interface CommandRecord {
  readonly t_ms: number
  readonly from: string
  readonly to: string
  readonly dur_ms: number
  readonly command: string
  readonly exit: number | null
  readonly stdout: string
  readonly stderr: string
}

export type RecordedHeaders = Readonly<Record<string, string | number>>

/** A line from capnslog, from zap, or raw output (which has no level). */
export interface LogRecord {
  readonly t_ms: number
  readonly level?: string
  readonly pkg?: string
  readonly msg?: string
  readonly zap?: Readonly<Record<string, unknown>>
  readonly repeatedUntil?: { readonly count: number; readonly t_ms: number }
}

export interface ExitRecord {
  readonly t_ms: number
  readonly code: number | null
  readonly signal: string | null
}

export interface ProbeRecord {
  readonly t_ms: number
  readonly machine: string
  readonly id: string
  readonly raftTerm: string
  readonly etcdIndex: string
}

/** A machine's final responses, keyed by a name such as `members` or `health`. */
export type FinalState = Readonly<
  Record<string, { readonly status?: number | null; readonly body?: unknown } | null>
>

/** Selects the requests that an endpoint rule applies to. All conditions must hold. */
export interface RequestMatch {
  readonly from?: string
  readonly method?: string
  readonly pathContains?: readonly string[]
  readonly pathLacks?: readonly string[]
  readonly nth?: readonly number[]
}

export type EnvironmentEntry =
  | {
      readonly t_ms: number
      readonly kind: 'disk'
      readonly machine: string
      readonly boot: number
      readonly dir: string
      readonly state: 'kept' | 'wiped' | 'copied'
      readonly source?: { readonly machine: string; readonly dir: string }
    }
  | {
      readonly t_ms: number
      readonly kind: 'host'
      readonly machine?: string
      readonly ip?: string
      readonly state: 'up' | 'silent' | 'refusing' | 'absent'
    }
  | DiscoveryEntry
  | {
      readonly t_ms: number
      readonly kind: 'path'
      readonly from: string
      readonly to: string
      readonly port?: number
      readonly state: 'open' | 'dropped'
    }
  | {
      readonly t_ms: number
      readonly kind: 'delay-request' | 'delay-reply' | 'lose-reply'
      readonly from: string
      readonly method: string
      readonly path: string
      readonly nth: number
      readonly delay_ms?: number
    }
  | {
      readonly t_ms: number
      readonly kind: 'partition'
      readonly sides: readonly (readonly string[])[]
    }
  | { readonly t_ms: number; readonly kind: 'heal' }

export interface DiscoveryEntry {
  readonly t_ms: number
  readonly kind: 'discovery'
  readonly state: 'up' | 'refusing' | 'silent' | 'hanging' | 'answers' | 'resets' | 'cuts'
  readonly match?: RequestMatch
  readonly after_ms?: number
  readonly answer?: {
    readonly status: number
    readonly headers: Readonly<Record<string, string>>
    readonly body: string
    readonly delay_ms?: number
    readonly match?: RequestMatch
  }
}

export type Operation =
  | StartOperation
  | {
      readonly t_ms: number
      readonly kind: 'kill'
      readonly machine: string
      readonly boot: number
      readonly signal: 'SIGKILL' | 'SIGTERM'
    }
  | RequestOperation
  | EtcdctlOperation
  | {
      readonly t_ms: number
      readonly kind: 'registry-setup' | 'registry-read'
      readonly id: number
      readonly key: string
    }
  | { readonly t_ms: number; readonly kind: 'end' }

export interface StartOperation {
  readonly t_ms: number
  readonly kind: 'start'
  readonly machine: string
  readonly boot: number
  readonly alongside?: number
  readonly env: Readonly<Record<string, string>>
  readonly args: readonly string[]
}

export interface RequestOperation {
  readonly t_ms: number
  readonly kind: 'request'
  readonly id: number
  readonly method: string
  readonly url: string
  readonly headers?: RecordedHeaders
  readonly body?: string
  readonly timeout_ms: number
}

export interface EtcdctlOperation {
  readonly t_ms: number
  readonly kind: 'etcdctl'
  readonly id: number
  readonly argv: readonly string[]
  /** HTTP requests made by the v2 etcdctl. */
  readonly requests?: readonly {
    readonly id?: number
    readonly method: string
    readonly path: string
    readonly target?: 'endpoint' | 'any-member' | 'each-member'
  }[]
  /** gRPC methods called by the v3 etcdctl. */
  readonly calls?: readonly string[]
}

export type Observation =
  | {
      readonly t_ms: number
      readonly kind: 'poll'
      readonly until_ms: number
      readonly method: string
      readonly path: string
      readonly machines: readonly string[]
      readonly timeout_ms: number
      readonly raftEntries?: number
      readonly replay: boolean
    }
  | {
      readonly t_ms: number
      readonly kind: 'probes'
      readonly until_ms: number
      readonly machines: readonly string[]
      readonly ids: readonly [number, number]
    }
  | {
      readonly t_ms: number
      readonly kind: 'final-state'
      readonly until_ms: number
      readonly paths: readonly string[]
      readonly machines: readonly string[]
      readonly timeout_ms: number
    }

export interface ExpectedRandom {
  readonly clock: { readonly t0UnixMs: { readonly min: number; readonly max: number } }
  readonly boots: readonly BootRandom[]
  readonly registryArrivals: readonly {
    readonly t_ms: number
    readonly id: number
    readonly machine: string
  }[]
  readonly memberAdds: readonly {
    readonly t_ms: number
    readonly id: number
    readonly unixSeconds: number
    readonly memberId: string
  }[]
  readonly elections: readonly ElectionRecord[]
  readonly proxyEndpoints: readonly {
    readonly t_ms: number
    readonly machine: string
    readonly endpoints: readonly string[]
  }[]
}

export interface BootRandom {
  readonly machine: string
  readonly boot: number
  readonly start_ms: number
  readonly processStart_ms?: number
  readonly raftStart_ms?: number
  readonly memberId?: string
  readonly fastForward?: readonly { readonly t_ms: number; readonly ticks: number }[]
  readonly timeouts?: readonly TimeoutDraw[]
}

/** One draw of the randomised election timeout. */
export interface TimeoutDraw {
  readonly t_ms: number
  readonly role: string
  readonly term: number
  readonly timeout_ms?: { readonly min: number; readonly max: number }
  readonly campaign_ms?: number
}

export interface ElectionRecord {
  readonly t_ms: number
  readonly term: number
  readonly winner: string
  readonly memberId: string
  readonly by: 'timeout' | 'transfer'
}

export function isExchange(entry: TimelineEntry): entry is ExchangeRecord {
  return 'method' in entry
}

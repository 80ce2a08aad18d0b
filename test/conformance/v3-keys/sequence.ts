export type Json =
  | string
  | number
  | boolean
  | null
  | readonly Json[]
  | { readonly [name: string]: Json }

/** A request to the JSON gateway. */
export interface Request {
  readonly path: string
  /**
   * A string is sent verbatim, anything else as JSON. An array opens a stream with several
   * messages.
   */
  readonly body?: Json
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
}

/** The recorded response. Only the fields that are present are compared. */
export interface Expected {
  readonly status?: number
  readonly json?: Json
  readonly text?: string
  readonly type?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly error?: boolean | string
  readonly messages?: readonly Json[]
  readonly ended?: boolean
  readonly grpc?: { readonly code: number; readonly message?: string }
}

interface Common {
  readonly id: number
  readonly say?: string
  /** The target member: `m1`, `leader`, `f1`, `f2` or `j1`. Default: the first member. */
  readonly at?: string
  readonly ordered?: boolean
  readonly brief?: boolean
}

export type Step = Common &
  (
    | { readonly kind: 'request'; readonly request: Request; readonly expect: Expected }
    | {
        readonly kind: 'repeat'
        readonly request: Request
        readonly times: number
        readonly expect: Expected
      }
    | {
        readonly kind: 'open'
        readonly name: string
        readonly request?: Request
        readonly rpc?: string
        readonly message?: Json
        readonly headers?: Readonly<Record<string, string>>
      }
    | { readonly kind: 'send'; readonly name: string; readonly message: Json }
    | {
        readonly kind: 'await'
        readonly name: string
        readonly messages: number
        readonly wait_ms?: number
        readonly end?: boolean
        readonly expect: Expected
      }
    | { readonly kind: 'pending'; readonly name: string; readonly ms: number }
    | { readonly kind: 'cancel'; readonly name: string }
    | {
        readonly kind: 'call'
        readonly rpc: string
        readonly message: Json
        readonly headers?: Readonly<Record<string, string>>
        readonly exactHash?: boolean
        readonly expect: Expected
      }
    | { readonly kind: 'delay' | 'until'; readonly ms: number }
    | { readonly kind: 'stop' | 'start' | 'restart'; readonly signal?: 'SIGKILL' | 'SIGTERM' }
    | { readonly kind: 'join' }
  )

/** One recorded sequence. The README next to the recordings describes the fields. */
export interface Sequence {
  readonly name: string
  readonly members?: number
  readonly flags?: readonly string[]
  readonly joins?: number
  readonly looseTerm?: boolean
  readonly steps: readonly Step[]
}

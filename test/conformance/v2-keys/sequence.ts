/** One recorded sequence. The README next to the recordings describes the fields. */
export interface Sequence {
  readonly name: string
  readonly steps: readonly Step[]
  /** If true, indexes are absolute rather than relative to the first step. */
  readonly absoluteIndexes?: boolean
  /** Additional flags that the recorded server was started with. */
  readonly spawnExtra?: string
}

export type Step =
  | (StepCore & { readonly kind: 'request'; readonly request: Request; readonly expect: Expected })
  | (StepCore & {
      readonly kind: 'repeat'
      readonly times: number
      readonly request: Request
      readonly expect: Expected
    })
  | (StepCore & { readonly kind: 'delay'; readonly ms: number })
  | (StepCore & {
      readonly kind: 'watch'
      readonly name: string
      readonly request: Request
      readonly expect: Expected
    })
  | (StepCore & {
      readonly kind: 'await'
      readonly name: string
      readonly lines: number
      readonly expect: { readonly events: readonly unknown[]; readonly ended: boolean }
    })
  | (StepCore & { readonly kind: 'pending'; readonly name: string; readonly ms: number })
  | (StepCore & { readonly kind: 'cancel'; readonly name: string })

interface StepCore {
  readonly id: number
}

/**
 * A recorded request. With a body, `Content-Type` defaults to form encoding; null omits the header.
 */
export interface Request {
  readonly method: string
  readonly path: string
  readonly headers?: Readonly<Record<string, string | null>>
  readonly body?: string
}

/** A recorded response. For a watch, it has only the status and headers. */
export interface Expected {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly json?: unknown
  readonly text?: string
  readonly empty?: boolean
  readonly newline?: boolean
}

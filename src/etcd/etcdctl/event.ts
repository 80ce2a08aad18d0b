/** What a run of `etcdctl` says of itself. */
export type EtcdctlEvent =
  | {
      readonly kind: 'etcdctl.started'
      /** Names the step. */
      readonly id: string
      /** The words behind `etcdctl`. */
      readonly args: readonly string[]
      /** Standard input; empty for none. */
      readonly input: string
    }
  /** It has printed something and goes on. */
  | { readonly kind: 'etcdctl.output'; readonly id: string; readonly text: string }
  /** `output`: all it printed, errors included. */
  | {
      readonly kind: 'etcdctl.exited'
      readonly id: string
      readonly code: number
      readonly output: string
    }

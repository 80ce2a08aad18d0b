/** Trace events of an `etcdctl` process. */
export type EtcdctlEvent =
  | {
      readonly kind: 'etcdctl.started'
      /** The ID of the step. */
      readonly id: string
      /** The arguments after `etcdctl`. */
      readonly args: readonly string[]
      /** Standard input; empty for none. */
      readonly input: string
    }
  /** Output printed while the command is still running. */
  | { readonly kind: 'etcdctl.output'; readonly id: string; readonly text: string }
  /** `output` is everything the command printed, including stderr. */
  | {
      readonly kind: 'etcdctl.exited'
      readonly id: string
      readonly code: number
      readonly output: string
    }

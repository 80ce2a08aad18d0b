import { BrokenPromise } from '../../base/assert.ts'

/** Why a node cannot go on. Terms and indexes as they were then. */
export type PanicReason =
  /** A leader counts on entries that this node acknowledged once and does not have. */
  | { readonly kind: 'commit-beyond-log'; readonly commit: number; readonly lastIndex: number }
  /** Etcd 3.4: an election is due while a snapshot waits to be stored. */
  | { readonly kind: 'campaign-with-snapshot' }
  /** Etcd 3.4: a candidate has applied its own removal, and then wins. */
  | { readonly kind: 'removed-candidate-won' }
  /** A change of the configuration leaves nobody who votes. */
  | { readonly kind: 'removed-all-voters' }

/**
 * Etcd's library panics here: the process of the node ends. An owner that simulates such a process
 * catches it; for everybody else a promise is broken. The node must not be used any more.
 */
export class RaftPanic extends BrokenPromise {
  readonly reason: PanicReason

  constructor(reason: PanicReason) {
    super(`no node comes to "${reason.kind}"`)
    this.name = 'RaftPanic'
    this.reason = reason
  }
}

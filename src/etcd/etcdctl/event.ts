import type { ProcessId } from '../../sim/host/program.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { Conclusion } from '../client/conclusion.ts'
import type { KeyResult } from '../client/key-request.ts'

/** Trace events of an `etcdctl` process. */
export type EtcdctlEvent =
  | {
      readonly kind: 'etcdctl.started'
      /** The ID of the step. */
      readonly id: string
      /** Absent for etcdctl. */
      readonly tool?: 'etcdutl'
      /** The arguments after the name of the tool. */
      readonly args: readonly string[]
      /** Standard input; empty for none. */
      readonly input: string
    }
  /** Output printed while the command is still running. */
  | {
      readonly kind: 'etcdctl.output'
      readonly id: string
      readonly text: string
      /** The first event of a watch that `text` shows. */
      readonly change?: WatchedChange
    }
  /** `output` is everything the command printed, including stderr. */
  | {
      readonly kind: 'etcdctl.exited'
      readonly id: string
      readonly tool?: 'etcdutl'
      readonly code: number
      readonly output: string
      /** Set if the command is a `put`, `get`, `delete` or `watch` step that succeeded. */
      readonly result?: KeyResult
      /** Absent if the command was killed. */
      readonly conclusion?: Conclusion
      /** If the last call has failed, its latest attempt at each endpoint, oldest first. */
      readonly attempts?: readonly EndpointAttempt[]
    }

/** An attempt to send a call to one endpoint. */
export interface EndpointAttempt {
  /** The `host:port` that was dialled. */
  readonly address: string
  /** Absent unless the connection has failed. */
  readonly failure?: ConnectionFailure
}

export type EtcdctlExited = Extract<EtcdctlEvent, { readonly kind: 'etcdctl.exited' }>

/** The value is null if the key was deleted. */
export type WatchedChange = { readonly key: string; readonly value: string | null }

/** A transient event: the command with this ID has opened a stream. */
export interface StreamOpened {
  readonly kind: 'etcdctl.stream-opened'
  readonly id: string
}

/** A transient event: the `member add` with this ID has succeeded. `memberId` is in hex. */
export interface MemberAddReported {
  readonly kind: 'etcdctl.member-added'
  readonly id: string
  readonly memberId: string
}

/** The state of `etcdctl lock` or `elect` in the queue of the keys under `name/`. */
export type Candidacy = { readonly name: string; readonly key: string } & (
  | { readonly state: 'queued' }
  /** The header is that of the response from which the command has learned that it is first. */
  | { readonly state: 'acquired'; readonly memberId: string; readonly revision: number }
)

/** A transient event: the command with this ID has created its key, or has got the lock. */
export interface CandidacyChanged {
  readonly kind: 'etcdctl.candidacy'
  readonly id: string
  readonly process: ProcessId
  readonly candidacy: Candidacy
  /** False if the command does not look for its key after it has waited, as on etcd 3.4. */
  readonly checksKey: boolean
}

/** Trace events of `snapshot save` and `snapshot restore`. `file` is the path as given. */
export type SnapshotEvent =
  | { readonly kind: 'snapshot.saved'; readonly file: string; readonly revision: number }
  /**
   * A data directory was created for a member of the new cluster `clusterId`, whose store starts at
   * `revision`. Writes made after the snapshot was saved are not in it.
   */
  | {
      readonly kind: 'snapshot.restored'
      readonly file: string
      readonly dataDir: string
      readonly clusterId: string
      readonly revision: number
      readonly memberIds: readonly string[]
      /** The first peer URL of each member, in the order of `memberIds`. */
      readonly peerUrls: readonly string[]
    }

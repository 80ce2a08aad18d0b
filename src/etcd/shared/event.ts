// Code shared by the etcd 0.4 server (`../v04`) and the later versions (`../server`).
//
// This file defines the events that a server emits: `EtcdEvent` is recorded in the trace, while
// `EtcdTransientEvent` is seen only by the invariant checkers. `emit.ts` emits both.
// `store-events.ts` and `v2-watch.ts` connect the v2 store to those events and to HTTP watch
// requests. The remaining files are small helpers for the v2 API: form parsing, the `Date` header,
// follower statistics and TTL expiry.

/**
 * Trace events emitted by an etcd server. `name` is the member name (`ETCD_NAME`), not the machine
 * name in the scenario.
 */
export type EtcdEvent =
  | EtcdConfigured
  | EtcdVersionRefused
  /**
   * The process is about to exit with `error`. If there are several such events, the first one is
   * the cause. The text is the same in both log formats.
   */
  | { readonly kind: 'etcd.failed'; readonly error: string }
  /**
   * An environment variable or a configuration key sets a flag that only other etcd versions have.
   */
  | { readonly kind: 'etcd.setting-ignored'; readonly flag: string; readonly etcdVersion: string }
  /**
   * The leader sent a heartbeat to the member with the ID `to` more than two heartbeat intervals
   * after the previous one.
   */
  | { readonly kind: 'raft.heartbeat-late'; readonly name: string; readonly to: string }
  /** An upgrade or downgrade changed the cluster version, such as from `3.5.0` to `3.6.0`. */
  | {
      readonly kind: 'cluster.version-changed'
      readonly name: string
      readonly from: string
      readonly to: string
    }
  | {
      readonly kind: 'server.listening'
      readonly name: string
      readonly clientUrl: string
      readonly peerUrl: string
    }
  /**
   * This member bootstrapped a cluster with a new `clusterId`. `token` is null without discovery.
   */
  | {
      readonly kind: 'cluster.created'
      readonly name: string
      readonly clusterId: string
      readonly token: string | null
    }
  /**
   * etcd 3.4: this member bootstrapped a cluster together with the other initial members. `members`
   * holds their IDs in ascending order. `token` is null without discovery.
   */
  | {
      readonly kind: 'cluster.bootstrapped'
      readonly name: string
      readonly id: string
      readonly clusterId: string
      readonly token: string | null
      readonly members: readonly string[]
    }
  /** A membership change was applied. `members` is a 32-bit hash of the resulting member list. */
  | {
      readonly kind: 'membership.applied'
      readonly name: string
      readonly clusterId: string
      readonly index: number
      readonly members: number
    }
  /** The cluster accepted this member's join request. */
  | {
      readonly kind: 'cluster.join-accepted'
      readonly name: string
      readonly via: string
      readonly token: string | null
    }
  /** A join request to the address `via` failed. */
  | {
      readonly kind: 'cluster.join-failed'
      readonly name: string
      readonly via: string
      readonly reason: string
    }
  /** This member learned its cluster ID from the Raft log (replay, first append or snapshot). */
  | {
      readonly kind: 'cluster.id-learned'
      readonly name: string
      readonly clusterId: string
      readonly token: string | null
    }
  | {
      readonly kind: 'member.added'
      readonly name: string
      readonly member: string
      readonly peerUrl: string
    }
  /** etcd 3.4: a member's peer URLs were updated. */
  | {
      readonly kind: 'member.updated'
      readonly name: string
      readonly member: string
      readonly peerUrl: string
    }
  | { readonly kind: 'member.removed'; readonly name: string; readonly member: string }
  /**
   * This machine entered standby mode. `leader` is the client URL that it redirects clients to, or
   * empty if unknown.
   */
  | { readonly kind: 'standby.started'; readonly name: string; readonly leader: string }
  /** This standby was promoted to a member by joining through the leader's peer URL. */
  | { readonly kind: 'standby.promoted'; readonly name: string; readonly via: string }
  /** etcd 3.4: this process started as a proxy, which forwards requests and is not a member. */
  | { readonly kind: 'proxy.started'; readonly name: string }
  | {
      readonly kind: 'raft.became-follower'
      readonly name: string
      readonly clusterId: string
      readonly term: number
      readonly from: string
    }
  | {
      readonly kind: 'raft.became-candidate'
      readonly name: string
      readonly clusterId: string
      readonly term: number
    }
  | {
      readonly kind: 'raft.became-leader'
      readonly name: string
      readonly clusterId: string
      readonly term: number
    }
  | {
      readonly kind: 'raft.leader-changed'
      readonly name: string
      readonly from: string
      readonly to: string
    }
  | { readonly kind: 'raft.term-started'; readonly name: string; readonly term: number }
  | {
      readonly kind: 'raft.voted'
      readonly name: string
      readonly clusterId: string
      readonly term: number
      readonly candidate: string
    }
  | {
      readonly kind: 'raft.peer-unreachable'
      readonly name: string
      readonly peer: string
      readonly missed: number
    }
  | RaftAppended
  | {
      readonly kind: 'raft.truncated'
      readonly name: string
      readonly clusterId: string
      readonly from: number
    }
  | RaftApplied
  /**
   * etcd 0.4: this member has accepted the leader's SnapshotRequest, and is waiting for the
   * snapshot itself.
   */
  | { readonly kind: 'raft.snapshot-awaited'; readonly name: string }
  /** The leader sends a snapshot to the member with the ID `to`. */
  | {
      readonly kind: 'raft.snapshot-sent'
      readonly name: string
      readonly to: string
      readonly index: number
    }
  /** etcd 3.x: this member has accepted a snapshot from the leader, and is about to persist it. */
  | { readonly kind: 'raft.snapshot-restored'; readonly name: string; readonly index: number }
  | { readonly kind: 'raft.snapshot-taken'; readonly name: string; readonly index: number }
  | {
      readonly kind: 'store.expired'
      readonly name: string
      readonly key: string
      readonly index: number
    }
  | {
      readonly kind: 'store.changed'
      readonly name: string
      readonly action: string
      readonly key: string
      readonly index: number
    }

/**
 * Emitted after a process has parsed its configuration and inspected its data directory.
 * Informational only.
 */
export interface EtcdConfigured {
  readonly kind: 'etcd.configured'
  readonly name: string
  readonly dataDir: string
  /**
   * ID of the member whose log is in the data directory (etcd 0.4: its name). Empty if there is no
   * log.
   */
  readonly storedMemberId: string
  /** How the process will start. */
  readonly bootstrapMode: 'new' | 'existing' | 'restart' | 'proxy'
  /** Advertised URLs, including the scheme. */
  readonly peerUrls: readonly string[]
  readonly clientUrls: readonly string[]
  /** Listen addresses as `host:port`. The wildcard host is `0.0.0.0`. */
  readonly peerListen: readonly string[]
  readonly clientListen: readonly string[]
  /**
   * `--initial-cluster` as comma-separated `name=url` pairs. In etcd 0.4, the peer list as given.
   */
  readonly cluster: string
  /** Discovery URL, `ENDPOINT/TOKEN` in v3 discovery, or empty if no token is used. */
  readonly discovery: string
  readonly heartbeatUs: number
  readonly electionUs: number
  /**
   * Settings that affect clients and peers: `v2-off` (v2 API disabled), `force-new-cluster`
   * (`--force-new-cluster`), `tls` (certificates are configured, and assumed valid) and
   * `http-proxy` (a peer in `cluster` is dialled through a proxy). `v3-discovery` means that
   * `discovery` uses the v3 protocol.
   */
  readonly traits: readonly (
    | 'v2-off'
    | 'force-new-cluster'
    | 'tls'
    | 'http-proxy'
    | 'v3-discovery'
  )[]
}

/** Events that only the invariant checkers see. They are never recorded in the trace. */
export type EtcdTransientEvent =
  /** A snapshot from the leader replaced this member's log up to `index`. */
  | { readonly kind: 'raft.restored'; readonly name: string; readonly index: number }
  /**
   * A key expired. `dueUs` is its expiration time, or null if it had no TTL. `clockUs` is the time
   * that it was compared with. Both are microseconds since the Unix epoch.
   */
  | {
      readonly kind: 'store.ttl-elapsed'
      readonly name: string
      readonly key: string
      readonly dueUs: number | null
      readonly clockUs: number
    }
  /**
   * The change at `index`, which is emitted next, only refreshes a TTL and does not notify
   * watchers.
   */
  | { readonly kind: 'store.ttl-refreshed'; readonly name: string; readonly index: number }
  | V2WatchStartedEvent
  /**
   * A watch was rejected because `from` is no longer in the event history. `index` is the current
   * store index.
   */
  | {
      readonly kind: 'v2watch.rejected'
      readonly name: string
      readonly from: number
      readonly index: number
    }
  /**
   * Emitted after a change while watches are open. Lists the events sent to each watch, in order.
   */
  | {
      readonly kind: 'v2watch.notified'
      readonly name: string
      readonly notifications: readonly { readonly watch: number; readonly index: number }[]
    }
  /** The client disconnected, or the server dropped the watch. */
  | { readonly kind: 'v2watch.ended'; readonly name: string; readonly watch: number }

/** v2 API: a client started a watch. */
export interface V2WatchStartedEvent {
  readonly kind: 'v2watch.started'
  readonly name: string
  /**
   * Watch ID, unique within the process. 0 if the request is served immediately from the event
   * history.
   */
  readonly watch: number
  readonly key: string
  readonly isRecursive: boolean
  readonly isStream: boolean
  /** First index to deliver. */
  readonly from: number
  /** Whether the key exists when the watch starts. */
  readonly keyExists: boolean
  /** Index of the historical event that is returned immediately, or null if the watch waits. */
  readonly immediateIndex: number | null
}

/** An entry was appended to this member's log. Transient for SYNC entries (`etcd:sync`). */
export interface RaftAppended {
  readonly kind: 'raft.appended'
  readonly name: string
  readonly clusterId: string
  readonly index: number
  readonly term: number
  readonly command: string
  /** 32-bit hash of the entry's term and command. */
  readonly digest: number
}

/** This member committed and applied an entry. The simulator does both in one step. */
export interface RaftApplied {
  readonly kind: 'raft.applied'
  readonly name: string
  readonly clusterId: string
  readonly index: number
  readonly term: number
  /** 32-bit hash of the entry's term and command, as in `raft.appended`. */
  readonly digest: number
  /** 32-bit hash of the store after applying the entry. */
  readonly store: number
}

/**
 * The process is about to exit because its etcd version is incompatible with its data directory or
 * its cluster.
 */
export interface EtcdVersionRefused {
  readonly kind: 'etcd.version-refused'
  /**
   * - `cluster-newer`: the cluster version is above the process's.
   * - `data-too-old`: the data is more than one minor version behind.
   * - `unknown-request`: a newer member proposed a request that this version does not know.
   * - `v2-data`: the data has v2 keys, which this version no longer supports.
   */
  readonly reason: 'cluster-newer' | 'data-too-old' | 'unknown-request' | 'v2-data'
  /** Minor versions, such as `3.5`. `clusterVersion` is empty if it is not known. */
  readonly etcdVersion: string
  readonly clusterVersion: string
}

/** Names of members are etcd's (`ETCD_NAME`), not the machines' names in the scenario. */
export type EtcdEvent =
  | EtcdConfigured
  | {
      readonly kind: 'server.listening'
      readonly name: string
      readonly clientUrl: string
      readonly peerUrl: string
    }
  /** This member founded a cluster; `lineage` is new. `token` is null without discovery. */
  | {
      readonly kind: 'cluster.created'
      readonly name: string
      readonly clusterId: string
      readonly token: string | null
    }
  /**
   * 3.4: this member founds a cluster together with all others of the list; none is first.
   * `members`: ids, ascending; `token` is null without discovery.
   */
  | {
      readonly kind: 'cluster.bootstrapped'
      readonly name: string
      readonly id: string
      readonly clusterId: string
      readonly token: string | null
      readonly members: readonly string[]
    }
  /** A change of the membership was applied; `members` is a 32-bit hash of all there are now. */
  | {
      readonly kind: 'membership.applied'
      readonly name: string
      readonly clusterId: string
      readonly index: number
      readonly members: number
    }
  /** This member's join was accepted by the cluster. */
  | {
      readonly kind: 'cluster.join-accepted'
      readonly name: string
      readonly via: string
      readonly token: string | null
    }
  /** One address was tried in vain. */
  | {
      readonly kind: 'cluster.join-failed'
      readonly name: string
      readonly via: string
      readonly why: string
    }
  /** This member learnt its cluster's lineage from the log (replay, first append or snapshot). */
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
  /** 3.4: the list has other peer URLs for a member from now on. */
  | {
      readonly kind: 'member.updated'
      readonly name: string
      readonly member: string
      readonly peerUrl: string
    }
  | { readonly kind: 'member.removed'; readonly name: string; readonly member: string }
  /** This machine stands by; `leader` is the client URL it leads clients to, empty for none. */
  | { readonly kind: 'standby.started'; readonly name: string; readonly leader: string }
  /** This standby has become a member, through the leader's peer URL. */
  | { readonly kind: 'standby.promoted'; readonly name: string; readonly via: string }
  /** 3.4: this machine passes requests on and is no member. */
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

/** A process has read its settings and looked at its data directory. Nothing is decided by it. */
export interface EtcdConfigured {
  readonly kind: 'etcd.configured'
  readonly name: string
  readonly dataDir: string
  /** Id of the member whose log lies there (0.4: its name); empty without one. */
  readonly onDisk: string
  /** What it sets out to do. */
  readonly begins: 'new' | 'existing' | 'restart' | 'proxy'
  /** What others are told: whole URLs. */
  readonly peerUrls: readonly string[]
  readonly clientUrls: readonly string[]
  /** `host:port`; the host of every address is `0.0.0.0`. */
  readonly peerListen: readonly string[]
  readonly clientListen: readonly string[]
  /** `--initial-cluster`: `name=url` pairs with commas; in 0.4 the peers as given. */
  readonly cluster: string
  /** Discovery URL; empty for none. */
  readonly discovery: string
  readonly heartbeatUs: number
  readonly electionUs: number
  /** Settings that decide what clients and other members meet: `v2-off`, `forced`. */
  readonly traits: readonly ('v2-off' | 'forced')[]
}

/** What checks alone want to hear of: always a routine event, so it leaves no trace. */
export type EtcdRoutine =
  | KeysRoutine
  /** A snapshot of the leader's has taken the place of this member's log, up to an index. */
  | { readonly kind: 'raft.restored'; readonly name: string; readonly index: number }
  /**
   * A key expired. `dueUs` is when it had to, null when it was to live for ever; `clockUs` what the
   * clock showed by which it was decided. Both microseconds since 1970.
   */
  | {
      readonly kind: 'store.ttl-elapsed'
      readonly name: string
      readonly key: string
      readonly dueUs: number | null
      readonly clockUs: number
    }
  /** The change of this index, told next, only renews a lifetime: no client is told of it. */
  | { readonly kind: 'store.ttl-refreshed'; readonly name: string; readonly index: number }
  | WatchBegan
  /** A client asked for changes that this member no longer remembers; `index` is its last one. */
  | {
      readonly kind: 'v2watch.rejected'
      readonly name: string
      readonly from: number
      readonly index: number
    }
  /** After a change, while clients wait: which changes each was sent, in this order. */
  | {
      readonly kind: 'v2watch.notified'
      readonly name: string
      readonly told: readonly { readonly watch: number; readonly index: number }[]
    }
  /** The client went away, or will never be answered. */
  | { readonly kind: 'v2watch.ended'; readonly name: string; readonly watch: number }

/** Version 3: the keys of a member have changed, or a lease has ended. */
export interface KeysChanged {
  readonly kind: 'kv.changed'
  readonly name: string
  readonly revision: number
  /** All changes of this revision in their order; none for a lease without keys. */
  readonly changes: readonly KeyChange[]
  /** The lease that ended by it; null for none. */
  readonly ends: string | null
}

/** One change of a key of version 3; bytes. */
export interface KeyChange {
  readonly key: string
  readonly modRevision: number
  readonly isDelete: boolean
  /** `0` for none. */
  readonly lease: string
}

/** Version 3: the time of a lease begins anew on the member that counts it; null: of all leases. */
export interface LeaseRenewed {
  readonly kind: 'lease.renewed'
  readonly name: string
  readonly lease: string | null
  /** Whole seconds; 0 for all leases. */
  readonly ttlSeconds: number
  /** Monotonic clock of the machine. */
  readonly clockUs: number
}

/** Version 3: a client watches keys. */
export interface WatcherBegan {
  readonly kind: 'watcher.started'
  readonly name: string
  /** Unique within the process. A watcher begins again when its member gets a snapshot. */
  readonly watcher: number
  readonly key: string
  readonly rangeEnd: string
  /** First revision of interest. */
  readonly next: number
  /** The present one. */
  readonly revision: number
  readonly isWithoutPuts: boolean
  readonly isWithoutDeletes: boolean
}

/** What the checks hear of version 3. */
export type KeysRoutine =
  | KeysChanged
  | LeaseRenewed
  | WatcherBegan
  /** The time of a lease is over: the member that counts asks for its end. */
  | {
      readonly kind: 'lease.expired'
      readonly name: string
      readonly lease: string
      readonly clockUs: number
    }
  /** A watcher is sent changes. */
  | {
      readonly kind: 'watcher.notified'
      readonly name: string
      readonly watcher: number
      readonly changes: readonly KeyChange[]
    }
  /** A watcher has been told of everything up to a revision; null: all that were not behind. */
  | {
      readonly kind: 'watcher.synced'
      readonly name: string
      readonly watcher: number | null
      readonly revision: number
    }
  | { readonly kind: 'watcher.ended'; readonly name: string; readonly watcher: number }

/** A client waits for changes. */
export interface WatchBegan {
  readonly kind: 'v2watch.started'
  readonly name: string
  /** Unique within the process; 0 when an old change answers it at once. */
  readonly watch: number
  readonly key: string
  readonly isRecursive: boolean
  readonly isStream: boolean
  /** First index of interest. */
  readonly from: number
  /** Whether the key exists now. */
  readonly isThere: boolean
  /** Index of the old change that answers it; null when it waits. */
  readonly answer: number | null
}

/** An entry stands in this member's log. Clock entries (`etcd:sync`) come as routine events. */
export interface RaftAppended {
  readonly kind: 'raft.appended'
  readonly name: string
  readonly clusterId: string
  readonly index: number
  readonly term: number
  readonly command: string
  /** 32-bit hash of term and command. */
  readonly digest: number
}

/** The member counts this entry as committed and has applied it: it does both in one go. */
export interface RaftApplied {
  readonly kind: 'raft.applied'
  readonly name: string
  readonly clusterId: string
  readonly index: number
  readonly term: number
  /** 32-bit hash of term and command, as in `raft.appended`. */
  readonly digest: number
  /** 32-bit hash of the store after the entry. */
  readonly store: number
}

/** What an etcd is doing; Raft's words once it serves, words of the boot before. */
export type MemberRole =
  | 'discovering'
  | 'joining'
  | 'initialized'
  | 'follower'
  | 'candidate'
  | 'leader'
  | 'snapshotting'
  /** 3.4: asks for votes that do not count yet. */
  | 'pre-candidate'
  /** 3.4: passes requests on to members. */
  | 'proxy'
  /** A full cluster turned it away, or its own removed it. */
  | 'standby'
  | 'stopped'

/** One member as the registry of this member lists it. */
export interface ListedMember {
  readonly name: string
  readonly peerUrl: string
  readonly clientUrl: string
}

/** How much a member holds for its clients. */
export interface KeyStats {
  /** Keys with a value that listings of version 2 show. */
  readonly count: number
  /** Keys of version 3, and the revision of the last change; null where there is no version 3. */
  readonly v3: { readonly count: number; readonly revision: number } | null
  /** 32-bit hash of all keys and their indexes: equal where the same entries were applied. */
  readonly digest: number
}

/** A change of a key of version 3. */
export interface HeldChange {
  readonly revision: number
  readonly key: string
  /** Bytes; null for a key that was deleted. */
  readonly value: string | null
}

/** A look into one running etcd, for expectations and tests. Reading changes nothing. */
export interface MemberView {
  /** `ETCD_NAME`. */
  readonly name: string
  readonly role: MemberRole
  /** 3.4: it gets the log and has no vote. */
  readonly isLearner: boolean
  readonly term: number
  /** Name of the leader this member believes in; empty when it knows none. */
  readonly leader: string
  /** Lineage of its cluster; null before the founding entry is in its log. */
  readonly clusterId: string | null
  /** Registry of this member, by name in byte order. */
  readonly members: readonly ListedMember[]
  /** Entries known as committed; 0 before the first. */
  readonly commitIndex: number
  readonly lastIndex: number
  /** Entries carried out; 0 before the first. */
  readonly appliedIndex: number
  readonly storeIndex: number
  /** Value of a file (`/a/b`); undefined when there is none or it is a directory. */
  readonly valueOf: (key: string) => string | undefined
  /** Full keys of a directory's children, hidden ones left out, in byte order. */
  readonly childrenOf: (key: string) => readonly string[]
  /** Counts all keys: costly. */
  readonly keys: () => KeyStats
  /** Whether a key of version 3 has a value now; left out where there is no version 3. */
  readonly holds?: (key: string) => boolean
  /** All changes since the last compaction, in their order; left out where there is no version 3. */
  readonly changes?: () => readonly HeldChange[]
}

/** A process that is no member of anything. */
export const NO_MEMBER: MemberView = {
  name: '',
  role: 'stopped',
  isLearner: false,
  term: 0,
  leader: '',
  clusterId: null,
  members: [],
  commitIndex: 0,
  lastIndex: 0,
  appliedIndex: 0,
  storeIndex: 0,
  valueOf: () => undefined,
  childrenOf: () => [],
  keys: () => ({ count: 0, v3: null, digest: 0 }),
}

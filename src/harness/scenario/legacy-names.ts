// The names that scenario files used before the terminology change, with their replacements.
// `upgrade-legacy.ts` applies them when a scenario file or a steps file is read. Nothing else accepts
// them: not `scenario({...})`, the control API, the CLI or the JSON Schema.
//
// To add a rename, add an `old: 'new'` line to the list for its position in the file.

/** Maps old names to current names. */
export type Renames = Readonly<Record<string, string>>

/** The renames at one position of a scenario file. For a list, they apply to each item. */
export interface LegacyNames {
  /** Renamed keys, if the value at this position is a mapping. */
  readonly keys?: Renames
  /** Old keys whose boolean value means the opposite under the new key. */
  readonly negatedKeys?: readonly string[]
  /** Renamed values, if the value at this position is a string. */
  readonly values?: Renames
  /** Nested positions, by their current key. */
  readonly children?: Readonly<Record<string, LegacyNames>>
  /** The value is an event pattern: its keys are event fields, which may be dotted paths. */
  readonly isEventPattern?: true
}

/** Transient events such as `v2watch.*` are not listed, because patterns could never match them. */
const EVENT_KINDS: Renames = {
  'config.flawed': 'config.warning',
  'http.answered': 'http.responded',
  'client.called': 'client.requested',
  'client.answered': 'client.responded',
  'dial.barred': 'dial.blocked',
  'discovery.refused': 'discovery.failed',
  'cluster.founded': 'cluster.created',
  'cluster.lineage-learnt': 'cluster.id-learned',
  'intervention.applied': 'action.applied',
  'fault.ended': 'fault.healed',
  'etcdctl.printed': 'etcdctl.output',
  'etcdctl.ended': 'etcdctl.exited',
  'etcdctl.began': 'etcdctl.started',
  'proxy.began': 'proxy.started',
  'standby.began': 'standby.started',
}

const INVARIANTS: Renames = {
  'one-leader-per-term': 'election-safety',
  'logs-match': 'log-matching',
  'committed-entries-stay': 'committed-entries-durable',
  'applied-state-agrees': 'state-machine-safety',
  'watchers-hear-all': 'watch-reliable',
  'watch-events-complete': 'v2-watch-reliable',
  'lease-keys-together': 'lease-matches-model',
  'lease-revoke-atomic': 'lease-matches-model',
  'one-founder-per-token': 'one-bootstrap-per-token',
  'exactly-size-members': 'discovery-size-respected',
}

const DIAGNOSES: Renames = {
  'burnt-token': 'token-state-without-cluster',
  'rival-cluster': 'split-brain',
  'cut-off': 'partitioned',
  'founded-twice': 'rebootstrapped',
  'founded-apart': 'bootstrapped-separately',
  'nobody-founds': 'no-bootstrap-member',
  'founders-disagree': 'bootstrap-mismatch',
  'lists-differ': 'initial-cluster-mismatch',
  'forced-apart': 'force-new-cluster-split',
  'forced-alone': 'force-new-cluster-single',
  'addition-refused': 'member-add-rejected',
  'removal-refused': 'member-remove-rejected',
  'other-directory': 'wrong-data-dir',
  'listens-to-itself': 'listens-on-loopback',
  'listens-elsewhere': 'listen-address-mismatch',
  'flawed-document': 'user-data-error',
  'old-disk': 'stale-data-dir',
  'name-twice': 'duplicate-name-in-initial-cluster',
  'unknown-name': 'dns-failure',
  'lease-ended': 'lease-expired',
  'other-key-space': 'wrong-api-version',
  'not-allowed': 'permission-denied',
  'foreign-address': 'address-not-local',
  'port-taken': 'address-in-use',
  'two-ways-to-begin': 'conflicting-bootstrap-flags',
  'name-to-listen-on': 'hostname-in-listen-url',
  'election-too-soon': 'election-timeout-too-short',
  'stray-word': 'unexpected-argument',
  'wrong-clock': 'clock-skew',
  'v2-api-off': 'v2-api-disabled',
  'listed-already': 'peer-url-exists',
  'command-before-failed': 'exec-start-pre-failed',
  'missing-file': 'missing-environment-file',
  'wrong-value': 'invalid-flag-value',
  'name-not-listed': 'name-not-in-initial-cluster',
  'addresses-differ': 'peer-url-mismatch',
  'one-address-for-all': 'duplicate-peer-url',
  'flag-and-variable': 'flag-env-conflict',
  'not-advertised': 'missing-advertise-client-urls',
  'registered-before': 'already-registered',
  'tokens-differ': 'token-mismatch',
  'learner-behind': 'learner-not-ready',
  'member-gone': 'member-unavailable',
  'new-name': 'member-name-changed',
  'not-added': 'member-not-added',
  'moved-address': 'peer-address-changed',
  'ports-differ': 'peer-port-mismatch',
  'damaged-disk': 'corrupt-wal',
  'copied-disk': 'copied-data-dir',
  'shared-directory': 'shared-data-dir',
  'no-peer-answers': 'peers-unreachable',
}

const BUGS: Renames = {
  'compared-when-asked': 'txn-compare-before-apply',
  'leases-end-with-leader': 'lease-not-refreshed-on-promote',
  'old-terms-unanswered': 'stale-term-ignored',
  'compaction-takes-latest': 'compaction-drops-latest',
  'watch-skips-past': 'watch-skips-history',
  'own-clock-expiry': 'ttl-uses-local-clock',
}

const FIREWALL_ACTIONS: Renames = { silent: 'drop', refused: 'reject', open: 'accept' }

/** Step types that are also the `kind` of their action. */
const STEP_TYPES: Renames = {
  cut: 'partition-oneway',
  lose: 'packet-loss',
  slow: 'delay',
  'damage-disk': 'corrupt-disk',
  'copy-disk': 'backup-disk',
  skew: 'clock-skew',
  find: 'select',
  relay: 'raw-request',
  'hang-up': 'disconnect',
}

const EVENT_PATTERN: LegacyNames = {
  isEventPattern: true,
  // In `keys` and `children`, `<event kind> <field>` applies to that event kind only. A field is
  // never renamed for an event kind that still has a field of the old name.
  keys: {
    lineage: 'clusterId',
    why: 'reason',
    does: 'action',
    begins: 'bootstrapMode',
    onDisk: 'storedMemberId',
    'does.via': 'action.from',
    'does.lastsUs': 'action.durationUs',
  },
  children: {
    kind: { values: EVENT_KINDS },
    invariant: { values: INVARIANTS },
    'config.warning code': {
      values: {
        BUTANE_BLANK_BEHIND_BACKSLASH: 'BUTANE_SPACE_AFTER_BACKSLASH',
        CLOUD_CONFIG_BLANK_BEHIND_BACKSLASH: 'CLOUD_CONFIG_SPACE_AFTER_BACKSLASH',
        IGNITION_BLANK_BEHIND_BACKSLASH: 'IGNITION_SPACE_AFTER_BACKSLASH',
        BUTANE_UNIT_REFUSED: 'BUTANE_UNIT_LOAD_FAILED',
        BUTANE_METADATA_UNWRITTEN: 'BUTANE_MISSING_METADATA_DEPENDENCY',
        BUTANE_REFUSED: 'BUTANE_INVALID_CONFIG',
        BUTANE_PATH_OF_UNIT: 'BUTANE_UNIT_PATH_CONFLICT',
        IGNITION_UNIT_REFUSED: 'IGNITION_UNIT_LOAD_FAILED',
        IGNITION_METADATA_UNWRITTEN: 'IGNITION_MISSING_METADATA_DEPENDENCY',
        IGNITION_REFUSED: 'IGNITION_INVALID_CONFIG',
        IGNITION_PATH_OF_UNIT: 'IGNITION_UNIT_PATH_CONFLICT',
        BUTANE_OLDER_TRANSPILER: 'BUTANE_CONTAINER_LINUX_CONFIG',
        CLOUD_CONFIG_PACKED: 'CLOUD_CONFIG_CORRUPT_GZIP',
      },
    },
    'link.dropping reason': { values: { cut: 'partition' } },
    'etcd.configured traits': { values: { forced: 'force-new-cluster' } },
    'action.kind': { values: { ...STEP_TYPES, 'tamper-reply': 'tamper-response' } },
    'action.action': { values: FIREWALL_ACTIONS },
    'action.name': { values: BUGS },
  },
}

const FIREWALL_RULE: LegacyNames = { children: { action: { values: FIREWALL_ACTIONS } } }

const REQUEST: LegacyNames = { keys: { via: 'from' } }

/** Renames within one item of `steps`, or one line of a steps file. */
export const LEGACY_STEP: LegacyNames = {
  keys: { lasts: 'duration' },
  children: {
    do: {
      keys: { ...STEP_TYPES, 'lose-reply': 'drop-response', 'delay-reply': 'delay-response' },
      children: {
        put: REQUEST,
        get: REQUEST,
        delete: REQUEST,
        watch: { keys: { ...REQUEST.keys, after: 'wait-index' } },
        curl: REQUEST,
        etcdctl: REQUEST,
        member: REQUEST,
        'raw-request': REQUEST,
        firewall: FIREWALL_RULE,
        bug: { values: BUGS },
      },
    },
  },
}

const ASSERTIONS: LegacyNames = {
  keys: { kept: 'holds', state: 'discovery-state', exit: 'exit-code' },
  children: {
    violated: { values: INVARIANTS },
    holds: { values: INVARIANTS },
    diagnosis: { values: DIAGNOSES },
    event: EVENT_PATTERN,
  },
}

/** `always` and `never` take either assertions or the name of an invariant. */
const ALWAYS_OR_NEVER: LegacyNames = { ...ASSERTIONS, values: INVARIANTS }

/** Renames within a scenario file. */
export const LEGACY_SCENARIO: LegacyNames = {
  keys: {
    edition: 'etcd-version',
    why: 'description',
    story: 'narration',
    remember: 'takeaway',
    ends: 'duration',
    fails: 'expected-failure',
    'more-steps': 'steps-file',
    'any-seed': 'fixed-seed',
  },
  negatedKeys: ['any-seed'],
  children: {
    // `etcdsim shrink` writes the name of the violated invariant here.
    'expected-failure': { values: INVARIANTS },
    network: {
      keys: { 'between-regions': 'inter-region-latency', 'sync-time': 'fsync-latency' },
      children: { firewall: FIREWALL_RULE },
    },
    discovery: { keys: { 'further-ips': 'extra-ips' } },
    machines: {
      keys: { boots: 'boot-at' },
      children: {
        datasources: {
          keys: {
            answers: 'status',
            'meta-data-answers': 'metadata-status',
            recovers: 'recovers-at',
          },
        },
      },
    },
    steps: LEGACY_STEP,
    bugs: { values: BUGS },
    expect: {
      ...ASSERTIONS,
      children: { ...ASSERTIONS.children, always: ALWAYS_OR_NEVER, never: ALWAYS_OR_NEVER },
    },
    narration: {
      keys: { say: 'text', known: 'collapse' },
      children: { when: EVENT_PATTERN, clauses: { children: { when: EVENT_PATTERN } } },
    },
  },
}

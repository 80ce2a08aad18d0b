// The etcd log messages whose causes the diagnosis rules can identify. The troubleshooting page,
// docs/troubleshooting/README.md, is generated from this table.
//
// A message is matched anywhere in a line, so the log's format and prefixes do not matter.

export interface KnownMessage {
  /** The text to look for, and the heading on the troubleshooting page. */
  readonly message: string
  /** Matched instead of `message`, if the wording varies or `message` alone is too general. */
  readonly pattern?: RegExp
  /**
   * The possible causes. Each key is the name of a scenario in docs/troubleshooting, and each value
   * is the name of that scenario's diagnosis.
   */
  readonly causes: Readonly<Record<string, string>>
}

/**
 * The known messages. The first match wins, so a specific message must precede any general message
 * that can appear in the same log line.
 */
export const KNOWN_MESSAGES: readonly KnownMessage[] = [
  // Flags
  {
    message: 'flag provided but not defined',
    causes: { 'misspelt-flag': 'unknown-flag', 'removed-flag': 'flag-of-another-version' },
  },
  { message: 'is not a valid flag', causes: { 'stray-argument': 'unexpected-argument' } },
  {
    message: 'conflicting environment variable',
    causes: { 'flag-and-variable': 'flag-env-conflict' },
  },
  {
    message: '--advertise-client-urls is required',
    causes: { 'no-advertised-client-url': 'missing-advertise-client-urls' },
  },
  {
    message: 'multiple discovery or bootstrap flags are set',
    causes: { 'two-bootstrap-methods': 'conflicting-bootstrap-flags' },
  },
  {
    message: 'expected IP in URL for binding',
    causes: { 'listen-on-name': 'hostname-in-listen-url', 'listen-on-nothing': 'empty-address' },
  },
  {
    message: 'should be at least as 5 times as',
    causes: { 'short-election-timeout': 'election-timeout-too-short' },
  },
  {
    message: 'KeyFile and CertFile',
    pattern: /KeyFile and CertFile|must be provided for client url/,
    causes: { 'no-key-file': 'no-certificate' },
  },
  {
    message: 'no such file or directory',
    pattern: /open \S+\.(ya?ml|conf|crt|pem|key): no such file or directory/,
    causes: { 'no-config-file': 'no-config-file' },
  },
  {
    message: 'cannot assign requested address',
    pattern: /bind: cannot assign requested address/,
    causes: { 'foreign-address': 'address-not-local' },
  },
  { message: 'address already in use', causes: { 'port-taken': 'address-in-use' } },

  // Bootstrap
  {
    message: "couldn't find local name",
    causes: { 'name-not-listed': 'name-not-in-initial-cluster' },
  },
  { message: 'has duplicate url', causes: { 'same-peer-url': 'duplicate-peer-url' } },
  {
    message: 'but missing from --initial-advertise-peer-urls',
    causes: {
      'same-name': 'duplicate-name-in-initial-cluster',
      'name-of-another': 'duplicate-name',
      'typo-on-joiner': 'peer-url-mismatch',
    },
  },
  {
    message: 'but missing from --initial-cluster',
    pattern: /(but missing from|to match) --initial-cluster/,
    causes: { 'extra-peer-url': 'peer-url-mismatch' },
  },
  {
    message: 'cluster ID mismatch',
    causes: {
      'grown-by-flag': 'initial-cluster-ignored',
      'lists-differ': 'bootstrap-mismatch',
      'tokens-differ': 'bootstrap-mismatch',
      'unknown-host-in-list': 'bootstrap-mismatch',
    },
  },

  // Discovery
  { message: 'error querying DNS SRV records', causes: { 'no-srv-records': 'no-srv-record' } },
  {
    message: 'cannot find local etcd member',
    causes: { 'not-in-srv-records': 'not-in-srv-records' },
  },
  { message: 'size key not found', causes: { 'unknown-token': 'unknown-token' } },
  {
    message: 'cluster is full',
    pattern: /cluster is full|discovery cluster (is )?already full/,
    causes: { 'cluster-full': 'full-cluster' },
  },
  {
    message: 'has previously registered with discovery service',
    pattern: /(previously|been) registered with discovery service|found duplicate id/,
    causes: { 'already-registered': 'already-registered' },
  },
  {
    message: 'member with duplicated name has registered',
    pattern: /duplicated name (has|had) (already been )?registered|found duplicate name/,
    causes: { 'same-name-in-discovery': 'duplicate-name' },
  },
  {
    message: 'must register itself to discovery service as required',
    causes: { 'dead-cluster': 'dead-cluster', 'discovery-unreachable': 'service-unreachable' },
  },

  // Membership
  {
    message: 'cannot fetch cluster info from peer urls',
    causes: {
      firewall: 'firewall',
      'nothing-to-join': 'no-bootstrap-member',
      'http-proxy': 'http-proxy',
    },
  },
  {
    message: 'member count is unequal',
    causes: { 'joiner-list-differs': 'initial-cluster-mismatch', 'not-added': 'member-not-added' },
  },
  { message: 'error validating peerURLs', causes: { 'added-with-other-url': 'member-not-added' } },
  {
    message: 'has already been bootstrapped',
    causes: { 'lost-disk': 'lost-disk', 'other-data-dir': 'wrong-data-dir' },
  },
  {
    message: 'permanently removed from the cluster',
    pattern: /permanently removed from the cluster|data-dir used by this member must be removed/,
    causes: { removed: 'removed-member', 'forced-new-cluster': 'force-new-cluster-split' },
  },
  { message: 'rpc not supported for learner', causes: { learner: 'learner-not-promoted' } },
  {
    message: 'newURLs should never fail',
    pattern: /newURLs .* should never fail|failed NewURLs/,
    causes: { 'bad-peer-url': 'bad-peer-url' },
  },
  {
    message: 'fail joining the cluster via given peers',
    causes: { 'peers-down': 'peers-unreachable', 'stale-token': 'stale-token' },
  },

  // Data and versions
  { message: 'crc mismatch', causes: { 'corrupt-wal': 'corrupt-wal' } },
  {
    message: 'Was the raft log corrupted, truncated, or lost?',
    causes: { 'old-backup': 'stale-data-dir', 'rejoined-empty': 'lost-disk' },
  },
  { message: 'no space left on device', causes: { 'full-disk': 'full-disk' } },
  { message: 'database space exceeded', causes: { 'quota-reached': 'database-full' } },
  { message: 'detected disallowed custom content in v2store', causes: { 'v2-keys': 'v2-data' } },
  {
    message: 'panic: not implemented',
    pattern: /panic: (unmarshal should never fail|not implemented)/,
    causes: { 'skipped-version': 'skipped-version' },
  },
  {
    message: 'cluster cannot be downgraded',
    pattern:
      /cluster cannot be downgraded|invalid downgrade|incompatible with current running cluster|version "[\d.]+" is not supported/,
    causes: { downgrade: 'downgraded-member' },
  },

  // Network and timing
  {
    message: 'leader.elected.at.same.term',
    causes: { 'loopback-joiner': 'unreachable-peer-address' },
  },
  {
    message: 'first record does not look like a TLS handshake',
    pattern: /first record does not look like a TLS handshake|HTTP response to HTTPS client/,
    causes: { 'http-to-https': 'peer-scheme-mismatch' },
  },
  { message: 'no such host', causes: { 'unknown-host': 'dns-failure' } },
  {
    message: 'request timed out',
    pattern: /request timed out|failed to publish local member/,
    causes: {
      'majority-lost': 'quorum-lost',
      'new-addresses': 'quorum-lost',
      'loopback-listeners': 'unreachable-peer-address',
    },
  },
  { message: 'failed to send out heartbeat on time', causes: { 'slow-disk': 'slow-disk' } },
  { message: 'expired or revoked', causes: { 'holder-cut-off': 'renewal-failed' } },

  // General errors, whose details may match one of the messages above
  { message: 'error setting up initial cluster', causes: { 'bad-list': 'invalid-flag-value' } },
  {
    message: 'invalid value',
    pattern: /invalid (boolean )?value ".*" for /,
    causes: { 'bad-value': 'invalid-flag-value' },
  },
  {
    message: 'error verifying flags',
    pattern: /error verifying flags|failed to verify flags/,
    causes: { 'long-election-timeout': 'invalid-flag-value' },
  },
]

/** Returns the entry for a line of a log. Quotes may be escaped, as they are in JSON. */
export function findKnownMessage(line: string): KnownMessage | undefined {
  const text = line.replace(/\\+"/g, '"')
  return KNOWN_MESSAGES.find(
    ({ message, pattern }) => pattern?.test(text) ?? text.includes(message),
  )
}

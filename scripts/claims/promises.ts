// The properties of test/protocol, for docs/claims.md: the claims that each checks, and its exception.

import type { ClaimTopic } from '../../src/analysis/render/claims.ts'

export interface ProtocolPromise {
  /** The title of its `describe` block. */
  readonly title: string
  readonly file: string
  readonly topics: readonly ClaimTopic[]
  /** When the promise is false, and how that was checked outside the simulator. */
  readonly exception?: string
}

export const PROMISES: readonly ProtocolPromise[] = [
  {
    title: 'a token has one first leader, whatever the boot order',
    file: 'bootstrap',
    topics: ['first-machine-leads', 'one-initial-leader'],
  },
  {
    title: 'the first registrations become the members',
    file: 'bootstrap',
    topics: ['token-size'],
    exception: 'On v2, their names must differ (`nodesToCluster`)',
  },
  {
    title: 'a machine beyond the size of the token becomes a proxy',
    file: 'bootstrap',
    topics: ['later-machines-are-proxies'],
    exception:
      'If its first start fails, every later one exits with "cluster is full" (seen on real 3.4.23). etcd 3.6 has no proxy',
  },
  {
    title: 'a consistent service gives one cluster, however it fails',
    file: 'bootstrap',
    topics: ['one-initial-leader', 'own-service'],
    exception:
      'A service that loses data can give two: `service-loses-data`, and `service-old-backup` (seen on real 3.5.30)',
  },
  {
    title: 'a cluster restarts without the discovery service',
    file: 'bootstrap',
    topics: ['needs-the-service'],
    exception:
      'A service that accepts requests and never responds blocks a restart of 0.4 (`FindCluster` runs discovery first, and go-etcd limits only the dial)',
  },
  {
    title: 'a waiting machine counts each registration once',
    file: 'interruptions',
    topics: ['token-size'],
  },
  {
    title: 'a failed request to the service only delays a machine',
    file: 'interruptions',
    topics: [],
    exception:
      'On v2, a timeout or an error after the registration is fatal (`registered-but-never-started`). On 0.4, the machine must not be the one that creates `_state`',
  },
  {
    title: 'two tokens give two clusters',
    file: 'two-tokens',
    topics: [],
    exception: 'etcd 0.4 has no cluster ID by which to refuse a member of the other',
  },
  {
    title: 'one reachable peer is enough to join and learn all members',
    file: 'joining',
    topics: ['member-list-from-peer'],
    exception: 'That peer must be the leader (`JoinHttpHandler` of 0.4 redirects there)',
  },
  {
    title: 'the 30th machine works like the others',
    file: 'joining',
    topics: ['any-number-of-machines'],
  },
  { title: 'a standby takes the place of a dead member', file: 'joining', topics: [] },
  {
    title: 'registrations of dead members do not block a join',
    file: 'joining',
    topics: ['stale-peers-are-harmless'],
    exception:
      'They do once they are a majority of the members (in 0.4, a join is an entry of the Raft log)',
  },
  {
    title: 'a stale token never bootstraps another cluster',
    file: 'stale-tokens',
    topics: ['stale-token', 'no-second-cluster'],
    exception:
      'With v3 discovery, empty machines on the old addresses bootstrap again (seen on real 3.6.14 and 3.7.1)',
  },
  {
    title: 'a token stays dead after its registrations have expired',
    file: 'stale-tokens',
    topics: ['dead-cluster'],
    exception:
      'It works again if the old members return with their disks (`FindCluster` of 0.4 registers at a restart too)',
  },
  {
    title: 'a registration does not expire while its etcd runs',
    file: 'ttls',
    topics: ['ttl'],
    exception:
      'It does if the service is unreachable for a week, and returns with the next refresh',
  },
  {
    title: 'a registration expires 7 days after its last refresh',
    file: 'ttls',
    topics: ['ttl'],
    exception: 'Those of v2 and v3 discovery have no TTL (as recorded from real etcd)',
  },
  {
    title: 'a key expires soon after its TTL, and not before',
    file: 'key-ttls',
    topics: [],
    exception:
      "Faults delay it, and no key expires without a quorum (seen on real 3.5.30). A v2 key expires early if the leader's clock jumps ahead. A lease lasts at least 1.5 election timeouts",
  },
  {
    title: 'a renewal restarts the TTL',
    file: 'key-ttls',
    topics: [],
    exception: 'A write to a key does not renew its lease',
  },
  { title: 'only the latest TTL of a key counts', file: 'key-ttls', topics: [] },
  { title: 'every member reports the remaining time', file: 'key-ttls', topics: [] },
  { title: 'a watcher sees an expiry', file: 'key-ttls', topics: [] },
  {
    title: 'a v2 directory expires with its contents',
    file: 'key-ttls',
    topics: [],
    exception: 'etcd 3.5 cannot change the TTL of a directory',
  },
  { title: 'the TTL of a v2 key runs on through failures', file: 'key-ttls', topics: [] },
  { title: 'the keys of a lease go together, and the lease with them', file: 'leases', topics: [] },
  { title: 'an expired lease is revoked', file: 'leases', topics: [] },
  {
    title: 'a lease and its keys survive a failure',
    file: 'leases',
    topics: [],
    exception:
      'Each new leader starts the TTL again, or resumes it from a checkpoint, and adds an election timeout (without checkpoints, seen on real 3.5.30)',
  },
  {
    title: 'a minority never commits',
    file: 'partitions',
    topics: [],
    exception:
      'On 0.4 it can, if it restarts from a snapshot that has fewer members (`restart-forgets-commits`, seen on real 0.4.9)',
  },
  {
    title: 'a new machine cannot tell a partition from a dead cluster',
    file: 'partitions',
    topics: ['no-second-cluster'],
  },
  { title: 'a change of members keeps the acknowledged writes', file: 'membership', topics: [] },
  {
    title: 'the quorum follows the changes of members',
    file: 'membership',
    topics: [],
    exception:
      'A member can forget a removal in a power loss before the next write (`removed-before-commit-spread`)',
  },
]

// A plausible bug for each property of test/protocol: an injected one, or a patch where no hook fits.

import type { InjectedBug } from '../../src/index.ts'

export interface Witness {
  /** The start of the title of the property's test. */
  readonly property: string
  readonly bug?: string | InjectedBug
  /** A patch, relative to this folder. */
  readonly patch?: string
  /** True if the property forces the situation that the bug needs, so that one run must find it. */
  readonly isForced?: boolean
}

const loneLeader: InjectedBug = { name: 'lone-leader', hooks: { raft: { majority: () => 1 } } }

const halfIsAQuorum: InjectedBug = {
  name: 'half-is-a-quorum',
  hooks: { goraft: { quorum: (members) => Math.ceil(members / 2) } },
}

const emptyMeansNew: InjectedBug = {
  name: 'empty-means-new',
  hooks: {
    discovery: {
      mayBootstrap: ({ stateCreated, peersListed }) => stateCreated || peersListed === 0,
    },
  },
}

const restartLosesKeys: InjectedBug = {
  name: 'restart-loses-keys',
  hooks: { member: { restoreKeys: (saved) => ({ ...saved, changes: [] }) } },
}

const FIRST_LEADER = 'a token has one first leader, whatever the boot order'
const SERVICE = 'a consistent service gives one cluster, however it fails'
const RESTART = 'a cluster restarts without the discovery service'
const STALE = 'a stale token never bootstraps another cluster'
const WAITING = 'a waiting machine counts each registration once'
const REQUEST = 'a failed request to the service only delays a machine'
const EXPIRY = 'a key expires soon after its TTL, and not before'
const LATEST = 'only the latest TTL of a key counts'
const REVOKED = 'an expired lease is revoked'
const LEASE_SURVIVES = 'a lease and its keys survive a failure'
const JOIN_STOPS = '../planted/defects/v04-join-stops-at-dead-peer.patch'

export const WITNESSES: readonly Witness[] = [
  { property: `${FIRST_LEADER} on 0.4`, bug: 'assume-dead-means-new' },
  { property: `${FIRST_LEADER} on v3 with etcd 3.6`, bug: loneLeader },
  { property: 'the first registrations become the members on v3', bug: 'discovery-over-admission' },
  {
    property: 'a machine beyond the size of the token becomes a proxy on etcd 3.4',
    bug: 'discovery-over-admission',
  },
  {
    property: `${SERVICE} on 0.4 with public-2014 on one host`,
    patch: 'v04-bootstraps-without-service.patch',
  },
  { property: `${SERVICE} on v2 with public-2014 on one host`, patch: 'v2-stops-waiting.patch' },
  { property: `${RESTART} on 0.4`, patch: 'v04-restart-needs-service.patch' },
  { property: `${RESTART} on v3`, patch: 'discovery-precedes-wal.patch' },
  {
    property: 'one reachable peer is enough to join and learn all members on',
    patch: JOIN_STOPS,
  },
  {
    property: 'the 30th machine works like the others',
    patch: 'v04-standby-does-not-redirect.patch',
  },
  {
    property: 'registrations of dead members do not block a join on',
    patch: JOIN_STOPS,
  },
  { property: `${STALE} on 0.4`, bug: 'assume-dead-means-new' },
  { property: `${STALE} on v2 with public-2014`, bug: 'discovery-over-admission' },
  { property: 'a token stays dead after its registrations have expired on', bug: emptyMeansNew },
  {
    property: 'a registration does not expire while its etcd runs on',
    patch: 'v04-refresh-too-rare.patch',
  },
  {
    property: 'a registration expires 7 days after its last refresh on',
    patch: 'v04-ttl-of-six-days.patch',
  },
  {
    property: 'a minority never commits on 0.4 with the leader among 2 of 4',
    isForced: true,
    bug: halfIsAQuorum,
  },
  {
    property: 'a minority never commits on v3 with the leader among 2 of 4',
    isForced: true,
    bug: 'half-is-a-majority',
  },
  {
    property: 'a new machine cannot tell a partition from a dead cluster on 0.4',
    patch: 'v04-ttl-of-seconds.patch',
  },
  { property: 'a change of members keeps the acknowledged writes on v2', bug: restartLosesKeys },
  {
    property: 'the first registrations become the members on v2 with public-2014',
    patch: 'last-registrations-win.patch',
    isForced: true,
  },
  {
    property: `${WAITING} on v2 with public-2014 if it lags`,
    patch: 'v2-watch-skips.patch',
    isForced: true,
  },
  {
    property: `${WAITING} on v2 with public-2014 if it cannot reconnect`,
    patch: 'v2-registers-again.patch',
    isForced: true,
  },
  {
    property: `${REQUEST} on v2, if v2-list number 2 is refused`,
    patch: '../planted/defects/v2-failed-check-is-fatal.patch',
    isForced: true,
  },
  {
    property: `${REQUEST} on v3, if v3-register number 1 is refused`,
    patch: '../planted/defects/v3-failed-registration-skipped.patch',
    isForced: true,
  },
  {
    property: 'two tokens give two clusters that refuse the members of each other, on v3',
    patch: 'v3-token-not-in-ids.patch',
    isForced: true,
  },
  {
    property: 'a registration does not expire while its etcd runs also if the service is silent',
    patch: '../planted/defects/v04-failed-refresh-is-last.patch',
    isForced: true,
  },
  {
    property: 'a standby takes the place of a dead member on 0.4, if that was the follower',
    patch: '../planted/defects/v04-standby-forgets-cluster.patch',
    isForced: true,
  },
  {
    property:
      'the quorum follows the changes of members on v3 if a new machine replaces the follower',
    patch: '../planted/defects/follower-keeps-removed-member.patch',
    isForced: true,
  },
  {
    property: `${EXPIRY} whichever member got the write, with v2 on 0.4`,
    patch: '../planted/defects/v04-keys-expire-early.patch',
    isForced: true,
  },
  {
    property: `${EXPIRY} whichever member got the write, with v2 on 3.5`,
    patch: '../planted/defects/v2-keys-expire-late.patch',
    isForced: true,
  },
  {
    property: `${EXPIRY} with v3 on 3.4 to 3.7 also if 40 keys`,
    patch: '../planted/defects/scan-revokes-one-batch.patch',
    isForced: true,
  },
  {
    property: `${EXPIRY} with v2 on 0.4 also if the clocks`,
    bug: 'ttl-uses-local-clock',
    isForced: true,
  },
  {
    property: 'a renewal restarts the TTL of a lease through the follower',
    patch: '../planted/defects/renewal-lasts-too-long.patch',
    isForced: true,
  },
  { property: `${LATEST} with v3`, bug: 'key-keeps-old-lease', isForced: true },
  {
    property: `${LATEST} also after a conditional write of a v2 key on 0.4`,
    patch: 'v2-update-keeps-ttl.patch',
    isForced: true,
  },
  {
    property: 'every member reports the remaining time of a lease',
    patch: 'remaining-time-rounded-up.patch',
    isForced: true,
  },
  {
    property: 'a watcher sees an expiry with v3',
    patch: '../planted/defects/synced-watcher-misses-deletion.patch',
    isForced: true,
  },
  {
    property:
      'a v2 directory expires with its contents after the latest TTL of the directory, on 3.4',
    patch: 'v2-directory-keeps-ttl.patch',
    isForced: true,
  },
  {
    property:
      'the TTL of a v2 key runs on through failures on 0.4 if all members restart from their snapshot',
    patch: 'v2-snapshot-loses-ttls.patch',
    isForced: true,
  },
  {
    property: 'the TTL of a v2 key runs on through failures on 3.4 or 3.5 if a member catches up',
    patch: 'v2-snapshot-loses-ttls.patch',
    isForced: true,
  },
  {
    property: 'the keys of a lease go together, and the lease with them if it expires',
    patch: 'revocation-deletes-one-by-one.patch',
    isForced: true,
  },
  {
    property: `${REVOKED} after the request timeout`,
    patch: '../planted/defects/dropped-revocation-retried-late.patch',
    isForced: true,
  },
  {
    property: `${REVOKED} although the follower`,
    patch: '../planted/defects/expired-lease-renewed.patch',
    isForced: true,
  },
  {
    property: `${REVOKED} and has a negative remaining time`,
    patch: '../planted/defects/overdue-lease-reports-zero.patch',
    isForced: true,
  },
  {
    property: `${LEASE_SURVIVES} if all members lose power, and restart from their snapshot`,
    patch: '../planted/defects/start-loses-leases.patch',
    isForced: true,
  },
  {
    property: `${LEASE_SURVIVES} if a member catches up`,
    patch: 'recovery-detaches-keys.patch',
    isForced: true,
  },
  {
    property: `${LEASE_SURVIVES} but the TTL starts again if the leader dies`,
    bug: 'lease-not-refreshed-on-promote',
    isForced: true,
  },
  {
    property: `${LEASE_SURVIVES} but with checkpoints, it starts from the last one since a renewal on`,
    patch: '../planted/defects/lease-checkpoint-dropped.patch',
    isForced: true,
  },
]

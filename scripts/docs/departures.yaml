# The known departures from real etcd, by area and ID. `npm run golden` generates the end of
# docs/fidelity.md from this file, and the differential tests excuse a difference only by an ID.
#
# A `Departure:` comment needs a row if it can change a cluster, a write, an expiry or a lock, or a
# wait by more than 3 s. It then ends with "See `ID` in docs/fidelity.md.", which a test checks.
#
# direction: "safer" if a scenario can pass where etcd fails, else "stricter" if it can fail where etcd works, else "neutral"
# releases:  the simulated versions that are affected, such as ["3.4", "3.5"]; omitted if all from 3.4 on
# when:      the situation
# etcd:      what the real release does
# simulator: what etcdsim does
# evidence:  "measured" on a real release, or read in the "source"

Membership and bootstrap:
  keep-alive-of-0-4:
    direction: safer
    releases: ["0.4"]
    when: The discovery service loses power during a request
    etcd: Waits for ever if it was built before Go 1.13, which enables TCP keep-alive by default
    simulator: Notices by TCP keep-alive, like the build with Go 1.19 that was recorded
    evidence: source
  redirected-registration:
    direction: safer
    releases: ["0.4"]
    when: The discovery service redirects a registration
    etcd: A build of 2014 uses up one of its attempts to switch to the new host
    simulator: Follows the redirect within the attempt, like the build with Go 1.19 that was recorded
    evidence: source
  data-dir-of-0-4:
    direction: safer
    releases: ["0.4"]
    when: A member without `-data-dir` restarts under another name
    etcd: Derives the directory from the name, and so starts without its data
    simulator: Always uses `default.etcd`, and finds its data
    evidence: source
  step-down-of-0-4:
    direction: safer
    releases: ["0.4"]
    when: A leader steps down while its heartbeats are unanswered
    etcd: Stops them one after the other, and each can be sent several more times. It answers nothing meanwhile
    simulator: Stops them together, after at most one more each
    evidence: source
  rate-of-endless-retries:
    direction: neutral
    when: Elections, reconnections or restarts have gone on for over ten minutes
    etcd: Draws a new value for each pause. A single candidate of 0.4 campaigns 3.3 times a second on average
    simulator: Rounds the pauses and repeats them, so that the period can be skipped. The rate then stays at one value, such as 2.75 or 3.7 elections a second. On 3.x, one election timeout in each minute ends early
    evidence: source
  etcd-2:
    direction: safer
    when: A unit runs `etcd2`, or an image of etcd 2.0 to 3.3
    etcd: Has the Raft, the defaults and the bugs of that release
    simulator: Runs 3.4 with the v2 API, lets a flag override its variable, and warns
    evidence: source
  discovery-service-timeouts:
    direction: safer
    releases: ["0.4", "3.4", "3.5", "3.6"]
    when: The etcd behind the discovery service of 2014 goes silent
    etcd: The service probes an open connection after 30 s, and gives up a dial after 30 s
    simulator: Probes after 15 s, and has no limit of its own for a dial
    evidence: source
  discovery-service-retries:
    direction: stricter
    releases: ["0.4", "3.4", "3.5", "3.6"]
    when: The etcd behind the discovery service of 2019 is briefly down
    etcd: The service retries for a while
    simulator: The service returns an error at once
    evidence: source
  discovery-service-store:
    direction: safer
    releases: ["0.4", "3.4", "3.5", "3.6"]
    when: The discovery service of 2019 stores a token
    etcd: Keeps it in the v3 store, which has its own indexes and history
    simulator: Keeps it in the v2 store of a 3.4 member
    evidence: source
  duplicate-name-in-v3-discovery:
    direction: neutral
    releases: ["3.6", "3.7"]
    when: Two members register the same name in v3 discovery
    etcd: Runs Raft under the ID that the member list has for that name, and cannot take part in an election
    simulator: Only logs that ID, and cannot take part either
    evidence: source
  remove-both-followers:
    direction: safer
    releases: ["0.4"]
    when: Two members are silent for the remove delay, and return while the first removal waits for a quorum
    etcd: Removes the second member too, although it is back
    simulator: Removes only the first
    evidence: measured
  exit-with-pending-post:
    direction: safer
    releases: ["3.4"]
    when: A removed member is started again, and exits while it posts a Raft message to a peer
    etcd: Waits up to 5 s for the read timeout of that request. It did so in 11 of 1,401 starts, and more often in `removed-member-returns`
    simulator: Exits at once
    evidence: measured
  stop-of-upstream-3-4:
    direction: safer
    releases: ["3.4"]
    when: SIGTERM while a client has a stream open
    etcd: Upstream's code waits for the stream, as 3.5 does
    simulator: Exits at once, as Debian's build of 3.4.23 was measured to do
    evidence: source
  http-call-at-stop:
    direction: stricter
    when: A member stops while a call through its JSON gateway or a v2 watch waits
    etcd: Ends the call with status 503, and the watch with an empty response. A waiter for a lock gives up its key
    simulator: Resets the connection. The key stays until its lease ends, and blocks the next waiter
    evidence: measured
  lookup-at-start:
    direction: stricter
    when: The DNS server is silent while a new member reads SRV records
    etcd: Waits 20 s, and then exits
    simulator: Exits at once
    evidence: measured
  lookup-not-repeated:
    direction: stricter
    when: A silent DNS server recovers during a lookup
    etcd: Repeats the query after 5 s, and gets the answer
    simulator: The lookup times out
    evidence: source
  publish-busy-loop:
    direction: neutral
    releases: ["3.6", "3.7"]
    when: A member rejects its own publication with `too many requests`
    etcd: Retries in a busy loop, and logs each attempt
    simulator: Logs one attempt, and retries once it would be accepted
    evidence: source
  publish-before-panic:
    direction: safer
    releases: ["3.6"]
    when: A member of a 3.4 cluster is upgraded straight to 3.6, and its peers panic
    etcd: In two of four runs, the upgraded member was not ready after 15 s
    simulator: The upgraded member is ready at once
    evidence: measured
  force-new-cluster-replay-race:
    direction: neutral
    when: Two members of one cluster are restarted with `--force-new-cluster`
    etcd: While it replays its log, the second dials the first, and exits as a removed member if the answer arrives in time
    simulator: The seed decides; the member exits in two of three runs
    evidence: measured
  commit-index-at-restart:
    direction: stricter
    releases: ["3.4", "3.5", "3.6"]
    when: A member is killed when a membership change is the last entry of its log, and restarts without a quorum
    etcd: In some runs, its WAL has the commit index of that change, so it applies the change. After a removal, it can then have a quorum
    simulator: In the runs that were tried, the commit index was not saved, so the member waited for a quorum of the old members
    evidence: measured
  consecutive-member-changes:
    direction: safer
    releases: ["3.4", "3.5"]
    when: A membership change is sent the moment that the previous one is answered
    etcd: Raft may drop it, and the call hangs until its deadline. This is rare; 100 changes in a row through the leader's JSON gateway succeeded on each release
    simulator: Accepts it, as 3.6 does
    evidence: source
  wal-after-failed-start:
    direction: safer
    when: A first start fails on `--listen-metrics-urls` or `--v2-deprecation`
    etcd: Can leave a WAL without entries (`wal-without-members`). After an unusable metrics address, a corrected static cluster never formed in three of six runs
    simulator: Leaves such a WAL only after a kill, a power failure or an invalid `--auth-token`, so the cluster forms
    evidence: measured
  discovery-after-failed-start:
    direction: stricter
    releases: ["3.4", "3.5", "3.6"]
    when: A member has used v2 discovery, fails on `--listen-metrics-urls`, and is started again
    etcd: Restarts from its WAL
    simulator: Has no WAL, repeats the discovery, and exits
    evidence: measured
  ports-at-stop:
    direction: safer
    releases: ["3.5", "3.6", "3.7"]
    when: SIGTERM while watches are open on several listen URLs with one port
    etcd: Waits 7 s for each URL, in a random order. With two, the stop took 15 s
    simulator: Waits 7 s for each port, so that stop takes 8 s
    evidence: measured
  streams-during-corruption-check:
    direction: stricter
    when: The initial corruption check waits for a silent peer
    etcd: Has opened its streams, so the other peers count it as connected when they check a membership change. Its metrics port is still closed
    simulator: Connects to its peers after the check. A request to the metrics port waits
    evidence: source
  promotion-at-leader-change:
    direction: stricter
    when: A follower gets a promotion on its peer port while the leader is unreachable
    etcd: Retries for 7 s, and so can reach the next leader
    simulator: Tries each URL of the known leader once
    evidence: source
  promotion-retries:
    direction: stricter
    when: A follower forwards a client's `member promote`, and the request keeps failing
    etcd: Repeats it without a pause for 7 s
    simulator: Repeats it three times without a pause, and then once per heartbeat interval
    evidence: source
  join-with-removed-id:
    direction: stricter
    releases: ["3.4"]
    when: A wiped machine joins through a member whose list still has its removed ID
    etcd: Takes that ID. In two of two runs, it learnt of the removal and exited
    simulator: Can get a heartbeat first, and panic
    evidence: measured
  ipv6-peer-url-spelling:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: The flags or the member list spell one IPv6 peer URL in two ways
    etcd: Treats them as equal
    simulator: Treats them as different, as 3.4 does
    evidence: source
  rejected-update-replayed:
    direction: safer
    releases: ["3.7"]
    when: A member restarts with a rejected `member update` in its log
    etcd: "[Applies the update](etcd-bugs/rejected-update-replayed.md)"
    simulator: Keeps the old peer URL
    evidence: measured

Upgrades and storage:
  snapshot-keeps-deleted-key:
    direction: safer
    releases: ["0.4"]
    when: A member misses the deletion of a top-level key, and catches up by a snapshot
    etcd: Merges the snapshot into its store, and keeps the key
    simulator: Replaces the store
    evidence: measured
  compacted-tail-returns:
    direction: safer
    releases: ["0.4"]
    when: A member truncates entries that it has kept in a compaction, and restarts later
    etcd: Loses the entries that it appended after the truncation, which can include acknowledged writes
    simulator: Keeps them
    evidence: measured
  panic-repeats-after-rejoin:
    direction: stricter
    releases: ["0.4"]
    when: A member has panicked over a snapshot that is older than its own, and restarts
    etcd: Has saved the older snapshot before the panic, and catches up from it
    simulator: Starts from its own snapshot, and panics again until the leader has a newer one
    evidence: measured
  lone-leader-syncs:
    direction: safer
    releases: ["0.4"]
    when: A leader without peers loses power after a write
    etcd: Has committed the write without an fsync, and can lose it
    simulator: Syncs every entry before it commits, and keeps the write
    evidence: source
  storage-version-delay:
    releases: ["3.6", "3.7"]
    direction: neutral
    when: "`Status` or `/version` in the first seconds of a new cluster"
    etcd: May report no storage version, or 3.5.0
    simulator: Reports the final storage version
    evidence: measured
  storage-schema:
    direction: safer
    releases: ["3.6", "3.7"]
    when: Start on the data of another version
    etcd: Migrates the schema
    simulator: Tracks only the version of the schema
    evidence: source
  v2-keys-in-later-snapshots:
    direction: stricter
    releases: ["3.6", "3.7"]
    when: A member has started on a snapshot with v2 keys, and takes another
    etcd: Leaves the keys out
    simulator: Keeps them, so 3.6 still refuses the data without `write-only-skip-check`
    evidence: source
  password-in-mixed-cluster:
    direction: safer
    releases: ["3.4", "3.5"]
    when: A 3.5 member receives `UserAdd` or `UserChangePassword` while a 3.4 member remains
    etcd: The 3.4 member stores an empty password
    simulator: Every member stores the password
    evidence: source
  apply-duration:
    direction: safer
    when: Committed entries are applied, or the database is committed, on a healthy disk
    etcd: Takes up to a few milliseconds, and longer for a large transaction
    simulator: Takes no time. Only a `slow-disk` or the defragmentation of a large database makes a member fall behind
    evidence: source
  start-on-slow-disk:
    direction: safer
    when: A member starts on a slow disk, also with `--force-new-cluster`
    etcd: Syncs its database several times, and replays its log in the apply loop. It serves and votes later
    simulator: Opens the database and replays the log at once
    evidence: source
  directory-order:
    direction: safer
    when: The power fails soon after a file in `snap/` was created, renamed or deleted
    etcd: Does not sync that directory, so the file system may lose or reorder those operations
    simulator: They persist at once, and in order
    evidence: source
  temporary-files:
    direction: safer
    when: A member is killed while it creates its WAL, saves or downloads a snapshot, or defragments
    etcd: Leaves `wal.tmp`, a partial `.snap`, `tmp*` or `db.tmp.*`, which take up space
    simulator: A file is absent until it is complete
    evidence: source
  wal-segments:
    direction: stricter
    releases: ["3.4", "3.5", "3.6"]
    when: A member has lost its `.snap` files after about 20,000 entries
    etcd: Keeps five WAL segments of 64 MB, so it can often replay its log from index 0
    simulator: Ends a segment at the first snapshot after 10,000 entries and keeps two, so the member cannot start
    evidence: source
  purge-at-snapshot:
    direction: safer
    when: Old WAL segments and `.snap` files are purged
    etcd: At the start and every 30 s, down to `--max-wals` and `--max-snapshots`. That can delete a `.snap` file that is still needed
    simulator: At each snapshot. It ignores both flags, and keeps five `.snap` files
    evidence: source
  consistent-index-of-3-4:
    direction: safer
    releases: ["3.4"]
    when: A member is killed after its database has committed only leases, alarms or a compaction
    etcd: Has not stored the consistent index with them, and applies those entries again
    simulator: Has stored it, and skips them
    evidence: source
  versions-stored-at-once:
    direction: safer
    when: A member is killed just after it has applied a cluster version or a downgrade
    etcd: Its database lacks that until the next commit
    simulator: The database has it at once. The target of a downgrade is also in the v2 store, and so in a snapshot
    evidence: source
  version-monitor-phase:
    direction: safer
    when: A new leader decides the cluster version, or ends a downgrade
    etcd: Counts its intervals from the election, and checks for the end of a downgrade in a separate loop
    simulator: The seed shortens the first interval, and one loop does both, so either can happen seconds earlier
    evidence: source
  moved-data-dir:
    direction: stricter
    when: "`move-dir` moves the directory of a running member"
    etcd: Goes on writing to its open files in the new place
    simulator: The new directory lacks those writes
    evidence: source
  overlapping-own-snapshots:
    direction: safer
    releases: ["3.4", "3.5"]
    when: A snapshot is due while the previous one is still being saved in the background
    etcd: Saves both at the same time
    simulator: Postpones the second
    evidence: source
  slow-write:
    direction: safer
    when: A member is killed while its disk is slow
    etcd: A write can be delayed too, and is then lost
    simulator: Delays only the fsync, so a kill keeps the write. Use `crash` with the disk `unsynced-lost`
    evidence: measured
  received-snapshot-record:
    direction: safer
    when: A member with a slow WAL receives a snapshot
    etcd: Waits for one fsync of the snapshot record, and one of the HardState
    simulator: The record is durable at once, and only the HardState waits
    evidence: source
  backup-of-deleted-database:
    direction: safer
    when: "`snapshot save` from a running member whose `db` has been deleted"
    etcd: Times out on 3.4.23. We did not measure later releases
    simulator: Succeeds
    evidence: measured
  term-after-snapshot:
    direction: neutral
    when: "`raftTerm` in `Status` or a response header, after a snapshot from the leader and before the next entry"
    etcd: The term of the last entry that the member has applied
    simulator: The term of the snapshot
    evidence: source
  compaction-after-sent-snapshot:
    direction: stricter
    when: A leader has sent a snapshot in the last 30 s
    etcd: Does not compact its log, so the follower needs no second snapshot
    simulator: Compacts it
    evidence: source
  background-work-of-store:
    direction: safer
    when: Keys are compacted or hashed, or a watcher catches up, while the database is slow
    etcd: Takes the database's locks for each part, which delays requests and can cancel a slow watcher
    simulator: A compaction has one commit. The leader's own corruption check and a watcher that catches up do not wait
    evidence: source
  slow-request-traces:
    direction: neutral
    when: A request has taken over 100 ms
    etcd: Also logs a `trace[...]` line with its steps. From 3.5 on, it logs `request stats` after 300 ms
    simulator: Logs neither line
    evidence: measured
  responses-of-stall:
    direction: neutral
    when: A follower's Raft loop has been stalled for over 100 heartbeats
    etcd: Then sends a response to each of them
    simulator: Sends the first 100
    evidence: source
  peer-drain:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: A member with a connected peer has stopped serving after SIGTERM
    etcd: Exits after a second, or sometimes after half of that
    simulator: Always exits after a second
    evidence: measured
  large-wal-entry:
    direction: safer
    releases: ["3.4"]
    when: A member restarts with an entry of 10 MiB or more in its WAL
    etcd: "Fails with `wal: max entry size limit exceeded`"
    simulator: Starts
    evidence: source
  no-cluster-version-codes:
    direction: safer
    when: A v3 call arrives before the cluster version is decided
    etcd: "May fail with `not capable` or `cluster version not found during downgrade`: code 14, or 9 from 3.6 on"
    simulator: Returns neither error
    evidence: source
  go-version:
    direction: neutral
    releases: ["3.5", "3.6", "3.7"]
    when: "`--version` and the log"
    etcd: Upstream's builds report Go 1.25.9, 1.25.12 and 1.26.5
    simulator: Go 1.26.3
    evidence: source

Peer transport:
  snapshot-on-dead-connection:
    direction: safer
    releases: ["0.4"]
    when: A member that has received a snapshot loses power, and then needs another one from the same leader
    etcd: Sends it over the old connection, which is reset, and the member accepts no further offer. This can depend on the release of Go
    simulator: Delivers the snapshot
    evidence: measured
  stream-to-paused-peer:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: A member is paused for several minutes
    etcd: Its receive buffer fills up. The leader's write then times out after 5 s, and the peer becomes inactive
    simulator: The peer becomes inactive as soon as 4,096 packets and timers are waiting, whatever their size
    evidence: source
  close-of-stalled-connection:
    direction: safer
    when: A program closes a connection whose data a partition is holding back
    etcd: Linux still delivers the data if the partition heals within about 100 s. A write through a member that was stopped during a short partition committed afterwards. An HTTP request can likewise arrive after its client has given up
    simulator: Discards the data. Use `hold` for a request that arrives late
    evidence: measured
  version-request-to-deaf-peer:
    direction: stricter
    releases: ["3.4", "3.5"]
    when: A leader stops while a one-way cut keeps its packets from a peer
    etcd: Its request for that peer's version failed, and it exited after 5 s, in three of three runs on 3.5.30
    simulator: The request waits until the cut ends, and so does the exit, as in `shutdown-waits-for-frozen-peer`
    evidence: measured
  reset-of-paused-server:
    direction: safer
    when: A fault resets a connection to a paused member
    etcd: Notices it when it resumes, and may carry out the request first
    simulator: Gives up the request at once
    evidence: source
  send-buffer:
    direction: safer
    when: The stream to a peer stalls after heavy traffic
    etcd: Linux has enlarged the send buffer, so the write times out later, and messages are held up for longer
    simulator: The buffer always has 40 kB
    evidence: source
  streams-after-snapshot:
    direction: safer
    when: A member applies a snapshot from the leader
    etcd: Closes and reopens the connections to all peers, which loses the messages in flight
    simulator: Keeps the connections
    evidence: source
  overtaken-post:
    direction: stricter
    when: A Raft message waits for a dial while another post to that peer completes
    etcd: Sends it at once on the connection that became idle
    simulator: Sends it when the dial times out
    evidence: source
  keep-alive-probes:
    direction: safer
    when: A silent connection is probed over a lossy link
    etcd: Probes can be lost, and the connection can fail
    simulator: Random loss does not affect a probe
    evidence: source
  stale-idle-connection:
    direction: stricter
    when: A server loses power and boots while a client has an idle connection to it
    etcd: A keep-alive probe closes the connection, or Go repeats a GET on a new one
    simulator: The next request fails
    evidence: source
  shared-address:
    direction: stricter
    when: Two hosts have the same address
    etcd: Each of them reaches itself at that address
    simulator: Every host reaches the one that got the address last
    evidence: source
  tls-dial-to-paused-member:
    direction: safer
    when: A member opens a TLS connection to a paused peer, as when it joins
    etcd: Waits up to 10 s for the handshake
    simulator: The handshake is part of the dial, which times out after 2 s
    evidence: source
  tls-certificates:
    direction: safer
    when: TLS
    etcd: Reads and verifies certificates
    simulator: "[Assumes that they are valid](reference/clusters.md#tls)"
    evidence: source

Keys, watches and leases:
  unknown-sort-target:
    direction: safer
    releases: ["3.4", "3.5"]
    when: A range of two or more keys is sorted by an unknown target
    etcd: The member panics with a nil pointer
    simulator: Returns the keys
    evidence: measured
  read-at-leader-change:
    direction: stricter
    releases: ["3.4"]
    when: A read index arrives together with a leader change
    etcd: May serve the read
    simulator: Fails it with `leader changed`, as 3.5 does
    evidence: source
  read-resent-in-new-term:
    direction: stricter
    when: A read index is pending at the first commit of a term
    etcd: Sends it again at once
    simulator: Sends it again after 500 ms
    evidence: source
  abandoned-range:
    direction: neutral
    releases: ["3.5", "3.6", "3.7"]
    when: The caller of a long range disconnects
    etcd: Stops reading
    simulator: Reads take no time
    evidence: source
  range-stream:
    direction: stricter
    releases: ["3.7"]
    when: "`KV/RangeStream`"
    etcd: Sends the range in chunks
    simulator: Code 12, `unknown method`
    evidence: source
  priority-request:
    direction: stricter
    releases: ["3.7"]
    when: With the gate `PriorityRequest`, over 5,000 entries wait to be applied
    etcd: Still admits LeaseRevoke, up to 10,000
    simulator: Answers `too many requests`
    evidence: source
  revision-after-interrupted-compaction:
    direction: safer
    releases: ["3.4"]
    when: A crash during a compaction that removes the newest deletions
    etcd: The revision can go down
    simulator: Compaction is atomic
    evidence: source
  slow-watcher-at-compaction:
    direction: safer
    releases: ["3.4"]
    when: A watcher's buffer is full when its next revision is compacted
    etcd: Skips the lost events without cancelling it
    simulator: Cancels it, as 3.5 does
    evidence: source
  negative-watch-revision:
    direction: safer
    releases: ["3.4"]
    when: A watch starts at revision -1
    etcd: It misses the events of up to 100 ms, and watchers that catch up with it lose their past events
    simulator: It gets all later events, and other watchers are not affected
    evidence: source
  fast-lease-keep-alive:
    direction: safer
    releases: ["3.7"]
    when: A leader that lags in applying gets a renewal from its own client
    etcd: With the gate `FastLeaseKeepAlive`, renews a lease that it has without waiting for its apply queue. That can acknowledge a lease whose revocation is committed (PR 20589)
    simulator: Waits for up to a second, as 3.6 does
    evidence: measured
  renewal-at-revocation:
    direction: safer
    releases: ["3.4"]
    when: A renewal races with the revocation
    etcd: Can report success for a revoked lease
    simulator: TTL 0, as on 3.5
    evidence: source
  ttl-at-step-down:
    direction: safer
    releases: ["3.4"]
    when: LeaseTimeToLive races with the loss of leadership
    etcd: Can report a TTL of centuries. With a client polling each member during 50 transfers, 3 of 225 answers exceeded the granted TTL
    simulator: Asks the new leader
    evidence: measured
  lease-expiry-wall-clock:
    direction: safer
    releases: ["3.4"]
    when: The wall clock of the leader steps back
    etcd: Leases expire late
    simulator: Uses the monotonic clock, as 3.5 does
    evidence: source
  cancelled-call-codes:
    direction: neutral
    when: A client cancels a call or a keep-alive stream
    etcd: Ends it with code 2 or `no leader`, and on 3.7 with code 1
    simulator: Sends nothing
    evidence: source

Authentication:
  jwt:
    direction: stricter
    when: "`--auth-token=jwt`"
    etcd: Issues signed tokens
    simulator: Issues simple tokens
    evidence: source
  token-ahead:
    direction: stricter
    when: A call other than KV, Watch, LeaseGrant or LeaseRevoke has a token whose login the member has not applied yet
    etcd: Waits for the member to catch up
    simulator: Rejects the token
    evidence: source
  v2-auth:
    direction: stricter
    releases: ["3.4", "3.5"]
    when: A valid request creates a v2 user or role
    etcd: Creates it
    simulator: Answers 500, so v2 authentication cannot be enabled
    evidence: source
  hashed-password:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: "`hashedPassword` in UserAdd or UserChangePassword"
    etcd: Stores the hash if the password is empty
    simulator: Ignores the field
    evidence: source
  empty-range-permission:
    direction: safer
    when: A user accesses a range whose end is not after its key
    etcd: Permits or denies it, depending on the shape of a tree of the user's permissions
    simulator: Permits it if the permissions cover its key
    evidence: measured

Maintenance and HTTP endpoints:
  metrics:
    direction: neutral
    when: "`/metrics`"
    etcd: Each release has its own metrics
    simulator: A subset of those of 3.4
    evidence: source
  debug-endpoints:
    direction: stricter
    when: "`/debug`"
    etcd: Answers
    simulator: "404"
    evidence: source
  v1-and-tls-of-0-4:
    direction: stricter
    releases: ["0.4"]
    when: The v1 API, or TLS
    etcd: Supports both
    simulator: Answers 404 on the paths of v1, and has no TLS
    evidence: source
  gateway-proto-errors:
    direction: neutral
    releases: ["3.6", "3.7"]
    when: The JSON gateway cannot decode a request
    etcd: The error of Go's protobuf library
    simulator: Other wording after `proto:`
    evidence: source
  unknown-alarm-type:
    direction: safer
    releases: ["3.5"]
    when: An alarm of an unknown type is activated
    etcd: Every member panics, `unimplemented alarm activation`
    simulator: Stores the alarm
    evidence: measured
  alarm-order:
    direction: neutral
    releases: ["3.5", "3.6", "3.7"]
    when: "`/health` with alarms of two types"
    etcd: Names either one as the reason, because it iterates over a Go map
    simulator: Names the one that was raised first
    evidence: measured
  v2-read-statistics:
    direction: neutral
    releases: ["3.4", "3.5"]
    when: "`getsSuccess` and `getsFail` in `/v2/stats/store`"
    etcd: Also counts the member's own reads of the membership, at each change and on 3.5 at the start
    simulator: Counts only the reads of requests
    evidence: measured
  defragment-at-snapshot:
    direction: safer
    releases: ["3.4"]
    when: Defragment races with a snapshot from the leader
    etcd: Can corrupt the database
    simulator: Both are atomic
    evidence: source
  alarm-text:
    direction: neutral
    releases: ["3.7"]
    when: Alarms in `Status.errors`
    etcd: No trailing space, and the spacing varies between builds
    simulator: The text of 3.6
    evidence: source
  client-api-version:
    direction: safer
    when: The metadata `client-api-version` is not UTF-8
    etcd: "3.4 and 3.5 panic. Later releases answer code 3"
    simulator: Ignores the metadata
    evidence: source
  request-limits:
    direction: safer
    releases: ["3.6", "3.7"]
    when: Request headers take over 5 minutes, a forwarded lease request has over 64 KiB, or the envelope of a snapshot over 64 MiB
    etcd: Refuses the request
    simulator: Has no such limits
    evidence: source
  database-size:
    direction: safer
    when: "`dbSize`, the write at which the quota is exceeded, and how many members raise the alarm"
    etcd: Allocates pages, also for the copies that each commit makes
    simulator: "Estimates it from keys and values: 1.18 times the real size for 1,500 values of 100 bytes, 0.56 for 300 of 2,100 bytes, and 0.99 for 300 of 10,000 bytes. Quotas below 1 MB fill later than in etcd: `database-full` accepts nine writes, and 3.4.23 two or three, so its `compaction 11` names a future revision there"
    evidence: measured

Flags:
  flags-without-effect:
    direction: safer
    when: A flag or feature gate that the [reference](reference/flags.md) does not list as simulated
    etcd: Validates and applies it
    simulator: Ignores it, with a warning if it could matter. May accept invalid values for tracing and log rotation
    evidence: source
  unix-socket-paths:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: "`unix:///path` URLs"
    etcd: Listens on the socket, and accepts such URLs in `--initial-cluster`, `--cors` and MemberAdd
    simulator: Accepts listen and advertise URLs as etcd does, with a warning, but opens no socket. Rejects them elsewhere, as 3.4 does
    evidence: measured

Log:
  json-log:
    direction: neutral
    releases: ["3.5", "3.6", "3.7"]
    when: The JSON log
    etcd: Every line has a `caller`, and errors have a `stacktrace`
    simulator: >-
      Has the messages about options, start-up, discovery, membership, peers, slow requests, snapshots, versions and Raft,
      without those fields. Other informational lines are left out, and other warnings keep the wording of 3.4
    evidence: measured
  canceled-discovery-watch:
    direction: neutral
    releases: ["3.6", "3.7"]
    when: The service of v3 discovery cancels a watch as compacted
    etcd: Repeats the watch for ever, and logs each attempt
    simulator: Waits for ever, without those requests and lines
    evidence: measured
  log-flags:
    direction: neutral
    when: "`--log-level`, `--log-format`, `--log-outputs`, and `--logger=zap` on 3.4"
    etcd: Changes the output
    simulator: Does not
    evidence: source

etcdctl:
  etcdctl-output:
    direction: stricter
    when: Output formats, and the commands and flags that the error for an unknown one does not list
    etcd: "Has `json`, `fields` and `table`, `make-mirror`, `check`, `migrate`, `ETCDCTL_API=2` and more"
    simulator: Only `simple`, with stdout before stderr and an abridged usage. A command or flag that is not simulated is an input error
    evidence: measured
  etcdutl-on-3-4:
    direction: safer
    releases: ["3.4"]
    when: An `etcdutl` step
    etcd: Has no such program
    simulator: Runs the same command of etcdctl, and also accepts `--bump-revision`
    evidence: measured
  snapshot-status:
    direction: neutral
    when: "`snapshot status`"
    etcd: Counts the entries of all buckets. From 3.6 on, counts the live keys and prints the version
    simulator: Counts the revisions of keys, and prints another hash and no version
    evidence: source
  txn-lease-comparison:
    direction: safer
    when: "`etcdctl txn` compares a `lease`"
    etcd: "`panic: bad value`, exit 2"
    simulator: Sends the comparison
    evidence: measured
  etcdctl-login:
    direction: safer
    when: "`--user`"
    etcd: >-
      Sends a stream to the endpoint after that of its login, where a lagging member can refuse the token: after all members had restarted, that ended a watch or a lock in 3 of 6 runs. Also logs in before
      a stream of keep-alives. 3.4 omits the credentials when it lists the members for `--cluster`, which a later server refuses
    simulator: Sends a stream to the member of its login, keeps its token for keep-alives, and always sends the credentials
    evidence: source
  connected-endpoints:
    direction: safer
    when: An endpoint of etcdctl or of v3 discovery is paused, is cut off, or returns
    etcd: Sends calls to a silent endpoint until a ping fails, and uses a returned one only after its backoff. Beside a paused member, 15 of 20 handovers of a lock took 6 s or more. A write to such an endpoint fails, and if it was the release of a lock, the key blocks the waiters until its lease expires
    simulator: Knows at once which endpoints are connected, so it avoids the first and uses the second immediately. A call that waits for a member that is not ready moves within 0.5 s once another one serves
    evidence: measured
  firewall-after-connect:
    direction: stricter
    when: A `firewall` begins to block new connections while `etcdctl lock` or `elect` runs
    etcd: Keeps using the connections that it has, so the handover is not delayed
    simulator: Dials a new connection for each call, so the handover waits for the end of the fault
    evidence: measured
  unacknowledged-call:
    direction: safer
    when: A call of etcdctl or of v3 discovery, other than the renewal of a lease, is not acknowledged
    etcd: The kernel closes the connection after 6 s
    simulator: The call waits for its own timeout, or for a ping to fail after 16 s
    evidence: source
  watch-on-learner:
    direction: stricter
    releases: ["3.4"]
    when: A watch of etcdctl reaches a learner, and no other endpoint serves
    etcd: Keeps asking, so the watch opens once the learner is promoted
    simulator: Waits for another endpoint to serve. If the learner is the only endpoint, the watch ends with its error. If two endpoints lead to it, the watch alternates between them and is not fast-forwarded
    evidence: source
  idle-connection-of-lock:
    direction: safer
    when: "`etcdctl lock` or `elect` releases its key after a member has lost power, whether or not it has booted again"
    etcd: Can send the release on an idle connection that has died. The command then fails, and its key stays until the lease expires. That happened to 7 of 18 resignations
    simulator: Dials a new connection for each of these calls
    evidence: measured
  order-of-endpoints:
    direction: safer
    when: etcdctl has several connected endpoints
    etcd: Uses them in turn, from a position that is drawn again whenever a connection becomes ready
    simulator: The seed draws the endpoint of each call, so a series of calls can miss a faulty member, or meet it repeatedly
    evidence: source
  shared-backoff:
    direction: safer
    when: Several endpoints of etcdctl or of v3 discovery are down
    etcd: Each endpoint has its own backoff, and the kernel repeats an unanswered handshake at growing intervals. A watch that began during a power cut opened 6.5 s later than simulated
    simulator: One backoff covers all endpoints, so a reconnection can come seconds earlier or later. The longest pause, 120 s, has no jitter
    evidence: source
  signal-under-lock:
    direction: stricter
    when: "`etcdctl lock NAME COMMAND` gets a signal, and its command does not"
    etcd: Holds the lock until the command has ended
    simulator: Ends the command, releases the lock and exits with 0
    evidence: source
  keep-alive-poll:
    direction: safer
    when: A lease is renewed, or given up, close to its deadline
    etcd: The client polls at intervals that drift
    simulator: Rounds the time of a poll to 500 ms
    evidence: source
  endpoint-health-in-turn:
    direction: stricter
    when: "`endpoint health` with several silent endpoints"
    etcd: Asks all at once, and ends after one timeout
    simulator: Asks one after the other, and waits for each
    evidence: source
  snapshot-save-timeout:
    direction: stricter
    when: "`snapshot save` takes longer than the default command timeout"
    etcd: Waits without a limit
    simulator: Fails
    evidence: source
  derived-lease-id:
    direction: stricter
    when: A named `lease grant` is sent twice
    etcd: The server chooses the IDs, and grants two leases
    simulator: The ID comes from the name of the step, so the second grant fails
    evidence: source
  pause-after-login:
    direction: stricter
    releases: ["3.5", "3.6", "3.7"]
    when: etcdctl logs in at one endpoint, and the next rejects the token because it has not applied that login yet
    etcd: Logs in again at once, and before some attempts waits 25 ms after the login, so a member that lags by less catches up. With four members and 10 ms between two regions, all of 50 puts succeeded
    simulator: Waits before each login instead. With an even number of endpoints, the command can therefore time out, as the real one does only behind a longer lag
    evidence: measured
  etcdctl-retries:
    direction: stricter
    when: LeaseGrant, LeaseRevoke, Alarm or MoveLeader fails with code 14
    etcd: The client retries
    simulator: The command fails
    evidence: source
  watch-after-progress:
    direction: safer
    releases: ["3.4"]
    when: The Go client resumes a watch after a progress notification
    etcd: Can repeat the events of that revision
    simulator: etcdctl requests no notifications
    evidence: source

Machines and user-data:
  other-unit-types:
    direction: safer
    when: A service depends on a mount, a timer or another unit that is not a service
    etcd: That unit can be missing, fail or take time, and a timer starts its service
    simulator: It always exists, and does nothing
    evidence: source
  required-ordering-cycle:
    direction: safer
    when: Every job of an ordering cycle is required
    etcd: systemd rejects the request
    simulator: Deletes one job, and runs the others
    evidence: source
  restart-without-delay:
    direction: neutral
    when: A unit has a `RestartSec` below 1 ms, and no start limit or one with a burst above 100
    etcd: systemd restarts it at once
    simulator: Waits 100 ms after two starts at the first instant of an interval, or more than 100 in it
    evidence: source
  exit-before-notification:
    direction: stricter
    when: A `Type=notify` service ends cleanly before it is ready, as on SIGTERM
    etcd: The result is `protocol`, so `Restart=on-failure` and `on-abnormal` restart it
    simulator: Counts it as a success, which only `always` and `on-success` restart
    evidence: source
  containers:
    direction: safer
    when: etcd runs in a container, or through `etcd-wrapper`
    etcd: The image has to be pulled, and the container can have its own network. Podman can keep a container with `--rm` through a power loss, and Docker before 20.10 fails `rm -f` of a missing one. The wrapper's default tag depends on the release of Flatcar
    simulator: The image is always there. etcd runs in the foreground with the host's network, by default in the machine's version. Such a container is gone, and `rm -f` succeeds. Under `rkt run`, etcd sees all files of the host
    evidence: source
  image-contents:
    direction: safer
    when: User-data writes a file of the image that etcdsim does not list, or runs `chown` or `chmod` on a missing path
    etcd: Ignition stops the boot without `overwrite`, and the command fails
    simulator: Both succeed
    evidence: source
  stock-units:
    direction: stricter
    when: A unit requires a service of the image that etcdsim does not list
    etcd: Starts both
    simulator: The service is not found until the scenario accepts it in `allow-skipped`
    evidence: source
  datasource-check:
    direction: safer
    when: A datasource of coreos-cloudinit does not respond
    etcd: Each check of its availability waits for a timeout
    simulator: A check takes no time
    evidence: source
  ignition-resources:
    direction: safer
    when: An Ignition config refers to remote files or other configs
    etcd: Fetches them, and waits or stops the boot if that fails
    simulator: Boots with empty files in their place, and without the configs
    evidence: source
  ignition-validation:
    direction: safer
    when: Invalid disks, partitions, RAID arrays, LUKS volumes, S3 URLs, or in spec 2 proxies, headers and `create`; `http_headers` in Butane's first spec
    etcd: Rejects the config
    simulator: May accept it
    evidence: source
  ignition-spec-2:
    direction: safer
    when: Current Flatcar gets a config of Ignition spec 2
    etcd: Converts it to spec 3.1, and [refuses some valid ones](reference/clusters.md#user-data)
    simulator: Applies it as Ignition 0.36 did
    evidence: source
  unsupported-configs:
    direction: stricter
    when: A Butane variant other than `flatcar` and `fcos`, a local unit, tree or config, or a quoted comma or semicolon in a parameter of a `data:` URL
    etcd: Accepts the config
    simulator: Can reject it
    evidence: source

Applications under test:
  application-sockets:
    direction: safer
    when: An application's peer stops reading, or the link loses packets
    etcd: Writes block once the buffers are full, and acknowledgements can be lost
    simulator: Buffers are unbounded, and acknowledgements always arrive
    evidence: source
  drift-of-set-timers:
    direction: safer
    when: The drift of a host's clock changes while an application's timer is set
    etcd: The timer follows the new rate
    simulator: The timer keeps its time
    evidence: source

# coreos-cloudinit, Butane and etcd read YAML with go-yaml. etcdsim converts the errors of js-yaml.
YAML errors of etcd, coreos-cloudinit and Butane:
  yaml-second-error:
    direction: neutral
    when: A second error in the next two tokens, or right after `---` (Butane, etcd)
    etcd: The later error, often `mapping values are not allowed in this context`
    simulator: The first error; none after `---`
    evidence: source
  yaml-stray-indicator:
    direction: neutral
    when: A stray quote, bracket, `|`, `>`, `*`, `&` or `:` where a key or value should start; a bare word in the column of a list's dashes
    etcd: The error of that token, such as `found unexpected end of stream`, `did not find expected comment or line break` or `could not find expected ':'`
    simulator: May be another syntax error, usually `did not find expected key`, `'-' indicator` or `<document start>`, and another line
    evidence: source
  yaml-error-order:
    direction: neutral
    when: A syntax error after an unknown alias, an indenting tab, or `:` or `?` in an unquoted value in brackets
    etcd: The first error
    simulator: May be the later error
    evidence: source
  yaml-unclosed-brace:
    direction: neutral
    when: An unclosed `{` above further keys
    etcd: "`did not find expected ',' or '}'`"
    simulator: The same, possibly a line later
    evidence: source
  yaml-quoted-document-marker:
    direction: neutral
    when: "`---` or `...` inside quotes"
    etcd: "`found unexpected document indicator`"
    simulator: "`found unexpected end of stream`"
    evidence: source
  yaml-tab-in-block-scalar:
    direction: neutral
    when: A line of only whitespace with a tab, in a block scalar
    etcd: "`found a tab character where an indentation space is expected`"
    simulator: "`found character that cannot start any token`"
    evidence: source
  yaml-directive:
    direction: neutral
    when: A malformed directive
    etcd: "`could not find expected directive name`, `found unexpected non-alphabetical character`, `did not find expected version number`, `did not find expected digit or '.' character`, `did not find expected '!'`, `did not find expected whitespace`, `found duplicate %YAML directive`, `found incompatible YAML document`"
    simulator: "`found unknown directive name` or `found character that cannot start any token`"
    evidence: source
  yaml-tag:
    direction: neutral
    when: A malformed tag
    etcd: "`did not find expected tag URI`, `did not find the expected '>'`"
    simulator: "`did not find expected whitespace or line break`"
    evidence: source
  yaml-utf-8:
    direction: neutral
    when: An overlong or surrogate UTF-8 sequence
    etcd: "`invalid length of a UTF-8 sequence`, `invalid Unicode character`"
    simulator: "`invalid trailing UTF-8 octet`"
    evidence: source
  yaml-lenient:
    direction: safer
    when: A tab after `-` or on the line after `]` or `}`; `%YAML 1.2`; an unknown directive; `#` in a tag; a quoted key over two lines in brackets; a key over 1024 characters; an escaped surrogate
    etcd: Rejected
    simulator: May be accepted
    evidence: source
  yaml-strict:
    direction: stricter
    when: "`#` directly after a quote, a bracket or a block scalar header; `:` directly after an alias; text after a quoted root value (Butane, etcd)"
    etcd: Accepted
    simulator: Rejected
    evidence: source
  yaml-empty-flow-value:
    direction: safer
    when: "`{name:, ...}`"
    etcd: Rejected by coreos-cloudinit; otherwise the key `name:`
    simulator: The key `name`
    evidence: source
  yaml-line-breaks:
    direction: neutral
    when: U+0085, U+2028, U+2029
    etcd: Line breaks
    simulator: Ordinary characters
    evidence: source
  yaml-depth:
    direction: stricter
    when: Nesting or a chain of aliases over 1000 levels deep
    etcd: Depends on the release
    simulator: "`exceeded max depth of 1000`, `document contains excessive aliasing`"
    evidence: source
  yaml-unindented-lines:
    direction: stricter
    when: Hundreds of unindented lines inside quotes or brackets in a large file
    etcd: Accepted
    simulator: Rejected, to bound the parsing time
    evidence: source

# The reference's text for the names that have no description in the source. Generating the
# reference fails if an entry is missing, or if its name no longer exists.

events:
  machine.powered-on: A machine was powered on.
  machine.powered-off: A machine finished a clean shutdown.
  machine.crashed: A machine lost power. `disk` says which data survived.
  machine.paused: All processes of a machine were frozen.
  machine.resumed: A paused machine runs again.
  machine.wiped: The disk of a machine was erased.
  disk.wiped: One kind of file was deleted from a data directory.
  disk.step: A program has finished one of the [disk steps](#disk-steps).
  clock.skewed: The clock of a machine was shifted, or its drift changed.
  config.applied: A machine applied its user-data.
  config.rejected: A machine could not parse its user-data.
  datasource.awaited: coreos-cloudinit is waiting for a datasource to become available.
  datasource.failed: A datasource did not supply the user-data or the metadata.
  unit.started: systemd started the process of a unit.
  unit.exited: The process of a unit ended. `restartInUs` is the time until systemd restarts it, if it will.
  process.started: A process was started, by a unit or by a step.
  process.exited: A process ended with an exit code or by a signal.
  journal.line: A program logged a line.
  http.requested: A program sent an HTTP or gRPC request. `exchange` identifies it in the next two events.
  http.responded: A program received a response.
  http.failed: A request got no response.
  link.dropping: A link started to drop packets, or now drops them for another reason.
  link.delivering: A link delivered a packet again, after it had dropped `dropped` of them.
  dial.blocked: A connection attempt was blocked, for a reason that the program cannot see.
  dial.tls-failed: A connection failed because its two ends disagree about TLS.
  discovery.registered: A member registered its peer URL under a token.
  discovery.state-created: A member created the `_state` key, and so will bootstrap the cluster.
  discovery.state-found: A member found that the `_state` key exists, and so will try to join.
  discovery.peers-listed: A member read the registered peers.
  discovery.waiting: A member waits for more machines to register under its token.
  discovery.watch-canceled: The service of v3 discovery canceled the watch with which a member waits.
  discovery.failed: A member gave up discovery.
  discovery.srv-resolved: A member looked up the SRV records of its domain.
  discovery.heartbeat-sent: A member refreshed the TTL of its registration.
  etcd.configured: etcd parsed its configuration and inspected its data directory.
  server.listening: etcd opened its ports.
  etcd.started: An etcd process started, with this version, command line and environment.
  etcd.failed: etcd reported the error with which it exits.
  etcd.setting-ignored: etcd ignored a setting. Either a variable sets a flag that only other etcd versions have, or a key in the configuration file has the name of a flag, but this version does not read it.
  etcd.version-refused: etcd refused data or a cluster of another version.
  cluster.version-changed: A member applied a new cluster version.
  cluster.created: A member bootstrapped a cluster with a new ID.
  cluster.bootstrapped: A member of etcd 3.x bootstrapped a cluster together with the other initial members.
  membership.applied: A member applied a membership change.
  membership.queued: A committed membership change waits in a member's apply queue, because its backend is busy.
  wal.blocked: An fsync of a member's WAL has lasted for an election timeout.
  wal.unblocked: The fsync that a `wal.blocked` reported has ended, after `lengthUs` in all.
  backend.blocked: A `commit` of the database, a `defrag` or saving a `snapshot` has kept a member from applying entries for an election timeout.
  backend.unblocked: A blocked member applies entries again. `lengthUs` includes the first election timeout.
  cluster.join-accepted: The cluster accepted a member's request to join.
  cluster.join-failed: A request to join through the peer `via` failed.
  cluster.id-learned: A member learned its cluster ID from the Raft log.
  member.added: A member applied the addition of the peer.
  member.learner-added: Follows `member.added` if the peer was added as a learner.
  member.promoted: A member applied the promotion of the peer from learner to voter.
  member.updated: A member applied a new URL of the peer.
  member.removed: A member applied the removal of the peer.
  standby.started: etcd 0.4 entered standby mode.
  standby.promoted: A standby became a member.
  proxy.started: etcd started as a v2 proxy instead of a member.
  raft.became-follower: A member became a follower.
  raft.became-pre-candidate: A member started a pre-vote, which tests whether it could win an election without raising its term.
  raft.became-candidate: A member started an election.
  raft.became-leader: A member became the leader of a term.
  raft.leader-changed: A member learned that the peer is the leader. If it lost track of the leader, the peer's fields are empty.
  raft.term-started: A member entered a new term.
  raft.voted: A member granted its vote to the peer.
  raft.heartbeat-late: A leader sent the peer a heartbeat more than two intervals after the previous one.
  raft.peer-unreachable: A leader's heartbeats to the peer are failing.
  raft.appended: A member appended an entry to its log. It may not be committed yet.
  raft.truncated: A member discarded its log from `index` on, because it conflicts with the leader's.
  raft.applied: A member applied a committed entry to its state machine.
  raft.snapshot-taken: A member took a snapshot of its state machine.
  raft.snapshot-awaited: An etcd 0.4 member accepted the offer of a snapshot, and waits for it.
  raft.snapshot-sent: A leader sent a snapshot to the peer, which is too far behind.
  raft.snapshot-restored: A member replaced its state with a snapshot.
  store.expired: A member deleted a v2 key whose TTL had elapsed.
  store.changed: A member changed a v2 key.
  kv.changed: A member applied a put or a deletion of a v3 key, also one caused by the end of a lease. Not reported for changes that it receives in a snapshot. After a power loss, the last changes may be applied again, which the trace shows and assertions ignore.
  kv.reads-skipped: Before etcd 3.7, a member applied the writes of a transaction and skipped its invalid reads, although the member that answers the client rejects the transaction because of those reads.
  data-dir.read: A starting member has read its data directory. Its log runs from the snapshot at `snapshotIndex` to `lastIndex`, and it skips the entries up to `databaseIndex`.
  lease.extended: A new leader restarted the countdown of a lease.
  lease.granted: A member applied the grant of a lease.
  lease.expired: The leader found that a lease has expired, and proposed to revoke it.
  lease.revoked: A member applied the revocation of a lease, after its expiry or at a client's request, and deleted its keys.
  client.requested: The step `id` sent a request. A v3 `put`, `get`, `delete` or `watch` has `etcdctl.started` instead.
  client.head: The step `id` received the status and headers of a streamed response.
  client.chunk: The step `id` received a part of a streamed response.
  client.responded: The step `id` received its whole response.
  client.failed: The request of the step `id` got no response.
  etcdctl.started: The etcdctl command of the step `id` started.
  etcdctl.output: An etcdctl command printed something.
  etcdctl.exited: An etcdctl command ended.
  snapshot.saved: "`etcdctl snapshot save` wrote a file."
  snapshot.restored: A data directory was created from a snapshot file.
  app.requested: The request of a test's application reached its server. It is emitted only if a step, an assertion or a listener names its kind.
  app.responded: The response to a test's application left the server. It is emitted only if a step, an assertion or a listener names its kind.
  member-change.finished: A `join`, `promote`, `remove-member` or `replace-member` step has taken effect. A new member then serves clients.
  member-change.failed: A `join`, `promote`, `remove-member` or `replace-member` step gave up.
  workload.finished: An `audit` step, or the final audit of a workload, succeeded.
  action.applied: A step was carried out.
  fault.healed: A fault ended because its duration had elapsed.
  fault.ended: A fault was ended in another way, as by a `heal` or a `boot`.

event-fields:
  endedBy: The `seq` of the `action.applied` that has ended the fault, or null if none has done so directly.
  action: The step in its internal form, which may change between releases.
  address: The `host:port` that was dialled.
  args: The arguments of the command.
  assertion: The assertion that has failed inside the simulated etcd, if that is the cause.
  attachedTo: The ID of the lease that a put has attached the key to. Absent if there is none.
  value: The new value of the key. Absent for a deletion or a directory, and if it is longer than 4,096 bytes.
  attempts: If the last call of the command has failed, a list of its latest attempt at each endpoint, oldest first. Each has an `address`, and a `failure` if the connection failed.
  body: The body of the request or response, or a part of it. A long one is truncated.
  boot: How often the machine has booted, including this time.
  bootstrapMode: "How etcd starts: `new`, `existing`, `restart` or `proxy`."
  by: "What the backend waits for: `commit`, `defrag` or `snapshot`."
  byUs: How far the wall clock was shifted.
  clientListen: The addresses on which etcd listens for clients, as `host:port`.
  clientUrl: The first client URL that the member advertises.
  clientUrls: The client URLs that the member advertises.
  cluster: "`--initial-cluster`, or `-peers` on etcd 0.4."
  clusterId: The ID of the cluster. etcd 0.4 has none, so the simulator makes one up. Empty until the member knows it.
  clusterVersion: The version of the cluster. Empty if it is not known.
  change: The first event of a watch in this output, with its `key` and its `value`, which is null after a deletion.
  conclusion: How the command ended for its client. Its `kind` is `succeeded`, `refused` or `unknown`. Absent if the command was killed.
  code: The exit code. Null if a signal ended the process.
  command: The kind of the log entry. Empty for the entry with which a leader begins its term.
  commitIndex: The commit index that the WAL has.
  databaseIndex: The consistent index of the database.
  dataDir: The path of the data directory.
  digest: A hash of the term and the contents of the log entry.
  discovery: The discovery URL, or `ENDPOINT/TOKEN` with v3 discovery. Empty without discovery.
  disk: Which data on the disk survived.
  domain: The domain of the SRV records.
  driftPpm: The drift of the clock, in parts per million.
  dropped: The number of packets that were dropped.
  electionUs: The election timeout.
  error: The error message.
  etcdVersion: The minor version of the etcd process, such as `3.5`.
  exchange: A number that a request shares with its response or failure.
  failure: Why the connection failed, such as `refused`.
  file: The path of the snapshot file, or the kind of file that was wiped.
  flag: The name of the flag.
  format: The format of the user-data.
  from: The host that sent the response or the packets.
  grpc: The gRPC messages.
  purpose: The step of discovery for which a member sent the request.
  grpcPreview: The beginning of the gRPC messages.
  headers: The HTTP headers.
  heartbeatUs: The heartbeat interval.
  id: The name of the step.
  index: An index of the Raft log. For a snapshot, that of the last entry that it covers.
  indexAfterGap: The first entry after a gap in the WAL, or null.
  input: The standard input of the command.
  key: The key.
  env: The environment variables, as `NAME=value`.
  ttlUs: The time until the lease expires, unless it is renewed.
  keys: The keys that are attached to the lease.
  lastIndex: The end of the log, or the last entry before a gap.
  lastTerm: The term at `lastIndex`.
  leaderUrl: The client URL of the leader. Empty if it is not known.
  lease: The ID of the lease, as etcdctl prints it.
  lengthUs: How long the backend was busy, in microseconds.
  line: The line of the user-data, from 1. 0 if it is not known.
  machineId: The contents of /etc/machine-id.
  memberId: The ID of the member that reports the event. It is hexadecimal on etcd 3.x, and equals `name` on etcd 0.4, which has no other ID. Empty for a proxy and in `discovery.srv-resolved`, which precedes the ID.
  memberIds: The IDs of the initial members, in ascending order.
  membersDigest: A hash of the IDs of all members.
  message: The parser's error message.
  method: The HTTP method.
  missed: The number of heartbeats without a response.
  missing: The number of registrations that are still needed.
  name: The name (`--name`) of the member that reports the event. It may differ from `machine`.
  operation: The action of the v2 store, such as `set` or `compareAndSwap`. For a v3 key, `put` or `delete`.
  output: Everything that the command printed, including errors.
  own: The URL among `peers` that the member advertises. Null if there is none.
  path: The path of the request, with its query.
  peerId: The `memberId` of the peer.
  peerListen: The addresses on which etcd listens for peers, as `host:port`.
  peerMachine: The machine that has the address in the peer's URL. Empty if none has it, or if the reporting member does not know the URL, as when a member that joins etcd 0.4 first hears from the leader.
  peerName: The `name` of the peer. On etcd 3.x it is empty for a member that was added at run time, until that member has started and published its name.
  peerUrl: The first peer URL of the peer or, in an event without a peer, of the reporting member.
  peerUrls: The peer URLs that the member advertises.
  peers: The peer URLs that discovery found.
  pid: The process ID in the journal.
  port: The port that was dialled.
  previousLeaderId: The `memberId` of the previous leader. Empty if there was none.
  previousRole: The member's previous role on etcd 0.4. Empty on etcd 3.x.
  previousVersion: The previous version of the cluster.
  process: A number that identifies the process within the run.
  program: The name of the program, such as `etcd`.
  reason: Why it happened.
  requests: The number of requests that the workload sent.
  restartInUs: The time until systemd restarts the unit. Null if it will not.
  result: "The result of a `put`, `get`, `delete` or `watch` step: `key`, `value` and `index`."
  revision: A revision of the v3 store. For a watch, the first revision that it asks for.
  compactRevision: The revision at which the history is compacted, or 0 if a watch was canceled for another reason.
  scheme: "`http` or `https`."
  signal: The signal that ended the process, or null.
  since: The time at which the step began, in microseconds.
  snapshotFiles: The indexes of the `.snap` files.
  snapshotIndex: The index of the snapshot from which the member starts, or 0.
  snapshotTerm: The term at `snapshotIndex`.
  source: The unit or syslog identifier that logged the line.
  sources: The datasources that are polled.
  status: The HTTP status code.
  step: One of the [disk steps](#disk-steps).
  store: A hash of the member's store after the entry.
  storedMemberId: The `memberId` of the member whose log is in the data directory. Empty if there is no log.
  storeIndex: An index of the v2 store.
  term: The Raft term.
  text: The text that was logged or printed.
  to: The host that the request, connection or packets are for, or the dialled address if no host has it.
  token: The discovery token. Null without discovery.
  tool: "`etcdutl` if the command is one of that tool. Absent for etcdctl."
  traits: "Settings that affect clients and peers: `v2-off`, `force-new-cluster`, `tls`, `http-proxy` and `v3-discovery`."
  type: "`stream` for a watch or another streaming call, and otherwise `unary`."
  unit: The name of the systemd unit.
  units: The units that the user-data starts.
  url: The URL of the request.
  via: The address of the member through which the reporting member joins.

errors:
  SCENARIO_BAD_PROCEDURE: A step cannot have its place in a procedure, such as a wait for the response of a later step.
  FORMAT_WRONG_TYPE: A value of user-data has the wrong type, such as a string in place of a list.
  CONTROL_STEP_FAILED: A step that was sent to the control API failed or had no effect, and has no `allow-failure`. The steps have been applied.
  BAD_DURATION: An argument is not a duration.
  BUG_INVALID: A custom bug is malformed, for example because it sets an unknown hook.
  CLI_BAD_MODULE: The file of `--module` cannot be loaded, or does not export properties or bugs.
  CONTROL_BAD_DURATION: A request to advance time has neither "by" nor "until", or both.
  COMMAND_UNKNOWN: The playground's shell does not have this command.
  CONTROL_UNKNOWN_KEY: The request body has a key that this endpoint does not accept.
  CONTROL_UNKNOWN_PATH: The control API has no such endpoint.
  NOT_SIMULATED: The file has a setting that could matter and is not simulated, such as a flag of etcd, /etc/hosts or etcd 2.
  FORMAT_CHARACTER: An unquoted value starts with a character that YAML reserves.
  FORMAT_ALIAS: A value starts with an asterisk, which YAML reads as an alias.
  FORMAT_CORRUPT_GZIP: The compressed user-data cannot be decompressed.
  FORMAT_LOCAL_FILE: A Butane config has a local unit, tree or config, which etcdsim does not read.
  FORMAT_MODE: A file mode is implausible.
  FORMAT_NO_INSTALL_SECTION: An enabled unit has no [Install] section.
  FORMAT_PATH: A path is not absolute.
  FORMAT_TWO_SOURCES: Keys that exclude each other are used together.
  FORMAT_TYPOGRAPHY: A typographic quote, dash or space became part of a key or value.
  FORMAT_UNIT_PATH_CONFLICT: A file is defined under both systemd.units and storage.files.
  FORMAT_UNIT_TEXT: The contents of a unit are not valid systemd syntax.
  FORMAT_UNKNOWN_KEY: A key is unknown, and is ignored with everything under it.
  SCENARIO_OTHER_RELEASE: The scenario names a patch release, and another release of that minor version is simulated.
  SCENARIO_OTHER_VERSION: A flag or variable belongs to another etcd version.
  STEP_NO_EFFECT: A step had nothing to act on.
  TESTING_BAD_MODULE: A module of the application cannot be compiled or linked.
  SCENARIO_UNUSED_ALLOW_SKIPPED: An item of `allow-skipped` matches nothing that is skipped.
  TESTING_NOT_SIMULATED: The application uses a part of Node that is not simulated, such as a child process.

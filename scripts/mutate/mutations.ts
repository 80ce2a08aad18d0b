/** A text edit that breaks one Raft behaviour. */
export interface Mutation {
  /** The incorrect behaviour that results. */
  readonly name: string
  /** Relative to src/etcd/raft. */
  readonly file: string
  /** Must occur exactly once in the file. */
  readonly find: string
  readonly replace: string
}

/** Each mutation breaks one Raft behaviour; the tests must detect all of them. */
export const MUTATIONS: readonly Mutation[] = [
  // Elections
  {
    name: 'a vote is granted to a candidate with a stale log',
    file: 'bug-hooks.ts',
    find: 'return isFree && isUpToDate',
    replace: 'return isFree || isUpToDate',
  },
  {
    name: 'log length takes precedence over the last term',
    file: 'bug-hooks.ts',
    find: '(last.term === ownLast.term && last.index >= ownLast.index)',
    replace: 'last.index >= ownLast.index',
  },
  {
    name: 'a node that knows a leader still grants votes',
    file: 'bug-hooks.ts',
    find: '(ownVote === 0 && leader === 0)',
    replace: 'ownVote === 0',
  },
  {
    name: 'a second vote is granted in a term',
    file: 'bug-hooks.ts',
    find: 'const isFree = ownVote === from || ',
    replace: 'const isFree = ownVote !== 0 || ',
  },
  {
    name: 'the leader lease uses the randomized election timeout',
    file: 'election.ts',
    find: 'const { checkQuorum, electionTicks, hooks } = raft.config\n',
    replace:
      'const { checkQuorum, hooks } = raft.config\n  const electionTicks = raft.electionTimeout\n',
  },
  {
    name: 'a transfer does not override the lease',
    file: 'bug-hooks.ts',
    find: '!isTransfer && checkQuorum',
    replace: 'checkQuorum',
  },
  {
    name: 'a transfer campaign begins with a pre-vote',
    file: 'election.ts',
    find: 'isTransfer ? TRANSFER_VOTE : raft.config.preVote ? PRE_VOTE : VOTE',
    replace: 'raft.config.preVote ? PRE_VOTE : isTransfer ? TRANSFER_VOTE : VOTE',
  },
  {
    name: 'a node campaigns with an unapplied configuration change',
    file: 'bug-hooks.ts',
    find: 'mayCampaign: (hasUnappliedConfChange) => !hasUnappliedConfChange',
    replace: 'mayCampaign: () => true',
  },
  {
    name: 'a learner campaigns',
    file: 'election.ts',
    find: 'self === undefined || self.isLearner',
    replace: 'self === undefined',
  },
  {
    name: 'a node with a snapshot pending campaigns',
    file: 'election.ts',
    find: "return config.version.campaignChecks === 'lax' || log.pendingSnapshot === undefined",
    replace: 'return true',
  },
  {
    name: 'a pre-vote is recorded as a vote',
    file: 'election.ts',
    find: 'if (!isGranted || isPreVote) return',
    replace: 'if (!isGranted) return',
  },
  {
    name: 'a new term keeps the vote of the old one',
    file: 'role.ts',
    find: '  if (raft.term !== term) raft.vote = 0\n',
    replace: '',
  },
  {
    name: 'a leader without an active quorum does not step down',
    file: 'bug-hooks.ts',
    find: 'keepsLeading: (isQuorumActive) => isQuorumActive',
    replace: 'keepsLeading: () => true',
  },
  {
    name: 'a stale leader is not sent the higher term',
    file: 'step.ts',
    find: 'acknowledge(raft, from, 0)',
    replace: 'return',
  },
  // Log and commitment
  {
    name: 'entries of earlier terms are committed by counting',
    file: 'bug-hooks.ts',
    find: 'mayCommit: (entryTerm, currentTerm) => entryTerm === currentTerm',
    replace: 'mayCommit: () => true',
  },
  {
    name: 'half of the voters are a majority',
    file: 'bug-hooks.ts',
    find: '(voters >> 1) + 1',
    replace: '(voters + 1) >> 1',
  },
  {
    name: 'a delayed append truncates a longer log',
    file: 'follower.ts',
    find: 'withoutKnownPrefix(log, entries)',
    replace: 'entries',
  },
  {
    name: 'an append behind the commit index is handled like any other',
    file: 'follower.ts',
    find: 'if (index < log.committed) {',
    replace: 'if (index < 0) {',
  },
  {
    name: 'a follower skips the log consistency check',
    file: 'bug-hooks.ts',
    find: 'appendFits: (ownTerm, claimedTerm) => ownTerm === claimedTerm',
    replace: 'appendFits: (ownTerm) => ownTerm >= 0',
  },
  {
    name: 'a follower commits beyond the entries that the append confirmed',
    file: 'follower.ts',
    find: 'Math.min(message.commit, response.index)',
    replace: 'Math.min(message.commit, lastIndex(log))',
  },
  {
    name: "heartbeats carry a commit index beyond the follower's match index",
    file: 'replicate.ts',
    find: 'heartbeat.commit = Math.min(peer.match, raft.log.committed)',
    replace: 'heartbeat.commit = raft.log.committed',
  },
  {
    name: 'append responses are sent before the entries are durable',
    file: 'bug-hooks.ts',
    find: "waitsForDisk: (kind) => kind === 'app-resp' || ",
    replace: 'waitsForDisk: (kind) => ',
  },
  {
    name: 'votes leave before they are durable',
    file: 'bug-hooks.ts',
    find: "kind === 'app-resp' || kind === 'vote-resp' || kind === 'pre-vote-resp',",
    replace: "kind === 'app-resp',",
  },
  {
    name: 'entries that are not stable are applied in asynchronous mode',
    file: 'bug-hooks.ts',
    find: 'isAsynchronous ? Math.min(committed, stable) : committed',
    replace: 'committed',
  },
  {
    name: 'a storage acknowledgement marks overwritten entries as stable',
    file: 'log/writes.ts',
    find: 'if (term === logTerm) {',
    replace: 'if (term !== undefined) {',
  },
  {
    name: 'an acknowledgement of an old term counts for entries',
    file: 'storage-responses.ts',
    find: 'message: receipt })\n    else {',
    replace: 'message: receipt })\n    {',
  },
  // Replication and flow control
  {
    name: 'a rejected peer is probed one entry at a time',
    file: 'leader-responses.ts',
    find: 'hint.term > 0 ? lastPossibleMatch(raft.log, hint) : hint',
    replace: '{ index: index - 1 }',
  },
  {
    name: 'probing sends any number of appends',
    file: 'progress.ts',
    find: '    if (count > 0) peer.flow = PROBE_WAITING\n',
    replace: '',
  },
  {
    name: 'the number of in-flight appends is unlimited',
    file: 'progress.ts',
    find: 'if (lastIndexes.length >= limits.maxInflightMessages) return true',
    replace: '',
  },
  {
    name: 'bytes in flight do not count',
    file: 'progress.ts',
    find: 'if (limits.maxInflightBytes === 0) return false',
    replace: 'return false',
  },
  {
    name: 'a caught-up peer stays in the probe state',
    file: 'progress.ts',
    find: "version.resumesCaughtUpProbe && flow.state === 'probe' && index === peer.match",
    replace: 'false',
  },
  {
    name: 'an unreachable peer is sent a stream of appends',
    file: 'leader-responses.ts',
    find: '  recordUnreachable(peer)\n',
    replace: '',
  },
  {
    name: 'the size of an append is unlimited',
    file: 'log/entry-size.ts',
    find: 'if (size > maxSize && at > 0) return entries.slice(0, at)',
    replace: '',
  },
  {
    name: 'the uncommitted log size is unlimited',
    file: 'propose.ts',
    find: 'return config.maxUncommittedSize > 0 &&',
    replace: 'return false &&',
  },
  {
    name: 'an oversized proposal never passes',
    file: 'propose.ts',
    find: '  if (size === 0 || uncommittedSize === 0) return false\n',
    replace: '',
  },
  {
    name: 'the size of committed entries per Ready is unlimited',
    file: 'log/apply-cursor.ts',
    find: ' && remainingBudget(cursor, config) > 0',
    replace: '',
  },
  // Snapshots
  {
    name: 'snapshots are sent to inactive peers',
    file: 'bug-hooks.ts',
    find: 'maySendSnapshot: (isRecentlyActive) => isRecentlyActive',
    replace: 'maySendSnapshot: () => true',
  },
  {
    name: 'a snapshot older than the commit index is restored',
    file: 'bug-hooks.ts',
    find: 'snapshotIndex > committed && isListed',
    replace: 'isListed',
  },
  {
    name: 'a failed snapshot counts as received',
    file: 'progress.ts',
    find: 'isDelivered ? Math.max(match, flow.index) : match',
    replace: 'Math.max(match, flow.index)',
  },
  {
    name: 'after a snapshot report the next append goes at once',
    file: 'progress.ts',
    find: 'rewind(peer, previous + 1, PROBE_WAITING)',
    replace: 'rewind(peer, previous + 1, PROBE_READY)',
  },
  {
    name: 'committed entries are delivered while a snapshot is pending',
    file: 'log/apply-cursor.ts',
    find: '  if (log.pendingSnapshot !== undefined && !version.repeatsUnstableEntries) return 0\n',
    replace: '',
  },
  // Membership
  {
    name: 'two configuration changes can be pending at once',
    file: 'bug-hooks.ts',
    find: "if (pendingIndex > applied) return 'unapplied'",
    replace: '',
  },
  {
    name: 'a joint configuration is left before its entry is applied',
    file: 'bug-hooks.ts',
    find: 'mayLeaveJoint: (applied, pendingIndex) => applied >= pendingIndex',
    replace: 'mayLeaveJoint: () => true',
  },
  {
    name: 'a new leader accepts configuration changes before applying its log',
    file: 'election.ts',
    find: '  raft.pendingConfIndex = lastIndex(raft.log)\n',
    replace: '',
  },
  {
    name: 'a joint commit needs one half only',
    file: 'quorum.ts',
    find: 'return Math.min(majorityIndex(',
    replace: 'return (outgoing.length > 0 ? Math.max : Math.min)(majorityIndex(',
  },
  {
    name: 'a joint vote needs one half only',
    file: 'quorum.ts',
    find: 'hasMajority(incoming) && hasMajority(outgoing)',
    replace: 'hasMajority(incoming) || (outgoing.length > 0 && hasMajority(outgoing))',
  },
  {
    name: 'a removed leader never steps down',
    file: 'membership.ts',
    find: '  else if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, 0)\n',
    replace: '',
  },
  {
    name: 'the commit index does not advance when the quorum shrinks',
    file: 'membership.ts',
    find: 'if (advanceCommit(raft)) broadcastAppends(raft)',
    replace: 'if (raft.term < 0) broadcastAppends(raft)',
  },
  {
    name: 'a transfer goes on to a node that was removed',
    file: 'membership.ts',
    find: '  if (!eligible.some(({ id }) => id === raft.transferTarget)) raft.transferTarget = 0\n',
    replace: '',
  },
  // Reads
  {
    name: 'a new leader answers reads before it has committed anything',
    file: 'bug-hooks.ts',
    find: 'mayRead: (committedTerm, currentTerm) => committedTerm === currentTerm',
    replace: 'mayRead: () => true',
  },
  {
    name: 'one acknowledgement confirms a read',
    file: 'read-index.ts',
    find: 'while (isConfirmed(reads.pending[count])) count += 1',
    replace: 'count = position + 1',
  },
  {
    name: 'one acknowledgement confirms a token',
    file: 'read-index.ts',
    find: 'if (isConfirmed(reads.pending[position])) count = position + 1',
    replace: 'count = position + 1',
  },
  {
    name: 'a retried read with the same token is queued twice',
    file: 'read-index.ts',
    find: 'const isRetry = usesToken &&',
    replace: 'const isRetry = false &&',
  },
  {
    name: 'a read returns the commit index at response time',
    file: 'read-index.ts',
    find: 'respond(raft, request, index)',
    replace: 'respond(raft, request, raft.log.committed)',
  },
  {
    name: 'reads survive the term',
    file: 'role.ts',
    find: '  raft.reads = createReadQueue(raft.reads.deferred)\n',
    replace: '',
  },
  // Transfer
  {
    name: 'proposals are accepted during a leadership transfer',
    file: 'propose.ts',
    find: '  if (target !== 0) {',
    replace: '  if (target < 0) {',
  },
  {
    name: 'a leadership transfer never times out',
    file: 'node.ts',
    find: '    raft.transferTarget = 0\n',
    replace: '',
  },
  // Restart and the contract of Ready
  {
    name: 'a restarted node has forgotten its vote',
    file: 'create.ts',
    find: '    raft.vote = vote\n',
    replace: '',
  },
  {
    name: 'a restarted node applies everything again',
    file: 'create.ts',
    find: '    markApplied(applyCursor, log, config.applied, 0)\n',
    replace: '',
  },
  {
    name: 'a changed vote needs no sync',
    file: 'raw-node.ts',
    find: ' || raft.vote !== reported.vote',
    replace: '',
  },
  {
    name: 'followers do not forward proposals',
    file: 'step.ts',
    find: 'const isDisabled = raft.config.disableProposalForwarding',
    replace: 'const isDisabled = !raft.config.disableProposalForwarding',
  },
]

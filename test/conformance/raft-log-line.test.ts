import { expect, test } from 'vitest'
import type { ConfState } from '../../src/etcd/raft/conf-change.ts'
import { createMessage } from '../../src/etcd/raft/message.ts'
import type { RaftEvent } from '../../src/etcd/raft/trace-events.ts'
import { toLogLine } from './raft/log-line/log-line.ts'

/** Fields common to all events. Node 11 is logged as `b`. */
const AT = { node: 11, term: 4 }

const JOINT: ConfState = {
  voters: [1, 10],
  learners: [],
  votersOutgoing: [2],
  learnersNext: [],
  autoLeave: true,
}

const VOTE = {
  message: createMessage({ kind: 'pre-vote', from: 12, to: 11, logTerm: 2, index: 11 }),
  last: { term: 3, index: 9 },
  vote: 0,
  remainingTicks: 0,
} as const

const SNAPSHOT = {
  index: 8,
  term: 2,
  confState: { voters: [1], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
  data: '',
}

const STALE_RESPONSE = createMessage({ kind: 'app-resp', from: 1, to: 11, term: 3 })
const APPEND = createMessage({ kind: 'app', from: 10, to: 11, logTerm: 2, index: 5 })

const LOG = {
  committed: 4,
  applied: 3,
  applying: 4,
  unstable: { entries: { first: 5, length: 2 }, offsetInProgress: 6 },
}

/** Pairs of a Raft event and the line that upstream logs for it. */
const CASES: readonly (readonly [RaftEvent, string])[] = [
  [
    { ...AT, kind: 'switched-configuration', configuration: JOINT },
    'INFO b switched to configuration voters=(1 a)&&(2) autoleave',
  ],
  [{ ...AT, kind: 'became-pre-candidate' }, 'INFO b became pre-candidate at term 4'],
  [
    {
      ...AT,
      kind: 'started',
      voters: [1, 10],
      commit: 4,
      applied: 3,
      lastIndex: 5,
      lastTerm: 1,
    },
    'INFO newRaft b ' + '[peers: [1,a], term: 4, commit: 4, applied: 3, lastindex: 5, lastterm: 1]',
  ],
  [
    { ...AT, kind: 'leave-joint-rejected', configuration: JOINT },
    'DEBUG not initiating automatic transition out of joint configuration ' +
      'voters=(1 a)&&(2) autoleave: raft proposal dropped',
  ],
  [
    { ...AT, kind: 'forget-leader-ignored' },
    'ERROR ignoring MsgForgetLeader due to ReadOnlyLeaseBased',
  ],
  [
    { ...AT, kind: 'vote-requested', request: 'vote', last: VOTE.last, to: 10 },
    'INFO b [logterm: 3, index: 9] sent MsgVote request to a at term 4',
  ],
  [
    { ...AT, kind: 'vote-ignored-in-lease', ...VOTE, remainingTicks: 2 },
    'INFO b [logterm: 3, index: 9, vote: 0] ignored MsgPreVote from c ' +
      '[logterm: 2, index: 11] at term 4: lease is not expired (remaining ticks: 2)',
  ],
  [
    { ...AT, kind: 'vote-granted', ...VOTE },
    'INFO b [logterm: 3, index: 9, vote: 0] cast MsgPreVote for c [logterm: 2, index: 11] at term 4',
  ],
  [
    { ...AT, kind: 'vote-rejected', ...VOTE, vote: 12 },
    'INFO b [logterm: 3, index: 9, vote: c] rejected MsgPreVote from c ' +
      '[logterm: 2, index: 11] at term 4',
  ],
  [
    { ...AT, kind: 'vote-received', response: 'vote-resp', from: 10, isRejected: true },
    'INFO b received MsgVoteResp rejection from a at term 4',
  ],
  [
    { ...AT, kind: 'votes-counted', response: 'pre-vote-resp', granted: 2, rejected: 1 },
    'INFO b has received 2 MsgPreVoteResp votes and 1 vote rejections',
  ],
  [
    { ...AT, kind: 'lower-term-ignored', message: STALE_RESPONSE },
    'INFO b [term: 4] ignored a MsgAppResp message with lower term from 1 [term: 3]',
  ],
  [
    { ...AT, kind: 'timeout-now-ignored', role: 'pre-candidate', from: 1 },
    'DEBUG b [term 4 state StatePreCandidate] ignored MsgTimeoutNow from 1',
  ],
  [
    { ...AT, kind: 'timeout-now-received', from: 1 },
    'INFO b [term 4] received MsgTimeoutNow from 1 and starts an election to get leadership.',
  ],
  [
    {
      ...AT,
      kind: 'conf-change-ignored',
      configuration: JOINT,
      change: {
        transition: 'auto',
        operations: [{ kind: 'add-learner-node', node: 10 }],
        context: '',
      },
      reason: 'unapplied',
      pendingIndex: 7,
      applied: 6,
    },
    'INFO b ignoring conf change transition:ConfChangeTransitionAuto ' +
      'changes:{type:ConfChangeAddLearnerNode node_id:10} at config ' +
      'voters=(1 a)&&(2) autoleave: possible unapplied conf change at index 7 (applied to 6)',
  ],
  [
    {
      ...AT,
      kind: 'append-rejection-received',
      from: 10,
      index: 7,
      hint: { term: 2, index: 5 },
    },
    'DEBUG b received MsgAppResp(rejected, hint: (index 5, term 2)) from a for index 7',
  ],
  [
    { ...AT, kind: 'append-rejected', ownTerm: 0, message: APPEND },
    'DEBUG b [logterm: 0, index: 5] rejected MsgApp [logterm: 2, index: 5] from a',
  ],
  [
    { ...AT, kind: 'log-conflict', index: 5, existingTerm: 1, conflictingTerm: 2 },
    'INFO found conflict at index 5 [existing term: 1, conflicting term: 2]',
  ],
  [
    {
      ...AT,
      kind: 'snapshot-restoring',
      snapshot: SNAPSHOT,
      log: LOG,
    },
    'INFO log [committed=4, applied=3, applying=4, unstable.offset=5, ' +
      'unstable.offsetInProgress=6, len(unstable.Entries)=2] ' +
      'starts to restore snapshot [index: 8, term: 2]',
  ],
  [
    {
      ...AT,
      kind: 'snapshot-fast-forwarded',
      commit: 4,
      lastIndex: 8,
      lastTerm: 2,
      snapshot: SNAPSHOT,
    },
    'INFO b [commit: 4, lastindex: 8, lastterm: 2] ' +
      'fast-forwarded commit to snapshot [index: 8, term: 2]',
  ],
  [
    { ...AT, kind: 'stale-append-ack', message: STALE_RESPONSE },
    'INFO b [term: 4] ignored entry appends from a MsgStorageAppendResp message ' +
      'with lower term [term: 3]',
  ],
  [
    {
      ...AT,
      kind: 'stable-mismatch',
      acknowledged: { term: 1, index: 5 },
      unstable: { term: 2, index: 5 },
    },
    'INFO entry at (index,term)=(5,1) mismatched with entry at (5,2) in unstable log; ignoring',
  ],
]

test.each(CASES)('formats a Raft event like upstream: $kind', (event, line) => {
  const { level, text } = toLogLine(event)

  expect(`${level} ${text}`).toBe(line)
})

import { describe, expect, test } from 'vitest'
import { readDirectives } from './raft/datadriven/reader.ts'
import { seededStrategy, TIMEOUT_STRATEGIES } from './raft/election-timeouts.ts'
import { interactionHandler, raftInteraction } from './raft/interaction/kind.ts'

/** Runs the commands in order and returns the output of the last one. */
function lastOutput(...commands: readonly string[]): string {
  const handle = interactionHandler(seededStrategy('a test').start())
  const text = commands.map((command) => `${command}\n----\n\n`).join('')
  return [...readDirectives(text)].map(handle).at(-1) ?? ''
}

const SETUP = ['log-level none', 'add-nodes 3 voters=(1,2,3) index=5']
const WITH_LEADER = [...SETUP, 'campaign 1', 'stabilize', 'log-level debug']

describe('a command without output', () => {
  test('prints ok', () => {
    expect(lastOutput('_breakpoint')).toBe('ok')
    expect(lastOutput('log-level Warn', 'add-nodes 1')).toBe('ok')
    expect(lastOutput('log-level none', 'raft-state')).toBe('ok')
    expect(lastOutput('add-nodes 2', 'status 2')).toBe('ok')
    expect(lastOutput(...WITH_LEADER, 'stabilize')).toBe('ok')
  })
})

describe('errors that upstream prints as command output', () => {
  test.each([
    ['dance', 'unknown command'],
    ['log-level loud', 'log levels must be either of [DEBUG INFO WARN ERROR FATAL NONE]'],
    ['stabilize log-level=loud', 'log levels must be either of [DEBUG INFO WARN ERROR FATAL NONE]'],
    ['add-nodes 1 voters=(1)', 'index must be specified as > 1 due to bootstrap'],
    ['add-nodes 1 voters=(1) index=1', 'index must be specified as > 1 due to bootstrap'],
    ['add-nodes 1 read-only=never', 'invalid read-only option "never"'],
    [
      'report-unreachable 1',
      'must specify exactly two node indexes: node on which to report, and reported node',
    ],
    ['propose-conf-change 1 transition=slow', 'unknown transition slow'],
    ['propose-conf-change 1 v2=true', 'unknown command v2'],
    ['compact 1 5', 'requested index is unavailable due to compaction'],
  ])('prints the error for %s', (command, expected) => {
    expect(lastOutput(...SETUP, 'log-level debug', command)).toBe(expected)
    expect(lastOutput(...SETUP, command)).toBe(expected)
  })

  test.each([
    ['v', 'unknown token v'],
    ['v1  v2', 'unknown token '],
    ['x1', 'unknown input: x1'],
    ['vx', 'strconv.ParseUint: parsing "x": invalid syntax'],
    ['v1\nv2', 'strconv.ParseUint: parsing "1\\nv2": invalid syntax'],
    [
      'v99999999999999999999999',
      'strconv.ParseUint: parsing "99999999999999999999999": value out of range',
    ],
  ])('prints the error for the operations %j', (operations, expected) => {
    expect(lastOutput(...SETUP, `propose-conf-change 1\n${operations}`)).toBe(expected)
  })

  test('a v1 conf change must have one operation and no transition', () => {
    const expected = 'v1 conf change can only have one operation and no transition'

    expect(lastOutput(...SETUP, 'propose-conf-change 1 v1=true\nv1 v2')).toBe(expected)
    expect(lastOutput(...SETUP, 'propose-conf-change 1 v1=1 transition=explicit\nv1')).toBe(
      expected,
    )
  })

  test('prints the error after earlier log output', () => {
    expect(lastOutput('log-level none', 'add-nodes 1', 'log-level info', 'propose 1 milk')).toBe(
      'INFO 1 no leader at term 0; dropping proposal\nraft proposal dropped',
    )
    expect(lastOutput('log-level none', 'add-nodes 1', 'propose 1 milk')).toBe(
      'raft proposal dropped',
    )
  })
})

describe('malformed commands', () => {
  test.each([
    'campaign',
    'campaign one',
    'campaign 4',
    'add-nodes many',
    'add-nodes 1 content=milk',
    'add-nodes 1 prevote=maybe',
    'deliver-msgs 1 drop=1',
    'deliver-msgs type=MsgMilk',
    'set-randomized-election-timeout 1',
    'set-randomized-election-timeout 1 timeout=0',
    'propose 1',
    'propose 1 a=b',
    'send-snapshot 1',
    'transfer-leadership from=1',
    'propose-conf-change 1 v1=true',
    'propose-conf-change 1 v1=maybe',
  ])('%s fails the file', (command) => {
    expect(
      raftInteraction.play(`${SETUP.join('\n----\nok\n\n')}\n----\nok\n\n${command}`, ''),
    ).toMatch(/^line 9: UsageError: .*\n {4}/)
  })
})

describe('messages in flight', () => {
  const VOTES = [...SETUP, 'campaign 1', 'process-ready 1', 'log-level error']

  test('are delivered or dropped per recipient, in argument order', () => {
    expect(lastOutput(...VOTES, 'deliver-msgs drop=(3) 2')).toBe(
      'dropped: 1->3 MsgVote Term:1 Log:1/5\n1->2 MsgVote Term:1 Log:1/5\n',
    )
    expect(lastOutput(...VOTES, 'deliver-msgs 2 type=MsgApp')).toBe('no messages\n')
    expect(lastOutput(...VOTES, 'deliver-msgs type=MsgApp 2 type=MsgVote')).toBe(
      '1->2 MsgVote Term:1 Log:1/5\n',
    )
  })

  test('may be dropped for nodes that do not exist', () => {
    expect(lastOutput(...VOTES, 'deliver-msgs drop=(7,3)')).toBe(
      'dropped: 1->3 MsgVote Term:1 Log:1/5\n',
    )
  })

  test('are never dropped if a node sends them to itself', () => {
    const asynchronous = SETUP.map((line) => `${line} async-storage-writes=true`)
    const commands = [
      'log-level none',
      asynchronous[1] ?? '',
      'campaign 1',
      'process-ready 1',
      'process-append-thread 1',
      'log-level error',
    ]

    expect(lastOutput(...commands, 'deliver-msgs drop=1')).toBe('no messages\n')
    expect(lastOutput(...commands, 'deliver-msgs drop=1', 'deliver-msgs 1')).toBe(
      '1->1 MsgVoteResp Term:1 Log:0/0\n',
    )
  })

  test('stay queued for nodes that stabilize does not name', () => {
    expect(lastOutput(...VOTES, 'stabilize 1 2', 'deliver-msgs 3 type=MsgVote')).toBe(
      '1->3 MsgVote Term:1 Log:1/5\n',
    )
  })

  test('are followed by the error if the receiver rejects them', () => {
    const removed = [
      ...WITH_LEADER,
      'log-level none',
      'propose-conf-change 1\nr3',
      'stabilize 1 2',
      'process-ready 3',
      'deliver-msgs 3',
      'process-ready 3',
      'log-level debug',
    ]

    expect(lastOutput(...removed, 'deliver-msgs 1')).toMatch(
      /^3->1 MsgAppResp .*\nraft: cannot step as peer not found\n/,
    )
  })
})

describe('processing several nodes', () => {
  test('adds headings and indentation, unlike processing one node', () => {
    expect(lastOutput('add-nodes 2', 'process-ready 1')).toBe('<empty Ready>')
    expect(lastOutput('add-nodes 2', 'process-ready 2 1')).toBe(
      '> 2 handling Ready\n  <empty Ready>\n> 1 handling Ready\n  <empty Ready>\n',
    )
    expect(lastOutput('add-nodes 1', 'process-append-thread 1')).toBe('no append work to perform')
    expect(lastOutput('add-nodes 2', 'process-apply-thread 1 2')).toBe(
      '> 1 processing apply thread\n  no apply work to perform\n' +
        '> 2 processing apply thread\n  no apply work to perform\n',
    )
  })

  test('stabilize accepts a temporary log level', () => {
    const campaign = [...WITH_LEADER, 'campaign 2']

    expect(lastOutput(...campaign, 'stabilize log-level=none')).toBe('ok')
    expect(lastOutput(...campaign, 'stabilize log-level=none', 'raft-state')).toBe(
      '1: StateFollower (Voter) Term:2 Lead:2\n' +
        '2: StateLeader (Voter) Term:2 Lead:2\n' +
        '3: StateFollower (Voter) Term:2 Lead:2\n',
    )
    expect(lastOutput(...SETUP, 'campaign 2', 'stabilize 2 log-level=error')).toMatch(
      /^> 2 handling Ready\n {2}Ready MustSync=true:\n/,
    )
  })
})

describe('inspecting a node', () => {
  test('prints its log, state and progress', () => {
    expect(lastOutput(...WITH_LEADER, 'raft-log 2')).toBe('1/6 EntryNormal ""\n')
    expect(lastOutput(...WITH_LEADER, 'status 1')).toBe(
      '1: StateReplicate match=6 next=7\n' +
        '2: StateReplicate match=6 next=7\n' +
        '3: StateReplicate match=6 next=7\n',
    )
    expect(lastOutput(...WITH_LEADER, 'compact 1 6')).toBe(
      'log is empty: first index=7, last index=6',
    )
    expect(
      lastOutput(...WITH_LEADER, 'add-nodes 1 voters=1 learners=4 index=9', 'raft-state'),
    ).toMatch(/4: StateFollower \(Non-Voter\) Term:0 Lead:0\n$/)
  })

  test('prints the paused state and in-flight window of a slow follower', () => {
    const narrow = ['log-level none', 'add-nodes 3 voters=(1,2,3) index=5 inflight=1', 'campaign 1']

    expect(
      lastOutput(...narrow, 'stabilize', 'log-level debug', 'propose 1 milk', 'status 1'),
    ).toBe(
      '1: StateReplicate match=6 next=7\n' +
        '2: StateReplicate match=6 next=8 paused inflight=1[full]\n' +
        '3: StateReplicate match=6 next=8 paused inflight=1[full]\n',
    )
  })
})

describe('commands that act on a node', () => {
  test('propose appends the payload as bytes', () => {
    expect(lastOutput(...WITH_LEADER, 'propose 1 "Käse"', 'stabilize', 'raft-log 3')).toBe(
      '1/6 EntryNormal ""\n1/7 EntryNormal "\\"Käse\\""\n',
    )
  })

  test('send-snapshot queues a snapshot without involving the Raft state machine', () => {
    const confState = 'Voters:[1 2 3] VotersOutgoing:[] Learners:[] LearnersNext:[] AutoLeave:false'
    const described = `1->3 MsgSnap Term:1 Log:0/0\n  Snapshot: Index:6 Term:1 ConfState:${confState}`

    expect(lastOutput(...WITH_LEADER, 'send-snapshot 1 3')).toBe(described)
    expect(lastOutput(...WITH_LEADER, 'send-snapshot 1 3', 'deliver-msgs 3')).toBe(
      `${described}\nINFO 3 [commit: 6] ignored snapshot [index: 6, term: 1]\n`,
    )
  })

  test('report-unreachable moves the peer to StateProbe', () => {
    expect(lastOutput(...WITH_LEADER, 'report-unreachable 1 3')).toBe(
      'DEBUG 1 failed to send message to 3 because it is unreachable ' +
        '[StateProbe match=6 next=7]\n',
    )
  })

  test('forget-leader affects a follower but not the leader', () => {
    expect(lastOutput(...WITH_LEADER, 'forget-leader 2')).toBe(
      'INFO 2 forgetting leader 1 at term 1\n',
    )
    expect(lastOutput(...WITH_LEADER, 'forget-leader 1')).toBe('ok')
  })

  test('transfer-leadership works on the leader and is forwarded by a follower', () => {
    expect(lastOutput(...WITH_LEADER, 'transfer-leadership from=1 to=2')).toBe(
      'INFO 1 [term 1] starts to transfer leadership to 2\n' +
        'INFO 1 sends MsgTimeoutNow to 2 immediately as 2 already has up-to-date log\n',
    )
    expect(lastOutput(...WITH_LEADER, 'transfer-leadership from=3 to=2', 'process-ready 3')).toBe(
      'Ready MustSync=false:\nMessages:\n2->1 MsgTransferLeader Term:1 Log:0/0\n',
    )
  })

  test('ticks start an election once the configured timeout has elapsed', () => {
    const quiet = ['log-level none', 'add-nodes 1 voters=(1) index=5', 'log-level info']

    expect(
      lastOutput(...quiet, 'set-randomized-election-timeout 1 timeout=4', 'tick-election 1'),
    ).toBe('ok')
    expect(
      lastOutput(
        ...quiet,
        'set-randomized-election-timeout 1 timeout=4',
        'tick-election 1',
        'tick-heartbeat 1',
      ),
    ).toBe('INFO 1 is starting a new election at term 0\nINFO 1 became candidate at term 1\n')
  })
})

test('every election timeout strategy is deterministic and stays in range', () => {
  for (const draws of TIMEOUT_STRATEGIES) {
    const [first, second] = [draws.start(), draws.start()]
    const drawn = Array.from({ length: 100 }, () => first(3))

    expect(drawn.filter((ticks) => ticks < 3 || ticks > 5)).toEqual([])
    expect(Array.from({ length: 100 }, () => second(3))).toEqual(drawn)
  }
})

test('a failure names the election timeout strategy', () => {
  const text = 'add-nodes 1\n----\n\n'

  expect(raftInteraction.play(text, '')).toMatch(
    /^line 1\n.*\+ INFO 1 switched to configuration voters=\(\)\n.*always the lowest\)$/s,
  )
})

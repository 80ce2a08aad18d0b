import { expect, test } from 'vitest'
import { Checker } from '../../../src/analysis/invariants/checker.ts'
import {
  type CheckerEvent,
  type Invariant,
  startGroup,
} from '../../../src/analysis/invariants/invariant.ts'
import { v3Api } from '../../../src/analysis/invariants/v3/v3-api.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import type { MessageName } from '../../../src/etcd/api/schema.ts'
import { typedMessage } from '../../../src/etcd/api/typed-message.ts'
import type { Message } from '../../../src/etcd/raft/message.ts'
import type { Ready } from '../../../src/etcd/raft/ready.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { callRpc, startCall, startMembers } from '../../etcd/server/api/v3-world.ts'
import { sampleCases } from '../../support/long-suite.ts'

/** Uses every service of a cluster, and returns the events that the invariants received. */
function record(): readonly CheckerEvent[] {
  const events: CheckerEvent[] = []
  const recorder: Invariant<null> = {
    name: 'recorder',
    description: 'Records events.',
    kinds: v3Api.kinds,
    create: () => null,
    clone: () => null,
    onEvent: (_, event) => void events.push(event),
  }
  const run = startMembers(3, ['--snapshot-count=5'], [], { properties: [recorder] })
  const leader = run.members().find(({ view }) => view.role === 'leader')?.machine ?? ''
  const follower = leader === 'm1' ? 'm2' : 'm1'
  const put = (key: string, value: string, lease = '0') =>
    callRpc(run, leader, 'etcdserverpb.KV/Put', { key, value, lease })
  const read = () => callRpc(run, follower, 'etcdserverpb.KV/Range', { key: 'a' })
  const grant = (id: string, ttl: number) =>
    callRpc(run, leader, 'etcdserverpb.Lease/LeaseGrant', { id, ttl })
  const wait = (us: number) => run.runUntil(run.now + us)

  startCall(run, leader, 'etcdserverpb.Watch/Watch', { createRequest: { key: 'a', prevKv: true } })
  wait(ms(10))
  for (const value of ['1', '2', '3']) put('a', value)
  read()
  callRpc(run, leader, 'etcdserverpb.KV/Txn', { compare: [{ key: 'a', version: 7 }] })
  for (const id of ['1', '2']) grant(id, 60)
  callRpc(run, leader, 'v3lockpb.Lock/Lock', { name: 'l', lease: '1' })
  startCall(run, follower, 'v3lockpb.Lock/Lock', { name: 'l', lease: '2' })
  wait(ms(100))
  callRpc(run, leader, 'v3lockpb.Lock/Unlock', { key: 'l/1' })
  grant('3', 2)
  put('b', 'leased', '3')
  startCall(run, follower, 'etcdserverpb.Lease/LeaseKeepAlive', { id: '3' })
  callRpc(run, leader, 'etcdserverpb.Lease/LeaseTimeToLive', { id: '3', keys: true })
  for (let second = 0; second < 5; second += 1) {
    wait(seconds(1))
    read()
    put('c', `${second}`)
  }
  run.applyAction({ kind: 'reboot', machine: follower })
  wait(seconds(3))
  run.applyAction({ kind: 'respawn', machine: follower })
  wait(seconds(3))
  read()
  callRpc(run, leader, 'etcdserverpb.Cluster/MemberList', {})
  for (const machine of [leader, follower]) {
    callRpc(run, machine, 'etcdserverpb.Maintenance/HashKV', { revision: 4 })
  }
  const txn = { success: ['x', 'y'].map((key) => ({ requestPut: { key } })) }
  callRpc(run, leader, 'etcdserverpb.KV/Txn', txn)
  const [status] = callRpc(run, follower, 'etcdserverpb.Maintenance/Status', {}).messages
  callRpc(run, leader, 'etcdserverpb.Maintenance/MoveLeader', {
    targetId: status?.header?.memberId ?? '',
  })
  callRpc(run, leader, 'etcdserverpb.Auth/UserAdd', { name: 'root', password: 'secret' })
  callRpc(run, leader, 'etcdserverpb.Auth/UserGrantRole', { user: 'root', role: 'root' })
  callRpc(run, leader, 'etcdserverpb.Auth/AuthEnable', {})
  callRpc(run, leader, 'etcdserverpb.Auth/Authenticate', { name: 'root', password: 'secret' })
  put('a', 'denied')
  callRpc(run, leader, 'etcdserverpb.Maintenance/Defragment', {})
  run.violations()
  return events
}

const EVENTS = record()

type Event = CheckerEvent['event']
/** Returns the events that replace one: none to drop it, several to repeat it. */
type Tamper = (event: Event) => readonly Event[]

/** Checks the events on a checker that is forked now and then, to test `clone`. */
function check(tamper: Tamper): Checker {
  let checker = new Checker([startGroup(v3Api)])
  for (const [position, recorded] of EVENTS.entries()) {
    if (position % 50 === 0) checker = checker.fork()
    for (const event of tamper(recorded.event)) checker.emitTransient({ ...recorded, event })
  }
  return checker
}

const onEvents =
  <K extends Event['kind']>(
    kind: K,
    change: (event: Extract<Event, { kind: K }>) => Event[],
  ): Tamper =>
  (event) =>
    event.kind === kind ? change(event as Extract<Event, { kind: K }>) : [event]

/** Replaces text in the JSON form of events. */
const replacing = (kind: Event['kind'], from: string | RegExp, to: string): Tamper =>
  onEvents(kind, (event) => [JSON.parse(JSON.stringify(event).replace(from, to))])

/** Makes every member a learner, and raises the limit to allow that. */
const asLearners: Tamper = (event) =>
  event.kind === 'api.state-loaded'
    ? [{ ...event, maxLearners: 9 }]
    : replacing('api.applied', '"isLearner":false', '"isLearner":true')(event)

/** Changes every `Ready` that has the entry at index 12, which is of the first leader's term. */
const changingReady = (change: (ready: Ready) => Partial<Ready>): Tamper =>
  onEvents('raft.ready', (event) => {
    const isChosen = event.ready.entries.some(({ index }) => index === 12)
    return [isChosen ? { ...event, ready: { ...event.ready, ...change(event.ready) } } : event]
  })

const changingMessages = (
  kind: Message['kind'],
  change: (message: Message) => Partial<Message>,
): Tamper =>
  onEvents('raft.messages-sent', (event) => {
    const messages = event.messages.map((one) =>
      one.kind === kind ? { ...one, ...change(one) } : one,
    )
    return [{ ...event, messages }]
  })

/** Sends the responses of a type that contain `text` that many times. */
const repeating = (name: MessageName, text: string, times: number): Tamper =>
  onEvents('api.sent', (event) => {
    const isChosen = event.response.name === name && JSON.stringify(event).includes(text)
    return Array(isChosen ? times : 1).fill(event)
  })

/** Turns the failure of the calls of a method into a success. */
function succeedingWith(method: string): Tamper {
  const chosen = EVENTS.flatMap(({ event }) =>
    event.kind === 'api.received' && event.method.endsWith(method) ? event : [],
  )
  return onEvents('api.failed', (event) => {
    const { exchange, source } = event
    const isChosen = chosen.some(
      (call) => call.exchange === exchange && call.source.member === source.member,
    )
    const response = typedMessage('HeaderResponse', {})
    return [isChosen ? { kind: 'api.sent', exchange, source, response } : event]
  })
}

const checkpointAfter = (renewal: Extract<Event, { kind: 'lease.renewed' }>, seconds: number) =>
  ({ ...renewal, kind: 'lease.checkpointed', seconds }) as const

test('every invariant has something to check, and holds', () => {
  const checker = check((event) => [event])

  expect(checker.violations).toEqual([])
  expect(checker.results.filter(({ checked }) => checked === 0)).toEqual([])
})

test.each<readonly [string, string, Tamper, RegExp]>(
  sampleCases([
    [
      'kv-matches-model',
      'a comparison is always true',
      replacing('api.sent', '"succeeded":false', '"succeeded":true'),
      /a Txn returned succeeded true instead of unset/,
    ],
    [
      'kv-matches-model',
      'a read returns a wrong version',
      replacing('api.sent', /("RangeResponse".*"version":)3/, '$12'),
      /a Range of a returned kvs\[0\].version 2 instead of 3/,
    ],
    [
      'kv-matches-model',
      'the log holds another request than the client sent',
      replacing('api.received', '"value":"2"', '"value":"two"'),
      /a Put of a was committed with value "2" instead of "two"/,
    ],
    [
      'kv-matches-model',
      'a put is committed twice',
      onEvents('api.applied', (event) => [
        event,
        { ...event, index: event.index + 0.5, exchange: 0 },
      ]),
      /committed more often than clients sent it/,
    ],
    [
      'revisions-increase',
      'a linearizable read is stale',
      replacing('api.sent', /("RangeResponse".*"revision":)\d+/, '$13'),
      /a Range returned revision 3, although m\d had returned revision \d+ before/,
    ],
    [
      'watch-reliable',
      'an event is skipped',
      repeating('WatchResponse', '"kv":{"key":"a","createRevision":2,"modRevision":3', 0),
      /missed the put of a at revision 3/,
    ],
    [
      'watch-reliable',
      'the last event never comes',
      repeating('WatchResponse', '"modRevision":4', 0),
      /missed the put of a at revision 4/,
    ],
    [
      'watch-reliable',
      'an event is repeated',
      repeating('WatchResponse', '"modRevision":4', 2),
      /repeated or unexpected event for a at revision 4/,
    ],
    [
      'watch-reliable',
      'prev_kv is missing',
      replacing('api.sent', /"prevKv"/, '"other"'),
      /got prevKv.key unset instead of "a"/,
    ],
    [
      'watch-reliable',
      'progress is reported past an event',
      replacing('api.sent', /"events":\[.*"modRevision":4.*\]/, '"events":[]'),
      /notified of progress to revision 4, but missed/,
    ],
    [
      'lease-matches-model',
      'a lease does not list its key',
      replacing('lease.answered', '"keys":["b"]', '"keys":[]'),
      /LeaseTimeToLive returned keys.length 0 instead of 1/,
    ],
    [
      'lease-matches-model',
      "a response differs from the leader's answer",
      replacing('api.sent', '"keys":["b"]', '"keys":[]'),
      /LeaseTimeToLive returned the TTL 1 for lease 0{15}3, which no leader has given/,
    ],
    [
      'lease-matches-model',
      'a forwarded keep-alive does not find a lease that exists',
      replacing('lease.answered', /("renew".*"ttl":)2/, '$10'),
      /LeaseKeepAlive did not find lease 0{15}3/,
    ],
    [
      'lease-matches-model',
      'a forwarded keep-alive returns another TTL than the leader',
      replacing('api.sent', /("LeaseKeepAliveResponse".*"ttl":)2/, '$13'),
      /LeaseKeepAlive returned the TTL 3 for lease 0{15}3, which no leader has given/,
    ],
    [
      'voters-match-log',
      'Raft has lost a voter',
      replacing('api.applied', /("raftVoters":\{"ids":\[)"\w+",/, '$1'),
      /Raft has the voters \[\w+ \w+\], although the log up to index \d+ implies \[\w+ \w+ \w+\]/,
    ],
    [
      'lease-matches-model',
      'a keep-alive does not reach the leader',
      onEvents('lease.renewed', () => []),
      /no leader renewed lease 0{15}3/,
    ],
    [
      'lease-never-early',
      'a lease expires early',
      replacing('api.applied', '"ttl":2', '"ttl":4'),
      /lease 0{15}3 expired \d+ us early/,
    ],
    [
      'lease-expires',
      'a lease never expires',
      (event) => (/lease\.scanned|lease-revoke/.test(JSON.stringify(event)) ? [] : [event]),
      /the revocation of lease 0{15}3 is \d+ us overdue/,
    ],
    [
      'lease-expires',
      'a checkpoint is not taken',
      onEvents('api.state-loaded', (event) => [
        { ...event, checkpoints: 'persisted', limits: { leaseCheckpointSeconds: 1 } },
      ]),
      /the checkpoint of lease 0{15}1 is overdue/,
    ],
    [
      'lease-never-early',
      'a checkpoint shortens a lease',
      onEvents('lease.renewed', (event) => [event, checkpointAfter(event, 1)]),
      /lease 0{15}3 was checkpointed with 1 s left instead of 2 s/,
    ],
    [
      'lease-expires',
      'a checkpoint extends a lease',
      onEvents('lease.renewed', (event) => [event, checkpointAfter(event, 3)]),
      /lease 0{15}3 was checkpointed with 3 s left instead of 2 s/,
    ],
    [
      'kv-matches-model',
      'a key is deleted in a nested transaction and put outside it',
      replacing(
        'api.applied',
        /"requestPut":\{"key":"y".*?\}/,
        '"requestTxn":{"compare":[],"failure":[],"success":[{"requestDeleteRange":{"key":"x","rangeEnd":""}}]}',
      ),
      /writes a key twice/,
    ],
    [
      'lock-exclusive',
      'a lock is granted before it is released',
      replacing('api.applied', /("delete-range".*)"l\/1"/, '$1"other"'),
      /succeeded for l\/2, although the older l\/1 exists/,
    ],
    [
      'lock-handed-over',
      'a waiter is not woken',
      repeating('LockResponse', 'l/2', 0),
      /a Lock is still waiting, although it is the turn of l\/2/,
    ],
    [
      'auth-enforced',
      'an anonymous put is executed',
      replacing('api.applied', '"refusal":"user-name-empty"', '"other":0'),
      /user "" was allowed a forbidden put/,
    ],
    [
      'auth-enforced',
      'an anonymous caller may defragment',
      succeedingWith('Defragment'),
      /user "" was allowed a forbidden Defragment/,
    ],
    [
      'auth-enforced',
      'a wrong password is accepted',
      replacing('api.received', /(Authenticate.*)secret/, '$1guess'),
      /a wrong password of user "root" was accepted/,
    ],
    [
      'membership-matches-model',
      'a voter is listed as a learner',
      replacing('api.sent', '"isLearner":false', '"isLearner":true'),
      /a MemberList listed .*\(learner\)/,
    ],
    [
      'raft-quorum',
      'a leader has no votes',
      replacing('raft.messages-sent', '"vote-resp"', '"other"'),
      /was elected without the votes of a majority/,
    ],
    [
      'raft-quorum',
      'a commit has no acknowledgements',
      replacing('raft.messages-sent', /"app-resp"/g, '"other"'),
      /committed index \d+, which no majority has acknowledged/,
    ],
    [
      'raft-promises-kept',
      'acknowledged entries are lost in a restart',
      replacing('api.state-loaded', /"lastIndex":\d+/, '"lastIndex":3'),
      /restarted with a log up to index 3, after acknowledging/,
    ],
    [
      'raft-promises-kept',
      'a late append truncates the log',
      onEvents('raft.ready', (event) => {
        const entries = event.ready.entries.map((entry) => ({ ...entry, index: entry.index - 2 }))
        return entries[0]?.index === 10
          ? [{ ...event, ready: { ...event.ready, entries } }]
          : [event]
      }),
      /cut its log back to index 10, after acknowledging index 11/,
    ],
    [
      'raft-quorum',
      'a leader reads without asking anyone',
      onEvents('raft.confirmation-received', () => []),
      /served a read that no majority had confirmed/,
    ],
    [
      'raft-quorum',
      'a leader returns an outdated read index',
      replacing('raft.ready', /("read-index-resp".*?"index":)\d\d/, '$19'),
      /served a read at an index below its commit index/,
    ],
    ['raft-quorum', 'a learner campaigns', asLearners, /a learner stood for election/],
    ['membership-matches-model', 'a learner accepts writes', asLearners, /a learner accepted a /],
    [
      'kv-matches-model',
      'members hash one revision differently',
      onEvents('api.sent', (event) => {
        const fields = { ...event.response.fields, hash: event.source.clockUs }
        const isHash = event.response.name === 'HashKVResponse'
        return [isHash ? { ...event, response: { ...event.response, fields } } : event]
      }),
      /a HashKV of revision 4 returned \d+, but m\d returned/,
    ],
    [
      'kv-matches-model',
      'a transaction puts one key twice',
      replacing('api.applied', '"key":"y"', '"key":"x"'),
      /a Txn was committed, although it writes a key twice/,
    ],
    [
      'watch-reliable',
      'progress goes backwards',
      onEvents('api.sent', (event) => {
        const response = typedMessage('WatchResponse', { header: { revision: 2 } })
        const isLast = /WatchResponse.*"modRevision":4/.test(JSON.stringify(event))
        return isLast ? [event, { ...event, response }] : [event]
      }),
      /notified of progress to revision 2, but is already at 4/,
    ],
    [
      'lease-expires',
      'the revocation of a lease is lost',
      (event) =>
        event.kind === 'api.applied' && /lease-revoke/.test(JSON.stringify(event)) ? [] : [event],
      /lease 0{15}3 expired, but was not revoked/,
    ],
    [
      'raft-promises-kept',
      'a follower does not wait for its disk',
      onEvents('raft.messages-sent', (event) => [{ ...event, isAfterSync: false }]),
      /sent a vote or an acknowledgement before it was on disk/,
    ],
    [
      'raft-quorum',
      'a read uses the read index of another',
      replacing('raft.read-requested', '"token":"', '"token":"other'),
      /a Range was served without a read index that was requested after it arrived/,
    ],
    [
      'raft-quorum',
      'a term starts without a candidate',
      replacing(
        'raft.ready',
        /"hardState":\{"term":2,"vote":\d+/,
        '"hardState":{"term":9,"vote":0',
      ),
      /entered term 9, in which nobody has campaigned/,
    ],
    [
      'raft-quorum',
      'a heartbeat commits entries that may not match',
      replacing('raft.ready', /"kind":"app"(.*?)"to":\d+/, '"kind":"heartbeat"$1"to":7'),
      /told a member to commit index \d+, although it has acknowledged nothing/,
    ],
    [
      'raft-promises-kept',
      'a term goes back',
      changingReady(() => ({ hardState: { term: 1, vote: 0, commit: 11 } })),
      /went back from term 2 to term 1/,
    ],
    [
      'raft-promises-kept',
      'a commit index goes back',
      changingReady(() => ({ hardState: { term: 2, vote: 0, commit: 3 } })),
      /lowered its commit index from \d+ to 3/,
    ],
    [
      'raft-promises-kept',
      'a leader rewrites its log',
      changingReady(({ entries }) => ({
        entries: entries.map((entry) => ({ ...entry, index: 11 })),
      })),
      /the leader of term 2 overwrote its own entry at index 11/,
    ],
    [
      'raft-promises-kept',
      'a follower obeys a member that does not lead',
      changingMessages('app-resp', ({ from }) => ({ to: from })),
      /acknowledged a message from a member that is not the leader of term 2/,
    ],
    [
      'raft-quorum',
      'a member outside the configuration campaigns',
      (event) => (event.kind === 'api.applied' && event.command.api === 'members' ? [] : [event]),
      /a member that is not a voter stood for election/,
    ],
    [
      'raft-quorum',
      'a candidate overrides the leader unasked',
      changingMessages('vote', () => ({ context: 'CampaignTransfer' })),
      /forced an election in term 2, although no leader had transferred/,
    ],
    [
      'raft-quorum',
      'leadership goes to a member that is behind',
      changingMessages('timeout-now', ({ from }) => ({ to: from })),
      /transferred leadership to a member that had not acknowledged index/,
    ],
    [
      'raft-quorum',
      'a leader accepts proposals during a transfer',
      (event) => [
        'source' in event && 'leaderTerm' in Object(event.source)
          ? { ...event, source: { ...Object(event.source), isTransferring: true } }
          : event,
      ],
      /accepted a proposal while it was transferring leadership/,
    ],
  ]),
)('%s fails if %s', (name, _, tamper, message) => {
  const violations = check(tamper).violations.filter(({ invariant }) => invariant === name)

  expect(violations.map((violation) => violation.message).join('\n')).toMatch(message)
})

test('watch-reliable has no deadline while the client does not read', () => {
  const withoutLastEvent = repeating('WatchResponse', '"modRevision":4', 0)
  const checker = check((event) =>
    event.kind === 'api.sent' && withoutLastEvent(event).length === 0
      ? [{ kind: 'api.paused', exchange: event.exchange, source: event.source, isPaused: true }]
      : [event],
  )

  expect(checker.violations).toEqual([])
})

test('the clients of two clusters have no linearizable history, though each cluster is correct', () => {
  const run = startMembers(1)
  const url = 'http://10.0.0.1:2379'
  for (const value of ['1', '2']) callRpc(run, 'm1', 'etcdserverpb.KV/Put', { key: 'a', value })
  expect(run.v3Linearizability()).toEqual({ kind: 'linearizable', operations: 2 })

  run.applyAction({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  const args = ['--data-dir=/new', `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`]
  run.applyAction({ kind: 'start', machine: 'm1', program: 'etcd', env: {}, args })
  run.runUntil(run.now + seconds(5))
  callRpc(run, 'm1', 'etcdserverpb.KV/Range', { key: 'a' })

  expect(run.violations()).toEqual([])
  expect(run.v3Linearizability()).toMatchObject({ kind: 'violated' })
})

test('a lease that is renewed just after an election expires after its TTL, not later', () => {
  const run = startMembers(1, ['--election-timeout=3000'])
  callRpc(run, 'm1', 'etcdserverpb.Lease/LeaseGrant', { id: '1', ttl: 5 })
  run.applyAction({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  run.applyAction({ kind: 'respawn', machine: 'm1' })
  run.runUntil(run.now + ms(100))
  run.runUntil(() => run.members()[0]?.view.role === 'leader')
  startCall(run, 'm1', 'etcdserverpb.Lease/LeaseKeepAlive', { id: '1' })
  run.runUntil(run.now + seconds(7))

  const { messages } = callRpc(run, 'm1', 'etcdserverpb.Lease/LeaseLeases', {})
  expect(messages).toMatchObject([{ leases: [] }])
  expect(run.violations()).toEqual([])
})

test('a lease that a new leader applies together with its first entry gets no extra time', () => {
  const run = startMembers(3)
  const leader = run.members().find(({ view }) => view.role === 'leader')?.machine ?? ''
  const [next = '', laggard = ''] = ['m1', 'm2', 'm3'].filter((name) => name !== leader)
  run.applyAction({ kind: 'kill', machine: laggard, program: 'etcd', signal: 'SIGKILL' })
  callRpc(run, leader, 'etcdserverpb.KV/Put', { key: 'a' })
  run.applyAction({ kind: 'crash', machine: leader, disk: 'kept' })
  run.applyAction({ kind: 'respawn', machine: laggard })
  // The laggard rejects the first append so late that the next one has both entries.
  run.applyAction({ kind: 'delay', from: laggard, to: next, byUs: ms(100) })
  run.runUntil(() => run.members().some(({ view }) => view.role === 'leader'))
  callRpc(run, next, 'etcdserverpb.Lease/LeaseGrant', { id: '1', ttl: 5 })

  const { messages } = callRpc(run, next, 'etcdserverpb.Lease/LeaseTimeToLive', { id: '1' })
  expect(messages).toMatchObject([{ ttl: 4 }])
  expect(run.violations()).toEqual([])
})

test.each([
  [1, 'leader'],
  [3, 'follower'],
])('watch-reliable reports a lost deletion in an idle cluster of %i', (cluster, to) => {
  const steps = [
    { at: '8s', etcdctl: 'put k 1' },
    { at: '9s', etcdctl: 'del k' },
    { at: '10s', etcdctl: { run: 'watch k --rev=3', to } },
  ]
  const idle = scenario({ 'etcd-version': '3.6', cluster, steps, duration: '11s' })

  expect(runScenario(idle).violations).toEqual([])
  expect(runScenario(idle, { bugs: ['watch-skips-history'] }).violations).toMatchObject([
    { message: expect.stringContaining('missed the deletion of k at revision 3') },
  ])
})

test('a deletion that etcd 3.4 has compacted away may still be missing after an upgrade', () => {
  const run = startMembers(1, ['--snapshot-count=1'])
  callRpc(run, 'm1', 'etcdserverpb.KV/Put', { key: 'a' })
  callRpc(run, 'm1', 'etcdserverpb.KV/DeleteRange', { key: 'a' })
  callRpc(run, 'm1', 'etcdserverpb.KV/Compact', { revision: 3 })
  callRpc(run, 'm1', 'etcdserverpb.KV/Put', { key: 'a' })
  run.applyAction({ kind: 'upgrade', machine: 'm1', etcdVersion: '3.5' })
  run.runUntil(run.now + seconds(5))
  const createRequest = { key: 'a', startRevision: 3 }
  const watch = startCall(run, 'm1', 'etcdserverpb.Watch/Watch', { createRequest })
  run.runUntil(run.now + seconds(1))

  expect(watch.received().messages.at(-1)?.events).toMatchObject([{ kv: { modRevision: 4 } }])
  expect(run.violations()).toEqual([])
})

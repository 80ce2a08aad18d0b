// What a member does while its database is held: in Raft, with leases, members and snapshots, when it
// stops, and in its log. The expectations come from measurements of etcd 3.4.23 to 3.7.1, with strace
// holding an fsync, and from their source. blocked-member.ts has the timeline.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { rewind } from '../../../src/harness/engine/rewind.ts'
import type { Simulation } from '../../../src/index.ts'
import { countEvents } from '../../support/event-count.ts'
import {
  ALL,
  answerTo,
  block,
  casesOf,
  containing,
  curl,
  END,
  etcdctl,
  FROM_3_5,
  finish,
  grant,
  logOf,
  memberAt,
  put,
  QUEUED_WRITE,
  rpc,
  schedule,
  simulate,
  start,
  type TestStep,
  timesOf,
} from './blocked-member.ts'

const EVERY_CASE = casesOf(ALL)
/** For behaviour that was measured on these two releases. */
const MEASURED = casesOf(['3.5', '3.7'])
/** For behaviour that the source of all releases has in common. */
const EACH_RELEASE = [
  ...casesOf(['3.4', '3.6'], ['defrag']),
  ...casesOf(['3.5', '3.7'], ['commit']),
]

const crash = (at: number, machine: string): TestStep => ({ at: `${at}s`, crash: machine })

/** Adds a member that never starts. */
const addMember = (at: number, to: string, number: number, isLearner = false): TestStep => {
  const member = { peerUrls: [`http://10.10.10.${number}:2380`], isLearner }
  return rpc(at, to, 'etcdserverpb.Cluster/MemberAdd', member, `add m${number}`)
}

/** Returns the seconds at which a member applied the write of a key. */
const appliedAt = (run: Simulation, machine: string, key: string) =>
  timesOf(run, 'kv.changed', { machine, key })

const electionsOf = (run: Simulation, machine?: string) =>
  timesOf(run, 'raft.became-leader', machine === undefined ? {} : { machine })

const between = (from: number, to: number) =>
  expect.toSatisfy((at: number) => at >= from && at <= to, `between ${from} and ${to}`)

describe('Raft on a blocked member', () => {
  test.for(MEASURED)('keeps leading (%s, %s)', ([version, hold]) => {
    const run = start(version, [...block('m1', hold), QUEUED_WRITE])

    expect(memberAt(run, 29, 'm1')).toMatchObject({ role: 'leader', isBlocked: true })
    expect(electionsOf(finish(run))).toEqual([])
  })

  test.for(MEASURED)('keeps acknowledging entries (%s, %s)', ([version, hold]) => {
    const steps = [...block('m2', hold), QUEUED_WRITE, crash(12, 'm3'), put(20, 'm1', '/a', 'it')]

    expect(answerTo(simulate(version, steps, { duration: '21s' }), 'it')).toEqual([20, 'OK'])
  })

  // The loser misses a write, so that only the winner can succeed m1.
  describe.for([
    ['votes', 'm3', 'm2'],
    ['wins an election', 'm2', 'm3'],
  ] as const)('%s', ([, winner, loser]) => {
    test.for(MEASURED)('after the leader has crashed (%s, %s)', ([version, hold]) => {
      const run = simulate(version, [
        ...block('m2', hold),
        QUEUED_WRITE,
        { at: '12s', partition: [['m1'], [loser]] },
        put(12.1, 'm1', '/a'),
        crash(12.3, 'm1'),
      ])

      expect(electionsOf(run, winner)).toEqual([between(13, 20)])
    })
  })

  test.for(MEASURED)('accepts a transfer of leadership (%s, %s)', ([version, hold]) => {
    const transfer = etcdctl(12, 'm1', 'move-leader $m2')
    const run = simulate(version, [...block('m2', hold), QUEUED_WRITE, transfer], {
      duration: '13s',
    })

    expect(electionsOf(run, 'm2')).toEqual([12])
  })
})

describe('leases', () => {
  /** Grants a lease of 5 s, whose ID is the number of the member through which it is renewed. */
  const renewedThrough = (machine: string): TestStep[] => [
    grant(8, 'm1', machine.slice(1), 5),
    etcdctl(8.5, machine, `lease keep-alive ${machine.slice(1)}`),
  ]
  const expiryOf = (run: Simulation, id: number) =>
    timesOf(run, 'lease.expired', { lease: String(id).padStart(16, '0') })

  test.for(EVERY_CASE)(
    'a blocked leader revokes a lease on time, although its client renews it (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [
        ...renewedThrough('m2'),
        etcdctl(8.5, 'm2', 'put /owner me --lease=2'),
        ...block('m1', hold),
        QUEUED_WRITE,
      ])

      // The last renewal is at most 2 s before the queued write.
      expect(expiryOf(run, 2)).toEqual([between(14, 16.5)])
      expect(appliedAt(run, 'm2', '/owner')).toEqual(expiryOf(run, 2))
    },
  )

  test.for(EACH_RELEASE)(
    'the first revocation fills the queue of a blocked leader, so all leases expire (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [
        ...['m1', 'm2', 'm3'].flatMap(renewedThrough),
        ...block('m1', hold),
      ])

      expect([1, 2, 3].map((id) => expiryOf(run, id))).toEqual([
        [between(13.5, 15.5)],
        [between(16.5, 21)],
        [between(16.5, 21)],
      ])
    },
  )

  test.for(MEASURED)(
    'a blocked follower loses only the leases that are renewed through it (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [
        ...['m1', 'm2', 'm3'].flatMap(renewedThrough),
        ...block('m2', hold),
      ])

      expect([1, 2, 3].map((id) => expiryOf(run, id))).toEqual([[], [between(13.5, 15.5)], []])
    },
  )

  test.for([...EACH_RELEASE, ['3.5', 'defrag'] as const])(
    'a grant at the head of the queue holds the lessor, so that no lease expires (%s, %s)',
    ([version, hold]) => {
      const steps = [grant(9, 'm1', '1', 5), ...block('m1', hold), grant(11, 'm3', '2', 60)]

      // On 3.5, a defragmentation stops the grant earlier, at its quota check.
      const isLocked = version !== '3.5' || hold === 'commit'
      expect(expiryOf(simulate(version, steps), 1)).toEqual([
        isLocked ? between(END, END + 0.5) : between(14, 14.5),
      ])
    },
  )

  test.for([
    ['3.4', 'does not hold', 14],
    ['3.7', 'holds', END],
  ] as const)('on %s, the commit after a revocation %s the lessor', ([version, , expiry]) => {
    const run = simulate(version, [
      grant(8, 'm1', '2', 60),
      grant(9, 'm1', '1', 5),
      { at: '9.9s', 'slow-disk': { machine: 'm1', by: '20s', file: 'database' }, duration: '1s' },
      rpc(10, 'm3', 'etcdserverpb.Lease/LeaseRevoke', { id: '2' }),
    ])

    expect(expiryOf(run, 1)).toEqual([between(expiry, expiry + 0.5)])
  })

  describe.for([
    ['a grant', 'falls silent', grant(11, 'm3', '2', 60), [19.5, containing('code 14')]],
    ['a put', 'goes on acknowledging', QUEUED_WRITE, [12.5, 'OK']],
  ] as const)('with %s at the head of its queue, a leader %s', ([, , head, answer]) => {
    test.for(ALL)('when it steps down (%s)', (version) => {
      const steps = [...block('m1', 'commit'), head, crash(12.3, 'm3'), put(12.5, 'm2', '/a', 'it')]
      const run = start(version, steps, { duration: '20s' })
      // `etcdctl move-leader` would hang, because it first asks for the status.
      const targetId = BigInt(`0x${memberAt(run, 11, 'm2')?.id}`).toString()
      schedule(run, rpc(12, 'm1', 'etcdserverpb.Maintenance/MoveLeader', { targetId }))

      expect(electionsOf(finish(run), 'm2')).toEqual([12])
      expect(answerTo(run, 'it')).toEqual(answer)
    })
  })

  test.for(EACH_RELEASE)(
    'a new leader counts the TTL and an election timeout once it has caught up (%s, %s)',
    ([version, hold]) => {
      const transfer = etcdctl(12, 'm1', 'move-leader $m2')
      const steps = [grant(9, 'm1', '1', 5), ...block('m2', hold), QUEUED_WRITE, transfer]
      const run = simulate(version, steps, { duration: '38s' })

      expect(expiryOf(run, 1)).toEqual([between(END + 6, END + 6.5)])
    },
  )
})

describe('membership changes', () => {
  test.for(casesOf(['3.4', '3.5', '3.7']))(
    'a follower with a queued change leaves the quorum, but logs nothing and reports a leader (%s, %s)',
    ([version, hold]) => {
      const run = simulate(
        version,
        [
          ...block('m2', hold),
          QUEUED_WRITE,
          addMember(12, 'm1', 4, true),
          crash(20, 'm3'),
          put(20.5, 'm1', '/a'),
          curl(28, 'm2', '2379/metrics', 'metrics'),
          put(38, 'm1', '/b', 'later'),
        ],
        { duration: '39s' },
      )

      expect(timesOf(run, 'membership.queued', { machine: 'm2' })).toEqual([12])
      expect(appliedAt(run, 'm1', '/a').filter((at) => at < END)).toEqual([])
      expect(logOf(run, 'm2', 11, 20)).toEqual([])
      expect(answerTo(run, 'metrics')).toEqual([28, containing('\netcd_server_has_leader 1\n')])
      expect(answerTo(run, 'later')).toEqual([38, 'OK'])
    },
  )

  test.for(MEASURED)(
    'a leader with a change behind a write goes on with its old voters (%s, %s)',
    ([version, hold]) => {
      const run = start(version, [
        ...block('m1', hold),
        QUEUED_WRITE,
        addMember(12, 'm2', 4),
        crash(13, 'm3'),
        put(20, 'm2', '/a', 'two of four'),
      ])

      expect(memberAt(run, 29, 'm1')?.raftConfiguration?.count).toBe(3)
      expect(memberAt(run, 29, 'm2')?.raftConfiguration?.count).toBe(4)
      expect(answerTo(finish(run), 'two of four')).toEqual([20, 'OK'])
    },
  )

  const additionAtHead = [
    addMember(12, 'm2', 4, true),
    curl(13, 'm1', '2380/members', 'members'),
    curl(13, 'm1', '2380/version', 'version'),
    rpc(13, 'm1', 'etcdserverpb.Cluster/MemberList', {}, 'list'),
  ]

  test.for(casesOf(['3.4', '3.5']))(
    'an addition at the head of the queue holds the member list, which silences a leader (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [...block('m1', hold), ...additionAtHead])

      expect(electionsOf(run)[0]).toEqual(between(13, 16))
      for (const id of ['members', 'version', 'list']) expect(answerTo(run, id)?.[0]).toBe(END)
    },
  )

  test.for(casesOf(['3.6', '3.7']))(
    'an addition at the head of the queue blocks before it takes the member list (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [...block('m1', hold), ...additionAtHead])

      expect(electionsOf(run)).toEqual([])
      for (const id of ['members', 'list']) expect(answerTo(run, id)?.[0]).toBe(13)
    },
  )

  describe.for([
    ['at the head of its queue silence a leader', [], true],
    ['behind a write do not silence a leader', [QUEUED_WRITE], false],
  ] as const)('the attributes of a restarted member', ([name, queued, isSilent]) => {
    test.for(ALL)(`${name} (%s)`, (version) => {
      const run = simulate(version, [
        ...block('m1', 'commit'),
        ...queued,
        // systemd restarts it at 22 s.
        { at: '12s', kill: 'm3' },
        curl(26, 'm1', '2380/members', 'members'),
      ])

      expect(electionsOf(run)).toEqual(isSilent ? [between(23, 27)] : [])
      expect(answerTo(run, 'members')?.[0]).toBe(isSilent ? END : 26)
    })
  })

  test.for(EACH_RELEASE)(
    'from 3.5 on, a lagging leader fails a promotion after 1 s (%s, %s)',
    ([version, hold]) => {
      const run = start(version, [addMember(9, 'm1', 4, true), ...block('m1', hold), QUEUED_WRITE])
      run.runUntil(seconds(10))
      const [learner] = [...run.trace.from(1)].flatMap(({ event }) =>
        event.kind === 'member.learner-added' ? [event.peerId] : [],
      )
      run.apply({ at: '12s', etcdctl: { run: `member promote ${learner}`, to: 'm1' }, as: 'it' })

      expect(answerTo(finish(run), 'it')).toEqual(
        version === '3.4'
          ? [12, containing('can only promote a learner member which is in sync with leader')]
          : [13, containing('request timed out, waiting for the applied index took too long')],
      )
    },
  )

  describe.for([
    ['leader', 'm1'],
    ['follower', 'm2'],
  ] as const)('a removed %s', ([, machine]) => {
    test.for(EACH_RELEASE)('exits only after the block (%s, %s)', ([version, hold]) => {
      const run = simulate(version, [
        ...block(machine, hold),
        QUEUED_WRITE,
        etcdctl(12, 'm3', `member remove $${machine}`),
        curl(20, machine, '2380/members', 'members'),
      ])

      expect(timesOf(run, 'member.removed', { machine: 'm3' })).toEqual([12])
      expect(answerTo(run, 'members')).toEqual([20, containing(`"name":"${machine}"`)])
      expect(timesOf(run, 'process.exited', { machine, program: 'etcd', code: 0 })).toEqual([
        between(END, END + 1),
      ])
    })
  })

  describe('three additions of members that never start', () => {
    const additions = [4, 5, 6].map((number) => addMember(8 + number, 'm1', number))

    test.for(ALL)('are refused by a healthy leader before they cost the quorum (%s)', (version) => {
      const run = simulate(version, additions, { duration: '16s' })

      expect(answerTo(run, 'add m4')).toEqual([12, 'OK'])
      expect(answerTo(run, 'add m6')).toEqual([
        14,
        expect.stringMatching(/unhealthy cluster|not enough started members/),
      ])
    })

    test.for(EACH_RELEASE)(
      'pass the check against the old member list, and cost the quorum (%s, %s)',
      ([version, hold]) => {
        const steps = [...block('m1', hold), QUEUED_WRITE, ...additions]
        const run = simulate(version, steps, { duration: '35s' })

        expect(timesOf(run, 'member.added', { machine: 'm2' })).toEqual([12, 13, 14])
        expect(run.members().map(({ view }) => view.role)).not.toContain('leader')
      },
    )
  })
})

describe('snapshots', () => {
  const SHORT_LOG = {
    cluster: { size: 3, flags: ['--snapshot-count=20', '--pre-vote'] },
    limits: { 'catch-up-entries': 2 },
  }
  /** Writes enough for one snapshot. */
  const writes = (at: number, to = 'm1') =>
    Array.from({ length: 25 }, (_, index) => put(at + index / 50, to, '/filler'))

  /** m2 misses those writes for 2 s. Its connections are reset, so they are not retransmitted. */
  const fallBehind = (at: number): TestStep[] => [
    { at: `${at}s`, isolate: 'm2', duration: '2s' },
    ...writes(at + 0.5),
    { at: `${at + 1.5}s`, 'reset-connections': 'm2' },
  ]

  test.for(EACH_RELEASE)('a leader sends one only after the block (%s, %s)', ([version, hold]) => {
    const run = simulate(version, [...fallBehind(8.5), ...block('m1', hold)], SHORT_LOG)

    expect(timesOf(run, 'raft.snapshot-sent')).toEqual([END])
  })

  test.for(MEASURED)(
    'a follower restores one in Raft, falls silent, and installs it after the block (%s, %s)',
    ([version, hold]) => {
      const steps = [...block('m2', hold), QUEUED_WRITE, ...fallBehind(11.5)]
      const run = start(version, [...steps, crash(25, 'm3'), put(25.5, 'm1', '/a')], SHORT_LOG)
      const leader = memberAt(run, 24, 'm1')
      const follower = memberAt(run, 24, 'm2')

      expect(follower?.commitIndex).toBe(leader?.commitIndex)
      expect(follower?.getV3?.('/filler')).toBeUndefined()
      expect(memberAt(run, 29.5, 'm1')?.getV3?.('/a')).toBeUndefined()
      expect(memberAt(run, END + 0.5, 'm2')?.getV3?.('/filler')).toBe('blue')
      finish(run)
    },
  )

  test.for(EACH_RELEASE)(
    'a follower whose apply loop has reached one goes on acknowledging (%s, %s)',
    ([version, hold]) => {
      const steps = [...block('m2', hold), ...fallBehind(11.5), crash(25, 'm3')]
      const run = start(version, [...steps, put(25.5, 'm1', '/a', 'it')], SHORT_LOG)

      expect(memberAt(run, 29.5, 'm2')?.getV3?.('/filler')).toBeUndefined()
      expect(answerTo(finish(run), 'it')).toEqual([25.5, 'OK'])
    },
  )

  test.for(ALL)('Raft sees one only after its download has been synced (%s)', (version) => {
    const slow: TestStep = { at: '9s', 'slow-disk': { machine: 'm2', by: '3s', file: 'snapshot' } }
    const run = start(version, [slow, ...fallBehind(11.5)], SHORT_LOG)
    const before = memberAt(run, 12, 'm2')?.commitIndex
    let isSent = false
    run.once('raft.snapshot-sent', () => {
      isSent = true
    })
    run.runUntil(() => isSent)
    const sentAt = run.now / seconds(1)

    expect(memberAt(run, sentAt + 2.9, 'm2')?.commitIndex).toBe(before)
    expect(memberAt(run, sentAt + 3.1, 'm2')?.commitIndex).toBeGreaterThan(before ?? 0)
    finish(run)
  })

  describe.for([
    ['snapshot', 'serves', 12],
    ['database', 'holds', END],
  ] as const)('a member whose own snapshot waits for the %s file', ([file, verb, readAt]) => {
    test.for(ALL)(
      `${verb} serializable reads, and applies only beside a background write (%s)`,
      (version) => {
        const flags = ['--snapshot-count=20', '--backend-batch-interval=1m']
        const run = simulate(
          version,
          [
            { at: '9.9s', 'slow-disk': { machine: 'm2', by: '19.8s', file }, duration: '1s' },
            ...writes(10),
            QUEUED_WRITE,
            rpc(12, 'm2', 'etcdserverpb.KV/Range', { key: '/a', serializable: true }, 'read'),
          ],
          { cluster: { size: 3, flags } },
        )

        expect(answerTo(run, 'read')).toEqual([readAt, 'OK'])
        const isInBackground = file === 'snapshot' && version < '3.6'
        expect(appliedAt(run, 'm2', '/queued')).toEqual([isInBackground ? 11 : END])
        expect(timesOf(run, 'raft.snapshot-taken', { machine: 'm2' })).toEqual([END])
      },
    )
  })
})

describe('stopping a blocked member', () => {
  const terminate = (machine: string): TestStep => ({
    at: '12s',
    kill: { machine, signal: 'SIGTERM' },
  })

  test.for(ALL)(
    'after SIGTERM, a leader closes its client port, hands over and falls silent (%s)',
    (version) => {
      const run = simulate(version, [
        ...block('m1', 'commit'),
        QUEUED_WRITE,
        terminate('m1'),
        curl(13, 'm1', '2379/metrics', 'client'),
        { at: '14s', crash: 'm3' },
        put(15, 'm2', '/a'),
      ])

      expect(answerTo(run, 'client')).toEqual([13, 'refused'])
      expect(electionsOf(run)).toEqual([12])
      expect(appliedAt(run, 'm2', '/a')).toEqual([])
    },
  )

  describe.for(['m1', 'm2'])('%s', (machine) => {
    test.for(ALL)('exits when the block ends, and from 3.5 on 1 s later (%s)', (version) => {
      const run = simulate(version, [...block(machine, 'commit'), QUEUED_WRITE, terminate(machine)])

      expect(timesOf(run, 'process.exited', { machine, signal: 'SIGTERM' })).toEqual([
        version === '3.4' ? END : END + 1,
      ])
    })
  })

  test.for(ALL)('a removed member exits only after the fsync of its WAL (%s)', (version) => {
    const run = simulate(version, [
      { at: '10s', 'slow-disk': { machine: 'm2', by: '9s', file: 'wal' }, duration: '3s' },
      put(11, 'm3', '/a'),
      etcdctl(15, 'm3', 'member remove $m2'),
    ])

    expect(timesOf(run, 'process.exited', { machine: 'm2', program: 'etcd' })[0]).toBe(20)
  })

  test.for(MEASURED)(
    'after SIGKILL of all members, it replays the acknowledged writes from its WAL (%s, %s)',
    ([version, hold]) => {
      const run = start(version, [
        ...block('m1', hold),
        put(11, 'm3', '/a', 'it'),
        // This write takes the commit index of the previous one to the WAL.
        put(11.5, 'm3', '/b'),
        { at: '12s', kill: ['m1', 'm2', 'm3'] },
        // Alone, m1 cannot get the write from another member.
        { at: '13s', isolate: 'm1' },
      ])

      expect(memberAt(run, 11.9, 'm1')?.getV3?.('/a')).toBeUndefined()
      expect(memberAt(run, 25, 'm1')?.getV3?.('/a')).toBe('blue')
      expect(answerTo(finish(run), 'it')).toEqual([11, 'OK'])
    },
  )
})

describe('the log of a blocked member', () => {
  const SLOW_APPLY = /took too long/

  test.for(EVERY_CASE)(
    'reports a read and a health check that fail (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [
        ...block('m1', hold),
        QUEUED_WRITE,
        etcdctl(12, 'm1', 'get /a'),
        curl(20, 'm1', '2379/health', 'health'),
      ])

      expect(logOf(run, 'm1', 17, 17.5)).toContainEqual(expect.stringMatching(SLOW_APPLY))
      expect(logOf(run, 'm1', 20, END)).toContainEqual(
        containing(
          version === '3.4' ? '/health error; QGET failed' : 'serving /health false; Range fails',
        ),
      )
    },
  )

  test.for(EVERY_CASE)(
    'is empty while no request fails, and then has the time that the first entry waited (%s, %s)',
    ([version, hold]) => {
      const run = simulate(version, [...block('m1', hold), QUEUED_WRITE, put(12, 'm3', '/second')])
      const lines = logOf(run, 'm1', END, END + 1).filter((line) => SLOW_APPLY.test(line))
      const [, took] = /(?:"took":"|too long \()([\d.]+)s/.exec(lines[0] ?? '') ?? []

      expect(logOf(run, 'm1', 10.5, END)).toEqual([])
      expect(lines).toEqual([containing('/queued')])
      expect(Number(took)).toBeCloseTo(END - 11, 0)
    },
  )

  test.for(FROM_3_5)('reports the end of a defragmentation (%s)', (version) => {
    const run = simulate(version, block('m1', 'defrag'))

    expect(logOf(run, 'm1', END, END + 0.5)).toContainEqual(
      expect.stringMatching(/"finished defragmenting directory".*"took":"20(\.0\d*)?s"/),
    )
  })

  test.for(ALL)('has no slow apply if only the WAL is slow (%s)', (version) => {
    const run = simulate(version, [
      { at: '9s', 'slow-disk': { machine: 'm2', by: '1.5s', file: 'wal' } },
      ...[10, 11, 12].map((at) => put(at, 'm2', '/a')),
    ])
    const lines = logOf(run, 'm2', 9, END)

    expect(lines).toContainEqual(expect.stringMatching(/slow fdatasync|sync duration/))
    expect(lines).not.toContainEqual(expect.stringMatching(SLOW_APPLY))
    expect(timesOf(run, 'backend.blocked')).toEqual([])
  })
})

describe('the simulation of a blocked member', () => {
  test.for(EACH_RELEASE)('is unhealthy after an election timeout (%s, %s)', ([version, hold]) => {
    const run = start(version, block('m2', hold))
    const problemsAt = (at: number) => {
      run.runUntil(seconds(at))
      return run.healthProblems()?.map(({ kind }) => kind)
    }

    // The fault has ended before the timeout, so the length of the fsync is already known.
    expect([10.9, 11.2, 29.9, 30.2].map(problemsAt)).toEqual([
      ['awaits-disk'],
      ['blocked'],
      ['blocked'],
      [],
    ])
    expect(timesOf(finish(run), 'backend.blocked', { machine: 'm2', by: hold })).toEqual([11])
    expect(timesOf(run, 'backend.unblocked', { machine: 'm2' })).toEqual([END])
  })

  test.for(ALL)(
    'is unhealthy after waiting for its WAL for an election timeout (%s)',
    (version) => {
      const run = start(version, [
        { at: '9s', 'slow-disk': { machine: 'm2', by: '5s', file: 'wal' }, duration: '2s' },
        put(10, 'm1', '/a'),
      ])
      const problemsAt = (at: number) => {
        run.runUntil(seconds(at))
        return run.healthProblems()
      }

      expect([10.9, 11.2, 15.2].map(problemsAt)).toEqual([
        [],
        [{ kind: 'awaits-wal', machine: 'm2' }],
        [],
      ])
    },
  )

  test.for(ALL)('skips an idle week on a disk that stays slow (%s)', (version) => {
    const eventsBefore = countEvents()
    const run = simulate(
      version,
      [
        { at: '9s', 'slow-disk': { machine: ['m1', 'm2', 'm3'], by: '200ms' } },
        put(10, 'm1', '/a'),
        put(7 * 86_400, 'm1', '/b', 'it'),
      ],
      { duration: '7d10s' },
    )

    expect(answerTo(run, 'it')?.[1]).toBe('OK')
    expect(countEvents() - eventsBefore).toBeLessThan(50_000)
  })

  test('skips idle days while a blocked follower is silent', () => {
    const eventsBefore = countEvents()
    const steps: Parameters<typeof simulate>[1] = [
      { at: '10s', 'slow-disk': { machine: 'm3', by: '6d', file: 'defrag' } },
      { at: '10s', etcdctl: { run: 'defrag', to: 'm3' }, 'allow-failure': true },
      {
        at: '12s',
        etcdctl: { run: 'member update $m2 --peer-urls=http://10.10.10.2:2380', to: 'm1' },
      },
    ]
    const run = simulate('3.6', steps, { duration: '5d' })

    expect(timesOf(run, 'membership.queued', { machine: 'm3' })).toHaveLength(1)
    expect(countEvents() - eventsBefore).toBeLessThan(500_000)
  })

  test.for(EACH_RELEASE)('continues alike after a fork or a rewind (%s, %s)', ([version, hold]) => {
    const steps = [
      grant(9, 'm1', '1', 5),
      ...block('m1', hold),
      QUEUED_WRITE,
      put(12, 'm1', '/a'),
      addMember(13, 'm2', 4, true),
      rpc(14, 'm1', 'etcdserverpb.KV/Range', { key: '/a', serializable: true }),
      rpc(14.5, 'm2', 'etcdserverpb.Lease/LeaseTimeToLive', { id: '1' }),
      put(16, 'm3', '/b'),
    ]
    const { fingerprint } = simulate(version, steps)
    const run = start(version, steps)
    run.runUntil(seconds(15))
    const fork = run.fork()
    finish(run)
    const rewound = rewind(run, seconds(15))

    expect(rewound.now).toBe(seconds(15))
    for (const one of [run, fork, rewound]) expect(finish(one).fingerprint).toBe(fingerprint)
  })
})

import { expect, test } from 'vitest'
import { isKnownDeparture } from '../../scripts/docs/departures.ts'
import type { RequestOutcome } from '../../src/analysis/requests/outcome.ts'
import { seconds } from '../../src/base/time.ts'
import type { Row } from '../../src/frontends/confirm/compare.ts'
import { conclude } from '../../src/frontends/confirm/confirm.ts'
import { DEPARTURES, nameDepartures } from '../../src/frontends/confirm/departures.ts'
import type { Plan, PlannedProcess, PlannedRequest } from '../../src/frontends/confirm/plan.ts'
import { scenario } from '../../src/index.ts'

const row = (label: string, simulated: string, real: string): Row => ({
  label,
  at: 0,
  simulated,
  real,
  caveat: undefined,
})

const isUnexplained = ({ departure }: Row) => departure === undefined

test.for(Object.entries(DEPARTURES))(
  'the table lists %s for the same releases',
  ([id, { releases }]) => {
    const all = ['3.4', '3.5', '3.6', '3.7'] as const

    expect(all.filter((version) => isKnownDeparture(id, version))).toEqual(releases ?? all)
  },
)

const startWith = (version: '3.4' | '3.5', flags: string[]): Plan => ({
  options: {},
  endsAt: seconds(30),
  skipped: [],
  hosts: [],
  names: new Map([
    ['m1', 1],
    ['m2', 2],
  ]),
  operations: [],
  subjects: [],
  scenario: scenario({
    'etcd-version': version,
    machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
    steps: [{ at: '0s', start: { machine: 'm1', flags } }],
    duration: '1s',
  }),
})

const etcd = (fields: Partial<PlannedProcess> = {}): PlannedProcess => ({
  kind: 'process',
  key: '',
  label: '',
  host: 1,
  version: '3.5',
  options: { args: [], env: new Map() },
  startedAt: 0,
  log: '',
  ...fields,
})

const STOP = {
  ...row('etcd on m2, started at 0.0s', 'exit code 0', 'exit code 1: server is stopping'),
  subject: etcd(),
}
const FULL = row('2.0s etcdctl put a 2 on m1', 'OK', 'Error: database space exceeded')
const KEYS = row('keys on m1', 'a\n2', 'a\n1')
const ALARM = 'memberID: ID alarm:NOSPACE'
const MORE_ALARMS = row('3.0s etcdctl alarm list on m1', ALARM, `${ALARM}\n${ALARM}`)
const NO_ALARM = { ...MORE_ALARMS, real: 'exit code 0' }
const EXIT = row('etcd on m1, started at 0.0s', 'still running', 'exit code 2')

test.for<[string, Row[], Row[], string[]]>([
  ['excuses each of its kind', [STOP, FULL], [], ['exit-code-before-ready', 'database-size']],
  ['excuses what follows from it', [FULL, KEYS], [], ['database-size']],
  ['excuses the number of alarms', [FULL, MORE_ALARMS], [], ['database-size']],
  ['does not hide that there is no alarm', [FULL, NO_ALARM], [NO_ALARM], ['database-size']],
  ['does not hide an earlier difference', [KEYS, FULL], [KEYS], ['database-size']],
  ['does not hide an unrelated exit', [FULL, EXIT], [EXIT], ['database-size']],
  ['does not hide unrelated keys', [STOP, KEYS], [KEYS], ['exit-code-before-ready']],
])('a known departure %s', ([, given, remaining, ids]) => {
  const rows = nameDepartures(given, startWith('3.5', []))
  const departures = [...new Set(rows.flatMap(({ departure }) => departure ?? []))]

  expect([rows.filter(isUnexplained), departures]).toEqual([remaining, ids])
})

test('missing keys are excused only on 3.4, after --force-new-cluster', () => {
  const missing = row('keys on m4', 'a\n1\nb\n2', 'b\n2')
  const remaining = (version: '3.4' | '3.5', flags: string[]) =>
    nameDepartures([missing, KEYS], startWith(version, flags)).filter(isUnexplained)

  expect(remaining('3.4', ['--force-new-cluster'])).toEqual([KEYS])
  expect(remaining('3.5', ['--force-new-cluster'])).toEqual([missing, KEYS])
  expect(remaining('3.4', [])).toEqual([missing, KEYS])
})

test('a late start is excused only by one timeout of the publish request', () => {
  const timeout = 'applying snapshot at index 9\npublish error: etcdserver: request timed out'
  const departureOf = (real: string, realLog: string) =>
    nameDepartures(
      [{ ...row('time until ready of m1', '0.1s', real), realLog }],
      startWith('3.4', []),
    )[0]?.departure

  expect(departureOf('7.0s', timeout)).toBe('lost-publish')
  expect(departureOf('7.0s', '')).toBeUndefined()
  expect(departureOf('14.0s', timeout)).toBeUndefined()
})

const at = (time: number, fields: Row, more: Partial<Row> = {}): Row => ({
  ...fields,
  at: seconds(time),
  ...more,
})
const PAUSE = { kind: 'signal-host', host: 2, signal: 'SIGSTOP', at: seconds(10) } as const
const PAUSED = { operations: [PAUSE] }
const RESUMED = { operations: [PAUSE, { ...PAUSE, signal: 'SIGCONT', at: seconds(11) } as const] }
const cut = (...rules: string[]) => ({
  operations: [{ kind: 'network', rules, at: seconds(10) } as const],
})
const OUTBOUND = 'iifname host1 oifname host2 drop'
const CUT = cut(OUTBOUND, 'iifname host2 oifname host1 drop')
const HEALED = {
  operations: [
    ...cut(OUTBOUND).operations,
    { kind: 'network', rules: [], at: seconds(10.5) } as const,
  ],
}
const etcdctl = (args: string[], to: number, from = to): PlannedRequest => ({
  kind: 'request',
  action: {
    kind: 'etcdctl',
    id: '',
    from: '',
    args,
    input: '',
    endpoints: [`http://m${to}:2379`],
    limitUs: 0,
  },
  key: '',
  label: '',
  host: from,
  version: '3.5',
  revision: 0,
  isPartOfJoin: false,
  startedAt: 0,
  outcome: {} as RequestOutcome,
})
const keysOn = (host: number, time: number, from = host): Row =>
  at(time, KEYS, { subject: etcdctl(['get', 'a'], host, from) })
const watching = (until: number) => ({
  subjects: [{ ...etcdctl(['watch', 'a'], 1), endedAt: seconds(until) }],
})
const UNREADY = {
  ...row('time until ready of m1', '0.1s', 'more than 15.0s'),
  subject: etcd({ version: '3.6' }),
}
const JOINER = etcd({ options: { args: ['--initial-cluster-state=existing'], env: new Map() } })
const EARLY = { ...row('time until ready of m4', 'more than 20.0s', '0.3s'), subject: JOINER }
const write = (label: string, time: number) => ({
  ...etcdctl([], 2),
  label,
  endedAt: seconds(time),
})
const REMOVAL = write('etcdctl member remove $m4', 9)
const RESTARTED = etcd({ startedAt: seconds(12) })
const killedAfter = (writes: PlannedRequest[], restarted = RESTARTED, exit = 'SIGKILL') => ({
  subjects: [...writes, etcd({ endedAt: seconds(10), exit }), restarted],
})
const QUORUM = { ...EARLY, subject: RESTARTED }
const MEMBERS = at(15, row('GET http://m1:2380/members', 'm1 m2', 'm1'), {
  subject: { ...etcdctl([], 1, 3), startedAt: seconds(15) },
})
const PANICKED = etcd({ version: '3.4', exit: 2 })
const ADD = row(
  'etcdctl member add m4',
  'Member ID added to cluster ID',
  'Error: unhealthy cluster',
)
const CLOSED = row('etcdctl put a 1', 'code = Unavailable desc = transport is closing', 'timed out')
const SIGNAL = 'received terminated signal, shutting down...'
const hang = (ledUntil: number): Row => ({
  ...row('etcd on m1', 'ended by SIGTERM', 'still running'),
  subject: etcd({ stoppingAt: seconds(20), ledUntil: seconds(ledUntil) }),
  realLog: SIGNAL,
})
const lateExit = (real: string, realLog: string): Row =>
  at(20, row('duration of etcd on m1', '20.0s', real), {
    subject: etcd({ version: '3.6' }),
    realLog,
  })
const WAITED = `${SIGNAL}\nleader transfer took too long`
const slowStop = (real: string, realLog: string, log = ''): Row => ({
  ...lateExit(real, realLog),
  subject: etcd({ log, ledUntil: seconds(15), stoppingAt: seconds(15) }),
})
const LATE = row('time until ready of m4', '0.1s', '7.1s')
const TIMEOUT = 'publish error: etcdserver: request timed out'
const REJOIN = { ...EARLY, subject: etcd({ version: '3.6', startedAt: seconds(12) }) }
const WIPED = { operations: [PAUSE, { kind: 'wipe', host: 1, at: seconds(11) } as const] }

test.for<[string, string, Row[], Partial<Plan>?]>([
  ['confirmed', 'either exit code before a member is ready', [STOP]],
  ['differs', 'that exit code of a ready member', [{ ...STOP, subject: etcd({ readyAt: 1 }) }]],
  ['differs', 'that exit code on 3.4', [{ ...STOP, subject: etcd({ version: '3.4' }) }]],
  ['differs', 'another error before a member is ready', [{ ...STOP, real: 'exit code 1: a' }]],
  ['differs', 'other keys after a race that cannot change them', [STOP, KEYS]],
  ['inconclusive', 'a limit of the simulator', [FULL]],
  ['differs', 'a limit and an unrelated exit', [FULL, EXIT]],
  ['confirmed', 'a refused change 4 s after a pause', [at(14, ADD)], PAUSED],
  ['confirmed', 'a refused change 4 s after a cut', [at(14, ADD)], CUT],
  ['differs', 'a refused change 2 s after a pause', [at(12, ADD)], PAUSED],
  ['differs', 'a refused change 6 s after a pause', [at(16, ADD)], PAUSED],
  ['differs', 'a refused change after a pause that ended', [at(14, ADD)], RESUMED],
  ['differs', 'a change that times out', [at(14, ADD, { real: 'timed out' })], PAUSED],
  ['inconclusive', 'what follows a refused change', [at(14, ADD), at(20, KEYS)], PAUSED],
  ['differs', 'what precedes a refused change', [at(9, KEYS), at(14, ADD)], PAUSED],
  [
    'confirmed',
    'a call that waits while a member stops',
    [CLOSED],
    { subjects: [etcd({ endedAt: 0 })] },
  ],
  ['differs', 'a call that waits while no member stops', [CLOSED], { subjects: [etcd()] }],
  ['confirmed', 'no exit after leading for 2 s of a cut', [hang(12)], CUT],
  ['differs', 'no exit after leading for 6 s of a cut', [hang(16)], CUT],
  ['differs', 'no exit after leading before a cut', [hang(8)], CUT],
  [
    'confirmed',
    'a removed member that exits 4 s late',
    [lateExit('24.0s', 'permanently removed')],
    PAUSED,
  ],
  [
    'differs',
    'a removed member that exits 9 s late',
    [lateExit('29.0s', 'permanently removed')],
    PAUSED,
  ],
  ['differs', 'a late exit without a silent peer', [lateExit('24.0s', 'permanently removed')]],
  ['differs', 'a late exit without a removal', [lateExit('24.0s', '')], PAUSED],
  [
    'confirmed',
    'a publish lost by a snapshot',
    [{ ...LATE, realLog: `applying snapshot\n${TIMEOUT}` }],
  ],
  ['inconclusive', 'a publish lost otherwise', [{ ...LATE, realLog: TIMEOUT }]],
  ['confirmed', 'two joiners that do not wait', [EARLY], { subjects: [JOINER, JOINER] }],
  ['differs', 'one joiner that does not wait', [EARLY], { subjects: [JOINER] }],
  ['inconclusive', 'an early rejoin without a quorum', [REJOIN], WIPED],
  ['inconclusive', 'other keys after a one-way cut', [keysOn(1, 12)], cut(OUTBOUND)],
  ['inconclusive', 'a remote read after a one-way cut', [keysOn(1, 12, 3)], cut(OUTBOUND)],
  ['differs', 'other keys only on a host that can send', [keysOn(2, 12)], cut(OUTBOUND)],
  ['inconclusive', 'other keys on both sides', [keysOn(2, 12), keysOn(1, 20)], cut(OUTBOUND)],
  ['differs', 'what precedes a one-way cut', [keysOn(2, 9), keysOn(1, 20)], cut(OUTBOUND)],
  ['differs', 'other keys as a one-way cut begins', [keysOn(1, 10.5)], cut(OUTBOUND)],
  ['differs', 'other keys after a short one-way cut', [keysOn(1, 20)], HEALED],
  ['differs', 'other keys after a cut of both directions', [keysOn(1, 12)], CUT],
  ['inconclusive', 'a slow stop with an open watch', [lateExit('27.0s', '')], watching(25)],
  ['differs', 'a slow stop after a watch has ended', [lateExit('27.0s', '')], watching(15)],
  ['confirmed', 'no start beside a 3.4 member that panics', [UNREADY], { subjects: [PANICKED] }],
  ['differs', 'no start without a panic', [UNREADY], { subjects: [etcd({ version: '3.4' })] }],
  [
    'differs',
    'other keys after a cut to a host that is off',
    [keysOn(1, 12)],
    cut(OUTBOUND, 'iifname host2 drop'),
  ],
  ['confirmed', 'a leader that waits for a silent peer', [slowStop('29.2s', WAITED)], PAUSED],
  [
    'confirmed',
    'a leader that waits only in the simulator',
    [slowStop('15.1s', SIGNAL, WAITED)],
    PAUSED,
  ],
  ['differs', 'a slow stop without a timeout', [slowStop('29.2s', SIGNAL)], PAUSED],
  ['differs', 'a slow stop without a silent peer', [slowStop('29.2s', WAITED)]],
  ['differs', 'what precedes a slow stop', [at(14, KEYS), slowStop('29.2s', WAITED)], PAUSED],
  [
    'inconclusive',
    'what happens during a slow stop',
    [at(16, KEYS), slowStop('29.2s', WAITED)],
    PAUSED,
  ],
  [
    'confirmed',
    'a change that a killed member has saved',
    [MEMBERS, QUORUM],
    killedAfter([REMOVAL]),
  ],
  ['inconclusive', 'the same from 3.6 on', [REJOIN], killedAfter([REMOVAL])],
  ['inconclusive', 'what follows that', [QUORUM, at(20, KEYS)], killedAfter([REMOVAL])],
  [
    'differs',
    'other members after a later write',
    [MEMBERS],
    killedAfter([REMOVAL, write('etcdctl put a 1', 9.5)]),
  ],
  [
    'differs',
    'other members after a clean stop',
    [MEMBERS],
    killedAfter([REMOVAL], RESTARTED, 'SIGTERM'),
  ],
  [
    'differs',
    'other members on a ready member',
    [MEMBERS],
    killedAfter([REMOVAL], { ...RESTARTED, readyAt: seconds(13) }),
  ],
  ['differs', 'an early restart with data', [REJOIN], PAUSED],
])('the answer is "%s" for %s', ([answer, , rows, fields]) => {
  const plan = { ...startWith('3.5', []), ...fields }

  expect(conclude([nameDepartures(rows, plan)]).answer).toBe(answer)
})

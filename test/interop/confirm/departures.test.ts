import { expect, test } from 'vitest'
import { isKnownDeparture } from '../../../scripts/docs/departures.ts'
import { seconds } from '../../../src/base/time.ts'
import { scenario } from '../../../src/index.ts'
import type { Row } from '../../../src/interop/confirm/compare.ts'
import { conclude } from '../../../src/interop/confirm/confirm.ts'
import { DEPARTURES, nameDepartures } from '../../../src/interop/confirm/departures.ts'
import type {
  Plan,
  PlannedProcess,
  PlannedRequest,
  Subject,
} from '../../../src/interop/confirm/plan.ts'

const isUnexplained = ({ departure }: Row) => departure === undefined

test.for(Object.entries(DEPARTURES))(
  'the table lists %s for the same releases',
  ([id, { releases }]) => {
    const all = ['3.4', '3.5', '3.6', '3.7'] as const

    expect(all.filter((version) => isKnownDeparture(id, version))).toEqual(releases ?? all)
  },
)

const BASE = scenario({ cluster: 1, duration: '1s' })

const planOf = (...subjects: Subject[]): Plan => ({
  options: {},
  endsAt: seconds(30),
  skipped: [],
  hosts: [],
  names: new Map([['m1', 1]]),
  operations: [],
  countdowns: [],
  outages: [],
  subjects,
  scenario: BASE,
})

const etcd = (fields: Partial<PlannedProcess> = {}): PlannedProcess => ({
  kind: 'process',
  key: '',
  label: '',
  host: 1,
  version: '3.4',
  options: { args: [], env: new Map() },
  startedAt: seconds(12),
  followsMemberChange: false,
  log: '',
  ...fields,
})

const request = (action: object): PlannedRequest =>
  ({ kind: 'request', action, version: '3.4', startedAt: seconds(15) }) as PlannedRequest

/** The label is empty, so that no rule can depend on it. */
const row = (subject: Subject, simulated: string, real: string, status = 0): Row => ({
  label: '',
  at: seconds(15),
  simulated,
  real,
  values: { kind: 'outcome', simulated: { status, text: simulated }, real: { status, text: real } },
  subject,
  caveat: undefined,
})

const etcdctl = (command: string, simulated: string, real: string): Row =>
  row(request({ kind: 'etcdctl', args: command.split(' ') }), simulated, real)

const readyAfter = (subject: PlannedProcess, simulated: number, real: number): Row => ({
  ...row(subject, `${simulated}`, `${real}`),
  values: { kind: 'ready', simulated, real },
})

const FULL = etcdctl('put a 2', 'OK', 'Error: database space exceeded')
const KEYS = etcdctl('get a', 'a\n2', 'a\n1')
const ALARM = 'memberID:1 alarm:NOSPACE'
const MORE_ALARMS = etcdctl('alarm list', ALARM, `${ALARM}\n${ALARM}`)
const NO_ALARM = etcdctl('alarm list', ALARM, '')
const EXIT = row(etcd(), 'still running', 'exit code 2')

test.for<[string, Row[], Row[]]>([
  ['what follows from it', [FULL, KEYS], []],
  ['the number of alarms', [FULL, MORE_ALARMS], []],
  ['no missing alarm', [FULL, NO_ALARM], [NO_ALARM]],
  ['no earlier difference', [KEYS, FULL], [KEYS]],
  ['no unrelated exit', [FULL, EXIT], [EXIT]],
])('the size of the database explains %s', ([, given, remaining]) => {
  expect(nameDepartures(given, planOf()).filter(isUnexplained)).toEqual(remaining)
})

const RESTARTED = etcd({ followsMemberChange: true })
const QUORUM = readyAfter(RESTARTED, Infinity, 1)
const MEMBERS = row(request({ kind: 'request', url: 'http://m1:2380/members' }), '1 2', '1', 200)
const exitsLate = (fields: Partial<PlannedProcess>, delay: number): Row => ({
  ...row(etcd({ exit: 0, ...fields }), '0s', `${delay}s`),
  values: { kind: 'end', simulated: 0, real: seconds(delay) },
})
const UNREADY = readyAfter(etcd({ version: '3.6' }), 1, Infinity)

test.for<[string, string, Row[], Subject[]]>([
  ['inconclusive', 'a limit of the simulator', [FULL], []],
  ['differs', 'a limit and an unrelated exit', [FULL, EXIT], []],
  ['confirmed', 'a change that a killed member has saved', [MEMBERS, QUORUM], [RESTARTED]],
  ['inconclusive', 'what follows that', [QUORUM, KEYS], [RESTARTED]],
  ['differs', 'what precedes that', [{ ...KEYS, at: seconds(9) }, QUORUM], [RESTARTED]],
  ['differs', 'a later start after a change', [readyAfter(RESTARTED, 1, Infinity)], [RESTARTED]],
  ['differs', 'an earlier start on 3.7', [readyAfter({ ...RESTARTED, version: '3.7' }, 9, 1)], []],
  ['differs', 'other members after another restart', [MEMBERS], [etcd()]],
  [
    'differs',
    'other members on a ready member',
    [MEMBERS],
    [{ ...RESTARTED, readyAt: seconds(13) }],
  ],
  ['confirmed', 'a removed member that exits 5 s late', [exitsLate({}, 5)], []],
  ['differs', 'one that exits 7 s late', [exitsLate({}, 7)], []],
  ['differs', 'a ready member that exits 5 s late', [exitsLate({ readyAt: 1 }, 5)], []],
  ['confirmed', 'no start beside a 3.4 member that panics', [UNREADY], [etcd({ exit: 2 })]],
  ['differs', 'no start without a panic', [UNREADY], [etcd()]],
])('the answer is "%s" for %s', ([answer, , rows, subjects]) => {
  expect(conclude([nameDepartures(rows, planOf(...subjects))]).answer).toBe(answer)
})

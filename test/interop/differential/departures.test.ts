import { expect, test } from 'vitest'
import { differs, type Row } from '../../../src/frontends/confirm/compare.ts'
import { scenario } from '../../../src/index.ts'
import { excuseDepartures } from './departures.ts'

const row = (label: string, simulated: string, real: string): Row => ({
  label,
  simulated,
  real,
  caveat: undefined,
})

const startWith = (version: '3.4' | '3.5', flags: string[]) =>
  scenario({
    'etcd-version': version,
    machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
    steps: [{ at: '0s', start: { machine: 'm1', flags } }],
    duration: '1s',
  })

const STOP = row('1.0s etcdctl put a 1 on m1', 'code = Unavailable', 'Error: timed out')
const FULL = row('2.0s etcdctl put a 2 on m1', 'OK', 'Error: database space exceeded')
const KEYS = row('keys on m1', 'a\n2', 'a\n1')
const ALARM = 'memberID: ID alarm:NOSPACE'
const MORE_ALARMS = row('3.0s etcdctl alarm list on m1', ALARM, `${ALARM}\n${ALARM}`)
const NO_ALARM = { ...MORE_ALARMS, real: 'exit code 0' }
const EXIT = row('etcd on m1, started at 0.0s', 'still running', 'exit code 2')

test.for<[string, Row[], Row[], string[]]>([
  ['excuses each of its kind', [STOP, FULL], [], ['stop-with-pending-call', 'database-size']],
  ['excuses what follows from it', [FULL, KEYS], [], ['database-size']],
  ['excuses the number of alarms', [FULL, MORE_ALARMS], [], ['database-size']],
  ['does not hide that there is no alarm', [FULL, NO_ALARM], [NO_ALARM], ['database-size']],
  ['does not hide an earlier difference', [KEYS, FULL], [KEYS], ['database-size']],
  ['does not hide an unrelated exit', [FULL, EXIT], [EXIT], ['database-size']],
  ['does not hide unrelated keys', [STOP, KEYS], [KEYS], ['stop-with-pending-call']],
])('a known departure %s', ([, given, remaining, ids]) => {
  const { rows, departures } = excuseDepartures(given, startWith('3.5', []))

  expect([rows.filter(differs), departures]).toEqual([remaining, ids])
})

test('missing keys are excused only on 3.4, after --force-new-cluster', () => {
  const missing = row('keys on m4', 'a\n1\nb\n2', 'b\n2')
  const remaining = (version: '3.4' | '3.5', flags: string[]) =>
    excuseDepartures([missing, KEYS], startWith(version, flags)).rows.filter(differs)

  expect(remaining('3.4', ['--force-new-cluster'])).toEqual([KEYS])
  expect(remaining('3.5', ['--force-new-cluster'])).toEqual([missing, KEYS])
  expect(remaining('3.4', [])).toEqual([missing, KEYS])
})

test('only the last batch before a SIGKILL may be missing from a restored database', () => {
  const keys = (real: string) => row('keys on m1', 'early\n1\nlate\n2', real)
  const lacksLate = keys('early\n1')
  const lacksEmptyValue = row('keys on m1', 'early\n1\nempty', 'early\n1')
  const others = [
    lacksEmptyValue,
    keys('late\n2'),
    keys('early\n1\nlate\n3'),
    keys('Error: timed out'),
  ]
  const remaining = (signal: 'SIGKILL' | 'SIGTERM', file: string) => {
    const recovery = scenario({
      'etcd-version': '3.5',
      cluster: 1,
      steps: [
        { at: '5.8s', etcdctl: 'put early 1' },
        { at: '5.95s', etcdctl: 'put late 2' },
        { at: '6s', kill: { machine: 'm1', signal } },
        { at: '7s', etcdutl: { run: `snapshot restore ${file}`, from: 'm1' } },
      ],
      duration: '8s',
    })
    return excuseDepartures([lacksLate, ...others], recovery).rows.filter(differs)
  }

  expect(remaining('SIGKILL', '/data/member/snap/db')).toEqual(others)
  expect(remaining('SIGTERM', '/data/member/snap/db')).toEqual([lacksLate, ...others])
  expect(remaining('SIGKILL', '/backup.db')).toEqual([lacksLate, ...others])
})

test('a member that outlives SIGTERM is excused only if a machine has crashed', () => {
  const hanging = row('etcd on m1, started at 0.0s', 'ended by SIGTERM', 'still running')
  const crash = scenario({
    'etcd-version': '3.5',
    cluster: 3,
    steps: [{ at: '10s', crash: 'm2' }],
    duration: '20s',
  })

  expect(excuseDepartures([EXIT, hanging, KEYS], crash).rows.filter(differs)).toEqual([EXIT])
  expect(excuseDepartures([hanging], startWith('3.5', [])).rows.filter(differs)).toEqual([hanging])
})

import { expect, test } from 'vitest'
import { isKnownDeparture } from '../../scripts/docs/departures.ts'
import type { Row } from '../../src/frontends/confirm/compare.ts'
import { DEPARTURES, nameDepartures } from '../../src/frontends/confirm/departures.ts'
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

const startWith = (version: '3.4' | '3.5', flags: string[]) =>
  scenario({
    'etcd-version': version,
    machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
    steps: [{ at: '0s', start: { machine: 'm1', flags } }],
    duration: '1s',
  })

const STOP = row('etcd on m2, started at 0.0s', 'exit code 0', 'exit code 1: server is stopping')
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
  const timeout = 'publish error: etcdserver: request timed out'
  const departureOf = (real: string, realLog: string) =>
    nameDepartures(
      [{ ...row('time until ready of m1', '0.1s', real), realLog }],
      startWith('3.4', []),
    )[0]?.departure

  expect(departureOf('7.0s', timeout)).toBe('lost-publish')
  expect(departureOf('7.0s', '')).toBeUndefined()
  expect(departureOf('14.0s', timeout)).toBeUndefined()
})

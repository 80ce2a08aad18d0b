import { expect, test } from 'vitest'
import { differs, type Row } from '../../../src/frontends/confirm/compare.ts'
import { excuseDepartures } from './departures.ts'

const row = (label: string, simulated: string, real: string): Row => ({
  label,
  simulated,
  real,
  race: undefined,
})

const STOP = row('1.0s etcdctl put a 1 on m1', 'code = Unavailable', 'Error: timed out')
const FULL = row('2.0s etcdctl put a 2 on m1', 'OK', 'Error: database space exceeded')
const KEYS = row('keys on m1', 'a\n2', 'a\n1')
const EXIT = row('etcd on m1, started at 0.0s', 'still running', 'exit code 2')

test.for<[string, Row[], Row[], string[]]>([
  ['excuses each of its kind', [STOP, FULL], [], ['stop-with-pending-call', 'database-size']],
  ['excuses what follows from it', [FULL, KEYS], [], ['database-size']],
  ['does not hide an earlier difference', [KEYS, FULL], [KEYS], ['database-size']],
  ['does not hide an unrelated exit', [FULL, EXIT], [EXIT], ['database-size']],
  ['does not hide unrelated keys', [STOP, KEYS], [KEYS], ['stop-with-pending-call']],
])('a known departure %s', ([, given, remaining, ids]) => {
  const { rows, departures } = excuseDepartures(given, '3.5')

  expect([rows.filter(differs), departures]).toEqual([remaining, ids])
})

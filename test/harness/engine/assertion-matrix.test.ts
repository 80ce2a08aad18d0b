// Every assertion, under every time operator and with every API version, in a case that passes and
// one that fails. All expectations of one API version share a run.

import { describe, expect, test } from 'vitest'
import { ASSERTION_KEYS } from '../../../src/harness/scenario/resolve/assertions.ts'
import { runScenario, type ScenarioInput, SimError, scenario } from '../../../src/index.ts'
import { TOKEN, USER_DATA } from '../../support/coreos-example.ts'
import { longTest } from '../../support/long-suite.ts'
import { roundTrip } from '../scenario/round-trip.ts'

type ExpectationInput = NonNullable<ScenarioInput['expect']>[number]
type Assertions = Exclude<NonNullable<ExpectationInput['always']>, string | number>
type Steps = NonNullable<ScenarioInput['steps']>

const OPERATORS = ['at', 'by', 'always', 'never'] as const
type Operator = (typeof OPERATORS)[number]

interface Row {
  /** Is true, or happens, between 20 s and 25 s. */
  readonly yes: Assertions
  /** Is false throughout that window. */
  readonly no: Assertions
  /** The operators under which the assertion is an input error. */
  readonly rejects?: readonly Operator[]
  /** True if the assertion covers the whole run, and so takes no `since`. */
  readonly isWholeRun?: boolean
}

const state = (yes: Assertions, no: Assertions): Row => ({ yes, no })
const oneOff = (yes: Assertions, no: Assertions): Row => ({ yes, no, rejects: ['always'] })

const SPARE_FLAGS = ['--no-such-flag', '--advertise-client-urls=http://:2379']

/** The steps of every run. `spare` runs an etcd that exits at once because of an unknown flag. */
const COMMON_STEPS: Steps = [
  { at: '15s', select: { role: 'leader', as: 'first' } },
  { at: '15s', select: { role: 'follower', as: 'second' } },
  { at: '15s', select: { role: 'followers', as: 'others' } },
  { at: '20s', start: { machine: 'spare', flags: SPARE_FLAGS }, as: 'window' },
  { at: '21s', curl: { url: 'http://10.10.10.9:1/' }, as: 'refused' },
]

const COMMON_ROWS: readonly Row[] = [
  // The etcd on `spare` has exited.
  state({ healthy: false }, { healthy: true }),
  state({ quorum: true }, { quorum: false }),
  state({ leader: 'any' }, { leader: 'none' }),
  state({ leader: 'first' }, { leader: 'second' }),
  state({ leaders: ['first'] }, { leaders: ['others'] }),
  state({ followers: ['others'] }, { followers: ['first'] }),
  state({ members: ['m1', 'm2', 'm3'] }, { members: ['m1'] }),
  state({ members: ['leader', 'followers'], on: 'm2' }, { members: ['leader'], on: 'followers' }),
  state({ store: { '/a': '100' }, on: 'm1' }, { store: { '/a': '1' }, on: 'm1' }),
  state({ store: { '/b': null }, on: 'leader' }, { store: { '/a': null }, on: 'leader' }),
  state(
    { store: { '/a': { contains: '1' } }, on: 'followers' },
    { store: { '/a': { matches: '^0' } }, on: 'others' },
  ),
  oneOff(
    { journal: { contains: 'no-such-flag' }, on: 'spare' },
    { journal: { contains: 'no-such-flag' }, on: 'others' },
  ),
  {
    yes: { journal: 'no-such-flag' },
    no: { journal: { equals: 'no-such-flag' } },
    rejects: ['always', 'never'],
  },
  oneOff({ journal: { matches: 'no-.+-flag' } }, { journal: { matches: '^no-such-flag' } }),
  oneOff(
    { 'exit-code': 7, program: 'curl', on: 'operator' },
    { 'exit-code': 28, program: 'curl', on: 'operator' },
  ),
  oneOff(
    { event: { kind: 'process.exited', machine: 'spare' } },
    { event: { kind: 'raft.became-leader', machine: 'first' } },
  ),
  oneOff(
    { event: { kind: 'client.failed' }, count: 1 },
    { event: { kind: 'client.failed' }, count: 2 },
  ),
  {
    yes: { event: { kind: 'raft.became-leader' }, count: 0 },
    no: { event: { kind: 'client.failed' }, count: 0 },
    rejects: ['never'],
  },
  oneOff({ response: 'refused', failure: 'refused' }, { response: 'refused', failure: 'reset' }),
  oneOff({ response: 'read' }, { response: 'refused' }),
  {
    ...oneOff(
      { diagnosis: 'no-private-address', on: 'spare' },
      { diagnosis: 'no-private-address', on: 'm1' },
    ),
    isWholeRun: true,
  },
]

const V2_STEPS: Steps = [
  { at: '12s', put: { key: '/b', value: '1', from: 'm1', api: 'v2' as const } },
  { at: '13s', delete: { key: '/b', from: 'm1', api: 'v2' as const } },
  { at: '14s', put: { key: '/a', value: '01', from: 'm1', api: 'v2' as const } },
  { at: '15s', put: { key: '/a', value: '100', from: 'm1', api: 'v2' as const } },
  { at: '21s', get: { key: '/a', from: 'm1', quorum: true, api: 'v2' as const }, as: 'read' },
]

const V2_ROWS: readonly Row[] = [
  oneOff({ response: 'read', status: 200 }, { response: 'read', status: 404 }),
  oneOff(
    { response: 'read', body: { contains: '100' } },
    { response: 'read', body: { equals: '100' } },
  ),
  oneOff(
    { response: 'read', body: { matches: '"value":"\\d+"' } },
    { response: 'read', body: { matches: '^100' } },
  ),
]

const V3_STEPS: Steps = [
  { at: '12s', etcdctl: 'put /b 1' },
  { at: '13s', etcdctl: 'del /b' },
  { at: '14s', etcdctl: 'put /a 01' },
  { at: '15s', etcdctl: 'put /a 100' },
  { at: '16s', etcdctl: 'watch /w', as: 'watch' },
  { at: '17s', etcdctl: 'put /w early' },
  { at: '21s', etcdctl: 'get /a', as: 'read' },
  { at: '22s', etcdctl: 'put /w late' },
]

const V3_ROWS: readonly Row[] = [
  oneOff({ response: 'read', 'exit-code': 0 }, { response: 'read', 'exit-code': 1 }),
  oneOff(
    { response: 'read', output: { equals: '/a\n100' } },
    { response: 'read', output: { equals: '/a\n1' } },
  ),
  oneOff(
    { response: 'read', output: { matches: '\\d{3}$' } },
    { response: 'read', output: { matches: '^\\d' } },
  ),
  oneOff(
    { response: 'watch', output: { contains: 'late' } },
    { response: 'watch', output: { contains: 'early' } },
  ),
]

const LINEARIZABLE: Row = {
  yes: { linearizable: true },
  no: { linearizable: false },
  rejects: ['never'],
  isWholeRun: true,
}

const DISCOVERY_ROWS: readonly Row[] = [
  state({ registry: ['m1', 'm2', 'm3'] }, { registry: ['m1'] }),
  state({ 'discovery-state': 'started' }, { 'discovery-state': 'none' }),
]

const SPARE = { name: 'spare', 'private-ipv4': '10.10.10.9', bare: true }

const ETCD_04 = {
  'etcd-version': '0.4',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
  machines: [
    ...[1, 2, 3].map((number) => ({
      name: `m${number}`,
      'private-ipv4': `10.10.10.${number}`,
      'boot-at': `${(number - 1) * 2}s`,
      'user-data': USER_DATA,
    })),
    SPARE,
  ],
}

const cluster = (version: string, flags: string[] = []) => ({
  'etcd-version': version,
  cluster: { size: 3, flags },
  machines: [SPARE],
})

function withOperator(operator: Operator, assertions: Assertions, row: Row): ExpectationInput {
  const isState = !('rejects' in row)
  const start = row.isWholeRun === true || (operator === 'at' && isState) ? {} : { since: 'window' }
  return operator === 'at' || operator === 'by'
    ? { [operator]: '25s', ...start, ...assertions }
    : { [operator]: assertions, ...start }
}

function describeMatrix(name: string, base: Partial<ScenarioInput>, rows: readonly Row[]): void {
  const build = (expectations: ExpectationInput[]) =>
    scenario({ ...base, expect: expectations, duration: '25s' })
  const cases = rows.flatMap((row) =>
    OPERATORS.flatMap((operator) =>
      (['yes', 'no'] as const).map((answer) => {
        const input = withOperator(operator, row[answer], row)
        // A history that is not linearizable was so at first.
        const isRejected =
          row.rejects?.includes(operator) === true ||
          (operator === 'always' && row[answer].linearizable === false)
        const holds = (answer === 'yes') !== (operator === 'never')
        return { text: JSON.stringify(input), input, isRejected, holds }
      }),
    ),
  )
  const valid = cases.filter(({ isRejected }) => !isRejected)

  describe(name, () => {
    longTest('each expectation passes or fails as it should', () => {
      const { expectations } = runScenario(build(valid.map(({ input }) => input)))

      const outcomes = valid.map(({ text }, index) => [text, expectations[index]?.holds])
      expect(outcomes).toEqual(valid.map(({ text, holds }) => [text, holds]))
      const unexplained = expectations.filter(
        ({ holds, expected, received }) => !holds && (expected === '' || received === ''),
      )
      expect(unexplained).toEqual([])
    })

    longTest('each expectation survives serialization', () => {
      const original = build(valid.map(({ input }) => input))
      const meaningOf = ({ expect }: typeof original) =>
        expect.map(({ timing, assertions }) => ({ timing, assertions }))

      expect(meaningOf(roundTrip(original))).toEqual(meaningOf(original))
    })

    test('the other combinations are input errors', () => {
      for (const { input, text } of cases.filter(({ isRejected }) => isRejected)) {
        expect(() => build([input]), text).toThrow(SimError)
      }
    })
  })
}

describeMatrix('etcd 0.4', { ...ETCD_04, steps: [...V2_STEPS, ...COMMON_STEPS] }, [
  ...COMMON_ROWS,
  ...V2_ROWS,
  ...DISCOVERY_ROWS,
])

describeMatrix(
  'the v2 API of etcd 3.4',
  { ...cluster('3.4', ['--enable-v2']), steps: [...V2_STEPS, ...COMMON_STEPS] },
  [...COMMON_ROWS, ...V2_ROWS, LINEARIZABLE],
)

for (const version of ['3.4', '3.6']) {
  describeMatrix(
    `the v3 API of etcd ${version}`,
    { ...cluster(version), steps: [...V3_STEPS, ...COMMON_STEPS] },
    [...COMMON_ROWS, ...V3_ROWS, LINEARIZABLE],
  )
}

const INVARIANT_ROWS: readonly Row[] = [
  oneOff({ violated: 'election-safety' }, { violated: 'log-matching' }),
  { yes: { holds: 'log-matching' }, no: { holds: 'election-safety' }, rejects: ['never'] },
]

describeMatrix(
  'a run that violates an invariant',
  {
    cluster: 3,
    bugs: ['half-is-a-majority'],
    steps: [{ at: '20s', partition: [['m1'], ['m2'], ['m3']], as: 'window' }],
  },
  INVARIANT_ROWS,
)

describeMatrix(
  'a run with a stale read',
  {
    cluster: 3,
    bugs: ['read-without-index'],
    steps: [
      { at: '20s', isolate: 'follower', as: 'stale' },
      { at: '21s', etcdctl: { run: 'put /a 1', to: 'leader' } },
      { at: '22s', etcdctl: { run: 'get /a', to: 'stale' } },
    ],
  },
  [{ ...LINEARIZABLE, yes: LINEARIZABLE.no, no: LINEARIZABLE.yes }],
)

test('the matrix has a row for every assertion', () => {
  const rows = [...COMMON_ROWS, ...DISCOVERY_ROWS, ...INVARIANT_ROWS, LINEARIZABLE]
  const covered = new Set(rows.flatMap(({ yes }) => Object.keys(yes)))

  expect(ASSERTION_KEYS.filter((key) => !covered.has(key))).toEqual([])
})

// Equivalent spellings of an HTTP request give the same result, caption and row, and mean the same to
// the checkers and the search.

import { describe, expect, test } from 'vitest'
import { findKeyEvents } from '../../src/analysis/render/playback/key-events.ts'
import { buildWalkRows } from '../../src/analysis/render/walk/rows.ts'
import { hasSucceeded } from '../../src/analysis/requests/outcome.ts'
import { mayHaveBeenWritten } from '../../src/harness/engine/assertions/key-history.ts'
import { checkRunLinearizability } from '../../src/harness/engine/assertions/linearizable.ts'
import { readReconfiguration } from '../../src/harness/engine/reconfigurations.ts'
import { listKeyChanges } from '../../src/harness/report/writes.ts'
import { runScenario, Simulation, type Step, scenario } from '../../src/index.ts'
import { nameAction } from '../../src/search/faults/requests.ts'

type Version = '0.4' | '3.5'

const CLUSTERS = { '0.4': { size: 1 }, '3.5': { size: 1, flags: ['--enable-v2'] } }
const ADDRESSES = { '0.4': '10.10.10.1:4001', '3.5': '10.10.10.1:2379' }
const FORM = [['Content-Type', 'application/x-www-form-urlencoded']]

/** Returns a request as a `curl` step and as a `raw-request` step. */
const sendBoth = (version: Version, path: string, method = 'GET', body = '') =>
  [
    { curl: { url: `http://${ADDRESSES[version]}${path}`, from: 'm1', method, body } },
    { 'raw-request': { to: ADDRESSES[version], from: 'm1', path, method, body, headers: FORM } },
  ] as Step[]

/** Starts a member, and writes the key /a. */
function prepare(version: Version): Simulation {
  const simulation = Simulation.start(
    scenario({
      'etcd-version': version,
      cluster: CLUSTERS[version],
      steps: [{ at: '3s', put: { key: '/a', value: '1', api: 'v2' } }],
      duration: '3.2s',
    }),
  )
  simulation.runUntil('3.1s')
  return simulation
}

const PREPARED = { '0.4': prepare('0.4'), '3.5': prepare('3.5') }

function simulate(version: Version, step: Step): Simulation {
  const simulation = PREPARED[version].fork()
  simulation.apply({ as: 'it', ...step })
  simulation.runToEnd()
  return simulation
}

/** Returns everything that is derived from the request of a step. */
function observe(version: Version, step: Step) {
  const simulation = simulate(version, step)
  const events = [...simulation.trace]
  const outcome = simulation.stepMonitor.outcomeOf('it')
  if (!outcome) throw new Error('The request was not sent.')
  const rows = buildWalkRows(events, [], []).filter(
    (row) => 'isClient' in row || row.kind === 'arrow',
  )
  return {
    result: outcome.result,
    isOk: hasSucceeded(outcome),
    // The caption of a `raw-request` also has the name of its step.
    caption: findKeyEvents(events, [{ name: 'm1' }])
      .at(-1)
      ?.text.replace(' (it).', '.'),
    rows: rows.map((row) => ({ ...row, t: 0, seq: 0 })),
    name: nameAction(outcome.action),
    isReconfiguration: readReconfiguration(simulation, outcome.action) !== undefined,
    changes: listKeyChanges(simulation)
      .filter(({ sources }) => sources.some((one) => one.outcome.action.id === 'it'))
      .map(({ key }) => key),
    history: checkRunLinearizability(simulation),
  }
}

const get = (key: string, options = {}): Step => ({ get: { key, api: 'v2', ...options } })
const put = (key: string, value: string, options = {}): Step => ({
  put: { key, value, api: 'v2', ...options },
})

type Spelling = readonly [path: string, method?: string, body?: string]

const CASES: readonly [Version, string, Step, ...Spelling[]][] = [
  ['3.5', 'reads /a: 1', get('/a'), ['/v2/keys/%61/?quorum=False'], ['/v2/%6beys/a?x=wait=true']],
  ['3.5', 'reads /a (quorum): 1', get('/a', { quorum: true }), ['/v2/keys/a?wait=0&%71uorum=1']],
  ['0.4', 'reads /a: 1', get('/a'), ['/v2/keys/a?quorum=1&wait=True']],
  ['0.4', 'reads /b: key not found', get('/b'), ['/v2/keys/b/']],
  [
    '3.5',
    'writes /b c: x y, TTL 9s',
    put('/b c', 'x y', { ttl: 9 }),
    ['/v2/keys/b%20c?ttl=9&value=ignored', 'PUT', 'value=x%20y'],
  ],
  ['0.4', 'writes /é: é', put('/é', 'é'), ['/v2/keys/%c3%a9?value=%C3%A9', 'PUT']],
  ['0.4', 'deletes /a', { delete: { key: '/a' } }, ['/v2/keys/%61/', 'DELETE', 'value=2']],
]

test.for(CASES)('etcd %s: every spelling that %s', ([version, caption, step, ...spellings]) => {
  const expected = observe(version, step)

  expect(expected.caption).toBe(`Through m1, a client ${caption}.`)
  expect(expected).toMatchObject({ isOk: true, history: { kind: 'linearizable', operations: 2 } })
  for (const other of spellings.flatMap((spelling) => sendBoth(version, ...spelling)))
    expect(observe(version, other)).toEqual(expected)
})

test.each(['/admin', '/v2/members/1', '/join', '/_state', '/v3/kv/put', '/a?wait=true', '/_etcds'])(
  'the key %s is an ordinary key',
  (key) => {
    const route = { from: 'operator', to: 'm1' }
    const replaceKey = (step: Step, own: string) =>
      JSON.stringify(observe('0.4', step)).replaceAll(own, 'KEY')

    expect(replaceKey(put(key, 'http://x', route), key)).toBe(
      replaceKey(put('/b', 'http://x', route), '/b'),
    )
    expect(mayHaveBeenWritten('/other', simulate('0.4', put(key, '/other')))).toBe(false)
    expect(observe('0.4', get(key)).history).toMatchObject({ operations: 2 })
  },
)

test('a body that is not a form has no parameters', () => {
  const request = { to: ADDRESSES['0.4'], method: 'PUT', path: '/v2/keys/a', body: 'value=2' }

  expect(observe('0.4', { 'raw-request': request })).toMatchObject({
    result: { value: '' },
    history: { kind: 'linearizable' },
  })
})

test.each<readonly [Spelling, object | undefined]>([
  [['/v2/members'], undefined],
  [['/v3/cluster/member/list', 'POST', '{}'], undefined],
  [['/v2/%6dembers/1', 'DELETE'], { isRemoval: true }],
  [
    ['/v3/cluster/member/add', 'POST', '{"peerURLs":["http://update:1"],"isLearner":false}'],
    { isRemoval: false, isLearner: false },
  ],
  [
    ['/v3beta/cluster/member/add', 'POST', '{"peerURLs":["http://a:1"],"isLearner":true}'],
    { isRemoval: false, isLearner: true },
  ],
])('%j changes the members: %j', (spelling, expected) => {
  for (const step of sendBoth('3.5', ...spelling)) {
    const simulation = simulate('3.5', step)
    const action = simulation.stepMonitor.outcomeOf('it')?.action
    const change = action && readReconfiguration(simulation, action)

    expect(change).toEqual(expected && expect.objectContaining(expected))
  }
})

test.each(['0.4', '3.5'] as const)('etcd %s: a get of a missing key passes a run', (version) => {
  const steps = [
    { at: '3s', get: { key: '/b' } },
    { at: '3s', ...get('/b') },
  ] as const
  const input = {
    'etcd-version': version,
    cluster: CLUSTERS[version],
    steps,
    duration: '3.1s',
  } as const

  expect(runScenario(scenario(input)).failures).toEqual([])
})

describe('a stale read fails `stale-reads: false`', () => {
  const stale = Simulation.start(
    scenario({
      'etcd-version': '0.4',
      cluster: 3,
      steps: [
        { at: '4s', put: { key: '/a', value: '1', to: 'm1' } },
        { at: '4.3s', isolate: 'm3' },
        { at: '4.4s', put: { key: '/a', value: '2', to: 'm1' } },
      ],
      duration: '5s',
    }),
  )
  stale.runUntil('4.7s')

  test.each(['', '?quorum=false', '?wait=false', '?quorum=1'])('with the query "%s"', (query) => {
    const simulation = stale.fork()
    simulation.apply({ curl: { url: `http://10.10.10.3:4001/v2/keys/a${query}`, from: 'm3' } })
    simulation.runToEnd()

    expect(checkRunLinearizability(simulation).kind).toBe('linearizable')
    expect(checkRunLinearizability(simulation, false).kind).toBe('violated')
  })
})

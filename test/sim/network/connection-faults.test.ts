import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const WATCH = {
  to: '10.10.10.1:2379',
  path: '/v3/watch',
  method: 'POST',
  body: '{"create_request": {"key": "YQ=="}}',
  timeout: '20s',
  open: true,
} as const

function eventsOf(kind: string, steps: Steps, cluster = 1) {
  const run = runScenario(scenario({ cluster, steps, duration: '40s' }))
  expect(run.failures.filter((failure) => failure.kind === 'invariant')).toEqual([])
  return [...run.trace.of(new Set([kind]))].filter(({ t }) => t > seconds(10))
}

describe('a watch that was opened at 10 s', () => {
  test.each<[Steps, string]>(
    sampleCases([
      [[], 'total-timeout at 30s'],
      [[{ at: '12s', 'reset-connections': 'm1' }], 'reset at 12s'],
      [[{ at: '12s', 'reset-connections': 'operator' }], 'reset at 12s'],
      [[{ at: '9s', 'reset-connections': 'm1' }], 'total-timeout at 30s'],
      [[{ at: '12s', 'half-open': 'm1' }], 'reset at 20s'],
      [
        [
          { at: '12s', 'half-open': 'm1' },
          { at: '14s', 'reset-connections': 'm1' },
        ],
        'reset at 14s',
      ],
      [[{ at: '12s', 'idle-drop': 'm1', duration: '5s' }], 'reset at 20s'],
      [[{ at: '12s', 'idle-drop': 'm1' }], 'total-timeout at 30s'],
    ]),
  )('and sends at 20 s: after %j it ends with %s', (faults, expected) => {
    const failures = eventsOf('client.failed', [
      { at: '10s', 'raw-request': WATCH, as: 'watch' },
      ...faults,
      { at: '20s', send: { to: 'watch', body: WATCH.body } },
    ])

    expect(
      failures.map(({ t, event }) => `${Reflect.get(event, 'failure')} at ${Math.round(t / 1e6)}s`),
    ).toEqual([expected])
  })

  test.each<[Steps, boolean]>([
    [[], true],
    [[{ at: '12s', 'half-open': 'm1' }], false],
    [[{ at: '12s', 'idle-drop': 'm1', duration: '5s' }], false],
    // The connection has not been idle for a second yet.
    [[{ at: '10.5s', 'idle-drop': 'm1', duration: '5s' }], true],
  ])('after %j receives a write: %s', (faults, isReceived) => {
    const output = eventsOf('etcdctl.output', [
      { at: '10s', etcdctl: 'watch a', as: 'watch' },
      ...faults,
      { at: '13s', etcdctl: 'put a blue' },
    ])

    expect(
      output.some(({ t, event }) => t < seconds(14) && Reflect.get(event, 'id') === 'watch'),
    ).toBe(isReceived)
  })
})

test.each(sampleCases(['reset-connections', 'half-open', 'idle-drop'] as const))(
  'members reconnect after %s',
  (type) => {
    const steps: Steps = [
      { at: '12s', [type]: ['m1', 'm2', 'm3'] },
      { at: '15s', heal: true, 'allow-failure': true },
      { at: '30s', etcdctl: 'put a blue' },
    ]

    expect(eventsOf('etcdctl.exited', steps, 3)).toMatchObject([{ event: { code: 0 } }])
  },
)

test('drop-response without a method and a path loses the next response of a host', () => {
  const curl = { url: 'http://10.10.10.1:2379/version' }
  const steps: Steps = [
    { at: '10s', 'drop-response': { from: 'operator' } },
    { at: '11s', curl, as: 'first' },
    { at: '12s', curl, as: 'second' },
  ]

  expect(eventsOf('client.failed', steps)).toMatchObject([{ event: { id: 'first' } }])
})

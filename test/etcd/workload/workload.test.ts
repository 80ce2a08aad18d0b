import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const flags = ['--heartbeat-interval=20', '--election-timeout=100']
const threeMembers = (steps: Steps, more: Partial<ScenarioInput> = {}) =>
  scenario({
    cluster: { size: 3, version: '3.4', flags },
    steps,
    expect: [{ at: '12s', event: { kind: 'workload.finished' } }],
    duration: '12s',
    'end-with-workload': true,
    ...more,
  })

const eventsOf = (run: ReturnType<typeof runScenario>, kind: string) =>
  [...run.trace.of(new Set([kind]))].map(({ event }) => event)

test('clients make the calls that need the result of an earlier one', () => {
  const mix = { kv: 2, lease: 4, lock: 1, election: 1, auth: 2 }
  const run = runScenario(
    threeMembers([{ at: '5s', do: { workload: { for: '2s', clients: 6, pause: '20ms', mix } } }]),
  )
  const methods = eventsOf(run, 'client.requested').map((event) =>
    'url' in event ? event.url.split('/').at(-1) : '',
  )
  expect(methods).toEqual(
    expect.arrayContaining(['Unlock', 'Proclaim', 'LeaseKeepAlive', 'Authenticate']),
  )
  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('the audit does not pass while one member is cut off', () => {
  const run = runScenario(
    threeMembers([
      { at: '5s', do: { isolate: 'follower' } },
      { at: '5s', do: { workload: { for: '0s', clients: 0 } } },
    ]),
  )
  expect([run.verdict.kind, run.end.at]).toEqual(['failed', 12_000_000])
})

test('with small limits, a follower that was cut off briefly needs a snapshot', () => {
  const steps: Steps = [
    { at: '5s', do: { workload: { for: '1s', pause: '20ms' } } },
    { at: '5s', do: { isolate: 'follower' }, duration: '1s' },
  ]
  const cluster = { size: 3, version: '3.4', flags: [...flags, '--snapshot-count=5'] }
  const countSnapshots = (more: Partial<ScenarioInput>) =>
    eventsOf(runScenario(threeMembers(steps, { cluster, ...more })), 'raft.snapshot-restored')
      .length
  expect(countSnapshots({})).toBe(0)
  expect(
    countSnapshots({ limits: { 'catch-up-entries': 1, 'inflight-messages': 1 } }),
  ).toBeGreaterThan(0)
})

test('rejects operations that the version does not serve', () => {
  const steps: Steps = [{ at: '5s', do: { workload: { for: '1s', mix: { v2: 1 } } } }]
  expect(() => threeMembers(steps, { cluster: { size: 3, version: '3.6' } })).toThrow(
    /does not serve/,
  )
})

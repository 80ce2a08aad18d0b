import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { addressOf, runOnBareMachines, start } from '../bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3']

longTest.each([
  ['3.4', 30, 31],
  ['3.5', 31, 32],
  ['3.6', 17, 21],
] as const)(
  'on %s, a leader with a frozen peer refuses clients after SIGTERM, and exits late',
  (version, earliest, latest) => {
    const run = runOnBareMachines(ALL, {
      'etcd-version': version,
      steps: [
        // m3 starts last, so that it is neither the leader nor its successor.
        ...ALL.map((name) => ({
          at: name === 'm3' ? '4s' : '0s',
          ...start(name, ALL, { env: { ETCD_ENABLE_V2: '' } }),
        })),
        { at: '10s', pause: 'm3', duration: '20s' },
        { at: '14s', kill: { machine: 'leader', signal: 'SIGTERM' } },
        ...['m1', 'm2'].map((name) => ({
          at: '14.5s',
          curl: { url: `http://${addressOf(name)}:2379/version` },
        })),
      ],
      duration: '32s',
    })
    const records = [...run.trace.from(1)]
    const exit = records.find(
      ({ event }) => event.kind === 'process.exited' && event.signal === 'SIGTERM',
    )
    expect(exit?.t).toBeGreaterThanOrEqual(seconds(earliest))
    expect(exit?.t).toBeLessThan(seconds(latest))
    expect(records.filter(({ event }) => event.kind === 'client.failed')).toHaveLength(1)
    expect(run.violations).toEqual([])
  },
)

/** Sends SIGTERM to `head` at 13 s. Returns the whole seconds at which it exits and a call ends. */
function stopLeader(version: string, steps: NonNullable<ScenarioInput['steps']>) {
  const { trace } = runScenario(
    scenario({
      'etcd-version': version,
      cluster: 3,
      steps: [
        { at: '11s', select: { role: 'leader', as: 'head' } },
        ...steps,
        { at: '13s', kill: { machine: 'head', signal: 'SIGTERM' } },
      ],
      duration: '22s',
    }),
  )
  const records = [...trace.from(1)].filter(({ t }) => t >= seconds(13))
  return [
    records.find(({ event }) => event.kind === 'process.exited' && event.signal === 'SIGTERM'),
    records.find(({ event }) => event.kind === 'etcdctl.exited' || event.kind === 'client.failed'),
  ].map((record) => record && Math.floor(record.t / seconds(1)))
}

test.each(
  sampleCases([
    ['3.4', 13],
    ['3.5', 17],
    ['3.6', 17],
    ['3.7', 17],
  ]),
)('on %s, a shutdown and a call that waits for a quorum both end at %d s', (version, end) => {
  const times = stopLeader(version, [
    { at: '11s', kill: { machine: 'followers', signal: 'SIGTERM' } },
    { at: '12s', etcdctl: { run: 'put a 1', to: 'head', from: 'operator' } },
  ])

  expect(times).toEqual([end, end])
})

test.each(
  sampleCases([
    ['3.4', 13],
    ['3.5', 21],
    ['3.6', 21],
    ['3.7', 21],
  ]),
)('on %s, a member with an open watch exits at %d s', (version, end) => {
  const [exit] = stopLeader(version, [
    { at: '12s', etcdctl: { run: 'watch a', to: 'head', from: 'operator' } },
  ])

  expect(exit).toBe(end)
})

test('a leader refuses clients while it transfers its leadership to a silent peer', () => {
  const [exit, refusal] = stopLeader('3.6', [
    { at: '12.9s', pause: 'followers' },
    { at: '13.3s', curl: { url: 'http://127.0.0.1:2379/version', from: 'head' } },
  ])

  expect(exit ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(20)
  expect(refusal).toBe(13)
})

test.each(
  sampleCases([
    ['3.6', 'running', 14],
    ['3.6', 'dead', 13],
    ['3.4', 'running', 13],
  ]),
)('on %s, a member whose peers are %s exits at %d s', (version, peers, end) => {
  const [exit] = stopLeader(version, peers === 'dead' ? [{ at: '11s', kill: 'followers' }] : [])

  expect(exit).toBe(end)
})

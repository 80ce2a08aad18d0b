import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const flags = ['--heartbeat-interval=20', '--election-timeout=100']
const threeMembers = (steps: Steps, more: Partial<ScenarioInput> = {}) =>
  scenario({
    'etcd-version': '3.4',
    cluster: { size: 3, flags },
    steps,
    expect: [{ at: '12s', event: { kind: 'workload.finished' } }],
    duration: '12s',
    'end-with-workload': true,
    ...more,
  })

const eventsOf = (run: ReturnType<typeof runScenario>, kind: string) =>
  [...run.trace.of(new Set([kind]))].map(({ event }) => event)

longTest('clients make the calls that need the result of an earlier one', () => {
  const mix = { kv: 2, lease: 4, lock: 1, election: 1, auth: 2 }
  const run = runScenario(
    threeMembers([{ at: '5s', workload: { for: '2s', clients: 6, pause: '20ms', mix } }]),
  )
  const methods = eventsOf(run, 'client.requested').map((event) =>
    'url' in event ? event.url.split('/').at(-1) : '',
  )
  expect(methods).toEqual(
    expect.arrayContaining(['Unlock', 'Proclaim', 'LeaseKeepAlive', 'Authenticate']),
  )
  expect(run.verdict).toMatchObject({ kind: 'passed' })
})

test('the audit does not pass while one member is cut off', () => {
  const run = runScenario(
    threeMembers([
      { at: '5s', isolate: 'follower' },
      { at: '5s', audit: true },
    ]),
  )
  expect([run.verdict.kind, run.end.at]).toEqual(['failed', 12_000_000])
})

const runAudit = (steps: Steps, audit: object = {}, more: Partial<ScenarioInput> = {}) =>
  runScenario(
    threeMembers([...steps, { at: '9s', audit }], {
      expect: [],
      ...more,
    }),
  )

test.each<[RegExp, Steps, object?]>([
  [/m3 is a candidate in term \d+ and follows no leader/, [{ at: '5s', isolate: 'm3' }]],
  [/etcd runs on only 1 of its 3 members/, [{ at: '5s', crash: ['m1', 'm2'] }]],
  [
    /etcd is not running on m2: .*already been bootstrapped/,
    [{ at: '5s', crash: { machine: 'm2', disk: 'wiped' }, duration: '100ms' }],
  ],
  [/the cluster has 3 of 4 members/, [], { 'min-members': 4 }],
  [/a write through m1 failed/, [{ at: '5s', partition: [['operator'], ['m1']] }]],
])('an unfinished audit reports %s', (message, steps, audit) => {
  expect(runAudit(steps, audit, { 'allow-etcd-failure': true }).failures).toContainEqual(
    expect.objectContaining({
      signature: 'step audit unfinished',
      message: expect.stringMatching(message),
    }),
  )
})

test.each<[string, Steps, object?]>([
  ['a member outside `to` is cut off', [{ at: '5s', isolate: 'm3' }], { to: ['m1', 'm2'] }],
  [
    'a member has no machine',
    [{ at: '8.5s', etcdctl: 'member add m9 --learner --peer-urls=http://10.9.9.9:2380' }],
  ],
  [
    'it has no credentials',
    [
      { at: '5s', etcdctl: 'user add root:secret' },
      { at: '6s', etcdctl: 'auth enable' },
    ],
  ],
])('an audit passes although %s', (_, steps, audit) => {
  expect(runAudit(steps, audit).verdict).toEqual({ kind: 'passed' })
})

test('an unfinished audit fails although an expectation saw another one finish', () => {
  const run = (expectation: object) =>
    runScenario(
      scenario({
        cluster: 1,
        steps: [
          { at: '5s', audit: true, as: 'before' },
          { at: '7s', crash: 'm1' },
          { at: '8s', audit: { to: 'm1' }, as: 'after' },
        ],
        expect: [expectation],
        duration: '9s',
      }),
    ).failures.map(({ signature }) => signature)
  const finished = (id?: string) => ({ event: { kind: 'workload.finished', ...(id && { id }) } })

  expect(run({ by: '7s', ...finished() })).toEqual(['step audit unfinished'])
  expect(run({ never: finished('before'), since: '8s' })).toEqual(['step audit unfinished'])
  expect(run({ never: finished('after') })).toEqual([])
})

test('an audit that has had no time says so, and does not hide a misspelt key', () => {
  const { failures, warnings } = runScenario(
    scenario({
      cluster: 1,
      steps: [{ at: '5s', audit: true }],
      expect: [{ at: '5s', on: 'm1', store: { typo: null } }],
      duration: '5s',
    }),
  )

  expect(failures).toMatchObject([{ received: expect.stringContaining('had not yet written') }])
  expect(warnings).toMatchObject([{ kind: 'idle-assertion' }])
})

test('an audit passes if clients must use TLS', () => {
  const url = 'https://10.10.10.1:2379'
  const tls = ['--auto-tls', `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`]

  expect(runAudit([], {}, { cluster: { size: 1, flags: tls } }).verdict).toEqual({ kind: 'passed' })
})

test('the operator boots a spare that a client has added, and reboots it if its etcd exits', () => {
  const joiners = [{ machine: 'm4', learner: true }]
  const workload = { for: '6s', clients: 1, mix: { membership: 1 }, joiners, 'min-members': 3 }
  const steps: Steps = [
    { at: '5s', workload },
    // The client would otherwise remove the member again.
    { at: '5s', when: { kind: 'member.added' }, isolate: 'operator', duration: '6s' },
    { at: '5s', when: { kind: 'raft.applied', machine: 'm4' }, kill: 'm4' },
  ]
  const cluster = { size: 3, spares: 1, flags: [...flags, '--strict-reconfig-check=false'] }
  const run = runScenario(threeMembers(steps, { cluster, expect: [], duration: '15s' }))

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('without joiners, learners that never start are added and removed again and again', () => {
  const pace = { for: '1s', clients: 1, pause: '10ms', timeout: '30ms' }
  const workload = { ...pace, mix: { membership: 1 }, 'min-members': 3 }
  const cluster = { size: 3, flags: [...flags, '--strict-reconfig-check=false'] }
  const run = runScenario(threeMembers([{ at: '5s', workload }], { cluster }))
  const onFirst = (kind: string) =>
    [...run.trace.of(new Set([kind]))].filter(({ machine }) => machine === 'm1')

  expect(onFirst('member.learner-added').length).toBeGreaterThan(5)
  expect(onFirst('member.removed')).toHaveLength(onFirst('member.learner-added').length)
  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('the audit removes a learner without a machine that the clients have left', () => {
  const workload = { for: '1s', clients: 1, mix: { membership: 1 }, 'min-members': 3 }
  const cluster = { size: 3, flags: [...flags, '--strict-reconfig-check=false'] }
  const steps: Steps = [
    { at: '5s', workload },
    { at: '5s', when: { kind: 'member.added' }, isolate: 'operator', duration: '2s' },
  ]
  const run = runScenario(threeMembers(steps, { cluster, strict: true }))

  expect(eventsOf(run, 'member.removed')).toHaveLength(3)
  expect(run.verdict).toEqual({ kind: 'passed' })
})

longTest('with small limits, a follower that was cut off briefly needs a snapshot', () => {
  const steps: Steps = [
    { at: '5s', workload: { for: '1s', pause: '20ms' } },
    { at: '5s', isolate: 'follower', duration: '1s' },
  ]
  const cluster = { size: 3, flags: [...flags, '--snapshot-count=5'] }
  const countSnapshots = (more: Partial<ScenarioInput>) =>
    eventsOf(runScenario(threeMembers(steps, { cluster, ...more })), 'raft.snapshot-restored')
      .length
  expect(countSnapshots({})).toBe(0)
  expect(
    countSnapshots({ limits: { 'catch-up-entries': 1, 'inflight-messages': 1 } }),
  ).toBeGreaterThan(0)
})

test('rejects operations that the version does not serve', () => {
  const steps: Steps = [{ at: '5s', workload: { for: '1s', mix: { v2: 1 } } }]
  expect(() => threeMembers(steps, { 'etcd-version': '3.6', cluster: 3 })).toThrow(/does not serve/)
})

longTest('the end of a workload does not end the run before a later step or expectation', () => {
  const workload = { at: '5s', workload: { for: '100ms' } }
  const endOf = (steps: Steps, at: string) =>
    runScenario(threeMembers(steps, { expect: [{ at, leader: 'any' }] })).end.at

  expect(endOf([workload], '12s')).toBeLessThan(7_000_000)
  expect(endOf([workload, { at: '9s', kill: 'follower' }], '12s')).toBe(9_000_000)
  expect(endOf([workload], '10s')).toBe(10_000_000)
})

test.each([
  [{ timeout: '0s' }, /No request can finish within 0s/],
  [{ mix: { kvv: 1 } }, /Did you mean "?kv/],
])('rejects a workload with %j', (fields, message) => {
  const steps = [{ at: '5s', workload: { for: '1s', ...fields } }]
  expect(() => threeMembers(steps as Steps)).toThrow(message)
})

longTest('a member learns from a snapshot that a peer has a new URL', () => {
  const update = { run: 'member update $m2 --peer-urls=http://10.10.10.2:2381', from: 'm1' }
  const steps: Steps = [
    { at: '5s', pause: 'm3', duration: '5s' },
    { at: '5s', partition: [['m3'], ['m1', 'm2']], duration: '5s' },
    { at: '7s', etcdctl: update },
    { at: '8s', workload: { for: '1s', to: ['m1'], pause: '20ms' } },
  ]
  const cluster = { size: 3, flags: [...flags, '--snapshot-count=2'] }
  const { trace } = runScenario(
    threeMembers(steps, { cluster, limits: { 'catch-up-entries': 1 }, duration: '40s' }),
  )
  const onThird = [...trace].filter(({ machine }) => machine === 'm3').map(({ event }) => event)

  expect(onThird.filter(({ kind }) => kind === 'member.updated')).toEqual([])
  expect(JSON.stringify(onThird)).toContain('updated peer')
})

longTest('a leader sends a snapshot again if its receiver lost power before reading it', () => {
  const steps: Steps = [
    { at: '5s', stop: 'm3', duration: '3s' },
    { at: '7s', workload: { for: '500ms', to: ['m1'], pause: '20ms' } },
    {
      at: '7s',
      when: { kind: 'raft.snapshot-sent' },
      host: { host: 'm3', state: 'hanging' },
      duration: '2s',
    },
    {
      at: '7s',
      when: { kind: 'raft.snapshot-sent' },
      after: '1s',
      crash: 'm3',
      duration: '1s',
    },
  ]
  const cluster = { size: 3, flags: [...flags, '--snapshot-count=2', '--pre-vote'] }
  const run = runScenario(
    threeMembers(steps, {
      cluster,
      limits: { 'catch-up-entries': 1 },
      expect: [
        { since: '30s', by: '60s', event: { kind: 'raft.snapshot-restored', machine: 'm3' } },
      ],
      duration: '60s',
      'end-with-workload': false,
    }),
  )

  expect(run.verdict).toMatchObject({ kind: 'passed' })
})

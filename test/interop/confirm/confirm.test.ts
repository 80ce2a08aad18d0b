// The parts of `etcdsim confirm` that need no real etcd. test/real has the rest.

import { describe, expect, test } from 'vitest'
import { type Step, scenario } from '../../../src/index.ts'
import { compare, differs, type Row } from '../../../src/interop/confirm/compare.ts'
import { conclude, prepare } from '../../../src/interop/confirm/confirm.ts'
import { listBackendOptions } from '../../../src/interop/confirm/discovery.ts'
import { findExitReason } from '../../../src/interop/confirm/exit-reason.ts'
import { explainRun } from '../../../src/interop/confirm/other-seeds.ts'
import type { Plan } from '../../../src/interop/confirm/plan.ts'
import { createPlan } from '../../../src/interop/confirm/planner.ts'
import type { RealRun } from '../../../src/interop/confirm/replay.ts'
import { runCli } from '../../frontends/cli/run-cli.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

type TimedStep = Step & { readonly at: string }

const INSTALLED = [{ version: '3.5', release: '3.5.16', directory: '/opt/etcd' }] as const

const prepareSteps = (...steps: TimedStep[]) =>
  prepare(scenario({ 'etcd-version': '3.5', cluster: 3, steps, duration: '20s' }), INSTALLED)

function planSteps(...steps: TimedStep[]) {
  const prepared = prepareSteps(...steps)
  if ('reason' in prepared) throw new Error(prepared.reason)
  return prepared.plan
}

const EMPTY_RUN: RealRun = {
  responses: new Map(),
  measurements: [],
  deposed: new Set(),
  ids: new Map(),
  interventions: [],
}

/** Returns a real run in which the first request with `label` in its label printed a text. */
function respond({ subjects }: Plan, label: string, text: string): RealRun {
  const subject = subjects.find((one) => one.label.includes(label))
  if (subject?.kind !== 'request') throw new Error(`There is no request "${label}".`)
  const status = subject.outcome.exitCode ?? subject.outcome.status ?? 0
  return { ...EMPTY_RUN, responses: new Map([[subject, { status, text }]]) }
}

describe('a scenario cannot run', () => {
  test.for<[TimedStep, RegExp]>([
    [
      { at: '6s', crash: { machine: 'm1', disk: 'torn' } },
      /^step 1 at 6s .*cannot be made to lose writes/,
    ],
    [{ at: '6s', etcdctl: 'lock name rm file' }, /^step 1 at 6s .*starts another program/],
    [
      { at: '6s', when: { kind: 'raft.became-leader' }, 'corrupt-disk': 'm1' },
      /only in the simulator/,
    ],
    [{ at: '6s', upgrade: { machine: 'm1', to: '3.6' } }, /needs etcd 3.6 \(found: 3.5.16\)/],
  ])('with the step %j', ([step, reason]) => {
    expect(prepareSteps(step)).toEqual({ reason: expect.stringMatching(reason) })
  })

  const slowDisk = (at: string, file?: 'wal' | 'database' | 'defrag'): TimedStep => ({
    at,
    'slow-disk': { machine: 'm1', by: '2s', ...(file && { file }) },
    duration: '3s',
  })

  const planOnOneMember = (steps: TimedStep[], flags: string[] = []) =>
    createPlan(
      scenario({ 'etcd-version': '3.5', cluster: { size: 1, flags }, steps, duration: '15s' }),
    )

  test.for<[string, TimedStep[], RegExp]>([
    ['overlap', [slowDisk('6s'), slowDisk('8s')], /two slow-disk faults on m1 overlap/],
    ['are too close', [slowDisk('6s'), slowDisk('10s', 'wal')], /cannot begin before 11s/],
  ])('with slow-disk faults that %s', ([, steps, reason]) => {
    expect(planOnOneMember(steps)).toEqual({ reason: expect.stringMatching(reason) })
  })

  test('with a slow WAL in another directory, unlike with a slow database', () => {
    const plan = (file: 'wal' | 'database') =>
      planOnOneMember([slowDisk('6s', file), slowDisk('11s', file)], ['--wal-dir=/wal'])

    expect(plan('wal')).toEqual({ reason: expect.stringContaining('--wal-dir') })
    expect(plan('database')).toHaveProperty('operations')
  })

  longTest('with a snapshot for a member whose defragmentations are slow', () => {
    const steps: TimedStep[] = [
      { at: '5s', 'slow-disk': { machine: 'm2', by: '2s', file: 'defrag' } },
      { at: '6s', join: 'm2' },
    ]
    const cluster = { size: 1, flags: ['--snapshot-count=2'] }

    expect(
      createPlan(scenario({ 'etcd-version': '3.5', cluster, steps, duration: '15s' })),
    ).toEqual({
      reason: expect.stringContaining('m2 receives a snapshot'),
    })
  })

  test('with a file as the directory for its logs', async () => {
    const { code, err } = await runCli(['confirm', 'new-cluster', '--logs', 'package.json'])

    expect([code, err]).toEqual([2, expect.stringContaining('CLI_CANNOT_WRITE')])
  })

  test('and the command says so with exit code 2', async () => {
    const { code, out } = await runCli(['confirm', 'new-cluster'])

    expect(out).toBe('new-cluster: cannot run: etcd 0.4 is not supported.\n')
    expect(code).toBe(2)
  })
})

describe('a plan', () => {
  test('waits for a leader that has a majority of the voters, but not of all members', () => {
    const { operations } = planSteps(
      { at: '10s', etcdctl: 'member add m4 --learner --peer-urls=http://10.10.10.4:2380' },
      { at: '11s', crash: 'follower' },
      { at: '12s', etcdctl: { run: 'put /a 1', to: 'leader' } },
    )

    expect(operations).toContainEqual(expect.objectContaining({ kind: 'await-leader', at: 12e6 }))
  })

  test('names the real and the simulated patch release', () => {
    expect(prepareSteps()).toMatchObject({ releases: 'etcd 3.5.16 (simulated: 3.5.30)' })
  })

  test('places the leader, and drops its packets before it kills it', () => {
    const { operations } = planSteps({ at: '6s', crash: 'leader' })

    const kinds = operations.filter(({ at }) => at === 6_000_000).map(({ kind }) => kind)
    expect(kinds).toEqual(['await-leader', 'network', 'power-off', 'await-end'])
  })

  longTest('marks what follows a fault within a request as a race, and nothing before it', () => {
    const { subjects } = planSteps(
      { at: '5s', etcdctl: { run: 'put a 1', to: 'm1' } },
      { at: '6s', etcdctl: { run: 'put a 2', to: 'm1', timeout: '1s' }, 'allow-failure': true },
      { at: '6.001s', isolate: 'm1' },
    )

    expect(subjects[0]?.race).toBeUndefined()
    expect(subjects.slice(1).filter(({ race }) => race === undefined)).toEqual([])
  })
})

describe('the discovery service', () => {
  const withService = (discovery: object, ...steps: TimedStep[]) =>
    scenario({
      'etcd-version': '3.5',
      cluster: { size: 1, bootstrap: 'discovery' },
      discovery,
      steps,
      duration: '6s',
    })

  /** Returns the kinds of the operations on a host and on its processes. */
  function listOperations(name: string, discovery: object, ...steps: TimedStep[]): string {
    const plan = createPlan(withService(discovery, ...steps))
    if ('reason' in plan) throw new Error(plan.reason)
    const hostOf = (one: Plan['operations'][number]) =>
      'subject' in one ? one.subject.host : 'host' in one ? one.host : -1
    const own = plan.operations.filter((one) => plan.hosts[hostOf(one)]?.name === name)
    return own.map(({ kind }) => kind).join(' ')
  }

  test.for<[Step, string]>(
    sampleCases([
      [{ kill: 'discovery' }, 'signal await-end start await-ready'],
      [{ reboot: 'discovery' }, 'signal await-end power-off start await-ready'],
      [
        { crash: { machine: 'discovery', disk: 'wiped' }, duration: '1s' },
        'power-off await-end wipe start await-ready',
      ],
      [{ pause: 'discovery', duration: '1s' }, 'signal-host signal-host'],
      [{ 'backup-disk': 'discovery' }, 'backup-disk'],
    ]),
  )('takes the step %j as a machine does', ([step, kinds]) => {
    expect(listOperations('discovery', {}, { ...step, at: '3s' })).toBe(
      `start await-ready ${kinds}`,
    )
  })

  test('of three members is awaited only once a majority of them runs', () => {
    const names = ['discovery', 'discovery-2']

    expect(names.map((name) => listOperations(name, { members: 3 }))).toEqual([
      'start',
      'start await-ready',
    ])
  })

  test('of 2014 is replaced with one cluster of etcd 3, which has the same client port', () => {
    const backends = [...listBackendOptions(withService({ members: 3 })).values()]

    expect(backends.map(({ env }) => env?.get('ETCD_ADVERTISE_CLIENT_URLS'))).toEqual(
      [200, 201, 202].map((octet) => `http://10.10.10.${octet}:4001`),
    )
    expect(backends[0]?.env?.get('ETCD_INITIAL_CLUSTER')?.split(',')).toHaveLength(3)
  })

  test.for<[Step, object]>([
    [{ wipe: 'discovery-2' }, { members: 3 }],
    [{ crash: { machine: 'discovery', disk: 'wiped' } }, { members: 3 }],
    [{ 'move-dir': { machine: 'discovery', path: '/a', 'new-path': '/b' } }, { members: 3 }],
    [{ 'slow-disk': { machine: 'discovery', by: '1s' } }, {}],
  ])('takes the step %j only if it runs etcd 3', ([step, discovery]) => {
    const plan = (service: string) =>
      createPlan(withService({ ...discovery, service }, { ...step, at: '5s' }))

    expect(plan('public-2014')).toEqual({ reason: expect.stringContaining('public-2019') })
    expect(plan('public-2019')).toHaveProperty('operations')
  })
})

longTest('a member change is a race only when the peers have just been connected for 5 s', () => {
  const add = (at: string): TimedStep => ({
    at,
    etcdctl: { run: 'member add x --learner --peer-urls=http://10.10.10.9:2380', to: 'm1' },
    'allow-failure': true,
  })

  // The members connect between 3.0 and 3.1 s.
  const { subjects } = planSteps(add('7s'), add('8.05s'), add('9s'))

  const races = subjects.filter(({ label }) => label.includes('member add')).map(({ race }) => race)
  expect(races).toEqual([undefined, expect.stringContaining('5 s'), undefined])
})

describe('the comparison ignores', () => {
  const url = (path: string) => ({ curl: { url: `http://10.10.10.1:2379${path}` } })
  const usage = 'NAME:\n\tget - Gets\n\nUSAGE:\n\tetcdctl get\n\nOPTIONS:\n  --a\n\n'
  const lease = (keys: string) => `{"grantedTTL":"9","keys":[${keys}]}`

  // Each row has a step, an output, an equivalent output and a different one.
  test.for<[string, Step, string, string, string]>(
    sampleCases([
      ['a hash', url('/'), '{"hash":1,"a":1}', '{"hash":2,"a":1}', '{"hash":1,"a":2}'],
      ['the time of a defragmentation', url('/'), '[a]. took 1s', '[a]. took 2s', '[b]. took 1s'],
      [
        'the repeated message of a gateway error',
        url('/'),
        '{"error":"a","code":3,"message":"a"}',
        '{"code":3,"message":"a"}',
        '{"code":3,"message":"b"}',
      ],
      [
        'whether a connection was closed or reset',
        { etcdctl: 'get a' },
        'error reading from server: EOF',
        'error reading from server: read tcp 10.0.0.1:1->10.0.0.2:2: read: connection reset by peer',
        'transport is closing',
      ],
      [
        'the lease in the key of a lock',
        url('/'),
        `{"key":"${btoa('job/694d77aa9e38260f')}"}`,
        `{"key":"${btoa('job/4ff20de261521fce')}"}`,
        `{"key":"${btoa('other/694d77aa9e38260f')}"}`,
      ],
      [
        'the order of the keys of an election',
        { etcdctl: 'get e --prefix' },
        'e/694d77aa9e38260f\none\ne/7ff20de261521fce\ntwo\n',
        'e/694d77aa9e38260f\ntwo\ne/7ff20de261521fce\none\n',
        'e/694d77aa9e38260f\none\n',
      ],
      [
        'the key and the index in an error of the discovery service',
        url('/'),
        'discovery cluster (100: Key not found (/_etcd/registry) [2])',
        'discovery cluster (100: Key not found (/_etcd) [3])',
        'discovery cluster (105: Key already exists (/_etcd) [3])',
      ],
      ['the number of renewals', { etcdctl: 'lease keep-alive 1' }, 'a\nb\n', 'a\na\nb\n', 'a\n'],
      ['the order of checks', url('/readyz'), '[+]a\n[+]b', '[+]b\n[+]a', '[-]b\n[+]a'],
      [
        'the order of lease keys in JSON',
        url('/'),
        lease('"a","b"'),
        lease('"b","a"'),
        lease('"a"'),
      ],
      [
        'the order of lease keys',
        { etcdctl: 'get a' },
        'attached keys([a b])',
        'attached keys([b a])',
        'attached keys([a])',
      ],
      [
        'the usage',
        { etcdctl: 'get a' },
        'Error: a\n\nError: a',
        `Error: a\n${usage}Error: a`,
        `Error: a\n${usage}Error: b`,
      ],
    ]),
  )('%s', ([, step, simulated, same, other]) => {
    const plan = planSteps({ ...step, at: '6s' })
    const normalFormOf = (text: string) => compare(plan, respond(plan, '6.0s', text))[0]?.real

    expect(normalFormOf(same)).toBe(normalFormOf(simulated))
    expect(normalFormOf(other)).not.toBe(normalFormOf(simulated))
  })
})

test.for(
  sampleCases([
    ['1700000000001', '1700000000002'],
    ['2024-01-01T10:00:00Z', '2024-01-01T11:00:00Z'],
    ['694d77aa9e38260f', '694d77aa9e382610'],
  ]),
)('the value %s is not masked', ([old, current]) => {
  const plan = planSteps(
    { at: '6s', etcdctl: `put a ${old}` },
    { at: '7s', etcdctl: `put a ${current}` },
    { at: '8s', etcdctl: 'get a' },
  )

  const rows = [old, current].flatMap((value) =>
    compare(plan, respond(plan, 'get a', `a\n${value}\n`)),
  )

  expect(rows.map(differs)).toEqual([true, false])
})

longTest('a row names the member that was asked, and says if there is no output', () => {
  const plan = planSteps({ at: '6s', etcdctl: { run: 'get a', from: 'm1', to: 'm2' } })

  expect(compare(plan, respond(plan, 'get a', ''))).toMatchObject([
    { label: '6.0s etcdctl get a on m1 through m2', simulated: 'no output', real: 'no output' },
  ])
})

longTest.for([
  ['ready', 2, 0],
  ['ready', 7, 1],
  ['leader', 2, 0],
  ['leader', 7, 1],
  ['end', 7, 1],
  ['end', 12, 0],
] as const)('a real wait for "%s" of %i s gives %i differences', ([kind, took, count]) => {
  const plan = planSteps({ at: '15s', kill: 'm1' })
  const [subject] = plan.subjects
  const about = kind === 'leader' || subject === undefined ? {} : { subject }
  const measurements = [{ kind, ...about, at: 0, tookUs: took * 1e6, hasHappened: true }]

  expect(compare(plan, { ...EMPTY_RUN, measurements }).filter(differs)).toHaveLength(count)
})

test.for([
  ['{"level":"fatal","msg":"failed","error":"a"}\n{"level":"warn","error":"b"}', 'a'],
  ['{"level":"warn","error":"a"}\n{"level":"warn","error":"b"}\n{"level":"warn","msg":"c"}', 'b'],
  ['10:00:00 C | etcdmain: a\n10:00:00 I | rafthttp: b', 'a'],
  ['panic: tocommit(12) is out of range\n\ngoroutine 1', 'panic: tocommit(N) is out of range'],
  ['flag provided but not defined: -x\nUsage:', 'flag provided but not defined: -x'],
  [
    '--initial-cluster has a=b,a=a but missing from c',
    '--initial-cluster has a=a,a=b but missing from c',
  ],
])('the reason for an exit is found in %j', ([log = '', reason]) => {
  expect(findExitReason(log)).toBe(reason)
})

test('an assertion is probed at its time, or named as skipped', () => {
  const plan = createPlan(
    scenario({
      cluster: 1,
      steps: [
        { at: '6s', etcdctl: 'put a 1' },
        { at: '10s', etcdctl: 'del a' },
      ],
      expect: [
        { at: '8s', store: { a: '1' }, on: 'm1' },
        { at: '9s', leader: 'm1' },
      ],
      duration: '12s',
    }),
  )
  if ('reason' in plan) throw new Error(plan.reason)

  expect(compare(plan, respond(plan, '8.0s key a on m1', 'a\n2'))).toMatchObject([
    { simulated: 'a\n1', real: 'a\n2', caveat: undefined },
  ])
  expect(plan.skipped).toEqual(['leader at 9.0s'])
})

test('a snapshot is restored on a machine that is off, as in the simulation', () => {
  const steps = [
    { at: '4s', etcdctl: 'snapshot save a.db' },
    { at: '5s', stop: 'm1' },
    { at: '7s', etcdutl: { run: 'snapshot restore a.db --data-dir=new', from: 'm1' } },
  ]
  const plan = createPlan(scenario({ cluster: 1, steps, duration: '8s' }))
  if ('reason' in plan) throw new Error(plan.reason)

  expect(plan.subjects.map(({ label }) => label).join()).toContain('snapshot restore')
})

test('a property is named as skipped', () => {
  const properties = [{ always: { leader: 'any' } }]

  expect(createPlan(scenario({ cluster: 1, properties, duration: '6s' }))).toMatchObject({
    skipped: ['{ always: { leader: any } }'],
  })
})

longTest('another seed explains the outcomes of a race, and no other', () => {
  const plan = planSteps(
    { at: '6s', etcdctl: { run: 'put a 1', to: 'm1' } },
    { at: '6s', etcdctl: { run: 'put a 2', to: 'm1' } },
    { at: '7s', etcdctl: { run: 'get a', to: 'm1' } },
  )

  const rows = [1, 2, 3].flatMap((value) => explainRun(plan, respond(plan, 'get a', `a\n${value}`)))

  expect(rows.map(differs)).toEqual([false, false, true])
  expect(rows.filter(({ withOwnSeed }) => withOwnSeed !== undefined)).toHaveLength(1)
})

longTest(
  'a run in which a member has exited is not held to the final probes of that member',
  () => {
    const [plan, variant] = [planSteps(), planSteps({ at: '6s', crash: 'm3' })]
    const differsOn = (machine: string) =>
      compare(plan, respond(plan, `keys on ${machine}`, 'other'), variant).some(differs)

    expect(['m2', 'm3'].map(differsOn)).toEqual([true, false])
  },
)

longTest('the phases of the timers vary without changing the leader', () => {
  const steps = [
    { at: '8s', select: { role: 'leader', as: 'head' } },
    { at: '9s', pause: 'follower' },
    { at: '10s', kill: { machine: 'head', signal: 'SIGTERM' } },
  ]
  const loaded = scenario({ 'etcd-version': '3.7', cluster: 3, steps, duration: '25s' })
  const exits = [...'abcdefgh'].map((phaseSeed) => {
    const plan = createPlan(loaded, { phaseSeed })
    if ('reason' in plan) throw new Error(plan.reason)
    return plan.subjects.find(({ kind, endedAt }) => kind === 'process' && endedAt !== undefined)
  })

  expect(new Set(exits.map((exit) => exit?.host)).size).toBe(1)
  expect(new Set(exits.map((exit) => Math.round((exit?.endedAt ?? 0) / 1e6))).size).toBeGreaterThan(
    1,
  )
})

longTest.for<[string, TimedStep[], number[]]>([
  ['never on a machine that stays paused', [{ at: '6s', pause: 'm3' }], []],
  ['when its machine resumes', [{ at: '6s', pause: 'm3', duration: '3s' }], [9e6]],
  [
    'never if its paused machine crashes',
    [
      { at: '6s', pause: 'm3' },
      { at: '8s', crash: 'm3' },
    ],
    [],
  ],
  ['at once on a machine that is off', [{ at: '6s', crash: 'm3' }], [7e6]],
])('a real command starts %s, as the simulated one does', ([, faults, times]) => {
  const put: TimedStep = { at: '7s', etcdctl: { run: 'put a 1', to: 'm3' }, 'allow-failure': true }
  const { operations } = planSteps(...faults, put)

  const own = operations.filter((one) => 'subject' in one && one.subject.label.includes('put a'))

  expect(own.filter(({ kind }) => kind === 'start').map(({ at }) => at)).toEqual(times)
  expect(own.filter(({ kind }) => kind === 'await-end')).toHaveLength(times.length)
})

longTest.for([
  ['inconclusive', 'isolate'],
  ['differs', 'crash'],
] as const)(
  'a timeout is "%s" if the step "%s" hit the last of five endpoints',
  ([answer, fault]) => {
    const steps = [
      { at: '6s', [fault]: 'm5' },
      { at: '10s', etcdctl: { run: 'put a 1', timeout: '1s' } },
    ]
    const plan = createPlan(scenario({ cluster: 5, steps, duration: '12s' }))
    if ('reason' in plan) throw new Error(plan.reason)
    const response = { status: 1, text: 'Error: context deadline exceeded' }
    const puts = plan.subjects.filter(({ label }) => label.includes('put a'))
    const run = { ...EMPTY_RUN, responses: new Map(puts.map((put) => [put, response])) }

    expect(conclude([explainRun(plan, run)]).answer).toBe(answer)
  },
)

longTest.for([
  ['SIGKILL', [], true],
  ['SIGTERM', [], false],
  ['SIGKILL', [{ at: '7.5s', etcdctl: 'put a 1' }], false],
] as const)(
  'a plan knows if %s came right after a membership change',
  ([signal, more, expected]) => {
    const steps = [
      { at: '7s', etcdctl: 'member add m2 --learner --peer-urls=http://10.10.10.2:2380' },
      ...more,
      { at: '8s', kill: { machine: 'm1', signal } },
      { at: '9s', reboot: 'm1' },
    ]
    const plan = createPlan(scenario({ 'etcd-version': '3.5', cluster: 1, steps, duration: '12s' }))
    if ('reason' in plan) throw new Error(plan.reason)

    expect(plan.subjects.findLast(({ kind }) => kind === 'process')).toMatchObject({
      followsMemberChange: expected,
    })
  },
)

describe('the answer', () => {
  const SAME: Row = {
    label: 'put',
    at: 0,
    simulated: 'OK',
    real: 'OK',
    caveat: undefined,
    values: { kind: 'end', simulated: 0, real: 0 },
  }
  const OTHER: Row = { ...SAME, real: 'timed out' }
  const RACING: Row = { ...OTHER, caveat: 'the request races with an election' }

  test.for<[string, string, Row[][]]>([
    ['confirmed', 'every run agrees', [[SAME], [SAME]]],
    [
      'differs',
      'a difference repeats',
      [
        [SAME, OTHER],
        [SAME, OTHER],
      ],
    ],
    ['intermittent', 'one run of two agrees', [[OTHER], [SAME]]],
    ['differs', 'the only run differs', [[OTHER]]],
    [
      'intermittent',
      'the runs differ in different rows',
      [
        [SAME, OTHER],
        [{ ...OTHER, label: 'get' }, SAME],
      ],
    ],
    [
      'inconclusive',
      'the first difference is a race',
      [
        [RACING, OTHER],
        [RACING, OTHER],
      ],
    ],
  ])('is %s if %s', ([answer, , runs]) => {
    expect(conclude(runs).answer).toBe(answer)
  })
})

test.for(
  sampleCases([
    ['inconclusive', 'crash', true],
    ['inconclusive', 'isolate', true],
    ['differs', 'crash', false],
    ['differs', 'kill', true],
  ] as const),
)(
  'a real member that does not exit gives "%s" after the %s of a peer (led only in the real run: %s)',
  ([answer, fault, hasLed]) => {
    const plan = planSteps(
      { at: '9s', [fault]: 'm2' },
      { at: '15s', kill: { machine: 'm3', signal: 'SIGTERM' } },
    )
    const subjects = plan.subjects.filter(({ label }) => label.startsWith('etcd on m3'))
    const responses = new Map(subjects.map((one) => [one, { status: 'running', text: '' }]))
    const run = { ...EMPTY_RUN, responses, deposed: new Set(hasLed ? subjects : []) }

    expect(conclude([compare(plan, run)]).answer).toBe(answer)
  },
)

longTest(
  'under a network fault, the leader is moved soon after an election, before any later step',
  () => {
    const { operations } = planSteps(
      { at: '6s', etcdctl: 'move-leader $m1' },
      { at: '8s', partition: [['m1'], ['m3']] },
      { at: '9s', pause: 'm1', duration: '7s' },
    )
    const times = operations.flatMap(({ kind, at }) => (kind === 'await-leader' ? at / 1e6 : []))

    expect(times.filter((at) => at > 9 && at < 16)).toHaveLength(1)
  },
)

longTest('the ID of a member is looked up on a voter if the step goes to a learner', () => {
  const { subjects } = planSteps(
    { at: '6s', join: { machine: 'm4', learner: true } },
    { at: '18s', etcdctl: { run: 'member remove $m2', to: 'm4' }, as: 'learner' },
    { at: '19s', etcdctl: { run: 'member remove $m2', to: 'm1' }, as: 'voter' },
  )
  const urlOf = (id: string) =>
    subjects.flatMap((one) =>
      one.kind === 'request' && one.action.id === id ? [one.voterUrl] : [],
    )

  expect([urlOf('learner'), urlOf('voter')]).toEqual([
    [expect.stringMatching(/10\.[123]:2379$/)],
    [undefined],
  ])
})

longTest(
  'a start that follows an internal event is a race, because the real event has another time',
  () => {
    const { subjects } = planSteps(
      { at: '6s', crash: ['m1', 'm3'] },
      { at: '6s', when: { kind: 'raft.became-pre-candidate' }, boot: 'm3' },
    )
    const restarted = subjects.find(({ key }) => key.startsWith('etcd 1 on m3'))

    expect(restarted?.race).toMatch(/follows an internal event/)
  },
)

test('`healthy: true` is not confirmed while the probe of a member times out', () => {
  const steps: TimedStep[] = [{ at: '5s', isolate: 'm1' }]
  const expectations = [{ at: '5.1s', healthy: true }]
  const input = scenario({
    'etcd-version': '3.5',
    cluster: 3,
    steps,
    expect: expectations,
    duration: '6s',
  })

  expect(prepare(input, INSTALLED)).toMatchObject({
    plan: { skipped: [expect.stringContaining('healthy at')] },
  })
})

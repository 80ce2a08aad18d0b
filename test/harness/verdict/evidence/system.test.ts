// A pass needs evidence that the system ran and that nothing is pending.

import { describe, expect, test } from 'vitest'
import { simulate } from '../../../../src/frontends/testing/testing.ts'
import { describeEtcdFailures } from '../../../../src/harness/engine/etcd-errors.ts'
import { signatureOf } from '../../../../src/harness/engine/failure.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { decideVerdict } from '../../../../src/harness/verdict/verdict.ts'
import { type Assertions, runScenario, Simulation, scenario } from '../../../../src/index.ts'
import { documentFromScenario } from '../../../../src/search/document.ts'
import { runCli, writeTempFile } from '../../../frontends/cli/run-cli.ts'
import { openDocument } from '../../../search/subjects.ts'
import { describeLong, longTest, sampleCases } from '../../../support/long-suite.ts'

/** Parses the keys of a scenario in flow style. It has three members unless the keys differ. */
function parse(keys: string, version = '3.5') {
  const cluster = /^(cluster|machines):/.test(keys) ? '' : 'cluster: 3, '
  const text = `{ ${cluster}${keys}, etcd-version: "${version}", duration: 20s }`
  return parseScenario(text, { file: 'c.yaml', read: () => undefined })
}

const signaturesOf = (keys: string): readonly string[] =>
  runScenario(parse(keys)).failures.map(({ signature }) => signature)

const BAD_FLAG = 'cluster: { size: 3, flags: [--prevote=false] }'
const ALONE = 'cluster: { size: 3, boot-at: [0s, never, never] }'
const DOWN = '{ at: 8s, crash: [m1, m2, m3] }'
const WORKLOAD = '{ at: 5s, workload: { for: 5s } }'
const WIPED = 'steps: [{ at: 5s, crash: { machine: m2, disk: wiped }, duration: 1s }]'
const NEVER_VOTES = 'at: 8s, when: { kind: raft.voted, machine: follower }, crash: leader'

const PUT = '{ at: 7s, etcdctl: put /a 1 }'
const NO_QUORUM = `steps: [${PUT}, { at: 8s, crash: [m1, m2] }]`
const STORED = '{ at: 20s, store: { /a: "1" }, on: m3 }'
const DEAD_WATCH = '{ at: 8s, crash: m3 }, { at: 9s, etcdctl: { run: watch /a, to: m3 }, as: w }'
const V2_WATCH =
  'cluster: { size: 1, flags: [--enable-v2] }, steps: [{ at: 8s, watch: { key: /a, api: v2, timeout: 2s }, as: w }]'

const FAILING: readonly (readonly [name: string, keys: string, signature: string])[] = [
  ['etcd cannot start', BAD_FLAG, 'system exit 2'],
  [
    'the exit of another machine is asserted',
    `${BAD_FLAG}, expect: [{ by: 5s, on: m1, exit-code: 2 }]`,
    'system exit 2',
  ],
  [
    'only a routine line of the start is asserted',
    'cluster: { size: 1, flags: ["--listen-client-urls=http://192.0.2.1:2379"] }, expect: [{ at: 20s, journal: Running }]',
    'system exit 1',
  ],
  ['there is never a quorum', ALONE, 'system no-cluster'],
  [
    'user-data starts nothing',
    'machines: [{ name: m1, private-ipv4: 10.0.0.1, user-data: "#cloud-config\\nhostname: a\\n" }]',
    'system no-cluster',
  ],
  [
    'an audit cannot finish',
    `steps: [${WORKLOAD}, { at: 8s, crash: [m1, m2] }]`,
    'step workload unfinished',
  ],
  [
    'a workload runs only during an outage',
    `steps: [{ at: 4s, crash: [m1, m2, m3], duration: 9s }, ${WORKLOAD}]`,
    'step workload idle',
  ],
  ['an event never occurs', `steps: [{ ${NEVER_VOTES} }]`, 'step pending'],
  ['an event does not occur in time', `steps: [{ ${NEVER_VOTES}, within: 2s }]`, 'step pending'],
  [
    'a step is due after the end',
    'steps: [{ at: 0s, when: { kind: raft.voted }, after: 1m, crash: m1 }]',
    'step pending',
  ],
  [
    'an upgrade changes nothing',
    'steps: [{ at: 8s, upgrade: { machine: m1, to: "3.5" } }]',
    'step upgrade had no target',
  ],
  ['a watch never connects', `steps: [${DEAD_WATCH}]`, 'step w pending'],
  ['one member keeps exiting', WIPED, 'system exit 1'],
  ['a v2 watch times out', V2_WATCH, 'step w 200'],
  ['a step has no effect', 'steps: [{ at: 8s, resume: m1 }]', 'step resume had no target'],
  [
    'the narration does not happen',
    'narration: [{ step: 1, text: A vote., when: { kind: raft.voted, term: 9 } }]',
    'narration step 1',
  ],
  [
    'only ill health is asserted after a bad flag',
    `${BAD_FLAG}, steps: [${DOWN}], expect: [{ at: 20s, healthy: false }]`,
    'system exit 2',
  ],
]

longTest.each([
  ['all members crash', `steps: [${DOWN}], expect: [{ at: 7s, leader: any }]`],
  ['all members pause', 'steps: [{ at: 8s, pause: [m1, m2, m3] }]'],
  [
    'an outage is asserted only before the election',
    `steps: [${DOWN}], expect: [{ at: 100ms, leader: none }]`,
  ],
  ['a majority stays down', `${NO_QUORUM}, expect: [${STORED}]`],
  [
    'the members stay separated',
    `steps: [${PUT}, { at: 8s, partition: [[m1], [m2], [m3]] }], expect: [${STORED}]`,
  ],
  ['all packets are lost', 'steps: [{ at: 8s, packet-loss: { from: "*", to: "*", rate: 100% } }]'],
])('a run warns, and fails under strict, if %s', (_, keys) => {
  expect(runScenario(parse(keys))).toMatchObject({
    failures: [],
    warnings: [{ kind: 'unhealthy', subject: 'ends unhealthy' }],
  })
  expect(runScenario(parse(`${keys}, strict: true`)).failures).toMatchObject([
    {
      signature: 'warning unhealthy',
      hint: expect.stringMatching(/warning.*strict.*healthy: false/),
    },
  ])
})

test.each(sampleCases(FAILING))('a run fails if %s', (_, keys, signature) => {
  expect(signaturesOf(keys)).toContain(signature)
})

test.each(
  sampleCases([
    ['its exit code', `${BAD_FLAG}, expect: [{ by: 5s, exit-code: 2 }]`],
    ['its error', `${BAD_FLAG}, expect: [{ by: 5s, journal: flag provided but not defined }]`],
    ['an unhealthy cluster', `${WIPED}, expect: [{ at: 20s, healthy: false }]`],
    ['allow-etcd-failure', `${BAD_FLAG}, allow-etcd-failure: true`],
    ['no leader', `steps: [${DOWN}], expect: [{ at: 9s, leader: none }]`],
    ['no leader from the start', `${ALONE}, expect: [{ at: 9s, leader: none }]`],
    ['a removal', 'steps: [{ at: 10s, etcdctl: { run: member remove $m3, to: m1 } }]'],
    ['a restart', 'steps: [{ at: 5s, kill: m1 }, { at: 6s, reboot: m2 }]'],
    ['a lost quorum', `${NO_QUORUM}, expect: [${STORED}, { at: 20s, healthy: false }]`],
    [
      'an election in progress',
      `steps: [${PUT}, { at: 19.9s, crash: leader }], expect: [{ at: 20s, holds: election-safety }]`,
    ],
    [
      'the immediate effect of a fault',
      'steps: [{ at: 20s, crash: leader }], expect: [{ at: 20s, leader: none }]',
    ],
    [
      'a request after a fault',
      'steps: [{ at: 6s, crash: m3 }, { at: 12s, etcdctl: { run: put a 1, to: m1 } }], expect: [{ at: 5s, leader: any }]',
    ],
    ['a silent watch', `steps: [${DEAD_WATCH}], expect: [{ at: 20s, response: w, output: "" }]`],
    ['an empty v2 watch', `${V2_WATCH}, expect: [{ at: 20s, response: w, body: "" }]`],
    ['an optional step', `steps: [{ ${NEVER_VOTES}, allow-failure: true }]`],
  ]),
)('a scenario allows its outcome with %s', (_, keys) => {
  expect(signaturesOf(keys)).toEqual([])
})

test('etcd may exit after a fault', () => {
  const outage = scenario({
    'etcd-version': '0.4',
    cluster: { size: 3, bootstrap: 'discovery' },
    steps: [{ at: '0s', discovery: 'refusing', duration: '10s' }],
    expect: [{ at: '30s', leader: 'any' }],
    duration: '30s',
  })

  const { failures, evidence } = runScenario(outage)
  expect(failures).toEqual([])
  expect(evidence?.system.exits).toBeGreaterThan(0)
})

longTest.each([
  ['{ machine: discovery, disk: wiped }', 'the discovery service has lost data'],
  ['discovery', 'its faults cannot have caused that'],
])('a cluster that never forms fails despite a crash of %s', (crash, clause) => {
  const cluster = 'cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 0s, never] }'
  const steps = `steps: [{ at: 5s, crash: ${crash}, duration: 1s }]`

  expect(runScenario(parse(`${cluster}, ${steps}`, '3.6')).failures).toMatchObject([
    { message: `The cluster was never healthy, and ${clause}.` },
  ])
})

test('an error of a static bootstrap is not reported as one of discovery', () => {
  const run = Simulation.start(parse(WIPED))
  run.runToEnd()

  expect(describeEtcdFailures(run)).toMatch(/on m2: member \w+ has already/)
})

test('a missing version of an upgrade gets a version as its example', () => {
  expect(() => parse('steps: [{ at: 5s, upgrade: { machine: m1 } }]')).toThrow('`to: "3.6"`')
})

longTest('a run counts its evidence', () => {
  const { verdict, evidence } = runScenario(parse(`steps: [${WORKLOAD}]`))

  expect(verdict).toEqual({ kind: 'passed' })
  expect(evidence?.system).toMatchObject({ running: 3, exits: 0, workloads: 1 })
  expect(evidence?.system.operations).toBeGreaterThan(50)
})

test('a workload that would outlast the run is rejected', () => {
  expect(() => parse('steps: [{ at: 5s, workload: { for: 20s } }]')).toThrow('ENDS_EARLY')
})

test('a step that was applied for a time after the end is pending', () => {
  const simulation = Simulation.start(parse('title: Late'))
  simulation.apply({ at: '1m', crash: 'm1' })
  simulation.runToEnd()

  expect(decideVerdict(simulation).failures.map(signatureOf)).toEqual(['step pending'])
})

test.each(sampleCases(FAILING))('a search for faults fails at once if %s', (_, keys) => {
  const { faults, run } = openDocument(documentFromScenario(parse(keys)), '1').run()

  expect([faults, run.verdict.kind]).toEqual([[], 'failed'])
})

test.each([
  ['any', 0, ''],
  ['none', 1, 'Expected: leader: "none"'],
])('`etcdsim serve` checks `leader: %s` when it is interrupted', async (leader, code, err) => {
  const yaml = `cluster: 1\nexpect: [{ at: 30s, leader: ${leader} }]\nduration: 30s\n`
  const args = ['serve', writeTempFile('served.yaml', yaml), '--port', '0']

  const outcome = await runCli(args, { interrupted: () => Promise.resolve() })

  expect(outcome).toMatchObject({ code, err: expect.stringContaining(err) })
})

describe('simulate', () => {
  const crash = { crash: ['m1', 'm2', 'm3'] }

  longTest('fails a strict test that leaves the cluster down, unless it asserts that', async () => {
    const run = (isAsserted: boolean) =>
      simulate(3, { strict: true }, async (world) => {
        await world.apply(crash)
        expect(world.leader).toBeNull()
        if (isAsserted) world.assert({ healthy: false })
      })

    await run(true)
    await expect(run(false)).rejects.toThrow('The cluster ends unhealthy')
  })

  test('passes a test that calls the cluster during its own outage', async () => {
    await simulate(3, { seed: 1 }, async (world) => {
      await world.apply(crash)
      await expect(world.apply({ put: { key: '/a', value: '1' } })).rejects.toThrow()
    })
  })

  longTest('takes the assertions of a scenario', async () => {
    await simulate(3, { strict: true }, async (world) => {
      await world.apply({ put: { key: '/a', value: '1' }, as: 'write' })
      await world.apply({ crash: 'leader', as: 'old', duration: '10s' })
      await world.eventually({ event: { kind: 'raft.became-leader' } })
      expect(world.leader).not.toBeNull()
      await world.eventually({ healthy: true, store: { '/a': '1' }, on: 'old' })
      world.assert({ response: 'write', linearizable: true })
    })
  })

  longTest.each(['eventually', 'always', 'assert'] as const)(
    '%s notices a false or invalid assertion',
    async (method) => {
      const run = (assertions: Assertions) =>
        simulate(3, {}, async (world) => {
          await world.apply({ crash: 'followers' })
          await world[method](assertions)
        })

      await expect(run({ healthy: true })).rejects.toThrow('Expected { healthy: true }, but')
      await expect(run({ leader: 'm9' })).rejects.toThrow('Unknown machine "m9"')
    },
  )

  test('always keeps watching its assertions', async () => {
    const run = simulate(3, {}, async (world) => {
      world.always({ healthy: true })
      await world.apply({ at: '20s', isolate: 'm1', duration: '10ms' })
      await world.advance('30s')
    })

    await expect(run).rejects.toThrow('Expected { healthy: true }, but')
  })

  test('writes its hints in TypeScript', async () => {
    await expect(
      simulate(1, {}, (world) => world.apply({ etcdctl: 'put a 1 --lease=1' })),
    ).rejects.toThrow("add `'allow-failure': true` to the step, and check `ok`")
  })

  longTest('waits for a workload to finish', async () => {
    await simulate(3, { seed: 1 }, (world) => world.apply({ workload: { for: '2s' } }))
  })
})

describeLong('a sweep', () => {
  const sweep = (at: string, ...args: string[]) => {
    const yaml = `cluster: { size: 1, bootstrap: discovery, boot-at: 0s..10s }
steps: [{ at: ${at}, discovery: refusing, duration: 5s }]
duration: 40s`
    return runCli(['run', writeTempFile('sweep.yaml', yaml), '--seeds', '1..7', ...args])
  }

  test('warns once of a fault that is idle in every seed', async () => {
    const { code, out } = await sweep('30s')

    expect([code, out.match(/warning: .*/g)]).toEqual([
      0,
      [expect.stringMatching(/no effect.*7 of 7 seeds/)],
    ])
    expect((await sweep('30s', '--strict')).code).toBe(1)
  })

  test.each(['tap', 'junit', 'github', 'ndjson'])(
    'has its warnings in the %s report',
    async (name) => {
      expect((await sweep('30s', '--reporter', name)).out).toMatch(/warning.*had no effect/)
    },
  )

  test('accepts a fault that is idle in only some seeds, even with --strict', async () => {
    expect((await sweep('5s', '--reporter', 'json')).out).toContain('idle-fault')
    expect(await sweep('5s', '--strict')).toMatchObject({
      code: 0,
      out: expect.not.stringContaining('warning'),
    })
  })
})

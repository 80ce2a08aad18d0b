// Outcomes, experiments, and the parts of an explanation that all entry points share.

import { describe, expect, test } from 'vitest'
import { loadScenario } from '../../../../src/frontends/files/load-scenario.ts'
import { simulate } from '../../../../src/frontends/testing/testing.ts'
import { runExperiment } from '../../../../src/harness/run/explain/experiment.ts'
import { describeDifference, readOutcome } from '../../../../src/harness/run/explain/outcome.ts'
import { listLateWrites } from '../../../../src/harness/run/late-writes.ts'
import { recordsOf } from '../../../../src/harness/run/run-view.ts'
import { renderWalkthrough } from '../../../../src/harness/run/view/walk.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { runScenario, Simulation } from '../../../../src/index.ts'
import { generateFuzzScenario } from '../../../../src/search/generated.ts'
import { etcdsim, writeTempFile } from '../../../frontends/cli/run-cli.ts'
import { propertyRuns } from '../../../support/long-suite.ts'

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read: () => undefined })
const run = (text: string) => runScenario(parse(text))
const walk = (text: string, explain = false) =>
  renderWalkthrough(run(text), { explain, width: 400 }).join('\n')

function simulateToEnd(text: string): Simulation {
  const simulation = Simulation.start(parse(text))
  simulation.runToEnd()
  return simulation
}

const FORGOTTEN_REMOVAL = `
etcd-version: "3.5"
cluster: 2
steps:
  - { at: 10s, select: { role: leader, as: old } }
  - { at: 10s, select: { role: follower, as: other } }
  - { at: 10.5s, etcdctl: { run: move-leader $other, to: old } }
  - { at: 11s, etcdctl: { run: member remove $old, to: other } }
  - { at: 13s, kill: other }
  - { at: 29s, etcdctl: { run: put a 1, to: other, timeout: 2s } }
duration: 32s
`

const LOST_ELECTION = `
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
machines:
  - { name: m2, etcd: { flags: [--initial-cluster-state=existing, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
steps:
  - { at: 5s, etcdctl: elect lead v1, as: a, allow-failure: true }
  - { at: 6s, etcdctl: elect lead v2, as: b, allow-failure: true }
  - { at: 10s, etcdctl: member add m2 --peer-urls=http://10.10.10.2:2380 }
  - { at: 75s, boot: m2 }
  - { at: 90s, etcdctl: get lead --prefix --print-value-only }
duration: 95s
`

const OVERWRITTEN = `
cluster: 1
steps:
  - { at: 5s, etcdctl: put a 1 }
  - { at: 6s, etcdctl: put b 1 }
  - { at: 7s, etcdctl: put a 2 }
expect: [{ at: 8s, store: { a: "1" }, on: m1 }]
duration: 8s
`

describe('the difference between two outcomes', () => {
  const outcomeWith = (step: string) =>
    readOutcome(
      simulateToEnd(`
cluster: 3
steps:
  - { at: 8s, etcdctl: { run: put a 1, to: m1, timeout: 1s } }
  - { at: 7s, ${step} }
duration: 20s
`),
    )

  test('is empty for a step that changes nothing', () => {
    expect(describeDifference(outcomeWith('heal: true'), outcomeWith('etcdctl: get a'))).toEqual([])
  })

  test('names the requests, clusters, outages and keys', () => {
    expect(describeDifference(outcomeWith('heal: true'), outcomeWith('crash: [m2, m3]'))).toEqual([
      'The write of "a": 1 at 8s failed (timeout). In the original run, it succeeded.',
      'At the end, the key a is missing on m1. In the original run, a is "1" on m1 to m3.',
      'At the end, m1 has no leader. In the original run, m2 leads m1 and m3.',
      'The cluster had at least 13s without a quorum. In the original run, it had no known loss of quorum.',
    ])
  })

  test('says which members have a key if they disagree', () => {
    expect(
      describeDifference(
        outcomeWith('crash: [m2, m3]'),
        outcomeWith('partition: [[m3], [m1, m2]]'),
      ),
    ).toContain(
      'At the end, the key a is "1" on m1 and m2, and missing on m3. In the original run, a is missing on m1.',
    )
  })

  test('names the machines on which etcd exits', () => {
    expect(
      describeDifference(
        outcomeWith('heal: true'),
        outcomeWith('reboot: { machine: m3, flags: [--nonsense] }'),
      ),
    ).toContain('Unlike in the original run, etcd exited with an error on m3.')
  })
})

test.each(['0.4', '3.6'])('an outage of etcd %s ends when a majority works again', (version) => {
  const { outages } = readOutcome(
    simulateToEnd(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 20s, pause: follower, duration: 1s }
  - { at: 30s, pause: followers, duration: 10s }
duration: 50s
`),
  )

  expect(outages[0]?.from).toBe(30e6)
  expect(outages.at(-1)?.until).toBeGreaterThanOrEqual(40e6)
})

test.each(['0.4', '3.4', '3.6'] as const)(
  'etcd %s commits no new entry in an outage',
  (etcdVersion) => {
    for (let seed = 1; seed <= propertyRuns(20); seed += 1) {
      const simulation = Simulation.start(generateFuzzScenario({ etcdVersion }, `${seed}`))
      simulation.runToEnd()
      const appendedAt = new Map<string, number>()
      const keyOf = (event: { clusterId: string; term: number; index: number }) =>
        `${event.clusterId} ${event.term} ${event.index}`
      for (const { t, event } of recordsOf(simulation, 'raft.appended').toReversed())
        appendedAt.set(keyOf(event), t)
      const applied = recordsOf(simulation, 'raft.applied').filter(({ machine }) =>
        machine?.startsWith('m'),
      )
      for (const { from, until } of readOutcome(simulation).outages) {
        const committed = applied.filter(
          ({ t, event }) => (appendedAt.get(keyOf(event)) ?? 0) > from && t < (until ?? Infinity),
        )

        expect(committed.slice(0, 1), `seed ${seed}, from ${from} until ${until}`).toEqual([])
      }
    }
  },
  300_000,
)

describe('the experiment', () => {
  test('names the deciding steps, with their machines, and reports its progress', () => {
    const progress: string[] = []
    const { deciding, lines } = runExperiment(run(FORGOTTEN_REMOVAL), (text) => progress.push(text))

    expect(deciding).toEqual([5, 4, 3])
    expect(lines[0]).toContain('Without step 5 (at 13s: SIGKILL to etcd on m1), the run passes.')
    expect(progress).toHaveLength(3)
  })

  test('keeps the alias of a step that it leaves out', () => {
    const { lines } = runExperiment(
      run(`
cluster: 3
steps:
  - { at: 8s, crash: follower, as: down }
  - { at: 9s, etcdctl: { run: put a 1, to: m2 }, allow-failure: true }
  - { at: 9s, wipe: down, allow-failure: true }
duration: 15s
`),
    )

    expect(lines).toEqual([expect.stringMatching(/^Without step 1 .* the cluster ends healthy/)])
  })

  test('keeps a request whose name another step uses', () => {
    const { deciding } = runExperiment(
      run(`
cluster: 1
steps:
  - { at: 5s, etcdctl: lease grant 60, as: l }
  - { at: 6s, etcdctl: put a 1 --lease=$l }
expect: [{ at: 8s, store: { a: null }, on: m1 }]
duration: 8s
`),
    )

    expect(deciding).toEqual([2])
  })

  test('says that no single step decides, and how many it has not tried', () => {
    const puts = Array.from({ length: 23 }, () => '  - { at: 5s, etcdctl: put a 1 }').join('\n')
    const text = `cluster: 1\nsteps:\n${puts}\nexpect: [{ at: 6s, leader: none }]\nduration: 6s`

    expect(runExperiment(run(text)).lines).toEqual([
      'The failure at 6s remains with any one of 20 steps left out.',
      '3 steps could not be tried in the budget.',
    ])
  })

  test('replaces the diagnosis `unexplained`, and keeps the error of etcd', () => {
    const text =
      'cluster: 1\nsteps: [{ at: 5s, reboot: { machine: m1, flags: [--auth-token=nonsense] } }]\nduration: 9s'

    expect(run(text).explain()).toMatchObject([{ name: 'unexplained' }])
    expect(walk(text, true)).toMatch(
      /Without step 1 .* ends healthy.* exits .* m1 exits with code 1: .*auth/s,
    )
    expect(walk(text, true)).not.toContain('Look for the cause')
  })

  test('does not take an election at the end of a run for a problem', () => {
    const restarted = run('cluster: 1\nsteps: [{ at: 5s, reboot: m1 }]\nduration: 5.5s')

    expect(runExperiment(restarted).lines).toEqual([])
  })

  test('makes no run if there is no problem', () => {
    const healthy = run('cluster: 1\nsteps: [{ at: 5s, etcdctl: put a 1 }]\nduration: 6s')

    expect(runExperiment(healthy, () => expect.unreachable()).lines).toEqual([])
  })

  test('explains a failed `run` that no rule explains, and `walk --without` repeats it', async () => {
    const file = writeTempFile('a.yaml', OVERWRITTEN)
    const { out } = await etcdsim('run', file)

    expect(out).toContain(
      'Experiment: Without step 3 (at 7s: etcdctl put a 2 on operator), the run passes. At the end, the key a is "1" on m1. In the original run, a is "2" on m1.',
    )
    expect(out).toContain('  a is "2" on m1.')
    expect(out).toMatch(/Repeat it: etcdsim walk '.*a.yaml' --seed 1 --without 3/)
    expect((await etcdsim('walk', file, '--without', '3')).code).toBe(0)
    expect((await etcdsim('walk', file, '--without', '2')).code).toBe(1)
    expect((await etcdsim('walk', file, '--without', '4')).err).toContain('has 3 steps')
    expect((await etcdsim('run', file, '--seeds', '1..2')).out).not.toContain('Experiment')
  })
})

test('an outage that ends with another cluster is not taken for a recovery', async () => {
  const { out } = await etcdsim('run', 'stale-token', '--bug', 'assume-dead-means-new')

  expect(out).toMatch(/Outage: From 20.000s .* on m1 to m3, .* Then another cluster took its place/)
  expect(out).toContain('Without step 1 (at 20s: power loss on m1 to m3, disk kept)')
})

describe('every entry point', () => {
  const BUG = 'known upstream bug removed-before-commit-spread'

  test('names the bug that leaves the cluster stuck, whether or not a step fails', async () => {
    const allowed = FORGOTTEN_REMOVAL.replace('2s } }', '2s }, allow-failure: true }')

    expect(walk(FORGOTTEN_REMOVAL, true)).toContain(BUG)
    expect(walk(allowed, true)).toContain(BUG)
    expect((await etcdsim('run', writeTempFile('a.yaml', FORGOTTEN_REMOVAL))).out).toContain(BUG)
    await expect(simulate(parse(FORGOTTEN_REMOVAL), {}, () => {})).rejects.toThrow(BUG)
  })

  test('mentions an outage that has ended, and the request that failed in it', async () => {
    const outage =
      /From 10.003s to 83.022s, the cluster had no leader with a quorum.* member add m2 .* At 65.005s, etcdctl elect lead v1 on operator failed/
    const failing = LOST_ELECTION.replace(', allow-failure: true', '')

    expect(walk(LOST_ELECTION, true)).toMatch(outage)
    expect(walk(LOST_ELECTION, true)).toMatch(/Without step 3 .* there is no outage/)
    expect((await etcdsim('run', writeTempFile('a.yaml', failing))).out).toMatch(outage)
  })
})

describe('a failed test with a body', () => {
  test('gets the diagnosis, the members, and the machine of each ID', async () => {
    const cluster = { size: 3, spares: 1, flags: ['--strict-reconfig-check=false'] }
    const report = await simulate({ cluster }, { seed: 1 }, async (world) => {
      await world.apply({ crash: { machine: 'm3', disk: 'wiped' } })
      await world.apply({ join: { machine: 'm4', timeout: '2m' } })
      await world.apply({ crash: 'm4' })
      await world.eventually(async () => {
        const etcd = world.v3('m1')
        const { members } = await etcd.call('etcdserverpb.Cluster/MemberList', {})
        for (const { id, name } of members)
          if (name === 'm3') await etcd.call('etcdserverpb.Cluster/MemberRemove', { id })
        return true
      })
    }).catch(String)

    expect(report).toMatch(/^Diagnosis: .*quorum/im)
    expect(report).toMatch(/Members: +m1 is pre-candidate.*\n.*\n +m3 is off/)
    expect(report).toContain('MemberRemove {id: "4947371788917825765" (m3)}')
    expect(report).toMatch(/Member [\da-f]+ \(m4\) added/)
  })

  test.each([false, true])('lists a write that was applied late (calls: %s)', async (hasCalls) => {
    const report = await simulate(5, { seed: 0 }, async (world) => {
      await world.apply({ partition: [['m5'], ['m1', 'm2', 'm3', 'm4']] })
      await world.apply({ put: { key: '/a', value: 'minority', to: 'm5' }, 'allow-failure': true })
      await world.apply({ put: { key: '/a', value: 'majority', to: 'm1' } })
      await world.apply({ heal: true })
      await world.advance('20s')
      if (hasCalls)
        await world.eventually(() => world.v3('m1').call('etcdserverpb.Cluster/MemberList', {}))
      world.assert({ store: { '/a': 'majority' }, on: 'm1' })
    }).catch(String)

    expect(report).toContain(
      'applies a write after its client has given up: etcdctl put /a minority on m5',
    )
  })
})

test.each([
  'etcdctl: { run: put a 2, to: m2 }',
  'put: { key: a, value: "2", to: m2 }',
  'etcdctl: { run: txn, input: "\\nput a 2\\n\\n\\n", to: m2 }',
])('does not take the change of %s for an earlier write that failed', (step) => {
  const simulation = simulateToEnd(`
cluster: 3
steps:
  - { at: 8s, stop: m1 }
  - { at: 9s, etcdctl: { run: put a 1, from: m3, to: m1, timeout: 1s }, allow-failure: true }
  - { at: 12s, ${step} }
duration: 15s
`)

  expect(simulation.result('step-3').ok).toBe(true)
  expect(listLateWrites(simulation)).toEqual([])
})

test('a walkthrough shows the answer of every command, and a pause that never ends', () => {
  const text = walk(`
etcd-version: "3.5"
cluster: { size: 3, spares: 1, flags: [--enable-v2] }
steps:
  - { at: 10s, etcdctl: lease grant 100, as: l }
  - { at: 11s, etcdctl: lease timetolive $l }
  - { at: 12s, etcdctl: member add m4 --learner --peer-urls=http://10.10.10.4:2380 }
  - { at: 13s, etcdctl: member list }
  - { at: 14s, etcdctl: put a1 x }
  - { at: 14s, etcdctl: put a2 y }
  - { at: 15s, etcdctl: get a --prefix --print-value-only }
  - { at: 16s, etcdctl: get a --prefix }
  - { at: 17s, etcdctl: del a --prefix }
  - { at: 17s, put: { key: /d/k, value: v, api: v2 } }
  - { at: 18s, get: { key: /d, api: v2 } }
  - { at: 19s, pause: m3, duration: forever }
duration: 20s
`)

  expect(text).toMatch(/timetolive l: .*remaining\(9\ds\)/)
  expect(text).toContain('member list: http://10.10.10.4:2380 (unstarted, learner), m1, m2, m3')
  expect(text).toMatch(/Member [\da-f]+ \(m4\) added/)
  expect(text).toContain('reads "a": x; y')
  expect(text).toContain('reads "a": a1 = x; a2 = y')
  expect(text).toContain('deletes "a": 2 keys')
  expect(text).toMatch(/reads \/d.*: \/d\/k = v/)
  expect(text).toContain('! pause m3 for ever')
})

const runFixture = (name: string) =>
  runScenario(loadScenario(`test/fixtures/diagnosis/${name}.yaml`))

test('health that is reached only after the end of the run is reported as such', () => {
  expect(
    renderWalkthrough(runFixture('no-election-yet'), { explain: true, width: 400 }).join('\n'),
  ).toMatch(
    /Not healthy at the end of the run: .*leader.*\. If the run continues, m1 to m3 form one cluster/,
  )
})

test('an experiment names an exit that remains', () => {
  expect(runExperiment(runFixture('removed-id-as-learner')).lines).toEqual([
    expect.stringMatching(/ends healthy\. However, etcd still exits on m3\.$/),
  ])
})

test('a voter that runs but cannot join does not end an outage', () => {
  const { outages } = readOutcome(
    simulateToEnd(`
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 0s, boot: { machine: m2, flags: [--initial-cluster-state=new, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 5s, etcdctl: { run: "member add m2 --peer-urls=http://10.10.10.2:2380", to: m1 } }
duration: 15s
`),
  )

  expect(outages).toEqual([{ from: expect.closeTo(5e6, -5), until: null }])
})

test('a member of etcd 0.4 that keeps failing to join does not end an outage', () => {
  const simulation = Simulation.start(
    loadScenario('test/fixtures/diagnosis/stale-token-replaced.yaml'),
  )
  simulation.runToEnd()

  expect(readOutcome(simulation).outages.at(-1)).toEqual({
    from: expect.closeTo(62e6, -6.5),
    until: null,
  })
})

test('an experiment names an exit that remains with another error', () => {
  expect(runExperiment(runFixture('restore-on-one-member')).lines).toContainEqual(
    expect.stringMatching(
      /^Without step 6 .* the run passes, but the cluster ends unhealthy\. However, etcd still exits on m3\.$/,
    ),
  )
})

import { expect, test } from 'vitest'
import { captureState } from '../../../../src/harness/view/state.ts'
import { type Report, Simulation, seconds } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim, runCli, writeTempFile } from '../run-cli.ts'

/** Runs `etcdsim inspect state`, asserts that it succeeds and returns its output. */
async function stateAt(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await etcdsim('inspect', 'state', ...args)
  expect({ code, err }).toEqual({ code: 0, err: '' })
  return out
}

/** Returns the output on one line, with single spaces, so that it does not depend on the layout. */
const factsAt = async (...args: readonly string[]): Promise<string> =>
  (await stateAt(...args)).replace(/\s+/g, ' ')

longTest('shows a partitioned leader beside the new leader', async () => {
  const facts = await factsAt('leader-partition', '--at', '16.4s')

  expect(facts).toMatch(/^leader-partition at 16\.4s, seed 9 /)
  expect(facts).toMatch(
    /m1 leader in term 2.*partition.* log 10, committed 9, applied 9.*m2 leader/,
  )
  expect(facts).toMatch(/m2 leader in term 3.* log 10, committed 10, applied 10.*m3 follower/)
})

longTest('shows a member whose keys differ from those of the leader', async () => {
  expect(await factsAt('leader-partition', '--at', '21s')).toMatch(
    /m1 pre-candidate.*1 key at revision 2.*m2 leader.*1 key at revision 3/,
  )
})

longTest('distinguishes two clusters that share a discovery token', async () => {
  const facts = await factsAt('split-brain')

  expect(facts).toMatch(/as m1 to m3 list it.* m1 leader.*as m4 and m5 list it.* m4 leader/)
  expect(facts).toMatch(/token 506f6c1bc729377252232a0121247119 .*_state/)
  for (const number of [1, 2, 3, 4, 5])
    expect(facts).toContain(`http://10.10.10.${number}:7001 (-> m${number}, TTL 7d)`)
})

test('shows members waiting in discovery, and the incomplete registry', async () => {
  const facts = await factsAt('half-bootstrap', '--at', '20s')

  expect(facts).toMatch(/m1 and m2 .*discovering/)
  expect(facts).toContain('size 3, http://10.10.10.1:2380 (-> m1), http://10.10.10.2:2380 (-> m2)')
})

longTest('shows standbys and powered-off machines beside the members', async () => {
  const facts = await factsAt('thirty-machines')

  expect(facts).toContain('m9 follower in term 0 log 170, committed 170, applied 170')
  expect(facts).toContain('m5 powered off')
  expect(facts).toMatch(/m10 to m29 .*standby/)
})

longTest('shows learners and v3 keys', async () => {
  const healthy = await factsAt('two-counters', '--at', '20s')

  expect(await factsAt('learner-too-early', '--at', '27s')).toContain('m4 (learner)')
  expect(healthy.match(/1 key at revision 4/g)).toHaveLength(3)
})

longTest('does not take different member lists for different keys', async () => {
  const { clusters }: Report = JSON.parse(
    await stateAt('one-bad-url', '--at', '20s', '--json'),
  ).report
  const keysOf = (name: string) =>
    clusters[0]?.members.find((member) => member.name === name)?.data.replace(/^[^;]*; /, '')

  expect(keysOf('m2')).toBe('1 key at revision 2')
  expect(keysOf('m4')).toBe('1 key at revision 2')
})

test('shows clock skew', async () => {
  const file = writeTempFile(
    'late-clock.yaml',
    `title: A late clock
etcd-version: "0.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps: [{ at: 1s, clock-skew: { machine: m1, by: -90s } }]
duration: 5s
`,
  )

  expect(await stateAt(file)).toMatch(/clock of m1 .*-1\.5min/)
})

longTest('wraps the report in a narrow terminal', async () => {
  const terminal = { isTerminal: true, columns: 44, env: { LANG: 'C' } }
  const args = ['inspect', 'state', 'leader-partition', '--at', '16.4s', '--color', 'never']
  const { out } = await runCli(args, terminal)

  // A link stays on one line, so that it can be opened.
  expect(out.match(/^(?!Troubleshooting).{45,}/gm)).toBeNull()
  expect(out.replace(/\s+/g, ' ')).toBe(await factsAt('leader-partition', '--at', '16.4s'))
})

longTest('--json prints the machines, members, discovery registry and report', async () => {
  const { machines, members, registry, report, ...header } = JSON.parse(
    await stateAt('fourth-machine-becomes-proxy', '--at', '50s', '--json'),
  )

  expect(header).toEqual({
    scenario: 'fourth-machine-becomes-proxy',
    etcdVersion: '3.5',
    seed: '1',
    time: seconds(50),
    date: '2022-08-10T14:00:50Z',
  })
  expect(report).toMatchObject({ at: seconds(50), failures: [] })
  expect({ machine: machines[2], member: members[0], registry }).toMatchInlineSnapshot(`
    {
      "machine": {
        "boot": 1,
        "clockOffsetUs": 0,
        "exits": [],
        "ip": "10.10.10.3",
        "name": "m3",
        "partitionedFrom": [],
        "paused": false,
        "power": "off",
        "programs": [],
      },
      "member": {
        "appliedIndex": 9,
        "clusterId": "58e1c2ce6df3ab89",
        "commitIndex": 9,
        "isBlocked": false,
        "isLearner": false,
        "keys": {
          "count": 1,
          "digest": 1973633133,
          "v3": {
            "count": 0,
            "revision": 1,
          },
        },
        "lastIndex": 9,
        "leader": "m2",
        "machine": "m1",
        "members": [
          "m2",
          "m3",
          "m1",
        ],
        "name": "86d8dbce002b88755a59334b926a1eb7",
        "program": "etcd",
        "role": "follower",
        "storeIndex": 8,
        "term": 2,
      },
      "registry": {
        "directory": "/_etcd/registry/6a28e078895c5ec737174db2419bb2f3",
        "entries": [
          {
            "key": "/_etcd/registry/6a28e078895c5ec737174db2419bb2f3/f66194b5ffdcca83",
            "machine": "m1",
            "name": "86d8dbce002b88755a59334b926a1eb7",
            "ttlSeconds": null,
            "url": "http://10.10.10.1:2380",
          },
          {
            "key": "/_etcd/registry/6a28e078895c5ec737174db2419bb2f3/b08b858012672f5c",
            "machine": "m2",
            "name": "b92734b4d4736919c5ee8800f9e19569",
            "ttlSeconds": null,
            "url": "http://10.10.10.2:2380",
          },
          {
            "key": "/_etcd/registry/6a28e078895c5ec737174db2419bb2f3/c6e7b570fbaf7827",
            "machine": "m3",
            "name": "25805c8d4c890f468befb6e5cccb15a7",
            "ttlSeconds": null,
            "url": "http://10.10.10.3:2380",
          },
        ],
        "hasState": false,
        "size": "3",
        "token": "6a28e078895c5ec737174db2419bb2f3",
      },
    }
  `)
})

longTest('reading the state does not change the fingerprint', () => {
  const scenario = loadScenario('scenarios/applications/two-counters.yaml')
  const [inspected, untouched] = [Simulation.start(scenario), Simulation.start(scenario)]

  inspected.runUntil(seconds(15))
  captureState(inspected)
  inspected.runUntil(seconds(20))
  untouched.runUntil(seconds(20))

  expect(inspected.fingerprint).toBe(untouched.fingerprint)
})

longTest('rejects a time after the end and a trace file, with hints', async () => {
  const trace = writeTempFile(
    'new-cluster-1.ndjson',
    (await etcdsim('inspect', 'trace', 'new-cluster')).out,
  )
  const outcomes = [
    await etcdsim('inspect', 'state', 'new-cluster', '--at', '1h'),
    await etcdsim('inspect', 'state', trace, '--at', '5s'),
  ]

  expect(outcomes.map(({ code }) => code)).toEqual([2, 2])
  expect(
    outcomes.map(({ err }) => err.replace(/"[^"]*\/new-cluster-1/, '"new-cluster-1')).join(''),
  ).toMatchInlineSnapshot(`
    "The scenario new-cluster ends at 20s, before 1h. Use an earlier time, such as \`--at 20s\`. [CLI_TIME_OUT_OF_RANGE]
    "new-cluster-1.ndjson" is a trace file, which records events but not the state of each machine. Pass its scenario instead: new-cluster with \`--seed 1\`. [CLI_SCENARIO_REQUIRED]
    "
  `)
})

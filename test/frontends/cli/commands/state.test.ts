import { expect, test } from 'vitest'
import { captureState } from '../../../../src/harness/run/view/state.ts'
import { Simulation, seconds } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim, runCli, writeTempFile } from '../run-cli.ts'

/** Runs `etcdsim inspect state`, asserts that it succeeds and returns its output. */
async function stateAt(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await etcdsim('inspect', 'state', ...args)
  expect({ code, err }).toEqual({ code: 0, err: '' })
  return out
}

longTest('marks where a partitioned leader differs from the new leader', async () => {
  expect(await stateAt('leader-partition', '--at', '16.4s')).toMatchInlineSnapshot(`
    "leader-partition at 16.4s, seed 9
     machine  power  etcd      term  leader  log  committed  applied
     m1       on     leader       2! m1!      10          9        9
     m2       on     leader       3  m2       10         10       10
     m3       on     follower     3  m2       10         10       10

     !         m1 differs from m2, the leader with the highest term
     members   m1 to m3 list m1 to m3
     keys      m1 to m3 hold 1 key at revision 2
     partition m1 cannot reach m2 and m3
    "
  `)
})

longTest('marks a member whose keys differ from those of the leader', async () => {
  expect(await stateAt('leader-partition', '--at', '21s')).toMatch(
    /^ keys ! +m1 holds 1 key at revision 2$/m,
  )
})

longTest('distinguishes two clusters that share a discovery token', async () => {
  expect(await stateAt('split-brain')).toMatchInlineSnapshot(`
    "split-brain at 2m30s, seed 1
     machine  power  etcd      term  leader  log  committed  applied
     m1       on     leader       0  m1      303        303      303
     m2       on     follower     0  m1      303        303      303
     m3       on     follower     0  m1      303        303      303
     m4       on     leader       0  m4      150        149      149
     m5       on     follower     0  m4      149        149      149

     cluster   m1 to m3 are in one cluster
     cluster   m4 and m5 are in another cluster
     members   m1 to m3 list m1 to m3
     members   m4 and m5 list m4 and m5
     keys      m1 to m3 hold 1 key at index 5
     keys      m4 and m5 hold 1 key at index 4

     /_etcd/registry/506f6c1bc729377252232a0121247119
       _state = started
       25805c8d4c890f468befb6e5cccb15a7 = http://10.10.10.3:7001 (m3, TTL 7d)
       86d8dbce002b88755a59334b926a1eb7 = http://10.10.10.1:7001 (m1, TTL 7d)
       b7c8af10f96c808d60ba8e4037dade79 = http://10.10.10.5:7001 (m5, TTL 7d)
       b92734b4d4736919c5ee8800f9e19569 = http://10.10.10.2:7001 (m2, TTL 7d)
       e1ae122f7b567642f0aac100396218b6 = http://10.10.10.4:7001 (m4, TTL 7d)
    "
  `)
})

test('shows members waiting in discovery, and the incomplete registry', async () => {
  expect(await stateAt('half-bootstrap', '--at', '20s')).toMatchInlineSnapshot(`
    "half-bootstrap at 20s, seed 1
     machine  power  etcd         term  leader  log  committed  applied
     m1       on     discovering     -  -         -          -        -
     m2       on     discovering     -  -         -          -        -

     /_etcd/registry/6a28e078895c5ec737174db2419bb2f3
       _config/size = 3
       b08b858012672f5c = http://10.10.10.2:2380 (m2)
       f66194b5ffdcca83 = http://10.10.10.1:2380 (m1)
    "
  `)
})

longTest('shows no log for standbys and powered-off machines', async () => {
  const lines = (await stateAt('thirty-machines')).split('\n')

  expect(lines.filter((line) => /^ (machine|m5|m9|m10) /.test(line))).toMatchInlineSnapshot(`
    [
      " machine  power  etcd      term  leader  log  committed  applied",
      " m5       off    -            -  -         -          -        -",
      " m9       on     follower     0  m1      170        170      170",
      " m10      on     standby      -  -         -          -        -",
    ]
  `)
})

longTest('shows learners and v3 keys', async () => {
  const learner = await stateAt('learner-too-early', '--at', '27s')

  expect(learner).toMatch(/^ m4 +on +learner /m)
  expect(await stateAt('two-counters', '--at', '20s')).toMatchInlineSnapshot(`
    "two-counters at 20s, seed 1
     machine  power  etcd      term  leader  log  committed  applied
     m1       on     leader       4  m1       12         12       12
     m2       on     follower     4  m1       12         12       12
     m3       on     follower     4  m1       12         12       12
     web1     on     -            -  -         -          -        -
     web2     on     -            -  -         -          -        -

     members   m1 to m3 list m1 to m3
     keys      m1 to m3 hold 1 key at revision 4
    "
  `)
})

longTest('distinguishes members with the same key count but different values', async () => {
  expect(await stateAt('one-bad-url')).toMatchInlineSnapshot(`
    "one-bad-url at 25s, seed 1
     machine  power  etcd            term  leader  log  committed  applied
     m1       on     exited, code 2     -  -         -          -        -
     m2       on     candidate         13  none!    17         11       11
     m3       on     exited, code 2     -  -         -          -        -
     m4       on     follower          13  none!    17         16       16

     !         no leader
     members   m2 and m4 list m1 to m4
     keys      m2 holds 1 key at revision 2
     keys      m4 holds 1 key at revision 2, with different contents than m2
    "
  `)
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

  expect(await stateAt(file)).toMatch(/^ clock +m1 is 1.5min behind$/m)
})

longTest('replaces the table with wrapped text in a narrow terminal', async () => {
  const terminal = { isTerminal: true, columns: 44, env: { LANG: 'C' } }
  const args = ['inspect', 'state', 'leader-partition', '--at', '16.4s', '--color', 'never']
  const { out } = await runCli(args, terminal)

  expect(out.split('\n').every((line) => line.length <= 44)).toBe(true)
  expect(out.split('\n').slice(0, 3)).toMatchInlineSnapshot(`
    [
      "leader-partition at 16.4s, seed 9",
      " m1: on, leader, term 2!, leader m1!, log",
      " 10, committed 9, applied 9",
    ]
  `)
})

longTest('--json prints the machines, members and discovery registry', async () => {
  const { machines, members, registry, ...header } = JSON.parse(
    await stateAt('fourth-machine-becomes-proxy', '--at', '50s', '--json'),
  )

  expect(header).toEqual({
    scenario: 'fourth-machine-becomes-proxy',
    etcdVersion: '3.5',
    seed: '1',
    time: seconds(50),
    date: '2022-08-10T14:00:50Z',
  })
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
          {
            "key": "/_etcd/registry/6a28e078895c5ec737174db2419bb2f3/f66194b5ffdcca83",
            "machine": "m1",
            "name": "86d8dbce002b88755a59334b926a1eb7",
            "ttlSeconds": null,
            "url": "http://10.10.10.1:2380",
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
  const scenario = loadScenario('scenarios/two-counters.yaml')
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

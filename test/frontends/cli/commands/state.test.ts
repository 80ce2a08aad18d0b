import { expect, test } from 'vitest'
import { stateOf } from '../../../../src/harness/run/view/state.ts'
import { Simulation, seconds } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { etcdsim, fileOf, session } from '../session.ts'

/** What `etcdsim state` prints; it must work. */
async function stateAt(...words: readonly string[]): Promise<string> {
  const { code, out, err } = await etcdsim('state', ...words)
  expect({ code, err }).toEqual({ code: 0, err: '' })
  return out
}

test('a leader that is cut off is marked where it differs from the new one', async () => {
  expect(await stateAt('leader-partition', '--at', '35s')).toMatchInlineSnapshot(`
    "leader-partition at 35s, seed 1
     machine  power  etcd      term  leader  log  committed  applied
     m1       on     leader       0! m1!      45!        43       43
     m2       on     leader       1  m2       75         74       74
     m3       on     follower     1  m2       74         74       74

     !         m1 differs from m2, the latest leader
     members   m1 to m3 list m1 to m3
     keys !    m1 holds 1 key at index 5
     keys      m2 and m3 hold 1 key at index 6
     cut       m1 from m2 and m3

     /_etcd/registry/506f6c1bc729377252232a0121247119
       _state = started
       25805c8d4c890f468befb6e5cccb15a7 = http://10.10.10.3:7001 (m3, 7d left)
       86d8dbce002b88755a59334b926a1eb7 = http://10.10.10.1:7001 (m1, 7d left)
       b92734b4d4736919c5ee8800f9e19569 = http://10.10.10.2:7001 (m2, 7d left)
    "
  `)
})

test('two clusters under one token are told apart', async () => {
  expect(await stateAt('split-brain')).toMatchInlineSnapshot(`
    "split-brain at 2m30s, seed 1
     machine  power  etcd      term  leader  log  committed  applied
     m1       on     leader       0  m1      303        303      303
     m2       on     follower     0  m1      303        303      303
     m3       on     follower     0  m1      303        303      303
     m4       on     leader       0  m4      141        141      141
     m5       on     follower     0  m4      141        141      141

     cluster   m1 to m3 are one cluster
     cluster   m4 and m5 are another
     members   m1 to m3 list m1 to m3
     members   m4 and m5 list m4 and m5
     keys      m1 to m3 hold 1 key at index 5
     keys      m4 and m5 hold 1 key at index 4

     /_etcd/registry/506f6c1bc729377252232a0121247119
       _state = started
       25805c8d4c890f468befb6e5cccb15a7 = http://10.10.10.3:7001 (m3, 7d left)
       86d8dbce002b88755a59334b926a1eb7 = http://10.10.10.1:7001 (m1, 7d left)
       b7c8af10f96c808d60ba8e4037dade79 = http://10.10.10.5:7001 (m5, 7d left)
       b92734b4d4736919c5ee8800f9e19569 = http://10.10.10.2:7001 (m2, 7d left)
       e1ae122f7b567642f0aac100396218b6 = http://10.10.10.4:7001 (m4, 7d left)
    "
  `)
})

test('a machine that waits for others is discovering, and the list shows who is missing', async () => {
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

test('standbys, and machines that are off, know no log', async () => {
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

test('learners and keys of version 3', async () => {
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

test('members that hold as many keys and other values are told apart', async () => {
  expect(await stateAt('one-bad-url')).toMatchInlineSnapshot(`
    "one-bad-url at 25s, seed 1
     machine  power  etcd           term  leader  log  committed  applied
     m1       on     ended, code 2     -  -         -          -        -
     m2       on     candidate        13  none!    17         11       11
     m3       on     ended, code 2     -  -         -          -        -
     m4       on     follower         13  none!    17         16       16

     !         nobody leads
     members   m2 and m4 list m1 to m4
     keys      m2 holds 1 key at revision 2
     keys      m4 holds 1 key at revision 2, in another state than m2
    "
  `)
})

test('a clock that is off is told', async () => {
  const file = fileOf(
    'late-clock.yaml',
    `title: A late clock
edition: "0.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps: [{ at: 1s, do: { skew: { machine: m1, by: -90s } } }]
ends: 5s
`,
  )

  expect(await stateAt(file)).toMatch(/^ clock +m1 is 1.5min behind$/m)
})

test('a narrow terminal gets sentences in place of the table', async () => {
  const place = { isTerminal: true, columns: 44, env: { LANG: 'C' } }
  const words = ['state', 'leader-partition', '--at', '35s', '--color', 'never']
  const { out } = await session(words, place)

  expect(out.split('\n').every((line) => line.length <= 44)).toBe(true)
  expect(out.split('\n').slice(0, 3)).toMatchInlineSnapshot(`
    [
      "leader-partition at 35s, seed 1",
      " m1: on, leader, term 0!, leader m1!, log",
      " 45!, committed 43, applied 43",
    ]
  `)
})

test('--json is one object with machines, members and the token', async () => {
  const { machines, members, registry, ...moment } = JSON.parse(
    await stateAt('late-joiner-v2-discovery', '--at', '50s', '--json'),
  )

  expect(moment).toEqual({
    scenario: 'late-joiner-v2-discovery',
    edition: '3.4',
    seed: '1',
    time: seconds(50),
    date: '2022-08-10T14:00:50Z',
  })
  expect({ machine: machines[2], member: members[0], registry }).toMatchInlineSnapshot(`
    {
      "machine": {
        "boot": 1,
        "clockOffUs": 0,
        "cutFrom": [],
        "exits": [],
        "ip": "10.10.10.3",
        "name": "m3",
        "paused": false,
        "power": "off",
        "programs": [],
      },
      "member": {
        "appliedIndex": 10,
        "commitIndex": 10,
        "isLearner": false,
        "keys": {
          "count": 2,
          "digest": -2088751007,
          "v3": {
            "count": 0,
            "revision": 1,
          },
        },
        "lastIndex": 10,
        "leader": "m2",
        "lineage": "58e1c2ce6df3ab89",
        "machine": "m1",
        "members": [
          "m2",
          "m3",
          "m1",
        ],
        "name": "86d8dbce002b88755a59334b926a1eb7",
        "program": "etcd",
        "role": "follower",
        "storeIndex": 9,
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
        "isFounded": false,
        "size": "3",
        "token": "6a28e078895c5ec737174db2419bb2f3",
      },
    }
  `)
})

test('looking changes nothing about the run', () => {
  const story = loadScenario('scenarios/two-counters.yaml')
  const [seen, left] = [Simulation.start(story), Simulation.start(story)]

  seen.runUntil(seconds(15))
  stateOf(seen)
  seen.runUntil(seconds(20))
  left.runUntil(seconds(20))

  expect(seen.fingerprint).toBe(left.fingerprint)
})

test('a moment after the end and a saved trace get a remedy', async () => {
  const trace = fileOf('new-cluster-1.ndjson', (await etcdsim('trace', 'new-cluster')).out)
  const outcomes = [
    await etcdsim('state', 'new-cluster', '--at', '1h'),
    await etcdsim('state', trace, '--at', '5s'),
  ]

  expect(outcomes.map(({ code }) => code)).toEqual([2, 2])
  expect(
    outcomes.map(({ err }) => err.replace(/"[^"]*\/new-cluster-1/, '"new-cluster-1')).join(''),
  ).toMatchInlineSnapshot(`
    "The scenario new-cluster ends at 20s, before 1h. Write an earlier time, such as \`--at 20s\`. [CLI_AFTER_THE_END]
    "new-cluster-1.ndjson" tells what has happened, and not all that each machine knew. Name its scenario, new-cluster, and \`--seed 1\`. [CLI_SCENARIO_REQUIRED]
    "
  `)
})

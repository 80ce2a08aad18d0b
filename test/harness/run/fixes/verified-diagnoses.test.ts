import { describe, expect, test } from 'vitest'
import { runScenario, renderWalkthrough } from '../../../../src/index.ts'
import { type At, bareWorld, EXISTING, founded, peerUrl, start, told, WORKS } from './clusters.ts'

const write = (via = 'm1') => ({ put: { key: '/a', value: '1', via } })
const add = (member: string, url?: string) => ({
  member: { add: member, via: 'm1', ...(url === undefined ? {} : { 'peer-urls': [url] }) },
})
const wiped = (machine: string) => ({ crash: { machine, disk: 'wiped' as const } })
const THREE = founded(1, 2, 3)

describe('members of etcd 3.4', () => {
  test.each<readonly [string, string, number, readonly At[]]>([
    ['two of three are down', 'quorum-lost m2', 3, [...THREE, [9, { crash: ['m2', 'm3'] }]]],
    ['two of three stand still', 'quorum-lost m2', 3, [...THREE, [9, { pause: ['m2', 'm3'] }]]],
    [
      'two of three lost their disks',
      'quorum-lost m2',
      3,
      [...THREE, [9, wiped('m2')], [9, wiped('m3')]],
    ],
    [
      'only one founder was started',
      'quorum-lost m2',
      3,
      [
        [0, start(1, [1, 2, 3])],
        [9, write()],
      ],
    ],
    [
      'the second member is expected at another port',
      'quorum-lost m2',
      2,
      [
        [0, start(1, [1])],
        [9, add('m2', peerUrl(2, 12_380))],
      ],
    ],
    [
      'a member lost its disk and is started as at first',
      'lost-disk m3',
      3,
      [...THREE, [9, wiped('m3')], [11, { boot: 'm3' }], [12, start(3, [1, 2, 3])]],
    ],
    [
      'a removed member comes back with its data',
      'removed-member m3',
      3,
      [...THREE, [9, { member: { remove: 'm3', via: 'm1' } }], [14, start(3, [1, 2, 3], EXISTING)]],
    ],
    [
      'a new member founds a cluster of its own',
      'bootstrapped-separately m4',
      4,
      [...THREE, [9, add('m4')], [10, start(4, [1, 2, 3, 4])]],
    ],
    [
      'a new member has a list with one too many',
      'initial-cluster-mismatch m4',
      5,
      [...THREE, [9, add('m4')], [10, start(4, [1, 2, 3, 4, 5], EXISTING)]],
    ],
    [
      'a new member was not added',
      'not-added m4',
      4,
      [...THREE, [9, start(4, [1, 2, 3, 4], EXISTING)]],
    ],
    [
      'a dead member is still on the list when another is added',
      'member-add-rejected m3',
      4,
      [...THREE, [9, wiped('m3')], [14, add('m4')], [15, start(4, [1, 2, 3, 4], EXISTING)]],
    ],
    [
      'one is forced to a new cluster while the others live',
      'force-new-cluster-split m3',
      3,
      [
        ...THREE,
        [9, { kill: 'm3' }],
        [11, start(3, [1, 2, 3], { ETCD_FORCE_NEW_CLUSTER: 'true' })],
      ],
    ],
    [
      'a member comes back at another port',
      'moved-address m3',
      3,
      [
        ...THREE,
        [9, { kill: 'm3' }],
        [
          11,
          start(3, [1, 2, 3], {
            ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2390',
            ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(3, 2390),
          }),
        ],
      ],
    ],
    [
      'the second API is off',
      'v2-api-off m1',
      1,
      [
        [0, start(1, [1], { ETCD_ENABLE_V2: null })],
        [5, write()],
      ],
    ],
    [
      'everybody joins and nobody founds',
      'no-bootstrap-member m1+m2',
      2,
      [1, 2].map((number) => [number, start(number, [1, 2], EXISTING)]),
    ],
    [
      'a member is started beside its log',
      'wrong-data-dir m2',
      2,
      [...founded(1, 2), [9, { kill: 'm2' }], [11, start(2, [1, 2], { ETCD_DATA_DIR: '/other' })]],
    ],
    [
      'a member is asked that the others go on without',
      'member-gone m3',
      3,
      [...THREE, [9, { crash: 'm3' }], [12, { get: { key: '/', via: 'm1', to: 'm3' } }]],
    ],
    [
      'a firewall is closed for clients',
      'firewall m1',
      2,
      [
        [0, { firewall: { from: 'm2', to: 'm1', port: 2379, action: 'refused' } }],
        [0, start(1, [1])],
        [5, { get: { key: '/', via: 'm2', to: 'm1' } }],
      ],
    ],
    [
      'founders have different tokens',
      'bootstrap-mismatch m2+m1',
      2,
      [0, 1].map((second) => [
        second,
        start(second + 1, [1, 2], { ETCD_INITIAL_CLUSTER_TOKEN: `t${second}` }),
      ]),
    ],
    [
      'messages take longer than a leader is waited for',
      'slow-network m1+m2',
      3,
      [...THREE, [9, { slow: { from: '*', to: '*', by: '600ms' } }], [15, write()]],
    ],
  ])('%s', (_, cause, machines, steps) => {
    expect(told(bareWorld(machines, steps))).toEqual([`${cause}: ${WORKS}`])
  })

  test('a slow disk is told, and slower heartbeats help', () => {
    const world = bareWorld(2, [...founded(1, 2), [20, write()]], {
      network: { 'sync-time': '700ms' },
    })

    expect(told(world)).toEqual([`slow-disk m1: ${WORKS}`])
  })

  test('a key that is gone too early leads to the clock', () => {
    const key = { put: { key: '/a', value: '1', ttl: 60, via: 'm1' } }
    const world = bareWorld(1, [
      [0, start(1, [1])],
      [5, key],
      [8, { skew: { machine: 'm1', by: '1h' } }],
    ])

    expect(told(world)).toEqual(['clock-skew m1: not tried'])
  })

  test('what an operator means to do is no trouble', () => {
    const removal = { member: { remove: 'm3', via: 'm1' } }

    expect(told(bareWorld(3, [...THREE, [9, removal]]))).toEqual([])
    expect(told(bareWorld(3, [...THREE, [9, { kill: ['m1', 'm2', 'm3'] }]]))).toEqual([])
    expect(
      told(bareWorld(4, [...THREE, [9, add('m4')], [10, start(4, [1, 2, 3, 4], EXISTING)]])),
    ).toEqual([])
  })

  test('a quorum that was missed for a while is told as over', () => {
    const steps: readonly At[] = [
      [9, { crash: ['m2', 'm3'] }],
      [10, write()],
      [20, { boot: ['m2', 'm3'] }],
    ]
    const again: readonly At[] = [2, 3].map((number) => [21, start(number, [1, 2, 3])])
    const [trouble, ...others] =
      runScenario(bareWorld(3, [...THREE, ...steps, ...again])).diagnoses ?? []

    expect(others).toEqual([])
    expect(trouble?.name).toBe('quorum-lost')
    expect(trouble?.sentence).toMatch(/By 31 s it was over\.$/)
  })
})

test('refused settings are put into words, and mended', () => {
  const listen = (url: string) => ({ ETCD_LISTEN_PEER_URLS: url })
  const wrong: readonly At[] = [
    [0, start(1, [1], { ETCD_INITIAL_CLUSTER: `other=${peerUrl(1)}` })],
    [0, start(2, [2], { ETCD_INITIAL_CLUSTER: `m2=${peerUrl(2, 2390)}` })],
    [0, start(3, [3], listen('http://203.0.113.1:2380'))],
    [0, start(4, [4], listen('http://m4.example:2380'))],
    [0, start(5, [5], { ETCD_ADVERTISE_CLIENT_URLS: null })],
  ]
  const more: readonly At[] = [
    [0, start(1, [1], {}, ['--initial-cluster-state=new', '--listen-clients=x'])],
    [0, start(2, [2], { ETCD_NAME: 'other' })],
    [0, start(3, [3], { ETCD_ELECTION_TIMEOUT: '100' })],
    [0, start(4, [4], { ETCD_DISCOVERY: 'https://discovery.etcd.io/x' })],
    [0, start(5, [5], { ETCD_LISTEN_PEER_URLS: 'https://0.0.0.0:2380' })],
  ]

  expect([...told(bareWorld(5, wrong)), ...told(bareWorld(5, more))].sort()).toEqual(
    [
      ...[
        'name-not-listed m1',
        'addresses-differ m2',
        'address-not-local m3',
        'hostname-in-listen-url m4',
      ],
      ...['not-advertised m5', 'unknown-flag m1', 'flag-and-variable m2', 'election-timeout-too-short m3'],
      ...['conflicting-bootstrap-flags m4', 'no-certificate m5'],
    ]
      .map((name) => `${name}: ${WORKS}`)
      .sort(),
  )
})

test('without a story, --explain tells the trouble alone, on one screen', () => {
  const steps: readonly At[] = [...THREE, [9, add('m4')], [10, start(4, [1, 2, 3, 4])]]
  const run = runScenario(bareWorld(4, steps))
  const lines = renderWalkthrough(run, { explain: true, next: ['etcdsim run a.yaml'] })

  expect(`\n${lines.join('\n')}\n`).toMatchInlineSnapshot(`
    "
    A cluster with a trouble                                       etcd 3.4 · seed 1

     cause    m4 was to join, and has founded a cluster of its own: it was started
              with --initial-cluster-state=new, which is the default.
     so       m4 has answered nobody since its start at 10 s.
     cure     Stop m4, empty its data directory (m4.etcd), and start it with
              --initial-cluster-state=existing. The flag alone changes nothing: the
              disk counts.
              tried: writes work again after 5.0 s

     try next     etcdsim run a.yaml
    "
  `)
})

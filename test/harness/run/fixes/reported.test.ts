import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../../src/index.ts'
import { type At, bareWorld, EXISTING, founded, peerUrl, start, told, WORKS } from './clusters.ts'

/**
 * Troubles that people reported in public, made small. Source: issues of etcd (2780, 4101, 5244, 8847, 12227, 13462,
 * 13509), kubeadm 1432, bitnami-docker-etcd 33 and flannel 1191, among others.
 */
type Reported = readonly [title: string, told: string, machines: number, steps: readonly At[]]

const THREE = founded(1, 2, 3)
const put = (via = 'm1') => ({ put: { key: '/a', value: '1', via } })
const etcdctl = (run: string, via = 'm1', more = {}) => ({ etcdctl: { run, via, ...more } })
const add = (member: string) => ({ member: { add: member, via: 'm1' } })
const wiped = (machine: string) => ({ crash: { machine, disk: 'wiped' as const } })
const listed = (list: string) => ({ ETCD_INITIAL_CLUSTER: list })
const again = (second: number, ...numbers: readonly number[]): readonly At[] =>
  numbers.map((number) => [second, start(number, [1, 2, 3])])

const MEMBERS: readonly Reported[] = [
  [
    'two began anew without their disks, and the third came back',
    'rebootstrapped m2+m3',
    3,
    [
      ...THREE,
      [9, { crash: 'm1' }],
      ...['m2', 'm3'].map((name): At => [9, wiped(name)]),
      [11, { boot: ['m1', 'm2', 'm3'] }],
      ...again(12, 2, 3),
      ...again(20, 1),
    ],
  ],
  [
    'one was forced to go alone, and the others came back with old data',
    'force-new-cluster-split m1',
    3,
    [
      ...THREE,
      [9, { crash: ['m2', 'm3'] }],
      [10, { kill: 'm1' }],
      [11, start(1, [1, 2, 3], { ETCD_FORCE_NEW_CLUSTER: 'true' })],
      [15, { boot: ['m2', 'm3'] }],
      ...again(16, 2, 3),
    ],
  ],
  [
    'two were added at once',
    'member-add-rejected m3',
    3,
    [
      [0, start(1, [1])],
      [7, add('m2')],
      [8, add('m3')],
      [9, start(2, [1, 2], EXISTING)],
      [10, start(3, [1, 2, 3], EXISTING)],
    ],
  ],
  [
    'a living one was to go before the dead one',
    'member-remove-rejected m3+m2',
    3,
    [...THREE, [9, wiped('m3')], [15, etcdctl('member remove $m2')]],
  ],
  [
    'a newcomer has the name of another one',
    'duplicate-name-in-initial-cluster m4',
    4,
    [
      ...THREE,
      [9, add('m4')],
      [
        10,
        {
          start: {
            machine: 'm4',
            env: listed(`m1=${peerUrl(1)},m2=${peerUrl(2)},m3=${peerUrl(3)},m3=${peerUrl(4)}`),
            args: [
              ...['--name=m3', '--initial-cluster-state=existing', '--enable-v2'],
              ...['listen-peer-urls', 'initial-advertise-peer-urls'].map(
                (flag) => `--${flag}=${peerUrl(4)}`,
              ),
            ],
          },
        },
      ],
    ],
  ],
  [
    'a newcomer was made from the disk of a member',
    'copied-disk m4',
    4,
    [
      ...THREE,
      [9, { 'copy-disk': 'm1' }],
      [10, { 'restore-disk': { machine: 'm4', of: 'm1' } }],
      [11, add('m4')],
      [12, start(4, [1, 2, 3, 4], { ...EXISTING, ETCD_DATA_DIR: 'm1.etcd' })],
    ],
  ],
  [
    'an old copy of a disk was put back',
    'stale-data-dir m3',
    3,
    [
      ...THREE,
      [9, { 'copy-disk': 'm3' }],
      [10, put()],
      [11, { crash: 'm3' }],
      [12, { 'restore-disk': 'm3' }],
      [13, { boot: 'm3' }],
      ...again(14, 3),
    ],
  ],
  [
    'a log is damaged',
    'damaged-disk m2',
    3,
    [...THREE, [9, { kill: 'm2' }], [10, { 'damage-disk': 'm2' }], ...again(11, 2)],
  ],
  [
    'all machines came back with other addresses',
    'quorum-lost m2',
    3,
    [
      ...THREE,
      [9, { crash: ['m1', 'm2', 'm3'] }],
      ...[1, 2, 3].flatMap((number): readonly At[] => {
        const address = `10.10.10.${number + 20}`
        const env = {
          ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${address}:2380`,
          ETCD_ADVERTISE_CLIENT_URLS: `http://${address}:2379`,
        }
        return [
          [10, { boot: { machine: `m${number}`, 'private-ipv4': address } }],
          [11 + number, start(number, [1, 2, 3], env)],
        ]
      }),
    ],
  ],
  [
    'all lost their disks, and were told to join',
    'no-bootstrap-member m1+m2',
    2,
    [
      ...founded(1, 2),
      ...['m1', 'm2'].map((name): At => [9, wiped(name)]),
      [10, { boot: ['m1', 'm2'] }],
      ...[1, 2].map((number): At => [11 + number, start(number, [1, 2], EXISTING)]),
    ],
  ],
  [
    'a newcomer has a cluster of its own',
    'quorum-lost m2',
    2,
    [
      [0, start(1, [1])],
      [0, start(2, [2])],
      [8, add('m2')],
    ],
  ],
  [
    'names lead nowhere',
    'dns-failure m1+m2',
    2,
    [1, 2].map((number) => {
      const env = { ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://etcd${number}:2380` }
      return [
        number,
        start(number, [], { ...listed('m1=http://etcd1:2380,m2=http://etcd2:2380'), ...env }),
      ]
    }),
  ],
]

const HTTPS = `m1=${peerUrl(1)},m2=https://10.10.10.2:2380,m3=${peerUrl(3)}`
const ELSEWHERE = { ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2381' }

const FOUNDERS: readonly Reported[] = [
  [
    'two lists have https for a member, and its own has http',
    'bootstrap-mismatch m2+m1+m3',
    3,
    [1, 2, 3].map((number) => [
      number,
      start(number, [1, 2, 3], number === 2 ? {} : listed(HTTPS)),
    ]),
  ],
  [
    'two began without the third, whose list has all',
    'bootstrapped-separately m3',
    3,
    [1, 2, 3].map((number) => [number, start(number, number < 3 ? [1, 2] : [1, 2, 3])]),
  ],
  [
    'all listen on another port than they give out',
    'ports-differ m1+m2+m3',
    3,
    [1, 2, 3].map((number) => [number, start(number, [1, 2, 3], ELSEWHERE)]),
  ],
  [
    'all give out addresses that nobody has, and never were a cluster',
    'quorum-lost m2',
    3,
    [1, 2, 3].map((number) => {
      const all = [1, 2, 3].map((other) => `m${other}=http://10.9.9.${other}:2380`).join(',')
      const own = { ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://10.9.9.${number}:2380` }
      return [number, start(number, [], { ...listed(all), ...own })]
    }),
  ],
  [
    'two listen on another port than they give out',
    'ports-differ m2+m3',
    3,
    [1, 2, 3].map((number) => [number, start(number, [1, 2, 3], number < 2 ? {} : ELSEWHERE)]),
  ],
]

const CLIENTS: readonly Reported[] = [
  [
    'a key is read by the other API',
    'wrong-api-version m1',
    1,
    [
      [5, etcdctl('put /a 1')],
      [6, { get: { key: '/a', via: 'm1' } }],
    ],
  ],
  [
    'the same the other way',
    'wrong-api-version m1',
    1,
    [
      [5, put()],
      [6, etcdctl('get /a')],
    ],
  ],
  [
    'a revision is forgotten',
    'compacted-revision m1',
    1,
    [
      [5, etcdctl('put /a 1')],
      [6, etcdctl('put /a 2')],
      [7, etcdctl('compaction 3')],
      [8, etcdctl('get /a --rev=2')],
    ],
  ],
  ['a lease is over', 'lease-expired m1', 1, [[5, etcdctl('put /a 1 --lease=123abc')]]],
  [
    'a value is too large',
    'request-too-large m1',
    1,
    [[5, etcdctl('put /a', 'm1', { input: 'x'.repeat(1_600_000) })]],
  ],
  [
    'etcdctl asks the port of members',
    'wrong-port m1',
    1,
    [[5, etcdctl('put /a 1 --endpoints=http://10.10.10.1:2380')]],
  ],
  [
    'a client of CoreOS asks its old port',
    'wrong-port m1',
    1,
    [[5, { curl: { url: 'http://10.10.10.1:4001/v2/keys/', via: 'm1' } }]],
  ],
  [
    'a learner is to vote before it has come',
    'learner-behind m2',
    2,
    [
      [5, etcdctl('member add m2 --learner --peer-urls=http://10.10.10.2:2380')],
      [6, etcdctl('member promote $m2')],
    ],
  ],
]

const COMMAND = 'tried: the command succeeds'

describe('reported in public', () => {
  test.each([...MEMBERS, ...FOUNDERS])('%s', (_, cause, machines, steps) => {
    expect(told(bareWorld(machines, steps))).toEqual([`${cause}: ${WORKS}`])
  })

  test.each(CLIENTS)('%s', (_, cause, machines, steps) => {
    const world = bareWorld(machines, [[0, start(1, [1])], ...steps])

    expect(told(world).map((line) => line.replace(COMMAND, WORKS))).toEqual([`${cause}: ${WORKS}`])
  })

  test('values that etcd does not take are put into words, and mended', () => {
    const wrong: readonly At[] = [
      [0, start(1, [1], { ETCD_ELECTION_TIMEOUT: '60000' })],
      [0, start(2, [2], listed(`m2=${peerUrl(2)}/`))],
      [0, start(3, [3], listed(`"m3=${peerUrl(3)}"`))],
      [0, start(4, [4], {}, ['stray'])],
      [0, start(5, [5], { ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2380' })],
    ]
    const names = ['address-in-use m5', 'unexpected-argument m4']
    const values = ['wrong-value m1', 'wrong-value m2', 'wrong-value m3']

    expect([...told(bareWorld(5, wrong))].sort()).toEqual(
      [...names, ...values].map((name) => `${name}: ${WORKS}`),
    )
  })

  test('what hurts a cluster is told before a call that is refused', () => {
    const steps = [1, 2, 3].map((number): At => {
      const own = number === 2 ? {} : listed(HTTPS)
      return [number, start(number, [1, 2, 3], { ...own, ETCD_ENABLE_V2: null })]
    })

    expect(told(bareWorld(3, [...steps, [20, put()]]))).toEqual([
      `bootstrap-mismatch m2+m1+m3: ${WORKS}`,
      `v2-api-off m1: ${WORKS}`,
    ])
  })

  test('what does not help is not called a cure', () => {
    const steps: readonly At[] = [
      [0, start(1, [1], { ETCD_ELECTION_TIMEOUT: '60000' }, ['--unheard-of=1'])],
    ]
    const [trouble] = runScenario(bareWorld(1, steps)).verifyFixes()

    expect(trouble?.remedy).toMatch(/^Not enough by itself: /)
    expect(trouble?.tried).toMatch(/^tried in vain/)
  })

  test('a full database takes writes again', () => {
    const input = 'x'.repeat(9_000)
    const writes = [5, 6, 7, 8, 9].map((second): At => [second, etcdctl('put /a', 'm1', { input })])
    const world = bareWorld(1, [
      [0, start(1, [1], { ETCD_QUOTA_BACKEND_BYTES: '40000' })],
      ...writes,
    ])

    expect(told(world)).toEqual([`database-full m1: ${COMMAND}`])
  })
})

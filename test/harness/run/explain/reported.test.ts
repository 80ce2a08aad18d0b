import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../../src/index.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import {
  bareWorld,
  bootstrapSteps,
  EXISTING,
  peerUrl,
  start,
  summarize,
  type TimedStep,
} from './clusters.ts'

/**
 * A minimal reproduction of a publicly reported problem.
 *
 * Source: issues of etcd (2780, 4101, 5244, 8847, 12227, 13462, 13509), kubeadm 1432,
 * bitnami-docker-etcd 33 and flannel 1191, among others.
 */
type ReportedProblem = readonly [
  title: string,
  told: string,
  machines: number,
  steps: readonly TimedStep[],
]

const THREE = bootstrapSteps(1, 2, 3)
const put = (via = 'm1') => ({ put: { key: '/a', value: '1', from: via, api: 'v2' as const } })
const etcdctl = (run: string, via = 'm1', more = {}) => ({ etcdctl: { run, from: via, ...more } })
const add = (member: string) => ({
  etcdctl: {
    run: `member add ${member} --peer-urls=http://10.10.10.${member.slice(1)}:2380`,
    from: 'm1',
  },
})
const wiped = (machine: string) => ({ crash: { machine, disk: 'wiped' as const } })
const listed = (list: string) => ({ ETCD_INITIAL_CLUSTER: list })
const again = (second: number, ...numbers: readonly number[]): readonly TimedStep[] =>
  numbers.map((number) => [second, start(number, [1, 2, 3])])

const MEMBERSHIP_PROBLEMS: readonly ReportedProblem[] = [
  [
    'two members bootstrap again after losing their disks, then the third restarts',
    'rebootstrapped m2+m3',
    3,
    [
      ...THREE,
      [9, { crash: 'm1' }],
      ...['m2', 'm3'].map((name): TimedStep => [9, wiped(name)]),
      [11, { boot: ['m1', 'm2', 'm3'] }],
      ...again(12, 2, 3),
      ...again(20, 1),
    ],
  ],
  [
    'members restart with old data after --force-new-cluster',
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
    'two members are added at once',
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
    'a joining member has the name of an existing one',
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
            flags: [
              '--name=m3',
              '--initial-cluster-state=existing',
              '--enable-v2',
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
    'a joining member has a copy of the disk of another member',
    'copied-data-dir m4',
    4,
    [
      ...THREE,
      [9, { 'backup-disk': 'm1' }],
      [10, { 'restore-disk': { machine: 'm4', of: 'm1' } }],
      [11, add('m4')],
      [12, start(4, [1, 2, 3, 4], { ...EXISTING, ETCD_DATA_DIR: 'm1.etcd' })],
    ],
  ],
  [
    'a disk is restored from an old backup',
    'stale-data-dir m3',
    3,
    [
      ...THREE,
      [9, { 'backup-disk': 'm3' }],
      [10, put()],
      [11, { crash: 'm3' }],
      [12, { 'restore-disk': 'm3' }],
      [13, { boot: 'm3' }],
      ...again(14, 3),
    ],
  ],
  [
    'the WAL is corrupt',
    'corrupt-wal m2',
    3,
    [...THREE, [9, { kill: 'm2' }], [10, { 'corrupt-disk': 'm2' }], ...again(11, 2)],
  ],
  [
    'all machines reboot with different addresses',
    'quorum-lost m2',
    3,
    [
      ...THREE,
      [9, { crash: ['m1', 'm2', 'm3'] }],
      ...[1, 2, 3].flatMap((number): readonly TimedStep[] => {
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
    'all members lose their disks and restart as joining members',
    'no-bootstrap-member m1+m2',
    2,
    [
      ...bootstrapSteps(1, 2),
      ...['m1', 'm2'].map((name): TimedStep => [9, wiped(name)]),
      [10, { boot: ['m1', 'm2'] }],
      ...[1, 2].map((number): TimedStep => [11 + number, start(number, [1, 2], EXISTING)]),
    ],
  ],
  [
    'an added member already runs its own cluster',
    'bootstrapped-separately m2',
    2,
    [
      [0, start(1, [1])],
      [0, start(2, [2])],
      [8, add('m2')],
    ],
  ],
  [
    'peer host names do not resolve',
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
const OTHER_PEER_PORT = { ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2381' }

const BOOTSTRAP_PROBLEMS: readonly ReportedProblem[] = [
  [
    'a member uses http, but its peers list it with https',
    'bootstrap-mismatch m2+m1+m3',
    3,
    [1, 2, 3].map((number) => [
      number,
      start(number, [1, 2, 3], number === 2 ? {} : listed(HTTPS)),
    ]),
  ],
  [
    'two members bootstrap without the third, which lists all three',
    'bootstrap-mismatch m3+m1+m2',
    3,
    [1, 2, 3].map((number) => [number, start(number, number < 3 ? [1, 2] : [1, 2, 3])]),
  ],
  [
    'all members advertise a peer port that they do not listen on',
    'peer-port-mismatch m1+m2+m3',
    3,
    [1, 2, 3].map((number) => [number, start(number, [1, 2, 3], OTHER_PEER_PORT)]),
  ],
  [
    'all initial members advertise addresses that no machine has',
    'quorum-lost m2',
    3,
    [1, 2, 3].map((number) => {
      const all = [1, 2, 3].map((other) => `m${other}=http://10.9.9.${other}:2380`).join(',')
      const own = { ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://10.9.9.${number}:2380` }
      return [number, start(number, [], { ...listed(all), ...own })]
    }),
  ],
  [
    'two members advertise a peer port that they do not listen on',
    'peer-port-mismatch m2+m3',
    3,
    [1, 2, 3].map((number) => [
      number,
      start(number, [1, 2, 3], number < 2 ? {} : OTHER_PEER_PORT),
    ]),
  ],
]

const CLIENT_PROBLEMS: readonly ReportedProblem[] = [
  [
    'a v3 key is read with the v2 API',
    'wrong-api-version m1',
    1,
    [
      [5, etcdctl('put /a 1')],
      [6, { get: { key: '/a', from: 'm1', api: 'v2' as const } }],
    ],
  ],
  [
    'a v2 key is read with the v3 API',
    'wrong-api-version m1',
    1,
    [
      [5, put()],
      [6, etcdctl('get /a')],
    ],
  ],
  [
    'a compacted revision is read',
    'compacted-revision m1',
    1,
    [
      [5, etcdctl('put /a 1')],
      [6, etcdctl('put /a 2')],
      [7, etcdctl('compaction 3')],
      [8, etcdctl('get /a --rev=2')],
    ],
  ],
  [
    'a put uses a lease that does not exist',
    'lease-expired m1',
    1,
    [[5, etcdctl('put /a 1 --lease=123abc')]],
  ],
  [
    'a value is too large',
    'request-too-large m1',
    1,
    [[5, etcdctl('put /a', 'm1', { input: 'x'.repeat(1_600_000) })]],
  ],
  [
    'a v2 client connects to the peer port',
    'wrong-port m1',
    1,
    [[5, { curl: { url: 'http://10.10.10.1:2380/v2/keys/', from: 'm1' } }]],
  ],
  [
    'a client connects to the legacy port 4001',
    'wrong-port m1',
    1,
    [[5, { curl: { url: 'http://10.10.10.1:4001/v2/keys/', from: 'm1' } }]],
  ],
  [
    'a learner is promoted before it has started',
    'learner-not-ready m2',
    2,
    [
      [5, etcdctl('member add m2 --learner --peer-urls=http://10.10.10.2:2380')],
      [6, etcdctl('member promote $m2')],
    ],
  ],
]

describe('publicly reported problems', () => {
  test.each(sampleCases([...MEMBERSHIP_PROBLEMS, ...BOOTSTRAP_PROBLEMS]))(
    '%s',
    (_, cause, machines, steps) => {
      expect(summarize(bareWorld(machines, steps))).toEqual([cause])
    },
  )

  test.each(sampleCases(CLIENT_PROBLEMS))('%s', (_, cause, machines, steps) => {
    const world = bareWorld(machines, [[0, start(1, [1])], ...steps])

    expect(summarize(world)).toEqual([cause])
  })

  // Until 3.5, the peer port serves gRPC too.
  test.each([
    ['3.5', []],
    ['3.6', ['wrong-port m1']],
  ])('etcdctl connects to the peer port of etcd %s', (version, causes) => {
    const steps: TimedStep[] = [
      [0, start(1, [1], { ETCD_ENABLE_V2: null })],
      [5, etcdctl(`put /a 1 --endpoints=${peerUrl(1)}`)],
    ]

    expect(summarize(bareWorld(1, steps, { 'etcd-version': version }))).toEqual(causes)
  })

  longTest('a healthy member is removed before a failed one, which is to be replaced', () => {
    const world = bareWorld(3, [...THREE, [9, wiped('m3')], [15, etcdctl('member remove $m2')]])

    expect(summarize(world)).toEqual(['member-remove-rejected m3+m2', 'lost-disk m3'])
  })

  longTest.each<[string, readonly TimedStep[]]>([
    [
      'removed',
      [
        [17, etcdctl('member remove $m3', 'm2')],
        [25, etcdctl('member remove $m1', 'm2')],
      ],
    ],
    ['lost', [[20, wiped('m3')]]],
  ])('a rejected removal is not blamed on members that are %s later', (_, later) => {
    // The members have not yet been connected for 5 s.
    const world = bareWorld(3, [...THREE, [3, etcdctl('member remove $m2')], ...later])

    expect(JSON.stringify(runScenario(world).explain())).toContain(
      'too few of the remaining members',
    )
  })

  test('diagnoses invalid flag values', () => {
    const wrong: readonly TimedStep[] = [
      [0, start(1, [1], { ETCD_ELECTION_TIMEOUT: '60000' })],
      [0, start(2, [2], listed(`m2=${peerUrl(2)}/`))],
      [0, start(3, [3], listed(`"m3=${peerUrl(3)}"`))],
      [0, start(4, [4], {}, ['stray'])],
      [0, start(5, [5], { ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2380' })],
    ]
    const names = ['address-in-use m5', 'unexpected-argument m4']
    const values = ['invalid-flag-value m1', 'invalid-flag-value m2', 'invalid-flag-value m3']

    expect([...summarize(bareWorld(5, wrong))].sort()).toEqual([...names, ...values].sort())
  })

  longTest('reports a cluster problem before a failed client request', () => {
    const steps = [1, 2, 3].map((number): TimedStep => {
      const own = number === 2 ? {} : listed(HTTPS)
      return [number, start(number, [1, 2, 3], { ...own, ETCD_ENABLE_V2: null })]
    })

    expect(summarize(bareWorld(3, [...steps, [20, put()]]))).toEqual([
      'bootstrap-mismatch m2+m1+m3',
      'v2-api-disabled m1',
    ])
  })

  test('does not report a mistake that another one hides', () => {
    const steps: readonly TimedStep[] = [
      [0, start(1, [1], { ETCD_ELECTION_TIMEOUT: '60000' }, ['--unheard-of=1'])],
    ]

    expect(summarize(bareWorld(1, steps))).toEqual(['unknown-flag m1'])
  })

  test('calls no member available if none can be reached', () => {
    const list = `m1=${peerUrl(11)},m2=${peerUrl(12)}`
    const steps = [1, 2].map((number): TimedStep => {
      const own = { ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(10 + number) }
      return [0, start(number, [], { ...listed(list), ...own })]
    })

    expect(runScenario(bareWorld(2, steps)).diagnoses?.[0]?.cause).toMatch(
      /but no two of them can connect: m1.*m2/,
    )
  })

  test('advises no recovery for a problem that is resolved', () => {
    const joiner = start(2, [1, 2], EXISTING)
    const world = bareWorld(2, [
      [0, start(1, [1])],
      [3, joiner],
      [7, add('m2')],
      [8, joiner],
    ])

    expect(runScenario(world).explain()).toMatchObject([{ name: 'member-not-added', fix: null }])
  })

  test.each<[string, (number: number) => Record<string, string>, string]>([
    [
      'a copied peer URL',
      () => ({ ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(1) }),
      'address-not-local',
    ],
    [
      'the client port in every peer URL',
      (number) => ({
        ...listed(`m1=${peerUrl(1, 2379)},m2=${peerUrl(2, 2379)}`),
        ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(number, 2379),
      }),
      'peer-port-mismatch',
    ],
    [
      'loopback peer URLs',
      (number) => ({
        ...listed('m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380'),
        ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://127.0.0.1:${number}2380`,
      }),
      'unreachable-peer-address',
    ],
    [
      'peer URLs without a scheme',
      () => listed('m1=10.10.10.1:2380,m2=10.10.10.2:2380'),
      'invalid-flag-value',
    ],
  ])('reports %s as one problem', (_, env, name) => {
    const steps = [1, 2].map((number): TimedStep => [0, start(number, [1, 2], env(number))])

    expect(runScenario(bareWorld(2, steps)).explain()).toMatchObject([{ name }])
  })

  test('reports a full database', () => {
    const input = 'x'.repeat(9_000)
    const writes = [5, 6, 7, 8, 9].map(
      (second): TimedStep => [second, etcdctl('put /a', 'm1', { input })],
    )
    const world = bareWorld(1, [
      [0, start(1, [1], { ETCD_QUOTA_BACKEND_BYTES: '40000' })],
      ...writes,
    ])

    expect(summarize(world)).toEqual(['database-full m1'])
  })
})

import { describe, expect, test } from 'vitest'
import { createPeerDialer, findHttpProxy } from '../../../../src/etcd/server/options/peer-dialer.ts'
import { findAssumptions } from '../../../../src/harness/scenario/errors/warnings.ts'
import { longTest } from '../../../support/long-suite.ts'
import {
  addressOf,
  etcdctl,
  journalOf,
  resultsOf,
  runOnBareMachines,
  start,
} from '../bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3']
const PEER_FILES = ['--peer-cert-file=peer.pem', '--peer-key-file=peer.key']

/** Starts a member that listens for its peers on https and lists them all with https. */
const startWithTls = (name: string, args: readonly string[]) =>
  start(name, ALL, {
    args,
    env: {
      ETCD_LISTEN_PEER_URLS: 'https://0.0.0.0:2380',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: `https://${addressOf(name)}:2380`,
      ETCD_INITIAL_CLUSTER: ALL.map((peer) => `${peer}=https://${addressOf(peer)}:2380`).join(','),
    },
  })

test('gives up dialling a silent peer after 1 s plus the election timeout, and joins through the next', () => {
  const args = ['--initial-cluster-state=existing', '--election-timeout=1500']
  const run = runOnBareMachines([...ALL, 'm4'], {
    steps: [
      ...ALL.map((name) => ({ at: '0s', ...start(name, ALL) })),
      etcdctl('9s', `member add m4 --peer-urls=http://${addressOf('m4')}:2380`),
      { at: '10s', crash: 'm1' },
      { at: '11s', ...start('m4', [...ALL, 'm4'], { args }) },
    ],
    duration: '18s',
  })
  expect(journalOf(run, 'm4')).toMatch(/00:00:13\.5[0-5]\d+ .*10\.10\.10\.1:2380: i\/o timeout/)
  expect(journalOf(run, 'm4')).toContain('ready to serve client requests')
})

describe('peer TLS', () => {
  test('runs a cluster whose certificate files exist nowhere, and states the assumption', () => {
    const args = [...PEER_FILES, '--peer-trusted-ca-file=ca.pem', '--peer-client-cert-auth']
    const run = runOnBareMachines(ALL, {
      steps: [
        ...ALL.map((name) => ({ at: '0s', ...startWithTls(name, args) })),
        etcdctl('4s', 'put a 1', 'write'),
      ],
      duration: '6s',
    })
    expect(resultsOf(run)).toEqual({ write: '0 OK' })
    expect(findAssumptions('a.yaml', run.scenario)).toMatchObject([
      { code: 'SCENARIO_CERTIFICATES_ASSUMED' },
    ])
  })

  longTest(
    'has no leader after a restart with https, because the stored URLs still say http',
    () => {
      const run = runOnBareMachines(ALL, {
        steps: [
          ...ALL.map((name) => ({ at: '0s', ...start(name, ALL) })),
          { at: '4s', kill: ALL },
          ...ALL.map((name) => ({ at: '5s', ...startWithTls(name, ['--peer-auto-tls']) })),
          etcdctl('8s', 'put a 1', 'write'),
        ],
        expect: [
          { at: '14s', response: 'write', 'exit-code': 1 },
          { at: '14s', leader: 'none' },
        ],
        duration: '14s',
      })
      expect(resultsOf(run)).toEqual({ write: '1 Error: context deadline exceeded' })
      expect(run.verdict).toEqual({ kind: 'passed' })
      const journal = journalOf(run, 'm1')
      expect(journal).toMatch(
        /rejected connection from "10.10.10.2:\d+" \(error "tls: first record does not look like a TLS handshake"/,
      )
      expect(journal).toContain('could not connect: EOF')
      expect([...run.trace.of(new Set(['dial.tls-failed']))]).toHaveLength(6)
    },
  )

  longTest('migrates to https with member update, one member at a time', () => {
    const steps = ALL.flatMap((name, index) => [
      { at: '0s', ...start(name, ALL, { args: PEER_FILES }) },
      etcdctl(
        `${6 + 5 * index}s`,
        `member update $${name} --peer-urls=https://${addressOf(name)}:2380`,
      ),
      { at: `${7 + 5 * index}s`, kill: name },
      { at: `${8 + 5 * index}s`, ...startWithTls(name, PEER_FILES) },
    ])
    const run = runOnBareMachines(ALL, {
      steps: [...steps, etcdctl('23s', 'put a 1', 'write', 'm3')],
      duration: '25s',
    })
    expect(resultsOf(run)).toMatchObject({ write: '0 OK' })
  })
})

describe('client TLS', () => {
  const serve = (listen: string, args: readonly string[], commands: readonly string[]) => {
    const env = { ETCD_LISTEN_CLIENT_URLS: listen }
    const files = ['--cert-file=server.pem', '--key-file=server.key']
    const run = runOnBareMachines(['m1'], {
      steps: [
        { at: '0s', ...start('m1', ['m1'], { env, args: [...files, ...args] }) },
        ...commands.map((flags, index) => etcdctl('2s', `${flags} put a 1`, `call${index}`)),
      ],
      duration: '8s',
    })
    const results = resultsOf(run)
    return commands.map((_, index) => results[`call${index}`] === '0 OK')
  }
  const CLIENTS = [
    '',
    '--endpoints=http://10.10.10.1:2379',
    '--endpoints 10.10.10.1:2379',
    '--endpoints=https://10.10.10.1:2379 --cacert=ca.pem',
    '--endpoints=10.10.10.1:2379 --cacert=ca.pem --cert=c.pem --key=c.key',
  ]

  test.each([
    ['http://0.0.0.0:2379', [], [true, true, true, false, false]],
    ['https://0.0.0.0:2379', [], [true, false, false, true, true]],
    ['https://0.0.0.0:2379', ['--trusted-ca-file=ca.pem'], [true, false, false, false, true]],
    ['http://0.0.0.0:2379,https://0.0.0.0:2379', [], [true, true, true, true, true]],
  ])('%s %j accepts only matching clients', (listen, args, accepted) => {
    expect(serve(listen, args, CLIENTS)).toEqual(accepted)
  })
})

describe('HTTP_PROXY', () => {
  const join = (env: Readonly<Record<string, string>>) =>
    runOnBareMachines(['m1', 'm2'], {
      steps: [
        { at: '0s', ...start('m1', ['m1']) },
        etcdctl('2s', 'member add m2 --peer-urls=http://10.10.10.2:2380'),
        {
          at: '3s',
          ...start('m2', ['m1', 'm2'], { env, args: ['--initial-cluster-state=existing'] }),
        },
      ],
      expect: 'no_proxy' in env ? [] : [{ by: '20s', 'exit-code': 1, on: 'm2' }],
      duration: '20s',
    })

  longTest('keeps a member from joining, unless its peers are in NO_PROXY', () => {
    const env = { HTTP_PROXY: 'http://127.0.0.1:9' }
    const run = join(env)
    expect(run.verdict).toEqual({ kind: 'passed' })
    const journal = journalOf(run, 'm2')
    expect(journal).toContain('proxyconnect tcp: dial tcp 127.0.0.1:9: connect: connection refused')
    expect(journal).toContain('cannot fetch cluster info from peer urls')
    expect(journalOf(join({ ...env, no_proxy: '10.0.0.0/8' }), 'm2')).toContain('ready to serve')
  })

  test.each([
    ['*', 'a.example', false],
    ['example', 'a.example', false],
    ['.example', 'example', true],
    ['ample', 'a.example', true],
    ['a.example:2380', 'a.example', false],
    ['a.example:80', 'a.example', true],
    ['10.0.1.0/24', '10.0.2.1', true],
    ['10.0.0.0/8', 'a.example', true],
    ['', 'localhost', false],
  ])('NO_PROXY=%s, host %s: proxied is %s', (noProxy, host, isProxied) => {
    const env = new Map(Object.entries({ http_proxy: 'proxy:3128', NO_PROXY: noProxy }))
    const dialer = createPeerDialer({ timeoutUs: 1, hasCertificate: false }, env)
    const proxy = findHttpProxy(dialer, { host, port: 2380, tls: 'off' })
    expect(proxy?.host).toBe(isProxied ? 'proxy' : undefined)
  })
})

longTest(
  'warns every 30 s about a peer whose clock is behind, but not about one that is ahead',
  () => {
    const run = runOnBareMachines(ALL, {
      steps: [
        ...ALL.map((name) => ({ at: '0s', ...start(name, ALL) })),
        { at: '10s', 'clock-skew': { machine: 'm3', by: '-8s' } },
      ],
      duration: '70s',
    })
    const warning = /the clock difference against peer \w+ is too high \[8\.\d+s > 1s\]/g
    // Two probers, at 35 s and at 65 s.
    expect(journalOf(run, 'm1').match(warning)).toHaveLength(4)
    expect(journalOf(run, 'm3')).not.toMatch(warning)
  },
)

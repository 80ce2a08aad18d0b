import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { findAssumptions } from '../../../src/harness/scenario/errors/warnings.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { parseScenarioWithWarnings } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

/** A cluster whose members have been connected for long enough to change the membership. */
function startCluster(version: EtcdVersion, size = 3, flags: readonly string[] = []) {
  const run = Simulation.start(
    scenario({ 'etcd-version': version, cluster: { size, flags: [...flags] }, duration: '1h' }),
  )
  const outputs = new Map<string, string>()
  const refusals: string[] = []
  run.on('etcdctl.exited', ({ event }) => outputs.set(event.id, event.output))
  run.on('etcd.version-refused', ({ machine, event }) =>
    refusals.push(`${machine} ${event.reason}`),
  )
  const wait = (count: number) => run.runUntil(run.now + seconds(count))
  wait(10)
  let calls = 0

  /** Starts a command against one member. Returns a function that waits for its output. */
  function begin(command: string, member = 1): () => string | undefined {
    calls += 1
    const id = `call-${calls}`
    const endpoints = [`http://10.10.10.${member}:2379`]
    run.applyAction({
      kind: 'etcdctl',
      id,
      from: 'operator',
      args: command.split(' '),
      input: '',
      endpoints,
      limitUs: null,
    })
    return () => {
      if (!outputs.has(id)) run.runUntil(() => outputs.has(id), { by: run.now + seconds(10) })
      return outputs.get(id)?.trim()
    }
  }

  /** Posts to the JSON gateway of m1, and returns what arrives within two seconds. */
  function post(path: string, ...messages: readonly object[]): () => string {
    calls += 1
    const id = `call-${calls}`
    let received = ''
    run.on('client.chunk', ({ event }) => {
      if (event.id === id) received += event.body
    })
    const body = messages.map((message) => JSON.stringify(message)).join('')
    run.applyAction({
      kind: 'raw-request',
      id,
      from: 'operator',
      to: { host: '10.10.10.1', port: 2379 },
      method: 'POST',
      path,
      headers: [],
      body,
    })
    wait(2)
    return () => received
  }

  function upgrade(machine: string, etcdVersion: EtcdVersion): void {
    run.applyAction({ kind: 'upgrade', machine, etcdVersion })
    wait(8)
  }

  return {
    run,
    refusals,
    wait,
    post,
    upgrade,
    etcdctl: (command: string, member = 1) => begin(command, member)(),
  }
}

describe('upgrades', () => {
  test('a request keeps its result when a newer version replays the log', () => {
    const { run, etcdctl, post, upgrade } = startCluster('3.5', 1)
    post('/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: 1, alarm: 'NOSPACE' })
    // 3.5 lets a nested put pass the alarm, and 3.6 does not.
    post('/v3/kv/txn', {
      success: [{ request_txn: { success: [{ request_put: { key: 'YQ==', value: 'MQ==' } }] } }],
    })

    upgrade('m1', '3.6')

    expect(etcdctl('endpoint status')).toContain('3.6.14')
    expect(etcdctl('get a --print-value-only')).toBe('1')
    expect(run.violations()).toEqual([])
  })

  test('a member can go back until the last one is upgraded', () => {
    const { refusals, etcdctl, upgrade } = startCluster('3.5')
    upgrade('m1', '3.6')

    upgrade('m1', '3.5')

    expect(etcdctl('endpoint status')).toContain('3.5.30')
    expect(refusals).toEqual([])
  })

  test.each([
    ['3.5', '3.7', 'v2-request'],
    ['3.7', '3.6', 'cluster-newer'],
    ['3.5', '3.4', 'cluster-newer'],
  ] as const)('the data of %s are refused by %s', (from, to, reason) => {
    const { refusals, upgrade } = startCluster(from, 1)

    upgrade('m1', to)

    expect(refusals).toEqual([`m1 ${reason}`])
  })

  longTest.each([
    ['3.5', '3.6', 1],
    ['3.6', '3.7', 2],
  ] as const)('%s exits on applying the cluster version %s, with code %i', (older, newer, code) => {
    const { run, refusals, upgrade } = startCluster(older)
    const codes = new Map<string | null, unknown>()
    run.on('process.exited', ({ machine, event }) => codes.set(machine, event.code))
    let leader: string | null = null
    run.on('cluster.version-changed', ({ machine }) => {
      leader ??= machine
    })
    for (const machine of ['m1', 'm2']) upgrade(machine, newer)
    run.applyAction({ kind: 'upgrade', machine: 'm3', etcdVersion: newer })
    // The leader applies the new version first, so the data of a follower are still of the old one.
    run.runUntil(() => leader !== null, { by: run.now + seconds(20) })
    const follower = leader === 'm1' ? 'm2' : 'm1'
    run.apply({ crash: follower, duration: '1s' })

    upgrade(follower, older)

    expect([refusals, codes.get(follower)]).toEqual([[`${follower} cluster-newer`], code])
  })

  longTest('a cancelled downgrade raises the cluster version again', () => {
    const { refusals, etcdctl, wait, upgrade } = startCluster('3.6')
    expect(etcdctl('downgrade enable 3.5')).toBe('Downgrade enable success, cluster version 3.6')
    wait(6)
    expect(etcdctl('downgrade cancel')).toBe('Downgrade cancel success, cluster version 3.5')
    wait(6)

    upgrade('m3', '3.5')

    expect(refusals).toEqual(['m3 cluster-newer'])
  })

  test('etcd 0.4 cannot be installed in a 3.x cluster', () => {
    expect(() => startCluster('3.6', 1).upgrade('m1', '0.4')).toThrow('WORLD_BAD_ETCD_VERSION')
  })
})

longTest.each([
  ['3.5', false],
  ['3.6', true],
] as const)(
  'on %s, a follower far behind needs a snapshot before --snapshot-count: %s',
  (version, isSent) => {
    const { run, etcdctl, wait } = startCluster(version, 3, [
      '--experimental-snapshot-catchup-entries=5',
    ])
    let hasSnapshot = false
    run.on('journal.line', ({ event }) => {
      hasSnapshot ||= event.text.includes('"applied snapshot"')
    })
    run.applyAction({ kind: 'crash', machine: 'm3', disk: 'kept' })
    wait(4)
    for (let count = 1; count <= 110; count += 1) etcdctl(`put a ${count}`)

    run.applyAction({ kind: 'boot', machine: 'm3' })
    wait(8)

    expect(etcdctl('get a --print-value-only', 3)).toBe('110')
    expect(hasSnapshot).toBe(isSent)
    expect(run.violations()).toEqual([])
  },
)

test.each(
  sampleCases([
    ['3.4', 'etcdserver: unhealthy cluster'],
    ['3.5', 'added'],
  ] as const),
)('on %s, adding a learner with one of four members down says "%s"', (version, output) => {
  const { run, etcdctl, wait } = startCluster(version, 4)
  run.applyAction({ kind: 'kill', machine: 'm4', program: 'etcd', signal: 'SIGKILL' })
  wait(2)

  expect(etcdctl('member add m5 --learner --peer-urls=http://10.10.10.5:2380')).toContain(output)
})

test.each([
  ['3.4', 'started, m1'],
  ['3.5', 'deadline exceeded'],
] as const)('on %s, "member list" without a quorum says "%s"', (version, output) => {
  const { run, etcdctl, wait } = startCluster(version, 2)
  run.applyAction({ kind: 'crash', machine: 'm2', disk: 'kept' })
  wait(5)

  expect(etcdctl('member list')).toContain(output)
})

test.each([
  ['3.4', 1, true],
  ['3.6', 1, false],
  ['3.6', 9, false],
  ['3.6', 0, true],
] as const)(
  'on %s, a progress request right after a watch from revision %i is answered: %s',
  (version, start, isAnswered) => {
    const { etcdctl, post } = startCluster(version, 1)
    etcdctl('put a 1')

    const received = post(
      '/v3/watch',
      { create_request: { key: 'YQ==', start_revision: start } },
      { progress_request: {} },
    )

    expect(received()).toContain('"created":true')
    expect(received().includes('"watch_id":"-1"')).toBe(isAnswered)
  },
)

test.each([
  ['3.4', '"key":'],
  ['3.5', 'mutex: session is expired'],
] as const)('on %s, a lock waiter whose key was deleted gets %s', (version, answer) => {
  const { etcdctl, post, wait } = startCluster(version, 1)
  const name = btoa('lock')
  post('/v3/lock/lock', { name })
  const waiter = post('/v3/lock/lock', { name })

  etcdctl('del lock/ --prefix')
  wait(1)

  expect(waiter()).toContain(answer)
})

describe('settings of another version', () => {
  const butane = (...lines: readonly string[]) => `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20-etcd.conf
          contents: |
            [Service]
${lines.map((line) => `            ${line}\n`).join('')}`

  const lint = (text: string) =>
    lintDocument('a.yaml', text).map(({ message, hint }) => `${message} ${hint}`)

  test('a scenario is warned about the flags and variables of its members', () => {
    expect(
      lint(
        'etcd-version: "3.4"\ncluster: { size: 1, flags: [--socket-reuse-port] }\nduration: 1s\nsteps: []',
      ),
    ).toEqual([
      expect.stringContaining(
        '--socket-reuse-port is valid in etcd 3.5 to 3.7; this run simulates 3.4.23',
      ),
    ])
  })

  test('a Butane config is checked against the version in ETCD_IMAGE_TAG', () => {
    const lines = [
      'Environment=ETCD_DISCOVERY=https://discovery.etcd.io/a',
      'ExecStart=',
      'ExecStart=/usr/lib/flatcar/etcd-wrapper --enable-v2',
    ]

    expect(lint(butane('Environment=ETCD_IMAGE_TAG=v3.5.30', ...lines))).toEqual([])
    expect(lint(butane('Environment=ETCD_IMAGE_TAG=v3.7.1', ...lines))).toEqual([
      expect.stringContaining('etcd 3.7 ignores ETCD_DISCOVERY.'),
      expect.stringContaining('It is valid in etcd 3.4 and 3.5;'),
    ])
  })

  test('ETCD_IMAGE_TAG selects the version of a process', () => {
    const machine = {
      name: 'm1',
      'private-ipv4': '10.0.0.1',
      'boot-at': '0s',
      'user-data': butane('Environment=ETCD_IMAGE_TAG=v3.5.16'),
    }
    const run = Simulation.start(scenario({ machines: [machine], duration: '10s' }))
    const lines: string[] = []
    run.on('journal.line', ({ event }) => lines.push(event.text))

    run.runUntil(seconds(10))

    expect(lines).toContainEqual(expect.stringContaining('"etcd-version":"3.5.30"'))
  })
})

test.each(['3.5', '3.6'] as const)('%s logs both commit indexes of a forced restart', (version) => {
  const { run, wait } = startCluster(version, 1, ['--force-new-cluster'])
  const lines: string[] = []
  run.on('journal.line', ({ event }) => lines.push(event.text))

  run.applyAction({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  wait(12)

  expect(lines.join('\n')).toMatch(
    /"forcing restart member".*"wal-commit-index":\d+,"commit-index"/,
  )
})

test.each([
  ['3.5', '--client-listen-urls and --client-listen-http-urls'],
  ['3.6', '--listen-client-urls and --listen-client-http-urls'],
] as const)('%s rejects one URL for gRPC and HTTP, and names %s', (version, names) => {
  const url = 'http://10.10.10.1:2379'
  const flags = [`--listen-client-urls=${url}`, `--listen-client-http-urls=${url}`]
  const run = Simulation.start(
    scenario({ 'etcd-version': version, cluster: { size: 1, flags }, duration: '1h' }),
  )
  const lines: string[] = []
  run.on('journal.line', ({ event }) => lines.push(event.text))

  run.runUntil('5s')

  expect(lines.join()).toContain(`cannot bind both ${names} on the same url ${url}`)
})

test('auth status needs no user on 3.7', () => {
  const { run, etcdctl } = startCluster('3.7', 1)
  for (const command of ['user add root:r', 'user grant-role root root', 'auth enable'])
    etcdctl(command)

  expect(etcdctl('auth status')).toContain('Authentication Status: true')
  expect(run.violations()).toEqual([])
})

describe('a patch release that runs as another', () => {
  const noticesOf = (text: string) => {
    const { scenario: parsed, warnings } = parseScenarioWithWarnings(`${text}\nduration: 9s\n`, {
      file: 'a.yaml',
      read: () => undefined,
    })
    return [...warnings, ...findAssumptions('a.yaml', parsed)].map(({ message }) => message)
  }

  test.each([
    'etcd-version: 3.5.21\ncluster: 1',
    'cluster: 1\nsteps: [{ at: 5s, upgrade: { machine: m1, to: v3.5.21 } }]',
  ])('is reported for %s', (text) => {
    expect(noticesOf(text)).toEqual(['etcd 3.5.21 is simulated as 3.5.30.'])
  })

  const noticesOfUnit = (line: string) => {
    const units = [{ name: 'a.service', content: `[Service]\n${line}\n` }]
    const userData = JSON.stringify(
      `#cloud-config\n${stringify({ coreos: { units } }, { lineWidth: 0 })}`,
    )
    return noticesOf(
      `machines: [{ name: m1, private-ipv4: 10.0.0.1, boot-at: 0s, user-data: ${userData} }]`,
    )
  }

  const WRAPPER = 'ExecStart=/usr/lib/flatcar/etcd-wrapper'

  test("is reported for the tag of Flatcar's wrapper", () => {
    expect(noticesOfUnit(`Environment=ETCD_IMAGE_TAG=v3.5.21\n${WRAPPER}`)).toEqual([
      'etcd 3.5.21 is simulated as 3.5.30.',
    ])
  })

  test.each([
    ['ExecStart=/usr/bin/docker run --net=host quay.io/coreos/etcd:latest etcd', 'latest'],
    ['ExecStart=/usr/bin/podman run -v data:/var/lib/etcd:Z \\\n  bitnami/etcd:3', '3'],
    ['ExecStart=/usr/bin/docker run quay.io/coreos/etcd', 'latest'],
    [`Environment="ETCD_IMAGE_TAG=v3.3.27"\n${WRAPPER}`, 'v3.3.27', 'etcd 3.4'],
  ])('is reported for the image in %s', (line, tag, runs = "the machine's etcd version") => {
    expect(noticesOfUnit(line)).toEqual([
      `The etcd image tag "${tag}" names no simulated version, so ${runs} runs.`,
    ])
  })

  test.each([
    'ExecStart=/usr/bin/docker run -v /srv:/var/lib/etcd:ro quay.io/coreos/etcd:v3.6.14',
    'ExecStart=/usr/bin/docker run app:latest --endpoints http://etcd:2379',
    '# ETCD_IMAGE_TAG=v3.5.21',
  ])('is not reported for the image in %s', (line) => {
    expect(noticesOfUnit(line)).toEqual([])
  })

  test.each(['"3.5"', '3.5.30'])('is not reported for %s', (version) => {
    expect(noticesOf(`etcd-version: ${version}\ncluster: 1`)).toEqual([])
  })
})

/** The errors are those of etcd 3.5.16. */
test.each([
  ['--auth-token=nope', 'auth: invalid auth options'],
  ['--auth-token=jwt', 'auth: invalid auth options'],
  ['--auth-token=jwt,pub-key=a,sign-method=RS256', undefined],
  [
    '--enable-v2 --v2-deprecation=write-only',
    '--enable-v2 and --v2-deprecation=write-only are mutually exclusive',
  ],
  [
    '--listen-metrics-urls=http://10.10.10.1:2379',
    'listen tcp 10.10.10.1:2379: bind: address already in use',
  ],
  [
    '--listen-metrics-urls=https://10.10.10.1:2381',
    'client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url',
  ],
])('a start with %s fails with %s', (flags, error) => {
  const cluster = { size: 1, flags: flags.split(' ') }
  const { trace } = runScenario(scenario({ 'etcd-version': '3.5', cluster, duration: '3s' }))

  const events = [...trace.of(new Set(['etcd.failed']))].map(({ event }) => event)
  expect(events).toEqual(error === undefined ? [] : [{ kind: 'etcd.failed', error }])
})

// The facts from which a reader finds the cause of a problem. Most inputs come from public reports.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parseSavedRun } from '../../../src/harness/run/saved-run.ts'
import { serializeTrace } from '../../../src/harness/view/trace.ts'
import { createReport, formatReport, Simulation } from '../../../src/index.ts'
import { etcdsim, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { parse, printReport, run, simulateToEnd } from './runs.ts'

const FRESH_TOKEN = 'abcdef0123456789abcdef0123456789'

// kubeadm issue 1950
const LOOPBACK_MEMBER = `
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 6s, etcdctl: member update $m1 --peer-urls=http://localhost:2380 }
  - { at: 10s, join: m2, allow-failure: true }
expect:
  - { at: 30s, healthy: true }
duration: 30s
`

// etcd issue 14805
const OLD_DIRECTORY = `
etcd-version: "3.5"
cluster: 2
duration: 40s
steps:
  - { at: 10s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 16s, etcdctl: { run: member add m2 --peer-urls=http://10.10.10.2:2380, to: m1 } }
`

describe('the events', () => {
  test('show a start with the data of a removed member, and the new ID in the list', () => {
    const text = printReport(OLD_DIRECTORY)

    expect(text).toContain('removes member d0415d (m2)')
    expect(text).toContain('m2 starts etcd 3.5 with the data of member d0415d in m2.etcd')
    expect(text).toMatch(
      /\(not started\) (?!d0415d)\w+ http:\/\/10.10.10.2:2380 -> m2 etcd has exited/,
    )
    expect(text).toContain('the cluster has had no quorum since 16.00')
  })

  // etcd issue 14893
  test('follow the causes of an election back to the campaigns of an isolated member', () => {
    const text = printReport(`
etcd-version: "3.4"
cluster: 3
steps: [{ at: 8s, isolate: follower, duration: 8s }]
expect: [{ never: { event: { kind: raft.became-leader } }, since: 8s }]
duration: 28s
`)

    expect(text).toMatch(
      /m1 becomes candidate in term 3 to 8 \(6 times.*\n.*healed.*\n.*m2 steps down/,
    )
    expect(text).not.toContain('stream')
  })

  // dotnet-etcd pull request 321
  test('show the grant and the expiry of a lease that the server has created', () => {
    const lock = `url: "http://10.10.10.1:2379/v3/lock/lock", method: POST, body: '{"name": "am9i"}'`
    const text = printReport(`
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 5s, curl: { ${lock} }, as: first }
  - { at: 10s, curl: { ${lock}, timeout: 70s }, as: second }
expect: [{ never: { response: second, status: 200 } }]
duration: 72s
`)

    expect(text).toMatch(
      /5\.\d+s m1 grants lease (\w+) for 1m\n.*\n 65\.\d+s m1 lease \1 expires, with the key job\/\1/,
    )
  })

  test('show that a new leader extends a lease', () => {
    const text = printReport(`
cluster: 3
steps:
  - { at: 10s, etcdctl: lease grant 10, as: lease }
  - { at: 11s, etcdctl: put /job w --lease=$lease }
  - { at: 16s, crash: leader }
expect: [{ at: 22s, store: { /job: null }, on: leader }]
duration: 40s
`)

    expect(text).toMatch(/extends lease \w+ to 11s from now, as the new leader, with the key \/job/)
  })

  test('name a write that was committed although its client gave up', () => {
    const events = (disk: string) =>
      printReport(`
cluster: 1
steps:
  - { at: 5s, slow-disk: { machine: m1, by: ${disk} }, duration: 1s }
  - { at: 5.5s, etcdctl: { run: put a 1, timeout: 1s }, allow-failure: true }
duration: 12s
`)

    expect(events('3s')).toMatch(
      /put a 1.* fails at 6.500s.*commits a write whose outcome is unknown to its client \(key a/s,
    )
    expect(events('100ms')).not.toContain('unknown')
  })

  test('fold a restart loop, and claim no count for the time that was fast-forwarded', () => {
    const loop = (duration: string) =>
      printReport(
        `cluster: { size: 1, flags: [--nonsense] }\nallow-etcd-failure: true\nduration: ${duration}`,
      )

    expect(loop('35s')).toMatch(/exits with code 2 \(4 times, last at 31\.\d+s\): flag provided/)
    expect(loop('2d')).toMatch(/exits with code 2 \(at least \d+ times\): flag provided/)
  })

  test('give the settings that change at a start, without passwords', () => {
    const text = printReport(`
cluster: 1
steps:
  - { at: 4s, etcdctl: "user add root:hunter2" }
  - { at: 4.5s, etcdctl: { run: user passwd root --interactive=false, input: hunter2 } }
  - { at: 5s, reboot: { machine: m1, flags: [--snapshot-count=7] } }
  - { at: 9.9s, reboot: { machine: m1, flags: [--discovery-password=hunter2] } }
  - { at: 9s, etcdctl: "get a --user root:hunter2" }
duration: 10s
`)

    expect(text).toMatch(/starts etcd 3.6 with the data .*, now with --snapshot-count=7\n/)
    expect(text).not.toContain('hunter2')
  })

  test('have the warning that etcd logs about a request that it refuses', () => {
    const text = printReport(`cluster: 3
steps: [{ at: 5s, etcdctl: { run: member remove $m3, to: m1 }, allow-failure: true }]
duration: 6s`)

    expect(text).toContain('m1 logs: rejecting member remove request; local member has not been')
  })

  test('do not count a late machine as part of the boot', () => {
    expect(printReport('cluster: { size: 3, boot-at: [0s, 0s, 20s] }\nduration: 25s')).toMatch(
      / boot cluster .* on m1 and m2, .* m3 starts etcd/s,
    )
  })

  test('quote the error that etcd 0.4 prints after its usage text', () => {
    expect(
      printReport('etcd-version: "0.4"\ncluster: { size: 1, flags: [-bindaddr=x] }\nduration: 3s'),
    ).toMatch(/exits with code 1.*: flag provided but not defined: -bindaddr/)
  })

  test('keep the older rows of a topic for a verbose report', () => {
    const puts = Array.from({ length: 9 }, (_, n) => `  - { at: ${n + 4}s, etcdctl: put k${n} 1 }`)
    const text = `cluster: 1\nsteps:\n${puts.join('\n')}\nduration: 14s`

    expect(printReport(text)).toContain('Events (3 more left out)')
    expect(printReport(text)).not.toContain('put k0')
    expect(printReport(text, { isVerbose: true })).toContain('put k0')
  })
})

describe('the state', () => {
  test('shows where each URL leads, and the settings of a machine that exits', () => {
    const text = printReport(LOOPBACK_MEMBER)

    expect(text).toContain('http://localhost:2380 -> the dialler itself on m1: pre-candidate')
    expect(text).toMatch(/m2 .*--initial-cluster=\S*m1=http:\/\/localhost:2380/)
    expect(text.split('\n').length).toBeLessThanOrEqual(30)
  })

  test('is that of the first failure, and not that of the end', () => {
    const report = run(`
cluster: 3
steps: [{ at: 5s, partition: [[m1], [m2, m3]], duration: 3s }]
expect: [{ at: 7s, healthy: true }, { at: 20s, healthy: false }]
duration: 20s
`).report()

    expect(report.at).toBe(7e6)
    expect(report.events.map(({ text }) => text).join()).not.toContain('healed')
    expect(report.clusters[0]?.members[0]?.obstacles).toEqual([
      'unreachable from m2 and m3: the network is partitioned',
    ])
  })

  test('lists only the differences of a machine from its peer', () => {
    expect(printReport(LOOPBACK_MEMBER)).toMatch(
      /m2 like m1 apart from its host name and address, but --initial-cluster=\S+ --initial-cluster-state=existing\n.*#cannot-fetch/,
    )
  })

  test('has one list for members that differ only in what it does not show', () => {
    const text = printReport(
      `
cluster: { size: 3, flags: [--snapshot-count=5] }
etcd-version: "3.5"
limits: { catch-up-entries: 1 }
steps:
  - { at: 5s, crash: m3, duration: 5s }
  - { at: 7s, workload: { for: 1s } }
duration: 15s
`,
      { showsMembers: true },
    )

    expect(text).toContain('as m1 to m3 list it')
  })

  test('is not called healthy while a fault is active', () => {
    const text = printReport(
      'cluster: 3\nsteps: [{ at: 8s, slow-disk: { machine: follower, by: 1m } }]\nduration: 9s',
    )

    expect(text).toMatch(/the cluster is led by m\d, under these faults: .*disk/)
  })

  test('says when a lost quorum has returned', () => {
    const crash = (end: string) =>
      printReport(
        `cluster: 3\nsteps: [{ at: 8s, crash: [m1, m2], duration: ${end} }]\nduration: 20s`,
      )

    expect(crash('2s')).toMatch(
      /8.000s diagnosis quorum-lost on m1 to m3: .*s diagnosis quorum-lost on m1 to m3 ends after [\d.]+s\n/s,
    )
    expect(crash('1m')).not.toContain(' ends')
  })

  test('does not say that a quorum has returned if another cluster has replaced it', () => {
    const text = printReport(`cluster: 3
steps:
  - { at: 8s, etcdctl: { run: snapshot save a.db, from: m1 } }
  - { at: 10s, crash: [m1, m2, m3] }
  - { at: 11s, wipe: m1 }
  - { at: 12s, etcdutl: { from: m1, run: "snapshot restore a.db --name=m1 --data-dir=m1.etcd --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380" } }
  - { at: 13s, boot: m1 }
duration: 20s`)

    expect(text).toContain('s, because another cluster takes over')
  })

  test('has the log and the store of each member at a violation, and is not called healthy', () => {
    const text = printReport(`cluster: 3
properties: [{ always: { on: leader, store: { a: null } } }]
steps: [{ at: 8s, put: { key: a, value: "1" } }]
duration: 9s`)

    expect(text).toMatch(
      /leader in term \d; log \d+, committed \d+, applied \d+; 1 key at revision 2/,
    )
    expect(text).toMatch(/the cluster is led by m\d\./)
  })

  test('has a quorum while a forced member takes over from live peers', () => {
    const text = printReport(
      'cluster: 3\nsteps: [{ at: 10s, reboot: { machine: m1, flags: [--force-new-cluster] } }]\nduration: 20s',
    )

    expect(text).toContain('permanently removed')
    expect(text).not.toContain('quorum-lost')
  })

  test('is left out if the cluster is healthy', () => {
    expect(printReport('cluster: 1\nduration: 4s').split('\n')).toEqual([
      'At 4.000s, the cluster is healthy, and led by m1.',
      'Events',
      expect.stringMatching(/boot cluster \w+ runs etcd 3.6 on m1, led by m1$/),
    ])
  })

  test('tells apart clusters, members and stores that have equal IDs', () => {
    const bare = (n: number) => `{ name: m${n}, private-ipv4: 10.0.0.${n}, bare: true }`
    const text = printReport(
      `
machines: [${bare(1)}, ${bare(2)}]
steps:
  - { at: 0s, start: { machine: m1, flags: [--name=a] } }
  - { at: 0s, start: { machine: m2, flags: [--name=b] } }
  - { at: 4s, etcdctl: { run: "put k 1 --endpoints=127.0.0.1:2379", from: m1 } }
  - { at: 4s, etcdctl: { run: "put k 2 --endpoints=127.0.0.1:2379", from: m2 } }
duration: 5s
`,
      { showsMembers: true },
    )

    expect(text).toMatch(/as m2 lists it\n b .* on m2: leader/)
    expect(text).toContain('1 key at revision 2, with other contents than m1')
    expect(text).not.toContain(' boot ')
  })

  test('lists members whose names are numbers with their URLs', () => {
    const { clusters } = createReport(
      simulateToEnd('cluster: { size: 3, bootstrap: dns }\netcd-version: "3.5"\nduration: 8s'),
    )

    expect(clusters).toHaveLength(1)
    expect(clusters[0]?.members.map(({ leadsTo }) => leadsTo)).toEqual(['m1', 'm2', 'm3'])
  })

  test('has the registry of the token in use, and not that of an earlier one', () => {
    const { registries } = createReport(
      simulateToEnd(`
etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery }
discovery: { tokens: [${FRESH_TOKEN}] }
steps:
  - { at: 5s, crash: { machine: m1, disk: wiped } }
  - { at: 7s, boot: { machine: m1, flags: ["--discovery=https://discovery.etcd.io/${FRESH_TOKEN}"] } }
duration: 12s
`),
    )

    expect(registries).toEqual([
      { token: FRESH_TOKEN, entries: ['size 1', 'http://10.10.10.1:2380 (-> m1)'] },
    ])
  })
})

const linksOf = (text: string) =>
  run(text)
    .report()
    .links.map(({ anchor }) => anchor)

const TWO_OUTAGES = `
etcd-version: "3.5"
cluster: { size: 1, spares: 2 }
steps: [{ at: 5s, join: [m2, m3] }, { at: 25s, crash: [m1, m3] }]
expect: [{ at: 30s, healthy: true }]
duration: 30s
`

const LATE_MAJORITY = 'etcd-version: "3.5"\ncluster: { size: 3, boot-at: [0s, 20s, 20s] }\n'

// etcd-backup-restore issue 533
const OTHER_SCHEME = `
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 6s, reboot: { machine: m1, flags: [--peer-auto-tls, "--listen-peer-urls=https://10.10.10.1:2380"] } }
  - { at: 14s, etcdctl: "member add m2 --learner --peer-urls=http://10.10.10.2:2380" }
  - { at: 15s, boot: { machine: m2, flags: [--peer-auto-tls, "--initial-cluster=m1=https://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
expect: [{ at: 20s, healthy: true }]
duration: 20s
`

const NO_BOOTSTRAP_SETTING = `
cluster:
  size: 3
  user-data: |
    #cloud-config
    coreos:
      etcd: { addr: "$private_ipv4:4001", peer-addr: "$private_ipv4:7001" }
      units: [{ name: etcd.service, command: start }]
expect: [{ at: 15s, healthy: true }]
duration: 15s
`

// etcd issue 14303
const WATCH_ACROSS_RESTORE = `
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 5s, etcdctl: watch /a, as: w }
  - { at: 6s, etcdctl: put /a v1 }
  - { at: 7s, etcdctl: { run: snapshot save b.db, from: m1 } }
  - { at: 8s, etcdctl: put /a v2 }
  - { at: 9s, etcdctl: put /a v3 }
  - { at: 10s, etcdctl: put /a v4 }
  - { at: 12s, etcdutl: { run: "snapshot restore b.db --data-dir=/d2 --name=m1 --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 13s, reboot: { machine: m1, flags: [--data-dir=/d2] } }
  - { at: 35s, etcdctl: put /a v5 }
expect:
  - { by: 40s, since: 35s, event: { kind: etcdctl.output, id: w } }
duration: 40s
`

// coreos/bugs issue 432
const NEW_TOKEN_OLD_DATA = `
etcd-version: "3.4"
cluster: { size: 3, bootstrap: discovery }
discovery: { tokens: [${FRESH_TOKEN}] }
steps:
  - { at: 15s, stop: [m1, m2, m3] }
  - { at: 24s, wipe: [m2, m3] }
  - { at: 25s, boot: { machine: [m1, m2, m3], flags: ["--discovery=https://discovery.etcd.io/${FRESH_TOKEN}"] } }
expect:
  - { at: 65s, healthy: true }
duration: 65s
`

describe('a diagnosis', () => {
  test('has a row for each occurrence, with the machines of that time', () => {
    expect(printReport(TWO_OUTAGES).match(/\S+ diagnosis [^:\n]*/g)).toEqual([
      '6.001s diagnosis quorum-lost on m1 and m2',
      '13.180s diagnosis quorum-lost on m1 and m2 ends after 7.2s',
      '25.000s diagnosis quorum-lost on m1 to m3',
    ])
  })

  test('of a lost quorum covers a majority that has not started, but not an ordinary boot', () => {
    expect(
      printReport(`${LATE_MAJORITY}expect: [{ at: 15s, healthy: true }]\nduration: 20s`),
    ).toContain('has had no quorum since 3.')
    expect(run(`${LATE_MAJORITY}duration: 30s`).report().diagnoses).toMatchObject([
      { name: 'quorum-lost', until: expect.any(Number) },
    ])
    expect(run('cluster: 3\nduration: 5s').report().diagnoses).toEqual([])
  })

  // etcd issue 2472
  test('does not blame an earlier start for the registration of another machine', () => {
    const text = printReport(`etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, flags: ["--initial-advertise-peer-urls=http://localhost:2380"] }
duration: 10s`)

    expect(text).not.toContain('earlier')
    expect(text).toContain('http://localhost:2380 (-> the dialler itself, registered by m2)')
  })

  test('that recurs has one row, until a step acts on its machine', () => {
    const count = (step: string) =>
      run(`etcd-version: "3.5"
cluster: { size: 1, spares: 1, bootstrap: discovery, flags: ["--discovery=https://discovery.etcd.io/<token>"] }
steps: [{ at: 25s, ${step} }]
duration: 30s`)
        .report()
        .diagnoses.filter(
          ({ name, machines }) => name === 'token-placeholder' && machines[0] === 'm1',
        ).length

    expect([count('boot: m2'), count('reboot: m1')]).toEqual([1, 2])
  })
})

describe('the links', () => {
  test('follow the state, and not the retries of a join that has succeeded', () => {
    expect(linksOf(TWO_OUTAGES)).toEqual(['there-is-no-leader'])
    expect(printReport(TWO_OUTAGES)).not.toContain('unhealthy cluster')
    expect(linksOf(NO_BOOTSTRAP_SETTING)).toEqual(['there-are-two-clusters'])
  })

  // etcd issue 5244
  test('begin with the error of an exit, followed by that of the failed step', () => {
    expect(
      linksOf(`etcd-version: "3.4"
cluster: { size: 3, spares: 1 }
steps:
  - { at: 10s, etcdctl: "member add m3 --peer-urls=http://10.10.10.4:2380" }
  - { at: 11s, boot: { machine: m4, flags: ["--initial-cluster-state=existing", "--name=m3", "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m3=http://10.10.10.4:2380"] } }
  - { at: 20s, crash: m3 }
  - { at: 25s, etcdctl: { run: put /a 1, to: m1 }, as: w }
expect:
  - { at: 31s, response: w }
duration: 31s`),
    ).toEqual([
      'error-validating-peerurls',
      'error-context-deadline-exceeded',
      'there-is-no-leader',
    ])
  })

  // etcd issue 7970
  test('follow an election even if the old leader has not stepped down', () => {
    expect(
      linksOf(`etcd-version: "3.4"
cluster: 5
steps:
  - { at: 10s, slow-disk: { machine: leader, by: 4s }, duration: 15s }
  - { at: 11s, etcdctl: put /a 11, allow-failure: true }
expect:
  - { never: { event: { kind: raft.became-leader } }, since: 9s }
duration: 26s`),
    ).toEqual(['the-leader-changes-again-and-again'])
  })

  test('point to elections if a healthy cluster has another leader than expected', () => {
    expect(
      linksOf(`cluster: 3
steps: [{ at: 6s, pause: m2, duration: 4s }]
expect: [{ at: 13s, leader: m2 }]
duration: 13s`),
    ).toEqual(['the-leader-changes-again-and-again'])
  })

  test('point to discovery if only some machines wait for it', () => {
    expect(linksOf(NEW_TOKEN_OLD_DATA)).toContain('a-new-cluster-waits-for-ever')
  })

  test('point to the data if the output of a command is missing', () => {
    expect(linksOf(WATCH_ACROSS_RESTORE)).toEqual([
      'the-cluster-works-but-has-other-data-than-expected',
    ])
  })

  test('follow the kind of an expected event, and not the text of its fields', () => {
    const links = (event: string) =>
      linksOf(`cluster: 1\nexpect: [{ by: 4s, event: ${event} }]\nduration: 4s`)

    expect(links('{ kind: kv.changed }')).toEqual([
      'the-cluster-works-but-has-other-data-than-expected',
    ])
    expect(links('{ kind: journal.line, text: store.db }')).toEqual([])
  })

  test('have the error of a join that has not succeeded', () => {
    expect(
      linksOf(`etcd-version: "3.5"
cluster: { size: 3, spares: 1 }
steps: [{ at: 8s, stop: follower }, { at: 12s, join: m4 }]
duration: 18s`),
    ).toContain('etcdserver-unhealthy-cluster')
  })

  test('leave out a failed step once a later one has succeeded, and point to the data', () => {
    expect(
      linksOf(`cluster: 1
steps:
  - { at: 4s, etcdctl: put a 1 --lease=1234, allow-failure: true }
  - { at: 5s, etcdctl: put a 2 }
expect: [{ at: 6s, store: { a: "1" }, on: m1 }]
duration: 6s`),
    ).toEqual(['the-cluster-works-but-has-other-data-than-expected'])
  })

  test('do not blame a member for the moment after an election', () => {
    expect(
      linksOf(`cluster: 3
steps: [{ at: 8s, pause: leader, duration: 5s }]
expect: [{ never: { event: { kind: raft.became-leader } }, since: 8s }]
duration: 15s`),
    ).toEqual(['the-leader-changes-again-and-again'])
  })

  test('leave out the error of a machine that has recovered from it', () => {
    const links = (step: string) =>
      linksOf(`cluster: 3
steps:
  - { at: 5s, reboot: { machine: m3, flags: [--election-timeout=100] } }
  - { at: 8s, ${step} }
  - { at: 12s, isolate: m3 }
allow-etcd-failure: true
duration: 16s`)

    expect(links('reboot: m3')).toEqual([expect.stringMatching(/^should-be-at-least/)])
    expect(links('reboot: { machine: m3, flags: [--election-timeout=1000] }')).toEqual([
      'a-member-has-no-leader-while-the-others-work',
    ])
  })

  test('include what a healthy member logs while a step fails', () => {
    const text = `etcd-version: "3.4"
cluster: { size: 1, flags: ["--listen-client-urls=https://0.0.0.0:2379", "--advertise-client-urls=https://10.10.10.1:2379", --auto-tls=false, --cert-file=a.pem, --key-file=a.key] }
steps: [{ at: 5s, etcdctl: { run: "--endpoints=http://127.0.0.1:2379 endpoint health", from: m1 } }]
duration: 12s`

    expect(linksOf(text)).toContain('first-record-does-not-look-like-a-tls-handshake')
  })

  test.each([
    [
      'cluster: 3\nsteps: [{ at: 5s, slow-disk: { machine: leader, by: 1m, file: database } }, { at: 6s, put: { key: a, value: b } }]',
      'a-member-is-slow-to-apply',
    ],
    [
      'etcd-version: "3.5"\ncluster: { size: 3, bootstrap: discovery, boot-at: [0s, 0s, never] }',
      'a-new-cluster-waits-for-ever',
    ],
    [
      'cluster: 1\nsteps: [{ at: 5s, etcdctl: "member add x --learner --peer-urls=http://10.9.9.9:2380" }]',
      'a-member-never-joins',
    ],
  ])('of %s include %s', (text, anchor) => {
    expect(linksOf(`${text}\nduration: 12s`)).toContain(anchor)
  })
})

describe('the wording', () => {
  test('does not take a member with a loopback URL for the machine that adds it', () => {
    const text = printReport(`cluster: 1
steps: [{ at: 5s, etcdctl: "member add x --peer-urls=http://localhost:22379" }, { at: 6s, etcdctl: put a 1 }]
duration: 12s`)

    expect(text).toMatch(/adds member \w+ as a voter/)
  })

  test('keeps the end of a long error, which names the mismatch', () => {
    expect(printReport(OTHER_SCHEME)).toMatch(
      /error validating peerURLs .* … .*no match found for existing member .*"https:\/\/10.10.10.1:2380"/,
    )
  })

  test('counts separate clusters in the first line, and gives the settings that they share', () => {
    const text = printReport(NO_BOOTSTRAP_SETTING)

    expect(text).toMatch(/^There are 3 clusters: m1; m2; m3\./)
    expect(text).toMatch(/Settings\n m1 etcd 0.4 .*ETCD_PEER_ADDR=\S+; likewise m2 and m3/)
  })

  test('says in the first line that the output has differed', () => {
    expect(
      printReport(`cluster: 1
steps: [{ at: 4s, etcdctl: put a 1, as: write }]
expect: [{ by: 5s, response: write, output: stored }]
duration: 5s`),
    ).toMatch(/^The output of "write" was "OK", which is not as expected\./)
  })

  test.each([
    ['at: 9s, followers: [m1, m3]', 'm3 is not a follower: m1 is follower in term 2, m2 is leader'],
    ['at: 9s, followers: [m2, m3]', 'm2 and m3 are not followers: m1 is follower in term 2'],
    ['always: { followers: [m1, m3] }, since: 7s', 'm3 was not a follower since 8s: m1 is'],
    ['never: { followers: [m1] }, since: 7s', 'm1 was a follower at 7s: m1 is'],
  ])('names in the first line the followers that fail { %s }', (expectation, start) => {
    const text = printReport(`cluster: 3
steps: [{ at: 8s, crash: m3 }]
expect: [{ ${expectation} }]
duration: 9s`)

    expect(text.slice(0, start.length)).toBe(start)
  })

  test.each(['3.4', '3.6'])('names the alarm that fails a step on etcd %s', (version) => {
    expect(
      printReport(`etcd-version: "${version}"
cluster: { size: 1, flags: [--quota-backend-bytes=1] }
steps: [{ at: 5s, etcdctl: put a 1 }]
duration: 6s`),
    ).toMatch(/-> m1 leader in term \d, with the alarm NOSPACE\n/)
  })

  test('says since when a member is blocked, which the trace reports an election timeout later', () => {
    expect(
      printReport(`cluster: { size: 1, flags: [--election-timeout=2000] }
steps:
  - { at: 9s, slow-disk: { machine: m1, by: 4s, file: defrag } }
  - { at: 10s, etcdctl: defrag }
duration: 15s`),
    ).toMatch(
      /12\.00\ds m1 is blocked by a defragmentation, and applies nothing \(since 10\.00\ds\)/,
    )
  })

  test('keeps the last line of a long output', () => {
    expect(
      printReport(`cluster: 1
steps:
  - { at: 5s, etcdctl: lease grant 3, as: lease }
  - { at: 6s, etcdctl: lease keep-alive $lease }
  - { at: 10.5s, etcdctl: lease revoke $lease }
duration: 13s`),
    ).toMatch(
      /keep-alive .* ends at .*: lease \w+ keepalived with TTL\(3\) \| … \| lease \w+ expired or revoked/,
    )
  })

  test('names a machine that lacks a setting of the others', () => {
    const text = printReport(`cluster: 3
steps: [{ at: 5s, reboot: { machine: m1, flags: [--snapshot-count=7] } }]
duration: 12s`)

    expect(text).toMatch(/Settings\n m1 --snapshot-count=7\n m2 and m3 no snapshot-count/)
  })

  test('does not deny that etcd runs on a machine at whose address an entry is unclaimed', () => {
    const text = printReport(`cluster: 1
steps: [{ at: 5s, etcdctl: "member add x --learner --peer-urls=http://10.10.10.1:2390" }]
duration: 8s`)

    expect(text).toContain('no etcd runs as the member that is listed at 10.10.10.1')
  })

  test('does not say that machines share a name that is a machine ID', () => {
    expect(printReport(NO_BOOTSTRAP_SETTING)).toContain('apart from machine IDs, host names and')
  })

  test('has the request that an expected event names', () => {
    expect(printReport(WATCH_ACROSS_RESTORE)).toContain('etcdctl watch /a')
  })

  test('does not call a start with data a bootstrap', () => {
    expect(printReport(WATCH_ACROSS_RESTORE)).not.toContain('bootstraps')
  })

  test('shortens a long value in the input of a command', () => {
    const step = `{ at: 4s, etcdctl: { run: put a, input: ${'x'.repeat(200)} } }`

    expect(printReport(`cluster: 1\nsteps: [${step}]\nduration: 5s`)).toMatch(/<<< x{40}… /)
  })

  test('prefers a warning that has an error to one that has none', () => {
    expect(printReport(NEW_TOKEN_OLD_DATA)).toMatch(/health check for peer .*i\/o timeout/)
  })

  test('shows the latest of the warnings about a peer', () => {
    expect(
      printReport(
        'etcd-version: "3.4"\ncluster: 3\nsteps: [{ at: 8s, isolate: m3 }]\nduration: 50s',
      ),
    ).toMatch(/health check for peer .*i\/o timeout/)
  })
})

describe('every entry point', () => {
  test('quotes the error of a failed step in full only once', async () => {
    const file = writeTempFile(
      'a.yaml',
      'cluster: 1\nsteps: [{ at: 4s, etcdctl: put a 1 --lease=1234 }]\nduration: 5s',
    )
    const { out, err } = await etcdsim('walk', file, '--explain', '--width', '300')

    expect((out + err).match(/exited with code 1/g)).toHaveLength(1)
  })

  test('prints the same member list and link', async () => {
    const file = writeTempFile('a.yaml', LOOPBACK_MEMBER)
    for (const args of [
      ['run'],
      ['walk', '--explain', '--width', '300'],
      ['inspect', 'state', '--width', '300'],
    ]) {
      const { out } = await etcdsim(...args, file)

      expect(out).toContain('http://localhost:2380   -> the dialler itself')
      expect(out).toContain(
        'docs/troubleshooting/README.md#cannot-fetch-cluster-info-from-peer-urls',
      )
    }
  })

  test('a saved trace has the report, and rejects a damaged one', () => {
    const original = run(LOOPBACK_MEMBER)
    const text = [...serializeTrace(original, { version: '0' })].join('\n')

    expect(parseSavedRun(text, 'a.ndjson').report()).toEqual(original.report())
    expect(() => parseSavedRun(text.replace('"leadsTo"', '"to"'), 'a.ndjson')).toThrow(
      'invalid "report.clusters.0.members.0.leadsTo"',
    )
  })

  test('a simulation that has discarded the start of its trace still has a report', () => {
    const simulation = Simulation.start(
      parse(
        'cluster: 3\nsteps: [{ at: 5s, workload: { for: 20s } }, { at: 24s, crash: m1 }]\nduration: 25s',
      ),
      { retainEvents: 100 },
    )
    simulation.runToEnd()

    expect(simulation.trace.first).toBeGreaterThan(1)
    expect(formatReport(createReport(simulation)).join('\n')).toMatch(/-> m1 +powered off/)
  })
})

describe('a row that summarizes', () => {
  const MISSING_SRV_TARGET = `etcd-version: "3.5"
cluster: { size: 5, bootstrap: dns }
steps:
  - { at: 0s, dns: { state: unknown-host, from: m1, name: m5.example.com }, duration: 5s }
expect:
  - { at: 40s, healthy: true }
duration: 40s`

  test('counts the occurrences in the whole trace', () => {
    const { report, trace } = run(`etcd-version: "3.4"
cluster: 3
steps:
  - { at: 10s, isolate: m1, duration: 60s }
  - { at: 40s, put: { key: /a, value: "1", to: m2 } }
  - { at: 70.5s, get: { key: /a, to: m1, serializable: true }, as: read }
expect:
  - { at: 80s, response: read, value: "1" }
duration: 80s`)
    const campaigns = [...trace.of(new Set(['raft.became-candidate']))].filter(
      ({ machine }) => machine === 'm1',
    )

    expect(
      report().events.find(({ actor, text }) => actor === 'm1' && text.includes('candidate')),
    ).toMatchObject({ t: campaigns[0]?.t, repeats: { count: campaigns.length } })
  })

  test('is shown for the machine that differs', () => {
    expect(printReport(MISSING_SRV_TARGET)).toContain('m1 looks up the SRV records')
  })

  test('does not end a lost quorum while a member of that cluster still lacks it', () => {
    const text = printReport(MISSING_SRV_TARGET)

    expect(text).toContain('quorum-lost on')
    expect(text).not.toContain('ends after')
  })
})

test('a member whose Raft has other voters than its list shows both, and its snapshot', () => {
  const text = printReport(
    readFileSync('scenarios/upstream/abandoned-snapshot-returns.yaml', 'utf8'),
  )

  expect(text).toContain('its Raft counts the votes of m1 to m3')
  expect(text).toContain("m3 accepts the leader's snapshot")
})

// A procedure that changes the members fails for its own mistake whatever else happens in the run, and
// a correct one passes although a fault makes etcd exit.

import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'

const SPARE = 'cluster: { size: 3, spares: 1 }'
const V34 = `etcd-version: "3.4"\n${SPARE}`
const V04 = `etcd-version: "0.4"\n${SPARE}`

const run = (head: string, steps: readonly string[]) =>
  runScenario(parseText(`${head}\nsteps: [${steps.join()}]\nduration: 45s`))

const listFailures = (head: string, steps: readonly string[]) =>
  run(head, steps).failures.map(({ name }) => name)

const list = (numbers: readonly number[], port = 2380) =>
  numbers.map((n) => `m${n}=http://10.10.10.${n}:${port}`).join()
const start = (step: string, at: number, machine: string, peers: string) =>
  `{ at: ${at}s, ${step}: { machine: ${machine}, flags: [--initial-cluster-state=existing, "--initial-cluster=${peers}"] } }`
const add = (at: number, n: number, to = 'm1') =>
  `{ at: ${at}s, etcdctl: { run: "member add m${n} --peer-urls=http://10.10.10.${n}:2380", to: ${to} } }`
const mayFail = (step: string) => step.replace(/ }$/, ', allow-failure: true }')

const ALL = list([1, 2, 3, 4])
const boot = (at: number, peers = ALL) => start('boot', at, 'm4', peers)
const repair = (at: number) => start('reboot', at, 'm4', ALL)
const REMOVE = '{ at: 10s, remove-member: m3 }'
const WIPE = '{ at: 13s, crash: { machine: m3, disk: wiped } }'
const REJOIN = start('boot', 15, 'm3', list([1, 2, 3]))
const DELAY = '{ at: 5s, delay: { from: m1, to: m2, by: 5ms } }'

const WRONG: Readonly<Record<string, readonly [string, ...string[]]>> = {
  'a boot before member add': [SPARE, boot(10), add(20, 4)],
  'a boot before member add, after a removal': [
    SPARE,
    REMOVE,
    boot(15, list([1, 2, 4])),
    add(25, 4),
  ],
  'a boot after a member add with an invalid URL': [
    SPARE,
    mayFail(add(10, 4).replace('http://', '')),
    boot(12),
    add(22, 4),
  ],
  'a replacement without member add': [SPARE, REMOVE, WIPE, REJOIN],
  'a replacement with a late member add': [SPARE, REMOVE, WIPE, REJOIN, add(25, 3)],
  'an --initial-cluster that lacks a member': [
    SPARE,
    add(10, 4),
    boot(12, list([1, 2, 4])),
    repair(25),
  ],
  'an --initial-cluster with a removed member': [
    SPARE,
    REMOVE,
    add(17, 4),
    boot(19),
    '{ at: 30s, stop: m4 }',
    '{ at: 31s, remove-member: m4 }',
  ],
  'an --initial-cluster with wrong ports': [
    SPARE,
    add(10, 4),
    boot(12, `${list([1, 2, 3], 9)},${list([4])}`),
    repair(25),
  ],
  'a return after a removal without a wipe': [SPARE, REMOVE, add(17, 3), '{ at: 20s, reboot: m3 }'],
  'a second etcd on a machine': [
    SPARE,
    '{ at: 15s, start: { machine: m3, flags: [--name=second, "--listen-peer-urls=http://10.10.10.3:2380"] } }',
  ],
  'a new cluster that is forced on a learner': [
    SPARE,
    '{ at: 8s, join: { machine: m4, learner: true } }',
    '{ at: 20s, reboot: { machine: m4, flags: [--force-new-cluster] } }',
  ],
  'a return with a used token': [
    'cluster: { size: 3, bootstrap: discovery-v2 }',
    REMOVE,
    '{ at: 15s, reboot: { machine: m3, flags: [--data-dir=/var/lib/new] } }',
    '{ at: 25s, stop: m3 }',
  ],
  'a wrong address in -peers': [
    V04,
    '{ at: 10s, boot: { machine: m4, flags: [-peers=10.10.10.9:7001] } }',
    '{ at: 35s, reboot: { machine: m4, flags: [-peers=10.10.10.1:7001] } }',
  ],
}

describe.each(Object.entries(WRONG))('%s', (_, [head, ...steps]) => {
  test.each([
    ['alone', []],
    ['with a delay between two other members', [DELAY]],
    ['with a crash of another member', ['{ at: 6s, crash: m2, duration: 100ms }']],
  ])('fails %s', (_, faults) => {
    expect(listFailures(head, [...steps, ...faults])).toContain('exit')
  })
})

test('a joiner of 0.4 with a wrong address fails although the cluster has no leader', () => {
  const [head, ...steps] = WRONG['a wrong address in -peers'] ?? ['']

  expect(listFailures(head, ['{ at: 9s, crash: [m1, m2], duration: 22s }', ...steps])).toEqual([
    'exit',
  ])
})

describe('a fault does not excuse a joiner', () => {
  // The operator sends it to a machine that is off.
  const FAILED_ADD = mayFail(add(16, 4, 'm4'))

  test.each<[string, ...string[]]>([
    [
      'if it ended long before the failed change',
      '{ at: 5s, pause: m2, duration: 1s }',
      FAILED_ADD,
      boot(18),
      add(28, 4),
    ],
    [
      'if it began after the change had failed',
      FAILED_ADD,
      '{ at: 18s, pause: m2, duration: 1s }',
      boot(19),
      add(28, 4),
    ],
    ['if it is a short delay', DELAY, FAILED_ADD, boot(18), add(28, 4)],
    [
      'if it has not touched a voter',
      '{ at: 15s, clock-skew: { machine: m2, by: 1s } }',
      FAILED_ADD,
      boot(18),
      add(28, 4),
    ],
    [
      'if the change has taken effect in spite of it',
      '{ at: 9s, delay: { from: m1, to: m2, by: 200ms } }',
      add(10, 4),
      '{ at: 12s, remove-member: m4 }',
      boot(16),
      add(28, 4),
    ],
    [
      'whose list is also wrong about another member',
      '{ at: 6s, isolate: m2, duration: 7s }',
      mayFail(add(15, 4)),
      boot(16, list([1, 2, 4])),
      add(30, 4),
      repair(31),
    ],
    [
      'that has wrong ports for its peers',
      add(10, 4),
      '{ at: 12s, isolate: m2, duration: 5s }',
      boot(12, `${list([1, 2, 3], 9)},${list([4])}`),
      repair(25),
    ],
  ])('%s', (_, ...steps) => {
    expect(listFailures(V34, steps)).toEqual(['exit'])
  })
})

test.each<[string, string, ...string[]]>([
  [
    'a member add is rejected while a member is down',
    V34,
    '{ at: 6s, crash: m2, duration: 10s }',
    mayFail(add(15, 4)),
    boot(16),
    add(30, 4),
  ],
  [
    'a member add is rejected just after a partition',
    V34,
    '{ at: 6s, isolate: m2, duration: 7s }',
    mayFail(add(15, 4)),
    boot(16),
    add(30, 4),
  ],
  [
    'a member add waits for a paused member',
    SPARE,
    '{ at: 9s, pause: m1, duration: 8s }',
    mayFail(add(10, 4)),
    boot(10),
    mayFail(add(26, 4)),
  ],
  [
    'a removal waits for a quorum',
    'cluster: { size: 3, spares: 1, flags: [--strict-reconfig-check=false] }',
    add(10, 4),
    '{ at: 11s, crash: m2, duration: 10s }',
    mayFail('{ at: 12s, etcdctl: { run: member remove $m3, to: m1, timeout: 1s } }'),
    boot(12, list([1, 2, 4])),
    mayFail('{ at: 32s, etcdctl: { run: member remove $m3, to: m1 } }'),
  ],
  [
    'a peer has missed the addition',
    'cluster: { size: 3, spares: 1, flags: [--strict-reconfig-check=false] }',
    '{ at: 8s, partition: [[m1], [m2, m3]], duration: 12s }',
    add(12, 4, 'm2'),
    boot(13),
  ],
  ['a joiner is cut off', SPARE, add(10, 4), '{ at: 11s, isolate: m4, duration: 12s }', boot(12)],
  [
    'the peers of a joiner are down',
    SPARE,
    add(10, 4),
    '{ at: 11s, crash: [m1, m2, m3], duration: 8s }',
    boot(12),
  ],
  [
    'a joiner of 0.4 is cut off',
    V04,
    '{ at: 9s, isolate: m4, duration: 20s }',
    '{ at: 10s, boot: { machine: m4, flags: [-peers=10.10.10.1:7001] } }',
  ],
  [
    'a joiner of 0.4 finds no leader',
    V04,
    '{ at: 8s, crash: [m1, m3], duration: 20s }',
    '{ at: 10s, boot: { machine: m4, flags: [-peers=10.10.10.2:7001] } }',
  ],
  [
    'the peer of a joiner of 0.4 is cut off from the others',
    V04,
    '{ at: 8s, partition: [[m2], [m1, m3]], duration: 20s }',
    '{ at: 10s, boot: { machine: m4, flags: [-peers=10.10.10.2:7001] } }',
  ],
])('a correct procedure passes if %s', (_, head, ...steps) => {
  const { failures, evidence } = run(head, steps)

  expect(failures.map(({ message }) => message)).toEqual([])
  expect(evidence?.system.exits).toBeGreaterThan(0)
})

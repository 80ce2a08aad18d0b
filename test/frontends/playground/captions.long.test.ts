import { describe, expect, test } from 'vitest'
import { listLeaseLabels } from '../../../src/analysis/render/lease-owners.ts'
import { buildScenario } from '../../../src/frontends/playground/build-scenario.ts'
import { checkCaptions } from '../../laws/captions.ts'
import { etcdsim, writeTempFile } from '../cli/run-cli.ts'
import { LIBRARY, playValid, specOf } from './library.ts'

const toSpec = (steps: string, more = '') => ({
  edits: { scenario: `cluster: 3\nsteps: [${steps}]\nduration: 22s\n${more}` },
})
const captionsOf = (...args: Parameters<typeof toSpec>) =>
  playValid(toSpec(...args)).playback.stops.map(({ text }) => text)

const BUSY = `{ at: 8s, workload: { for: 8s, clients: 1, mix: { kv: 1, lease: 1 } } },
  { at: 10s, crash: m1 }, { at: 14s, isolate: m3, duration: 3s }`

describe('faults', () => {
  test.each([
    BUSY,
    '{ at: 8s, pause: m1, duration: 2s }, { at: 9s, pause: m1, duration: 3s }',
    '{ at: 8s, delay: { from: m1, to: m2, by: 1s } }, { at: 9s, delay: { from: m1, to: m2, by: 1s } }',
    '{ at: 8s, crash: m1 }, { at: 9s, crash: { machine: m1, disk: wiped } }',
    '{ at: 1s, when: { kind: raft.became-leader }, reboot: m1 }, { at: 9s, kill: m2 }',
  ])('have a caption: %s', (steps) => {
    expect(checkCaptions(toSpec(steps))).toMatchObject({ omitted: [] })
  })

  test('have a caption on a machine that has had power from the start', () => {
    const steps = '{ at: 8s, crash: alice, allow-failure: true }'

    expect(captionsOf(steps, 'hosts: [alice]')).toContain('alice loses power.')
  })

  test('do not end while another one prolongs them', () => {
    const steps = '{ at: 8s, crash: m1, duration: 2s }, { at: 9s, crash: m1, duration: 3s }'

    expect(
      captionsOf(steps)
        .filter((text) => /m1/.test(text))
        .join(' '),
    ).toMatch(
      /A crash of m1 ends, but another fault keeps it powered off\. m1 is powered on again\./,
    )
  })
})

test.each([
  [
    '{ at: 8s, delay-response: { from: operator, by: 1s }, duration: 4s }',
    'is delayed by 1s for 4s.',
  ],
  ['{ at: 8s, kill: { machine: m1, signal: SIGTERM } }', 'etcd is killed on m1 with SIGTERM.'],
  ['{ at: 8s, replace-member: m1, duration: 5s }', 'm1 may join again.'],
  ['{ at: 8s, put: { key: /a, value: b, from: alice } }', 'A client on alice writes /a: b.'],
  [
    `{ at: 8s, backup-disk: m3 }, { at: 9s, put: { key: /a, value: b } },
    { at: 12s, crash: m3, duration: 2s }, { at: 13s, restore-disk: m3 }`,
    'etcd on m3 exits (tocommit',
  ],
])('the captions of %s say "%s"', (steps, words) => {
  expect(captionsOf(steps, 'hosts: [alice]\nallow-etcd-failure: true').join(' ')).toContain(words)
})

test('a shutdown has no caption for the second in which only Raft has stopped', () => {
  expect(captionsOf('{ at: 10s, stop: m3 }').join(' ')).not.toContain('Raft has stopped')
})

describe('a workload', () => {
  test('has one sentence, and none for its requests or leases', () => {
    expect(captionsOf(BUSY).filter((text) => /client|lease|POST/.test(text))).toEqual([
      '1 client sends random requests for 8s.',
    ])
  })
})

describe('locks', () => {
  const LOCKS = `{ at: 8s, etcdctl: { run: lock report, from: alice } },
    { at: 9s, etcdctl: { run: lock report, from: bob }, allow-failure: true },
    { at: 10s, etcdctl: { run: lease grant 60, from: bob } },
    { at: 11s, put: { key: /job, value: x, ttl: 60, from: alice } }`

  test('have cards and requests that name their hosts', () => {
    const { raft } = playValid(toSpec(LOCKS, 'hosts: [alice, bob]')).playback
    const leases = raft?.members.m1?.at(-1)?.leases ?? []

    expect(leases.map((one) => listLeaseLabels(one, raft?.leaseOwners[one.id]))).toEqual([
      ["alice's lock", 'alice'],
      ["bob's lock", 'bob'],
      ["bob's lease", 'bob'],
      ['/job of alice', '/job'],
    ])
    expect(raft?.operations.map(({ sender }) => sender)).toEqual(['alice', 'bob', 'bob', 'alice'])
  })

  test('are said to wait only if they do', () => {
    const steps = ['m1', 'm2'].map((from, position) => ({
      at: `${30 + 5 * position}s`,
      etcdctl: { run: 'lock job', from },
    }))
    const { stops } = playValid({ scenarioName: 'sandbox:3.6:5', steps }).playback

    expect(stops.slice(1).map(({ text }) => text)).toEqual([
      'A client on m1 holds lock "job".',
      'A client on m2 requests lock "job", and waits.',
    ])
  })
})

test('a built-in narration has pictures for all of its paragraphs, or for none', () => {
  const mixed = Object.keys(LIBRARY.scenarios).filter((scenarioName) => {
    if (!LIBRARY.scenarios[scenarioName]?.includes('show:')) return false
    const { steps } = buildScenario(specOf({ scenarioName }), LIBRARY).narration
    return steps.some(({ show }) => show === undefined)
  })

  expect(mixed).toEqual([])
})

describe('walk', () => {
  const walk = async (steps: string) =>
    (await etcdsim('walk', writeTempFile('a.yaml', toSpec(steps).edits.scenario))).out

  test.each([
    ['stop', 'shuts down'],
    ['reboot', 'reboots'],
  ])('has a row at a %s, before the leader hands over', async (step, row) => {
    expect(await walk(`{ at: 10s, ${step}: leader }`)).toMatch(new RegExp(`${row}.*LEADER`, 's'))
  })

  test.each([
    ['{ at: 11s, etcdctl: lease revoke $l }', 'loses its lease'],
    ['{ at: 11s, pause: [m1, m2, m3] }', 'gives up renewing its lease'],
  ])('after %s, says that a keep-alive %s', async (step, row) => {
    const steps = `{ at: 8s, etcdctl: lease grant 5, as: l }, { at: 9s, etcdctl: lease keep-alive $l }, ${step}`

    expect(await walk(steps)).toContain(row)
  })
})

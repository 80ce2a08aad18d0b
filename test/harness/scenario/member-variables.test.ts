import { describe, expect, test } from 'vitest'
import { V3_VERSIONS } from '../../../src/base/version.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

const parse = (text: string) => parseScenario(text, { file: 'member.yaml', read: () => undefined })

describe('a machine in place of a member ID', () => {
  test.each(sampleCases(V3_VERSIONS))(
    'removes, adds, updates and promotes on etcd %s',
    (version) => {
      // Until 3.5, `member update` clears the learner flag.
      const staysLearner = version !== '3.4' && version !== '3.5'
      const run = runScenario(
        parse(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 8s, crash: follower, as: old }
  - { at: 9s, etcdctl: { run: member remove $old, to: leader } }
  - { at: 10s, etcdctl: { run: "member add old --peer-urls=http://old:2380 --learner", to: leader }, as: add }
  - { at: 11s, etcdctl: { run: member promote $old, from: leader }, as: promote }
  - { at: 12s, etcdctl: { run: "member update $old --peer-urls=http://10.0.0.9:2380", to: leader } }
  - { at: 13s, etcdctl: { run: member list, to: leader }, as: list }
expect:
  - { at: 11s, response: add, output: { contains: 'ADVERTISE_PEER_URLS="http://10.10.10.' } }
  - { at: 12s, response: promote, exit-code: 1, output: { contains: in sync with leader } }
  - { at: 14s, response: list, output: { contains: "unstarted, , http://10.0.0.9:2380, , ${staysLearner}" } }
duration: 14s`),
      )

      expect(run.failures).toEqual([])
    },
  )

  test('works in a URL of the v2 members API', () => {
    const run = runScenario(
      parse(`
etcd-version: "3.5"
cluster: { size: 3, flags: [--enable-v2] }
steps:
  - { at: 8s, crash: follower, as: old }
  - { at: 9s, curl: { method: DELETE, url: "http://leader:2379/v2/members/$old" }, as: listed }
  - { at: 10s, curl: { method: DELETE, url: "http://leader:2379/v2/members/$old" }, as: unlisted }
expect:
  - { at: 11s, response: listed, status: 204 }
  - { at: 11s, response: unlisted, status: 404 }
  - { at: 11s, members: [leader, follower] }
duration: 11s`),
    )

    expect(run.failures).toEqual([])
  })
})

test('a machine of another cluster stands for the member that runs on it', () => {
  const alone = (index: number) =>
    `{ name: m${index}, private-ipv4: 10.10.10.${index}, etcd: { flags: [--name=m${index}, ${[
      `--listen-client-urls=http://10.10.10.${index}:2379`,
      `--advertise-client-urls=http://10.10.10.${index}:2379`,
      `--initial-advertise-peer-urls=http://10.10.10.${index}:2380`,
    ].map((flag) => `"${flag}"`)}] } }`
  const run = runScenario(
    parse(`
allow-etcd-failure: true
machines: [${alone(1)}, ${alone(2)}]
steps: [{ at: 5s, etcdctl: { run: move-leader $m2, to: m1 }, as: move }]
expect: [{ at: 6s, response: move, exit-code: 1, output: { contains: bad leader transferee } }]
duration: 6s`),
  )

  expect(run.failures).toEqual([])
})

test('a machine in a value stands for the ID of its member', () => {
  const steps = 'steps: [{ at: 5s, etcdctl: put /id $m1 }]'
  const run = Simulation.start(parse(`cluster: 1\n${steps}\nduration: 6s`))

  run.runUntil(6e6)

  const view = run.members()[0]?.view
  expect(view?.getV3?.('/id')).toBe(view?.id)
})

describe('a step in place of an ID', () => {
  const ADD =
    '{ at: 5s, etcdctl: "member add m2 --learner --peer-urls=http://10.0.0.9:2380", as: add }'
  const withSteps = (...steps: string[]) => `cluster: 1\nsteps: [${steps}]\nduration: 9s\n`

  test('stands for the member that it has added, whatever becomes of its URL', () => {
    const update = '{ at: 6s, etcdctl: "member update $add --peer-urls=http://10.0.0.8:2380" }'
    const text = withSteps(ADD, update, '{ at: 7s, etcdctl: member remove $add }')

    expect(runScenario(parse(`${text}expect: [{ at: 9s, healthy: true }]`)).failures).toEqual([])
  })

  test('keeps its member in a fork, and for a step that is applied later', () => {
    const run = Simulation.start(parse(withSteps(ADD)))
    run.runUntil(6e6)
    const fork = run.fork()

    fork.apply({ etcdctl: 'member remove $add' })
    fork.runUntil(8e6)

    expect(fork.members()[0]?.view.members).toHaveLength(1)
  })

  test.each([
    ['has not run yet', ADD, '4s'],
    ['has failed', ADD.replace('http:', 'ftp:').replace(' }', ', allow-failure: true }'), '6s'],
  ])('stays as it is if its "member add" %s', (_, add, at) => {
    const text = withSteps(add, `{ at: ${at}, etcdctl: member remove $add, as: remove }`)
    const rejected = `{ at: 9s, response: remove, exit-code: 128, output: { contains: '"$add"' } }`

    expect(runScenario(parse(`${text}expect: [${rejected}]`)).failures).toEqual([])
  })

  test.each([
    'etcdctl: lease grant 60',
    'etcdctl: lock job',
    'etcdctl: elect job me',
    'put: { key: /a, value: b, ttl: 60 }',
  ])('stands for the lease of %s', (step) => {
    const ask = '{ at: 6s, etcdctl: lease timetolive $one, as: ask }'
    const text = withSteps(`{ at: 5s, ${step}, as: one }`, ask)
    const granted = '{ at: 7s, response: ask, output: { contains: granted with TTL } }'

    expect(runScenario(parse(`${text}expect: [${granted}]`)).failures).toEqual([])
  })

  test.each([
    'etcdctl: put /a b',
    'etcdctl: member list',
    'put: { key: /a, value: b }',
    'curl: { url: "http://10.10.10.1:2379/version" }',
    'pause: m1',
  ])('is an error for %s, in a file and in an applied step', (step) => {
    const named = `{ at: 5s, ${step}, as: one }`
    const revoke = { at: '6s', etcdctl: 'lease revoke $one' }
    const message = '"$one" refers to neither a machine nor a step that grants a lease'

    expect(() => parse(withSteps(named, JSON.stringify(revoke)))).toThrow(message)
    expect(() => parseSteps(revoke, { scenario: parse(withSteps(named)) })).toThrow(message)
  })
})

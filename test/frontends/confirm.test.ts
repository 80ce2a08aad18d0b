// The parts of `etcdsim confirm` that need no real etcd. test/interop has the rest.

import { describe, expect, test } from 'vitest'
import { compare, type Row } from '../../src/frontends/confirm/compare.ts'
import { conclude, prepare } from '../../src/frontends/confirm/confirm.ts'
import { type Step, scenario } from '../../src/index.ts'
import { runCli } from './cli/run-cli.ts'

type TimedStep = Step & { readonly at: string }

const INSTALLED = [{ version: '3.5', release: '3.5.16', directory: '/opt/etcd' }] as const

const prepareSteps = (...steps: TimedStep[]) =>
  prepare(scenario({ 'etcd-version': '3.5', cluster: 3, steps, duration: '20s' }), INSTALLED)

function planSteps(...steps: TimedStep[]) {
  const prepared = prepareSteps(...steps)
  if ('reason' in prepared) throw new Error(prepared.reason)
  return prepared.plan
}

describe('a scenario cannot run', () => {
  test.for<[TimedStep, RegExp]>([
    [
      { at: '6s', crash: { machine: 'm1', disk: 'torn' } },
      /^step 1 at 6s .*cannot be made to lose writes/,
    ],
    [{ at: '6s', etcdctl: 'lock name rm file' }, /^step 1 at 6s .*starts another program/],
    [
      { at: '6s', when: { kind: 'raft.became-leader' }, 'corrupt-disk': 'm1' },
      /only in the simulator/,
    ],
    [{ at: '6s', upgrade: { machine: 'm1', to: '3.6' } }, /needs etcd 3.6 \(found: 3.5.16\)/],
  ])('with the step %j', ([step, reason]) => {
    expect(prepareSteps(step)).toEqual({ reason: expect.stringMatching(reason) })
  })

  test('with a file as the directory for its logs', async () => {
    const { code, err } = await runCli(['confirm', 'new-cluster', '--logs', 'package.json'])

    expect([code, err]).toEqual([2, expect.stringContaining('CLI_CANNOT_WRITE')])
  })

  test('and the command says so with exit code 2', async () => {
    const { code, out } = await runCli(['confirm', 'new-cluster'])

    expect(out).toBe('new-cluster: cannot run: etcd 0.4 is not supported.\n')
    expect(code).toBe(2)
  })
})

describe('a plan', () => {
  test('names the real and the simulated patch release', () => {
    expect(prepareSteps()).toMatchObject({ releases: 'etcd 3.5.16 (simulated: 3.5.30)' })
  })

  test('places the leader, and drops its packets before it kills it', () => {
    const { operations } = planSteps({ at: '6s', crash: 'leader' })

    const kinds = operations.filter(({ at }) => at === 6_000_000).map(({ kind }) => kind)
    expect(kinds).toEqual(['await-leader', 'network', 'power-off', 'await-end'])
  })

  test('marks what follows a fault within a request as a race, and nothing before it', () => {
    const { subjects } = planSteps(
      { at: '5s', etcdctl: { run: 'put a 1', to: 'm1' } },
      { at: '6s', etcdctl: { run: 'put a 2', to: 'm1', timeout: '1s' }, 'allow-failure': true },
      { at: '6.001s', isolate: 'm1' },
    )

    expect(subjects[0]?.race).toBeUndefined()
    expect(subjects.slice(1).filter(({ race }) => race === undefined)).toEqual([])
  })
})

test('a member change is a race only when the peers have just been connected for 5 s', () => {
  const add = (at: string): TimedStep => ({
    at,
    etcdctl: { run: 'member add x --learner --peer-urls=http://10.10.10.9:2380', to: 'm1' },
    'allow-failure': true,
  })

  // The members connect between 3.0 and 3.1 s.
  const { subjects } = planSteps(add('7s'), add('8.05s'), add('9s'))

  const races = subjects.filter(({ label }) => label.includes('member add')).map(({ race }) => race)
  expect(races).toEqual([undefined, expect.stringContaining('5 s'), undefined])
})

describe('the comparison ignores', () => {
  const url = (path: string) => ({ curl: { url: `http://10.10.10.1:2379${path}` } })
  const usage = 'NAME:\n\tget - Gets\n\nUSAGE:\n\tetcdctl get\n\nOPTIONS:\n  --a\n\n'
  const lease = (keys: string) => `{"grantedTTL":"9","keys":[${keys}]}`

  // Each row has a step, an output, an equivalent output and a different one.
  test.for<[string, Step, string, string, string]>([
    ['a hash', url('/'), '{"hash":1,"a":1}', '{"hash":2,"a":1}', '{"hash":1,"a":2}'],
    [
      'the repeated message of a gateway error',
      url('/'),
      '{"error":"a","code":3,"message":"a"}',
      '{"code":3,"message":"a"}',
      '{"code":3,"message":"b"}',
    ],
    ['the order of checks', url('/readyz'), '[+]a\n[+]b', '[+]b\n[+]a', '[-]b\n[+]a'],
    ['the order of lease keys in JSON', url('/'), lease('"a","b"'), lease('"b","a"'), lease('"a"')],
    [
      'the order of lease keys',
      { etcdctl: 'get a' },
      'attached keys([a b])',
      'attached keys([b a])',
      'attached keys([a])',
    ],
    [
      'the usage',
      { etcdctl: 'get a' },
      'Error: a\n\nError: a',
      `Error: a\n${usage}Error: a`,
      `Error: a\n${usage}Error: b`,
    ],
  ])('%s', ([, step, simulated, same, other]) => {
    const planned = planSteps({ ...step, at: '6s' }).subjects[0]
    if (planned?.kind !== 'request') throw new Error('The request ends first.')
    const { exitCode, status } = planned.outcome
    const normalFormOf = (text: string) =>
      compare(new Map([[planned, { status: exitCode ?? status ?? 0, text }]]))[0]?.real

    expect(normalFormOf(same)).toBe(normalFormOf(simulated))
    expect(normalFormOf(other)).not.toBe(normalFormOf(simulated))
  })
})

describe('the answer', () => {
  const SAME: Row = { label: 'put', simulated: 'OK', real: 'OK', caveat: undefined }
  const OTHER: Row = { ...SAME, real: 'timed out' }
  const RACING: Row = { ...OTHER, caveat: 'the request races with an election' }

  test.for<[string, string, Row[][]]>([
    ['confirmed', 'every run agrees', [[SAME], [SAME]]],
    [
      'differs',
      'a difference repeats',
      [
        [SAME, OTHER],
        [SAME, OTHER],
      ],
    ],
    ['inconclusive', 'one run of two agrees', [[OTHER], [SAME]]],
    ['inconclusive', 'the only run differs', [[OTHER]]],
    [
      'inconclusive',
      'the runs differ in different rows',
      [
        [SAME, OTHER],
        [OTHER, SAME],
      ],
    ],
    [
      'inconclusive',
      'the first difference is a race',
      [
        [RACING, OTHER],
        [RACING, OTHER],
      ],
    ],
  ])('is %s if %s', ([answer, , runs]) => {
    expect(conclude(runs).answer).toBe(answer)
  })
})

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runScenario, Simulation, scenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'
import { startMembers } from '../server/api/v3-world.ts'
import { resultsOf } from '../server/bare-cluster.ts'
import { Player, type Session } from './sessions.ts'

const loadSession = (name: string): Session =>
  JSON.parse(readFileSync(`test/fixtures/v3-etcdctl/${name}.json`, 'utf8'))

test.each(
  sampleCases([
    'put-get',
    'delete',
    'txn',
    'watch-plain',
    'lease',
    'lock',
    'compaction',
    'members',
    'endpoints',
    'auth-users',
    'no-quorum',
    'one-member-down',
    'quota',
    'maintenance',
    'usage',
  ]),
)('reproduces a recorded session of real etcdctl: %s', (name) => {
  const session = loadSession(name)
  // Skip the first step: the recorded members had started more recently than ours.
  const steps = name === 'members' ? session.steps.slice(1) : session.steps
  const player = new Player(startMembers(3, session.flags), { ...session, steps })

  player.play()

  expect(player.differences).toEqual([])
})

test.each([
  ['mod("a") = 0', 'malformed comparison: mod("a") = 0; got mod("a") = ""'],
  ['create("a")>"0"', 'malformed comparison: create("a")>"0"; got create("a")  ""'],
  ['ver("a") = "x"', 'invalid txn compare request: ver("a") = "x"'],
])('rejects a malformed comparison with the message of real etcdctl: %s', (line, message) => {
  const stdin = `${line}\n\n\n\n`
  const expected = { exit: 3, stderr: `Error: ${message}\n` }
  const steps = [{ action: 'run', args: ['txn'], stdin, expect: expected }]
  const player = new Player(startMembers(1), { steps })

  player.play()

  expect(player.differences).toEqual([])
})

test('gives up a read after 100 refusals, before its timeout', () => {
  const run = runScenario(
    scenario({
      'etcd-version': '3.4',
      cluster: 1,
      machines: [{ name: 'm2', 'private-ipv4': '10.10.10.2', 'boot-at': 'never' }],
      steps: [
        { at: '4s', join: { machine: 'm2', learner: true } },
        { at: '10s', etcdctl: { run: 'get a', to: 'm2' }, as: 'read' },
      ],
      expect: [{ at: '14s', response: 'read', output: { contains: 'not supported for learner' } }],
      duration: '14s',
    }),
  )

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test.each([
  ['2s', null],
  ['20s', '1'],
])('with a timeout of %s, a write that has to wait 3s for a leader stores %s', (timeout, value) => {
  const run = Simulation.start(
    scenario({
      cluster: { size: 2, flags: ['--election-timeout=500'] },
      steps: [
        { at: '5s', pause: 'm2', duration: '5s' },
        { at: '7s', etcdctl: { run: 'put a 1', to: 'm1', timeout }, 'allow-failure': true },
      ],
      duration: '15s',
    }),
  )

  run.runUntil('15s')

  expect(run.members()[0]?.view.getV3?.('a') ?? null).toBe(value)
})

test.each(['defrag', 'endpoint health'])('%s prints microseconds in UTF-8', (run) => {
  const steps = [{ at: '5s', etcdctl: { run, to: 'm1' }, as: 'command' }]
  const results = resultsOf(runScenario(scenario({ cluster: 1, steps, duration: '6s' })))

  expect(results.command).toMatch(/took (= )?\d+µs$/)
})

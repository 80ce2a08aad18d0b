import { expect, test } from 'vitest'
import { findClientOperations } from '../../../src/analysis/render/playback/client-operations.ts'
import { concludeRequest } from '../../../src/analysis/requests/conclusion.ts'
import { collectOutcomes } from '../../../src/analysis/requests/outcome.ts'
import { toRpcStatus } from '../../../src/etcd/api/errors.ts'
import { concludeRpcError } from '../../../src/etcd/client/conclusion.ts'
import { v3Call } from '../../../src/etcd/client/v3-call.ts'
import { concludeCommand } from '../../../src/etcd/etcdctl/conclusion.ts'
import { listKeyChanges } from '../../../src/harness/report/writes.ts'
import { runScenario, Simulation, scenario, seconds } from '../../../src/index.ts'

const gateway = (path: string, body: object) =>
  ({
    url: `http://10.10.10.1:2379/v3/${path}`,
    method: 'POST',
    body: JSON.stringify(body),
  }) as const

const { trace } = runScenario(
  scenario({
    cluster: 1,
    duration: '10s',
    steps: [
      { at: '5s', etcdctl: 'watch /conf', as: 'watch' },
      { at: '6s', put: { key: '/conf', value: 'a: 1\nb: 2' } },
      { at: '6s', put: { key: '/empty', value: '' } },
      { at: '7s', etcdctl: 'get /conf', as: 'lines' },
      { at: '7s', get: { key: '/empty' }, as: 'empty' },
      { at: '7s', curl: gateway('kv/range', { key: btoa('/conf') }), as: 'range' },
      { at: '8s', curl: gateway('lease/revoke', { ID: 1 }), as: 'revoke', 'allow-failure': true },
      { at: '8s', etcdctl: 'member remove 1', as: 'remove', 'allow-failure': true },
    ],
  }),
)

test.each([
  ['lines', '"a: 1\\nb: 2"'],
  ['empty', '""'],
  ['watch', 'watch event: /conf = "a: 1\\nb: 2"'],
])('shows the value of the step "%s"', (id, text) => {
  const operation = findClientOperations([...trace], []).find((one) => one.id === id)
  expect(operation?.states.at(-1)?.text).toBe(text)
})

test.each([
  ['range', { kind: 'succeeded', pairs: [['/conf', 'a: 1\nb: 2']] }],
  ['revoke', { kind: 'refused' }],
  ['remove', { kind: 'refused' }],
  ['watch', null],
])('concludes the step "%s"', (id, conclusion) => {
  const outcome = collectOutcomes(trace).get(id)
  expect(outcome && concludeRequest(outcome)).toEqual(conclusion)
})

test.each(['no-space', 'timed-out', 'leader-changed'] as const)('%s is not a refusal', (name) => {
  expect(concludeRpcError('etcdserverpb.KV/Put', toRpcStatus(name)).kind).toBe('unknown')
})

test.each([
  ['MemberAdd', 'unknown'],
  ['MemberList', 'refused'],
] as const)('a command that fails after a successful %s is concluded as %s', (first, kind) => {
  const failed = { kind: 'failed', status: toRpcStatus('permission-denied'), tookUs: 1 } as const
  const succeeded = { kind: 'response', message: {}, tookUs: 1 } as const
  const calls = [
    { method: `etcdserverpb.Cluster/${first}`, outcome: succeeded },
    { method: 'etcdserverpb.Cluster/MemberList', outcome: failed },
  ] as const
  const facts = { returnsResponse: true, wasHeld: false }

  expect(concludeCommand({ kind: 'end', code: 1, out: '' }, calls, facts).kind).toBe(kind)
})

test('a refused revoke does not hide the author of an abandoned write', () => {
  const run = Simulation.start(
    scenario({
      cluster: 1,
      duration: '20s',
      steps: [{ at: '7s', 'slow-disk': { machine: 'm1', by: '2s' } }],
    }),
  )
  const client = { from: 'm1', to: { host: '10.10.10.1', port: 2379 } }
  run.runUntil(seconds(6))
  run.applyAction(
    v3Call({
      ...client,
      id: 'revoke',
      method: 'etcdserverpb.Lease/LeaseRevoke',
      messages: [{ id: '1' }],
    }),
  )
  run.runUntil(seconds(8))
  run.applyAction(
    v3Call({ ...client, id: 'put', method: 'etcdserverpb.KV/Put', messages: [{ key: 'a' }] }),
  )
  run.runUntil(seconds(9))
  run.applyAction({ kind: 'disconnect', id: 'put' })
  run.runUntil(seconds(15))
  expect(listKeyChanges(run)).toMatchObject([{ key: 'a', isUnacknowledged: true }])
})

import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../../src/index.ts'
import { MACHINES, SmallCluster } from '../../../property/etcd-34-cluster.ts'

test("returns the leader's promotion error from every member", () => {
  const cluster = SmallCluster.bootstrap('promotion', MACHINES)
  const memberList = cluster.request('m1', {
    method: 'GET',
    path: '/members',
    body: '',
    port: 2380,
  })
  const [, voter = ''] = /"id":(\d+)/.exec(memberList?.body ?? '') ?? []

  const responses = MACHINES.map((machine) =>
    ['7', voter].map((id) => {
      const path = `/members/promote/${id}`
      const response = cluster.request(machine, { method: 'POST', path, body: '', port: 2380 })
      return [response?.status, response?.body]
    }),
  )

  const expected = [
    [404, 'membership: ID not found\n'],
    [412, 'membership: can only promote a learner member\n'],
  ]
  expect(responses).toEqual(MACHINES.map(() => expected))
})

test('a follower repeats a promotion at once if its connection to the leader has broken', () => {
  const moveLeader = { etcdctl: 'move-leader $m1' }
  const promote = { etcdctl: { run: 'member promote $m3', to: 'm2' }, 'allow-failure': true }
  const output = { contains: 'can only promote a learner member' }
  const run = runScenario(
    scenario({
      cluster: { size: 3, flags: ['--heartbeat-interval=200'] },
      seed: '2',
      steps: [
        { at: '10s', ...moveLeader },
        { at: '11s', ...promote },
        { at: '12s', crash: 'm1', duration: '2s' },
        { at: '30s', ...moveLeader },
        { at: '31s', ...promote, as: 'again' },
      ],
      expect: [{ at: '31.1s', response: 'again', output }],
      duration: '32s',
    }),
  )

  expect(run.verdict.kind).toBe('passed')
})

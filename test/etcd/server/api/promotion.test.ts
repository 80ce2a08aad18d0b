import { expect, test } from 'vitest'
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

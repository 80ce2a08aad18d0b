import { expect, test } from 'vitest'
import { MACHINES, SmallCluster } from '../../../property/etcd-34-world.ts'

test('any member says of a promotion what the leader says', () => {
  const cluster = SmallCluster.found('promotion', MACHINES)
  const listed = cluster.ask('m1', { method: 'GET', path: '/members', body: '', port: 2380 })
  const [, voter = ''] = /"id":(\d+)/.exec(listed?.body ?? '') ?? []

  const said = MACHINES.map((machine) =>
    ['7', voter].map((id) => {
      const path = `/members/promote/${id}`
      const answer = cluster.ask(machine, { method: 'POST', path, body: '', port: 2380 })
      return [answer?.status, answer?.body]
    }),
  )

  const verdicts = [
    [404, 'membership: ID not found\n'],
    [412, 'membership: can only promote a learner member\n'],
  ]
  expect(said).toEqual(MACHINES.map(() => verdicts))
})

import { expect, test } from 'vitest'
import { MACHINES, SmallCluster } from '../../property/etcd-34-cluster.ts'

interface Followers {
  readonly followers: Readonly<
    Record<string, { readonly counts: object; readonly latency: object }>
  >
}

test('/v2/stats/leader reports append counts and latencies for each follower', () => {
  const cluster = SmallCluster.bootstrap('statistics', MACHINES)
  const requestStats = () =>
    MACHINES.map((machine) =>
      cluster.request(machine, { method: 'GET', path: '/v2/stats/leader', body: '', port: 2379 }),
    )

  const responses = requestStats()

  expect(responses.map((response) => response?.status).sort()).toEqual([200, 403, 403])
  const body = responses.find((response) => response?.status === 200)?.body ?? '{}'
  const peers = Object.values((JSON.parse(body) as Followers).followers)
  expect(peers).toHaveLength(2)
  for (const { latency, counts } of peers) {
    expect(counts).toEqual({ fail: 0, success: expect.any(Number) })
    expect(latency).toEqual({
      current: 0.001,
      average: 0.001,
      standardDeviation: 0,
      minimum: 0.001,
      maximum: 0.001,
    })
  }
})

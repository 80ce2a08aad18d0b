import { expect, test } from 'vitest'
import { MACHINES, SmallCluster } from '../../property/etcd-34-world.ts'

interface Followers {
  readonly followers: Readonly<
    Record<string, { readonly counts: object; readonly latency: object }>
  >
}

test('a leader counts the appends to its peers and times the writing of each', () => {
  const cluster = SmallCluster.found('statistics', MACHINES)
  const ask = () =>
    MACHINES.map((machine) =>
      cluster.ask(machine, { method: 'GET', path: '/v2/stats/leader', body: '', port: 2379 }),
    )

  const answers = ask()

  expect(answers.map((answer) => answer?.status).sort()).toEqual([200, 403, 403])
  const body = answers.find((answer) => answer?.status === 200)?.body ?? '{}'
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

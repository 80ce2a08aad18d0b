import { expect, test } from 'vitest'
import { Cluster } from './cluster.ts'
import { confStateOf, createStorage } from './member.ts'
import { runCommand } from './schedule.ts'

test('reports leader-append-only when a leader loses its storage and rewrites its log', () => {
  const voters = [1, 2, 3]
  const cluster = new Cluster({ voters })
  const leader = cluster.member(1)
  // Only vote messages are delivered, so the voters elect member 1 for the same term again.
  runCommand(cluster, 'elect 1', 0)
  runCommand(cluster, 'drop-all', 1)
  leader.crash(0)
  leader.storage = createStorage(confStateOf(voters))
  leader.restart()
  runCommand(cluster, 'elect 1', 2)

  expect(cluster.checker.violations).toEqual([
    { invariant: 'leader-append-only', message: '1 led term 2 up to 3 and wrote 3' },
  ])
})

import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcdServer } from '../../../src/etcd/server/program.ts'
import type { EtcdServer, Server } from '../../../src/etcd/server/state.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { type MachineName, SmallCluster } from '../../property/etcd-34-cluster.ts'

/** A cluster whose members' state is corrupted before each input. */
function corruptedCluster(
  machines: readonly MachineName[],
  corrupt: (server: Server, on: string) => void,
) {
  const etcd = createEtcdServer(CORRECT_HOOKS)
  const program: Program<EtcdServer> = {
    ...etcd,
    handle(state, input, system) {
      if (state.phase.kind === 'member') corrupt(state.phase.server, system.machine)
      etcd.handle(state, input, system)
    },
  }
  return SmallCluster.bootstrap('1', machines, { programs: [eraseProgramTypes(program)] })
}

/**
 * Runs puts with and without an expiring lease, a transaction and watches. Returns the violations.
 */
function runWorkload(cluster: SmallCluster): readonly string[] {
  const etcdctl = (id: string, line: string, input = ''): void => {
    const endpoints = ['http://10.0.0.1:2379']
    const args = line.split(' ')
    cluster.apply({ kind: 'etcdctl', id, from: 'm1', args, input, endpoints, limitUs: null })
    cluster.wait(ms(700))
  }
  etcdctl('old', 'put a 0')
  etcdctl('w1', 'watch a')
  etcdctl('w2', 'watch a --prefix --rev=1')
  etcdctl('lease', 'lease grant 5')
  etcdctl('p1', 'put a 1 --lease=$lease')
  etcdctl('p2', 'put ab 2 --lease=$lease')
  etcdctl('txn', 'txn', '\nput a 3\nput b 4\ndel ab\n\n\n')
  etcdctl('p3', 'put ab 5 --lease=$lease')
  etcdctl('p4', 'put ac 5 --lease=$lease')
  cluster.wait(seconds(9))
  etcdctl('p5', 'put b 6')
  etcdctl('p6', 'put b 7')
  return cluster.violations.map(({ invariant, message }) => `${invariant}: ${message}`)
}

test('correct members violate no v3 invariant', () => {
  expect(runWorkload(corruptedCluster(['m1', 'm2', 'm3'], () => {}))).toEqual([])
})

test('kv-matches-model fails when a member resets its revision', () => {
  const cluster = corruptedCluster(['m1'], ({ backend }) => {
    if (backend.keys.revision === 4) backend.keys.revision = 2
  })

  expect(runWorkload(cluster)).toContain(
    'kv-matches-model: On m1, a Txn returned header.revision 3 instead of 5.',
  )
})

test("state-machine-safety fails when one member's store diverges", () => {
  const different = corruptedCluster(['m1', 'm2', 'm3'], ({ backend }, on) => {
    if (on === 'm2' && backend.keys.revision === 3) backend.keys.digest = 1
  })

  expect(runWorkload(different).join()).toMatch(/state-machine-safety: .* stores differ/)
})

test('lease-never-early fails when the leader expires leases too soon', () => {
  const cluster = corruptedCluster(['m1'], ({ backend }) => {
    for (const lease of backend.leases.byId.values()) lease.expiryUs -= 200_000
    backend.leases.isTimerStale = true
  })

  expect(runWorkload(cluster).join()).toMatch(
    /lease-never-early: On m1, lease [0-9a-f]{16} expired \d+ us early/,
  )
})

test('watch-reliable fails when a lease loses an attached key', () => {
  const cluster = corruptedCluster(['m1'], ({ backend }) => {
    for (const lease of backend.leases.byId.values()) lease.keys.delete('ac')
  })

  expect(runWorkload(cluster)).toEqual([
    expect.stringMatching(/^watch-reliable: .* missed the deletion of ac at revision \d\.$/),
  ])
})

test('watch-reliable fails when a member drops its watchers', () => {
  const cluster = corruptedCluster(['m1'], ({ calls }) => calls.keyWatchers.clear())

  expect(runWorkload(cluster)).toEqual([
    expect.stringMatching(
      /^watch-reliable: On m1, the watcher on a missed the put of a at revision \d\.$/,
    ),
  ])
})

import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcd34 } from '../../../src/etcd/server/program.ts'
import type { Etcd34, Server } from '../../../src/etcd/server/state.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { type MachineName, SmallCluster } from '../../property/etcd-34-world.ts'

/** A cluster whose members are meddled with after each input. */
function meddled(machines: readonly MachineName[], meddle: (server: Server, on: string) => void) {
  const etcd = createEtcd34(REAL_RULES)
  const program: Program<Etcd34> = {
    ...etcd,
    handle(state, input, system) {
      if (state.stage.kind === 'member') meddle(state.stage.server, system.machine)
      etcd.handle(state, input, system)
    },
  }
  return SmallCluster.found('1', machines, { programs: [erase(program)] })
}

/** Keys with and without a lease that ends, a transaction, and three who watch. */
function liveOn(cluster: SmallCluster): readonly string[] {
  const type = (id: string, line: string, input = ''): void => {
    const endpoints = ['http://10.0.0.1:2379']
    const args = line.split(' ')
    cluster.do({ kind: 'etcdctl', id, via: 'm1', args, input, endpoints, limitUs: null })
    cluster.wait(ms(700))
  }
  type('old', 'put a 0')
  type('w1', 'watch a')
  type('w2', 'watch a --prefix --rev=1')
  type('lease', 'lease grant 5')
  type('p1', 'put a 1 --lease=$lease')
  type('p2', 'put ab 2 --lease=$lease')
  type('txn', 'txn', '\nput a 3\nput b 4\ndel ab\n\n\n')
  type('p3', 'put ab 5 --lease=$lease')
  type('p4', 'put ac 5 --lease=$lease')
  cluster.wait(seconds(9))
  return cluster.violations.map(({ invariant, claim }) => `${invariant}: ${claim}`)
}

test('members that look after the keys of version 3 break nothing', () => {
  expect(liveOn(meddled(['m1', 'm2', 'm3'], () => {}))).toEqual([])
})

test('revisions-increase is broken by a member that forgets its revision', () => {
  const forgetful = meddled(['m1'], ({ backend }) => {
    if (backend.keys.revision === 4) backend.keys.revision = 2
  })

  expect(liveOn(forgetful)).toContain('revisions-increase: On m1 revision 3 came after 4.')
})

test('state-machine-safety is broken by a member that writes something else', () => {
  const different = meddled(['m1', 'm2', 'm3'], ({ backend }, on) => {
    if (on === 'm2' && backend.keys.revision === 3) backend.keys.digest = 1
  })

  expect(liveOn(different).join()).toMatch(/state-machine-safety: .* key spaces differ/)
})

test('lease-never-early is broken by a leader that counts too fast', () => {
  const hasty = meddled(['m1'], ({ backend, calls }) => {
    for (const lease of backend.leases.byId.values()) lease.endsUs -= 200_000
    calls.leasesSeen = -1
  })

  expect(liveOn(hasty).join()).toMatch(/lease-never-early: On m1 a lease of 5 s ends \d+ us before/)
})

test('lease-revoke-atomic is broken by a lease that forgets a key', () => {
  const forgetful = meddled(['m1'], ({ backend }) => {
    for (const lease of backend.leases.byId.values()) lease.keys.delete('ac')
  })

  expect(liveOn(forgetful)).toEqual([
    'lease-revoke-atomic: On m1 the key ac stays when its lease ends.',
  ])
})

test('watch-reliable is broken by a member that forgets who watches a key', () => {
  const forgetful = meddled(['m1'], ({ calls }) => calls.ofKey.clear())

  expect(liveOn(forgetful)).toEqual([
    expect.stringMatching(/^watch-reliable: On m1 who watches a was not told of revision \d\.$/),
  ])
})

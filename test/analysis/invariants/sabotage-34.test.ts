import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcdServer } from '../../../src/etcd/server/program.ts'
import type { EtcdServer, Server } from '../../../src/etcd/server/state.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { CORRECT_HOOKS, type InjectedBug } from '../../../src/world/bug-hooks.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { MACHINES, SmallCluster, type V2Request } from '../../property/etcd-34-cluster.ts'

/** A single-member cluster whose state is corrupted before each input. */
function corruptedCluster(corrupt: (server: Server) => void): SmallCluster {
  const etcd = createEtcdServer(CORRECT_HOOKS)
  const program: Program<EtcdServer> = {
    ...etcd,
    handle(state, input, system) {
      if (state.phase.kind === 'member') corrupt(state.phase.server)
      etcd.handle(state, input, system)
    },
  }
  return SmallCluster.bootstrap('1', ['m1'], { programs: [eraseProgramTypes(program)] })
}

const put = (body: string): V2Request => ({ method: 'PUT', path: '/v2/keys/d/k', body })
const wait: V2Request = { method: 'GET', path: '/v2/keys/d?wait=true&recursive=true', body: '' }

/** Writes a key with a TTL, watches it and refreshes it. Returns the violation messages. */
function runWorkload(cluster: SmallCluster): readonly string[] {
  cluster.request('m1', put('value=x&ttl=5'))
  cluster.send('m1', wait)
  cluster.wait(ms(50))
  cluster.request('m1', put('refresh=true&ttl=9&prevExist=true'))
  cluster.request('m1', { ...put('value=y'), path: '/v2/keys/other' })
  cluster.wait(seconds(12))
  return cluster.violations.map(({ message }) => message)
}

test('a correct member violates no TTL or watch invariant', () => {
  expect(runWorkload(corruptedCluster(() => {}))).toEqual([])
})

test('ttl-never-early fails when members use their local clocks', () => {
  const bug: InjectedBug = {
    name: 'sabotage',
    hooks: { expiry: { dueBy: ({ localUs }) => localUs } },
  }
  const cluster = SmallCluster.bootstrap('1', MACHINES, { bugs: [bug] })
  for (const machine of MACHINES) {
    const isLeader = cluster.world.members()[0]?.view.leader === machine
    if (!isLeader) cluster.apply({ kind: 'clock-skew', machine, byUs: seconds(3), driftPpm: 0 })
  }

  const leader = MACHINES.find((name) => name === cluster.world.members()[0]?.view.leader) ?? 'm1'
  cluster.request(leader, put('value=x&ttl=5'))
  cluster.wait(seconds(8))

  const early = expect.stringMatching(
    /^On m\d, key \/d\/k expired \d+ us before its TTL elapsed\.$/,
  )
  const violations = cluster.violations.filter(({ invariant }) => invariant === 'ttl-never-early')
  expect(violations.map(({ message }) => message)).toEqual([early, early])
})

test('v2-watch-reliable fails when a member drops its watchers', () => {
  const cluster = corruptedCluster(({ store }) => store.watchers.byPath.clear())

  expect(runWorkload(cluster)).toEqual([
    expect.stringMatching(/^On m1, the watch on \/d missed the change to \/d\/k at index \d+\.$/),
  ])
})

import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcd34 } from '../../../src/etcd/server/program.ts'
import type { Etcd34, Server } from '../../../src/etcd/server/state.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { REAL_RULES, type WorldRules } from '../../../src/world/runtime/bug-hooks.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { type Asked, MACHINES, SmallCluster } from '../../property/etcd-34-world.ts'

/** A cluster of one whose member is meddled with before each input. */
function meddled(meddle: (server: Server) => void): SmallCluster {
  const etcd = createEtcd34(REAL_RULES)
  const program: Program<Etcd34> = {
    ...etcd,
    handle(state, input, system) {
      if (state.stage.kind === 'member') meddle(state.stage.server)
      etcd.handle(state, input, system)
    },
  }
  return SmallCluster.found('1', ['m1'], { programs: [erase(program)] })
}

const put = (body: string): Asked => ({ method: 'PUT', path: '/v2/keys/d/k', body })
const wait: Asked = { method: 'GET', path: '/v2/keys/d?wait=true&recursive=true', body: '' }

/** A key with a lifetime, its renewal, and somebody who waits for what becomes of it. */
function liveOn(cluster: SmallCluster): readonly string[] {
  cluster.ask('m1', put('value=x&ttl=5'))
  cluster.send('m1', wait)
  cluster.wait(ms(50))
  cluster.ask('m1', put('refresh=true&ttl=9&prevExist=true'))
  cluster.ask('m1', { ...put('value=y'), path: '/v2/keys/other' })
  cluster.wait(seconds(12))
  return cluster.violations.map(({ claim }) => claim)
}

test('a member that looks after lifetimes and waiting clients breaks nothing', () => {
  expect(liveOn(meddled(() => {}))).toEqual([])
})

test('ttl-never-early is broken where members go by their own clocks', () => {
  const expiry = { dueBy: ({ ownUs }: { readonly ownUs: number }) => ownUs }
  const plant = (rules: WorldRules) => ({ ...rules, expiry })
  const bug = { name: 'sabotage', replaces: 'expiry.dueBy', plant, story: 'Breaks it.' }
  const cluster = SmallCluster.found('1', MACHINES, { bugs: [bug] })
  for (const machine of MACHINES) {
    const isLeader = cluster.world.members()[0]?.view.leader === machine
    if (!isLeader) cluster.do({ kind: 'skew', machine, byUs: seconds(3), driftPpm: 0 })
  }

  const leader = MACHINES.find((name) => name === cluster.world.members()[0]?.view.leader) ?? 'm1'
  cluster.ask(leader, put('value=x&ttl=5'))
  cluster.wait(seconds(8))

  const early = expect.stringMatching(/^On m\d the key \/d\/k expired \d+ us before its time\.$/)
  const found = cluster.violations.filter(({ invariant }) => invariant === 'ttl-never-early')
  expect(found.map(({ claim }) => claim)).toEqual([early, early])
})

test('v2-watch-reliable is broken where a waiting client is forgotten', () => {
  const forgetful = meddled(({ store }) => store.watchers.byPath.clear())

  expect(liveOn(forgetful)).toEqual([
    expect.stringMatching(/^On m1 who waits for \/d was not told of change \d+ of \/d\/k\.$/),
  ])
})

import { describe, expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import { compile } from '../../src/harness/engine/compile.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { SimulatedWorld } from '../../src/world/world.ts'
import { TOKEN, USER_DATA } from '../support/coreos-example.ts'
import { longTest, sampleCases } from '../support/long-suite.ts'
import { freezeAll, sharedBetween } from './shared.ts'
import { NULL_SINK, toyWorld } from './toy.ts'

/** Three etcd 0.4 machines that bootstrap and serve requests under various faults. */
function etcdWorld(): SimulatedWorld {
  const definition = scenario({
    title: 'Three machines',
    'etcd-version': '0.4',
    seed: 'fork',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: ['m1', 'm2', 'm3'].map((name, index) => ({
      name,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${index}s`,
      'user-data': USER_DATA,
    })),
    duration: '60s',
  })
  const world = SimulatedWorld.create(compile(definition, {}), NULL_SINK)
  for (let second = 4; second < 40; second += 1) world.schedule(seconds(second), write(second))
  world.schedule(seconds(12), { kind: 'crash', machine: 'm1', disk: 'torn' })
  world.schedule(seconds(14), { kind: 'packet-loss', from: 'm2', to: 'm3', perMillion: 300_000 })
  world.schedule(seconds(16), { kind: 'boot', machine: 'm1' })
  world.schedule(seconds(20), { kind: 'pause', machine: 'm3' })
  world.schedule(seconds(22), { kind: 'resume', machine: 'm3' })
  world.schedule(seconds(24), {
    kind: 'clock-skew',
    machine: 'm2',
    byUs: seconds(9),
    driftPpm: 50_000,
  })
  world.schedule(seconds(26), { kind: 'partition', groups: [['m1'], ['m2', 'm3']] })
  world.schedule(seconds(32), { kind: 'heal' })
  return world
}

function write(second: number): Action {
  return {
    kind: 'request',
    id: `${second}`,
    from: 'operator',
    method: second % 5 === 0 ? 'GET' : 'PUT',
    url: `http://10.10.10.${1 + (second % 3)}:4001/v2/keys/k${second % 4}?wait=${second % 5 === 0}`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: second % 5 === 0 ? '' : `value=${second}&ttl=3`,
    redirects: 2,
    timeoutUs: seconds(8),
  }
}

interface Case {
  readonly name: string
  readonly create: () => SimulatedWorld
  readonly forkTimes: readonly number[]
  readonly end: number
}

const CASES: readonly Case[] = [
  {
    name: 'the toy world',
    create: () => toyWorld('s', NULL_SINK),
    forkTimes: [0, ms(500), ms(2500), ms(4100)],
    end: seconds(6),
  },
  {
    name: 'a world of etcd',
    create: etcdWorld,
    forkTimes: [ms(1000), ms(4010), ms(21_000), ms(27_000)],
    end: seconds(34),
  },
]

describe.each(sampleCases(CASES))('$name', ({ create, forkTimes, end }) => {
  test.each(sampleCases(forkTimes, forkTimes.slice(-1)))(
    'forked at %i shares no mutable state with its fork',
    (at) => {
      const world = create()
      world.runUntil(at)
      const fork = world.fork(NULL_SINK)
      const grandchild = fork.fork(NULL_SINK)

      freezeAll(new Set([...sharedBetween(world, fork), ...sharedBetween(fork, grandchild)]))

      for (const copy of [fork, world, grandchild]) copy.runUntil(end)
      expect(fork.fingerprint).toBe(world.fingerprint)
      expect(grandchild.fingerprint).toBe(world.fingerprint)
    },
  )
})

longTest('actions on a fork do not affect the original', () => {
  const control = etcdWorld()
  control.runUntil(seconds(40))
  const world = etcdWorld()
  world.runUntil(seconds(11))
  const fork = world.fork(NULL_SINK)

  fork.apply({ kind: 'crash', machine: 'm2', disk: 'wiped' })
  fork.apply({ kind: 'clock-skew', machine: 'm3', byUs: seconds(-60), driftPpm: -9000 })
  fork.apply({ kind: 'discovery', state: 'unknown-host' })
  fork.stubRandom('election-timeout m1', [200_000, 200_000])
  fork.apply({ kind: 'boot', machine: 'm2' })
  fork.runUntil(seconds(50))
  world.runUntil(seconds(40))

  expect(world.fingerprint).toBe(control.fingerprint)
})

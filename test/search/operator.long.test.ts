// Lives that are written by hand from the commands of the generated operator.

import { expect, test, vi } from 'vitest'
import { assertDefined } from '../../src/base/assert.ts'
import { Random } from '../../src/base/random.ts'
import type { EtcdVersion } from '../../src/base/version.ts'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { runScenario, Simulation, scenario } from '../../src/index.ts'
import { EvenChoices } from '../../src/search/clusters/even-choices.ts'
import { INCIDENTS_04 } from '../../src/search/clusters/lifecycle/etcd-04.ts'
import { type Command, DAY, formatSeconds, Life } from '../../src/search/clusters/lifecycle/life.ts'
import { restart } from '../../src/search/clusters/lifecycle/lifecycle.ts'
import {
  add,
  forceNewCluster,
  remove,
  start,
  startFormerMember,
  stop,
  update,
} from '../../src/search/clusters/lifecycle/operator.ts'
import { drawSetup, type Setup } from '../../src/search/clusters/lifecycle/setup.ts'

/** Returns a life, by default of a single member, whose operator takes every chance and each first choice. */
function createLife(setup: Partial<Setup> = {}, version: EtcdVersion = '3.4') {
  const random = new Random('1')
  const life = new Life(random, {
    ...drawSetup(random, new EvenChoices('1'), version),
    size: 1,
    flags: [],
    peerScheme: 'http',
    hasNames: false,
    hasToken: false,
    hasV2Api: false,
    isStrict: false,
    snapshotCount: undefined,
    ...setup,
  })
  vi.spyOn(random, 'chance').mockReturnValue(true)
  vi.spyOn(random, 'pick').mockImplementation(([first]) => first)
  life.wait(10)
  const memberOn = (name: string) =>
    assertDefined(
      life.members.find(({ machine }) => machine === name),
      'a member',
    )
  const take = (command: Command, machine = 'm1') => {
    command.write(life, memberOn(machine))
    life.settle(false)
  }
  const toScenario = () =>
    scenario({
      'etcd-version': version,
      cluster: { size: life.setup.size, spares: 1 },
      steps: life.steps,
      duration: formatSeconds(life.now + 10),
    })
  return { life, memberOn, take, toScenario }
}

test.each([
  ['a member', false],
  ['a former member', true],
])('the operator boots %s only if its join has succeeded', (_, isRemoved) => {
  const countStarts = (hasFault: boolean) => {
    const { life, take, toScenario } = createLife()
    if (hasFault) life.do({ pause: 'm1', duration: '35s' }, 1)
    take(add(true))
    life.wait(30)
    take(stop, 'm2')
    if (isRemoved) {
      take(remove, 'm2')
      take(startFormerMember)
    } else take(start, 'm2')
    const simulation = Simulation.start(toScenario())
    simulation.runToEnd()
    return recordsOf(simulation, 'machine.powered-on', 'm2').length
  }

  expect([countStarts(false), countStarts(true)]).toEqual([2, 0])
})

test.each([
  ['restarts', 'is down', restart],
  ['restarts', 'has been removed', restart],
  ['moves', 'is down', update],
  ['stops', 'is down', stop],
])(
  'a leader that the operator %s exits after the power loss of a peer that %s',
  (_, peer, command) => {
    const { life, memberOn, take, toScenario } = createLife()
    take(add(true))
    life.do({ crash: 'm2' }, 10)
    memberOn('m2').state = 'down'
    if (peer === 'has been removed') take(remove, 'm2')
    take(command)
    const simulation = Simulation.start(toScenario())
    simulation.runToEnd()

    expect(recordsOf(simulation, 'machine.powered-off', 'm1')).toHaveLength(1)
  },
)

test('the last member serves after a power loss that follows the removal of the other one', () => {
  const { life, take, toScenario } = createLife({ size: 2 }, '3.6')
  // A new leader would append an entry by itself.
  life.do({ etcdctl: 'move-leader $m1' }, 1)
  take(remove, 'm2')
  life.do({ crash: 'm1', duration: '2s' }, 15)
  life.settle()

  expect(runScenario(toScenario()).verdict.kind).toBe('passed')
})

test('a removal that leaves the quorum as it is gets no write, so that a restart can test it', () => {
  const { life, take } = createLife({ size: 3 })
  take(remove, 'm3')

  expect(life.steps.filter(({ put }) => put)).toEqual([])
})

test.each([
  ['has applied its removal', '1ms', 2],
  ['has not applied its removal', '80s', 1],
])('the return of a former member depends on whether a forced one %s', (_, by, starts) => {
  const { life, take, toScenario } = createLife({ size: 2 }, '3.6')
  life.do({ 'slow-disk': { machine: 'm1', file: 'database', by }, duration: '80s' }, 1)
  for (const key of ['/a', '/b']) life.do({ put: { key, value: 'v', to: 'm2' } }, 2)
  take(forceNewCluster)
  take(startFormerMember)
  const simulation = Simulation.start(toScenario())
  simulation.runToEnd()

  expect(recordsOf(simulation, 'machine.powered-on', 'm2')).toHaveLength(starts)
  expect(simulation.violations()).toEqual([])
})

test('a proxy gets a second for a member that has lost its disk and has been removed', () => {
  const { life, memberOn, take } = createLife({ size: 3, proxyMode: 'on' })
  life.proxy = { machine: life.newMachine(), contacts: life.members }
  memberOn('m3').state = 'wiped'
  take(remove, 'm3')
  life.settle()

  expect(life.steps.at(-1)).toMatchObject({ curl: { method: 'DELETE', timeout: '2s' } })
})

test.each([
  ['several members', 'early', 0, 2],
  ['one member', 'late', 8 * DAY, 0],
])(
  'on etcd 0.4, the operator restarts %s at a time if one has joined %s',
  (_, __, delay, count) => {
    const restartsSeveral = (command: Command) => {
      const { life, memberOn, take } = createLife({ size: 3, hasToken: true }, '0.4')
      life.registeredUntil.set('m1', Infinity)
      life.wait(delay)
      life.addMember(life.newMachine())
      if (command.applies?.(life) === false || command.isAbout?.(life, memberOn('m1')) === false)
        return false
      take(command)
      return life.steps.some(({ stop, boot }) => [stop ?? boot].flat().length > 1)
    }

    expect([restart, ...INCIDENTS_04].filter(restartsSeveral)).toHaveLength(count)
  },
)

test('on etcd 0.4, the operator restarts a late joiner in place of the other members, and only if it runs', () => {
  const { life, memberOn, take } = createLife({ size: 3 }, '0.4')
  life.wait(8 * DAY)
  life.addMember(life.newMachine())
  for (let count = 0; count < 5; count += 1) take(restart)

  expect(life.steps.flatMap(({ stop }) => stop ?? [])).toEqual(Array(5).fill('m4'))
  memberOn('m4').state = 'down'
  expect(restart.applies?.(life)).toBe(false)
})

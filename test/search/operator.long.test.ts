// Lives that are written by hand from the commands of the generated operator.

import { expect, test, vi } from 'vitest'
import { assertDefined } from '../../src/base/assert.ts'
import { Random } from '../../src/base/random.ts'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { Simulation, scenario } from '../../src/index.ts'
import { EvenChoices } from '../../src/search/clusters/even-choices.ts'
import { type Command, formatSeconds, Life } from '../../src/search/clusters/lifecycle/life.ts'
import { restart } from '../../src/search/clusters/lifecycle/lifecycle.ts'
import {
  add,
  remove,
  start,
  startFormerMember,
  stop,
  update,
} from '../../src/search/clusters/lifecycle/operator.ts'
import { drawSetup } from '../../src/search/clusters/lifecycle/setup.ts'

/** Returns the life of a single member, whose operator takes every chance and each first choice. */
function createLife() {
  const random = new Random('1')
  const life = new Life(random, {
    ...drawSetup(random, new EvenChoices('1'), '3.4'),
    size: 1,
    flags: [],
    peerScheme: 'http',
    hasNames: false,
    hasToken: false,
    hasV2Api: false,
    isStrict: false,
    snapshotCount: undefined,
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
      'etcd-version': '3.4',
      cluster: { size: 1, spares: 1 },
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

import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { Lab } from './lab.ts'

// A discovery service backed by a three-member etcd cluster.

const STORAGES = ['discovery', 'discovery-2', 'discovery-3']

test('the three backing members form a cluster before the first request', () => {
  const lab = new Lab({ storages: 3 })

  lab.wait(ms(800))

  expect(lab.world.discoveryStorage()?.members.map(({ name }) => name)).toEqual(STORAGES)
})

test('the service follows its backing cluster to a new leader', () => {
  const lab = new Lab({ storages: 3 })
  lab.start(1)
  lab.wait(seconds(1))

  lab.action({ kind: 'partition', groups: [['discovery'], ['discovery-2', 'discovery-3']] })
  lab.wait(seconds(2))
  lab.action({ kind: 'heal' })
  lab.wait(seconds(2))
  lab.start(2)
  lab.wait(seconds(2))

  expect(lab.world.discoveryStorage()?.leader).not.toBe('discovery')
  expect(lab.member(2).role).toBe('follower')
  expect(lab.leader()).toBe(1)
})

test('a first boot blocks while the backing cluster has no quorum, and continues once it recovers', () => {
  const lab = new Lab({ storages: 3 })
  lab.wait(seconds(1))
  for (const machine of STORAGES.slice(1)) {
    lab.action({ kind: 'crash', machine, disk: 'kept' })
  }

  lab.start(1)
  lab.wait(seconds(10))
  expect(lab.member(1).role).toBe('discovering')

  lab.action({ kind: 'heal' })
  lab.wait(seconds(5))
  expect(lab.leader()).toBe(1)
})

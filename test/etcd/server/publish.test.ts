import { expect, test } from 'vitest'
import { IDLE_34 } from '../../../scripts/bench/idle-34.ts'
import { foundingMemberId } from '../../../src/etcd/server/ids.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { requestStep } from '../../conformance/etcd-v2/external-request.ts'
import { Tape } from '../../world/runtime/toy.ts'

// Seen at etcd 3.4.23: none to four cancelled tries in sixty starts, each number half as often as the last.
test('a removed member that starts again never publishes itself, and says how it gave up', () => {
  const tape = new Tape()
  const world = World.create({ ...IDLE_34, seed: 'removed' }, tape)
  world.runUntil(12_000_000)
  const id = foundingMemberId(['http://10.0.0.3:2380'], 'etcd-cluster')
  const url = `http://10.0.0.1:2379/v2/members/${id}`
  world.apply(requestStep({ id: '', atMs: 0, method: 'DELETE', url, limitMs: 1000 }).does)
  world.runUntil(15_000_000)
  const start = IDLE_34.steps[2]?.does
  if (start?.kind !== 'start') throw new Error('the third step starts the third member')
  const before = tape.events.length
  world.stubRandom('go-select m3', [1, 0])
  world.apply(start)
  world.runUntil(19_000_000)

  const told = tape.events
    .slice(before)
    .flatMap(({ event }) => (event.kind === 'journal.line' ? [(event as JournalLine).text] : []))
    .filter((line) => line.includes('publish'))
    .map((line) => line.replace(/^\S+ \S+ /, ''))
  expect(told).toEqual([
    'E | etcdserver: publish error: etcdserver: request cancelled',
    'I | etcdserver: aborting publish because server is stopped',
  ])
})

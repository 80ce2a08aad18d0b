import { expect, test } from 'vitest'
import { computeMemberId } from '../../../src/etcd/server/ids.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { requestStep } from '../../conformance/etcd-v2/external-request.ts'
import { IDLE_34 } from '../../support/idle-34.ts'
import { RecordingSink } from '../../world/toy.ts'

// Observed with etcd 3.4.23: 0 to 4 cancelled attempts over 60 starts, each count half as frequent
// as the previous one.
test('a removed member that restarts aborts publishing its attributes and logs it', () => {
  const tape = new RecordingSink()
  const world = SimulatedWorld.create({ ...IDLE_34, seed: 'removed' }, tape)
  world.runUntil(12_000_000)
  const id = computeMemberId(['http://10.0.0.3:2380'], 'etcd-cluster')
  const url = `http://10.0.0.1:2379/v2/members/${id}`
  world.apply(requestStep({ id: '', atMs: 0, method: 'DELETE', url, timeoutMs: 1000 }).action)
  world.runUntil(15_000_000)
  const start = IDLE_34.steps[2]?.action
  if (start?.kind !== 'start') throw new Error('the third step starts the third member')
  const before = tape.events.length
  world.stubRandom('go-select m3', [1, 0])
  world.apply(start)
  world.runUntil(19_000_000)

  const lines = tape.events
    .slice(before)
    .flatMap(({ event }) => (event.kind === 'journal.line' ? [(event as JournalLine).text] : []))
    .filter((line) => line.includes('publish'))
    .map((line) => line.replace(/^\S+ \S+ /, ''))
  expect(lines).toEqual([
    'E | etcdserver: publish error: etcdserver: request cancelled',
    'I | etcdserver: aborting publish because server is stopped',
  ])
})

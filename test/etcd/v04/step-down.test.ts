import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { Lab } from './lab.ts'

/**
 * Halts the leader of five for two seconds; one that does not lead afterwards may take calls and not answer.
 *
 * @returns Milliseconds from the moment at which it goes on until it follows, and what it printed then.
 */
function deposed(seed: string, isOneHalted: boolean) {
  const lab = new Lab({ seed, machines: 5 })
  lab.cluster(5)
  lab.does({ kind: 'pause', machine: 'm1' })
  lab.wait(seconds(2))
  const leaders = lab.world.members().filter(({ view }) => view.role === 'leader')
  const follower = ['m2', 'm3', 'm4', 'm5'].find(
    (name) => !leaders.some(({ machine }) => machine === name),
  )
  const host = follower ?? 'm5'
  if (isOneHalted) lab.does({ kind: 'host', host, state: 'hanging' })
  lab.wait(ms(5))
  const from = lab.world.now
  lab.does({ kind: 'resume', machine: 'm1' })
  lab.ask('write', 1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(3))
  const change = lab.notes
    .all('raft.became-follower')
    .find(({ machine, event, t }) => machine === 'm1' && event.from === 'leader' && t >= from)
  return { afterMs: ((change?.t ?? 0) - from) / 1000, write: lab.notes.answer('write')?.status }
}

// Measured with etcd 0.4.9: 5 and 16 ms; then 353, 354, 363, 365, 705, 710, 712 and 712 ms.
test('a leader that hears of its successor follows at once when all others answer', () => {
  for (const seed of ['1', '2', '3']) expect(deposed(seed, false).afterMs).toBeLessThan(60)
})

test('one who does not answer holds it back for the time of one call or of two', () => {
  const runs = Array.from({ length: 8 }, (_, seed) => deposed(String(seed), true))

  const calls = runs.map(({ afterMs }) => Math.round(afterMs / 355))
  expect(new Set(calls)).toEqual(new Set([1, 2]))
  // It leads and does not answer until then.
  expect(runs.map(({ write }) => write)).toEqual(runs.map(() => 500))
})

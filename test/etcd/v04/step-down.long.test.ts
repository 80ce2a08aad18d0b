import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { Lab } from './lab.ts'

/**
 * Pauses the leader of five members for two seconds. Optionally one follower then hangs: it accepts
 * RPCs but never responds.
 *
 * @returns The milliseconds from resuming the old leader until it steps down, and the status of a
 *   write sent to it.
 */
function measureStepDown(seed: string, hasHangingFollower: boolean) {
  const lab = new Lab({ seed, machines: 5 })
  lab.cluster(5)
  lab.action({ kind: 'pause', machine: 'm1' })
  lab.wait(seconds(2))
  const leaders = lab.world.members().filter(({ view }) => view.role === 'leader')
  const follower = ['m2', 'm3', 'm4', 'm5'].find(
    (name) => !leaders.some(({ machine }) => machine === name),
  )
  const host = follower ?? 'm5'
  if (hasHangingFollower) lab.action({ kind: 'host', host, state: 'hanging' })
  lab.wait(ms(5))
  const from = lab.world.now
  lab.action({ kind: 'resume', machine: 'm1' })
  lab.send('write', 1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(3))
  const change = lab.recorder
    .all('raft.became-follower')
    .find(
      ({ machine, event, t }) => machine === 'm1' && event.previousRole === 'leader' && t >= from,
    )
  return {
    afterMs: ((change?.t ?? 0) - from) / 1000,
    write: lab.recorder.response('write')?.status,
  }
}

// Measured with etcd 0.4.9: 5 and 16 ms normally; 353, 354, 363, 365, 705, 710, 712 and 712 ms with
// a hanging follower.
test('an old leader steps down immediately when all peers respond', () => {
  for (const seed of ['1', '2', '3']) expect(measureStepDown(seed, false).afterMs).toBeLessThan(60)
})

test('a hanging follower delays the step-down by one or two RPC timeouts', () => {
  const runs = Array.from({ length: 8 }, (_, seed) => measureStepDown(String(seed), true))

  const calls = runs.map(({ afterMs }) => Math.round(afterMs / 355))
  expect(new Set(calls)).toEqual(new Set([1, 2]))
  // The write blocks until the step-down, and then fails.
  expect(runs.map(({ write }) => write)).toEqual(runs.map(() => 500))
})

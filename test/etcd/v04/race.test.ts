import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { longTest } from '../../support/long-suite.ts'
import { Lab } from './lab.ts'

// A machine loses the bootstrap race while the winner is not yet listening.

longTest(
  'one of three simultaneous machines bootstraps, and the others join by their second round',
  () => {
    let runsWithRetry = 0
    for (let seed = 1; seed <= 25; seed += 1) {
      const lab = new Lab({ seed: String(seed) })
      for (const number of [1, 2, 3]) lab.start(number)

      lab.wait(seconds(12))

      const bootstraps = lab.recorder
        .all('cluster.created')
        .filter(({ machine }) => machine !== 'discovery')
      const lines = [1, 2, 3].flatMap((number) => lab.recorder.journal(`m${number}`))
      expect(bootstraps).toHaveLength(1)
      expect(lab.world.members().map(({ view }) => view.members.length)).toEqual([3, 3, 3])
      expect(lines.filter((line) => line.includes('at 1th time'))).toEqual([])
      if (lines.some((line) => line.includes('at 0th time'))) runsWithRetry += 1
    }
    expect(runsWithRetry).toBeGreaterThan(0)
  },
)

test('all machines exit when the response to creating _state is lost', () => {
  const lab = new Lab()
  lab.action({
    kind: 'tamper-response',
    from: 'm1',
    method: 'PUT',
    path: '*/_state',
    nth: 1,
    effect: { kind: 'lost' },
  })
  lab.cluster(2)
  lab.wait(seconds(15))

  expect(lab.recorder.journal('m1').slice(-2)).toEqual([
    expect.stringContaining('Discovery found an initialized cluster but no reachable peers'),
    'CRITICAL  | <m1>, the new instance, must register itself to discovery service as required',
  ])
  expect(lab.recorder.journal('m2').at(-1)).toBe(
    'CRITICAL  | fail joining the cluster via given peers after 3 retries',
  )
  expect(
    lab.world
      .machines()
      .slice(0, 2)
      .map(({ exits }) => exits.at(-1)?.code),
  ).toEqual([1, 1])
})

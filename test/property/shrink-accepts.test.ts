// There is one verdict: whatever `run` fails, `shrink` accepts, and whatever it passes, `shrink`
// rejects.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms } from '../../src/base/time.ts'
import { findMainFailure } from '../../src/search/attempt.ts'
import { runText, shrinkText } from '../search/subjects.ts'
import { longTest, propertyRuns } from '../support/long-suite.ts'

const CLUSTERS = [
  '3',
  '3',
  '3',
  '{ size: 3, flags: [--no-such-flag] }',
  '{ size: 3, boot-at: [0s, never, never] }',
]

const STEPS = [
  'resume: m1',
  'boot: m2',
  'kill: leader',
  'crash: followers',
  'crash: [m1, m2, m3]',
  'crash: { machine: m2, disk: wiped }, duration: 1s',
  'pause: [m1, m2, m3]',
  'isolate: m1, duration: 2s',
  'etcdctl: put /a 1',
  'etcdctl: put /a 1 --lease=1234',
  'workload: { for: 1s }',
  'when: { kind: raft.voted }, within: 1s, crash: event-machine',
]

const ASSERTIONS = ['leader: any', 'leader: none', 'healthy: true', 'linearizable: true']

const step = fc
  .tuple(fc.integer({ min: 4, max: 8 }), fc.constantFrom(...STEPS), fc.boolean())
  .map(([at, keys, mayFail]) => `{ at: ${at}s, ${keys}, allow-failure: ${mayFail} }`)

const scenarioText = fc
  .tuple(
    fc.constantFrom(...CLUSTERS),
    fc.array(step, { maxLength: 3 }),
    fc.subarray(ASSERTIONS, { maxLength: 1 }),
  )
  .map(([cluster, steps, assertions]) => {
    const expectations = assertions.map((assertion) => `{ at: 10s, ${assertion} }`)
    return `cluster: ${cluster}\nsteps: [${steps}]\nexpect: [${expectations}]\nduration: 10s\n`
  })

async function checkAgreement(text: string): Promise<void> {
  const main = findMainFailure(runText(text).failures)
  const shrinking = shrinkText(text, { maxTimeUs: ms(300) })
  if (main === undefined) {
    await expect(shrinking).rejects.toThrow('SHRINK_NO_FAILURE')
    return
  }
  const { failures } = runText((await shrinking).yaml)
  expect(failures.map(({ signature }) => signature)).toContain(main.signature)
}

test.each(['steps: [{ at: 5s, resume: m1 }]', 'steps: [{ at: 5s, crash: [m1, m2, m3] }]'])(
  'the shrinker accepts %s',
  (steps) => checkAgreement(`cluster: 3\n${steps}\nduration: 6s\n`),
)

longTest('the shrinker accepts exactly the runs that fail, and keeps their failure', async () => {
  await fc.assert(fc.asyncProperty(scenarioText, checkAgreement), { numRuns: propertyRuns(60) })
})

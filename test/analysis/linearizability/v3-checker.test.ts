import { expect, test } from 'vitest'
import { checkV3Linearizability } from '../../../src/analysis/linearizability/v3-checker.ts'
import { stormOf } from '../../../src/harness/fuzz/generate.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { loadScenario, runScenario } from '../../../src/node.ts'
import type { Recorded } from '../../../src/world/trace/event.ts'

const traceOf = (name: string): readonly Recorded[] => [
  ...runScenario(loadScenario(`scenarios/${name}.yaml`)).trace,
]

/** The same history with other words in requests or answers. */
const retold = (trace: readonly Recorded[], from: string, to: string): readonly Recorded[] =>
  trace.map((recorded) => {
    const { event } = recorded
    if (event.kind !== 'http.requested' && event.kind !== 'http.responded') return recorded
    return { ...recorded, event: { ...event, body: event.body.replace(from, to) } }
  })

test.each([
  ['two-counters', 9],
  ['timed-out-and-stored', 2],
  ['stale-read', 3],
  ['lease-lives-twice', 2],
  ['paused-lock-holder', 6],
])('one store could have answered all clients of %s', (name, operations) => {
  expect(checkV3Linearizability(traceOf(name))).toEqual({ kind: 'linearizable', operations })
})

test('an old value is a violation where the client has not allowed it', () => {
  const strict = retold(traceOf('stale-read'), '"serializable":true', '"serializable":false')

  expect(checkV3Linearizability(strict)).toEqual({
    kind: 'violated',
    claim: expect.stringMatching(
      /^client's range at 25\S* s took effect at revision 2, before shop's put/,
    ),
    operation: expect.stringContaining("client's range"),
  })
})

test('a value that was never there is a violation', () => {
  // "8" becomes "9" in base64.
  const wrong = retold(
    traceOf('two-counters'),
    '"value":"OA=="}],"count"',
    '"value":"OQ=="}],"count"',
  )

  expect(checkV3Linearizability(wrong)).toMatchObject({ kind: 'violated' })
})

test('writes without an answer are found in what members hold', () => {
  // Fourteen clients hear nothing of their writes, and then of a delete that took some of them.
  const story = stormOf({ edition: '3.4', isBeyond: false }, '20534')
  const run = Simulation.start(story, { seed: '20534' })
  run.runUntil(story.endsAt)

  const members = run.members()
  expect(checkV3Linearizability(run.trace, { members })).toMatchObject({
    kind: 'linearizable',
  })
})

import { expect, test } from 'vitest'
import { checkV3Linearizability } from '../../../src/analysis/linearizability/v3-checker.ts'
import { generateFuzzScenario } from '../../../src/harness/fuzz/generate.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { loadScenario, runScenario } from '../../../src/node.ts'
import type { TraceRecord } from '../../../src/world/runtime/trace-record.ts'

const traceOf = (name: string): readonly TraceRecord[] => [
  ...runScenario(loadScenario(`scenarios/${name}.yaml`)).trace,
]

/** Replaces text in the request and response bodies of a trace. */
const replaceInBodies = (
  trace: readonly TraceRecord[],
  from: string,
  to: string,
): readonly TraceRecord[] =>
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
])('the history of %s is linearizable', (name, operations) => {
  expect(checkV3Linearizability(traceOf(name))).toEqual({ kind: 'linearizable', operations })
})

test('reports a stale value unless the read is serializable', () => {
  const strict = replaceInBodies(
    traceOf('stale-read'),
    '"serializable":true',
    '"serializable":false',
  )

  expect(checkV3Linearizability(strict)).toEqual({
    kind: 'violated',
    message: expect.stringMatching(
      /^client's range at 25\S* s took effect at revision 2, before shop's put/,
    ),
    operation: expect.stringContaining("client's range"),
  })
})

test('reports a value that was never written', () => {
  // "8" becomes "9" in base64.
  const wrong = replaceInBodies(
    traceOf('two-counters'),
    '"value":"OA=="}],"count"',
    '"value":"OQ=="}],"count"',
  )

  expect(checkV3Linearizability(wrong)).toMatchObject({ kind: 'violated' })
})

test("resolves writes without a response from the members' stores", () => {
  // With this seed, 14 writes get no response and a later delete removes some of them.
  const scenario = generateFuzzScenario({ etcdVersion: '3.4', allowQuorumLoss: false }, '20534')
  const run = Simulation.start(scenario, { seed: '20534' })
  run.runUntil(scenario.endsAt)

  const members = run.members()
  expect(checkV3Linearizability(run.trace, { members })).toMatchObject({
    kind: 'linearizable',
  })
})

import { describe, expect, test } from 'vitest'
import { frameIndexOfPoint } from '../../../src/analysis/render/playback/frames.ts'
import { days } from '../../../src/base/time.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import { play } from '../../../src/frontends/playground/play.ts'
import { createRunResult } from '../../../src/frontends/playground/report/result.ts'
import type { RunSpec } from '../../../src/frontends/playground/run-spec.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeTrace } from '../../../src/harness/view/trace.ts'
import { runScenario, seconds } from '../../../src/index.ts'
import { fullTest, longTest, sampleCases } from '../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, writeTempFile } from '../cli/run-cli.ts'
import { FAILING_SCENARIO, LIBRARY, playValid, saveScenario, specOf } from './library.ts'

const FAILING = { file: 'c.yaml', edits: { scenario: FAILING_SCENARIO } }

/** Checks that the page agrees with `etcdsim run ARGS`, and returns the verdict. */
async function compareWithCli(spec: Partial<RunSpec>, ...args: readonly string[]): Promise<string> {
  const report = JSON.parse((await etcdsim('run', ...args, '--reporter', 'ndjson')).out)
  const { result, fingerprint } = playValid(spec)
  const messagesOf = (failures: readonly { message: string }[]) =>
    failures.map(({ message }) => message).sort()

  expect([result.outcome, messagesOf(result.failures), fingerprint], args.join(' ')).toEqual([
    report.verdict,
    // The page shows the lack of an expected failure as a failure.
    report.failures.length === 0 ? report.reasons : messagesOf(report.failures),
    report.stats.fingerprint,
  ])
  return result.outcome
}

const compareText = (scenario: string): Promise<string> =>
  compareWithCli({ edits: { scenario } }, writeTempFile('c.yaml', scenario))

describe('the page gives the verdict of the CLI', () => {
  const ONE = 'cluster: 1\nduration: 9s\n'
  const WRONG = 'expect: [{ at: 9s, leader: none }]\n'

  test.each(
    sampleCases([
      ['an assertion that holds', 'expect: [{ at: 9s, leader: m1 }]', 'passed'],
      ['a failed assertion', WRONG, 'failed'],
      ['a failed step', 'steps: [{ at: 8s, etcdctl: put a b --lease=1 }]', 'failed'],
      [
        'missing narration',
        'narration: [{ step: 1, text: a, when: { kind: machine.paused } }]',
        'failed',
      ],
      [
        'a what-if that is not true',
        `narration:
  - { step: 1, text: a, when: { kind: machine.powered-on }, what-ifs: [{ label: b, do: { at: 8s, crash: m1 }, text: c, clauses: [{ text: c, when: { kind: machine.paused } }] }] }`,
        'failed',
      ],
      ['an expected failure', `${WRONG}expected-failure: leader`, 'expected-failure'],
      ['an expected failure that passes', 'expected-failure: leader', 'failed'],
    ]),
  )('for %s', async (_, rest, outcome) => {
    expect(await compareText(ONE + rest)).toBe(outcome)
  })

  // test/scenarios.test.ts checks that the CLI passes them.
  fullTest('for every built-in scenario', () => {
    const failing = Object.keys(LIBRARY.scenarios).filter((scenarioName) => {
      const spec = specOf({ scenarioName })
      return createRunResult(execute(spec, LIBRARY), spec).outcome !== 'passed'
    })

    expect(failing).toEqual([])
  })

  longTest('for a fuzz run and for an injected bug', async () => {
    const [fuzz, bug] = ['fuzz:0.4:bootstrap', 'assume-dead-means-new']
    const { out } = await etcdsim('run', fuzz, '--seeds', '1..60', '--reporter', 'ndjson')
    const { seed } = JSON.parse(/.*"set-aside".*/.exec(out)?.[0] ?? '')

    expect(await compareWithCli({ scenarioName: fuzz, seed }, fuzz, '--seed', seed)).toBe(
      'expected-failure',
    )
    expect(
      await compareWithCli(
        { scenarioName: 'stale-token', bugs: [bug] },
        'stale-token',
        '--bug',
        bug,
      ),
    ).toBe('failed')
  })
})

longTest('shows a failed assertion in a frame at its own time', () => {
  const { result, playback } = playValid(FAILING)
  const { frames } = playback

  expect(result.failures).toMatchObject([
    { received: 'exit-code: 0, output: "/job\\nw"', location: { file: 'c.yaml', line: 7 } },
  ])
  expect(result.failures.map((failure) => frames[frameIndexOfPoint(frames, failure)]?.t)).toEqual([
    seconds(39),
  ])
  expect(frames.map(({ t }) => t)).toEqual(frames.map(({ t }) => t).sort((a, b) => a - b))
})

test('lists the steps and assertions in time order, with their results', () => {
  const scenario = `cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, etcdctl: lease keep-alive 7, allow-failure: true }
  - { at: 7s, etcdctl: get /b, as: b }
  - { at: 8s, etcdctl: put /c 1 --lease=7 }
  - { at: 9s, boot: m1 }
expect: [{ at: 4s, leader: any }, { at: 10s, response: b, output: "1" }]
duration: 11s
`
  const { steps, failures } = playValid({ edits: { scenario } }).result
  const rows = steps.map(({ at, name, outcome, response, failure }) => [
    at / 1e6,
    name,
    outcome,
    response,
    failures[failure ?? -1]?.location?.line,
  ])

  expect(rows).toEqual([
    [4, 'expect at: 4s, leader: any', 'succeeded', '', undefined],
    [5, 'etcdctl put /a 1 on operator', 'succeeded', 'OK', undefined],
    [6, 'etcdctl lease keep-alive 7 on operator', 'failed', 'loses its lease', undefined],
    [7, 'etcdctl get /b on operator', 'failed', 'key not found', undefined],
    [8, 'etcdctl put /c 1 --lease=7 on operator', 'failed', 'requested lease not found', 6],
    [9, 'boot m1', 'applied', '', undefined],
    [9, 'step boot', 'failed', '', 7],
    [10, expect.stringContaining('expect at: 10s, response: b'), 'failed', '', 8],
  ])
})

longTest('saves the assertions, and delays those that follow a skipped week', () => {
  const scenario = `${IDLE_MACHINE}expect: [{ at: 1ms, leader: none }, { at: 1s, leader: any }]`
  const steps = [{ at: '2ms', 'skip-week': true }] as const
  const { expectations } = runScenario(saveScenario({ edits: { scenario }, steps }))

  expect(expectations.map(({ at, holds }) => [at, holds])).toEqual([
    [1000, true],
    [days(7) + seconds(1), false],
  ])
})

describe('a trace', () => {
  const run = runScenario(
    parseScenario(FAILING_SCENARIO, { file: 'c.yaml', read: () => undefined }),
  )
  const lines = [...serializeTrace(run, { version: '1.2.3' })]
  const trace = lines.join('\n')

  longTest('opens on its own, with the original source line, and can be changed and saved', () => {
    const { result, canRerun } = playValid({ trace })
    const steps = [{ at: '35s', heal: true }] as const

    expect([canRerun, result.outcome]).toEqual([true, 'failed'])
    expect(result.failures).toMatchObject(run.failures)
    expect(playValid({ trace, steps }).result.outcome).toBe('failed')
    expect(runScenario(saveScenario({ trace }))).toMatchObject({
      fingerprint: run.fingerprint,
      verdict: { kind: 'failed' },
    })
  })

  longTest('is replayed if its changes of keys have no values, as in 1.4', () => {
    const older = trace.replace(/("kind":"kv.changed".*),"value":"[^"]*"/g, '$1')

    expect(older).not.toBe(trace)
    expect(playValid({ trace: older }).canRerun).toBe(true)
  })

  longTest('is shown as recorded if its replay differs', () => {
    const shown = playValid({ trace: trace.replace('\\nseed: \\"1\\"', '\\nseed: \\"2\\"') })

    expect(shown).toMatchObject({
      canRerun: false,
      fingerprint: run.fingerprint,
      result: { failures: run.failures },
    })
  })

  longTest('has a warning if an event was edited', () => {
    const { result } = playValid({ trace: trace.replace('"output":"OK', '"output":"NO') })

    expect(result.remarks).toEqual([expect.stringContaining('edited or damaged')])
  })

  test.each([
    ['TRACE_NOT_JSON', trace.slice(0, -20)],
    ['TRACE_NO_HEADER', trace.replace('"worldConfig"', '"other"')],
    ['TRACE_BAD_RECORD', lines.toSpliced(5, 1).join('\n')],
  ])('is rejected with %s if it is damaged', (code, damaged) => {
    const result = play(specOf({ trace: damaged }), LIBRARY)

    expect(result.kind === 'invalid' && result.issues[0]?.code).toBe(code)
  })
})

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { formatStepsKey } from '../../../src/frontends/playground/added-step.ts'
import { choosePage } from '../../../src/frontends/playground/choose-page.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import { formatLink, type Link, parseLink } from '../../../src/frontends/playground/link.ts'
import { lintFile } from '../../../src/frontends/playground/play.ts'
import { createRunResult } from '../../../src/frontends/playground/report/result.ts'
import { exportRun } from '../../../src/frontends/playground/save.ts'
import type { RunFailure } from '../../../src/harness/engine/failure.ts'
import { toVerdict } from '../../../src/harness/verdict/verdict.ts'
import { runScenario } from '../../../src/index.ts'
import { etcdsim, writeTempFile } from '../cli/run-cli.ts'
import { LIBRARY, playValid, saveScenario, specOf } from './library.ts'

const LESSON = readFileSync('test/fixtures/lessons/what-if-that-reads.yaml', 'utf8')
const fileOf = (scenario: string) => ({ file: 'c.yaml', edits: { scenario } })

function playWhatIfs(scenario: string) {
  const spec = fileOf(scenario)
  const offered = playValid(spec).playback.stops.flatMap(({ whatIfs }) => whatIfs)
  return offered.map(({ text, do: step }) => ({
    text,
    run: playValid({ ...spec, steps: [step] }, spec),
  }))
}

describe("a teacher's lesson", () => {
  test('ends each what-if on its own text, also one that only reads', () => {
    const played = playWhatIfs(LESSON)

    expect(played).toHaveLength(3)
    for (const { text, run } of played) {
      expect(run).toMatchObject({ isLesson: true, takeaway: '', reason: text })
      expect(run.playback.stops.at(-1)?.text).toBe(text)
    }
  })

  test('has questions and what-ifs without a verdict, if it fails as expected', () => {
    const scenario = `${LESSON.replace('healthy: false', 'healthy: true')}expected-failure: healthy\n`

    expect(playValid(fileOf(scenario))).toMatchObject({
      opensAtFailure: false,
      result: { outcome: 'expected-failure' },
    })
    expect(playWhatIfs(scenario).map(({ run }) => run.isLesson)).toEqual([true, true, true])
  })

  test.each([LESSON, 'cluster: 1\nduration: 5s'])(
    'keeps its captions if it fails only for what is not simulated: %#',
    (scenario) => {
      const spec = specOf(fileOf(scenario))
      const pageWith = (name: string) => {
        const passed = execute(spec, LIBRARY)
        const failures: RunFailure[] = [
          { kind: 'limit', name, signature: name, message: 'No.', at: 0, location: null },
        ]
        const run = { ...passed.run, failures, verdict: toVerdict(passed.run.scenario, failures) }
        const execution = { ...passed, run }
        const result = createRunResult(execution, spec)
        return choosePage({ spec, execution, result, originalPage: undefined }, LIBRARY)
      }

      expect(pageWith('not-simulated')).toBe('captions')
      expect(pageWith('maxEvents')).toBe(scenario === LESSON ? 'failure' : 'report')
    },
  )
})

test('an expected failure that does not occur is shown at the end, with its reason', () => {
  const run = playValid(fileOf('cluster: 1\nduration: 9s\nexpected-failure: leader'))

  expect(run.report?.rows.at(-1)?.text).toBe('The expected failure does not occur')
  expect(run.result.failures).toMatchObject([{ at: 9e6, message: /Remove the "expected-failure"/ }])
})

describe('the options of a run', () => {
  const spec = {
    ...fileOf('# Mine.\ncluster: 3\nsteps: [{ at: 8s, crash: [m1, m2] }]\nduration: 20s\n'),
    etcdVersion: '3.5',
    strict: true,
  } as const

  test('reach its verdict, its command and its saved scenario', () => {
    const { result, fingerprint } = playValid(spec)

    expect(result).toMatchObject({
      outcome: 'failed',
      reproCommand: 'etcdsim run c.yaml --seed 1 --etcd-version 3.5 --strict',
    })
    expect(runScenario(saveScenario(spec))).toMatchObject({
      fingerprint,
      verdict: { kind: 'failed' },
    })
    expect(playValid({ ...spec, originals: { scenario: '' } }).result.reproCommand).toBeNull()
  })

  test('survive a link', () => {
    const link: Link = {
      run: {
        scenarioName: 'a b/c.yaml',
        steps: [{ at: '1s', crash: 'm1' }],
        seed: '7',
        bugs: ['x', 'y'],
        etcdVersion: '3.5',
        strict: true,
        failOnKnownBugs: true,
      },
      filesId: '12',
      departures: [null, { step: 2, offset: -3 }, { step: 1, offset: 0 }],
      position: { seq: 0, offset: 1 },
      choice: 0,
    }

    expect(parseLink(formatLink(link))).toEqual(link)
  })

  test("are not needed to save the user's own text", () => {
    const saved = exportRun(specOf({ file: 'c.yaml', edits: spec.edits }), LIBRARY, 'yaml')

    expect(saved.text).toBe(spec.edits.scenario)
  })
})

test('the editor finds the files that a scenario includes', () => {
  const scenario = 'cluster: { size: 1, user-data: node.bu }\nduration: 5s'
  const codesWith = (files: object) =>
    lintFile('scenario', specOf({ edits: { scenario, ...files } }), LIBRARY)
      .filter(({ severity }) => severity === 'error')
      .map(({ message }) => message)

  expect(codesWith({ 'node.bu': 'variant: flatcar\nversion: 1.0.0\n' })).toEqual([])
  expect(codesWith({})).toEqual([expect.stringContaining('node.bu')])
})

describe('a sandbox', () => {
  const listKeyAssertions = (spec: Parameters<typeof saveScenario>[0]) => {
    const scenario = saveScenario(spec)
    expect(runScenario(scenario).verdict.kind).toBe('passed')
    return scenario.expect
      .flatMap(({ assertions }) => assertions)
      .flatMap((one) => (one.kind === 'store' && one.on === 'm1' ? [[one.key, one.value]] : []))
  }

  test.each(['put', 'etcdctl'])('asserts that a lost write of %s is absent', (kind) => {
    const scenarioName = 'sandbox:3.6:3'
    const { actors = {} } = playValid({ scenarioName }).playback.frames.at(-1) ?? {}
    const from = Object.keys(actors).find((name) => actors[name]?.state === 'leader') ?? ''
    const write =
      kind === 'put'
        ? { put: { key: 'lost', value: '1', from } }
        : { etcdctl: { run: 'put lost 1', from } }
    const steps = [
      { at: '15s', isolate: from },
      { at: '15001ms', ...write, as: 'w' },
      { at: '30s', heal: true },
    ] as const

    expect(listKeyAssertions({ scenarioName, steps })).toEqual([['lost', null]])
  })

  test('asserts a nested key of etcd 0.4', () => {
    const steps = [{ at: '15s', put: { key: '/a/b/c', value: '1', from: 'm1' }, as: 'w' }]

    expect(listKeyAssertions({ scenarioName: 'sandbox', steps })).toEqual([['/a/b/c', '1']])
  })

  test('copies steps that run, after a week has passed', async () => {
    const steps = [
      { at: '15s', 'skip-week': true },
      { at: '7d16s', crash: 'm3' },
    ] as const
    const { endedAt } = playValid({ scenarioName: 'sandbox', steps })
    const copied = formatStepsKey(steps, endedAt).replace('# ', '')
    const file = writeTempFile('c.yaml', `etcd-version: "0.4"\ncluster: 3\n${copied}`)

    expect((await etcdsim('run', file)).code).toBe(0)
  })

  test('saves a trace for which no command names a scenario', async () => {
    const { text } = exportRun(specOf({ scenarioName: 'sandbox:3.6:1' }), LIBRARY, 'ndjson')
    const file = writeTempFile('s.ndjson', text)

    expect((await etcdsim('walk', file)).out).not.toMatch(/etcdsim \w+ .?sandbox/)
    expect((await etcdsim('inspect', 'state', file)).err).toContain('etcdsim playground')
  })
})

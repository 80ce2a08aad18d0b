import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import {
  type AddedStep,
  appendStep,
  formatStep,
  parseLinkSteps,
} from '../../../src/frontends/playground/added-step.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import {
  lintFile,
  type PlaygroundRun,
  parseCommand,
  play,
} from '../../../src/frontends/playground/play.ts'
import type { RunSpec } from '../../../src/frontends/playground/run-spec.ts'
import { exportRun } from '../../../src/frontends/playground/save.ts'
import { computeContactIntervals } from '../../../src/frontends/playground/stage/contact-intervals.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeTrace } from '../../../src/harness/view/trace.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

const NAME = 'new-cluster'
const CONFIG = 'user-data/new-cluster.cloud-config.yaml'
const text = readFileSync(builtinPath(NAME), 'utf8')
const library = {
  scenarios: { [NAME]: text },
  files: { [CONFIG]: readFileSync(`scenarios/${CONFIG}`, 'utf8') },
  version: '1.2.3',
}

function playValid(spec: Partial<RunSpec>): PlaygroundRun {
  const result = play({ scenarioName: NAME, steps: [], edits: {}, ...spec }, library)
  if (result.kind !== 'run') throw new Error(JSON.stringify(result.issues))
  return result.run
}

const POWER_CUT: AddedStep = { at: '12.000001s', crash: 'm1' }

longTest('exports injected faults as a scenario with the same fingerprint and trace', () => {
  const steps: readonly AddedStep[] = [
    POWER_CUT,
    { at: '13s', partition: [['m2'], ['m3']], as: 'm2-m3' },
    { at: '14s', heal: 'm2-m3' },
    { at: '15s', 'partition-oneway': { from: 'm3', to: 'm2' }, as: 'm2-m3' },
  ]
  const spec = { scenarioName: NAME, steps, edits: {} }
  const { text, files } = exportRun(spec, library, 'yaml')

  const run = runScenario(
    parseScenario(text, { file: 'own.yaml', read: (name) => files.get(name) }),
  )

  expect(run.fingerprint).toBe(playValid({ steps }).fingerprint)
  expect(run.failures.map(({ received }) => received).sort()).toEqual(
    playValid({ steps })
      .result.failures.map(({ received }) => received)
      .sort(),
  )
  const events = [...serializeTrace(run, { version: '1.2.3' })].slice(1, -1)
  expect(exportRun(spec, library, 'ndjson').text.trimEnd().split('\n').slice(1, -1)).toEqual(events)
})

longTest(
  'exports an asciinema recording that starts with a header and ends with the fingerprint',
  () => {
    const lines = exportRun(
      { scenarioName: NAME, steps: [], edits: {} },
      library,
      'cast',
    ).text.trimEnd()
    const [header = '', ...frames] = lines.split('\n')

    expect(JSON.parse(header)).toMatchObject({ version: 2, width: 80 })
    expect(frames.at(-1)).toContain(playValid({}).fingerprint)
  },
)

longTest('runs a typed command and shows its response in the journal', () => {
  const typed = (line: string) => parseCommand({ line, machine: 'm2', etcdVersion: '0.4' })
  const url = 'http://127.0.0.1:4001/v2/keys/color'

  const command = typed(`curl -L ${url} -XPUT -d value=blue`)
  const steps = command.kind === 'step' ? appendStep([], 18_000_000, command.step) : []

  const { playback, lastResponseSeq, fingerprint } = playValid({ steps })

  const rows = playback.journal.filter(({ text: line }) => /^\$|blue/.test(line))
  expect(rows.map(({ machine, text: line }) => [machine, line.slice(0, 16)])).toEqual([
    ['m2', '$ curl http://12'],
    ['m2', '{"action":"set",'],
  ])
  expect(rows.at(-1)?.seq).toBe(lastResponseSeq)
  expect(playback.stops).toHaveLength(playValid({}).playback.stops.length)
  expect(fingerprint).not.toBe(playValid({}).fingerprint)
  expect(typed('rm -rf /')).toMatchObject({ kind: 'invalid', issues: [{ file: 'steps' }] })
})

longTest('keeps the frames before a fault and generates captions after it', () => {
  const [before, after] = [playValid({}).playback, playValid({ steps: [POWER_CUT] }).playback]
  const upTo = ({ frames }: typeof before) => frames.filter(({ t }) => t <= 12_000_000)

  expect(upTo(after)).toEqual(upTo(before))
  expect(
    after.stops.filter(({ step }) => step === 10 || step === 11).map(({ text }) => text),
  ).toEqual(['m1 loses power.', 'm3 requests votes, wins a quorum and becomes leader.'])
})

longTest(
  'records contact with the leader until it is partitioned, and none between followers',
  () => {
    const at = 12_000_000
    const steps = appendStep([], at, { isolate: 'm1' })
    const { simulation } = execute({ scenarioName: NAME, steps, edits: {} }, library)
    const { m2 = [] } = simulation === null ? {} : computeContactIntervals(simulation)

    const lastOf = (name: string) =>
      m2.filter(({ peer, from }) => peer === name && from <= at).at(-1)
    expect(Math.abs((lastOf('m1')?.to ?? 0) - at)).toBeLessThan(100_000)
    expect(lastOf('m3')?.to ?? 0).toBeLessThan(10_000_000)
    // m3 wins the election and starts sending heartbeats to m2.
    expect(m2.some(({ peer, to }) => peer === 'm3' && to > 40_000_000)).toBe(true)
  },
)

test('reports a scenario error with its line number and does not run the scenario', () => {
  const scenario = text.replace('machine: m2, path', 'machine: m9, path')
  const line = 1 + text.split('\n').findIndex((row) => row.includes('machine: m2, path'))
  const issue = { line, message: 'Unknown machine "m9".', severity: 'error' }

  expect(
    lintFile('scenario', { scenarioName: NAME, steps: [], edits: { scenario } }, library),
  ).toMatchObject([issue])
  expect(play({ scenarioName: NAME, steps: [], edits: { scenario } }, library)).toMatchObject({
    kind: 'invalid',
    issues: [issue],
  })
})

test.each([
  ['[{"at":"15s","cra', 'its steps are not a complete JSON list'],
  ['{"at":"15s","crash":"m1"}', 'its steps are not a complete JSON list'],
  ['[{"at":"15s","crash":"m1"},null]', 'step 2 has no time'],
  ['[{"at":15,"crash":"m1"}]', 'step 1 has no time'],
])('reports the damaged link %s', (json, reason) => {
  expect(() => parseLinkSteps(json)).toThrow(`The link is damaged: ${reason}`)
})

test.each([
  ['"crash":"m9"', 'Unknown machine "m9".'],
  ['"explode":"m1"', '"explode" is neither a step type nor an option of a step.'],
  ['"skip-week":true,"crash":"m1"', '"skip-week" is neither a step type nor an option of a step.'],
])('reports the number of a step that is invalid in a scenario: %s', (fields, message) => {
  const steps = parseLinkSteps(`[{"at":"15s","crash":"m1"},{"at":"16s",${fields}}]`)

  expect(play({ scenarioName: NAME, steps, edits: {} }, library)).toMatchObject({
    kind: 'invalid',
    issues: [{ file: 'steps', line: 2, message }],
  })
})

test('a claim without `until` does not cover the time that an added step appends', () => {
  const own = 'cluster: 1\nexpect: [{ always: { leader: any }, since: 5s }]\nduration: 6s\n'
  const spec = { scenarioName: 'own', steps: [{ at: '7s', crash: 'm1' }], edits: {} } as const
  const { text: saved } = exportRun(spec, { ...library, scenarios: { own } }, 'yaml')
  const run = runScenario(parseScenario(saved, { file: 'own.yaml', read: () => undefined }))

  expect(run.scenario.endsAt).toBeGreaterThan(7e6)
  expect(run.expectations.map(({ holds }) => holds)).toEqual([true])
})

test('labels a step that no button creates with its own text', () => {
  expect(formatStep({ crash: ['m1', 'm2'], duration: '5s' })).toBe('crash: [m1, m2], duration: 5s')
})

longTest('knows the machine of each member ID in the journal', () => {
  const { journal, memberMachines } = playValid({
    edits: { scenario: 'cluster: 3\nduration: 8s' },
  }).playback
  const followers = journal.flatMap(({ machine, text }) => {
    const [, id] = /^(\w+) became follower at term 1$/.exec(text) ?? []
    return id === undefined ? [] : `${machine} ${memberMachines[id]}`
  })

  expect(followers.sort()).toEqual(['m1 m1', 'm2 m2', 'm3 m3'])
})

test('an emptied scenario is not taken for user-data', () => {
  const spec = { scenarioName: NAME, steps: [], edits: { scenario: '' } }

  expect(lintFile('scenario', spec, library)).toMatchObject([{ code: 'TEXT_EMPTY' }])
  expect(JSON.stringify(lintFile('scenario', spec, library))).not.toContain('cloud-config')
})

test('a failure has the line that the user wrote, although a step was added above it', () => {
  const scenario =
    'extends: b.yaml\nsteps:\n  - { at: 2s, get: { key: a } }\nexpect:\n  - { at: 3s, leader: none }\n'
  const edits = { scenario, 'b.yaml': 'cluster: 1\nduration: 3s\n' }
  const run = playValid({ file: 'a.yaml', edits, steps: [{ at: '1s', heal: true }] })

  expect(run.result.failures.map(({ location }) => location?.line)).toContain(5)
  expect(run.documents.map(({ file }) => file)).toEqual(['scenario', 'b.yaml'])
})

test('a run that fails because something is not simulated says so on its first screen', () => {
  const scenario = 'cluster: { size: 1, flags: [--host-whitelist=a] }\nduration: 3s\n'

  expect(playValid({ file: 'a.yaml', edits: { scenario } }).notice).toMatch(
    /^The run fails. .*simulate/,
  )
})

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { computeContactIntervals } from '../../../src/frontends/web/contact-intervals.ts'
import { execute } from '../../../src/frontends/web/execute.ts'
import { type Fault, parseFaults, serializeFaults } from '../../../src/frontends/web/fault.ts'
import { lintFile, type PlaygroundRun, play } from '../../../src/frontends/web/play.ts'
import type { RunSpec } from '../../../src/frontends/web/run-spec.ts'
import { exportRun } from '../../../src/frontends/web/save.ts'
import { serializeTrace } from '../../../src/harness/run/view/trace.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

const NAME = 'new-cluster'
const CONFIG = 'user-data/new-cluster.cloud-config.yaml'
const text = readFileSync(`scenarios/${NAME}.yaml`, 'utf8')
const library = {
  scenarios: { [NAME]: text },
  files: { [CONFIG]: readFileSync(`scenarios/${CONFIG}`, 'utf8') },
  version: '1.2.3',
}

function playValid(spec: Partial<RunSpec>): PlaygroundRun {
  const result = play({ scenarioName: NAME, faults: [], edits: {}, ...spec }, library)
  if (result.kind !== 'run') throw new Error(JSON.stringify(result.issues))
  return result.run
}

const POWER_CUT: Fault = { at: 12_000_000, action: 'crash', target: 'm1' }

longTest('exports injected faults as a scenario with the same fingerprint and trace', () => {
  const faults: readonly Fault[] = [
    POWER_CUT,
    { at: 13_000_000, action: 'partition', target: 'm2~m3' },
    { at: 14_000_000, action: 'heal-link', target: 'm3~m2' },
    { at: 15_000_000, action: 'partition-oneway', target: 'm3~m2' },
  ]
  const spec = { scenarioName: NAME, faults, edits: {} }
  const saved = exportRun(spec, library, 'yaml').text

  const run = runScenario(parseScenario(saved, { file: 'own.yaml', read: () => undefined }))

  expect(run.fingerprint).toBe(playValid({ faults }).fingerprint)
  expect(run.failures.map(({ received }) => received).sort()).toEqual(
    playValid({ faults })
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
      { scenarioName: NAME, faults: [], edits: {} },
      library,
      'cast',
    ).text.trimEnd()
    const [header = '', ...frames] = lines.split('\n')

    expect(JSON.parse(header)).toMatchObject({ version: 2, width: 80 })
    expect(frames.at(-1)).toContain(playValid({}).fingerprint)
  },
)

test('runs a typed command and shows its response in the journal', () => {
  const typed = (target: string): Fault => ({ at: 18_000_000, action: 'command', target })
  const url = 'http://127.0.0.1:4001/v2/keys/color'

  const { playback, lastResponseSeq, fingerprint } = playValid({
    faults: [typed(`m2 curl -L ${url} -XPUT -d value=blue`)],
  })

  const rows = playback.journal.filter(({ text: line }) => /^\$|blue/.test(line))
  expect(rows.map(({ machine, text: line }) => [machine, line.slice(0, 16)])).toEqual([
    ['m2', '$ curl -L http:/'],
    ['m2', '{"action":"set",'],
  ])
  expect(rows.at(-1)?.seq).toBe(lastResponseSeq)
  expect(playback.stops).toHaveLength(playValid({}).playback.stops.length)
  expect(fingerprint).not.toBe(playValid({}).fingerprint)
  expect(
    play({ scenarioName: NAME, faults: [typed('m2 rm -rf /')], edits: {} }, library),
  ).toMatchObject({
    kind: 'invalid',
    issues: [{ file: 'command' }],
  })
})

longTest('keeps the frames before a fault and generates captions after it', () => {
  const [before, after] = [playValid({}).playback, playValid({ faults: [POWER_CUT] }).playback]
  const upTo = ({ frames }: typeof before) => frames.filter(({ t }) => t <= POWER_CUT.at)

  expect(upTo(after)).toEqual(upTo(before))
  expect(after.stops.slice(6, 8).map(({ text }) => text)).toEqual([
    'm1 loses power.',
    'm3 receives no heartbeat. It requests votes, wins a quorum and becomes leader.',
  ])
})

test('records contact with the leader until it is partitioned, and none between followers', () => {
  const at = 12_000_000
  const cut: Fault = { at, action: 'isolate', target: 'm1' }
  const { simulation } = execute({ scenarioName: NAME, faults: [cut], edits: {} }, library)
  const { m2 = [] } = simulation === null ? {} : computeContactIntervals(simulation)

  const lastOf = (name: string) => m2.filter(({ peer, from }) => peer === name && from <= at).at(-1)
  expect(Math.abs((lastOf('m1')?.to ?? 0) - at)).toBeLessThan(100_000)
  expect(lastOf('m3')?.to ?? 0).toBeLessThan(10_000_000)
  // m3 wins the election and starts sending heartbeats to m2.
  expect(m2.some(({ peer, to }) => peer === 'm3' && to > 40_000_000)).toBe(true)
})

test('reports a scenario error with its line number and does not run the scenario', () => {
  const scenario = text.replace('machine: m2, path', 'machine: m9, path')
  const line = 1 + text.split('\n').findIndex((row) => row.includes('machine: m2, path'))
  const issue = { line, message: 'Unknown machine "m9".', severity: 'error' }

  expect(lintFile('scenario', scenario, library)).toMatchObject([issue])
  expect(play({ scenarioName: NAME, faults: [], edits: { scenario } }, library)).toMatchObject({
    kind: 'invalid',
    issues: [issue],
  })
})

test('round-trips faults through the URL and skips invalid entries', () => {
  const faults: readonly Fault[] = [
    POWER_CUT,
    { at: 13_000_001, action: 'partition', target: 'm2~m3' },
    { at: 13_000_002, action: 'heal-link', target: 'm3~m2' },
    { at: 14_000_000, action: 'skip-week', target: '' },
    { at: 15_000_000, action: 'command', target: 'm1 curl a.b, -d "100%"' },
  ]

  expect(parseFaults(serializeFaults(faults))).toEqual(faults)
  expect(parseFaults('')).toEqual([])
  expect(parseFaults('x.crash.m1,5.explode.m1,5.crash.m1')).toEqual([
    { at: 5, action: 'crash', target: 'm1' },
  ])
})

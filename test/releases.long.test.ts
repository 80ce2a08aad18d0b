// What earlier releases have stored must still open. scripts/freeze-release.ts adds a release.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { FaultTimeline } from '../src/analysis/render/fault-timeline.ts'
import { readFailedRuns } from '../src/frontends/cli/run/failed-runs.ts'
import { parseLink } from '../src/frontends/playground/link.ts'
import { findReplay } from '../src/frontends/testing/replay.ts'
import { loadScenario } from '../src/harness/files/load-scenario.ts'
import { PACKAGE_FOLDER } from '../src/harness/files/package.ts'
import { readLines } from '../src/harness/files/read-file.ts'
import { writeSaved } from '../src/harness/files/saved-failure.ts'
import { runScenario } from '../src/harness/run/run.ts'
import { parseSavedRun } from '../src/harness/run/saved-run.ts'
import { parseScenario } from '../src/harness/scenario/parse.ts'
import { serializeTrace } from '../src/harness/view/trace.ts'
import type { FieldType } from '../src/world/trace/event-schema.ts'
import { migrateFrom } from '../src/world/trace/migrations.ts'
import { serializeRecord } from '../src/world/trace/ndjson.ts'
import { readTrace } from '../src/world/trace/ndjson-reader.ts'
import type { TraceRecord } from '../src/world/trace-record.ts'
import { etcdsim } from './frontends/cli/run-cli.ts'

const RELEASES = join(PACKAGE_FOLDER, 'test/fixtures/releases')

const splitLines = (text: Iterable<string>) =>
  [...text].filter(Boolean).map((line) => JSON.parse(line))

const open = (path: string) => parseSavedRun(readLines(join(RELEASES, path)), path)

/** The least and the most that a field of each type may hold. */
const EXTREMES: Record<FieldType, readonly [unknown, unknown]> = {
  text: ['', 'a'],
  'text?': [null, 'a'],
  'optional text': [undefined, 'a'],
  number: [0, 1],
  'number?': [null, 1],
  texts: [[], ['a']],
  numbers: [[], [1]],
  headers: [[], [['a', 'b']]],
  record: [{}, { a: 1 }],
  object: [{ kind: 'heal' }, { kind: 'heal' }],
  'optional object': [undefined, {}],
  'optional objects': [undefined, [{}]],
}

interface Format {
  readonly events: Record<string, Record<string, FieldType>>
  readonly knownBugs: readonly string[]
  readonly diagnoses: readonly string[]
}

afterEach(() => vi.unstubAllEnvs())

describe.each(readdirSync(RELEASES))('what %s has stored', (release) => {
  const folder = join(RELEASES, release)
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const list = (pattern: RegExp) => files.filter((file) => pattern.test(file))
  const format: Format = JSON.parse(readFileSync(join(folder, 'format.json'), 'utf8'))

  test.each(list(/\.ndjson\.gz$/))('%s opens, and keeps its verdicts on export', async (file) => {
    const path = join(folder, file)
    const stored = splitLines(readLines(path))
    const walked = await etcdsim('walk', path)
    const exported = splitLines((await etcdsim('inspect', 'trace', path)).out.split('\n'))

    expect(walked.code, walked.err).toBeLessThan(2)
    expect(open(join(release, file)).isEdited).toBe(false)
    expect(exported[0]).toMatchObject({ version: stored[0].version, scenario: stored[0].scenario })
    const { verdicts, fingerprint, applicationLog } = stored.at(-1)
    expect(exported.at(-1)).toMatchObject({ verdicts, fingerprint })
    expect(exported.at(-1).applicationLog).toEqual(applicationLog)
    const lines = exported.map((line) => JSON.stringify(line))
    expect(parseSavedRun(lines, file).isEdited).toBe(false)
  })

  test('its faults end when they did', () => {
    const { periods } = new FaultTimeline(open(`${release}/faults-1.ndjson.gz`).trace)

    expect(periods.map(({ fault, end }) => `${fault.kind} ${end?.t}`)).toEqual([
      'partition 6000000',
      'pause 8000000',
      'crash 10000000',
      'partition 13000000',
    ])
  })

  test.each(list(/\.yaml$/))('%s loads and runs', (file) => {
    const scenario = loadScenario(join(folder, file))

    expect(runScenario({ ...scenario, needs: undefined }).end.at).toBeGreaterThan(0)
  })

  test.each(list(/^library.*\.json$/))('the replay %s opens', (file) => {
    const { test: name, seed, faults } = JSON.parse(readFileSync(join(folder, file), 'utf8'))
    vi.stubEnv('ETCDSIM_REPLAY', join(folder, file))

    expect(findReplay({ name, command: '' })).toMatchObject({ seed, faults })
  })

  test('its links open', () => {
    for (const link of readFileSync(join(folder, 'links.txt'), 'utf8').trim().split('\n'))
      expect(parseLink(link)?.run.scenarioName).toBe('faults.yaml')
  })

  test('its JSON report names the failed run', () => {
    expect(readFailedRuns(join(folder, 'report.json')).runs).toMatchObject([
      { file: 'faults.yaml', seed: '1' },
    ])
  })

  test('its resume file has both runs', async () => {
    const { code, out } = await etcdsim('merge-reports', join(folder, 'resume.ndjson'))

    expect([code, out]).toEqual([1, expect.stringMatching(/faults/)])
  })

  test('every event that it could write is valid after migration', () => {
    const [header, ...rest] = splitLines(readLines(join(folder, 'faults-1.ndjson.gz')))
    const events = Object.entries(format.events)
      .flatMap(([kind, fields]) =>
        [0, 1].map((extreme) => ({
          kind,
          ...Object.fromEntries(
            Object.entries(fields).map(([name, type]) => [name, EXTREMES[type][extreme]]),
          ),
        })),
      )
      .map((event, index) => ({ seq: index + 1, t: 0, machine: 'm1', cause: 0, ...event }))
    const lines = [header, ...events, { ...rest.at(-1), events: events.length }]

    // If this fails, add a migration to src/world/trace/migrations.ts.
    expect(() =>
      readTrace(
        lines.map((line) => JSON.stringify(line)),
        release,
        () => undefined,
      ),
    ).not.toThrow()
  })

  test('every known bug and diagnosis that it could report is valid after migration', () => {
    const lines = splitLines(readLines(join(folder, 'known-bug-1.ndjson.gz')))
    const { report } = lines.at(-1)
    const [failure] = report.failures
    report.failures = format.knownBugs.map((name) => ({
      ...failure,
      knownBug: { ...failure.knownBug, name },
    }))
    report.diagnoses = format.diagnoses.map((name) => ({ name, machines: [], at: 0 }))
    const saved = parseSavedRun(
      lines.map((line) => JSON.stringify(line)),
      release,
    )

    expect(saved.failures).toHaveLength(format.knownBugs.length)
  })
})

test('a migrated trace of 1.3 has the events and the rows that 1.4 wrote for the same run', () => {
  const [earlier, later] = ['1.3', '1.4'].map((release) => open(`${release}/faults-1.ndjson.gz`))
  const listEvents = (run = earlier) =>
    [...(run?.trace ?? [])].map(({ event, ...rest }) =>
      event.kind === 'fault.ended' ? { ...rest, event } : { ...rest, kind: event.kind },
    )
  const listRows = (run = earlier) => run?.report().events.map(({ seq }) => seq)

  expect(listEvents(earlier)).toEqual(listEvents(later))
  expect(listRows(earlier)).toEqual(listRows(later))
})

test('the migration from schema 4 ends each fault when the world does', () => {
  const text = `cluster: { size: 3, bootstrap: discovery }
allow-etcd-failure: true
steps:
  - { at: 3s, isolate: m1, as: cut }
  - { at: 3s, delay: { from: m1, to: m2, by: 5ms } }
  - { at: 4s, heal: cut }
  - { at: 5s, pause: m2 }
  - { at: 6s, stop: m3 }
  - { at: 7s, crash: m2 }
  - { at: 8s, pause: m2 }
  - { at: 8s, crash: m2, duration: 1s }
  - { at: 10s, boot: m2 }
  - { at: 10s, crash: discovery, duration: 500ms }
  - { at: 11s, discovery: silent }
  - { at: 12s, discovery: refusing }
  - { at: 13s, clock-skew: { machine: m1, by: 1s } }
  - { at: 14s, clock-skew: { machine: m1, by: 2s } }
  - { at: 15s, heal: true }
duration: 16s
`
  const run = runScenario(parseScenario(text, { file: 'a.yaml', read: () => undefined }))
  const [header] = readLines(join(RELEASES, '1.3/faults-1.ndjson.gz'))
  const events = [...run.trace]
    .filter(({ event }) => event.kind !== 'fault.ended')
    .map(({ t, machine, event }, index) =>
      serializeRecord({ seq: index + 1, t, machine, cause: index, event }),
    )
  const end = { kind: 'time-reached', at: 0 }
  const footer = {
    kind: 'end',
    events: events.length,
    fingerprint: '',
    eventsHash: '',
    verdicts: [],
    end,
  }
  const migrated: TraceRecord[] = []
  readTrace([header ?? '', ...events, JSON.stringify(footer)], 'a', (one) => migrated.push(one))
  const listEnds = (records: Iterable<TraceRecord>) =>
    new FaultTimeline(records).periods.map(({ fault, end }) => [fault.kind, end?.t])

  expect(listEnds(run.trace).filter(([, t]) => t !== undefined)).toHaveLength(12)
  expect(listEnds(migrated)).toEqual(listEnds(run.trace))
})

test('the migration from schema 4 concludes a command from its exit code and its result', () => {
  const exit = { kind: 'etcdctl.exited', code: 0, result: { values: { a: 'b' } } }

  expect(migrateFrom(4)(exit)).toEqual([
    { ...exit, conclusion: { kind: 'succeeded', pairs: [['a', 'b']] } },
  ])
})

describe.each([
  ['1.5.0', 'passed'],
  ['1.6.0', 'failed'],
])('whether `heal: true` ends a `forever` that %s has stored', (release, verdict) => {
  const text = `cluster: 1
steps: [{ at: 3s, crash: m1, duration: forever }, { at: 4s, heal: true }]
expect: [{ at: 10s, healthy: true }]
duration: 10s
`
  const saved = `${text}saved: { release: ${release} }`
  const files: Record<string, string> = {
    'saved.yaml': saved,
    'long.yaml': saved.replace(/^steps: .*/m, 'steps-file: steps.jsonl'),
    'steps.jsonl': '{"at":"3s","crash":"m1","duration":"forever"}\n{"at":"4s","heal":true}\n',
  }
  const run = (yaml: string) =>
    runScenario(parseScenario(yaml, { file: 'a.yaml', read: (path) => files[path] }))

  test.each([
    ['a saved failure', saved],
    ['one that is saved again', writeSaved(saved, undefined, '3.6')],
    ['a base', 'extends: saved.yaml'],
    ['the steps file of a base', 'extends: long.yaml'],
  ])('in %s', (_, yaml) => {
    expect(run(yaml).verdict.kind).toBe(verdict)
  })

  test('in a trace', () => {
    const { replay } = parseSavedRun(serializeTrace(run(text), { version: release }), 'a.ndjson')

    expect(run(replay.yaml).verdict.kind).toBe(verdict)
  })
})

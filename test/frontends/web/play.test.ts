import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { hearingsOf } from '../../../src/frontends/web/contact-intervals.ts'
import { type Fault, readFaults, writeFaults } from '../../../src/frontends/web/fault.ts'
import { type Ask, look, play, type Reel, runOf } from '../../../src/frontends/web/play.ts'
import { writeRun } from '../../../src/frontends/web/save.ts'
import { parseScenario, runScenario, serializeTrace } from '../../../src/index.ts'

const STORY = 'new-cluster'
const CONFIG = 'user-data/new-cluster.cloud-config.yaml'
const text = readFileSync(`scenarios/${STORY}.yaml`, 'utf8')
const library = {
  stories: { [STORY]: text },
  files: { [CONFIG]: readFileSync(`scenarios/${CONFIG}`, 'utf8') },
  version: '1.2.3',
}

function played(ask: Partial<Ask>): Reel {
  const result = play({ story: STORY, faults: [], edits: {}, ...ask }, library)
  if (result.kind !== 'reel') throw new Error(JSON.stringify(result.issues))
  return result.reel
}

const POWER_CUT: Fault = { at: 12_000_000, does: 'off', who: 'm1' }

test('what was broken runs in a terminal, too, with the same fingerprint', () => {
  const faults: readonly Fault[] = [
    POWER_CUT,
    { at: 13_000_000, does: 'link', who: 'm2~m3' },
    { at: 14_000_000, does: 'mend', who: 'm3~m2' },
    { at: 15_000_000, does: 'way', who: 'm3~m2' },
  ]
  const ask = { story: STORY, faults, edits: {} }
  const saved = writeRun(ask, library, 'yaml')

  const run = runScenario(parseScenario(saved, { file: 'own.yaml', read: () => undefined }))

  expect(run.fingerprint).toBe(played({ faults }).fingerprint)
  const events = [...serializeTrace(run, { version: '1.2.3' })].slice(1)
  expect(writeRun(ask, library, 'ndjson').trimEnd().split('\n').slice(1)).toEqual(events)
})

test('a recording begins with what it is, and ends with the run', () => {
  const lines = writeRun({ story: STORY, faults: [], edits: {} }, library, 'cast').trimEnd()
  const [header = '', ...frames] = lines.split('\n')

  expect(JSON.parse(header)).toMatchObject({ version: 2, width: 80 })
  expect(frames.at(-1)).toContain(played({}).fingerprint)
})

test('what is typed is done in the story, and the answer stands in the journal', () => {
  const typed = (who: string): Fault => ({ at: 18_000_000, does: 'type', who })
  const url = 'http://127.0.0.1:4001/v2/keys/color'

  const { playback, answered, fingerprint } = played({
    faults: [typed(`m2 curl -L ${url} -XPUT -d value=blue`)],
  })

  const rows = playback.journal.filter(({ text: line }) => /^\$|blue/.test(line))
  expect(rows.map(({ machine, text: line }) => [machine, line.slice(0, 16)])).toEqual([
    ['m2', '$ curl -L http:/'],
    ['m2', '{"action":"set",'],
  ])
  expect(rows.at(-1)?.seq).toBe(answered)
  expect(playback.stops).toHaveLength(played({}).playback.stops.length)
  expect(fingerprint).not.toBe(played({}).fingerprint)
  expect(play({ story: STORY, faults: [typed('m2 rm -rf /')], edits: {} }, library)).toMatchObject({
    kind: 'invalid',
    issues: [{ file: 'command' }],
  })
})

test('up to the fault the film is the same, and from there on it tells what happens', () => {
  const [before, after] = [played({}).playback, played({ faults: [POWER_CUT] }).playback]
  const upTo = ({ pictures }: typeof before) => pictures.filter(({ t }) => t <= POWER_CUT.at)

  expect(upTo(after)).toEqual(upTo(before))
  expect(after.stops.slice(7, 9).map(({ say }) => say)).toEqual([
    'm1 loses power.',
    'm3 hears from no leader. It asks for votes, gets enough and leads.',
  ])
})

test('a machine hears from its leader until it is cut off, and from no other follower', () => {
  const at = 12_000_000
  const cut: Fault = { at, does: 'cut', who: 'm1' }
  const { m2 = [] } = hearingsOf(runOf({ story: STORY, faults: [cut], edits: {} }, library))

  const lastOf = (name: string) => m2.filter(({ who, from }) => who === name && from <= at).at(-1)
  expect(Math.abs((lastOf('m1')?.to ?? 0) - at)).toBeLessThan(100_000)
  expect(lastOf('m3')?.to ?? 0).toBeLessThan(10_000_000)
  // After the election they speak.
  expect(m2.some(({ who, to }) => who === 'm3' && to > 40_000_000)).toBe(true)
})

test('a mistake in the story is told at its line, and keeps it from being played', () => {
  const story = text.replace('machine: m2, path', 'machine: m9, path')
  const line = 1 + text.split('\n').findIndex((row) => row.includes('machine: m2, path'))
  const issue = { line, message: 'No machine is called "m9".', severity: 'error' }

  expect(look('story', story, library)).toMatchObject([issue])
  expect(play({ story: STORY, faults: [], edits: { story } }, library)).toMatchObject({
    kind: 'invalid',
    issues: [issue],
  })
})

test('an address holds all faults', () => {
  const faults: readonly Fault[] = [
    POWER_CUT,
    { at: 13_000_001, does: 'link', who: 'm2~m3' },
    { at: 13_000_002, does: 'mend', who: 'm3~m2' },
    { at: 14_000_000, does: 'week', who: '' },
    { at: 15_000_000, does: 'type', who: 'm1 curl a.b, -d "100%"' },
  ]

  expect(readFaults(writeFaults(faults))).toEqual(faults)
  expect(readFaults('')).toEqual([])
  expect(readFaults('x.off.m1,5.explode.m1,5.off.m1')).toEqual([{ at: 5, does: 'off', who: 'm1' }])
})

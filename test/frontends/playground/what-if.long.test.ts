import { describe, expect, test } from 'vitest'
import { isInFlight } from '../../../src/analysis/render/playback/raft-state.ts'
import type { AddedStep } from '../../../src/frontends/playground/added-step.ts'
import type { PlaygroundRun } from '../../../src/frontends/playground/play.ts'
import { LIBRARY, playValid } from './library.ts'

const whatIf = (scenarioName: string, ...steps: readonly AddedStep[]): PlaygroundRun =>
  playValid({ scenarioName, steps }, { scenarioName })

const captionsOf = ({ playback }: PlaygroundRun): readonly string[] =>
  playback.stops.map(({ text }) => text)

test('says that a write succeeds once the partition has healed', () => {
  const run = whatIf('leader-partition', { at: '15.103s', heal: true })
  const captions = captionsOf(run).join(' ')

  expect(run.differences?.[0]).toMatch(
    /^The write of .* at 15.1s succeeded\. In the original run, it failed \(request timed out\)\.$/,
  )
  expect(captions.match(/All faults are healed/g)).toHaveLength(1)
  expect(captions).not.toMatch(/A client runs|m1 is the leader\./)
  expect(captionsOf(run).at(-1)).toMatch(/^A client reads \S+: \w+\.$/)
  expect(run.changedExpectations[0]?.text).toMatch(
    /on m1 since .*, but the lesson expects \S+ "\w+"\.$/,
  )
  expect(run.changedExpectations.map(({ text }) => text)).toContain(
    'The event "raft became leader" did not occur on m2 and m3.',
  )
})

test('does not caption actions that have no effect, and finds no difference', () => {
  const run = whatIf(
    'stale-token',
    { at: '10s', heal: true },
    { at: '11s', boot: 'm1' },
    { at: '12s', wipe: 'm4' },
    { at: '25s', crash: 'm2' },
  )
  const captions = captionsOf(run).join(' ')

  expect(captions).not.toMatch(/heal|m1 is powered on|wiped/)
  expect(captions.match(/m2 loses power/g)).toHaveLength(1)
  expect(run.differences).toEqual([])
})

test('lets the addresses of a dead cluster expire in a week', () => {
  const captions = captionsOf(whatIf('stale-token', { at: '48s', 'skip-week': true })).join(' ')

  expect(captions).toMatch(/10\.10\.10\.3 expires.*Seven days have passed/)
})

describe('text that was written for the original run', () => {
  const scenarioName = 'new-cluster'
  const text = LIBRARY.scenarios[scenarioName] ?? ''
  const narration = captionsOf(playValid({ scenarioName }))
  const keptOf = (run: PlaygroundRun) => ({
    steps: captionsOf(run).filter((caption) => narration.includes(caption)).length,
    hasTakeaway: run.takeaway !== '',
  })
  const request = { key: '/message', from: 'm1' }

  test('stays after a command that changes nothing', () => {
    const run = whatIf(scenarioName, { at: '18s', get: request, as: 'mine' })

    expect(keptOf(run)).toEqual({ steps: narration.length, hasTakeaway: true })
  })

  test('ends at a command that changes a value', () => {
    const run = whatIf(scenarioName, { at: '18s', put: { ...request, value: 'bye' }, as: 'mine' })

    expect([run.takeaway, captionsOf(run).at(-1)]).toEqual([
      '',
      'Through m1, a client writes /message: bye.',
    ])
  })

  test('ends before a step that a fault interrupts', () => {
    const { stops, frames } = playValid({ scenarioName }).playback
    const at = `${(frames[(stops[3]?.last ?? 0) - 2]?.t ?? 0) - 1}us`

    expect(keptOf(whatIf(scenarioName, { at, crash: 'm1' })).steps).toBe(3)
  })

  test.each([
    { bugs: ['assume-dead-means-new'] },
    { edits: { scenario: text.replace('boot-at: 8s', 'boot-at: 9s') } },
    {
      seed: '2',
      file: 'mine.yaml',
      edits: { scenario: text.replace('status: 201', 'status: 500') },
    },
  ])('is dropped after change %#', (change) => {
    const run = playValid({ scenarioName, ...change })

    expect(keptOf(run)).toEqual({ steps: 0, hasTakeaway: false })
    expect(run.playback.stops.filter(({ ask, note }) => ask + note !== '')).toEqual([])
  })
})

test('names the claim that a note corrects', () => {
  const { stops } = playValid({ scenarioName: 'new-cluster' }).playback

  expect(stops.map(({ note }) => note)).toContainEqual(
    expect.stringMatching(/^The CoreOS guide says that the second .*; in fact, the response /),
  )
})

test('shows the pre-votes and votes of an election, with their responses', () => {
  const { frames, stops, raft } = playValid({ scenarioName: 'reboot-leader' }).playback
  const shown = stops
    .filter(({ view, isCollapsed }) => view === 'raft' && !isCollapsed)
    .flatMap(({ first, last }) => frames.slice(first, last + 1))
    .flatMap(({ t }) => raft?.messages.filter((message) => isInFlight(message, t)) ?? [])

  expect(shown.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['MsgPreVote', 'MsgPreVoteResp', 'MsgVote', 'MsgVoteResp']),
  )
})

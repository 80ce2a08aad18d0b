import { describe, expect, test } from 'vitest'
import { listParts } from '../../../src/analysis/render/picture-parts.ts'
import { listArrows } from '../../../src/analysis/render/playback/arrows.ts'
import type { PlaybackStep } from '../../../src/analysis/render/playback/steps.ts'
import { assertDefined } from '../../../src/base/assert.ts'
import { findStepEnds } from '../../../src/frontends/cli/walk/pager-cursor.ts'
import { renderPagerFrame } from '../../../src/frontends/cli/walk/pager-frame.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { COURSE, TWO_WORLDS } from '../../../src/harness/scenario/lessons.ts'
import { renderWalkthroughSections } from '../../../src/harness/view/walk.ts'
import { loadScenario } from '../../../src/node.ts'
import { etcdsim } from '../cli/run-cli.ts'
import { LIBRARY, playValid, specOf } from './library.ts'
import { listMissing } from './shown-event.ts'

const SCENARIOS = COURSE.filter((name) => name !== TWO_WORLDS.name)

describe.each(SCENARIOS)('%s', (scenarioName) => {
  const played = playValid({ scenarioName })
  const { run } = execute(specOf({ scenarioName }), LIBRARY, false)
  const { stops, frames } = played.playback
  const sections = renderWalkthroughSections(run, { width: 80 })
  const { body } = sections
  // No event marks the end of a summary, or a heartbeat.
  const endsOnEvent = ({ isCollapsed, show }: PlaybackStep) =>
    !isCollapsed && !show?.includes('heartbeats')

  test('each step stops on a frame that shows the last event of its caption', () => {
    for (const step of stops.filter(endsOnEvent))
      expect.soft(listMissing(played, run, step), step.text).toEqual([])
  })

  test('the terminal stops at the same time as the page', () => {
    const ends = findStepEnds(body)
    const headings = body.flatMap(({ kind }, index) => (kind === 'step' ? index : []))

    for (const [position, step] of stops.entries()) {
      const { text, last } = step
      const end = ends.find((one) => one > (headings[position] ?? 0)) ?? 0
      const [shown, next, t] = [body[end - 1], body[end], frames[last]?.t ?? 0]
      if (!endsOnEvent(step)) continue
      expect.soft(shown?.t, text).toBeLessThanOrEqual(t)
      if (next?.kind === 'row') expect.soft(next.t, text).toBeGreaterThan(t)
    }
  })

  test('at 80x24, the caption or question is in view at every stop', () => {
    for (const cursor of findStepEnds(body)) {
      const view = { sections, cursor, width: 80, height: 24, showMachines: false, choice: 0 }
      const screen = renderPagerFrame({ ...view, machines: [], members: [] })
      const heading = body.slice(0, cursor).findLast(({ kind }) => kind !== 'row')

      expect.soft(screen).toEqual(expect.arrayContaining([...(heading?.lines ?? [])]))
    }
  })

  test('a caption has at most 25 words, and a question has choices', () => {
    const { steps } = run.scenario.narration

    expect(steps.filter(({ text }) => text.split(' ').length > 25)).toEqual([])
    expect(steps.filter(({ ask, choices }) => ask && !choices)).toEqual([])
  })

  test('each paragraph says what it shows, and an outlined majority is one', () => {
    const { narration, machines } = run.scenario
    const majorities = narration.steps.flatMap(({ show = [] }) => listParts(show, 'majority'))

    expect(narration.steps.filter(({ show }) => show === undefined)).toEqual([])
    for (const { majority } of majorities)
      expect(majority.length).toBeGreaterThan(machines.length / 2)
  })

  test('each of its what-ifs ends with its reason', () => {
    const whatIfs = run.scenario.narration.steps.flatMap((step) => step.whatIfs ?? [])

    expect(whatIfs).not.toEqual([])
    for (const { do: step, label } of whatIfs)
      expect.soft(playValid({ scenarioName, steps: [step] }).reason, label).not.toBeNull()
  })
})

test('the right answer follows neither from its position nor from being yes or no', () => {
  const questions = SCENARIOS.flatMap((name) =>
    loadScenario(builtinPath(name)).narration.steps.flatMap(({ choices }) =>
      choices ? [choices] : [],
    ),
  )
  const yesOrNo = questions.filter(([first]) => first?.text === 'Yes')
  const others = questions.filter((one) => !yesOrNo.includes(one))
  const shareOf = (all: typeof questions, position: number) =>
    all.filter((choices) => choices[position]?.correct).length / all.length

  for (const position of [0, 1]) expect(shareOf(yesOrNo, position)).toBeLessThan(2 / 3)
  for (const position of [0, 1, 2]) expect(shareOf(others, position)).toBeLessThanOrEqual(1 / 2)
})

test.each(['new-cluster', 'stale-token', 'split-brain'])(
  '%s prints at most 80 lines',
  async (name) => {
    const { out } = await etcdsim('walk', name, '--no-pause', '--width', '80')

    expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(80)
  },
)

test.each([
  [
    'new-cluster',
    'Either works',
    ['m3 m2 1. join', 'm2 m3 2. redirect to leader', 'm3 m1 3. join', 'm1 m3 4. joined'],
  ],
  [
    'new-cluster',
    'only one address',
    ['m3 m2 1. join via 10.10.10.2', 'm1 m3 2. append: member list'],
  ],
  ['reboot-leader', 'that it missed', ['m2 m1 append']],
  ['one-write', 'With one ack', ['m1 m2 1. append', 'm2 m1 2. ack']],
  ['one-write', 'as a proposal', ['m2 m1 proposal']],
  [
    'first-election',
    'Two votes of three',
    ['m1 m3 1. request vote', 'm1 m2 1. request vote', 'm2 m1 2. vote granted'],
  ],
  ['stale-log', 'asks m2 for', ['m3 m2 request pre-vote']],
  ['stale-log', 'both majorities', ['m3 m2 1. request pre-vote', 'm2 m3 2. pre-vote rejected']],
])('in %s, the picture for "%s" has the messages of its caption', (scenarioName, words, arrows) => {
  const { playback } = playValid({ scenarioName })
  const stop = assertDefined(
    playback.stops.find(({ text }) => text.includes(words)),
    'the caption',
  )

  expect(
    listArrows(playback, stop, stop.last).map(({ from, to, label }) => `${from} ${to} ${label}`),
  ).toEqual(arrows)
})

test('leader-partition stops on its two leaders', () => {
  const { stops, frames } = playValid({ scenarioName: 'leader-partition' }).playback
  const stop = stops.find(({ text }) => text.includes('may still lead'))

  expect(frames[stop?.last ?? 0]?.actors).toMatchObject({
    m1: { state: 'leader', term: 2 },
    m2: { state: 'leader', term: 3 },
  })
})

test('split-brain shows that m4 reaches the registry from behind the partition', () => {
  const stop = playValid({ scenarioName: 'split-brain' }).playback.stops[1]

  expect(stop?.show).toContain('registry')
  expect(stop?.clauses[0]).toMatchObject({
    text: 'still reaches the same discovery URL',
    subjects: expect.arrayContaining([['address:m4']]),
  })
})

test.each(['new-cluster', 'split-brain'])(
  'in %s, a machine that asks to join is joining',
  (scenarioName) => {
    const statuses = playValid({ scenarioName }).playback.frames.flatMap(({ message, actors }) =>
      message?.label[0] === 'joined' ? actors[message.to]?.status : [],
    )

    expect(statuses).toContain('joining')
    expect(statuses).not.toContain('discovering peers')
  },
)

import { describe, expect, test } from 'vitest'
import { findStepEnds } from '../../../src/frontends/cli/walk/pager-cursor.ts'
import { renderPagerFrame } from '../../../src/frontends/cli/walk/pager-frame.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import { COURSE, TWO_WORLDS } from '../../../src/harness/scenario/lessons.ts'
import { renderWalkthroughSections } from '../../../src/harness/view/walk.ts'
import { LIBRARY, playValid, specOf } from './library.ts'
import { listMissing } from './shown-event.ts'

describe.each(COURSE.filter((name) => name !== TWO_WORLDS.name))('%s', (scenarioName) => {
  const played = playValid({ scenarioName })
  const { run } = execute(specOf({ scenarioName }), LIBRARY, false)
  const { stops, frames } = played.playback
  const sections = renderWalkthroughSections(run, { width: 80 })
  const { body } = sections

  test('each step stops on a frame that shows the last event of its caption', () => {
    for (const step of stops.filter(({ isCollapsed }) => !isCollapsed))
      expect.soft(listMissing(played, run, step), step.text).toEqual([])
  })

  test('the terminal stops at the same time as the page', () => {
    const ends = findStepEnds(body)
    const headings = body.flatMap(({ kind }, index) => (kind === 'step' ? index : []))

    for (const [position, { text, last, isCollapsed }] of stops.entries()) {
      const end = ends.find((one) => one > (headings[position] ?? 0)) ?? 0
      const [shown, next, t] = [body[end - 1], body[end], frames[last]?.t ?? 0]
      if (isCollapsed) continue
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
})

test('leader-partition stops on its two leaders', () => {
  const { stops, frames } = playValid({ scenarioName: 'leader-partition' }).playback
  const stop = stops.find(({ text }) => text.includes('may still lead'))

  expect(frames[stop?.last ?? 0]?.actors).toMatchObject({
    m1: { state: 'leader', term: 2 },
    m2: { state: 'leader', term: 3 },
  })
})

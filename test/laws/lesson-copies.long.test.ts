// After a what-if or a step of the reader's, a copy of a lesson plays exactly as the built-in one.
// Exception: a copy that fails without that step keeps its verdict.

import { expect, test } from 'vitest'
import { appendStep } from '../../src/frontends/playground/added-step.ts'
import type { PlaygroundRun } from '../../src/frontends/playground/play.ts'
import { suggestFaults } from '../../src/frontends/playground/player/fault-menu.ts'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { LIBRARY, playValid } from '../frontends/playground/library.ts'

/** Leaves out the result, whose messages name the file. A lesson shows none of them. */
const shownOf = ({ result: _, ...shown }: PlaygroundRun) => shown

/** Returns each what-if, a suggested fault in the middle of the lesson, and a read at that moment. */
function listChanges(lesson: PlaygroundRun) {
  const { stops, frames } = lesson.playback
  const frame = frames[stops[stops.length >> 1]?.last ?? 0]
  if (frame === undefined) throw new Error('The lesson has no frames.')
  const added = [...suggestFaults(lesson, frame).slice(0, 1), { get: { key: '/a', from: 'm1' } }]
  return [
    ...stops.flatMap(({ whatIfs }) => whatIfs.map((one) => [one.do])),
    ...added.map((step) => appendStep([], frame.t, step)),
  ]
}

test.each(COURSE.filter((name) => name !== TWO_WORLDS.name))(
  'a copy of %s plays as the lesson',
  (scenarioName) => {
    const edits = { ...LIBRARY.files, scenario: LIBRARY.scenarios[scenarioName] ?? '' }
    const copy = { scenarioName: 'copy', file: 'copy.yaml', edits }
    const changes = listChanges(playValid({ scenarioName }))
    const builtIn = changes.map((steps) => playValid({ scenarioName, steps }, { scenarioName }))

    const copied = changes.map((steps) => playValid({ ...copy, steps }, copy))

    expect(builtIn.filter(({ isLesson, report }) => !isLesson || report !== null)).toEqual([])
    expect(copied.map(shownOf)).toEqual(builtIn.map(shownOf))
  },
)

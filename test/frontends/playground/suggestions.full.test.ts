import { expect, test } from 'vitest'
import {
  appendStep,
  formatStep,
  isWeekSkip,
  WEEK_US,
} from '../../../src/frontends/playground/added-step.ts'
import { execute } from '../../../src/frontends/playground/execute.ts'
import type { PlaygroundRun } from '../../../src/frontends/playground/play.ts'
import { suggestFaults } from '../../../src/frontends/playground/player/fault-menu.ts'
import { COURSE, TWO_WORLDS } from '../../../src/harness/scenario/lessons.ts'
import { LIBRARY, playValid, specOf } from './library.ts'
import { listMissing } from './shown-event.ts'

const WRITE_RESULT = /The write of \S+ (\w+) at \S+ (succeeded|was committed|was not committed)/g

/** Returns the machines that are in one of the given states in the last frame. */
const findAtEnd = ({ playback }: PlaygroundRun, ...states: readonly string[]): readonly string[] =>
  Object.entries(playback.frames.at(-1)?.actors ?? {}).flatMap(([name, { state }]) =>
    states.includes(state) ? name : [],
  )

/** Returns true if some member has, in some frame, committed an entry that writes this value. */
const isCommitted = ({ playback }: PlaygroundRun, value?: string): boolean =>
  Object.values(playback.raft?.members ?? {})
    .flat()
    .some(({ log, commitIndex }) =>
      log.some((one) => one.label === value && one.index <= commitIndex),
    )

test.each(COURSE.filter((name) => name !== TWO_WORLDS.name))(
  'every suggested action at every step of %s runs to its end, and is captioned by its outcome',
  (scenarioName) => {
    const original = playValid({ scenarioName })
    const { stops, frames } = original.playback
    const narration = stops.map(({ text }) => text)
    const tried = new Set<string>()

    for (const frame of stops.flatMap(({ last }) => frames[last] ?? [])) {
      for (const action of suggestFaults(original, frame)) {
        const label = `${formatStep(action)} at ${frame.t}`
        if (tried.has(label)) continue
        tried.add(label)
        const steps = appendStep([], frame.t, action)
        const run = playValid({ scenarioName, steps }, { scenarioName })
        const check = <T>(value: T) => expect.soft(value, label)
        const later = run.playback.stops.filter(
          ({ last }) => (run.playback.frames[last]?.t ?? 0) > frame.t,
        )
        const captions = later.map(({ text }) => text)
        const answer = run.differences?.join(' ') ?? ''

        check(run.isTruncated).toBe(false)
        check(run.differences).not.toBeNull()
        check(run.takeaway).toBe('')
        check(captions.filter((text) => narration.includes(text))).toEqual([])
        check(captions.join().includes('Seven days have passed')).toBe(isWeekSkip(action))
        if (isWeekSkip(action)) check(run.endedAt).toBeGreaterThan(frame.t + WEEK_US)
        const { run: traced } = execute(specOf({ scenarioName, steps }), LIBRARY, false)
        for (const step of later)
          expect.soft(listMissing(run, traced, step), `${label}: ${step.text}`).toEqual([])
        for (const [, value, result] of answer.matchAll(WRITE_RESULT))
          check(isCommitted(run, value)).toBe(result !== 'was not committed')
        // The answer is derived from the members, and the frames from the trace.
        const leaders = findAtEnd(run, 'leader')
        if (leaders.join() !== findAtEnd(original, 'leader').join())
          check(answer).toMatch(/At the end, (m\d|no cluster)/)
        for (const [, name] of answer
          .replace(/In the original run.*?\.( |$)/g, '')
          .matchAll(/(m\d) leads/g))
          check(leaders).toContain(name)
      }
    }

    expect(tried.size).toBeGreaterThan(stops.length)
  },
)

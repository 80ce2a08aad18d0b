import { expect, test } from 'vitest'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { IS_FULL_SUITE, propertyRuns } from '../support/long-suite.ts'
import { findFalseStatements, generateRun, generateSession, listLessonRuns } from './pictures.ts'

const listSeeds = (count: number) =>
  Array.from({ length: propertyRuns(count) }, (_, index) => index + 1)

const LESSONS = IS_FULL_SUITE
  ? [
      ...COURSE.filter((name) => name !== TWO_WORLDS.name),
      'lease-lives-twice',
      'paused-lock-holder',
    ]
  : ['new-cluster', 'split-brain', 'paused-lock-holder']

test.each(LESSONS)(
  'the pictures of %s and its what-ifs agree with the world',
  (name) => {
    expect(listLessonRuns(name).flatMap((spec) => findFalseStatements(spec))).toEqual([])
  },
  120_000,
)

test.each(listSeeds(20))(
  'the pictures of sandbox session %i agree with the world',
  (seed) => {
    expect(findFalseStatements(generateSession(seed))).toEqual([])
  },
  120_000,
)

// A tenth of the seeds still covers etcd 0.4 and 3.x.
test.each(listSeeds(24))(
  'the pictures of generated run %i agree with the world',
  (seed) => {
    expect(findFalseStatements(generateRun(seed))).toEqual([])
  },
  120_000,
)

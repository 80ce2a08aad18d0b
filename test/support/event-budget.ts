// A setup file of `npm test`, which fails a test that simulates too much. It counts events, because
// their number is the same on every machine, and the time that they take is not.

import { afterAll, afterEach, beforeEach } from 'vitest'
import { countEvents } from './event-count.ts'

/** About a minute of three idle members of etcd 3.6. */
const MAX_EVENTS_PER_TEST = 5000

/** A property of the protocol simulates up to 30 machines or weeks, and a law of the verdict several runs. */
const PROPERTY_FOLDERS = ['test/protocol/', 'test/laws/verdict/']
const MAX_EVENTS_PER_PROPERTY = 1_000_000

/** For the runs that a file starts while it is loaded or in `beforeAll`, and that its tests share. */
const MAX_SHARED_EVENTS = 50_000

/** A served cluster follows the real clock, so the number of its events varies. */
const EXEMPT_FOLDER = 'test/interop/serve/'

function requireWithinBudget(subject: string, events: number, budget: number): void {
  if (events <= budget) return
  throw new Error(
    `${subject} simulated ${events} events, and \`npm test\` allows ${budget}. Use fewer members, runs or seconds, or see "Where a test belongs" in docs/CONTRIBUTING.md.`,
  )
}

const beforeFile = countEvents()
let beforeTest = 0
let inTests = 0

beforeEach(() => {
  beforeTest = countEvents()
})

afterEach(({ task }) => {
  const events = countEvents() - beforeTest
  inTests += events
  if (task.file.name.startsWith(EXEMPT_FOLDER)) return
  const isProperty = PROPERTY_FOLDERS.some((folder) => task.file.name.startsWith(folder))
  requireWithinBudget(
    'This test',
    events,
    isProperty ? MAX_EVENTS_PER_PROPERTY : MAX_EVENTS_PER_TEST,
  )
})

afterAll(() => {
  const events = countEvents() - beforeFile - inTests
  requireWithinBudget('The code outside the tests', events, MAX_SHARED_EVENTS)
})

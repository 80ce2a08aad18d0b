// Recognizes a state that a test's latest steps are about to undo.
//
// A step takes time to show. A follower applies a write after the leader has answered, and a leader
// without a quorum steps down after a timeout. Until then, the state is still that from before the step:
//
//   0 ms  put /job       the leader commits it, and the test continues
//   4 ms  m3 lacks /job  stale: it ends in a fork of the run, but lasts in a copy without the put
//   6 ms  m3 has /job
//
// A state that also ends without the steps, such as a key whose TTL runs out, is not stale.

import { partitionPoint } from '../../base/sorted.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { Expectation } from '../scenario/scenario.ts'
import { isStateAssertion } from '../scenario/timing.ts'
import { SETTLE_US, SLACK_US } from './disturbances.ts'
import { allHold, createEvaluation } from './expectation-monitor.ts'
import { startReplay } from './rewind.ts'
import type { Aliases } from './run-view.ts'
import type { Simulation } from './simulation.ts'

/** `SETTLE_US` in the default election timeouts of etcd 3.x. */
const SETTLE_ELECTIONS = 5

/** Returns the time within which a step shows: `SETTLE_US`, or more if the members have long election timeouts. */
const findSettleTime = (run: Simulation): Micros =>
  Math.max(
    SETTLE_US,
    ...run.members().map(({ view }) => SETTLE_ELECTIONS * (view.timeouts?.electionUs ?? 0)),
  )

/** The moment before one of the test's steps. */
interface Cut {
  /** The time at which the step runs. */
  readonly at: SimTime
  /** The number of steps that had been added to the run by then. */
  readonly count: number
}

/** A replay of the run that follows it at a distance, so that no part is replayed twice. */
class TrailingReplay {
  private readonly run: Simulation
  private started: Simulation | undefined
  private count = 0

  constructor(run: Simulation) {
    this.run = run
  }

  private get replay(): Simulation {
    this.started ??= startReplay(this.run)
    return this.started
  }

  /** Replays the run up to just before a cut. The replay cannot go back, so pass the cuts in order. */
  advance({ at, count }: Cut): void {
    this.replay.scheduleSteps(this.run.parts.recording.steps.slice(this.count, count))
    this.replay.runUntil(at - 1)
    this.count = count
  }

  /** Returns a copy of the run at its present time that lacks the steps from a cut on, except generated faults. */
  forkUntil(cut: Cut): Simulation {
    const fork = this.replay.fork()
    const { steps } = this.run.parts.recording
    fork.scheduleSteps(steps.slice(this.count, cut.count))
    fork.scheduleSteps(steps.slice(cut.count).filter(({ isGenerated }) => isGenerated))
    fork.runUntil(this.run.now)
    return fork
  }
}

/** The assertions of an expectation that are about state. */
class State {
  private readonly expectation: Expectation
  private readonly aliases: Aliases

  constructor(expectation: Expectation, aliases: Aliases) {
    this.expectation = {
      ...expectation,
      assertions: expectation.assertions.filter(isStateAssertion),
    }
    this.aliases = aliases
  }

  holdsIn(run: Simulation): boolean {
    const { expectation, aliases } = this
    return (
      expectation.assertions.length > 0 &&
      allHold({ expectation, histories: [] }, createEvaluation(run, expectation, aliases))
    )
  }
}

/** Advances a copy of a run up to a time, and returns when each state ended. Those that last are missing. */
function findEnds(copy: Simulation, states: readonly State[], by: SimTime) {
  const ends = new Map<State, SimTime>()
  const haveAllEnded = () => {
    for (const state of states)
      if (!ends.has(state) && !state.holdsIn(copy)) ends.set(state, copy.now)
    return ends.size === states.length
  }
  if (!haveAllEnded()) copy.runUntil(haveAllEnded, { by, isEventDriven: true })
  return ends
}

/** Follows the steps of one test. It never changes the run. */
export class StaleStates {
  private readonly run: Simulation
  private cuts: readonly Cut[] = []
  private readonly beforeOldest: TrailingReplay
  private readonly beforeLatest: TrailingReplay

  constructor(run: Simulation) {
    this.run = run
    this.beforeOldest = new TrailingReplay(run)
    this.beforeLatest = new TrailingReplay(run)
  }

  /** Call it before the test adds steps to the run. */
  recordStep(): void {
    const { now, parts } = this.run
    this.cuts = [...this.listRecentCuts(), { at: now + 1, count: parts.recording.count }]
  }

  /**
   * Returns for each expectation the time at which the recent steps will undo its state,
   * or undefined if that state does not hold now, or is not stale.
   * @param until The time up to which to look ahead at most.
   */
  findEnds(expectations: readonly Expectation[], until: SimTime): readonly (SimTime | undefined)[] {
    const { run } = this
    const { aliases } = run
    const cuts = this.listRecentCuts()
    const [oldest, latest] = [cuts[0], cuts.at(-1)]
    if (oldest === undefined || latest === undefined) return []
    const states = expectations.map((expectation) => new State(expectation, aliases))
    const holding = states.filter((state) => state.holdsIn(run))
    if (holding.length === 0) return []
    this.beforeLatest.advance(latest)
    const withoutLatest = this.beforeLatest.forkUntil(latest)
    // A state that the latest step has brought about needs no look ahead.
    const older = holding.filter((state) => state.holdsIn(withoutLatest))
    if (older.length === 0) return []
    const ends = findEnds(run.fork(), older, Math.min(until, latest.at + findSettleTime(run)))
    return states.map((state) => {
      const end = ends.get(state)
      if (end === undefined) return undefined
      const lastsIn = (copy: Simulation) => findEnds(copy, [state], end + SLACK_US).size === 0
      if (lastsIn(withoutLatest.fork())) return end
      // An earlier step may be the one that undoes the state. It follows the one that has brought it about.
      const { beforeOldest } = this
      beforeOldest.advance(oldest)
      const position = partitionPoint(cuts, (cut) => !state.holdsIn(beforeOldest.forkUntil(cut)))
      return lastsIn(beforeOldest.forkUntil(cuts[position] ?? latest)) ? end : undefined
    })
  }

  private listRecentCuts(): readonly Cut[] {
    const { cuts, run } = this
    const since = run.now - findSettleTime(run)
    return cuts.slice(partitionPoint(cuts, ({ at }) => at <= since))
  }
}

// What a search has not tested. It is read from the runs themselves, so it holds whichever rule or
// option has kept a fault away or a check from applying.

import { formatAction } from '../analysis/render/format-action.ts'
import { formatCount } from '../base/text/format-count.ts'
import type { SimTime } from '../base/time.ts'
import { formatTimeMs } from '../harness/engine/assertions/actual.ts'
import { listDisturbances } from '../harness/engine/disturbances.ts'
import { recordsOf } from '../harness/engine/run-view.ts'
import type { Simulation } from '../harness/engine/simulation.ts'
import { isStrictRun } from '../harness/verdict/verdict.ts'
import { matchesRequest } from '../sim/network/deliver.ts'
import type { Action } from '../world/actions/action.ts'
import { isFinalHeal, isHarmful, isRequestAction } from '../world/actions/action-properties.ts'
import { isEffective } from '../world/actions/effects.ts'
import { isMemberChange } from '../world/actions/member-changes.ts'
import { withoutTrigger } from '../world/actions/triggers.ts'
import { type ClientCall, withoutQuery } from './faults/profile.ts'

/** A part of a test that a search has not tested. Plain JSON data. */
export type Untested =
  /** Requests of the test that were sent in most runs, and never while a fault was active. */
  | {
      /** No fault met these requests. A `join`, `promote` or `remove-member` counts as one too. */
      readonly kind: 'requests'
      /** Their number. */
      readonly count: number
      /** When the first of them was sent, in microseconds since power-on. */
      readonly at: SimTime
      /** A description of the first. */
      readonly first: string
    }
  /** Runs whose faults used up the budget of events. */
  | {
      /** The runs ended before their scenario did. */
      readonly kind: 'ended-early'
      /** The number of the first step that was not run, from 1. Null if only idle time was left. */
      readonly step: number | null
      /** The number of runs. */
      readonly runs: number
    }
  /** Runs to which a check did not apply. */
  | {
      /** A check was dropped. */
      readonly kind: 'check'
      /** `linearizable`, or the name of an invariant. */
      readonly check: string
      /** The number of runs. */
      readonly runs: number
    }

/** What one run contributes. Plain JSON data. */
export interface RunGaps {
  /** The test's own requests, in the order of sending. Those after `stop-faults` are left out. */
  readonly requests: readonly (readonly [label: string, at: SimTime, hasMetFault: boolean])[]
  /** The entries of this run alone. */
  readonly omissions: readonly Omission[]
  readonly isStrict: boolean
}

type Omission = Exclude<Untested, { readonly kind: 'requests' }>

interface Request {
  readonly label: string
  readonly from: SimTime
  readonly until: SimTime
  readonly call?: ClientCall
}

/**
 * Reads from a run with faults what it has left untested.
 * @param facts `skippedStep` is set for a run that ended early; see `Untested`.
 */
export function findGaps(
  simulation: Simulation,
  facts: {
    readonly droppedChecks: readonly string[]
    readonly calls?: readonly ClientCall[]
    readonly skippedStep?: number | null | undefined
    readonly isStrict?: boolean
  },
): RunGaps {
  const { droppedChecks, calls = [], skippedStep: step, isStrict = isStrictRun(simulation) } = facts
  const omissions: Omission[] = droppedChecks.map((check) => ({ kind: 'check', check, runs: 1 }))
  // A generated scenario has no steps of a user.
  if (simulation.scenario.fuzz) return { requests: [], omissions, isStrict: false }
  if (step !== undefined) omissions.push({ kind: 'ended-early', step, runs: 1 })
  const requests = listRequests(simulation, calls)
  const met = findMet(simulation, requests)
  return {
    requests: requests.map((one) => [one.label, one.from, met.has(one)]),
    omissions,
    isStrict,
  }
}

function listRequests(simulation: Simulation, calls: readonly ClientCall[]): readonly Request[] {
  const { steps, stepMonitor, now } = simulation
  const own = steps.flatMap(({ actions, isGenerated }) =>
    isGenerated ? [] : actions.map(withoutTrigger),
  )
  const ids = new Set(own.flatMap((action) => (isRequestAction(action) ? action.id : [])))
  const applied = recordsOf(simulation, 'action.applied')
  const ofSteps = applied.flatMap(({ t, event: { action } }) => {
    const label = () => formatAction(action)
    if (isMemberChange(action) && action.kind !== 'replace-member')
      return { label: label(), from: t, until: t }
    if (!isRequestAction(action) || !ids.has(action.repetition?.step ?? action.id)) return []
    return { label: label(), from: t, until: stepMonitor.outcomeOf(action.id)?.endedAt ?? now }
  })
  const ofCalls = calls.map((call) => {
    const label = `${call.method} ${withoutQuery(call.path)} from ${call.caller}`.trim()
    return { label, from: call.at, until: call.at, call }
  })
  const end = applied.find(({ event }) => isFinalHeal(event.action))?.t ?? Infinity
  return [...ofSteps, ...ofCalls].filter(({ from }) => from < end).sort((a, b) => a.from - b.from)
}

/** The time for which a call is taken to be in flight, so that a fault which it sets off meets it. */
const IN_FLIGHT_US = 1000

/** A fault meets the requests until its targets have recovered from it, and at least the next one. */
function findMet(simulation: Simulation, requests: readonly Request[]): ReadonlySet<Request> {
  const generated = new Set<Action>(
    simulation.steps.flatMap(({ actions, isGenerated }) => (isGenerated ? actions : [])),
  )
  const disturbances = listDisturbances(simulation)
  const met = simulation.world.effects.all.flatMap((effect) => {
    const { action, origin, at } = effect
    if (!generated.has(origin) || !isHarmful(action) || !isEffective(effect)) return []
    const later = requests.filter(({ until }) => until + IN_FLIGHT_US >= at)
    if (action.kind === 'tamper-response') {
      const isTarget = ({ call }: Request) =>
        call === undefined || (call.caller === action.from && matchesRequest(call, action))
      return later.filter(isTarget)[action.nth - 1] ?? []
    }
    const disturbance = disturbances.find((one) => one.action === action)
    const end = Math.max(disturbance?.recoveredAt ?? at, at)
    return later.filter(({ from }, index) => from <= end || (index === 0 && !disturbance))
  })
  return new Set(met)
}

interface RequestCount {
  readonly label: string
  readonly at: SimTime
  runs: number
  hasMetFault: boolean
}

/** Adds up the gaps of the runs of a search. */
export class GapTally {
  /** True if a run was made under `strict`. */
  isStrict = false
  private runs = 0
  private readonly omissions = new Map<string, Omission>()
  /**
   * A request is known by its label and by its position among those with that label. Retries shift
   * the positions, so they are counted once from the first request and once from the last.
   */
  private readonly fromFirst = new Map<string, RequestCount>()
  private readonly fromLast = new Map<string, RequestCount>()

  add({ requests, omissions, isStrict }: RunGaps): void {
    this.runs += 1
    this.isStrict ||= isStrict
    countRequests(this.fromFirst, requests)
    countRequests(this.fromLast, requests.toReversed())
    for (const omission of omissions) {
      const key = JSON.stringify(omission)
      this.omissions.set(key, { ...omission, runs: 1 + (this.omissions.get(key)?.runs ?? 0) })
    }
  }

  get untested(): readonly Untested[] {
    const [early = [], late = []] = [this.fromFirst, this.fromLast].map((counts) =>
      [...counts.values()]
        .filter(({ runs, hasMetFault }) => !hasMetFault && 2 * runs > this.runs)
        .sort((a, b) => a.at - b.at),
    )
    const unmet = late.length > early.length ? late : early
    const requests = unmet
      .slice(0, 1)
      .map(
        ({ at, label }) => ({ kind: 'requests', count: unmet.length, at, first: label }) as const,
      )
    return [...requests, ...this.omissions.values()]
  }
}

/** Replaces the IDs and numbers, in which the same request can differ between runs. */
const toKey = (text: string): string => text.replace(/[\da-f]*\d[\da-f]*/g, '#')

function countRequests(counts: Map<string, RequestCount>, requests: RunGaps['requests']): void {
  const positions = new Map<string, number>()
  for (const [label, at, hasMetFault] of requests) {
    const position = (positions.get(toKey(label)) ?? 0) + 1
    positions.set(toKey(label), position)
    const key = `${position} ${toKey(label)}`
    const count = counts.get(key) ?? { label, at, runs: 0, hasMetFault }
    count.runs += 1
    count.hasMetFault ||= hasMetFault
    counts.set(key, count)
  }
}

function describe(untested: Untested): string {
  switch (untested.kind) {
    case 'requests': {
      const { count, at, first } = untested
      const which = count === 1 ? 'the request' : `${count} requests, the first`
      return `no fault was active during ${which} at ${formatTimeMs(at)} (${first}).`
    }
    case 'ended-early': {
      const step = untested.step === null ? '' : `, before step ${untested.step}`
      return `${formatCount(untested.runs, 'run')} ended early${step}.`
    }
    case 'check':
      return `${formatCount(untested.runs, 'run')} did not have to ${untested.check === 'linearizable' ? 'be' : 'satisfy'} ${untested.check}.`
  }
}

/** Returns the line of a summary that says what was not tested, or none. */
export const formatUntested = (untested: readonly Untested[]): readonly string[] =>
  untested.length === 0 ? [] : [`Not tested: ${untested.map(describe).join(' ')}`]

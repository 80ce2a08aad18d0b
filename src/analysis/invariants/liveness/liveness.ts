// Liveness invariants: once a precondition has held without interruption for a bound, its outcome
// must have happened.
//
// A stuck cluster may emit no event, so these invariants read the world once a second (sample.ts).
// Each lists its `Obligation`s: the outcomes that are missing although their preconditions hold. This
// file times them, as a `tolerance` is timed. Any new fault restarts all timers, and they stay stopped
// for as long as TCP may need to recover from a fault that has ended.
//
// docs/internals/guarantees.md says which invariant would notice a timer that never fires.

import { formatDuration } from '../../../base/text/duration.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import type { ActiveFault } from '../../../world/actions/action.ts'
import { SAMPLE_US } from '../../../world/world.ts'
import type { InvariantGroup, Violation } from '../invariant.ts'
import { ToleranceTimer } from '../tolerance.ts'
import { callsAnswered, lockHandedOver, ttlExpires } from './clients.ts'
import { HISTORY_KINDS, type RunHistory, recordEnd, recordEvent } from './history.ts'
import { machineJoins } from './joining.ts'
import { activeSizeRestored, discoveryCompletes, memberServes, memberStops } from './membership.ts'
import type { LivenessInvariant, Obligation } from './obligation.ts'
import {
  entriesCommit,
  leaderElected,
  leaderStepsDown,
  memberCatchesUp,
  transferEnds,
} from './raft.ts'
import type { Sample, SteadyMember } from './sample.ts'

/** Causes come before their effects. */
const INVARIANTS: readonly LivenessInvariant[] = [
  discoveryCompletes,
  leaderElected,
  leaderStepsDown,
  transferEnds,
  entriesCommit,
  memberCatchesUp,
  machineJoins,
  memberServes,
  memberStops,
  activeSizeRestored,
  ttlExpires,
  callsAnswered,
  lockHandedOver,
]

/** Allows for TCP's keep-alive probe, the retry of a request that has timed out, and many split votes. */
const boundOf = ({ member, extraUs = 0 }: Obligation): Micros =>
  seconds(32) + 20 * Math.max(member.config.electionUs, member.config.heartbeatUs) + extraUs

export interface LivenessState {
  readonly history: RunHistory
  /** The faults that were active at the previous sample. */
  faults: readonly ActiveFault[]
  /** The obligations of the previous sample. A reported one has no timer. */
  timers: ReadonlyMap<string, ToleranceTimer | undefined>
  /** True if an obligation has lasted from one sample to the next, and has not been reported. */
  isWaiting: boolean
  readonly checked: Record<string, number>
}

export const liveness: InvariantGroup<LivenessState> = {
  invariants: INVARIANTS.map(({ listObligations: _, ...info }) => info),
  kinds: HISTORY_KINDS,
  create: () => ({
    history: {
      machines: new Map(),
      damaged: new Set(),
      recovered: new Set(),
      tokenSizes: new Map(),
      calmFrom: 0,
      electedAt: 0,
      changedAt: 0,
      sampledAt: 0,
    },
    faults: [],
    timers: new Map(),
    isWaiting: false,
    checked: {},
  }),
  clone: ({ history, timers, checked, ...state }) => ({
    ...state,
    history: {
      ...history,
      machines: new Map(history.machines),
      damaged: new Set(history.damaged),
      recovered: new Set(history.recovered),
      tokenSizes: new Map(history.tokenSizes),
    },
    timers: new Map([...timers].map(([key, timer]) => [key, timer?.fork()])),
    checked: { ...checked },
  }),
  countChecked: ({ checked }, name) => checked[name] ?? 0,
  onEvent: ({ history }, record) => void recordEvent(history, record),
}

function* listObligations(sample: Sample) {
  for (const { name, listObligations } of INVARIANTS)
    for (const obligation of listObligations(sample))
      yield { name, obligation, id: `${name} ${obligation.member.machine} ${obligation.key}` }
}

/** Returns true if an outcome is missing now, and has not been reported. */
export const hasOpenObligation = (state: LivenessState, sample: Sample): boolean =>
  [...listObligations(sample)].some(
    ({ id }) => !state.timers.has(id) || state.timers.get(id) !== undefined,
  )

/** Advances the timers to a sample, and returns the violations without their `seq`. */
export function checkLiveness(
  state: LivenessState,
  sample: Sample,
): readonly Omit<Violation, 'seq'>[] {
  const { history, checked, timers: before } = state
  const { now } = sample
  const { activeFaults } = sample.world
  for (const { since, action } of state.faults.filter((fault) => !activeFaults.includes(fault)))
    recordEnd(history, action, since, now)
  // Nothing is known of the seconds that were skipped.
  const isInterrupted = history.calmFrom >= history.sampledAt || now - history.sampledAt > SAMPLE_US
  const timers = new Map<string, ToleranceTimer | undefined>()
  const violations: Omit<Violation, 'seq'>[] = []
  state.isWaiting = false
  for (const { name, obligation, id } of listObligations(sample)) {
    if (obligation.isAhead) continue
    if (!before.has(id)) checked[name] = (checked[name] ?? 0) + 1
    const isNew = isInterrupted || !before.has(id)
    const timer = isNew ? new ToleranceTimer(boundOf(obligation)) : before.get(id)
    const { missedSince: since } = obligation
    const overrun =
      timer && since !== undefined ? { since, lengthUs: now - since } : timer?.observe(now, true)
    if (overrun !== undefined) violations.push(describe(name, obligation, overrun))
    timers.set(id, overrun === undefined ? timer : undefined)
    state.isWaiting ||= before.has(id) && timers.get(id) !== undefined
  }
  Object.assign(state, { timers, faults: activeFaults })
  history.sampledAt = now
  return violations
}

function describe(
  invariant: string,
  { member, due, because, data }: Obligation,
  { since, lengthUs }: { readonly since: number; readonly lengthUs: Micros },
): Omit<Violation, 'seq'> {
  const { machine } = member
  const summary = `${machine} was due to ${due} since ${formatDuration(since)}, because ${because}.`
  return {
    invariant,
    message: `${summary} After ${formatDuration(lengthUs)}, ${describeState(member)}.`,
    summary,
    data: { machines: [machine], ...data },
    at: since + lengthUs,
    causes: [],
  }
}

function describeState({ machine, view }: SteadyMember): string {
  const { role, term, leader, appliedIndex, lastIndex } = view
  if (lastIndex === 0 && term === 0) return `${machine} is still in the state "${role}"`
  const follows = role === 'leader' ? '' : `, follows ${leader || 'no leader'}`
  return `${machine} is in the state "${role}" in term ${term}${follows}, and has applied ${appliedIndex} of its ${lastIndex} entries`
}

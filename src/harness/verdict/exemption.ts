// The reasons for which a search can pass a run although something has gone wrong in it. Each names
// its cause: an earlier step or event, and never the symptom.

import { type Cause, describeCause } from '../../analysis/invariants/cause.ts'
import { describeKnownBug, type KnownBugName } from '../../analysis/invariants/known-bugs.ts'
import { formatRecord } from '../../analysis/render/format-event.ts'
import { formatCount } from '../../base/text/format-count.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** The state in which a machine cannot recover. `not-serving`: it fails its audit even without faults. */
export type WaivedState = 'off' | 'wiped' | 'removed' | 'readdressed' | 'cut-off' | 'not-serving'

/** Why a check of a run did not count. Plain JSON data. */
export type Exemption = {
  /** The step or event from which the failure follows. */
  readonly cause: Cause
} & (
  | {
      /** The run is set aside, because a known upstream bug explains each of its failures. */
      readonly kind: 'set-aside'
      /** The name of the bug. */
      readonly bug: KnownBugName
      /** Set if a step of the test has stopped, killed or rebooted a member that the bug then disabled. */
      readonly step?: string
    }
  | {
      /** Recovery is not required of a machine, nor of the others if they lack a majority without it. */
      readonly kind: 'waiver'
      /** The machine, or the peer URL of a voter that has none. */
      readonly machine: string
      /** The state in which the cause has left it. */
      readonly state: WaivedState
    }
  | {
      /** An error exit of etcd is allowed. */
      readonly kind: 'exit'
      /** The machine on which etcd has exited. */
      readonly machine: string
      /** The error that etcd has reported. */
      readonly error: string
    }
)

export type Waiver = Extract<Exemption, { kind: 'waiver' }>
export type AllowedExit = Extract<Exemption, { kind: 'exit' }>

export const toCause = (record: TraceRecord): Cause => ({
  at: record.t,
  text: formatRecord(record),
})

/** Each state as a clause that follows "a machine that". */
export const WAIVED_STATES: Readonly<Record<WaivedState, string>> = {
  off: 'a step has left off',
  wiped: 'a step has left without its data',
  removed: 'a step has left outside the cluster',
  readdressed: 'a step has left with another address or setting',
  'cut-off': 'a step has left cut off or stalled',
  'not-serving': 'does not serve even without faults',
}

/** Returns full sentences, with the cause and its time. */
export function describeExemption(exemption: Exemption): string {
  if (exemption.kind === 'set-aside')
    return describeKnownBug({ name: exemption.bug, cause: exemption.cause })
  const { kind, machine, cause } = exemption
  return kind === 'waiver'
    ? `Recovery was not required of ${machine}, which ${WAIVED_STATES[exemption.state]}. ${describeCause(cause)}`
    : `etcd was allowed to exit on ${machine} with "${exemption.error}". ${describeCause(cause)}`
}

/** Selects the waivers and the runs set aside. An allowed exit is not counted, because all other checks still apply. */
export const selectCounted = (exemptions: readonly Exemption[] = []) =>
  exemptions.filter((one) => one.kind !== 'exit')

export const isSetAside = (exemptions: readonly Exemption[] = []): boolean =>
  exemptions.some(({ kind }) => kind === 'set-aside')

/** Returns a phrase that follows "With", or null if a scenario has no expectations of a user. */
export const describeUncheckedExpectations = ({ expect, fuzz }: Scenario): string | null =>
  expect.length === 0 || fuzz !== undefined
    ? null
    : `${formatCount(expect.length, 'expectation')} checked only without faults. State what must hold under faults in "properties"`

// The two reasons for which a search can pass a run without having checked all of it.

import { formatCount } from '../../base/text/format-count.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** Why a machine cannot be required to recover. `not-serving`: no member serves even without faults. */
export type WaiverCause = 'off' | 'wiped' | 'removed' | 'readdressed' | 'cut-off' | 'not-serving'

/** Why a check of a run did not count. Plain JSON data. */
export type Exemption =
  /** A known upstream bug explains every failure of the run. */
  | {
      /** The run is set aside. */
      readonly kind: 'set-aside'
      /** The name of the bug. */
      readonly bug: string
      /** Set if a step of the test has stopped, killed or rebooted a member that the bug then disabled. */
      readonly step?: string
    }
  /** Recovery was not required of a machine, nor of the others if they lack a majority without it. */
  | {
      /** Recovery is waived. */
      readonly kind: 'waiver'
      /** Why the machine cannot recover. */
      readonly cause: WaiverCause
    }

/** Each cause as a clause that follows "a machine that". */
export const WAIVER_CAUSES: Readonly<Record<WaiverCause, string>> = {
  off: 'a step has left off',
  wiped: 'a step has left without its data',
  removed: 'a step has left outside the cluster',
  readdressed: 'a step has left with another address or setting',
  'cut-off': 'a step has left cut off or stalled',
  'not-serving': 'does not serve even without faults',
}

/** Returns a phrase that follows a number of runs. */
export const formatExemption = (exemption: Exemption): string =>
  exemption.kind === 'set-aside'
    ? `set aside for the known upstream bug ${exemption.bug}${exemption.step ? ` after the step "${exemption.step}"` : ''}`
    : `with recovery waived for a machine that ${WAIVER_CAUSES[exemption.cause]}`

export const isSetAside = (exemptions: readonly Exemption[] = []): boolean =>
  exemptions.some(({ kind }) => kind === 'set-aside')

/** Returns a phrase that follows "With", or null if a scenario has no expectations of a user. */
export const describeUncheckedExpectations = ({ expect, fuzz }: Scenario): string | null =>
  expect.length === 0 || fuzz !== undefined
    ? null
    : `${formatCount(expect.length, 'expectation')} checked only without faults. State what must hold under faults in "properties"`

// The two reasons for which a search can pass a run without having checked all of it.

import { formatCount } from '../base/text/format-count.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'

/** How a step has left a machine, so that it cannot be required to recover. */
export type WaiverCause = 'off' | 'wiped' | 'removed' | 'readdressed' | 'cut-off'

/** Why a check of a run did not count. Plain JSON data. */
export type Exemption =
  /** A known upstream bug explains every failure of the run. */
  | {
      /** The run is set aside. */
      readonly kind: 'set-aside'
      /** The name of the bug. */
      readonly bug: string
    }
  /** Recovery was not required of a machine, nor of the others if they lack a majority without it. */
  | {
      /** Recovery is waived. */
      readonly kind: 'waiver'
      /** How a step has left the machine. */
      readonly cause: WaiverCause
    }

const CAUSES: Readonly<Record<WaiverCause, string>> = {
  off: 'off',
  wiped: 'without its data',
  removed: 'outside the cluster',
  readdressed: 'with other addresses or settings',
  'cut-off': 'cut off',
}

/** Returns a clause such as `a step has left off`, which follows "a machine that". */
export const formatWaiverCause = (cause: WaiverCause): string => `a step has left ${CAUSES[cause]}`

/** Returns a phrase that follows a number of runs. */
export const formatExemption = (exemption: Exemption): string =>
  exemption.kind === 'set-aside'
    ? `set aside for the known upstream bug ${exemption.bug}`
    : `with recovery waived for a machine that ${formatWaiverCause(exemption.cause)}`

export const isSetAside = (exemptions: readonly Exemption[] = []): boolean =>
  exemptions.some(({ kind }) => kind === 'set-aside')

/** Returns a phrase that follows "With", or null if a scenario has no expectations of a user. */
export const describeUncheckedExpectations = ({ expect, fuzz }: Scenario): string | null =>
  expect.length === 0 || fuzz !== undefined
    ? null
    : `${formatCount(expect.length, 'expectation')} checked only without faults. State what must hold under faults in "properties"`

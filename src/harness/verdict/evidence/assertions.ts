import type { RunWarning } from '../../engine/failure.ts'
import { isHistoryAssertion, isNegative } from '../../scenario/timing.ts'
import type { EvidenceInput } from './finding.ts'

/** Counts of the assertions of a run. */
export interface AssertionEvidence {
  /** The number of assertions in the expectations that were decided. */
  readonly decided: number
}

export function countAssertions({ expectations }: EvidenceInput): AssertionEvidence {
  const decided = expectations.filter(({ at }) => at !== null)
  return { decided: decided.flatMap(({ expectation }) => expectation.assertions).length }
}

/** Warns of the expectations that held, but had nothing to look at. */
export const warnOfIdleAssertions = ({ expectations }: EvidenceInput): readonly RunWarning[] =>
  expectations.flatMap(({ expectation: { text, location }, idleReason }) => {
    if (idleReason === undefined) return []
    const message = `The assertion { ${text} } had nothing to look at: ${idleReason}.`
    return { kind: 'idle-assertion', subject: text, message, location }
  })

/** Lists the ways in which the expectations say that the cluster does not work. */
export function listAssertedOutages({
  expectations,
}: Pick<EvidenceInput, 'expectations'>): readonly ('unhealthy' | 'no-leader' | 'diagnosis')[] {
  return expectations.flatMap(({ expectation: { timing, assertions } }) => {
    const isNever = timing.kind === 'never'
    return assertions.flatMap((one) => {
      if ((one.kind === 'healthy' || one.kind === 'quorum') && one.expected === isNever)
        return 'unhealthy'
      if (one.kind === 'leader' && one.machine === (isNever ? 'any' : null)) return 'no-leader'
      return one.kind === 'diagnosed' && !isNever ? 'diagnosis' : []
    })
  })
}

/** Returns true if the expectations hold, and state an outage or an event rather than only an absence. */
export function assertsOutcome({ expectations }: EvidenceInput): boolean {
  const assertsEvent = expectations.some(({ expectation: { timing, assertions } }) =>
    assertions.some((one) => isHistoryAssertion(one) && !isNegative(one, timing)),
  )
  return (
    expectations.every(({ holds }) => holds) &&
    (assertsEvent || listAssertedOutages({ expectations }).length > 0)
  )
}

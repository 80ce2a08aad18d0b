// Describes a campaign that does not reach a quorum, with the reasons that the voters have logged.

import { formatElapsed } from '../../../base/text/format-time.ts'
import { type Micros, ms } from '../../../base/time.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** The attempts of a member as a candidate, or as a pre-candidate. */
export interface Campaign {
  /** The event of the first attempt. */
  readonly first: TraceRecord
  readonly memberId: string
  readonly term: number
  /** Its requests, as `toRequestKey` returns them. A delayed request of an earlier campaign has another key. */
  readonly requests: Set<string>
  /** For each kind of refusal, the first journal line that reports it. */
  readonly refusals: Map<string, TraceRecord>
}

const REQUEST = /\[logterm: (\d+), index: (\d+)\] sent Msg(Pre)?Vote request/

const toRequestKey = (pre = '', logTerm = '', index = ''): string => `${pre} ${logTerm} ${index}`

/** Adds a journal line of the candidate to its campaign, if the line reports a request for a vote. */
export function recordRequest({ requests }: Campaign, line: string): void {
  const [match, logTerm, index, pre] = REQUEST.exec(line) ?? []
  if (match !== undefined) requests.add(toRequestKey(pre, logTerm, index))
}

const REFUSAL =
  /\[logterm: (\d+), index: (\d+), vote: (\w+)\] (rejected|ignored) Msg(Pre)?Vote from (\w+) \[logterm: (\d+), index: (\d+)\] at term (\d+)/

/** Adds a journal line to the campaign whose request it rejects or ignores, if there is one. */
export function recordRefusal(
  campaigns: Iterable<Campaign>,
  record: TraceRecord,
  isLeader: boolean,
): void {
  const match = record.event.kind === 'journal.line' && REFUSAL.exec(record.event.text)
  if (!match) return
  const [, ownLogTerm, ownIndex, vote, verb, pre, from, logTerm, index, term] = match
  const campaign = [...campaigns].find(({ memberId }) => memberId === from)
  if (!campaign?.requests.has(toRequestKey(pre, logTerm, index))) return
  const describe = (): string => {
    if (verb === 'ignored')
      return `ignores it, because it ${isLeader ? 'is the leader' : 'has recently heard from a leader'}`
    if (pre && Number(term) > campaign.term + 1) return 'refuses, because it is in a later term'
    if (Number(ownLogTerm) > Number(logTerm)) return 'refuses, because its own log is newer'
    if (ownLogTerm === logTerm && Number(ownIndex) > Number(index))
      return 'refuses, because its own log is longer'
    return vote === '0' ? 'refuses' : 'refuses, because it has already voted'
  }
  const refusal = describe()
  if (!campaign.refusals.has(refusal)) campaign.refusals.set(refusal, record)
}

/** A caption has no room for more. */
const MAX_REFUSALS = 2

/** A refusal after this time is not the immediate answer to the first attempt. */
const ANSWER_US = ms(500)

/** @param durationUs - Default: until the end of the run. */
export function describeFailedCampaign({ first, refusals }: Campaign, durationUs?: Micros): string {
  const votes = first.event.kind === 'raft.became-candidate' ? 'votes' : 'pre-votes'
  const duration = durationUs === undefined ? '' : ` for ${formatElapsed(durationUs)}`
  const reasons = [...refusals]
    .slice(0, MAX_REFUSALS)
    .map(
      ([text, { t, machine }]) => ` ${t - first.t > ANSWER_US ? 'Later, ' : ''}${machine} ${text}.`,
    )
  return `${first.machine} requests ${votes}, but does not reach a quorum${duration}.${reasons.join('')}`
}

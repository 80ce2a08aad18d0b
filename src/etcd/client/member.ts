import type { Micros } from '../../base/time.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import {
  createHttpCall,
  type HttpCall,
  type HttpCallOutcome,
  handleHttpCallInput,
  sendHttpCall,
} from './http-call.ts'
import {
  type MemberChange,
  type MemberQuery,
  type MemberQueryResults,
  type MembersApiOptions,
  memberChangeRequest,
  memberQueryRequest,
  parseMemberQueryResponse,
  requiredMemberQueries,
} from './member-change.ts'
import { emitClientRequested, exitWithOutcome } from './request.ts'

export interface MemberOptions extends MembersApiOptions {
  /** Identifies the request in trace events. */
  readonly id: string
  readonly change: MemberChange
}

/** The process state of `memberCommand`. */
export interface MemberCommand {
  readonly options: MemberOptions
  readonly begunAt: Micros
  /** The remaining queries; the first one is in progress. */
  queries: readonly MemberQuery[]
  results: MemberQueryResults
  call: HttpCall
}

/**
 * Changes cluster membership as an operator would: looks up the member ID, then calls the members
 * API. Emits `client.*` events only for the change itself or for a query that failed. Exits with
 * curl's exit codes.
 */
export const memberCommand: Program<MemberCommand, MemberOptions> = {
  name: 'member',
  timers: [],
  start(system, options) {
    const begunAt = system.monotonic()
    const queries = requiredMemberQueries(options.change)
    const request = nextRequest(options, queries, {})
    const command = {
      options,
      begunAt,
      queries,
      results: {},
      call: createHttpCall(request, begunAt),
    }
    send(command, system)
    return command
  },
  handle(command, input, system) {
    handleOutcome(command, handleHttpCallInput(command.call, input, system), system)
  },
  clone: (command) => ({ ...command, call: { ...command.call } }),
}

function nextRequest(
  options: MemberOptions,
  [query]: readonly MemberQuery[],
  results: MemberQueryResults,
) {
  if (query === undefined) return memberChangeRequest(options.change, results, options)
  return memberQueryRequest(query, options)
}

function send(command: MemberCommand, system: System): void {
  const { options, queries, call } = command
  if (queries.length === 0) emitClientRequested(options.id, call.request, system)
  handleOutcome(command, sendHttpCall(call, system), system)
}

function handleOutcome(
  command: MemberCommand,
  outcome: HttpCallOutcome | undefined,
  system: System,
): void {
  if (outcome === undefined) return
  const { options, begunAt, call } = command
  const [query, ...queries] = command.queries
  const isSuccess =
    outcome.kind === 'response' && outcome.problem === 'none' && outcome.status < 300
  if (query === undefined || !isSuccess) {
    if (query !== undefined) emitClientRequested(options.id, call.request, system)
    exitWithOutcome(options.id, outcome, system)
    return
  }
  command.queries = queries
  command.results = {
    ...command.results,
    ...parseMemberQueryResponse(query, outcome.body, options.change),
  }
  // All requests share one timeout.
  command.call = createHttpCall(nextRequest(options, queries, command.results), begunAt)
  send(command, system)
}

import type { Micros } from '../../base/time.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { type Call, type CallOutcome, continueCall, newCall, sendCall } from './http-call.ts'
import {
  type ApiCall,
  changeRequest,
  type Knowledge,
  learn,
  type MemberChange,
  type Question,
  questionRequest,
  questionsOf,
} from './member-change.ts'
import { finish, tellCalled } from './request.ts'

/** What a change of members is started with. */
export interface MemberOptions extends ApiCall {
  /** Names the answer in events. */
  readonly id: string
  readonly change: MemberChange
}

/** State of one change. */
export interface MemberCommand {
  readonly options: MemberOptions
  readonly begunAt: Micros
  /** What is still to be asked; the first is being asked now. */
  questions: readonly Question[]
  known: Knowledge
  call: Call
}

/**
 * Changes the members of a cluster as a person does: looks the member up on the list, then asks the
 * members API. Only the change itself is reported as `client.*` events, or the question that got no
 * good answer. It ends as curl would.
 */
export const memberCommand: Program<MemberCommand, MemberOptions> = {
  name: 'member',
  timers: [],
  start(system, options) {
    const begunAt = system.monotonic()
    const questions = questionsOf(options.change)
    const request = nextRequest(options, questions, {})
    const command = { options, begunAt, questions, known: {}, call: newCall(request, begunAt) }
    send(command, system)
    return command
  },
  handle(command, input, system) {
    take(command, continueCall(command.call, input, system), system)
  },
  clone: (command) => ({ ...command, call: { ...command.call } }),
}

function nextRequest(options: MemberOptions, [question]: readonly Question[], known: Knowledge) {
  if (question === undefined) return changeRequest(options.change, known, options)
  return questionRequest(question, options)
}

function send(command: MemberCommand, system: System): void {
  const { options, questions, call } = command
  if (questions.length === 0) tellCalled(options.id, call.request, system)
  take(command, sendCall(call, system), system)
}

function take(command: MemberCommand, outcome: CallOutcome | undefined, system: System): void {
  if (outcome === undefined) return
  const { options, begunAt, call } = command
  const [question, ...questions] = command.questions
  const isGood = outcome.kind === 'answered' && outcome.flaw === 'none' && outcome.status < 300
  if (question === undefined || !isGood) {
    if (question !== undefined) tellCalled(options.id, call.request, system)
    finish(options.id, outcome, system)
    return
  }
  command.questions = questions
  command.known = { ...command.known, ...learn(question, outcome.body, options.change) }
  // One limit holds for all that is asked.
  command.call = newCall(nextRequest(options, questions, command.known), begunAt)
  send(command, system)
}

import type { Claim, CommandClaim } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { valueNow } from './claim-state.ts'

/** What would have held, by the words of a story's `expect`: `{ status: 404 }`. */
export type Instead = Readonly<Record<string, unknown>>

/** What claims would have to say to hold now, as far as one value says it. */
export function insteadOf(claims: readonly Claim[], view: RunView): Instead {
  const words: Record<string, unknown> = {}
  for (const claim of claims) {
    if (claim.kind === 'response') Object.assign(words, answerOf(claim, view))
    else if (claim.kind === 'command') Object.assign(words, endOf(claim, view))
    else if (claim.kind === 'store') {
      const keys = words.store as object | undefined
      words.store = { ...keys, [claim.key]: valueNow(claim, view) }
    } else if (claim.kind === 'members' || claim.kind === 'registry') {
      words[claim.kind] = valueNow(claim, view)
    }
  }
  return words
}

/** How a command ended, and what it printed, where they are claimed; nothing while it goes on. */
function endOf({ id, exit, output }: CommandClaim, view: RunView): Instead {
  let found: Instead = {}
  for (const { event } of view.happened(new Set(['etcdctl.exited']))) {
    if (event.kind !== 'etcdctl.exited' || event.id !== id) continue
    found = {
      ...(exit === null ? {} : { exit: event.code }),
      ...(output === null || event.output.includes(output) ? {} : { output: event.output.trim() }),
    }
  }
  return found
}

/** Status and body of the last answer, where they are claimed; nothing when there was none. */
function answerOf(claim: Extract<Claim, { kind: 'response' }>, view: RunView): Instead {
  let found: Instead = {}
  for (const { event } of view.happened(new Set(['client.responded']))) {
    if (event.kind !== 'client.responded' || event.id !== claim.id) continue
    const { status, body } = event
    const hasBody = claim.bodyContains !== null && !body.includes(claim.bodyContains)
    found = {
      ...(claim.status === null ? {} : { status }),
      ...(hasBody ? { body: body.trim() } : {}),
    }
  }
  return found
}

import { formatDuration } from '../../base/text/duration.ts'
import type { Claim, Expectation, Moment } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'

type ExpectationInput = NonNullable<ScenarioInput['expect']>[number]
type ClaimsInput = Exclude<NonNullable<ExpectationInput['always']>, string | number>

/** The way back from `resolveExpectations`: the line that makes these claims. */
export function writeExpectation({ moment, claims }: Expectation): ExpectationInput {
  const words: ClaimsInput = {}
  for (const claim of claims) Object.assign(words, claimWords(claim, words))
  return { ...timeWords(moment, words) }
}

function timeWords(moment: Moment, words: ClaimsInput): ExpectationInput {
  switch (moment.kind) {
    case 'by':
      return { by: formatDuration(moment.until), ...words }
    case 'at':
      return { at: formatDuration(moment.at), ...words }
    case 'always':
    case 'never': {
      const [from, until] = [formatDuration(moment.from), formatDuration(moment.until)]
      return { [moment.kind]: words, from, until }
    }
  }
}

/** What says one claim; keys of the store add to those that are there. */
function claimWords(claim: Claim, words: ClaimsInput): ClaimsInput {
  switch (claim.kind) {
    case 'leader':
      return { leader: claim.machine ?? 'none' }
    case 'leaders':
    case 'followers':
    case 'registry':
      return { [claim.kind]: [...claim.machines] }
    case 'members':
      return { members: [...claim.machines], ...on(claim) }
    case 'state':
      return { state: claim.isRecorded ? 'started' : 'none' }
    case 'journal': {
      const source = claim.source === null ? {} : { source: claim.source }
      const { wanted } = claim
      const journal = 'contains' in wanted ? wanted.contains : { ...wanted }
      return { journal, ...source, ...on(claim) }
    }
    case 'exit':
      return { exit: claim.code, program: claim.program, ...on(claim) }
    case 'response': {
      const { id, status, bodyContains, failure } = claim
      return {
        response: id,
        ...(status === null ? {} : { status }),
        ...(bodyContains === null ? {} : { body: bodyContains }),
        ...(failure === null ? {} : { failure }),
      }
    }
    case 'command': {
      const { id, exit, output } = claim
      return {
        response: id,
        ...(exit === null ? {} : { exit }),
        ...(output === null ? {} : { output }),
      }
    }
    case 'store':
      return { store: { ...words.store, [claim.key]: claim.value }, ...on(claim) }
    case 'violated':
    case 'kept':
      return { [claim.kind]: claim.invariant }
    case 'diagnosed':
      return { diagnosis: claim.name, ...on(claim) }
    case 'linearizable':
      return { linearizable: claim.isSo }
    case 'event':
      return {
        event: { ...claim.pattern },
        ...(claim.count === null ? {} : { count: claim.count }),
      }
  }
}

const on = (claim: { readonly on: string | null }) => (claim.on === null ? {} : { on: claim.on })

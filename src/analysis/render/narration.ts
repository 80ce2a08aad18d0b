import { parseDuration } from '../../base/text/duration.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { type EventPattern, matchesPattern, renameMachines } from '../../world/pattern.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { PicturePart } from './picture-parts.ts'

/**
 * The text that accompanies a scenario in walkthroughs and the playground. Steps are in
 * chronological order.
 */
export interface Narration {
  /** The heading of the walkthrough. */
  readonly title: string
  /** The upstream document and section, e.g. `CoreOS cluster discovery, "New Clusters"`. */
  readonly source: string
  /** One or two introductory sentences, shown under the title; may be empty. */
  readonly description: string
  /** A one-sentence summary, shown last; may be empty. */
  readonly takeaway: string
  /** The sentences of the narration, each with the event that it describes. */
  readonly steps: readonly NarrationStep[]
}

/** One step of a narration. Several steps may share a number. */
export interface NarrationStep {
  /** The step number, as in the upstream document if there is one. */
  readonly step: number
  /** A question that the reader answers before the text and the events of this step are shown. */
  readonly ask?: string
  /** The possible answers to `ask`, of which exactly one is correct. */
  readonly choices?: readonly NarrationChoice[]
  /** The text shown for this step. `$name` stands for the machines of the alias `name`. */
  readonly text: string
  /** Matches the event at which the step starts. */
  readonly when: EventPattern
  /** Parts of `text` that are each tied to a separate event, in order. The step stops on the last. */
  readonly clauses?: readonly NarrationClause[]
  /** If true, the bootstrap rows under this step are collapsed into one line. Default: false. */
  readonly collapse?: boolean
  /** What the picture has besides the machines. If absent, it has the whole state. */
  readonly show?: readonly PicturePart[]
  /** The changes that the playground offers from this step on. */
  readonly whatIfs?: readonly WhatIf[]
  /** IDs of the documented claims that this step demonstrates, as listed in docs/claims.md. */
  readonly claims?: readonly string[]
}

/** A change to the run, and the reason for what follows. */
export interface WhatIf {
  /** The text of its button. */
  readonly label: string
  /** One more step of the scenario, as a file writes it. */
  readonly do: { readonly at: string }
  /** What follows, and why. */
  readonly text: string
  /** Parts of `text`, each tied to an event after the change. Never empty. */
  readonly clauses: readonly NarrationClause[]
}

/** An answer to a question. */
export interface NarrationChoice {
  readonly text: string
  readonly correct: boolean
  /** Why it is right or wrong. */
  readonly why: string
}

export const formatChoiceVerdict = ({ correct }: NarrationChoice): string =>
  correct ? '✓ Right.' : '✗ Wrong.'

/** Says whether an answer is right, and why. */
export const formatChoiceResult = (choice: NarrationChoice): string =>
  `${formatChoiceVerdict(choice)} ${choice.why}`

/** A part of a step's text, with the event that it describes. */
export interface NarrationClause {
  /** A substring of the step's `text`. */
  readonly text: string
  /** Matches the event that the clause describes. */
  readonly when: EventPattern
}

/** A narration step matched to a trace event. */
export interface BoundStep extends NarrationStep {
  /** Sequence number of the matched event. */
  readonly seq: number
  /**
   * Sequence numbers of the events that matched clauses, in order. The first may be the step's own
   * event.
   */
  readonly clauseSeqs: readonly number[]
}

/** A narration step or clause for which no event was found. */
export interface UnboundStep extends NarrationStep {
  /** Set if events match, but all of them come too early. */
  readonly earlier?: {
    /** The number of the step that is bound to the last of them; null if no step is. */
    readonly takenBy: number | null
  }
}

/** The result of matching a narration against a trace. */
export interface NarrationBindings {
  /** Matched steps in narration order, with strictly increasing `seq`. */
  readonly bound: readonly BoundStep[]
  /** Steps and clauses (as separate steps) that matched no event. Any entry fails the run. */
  readonly unbound: readonly UnboundStep[]
}

/** Returns the event kinds that `bindNarration` needs: those of the patterns and of aliases. */
export function narratedEventKinds({ steps }: Narration): ReadonlySet<string> {
  const patterns = steps.flatMap(({ when, clauses = [] }) => [
    when,
    ...clauses.map((clause) => clause.when),
  ])
  return new Set(patterns.flatMap(({ kind }) => [kind, 'action.applied']))
}

/**
 * Matches each step to the first matching event after those of the previous step, and its clauses
 * to events from there on. Checking clauses catches text that is only partly true.
 *
 * A step that matches nothing is reported as unbound, and the search for the next step starts at
 * the same position.
 */
export function bindNarration(
  narration: Pick<Narration, 'steps'>,
  events: Iterable<TraceRecord>,
): NarrationBindings {
  const all = [...events]
  const bound: BoundStep[] = []
  const unbound: UnboundStep[] = []
  const addUnbound = (step: NarrationStep): void => {
    const last = all.findLast((recorded) => matchesPattern(step.when, recorded))?.seq
    const owner = bound.find(({ seq, clauseSeqs }) => [seq, ...clauseSeqs].some((s) => s === last))
    unbound.push(last === undefined ? step : { ...step, earlier: { takenBy: owner?.step ?? null } })
  }
  let from = 0
  for (const step of replaceAliases(narration.steps, all)) {
    const position = findFrom(all, from, step.when)
    const found = all[position]
    if (found === undefined) {
      addUnbound(step)
      continue
    }
    let last = position
    const clauseSeqs: number[] = []
    for (const { text, when } of step.clauses ?? []) {
      const clauseIndex = findFrom(all, last, when)
      const shown = all[clauseIndex]
      if (shown === undefined) addUnbound({ step: step.step, text, when })
      else {
        clauseSeqs.push(shown.seq)
        last = clauseIndex
      }
    }
    bound.push({ ...step, seq: found.seq, clauseSeqs })
    from = last + 1
  }
  return { bound, unbound }
}

/** Matches the reason of a what-if to the events of the changed run, as if it were a narration. */
export function bindWhatIf(whatIf: WhatIf, events: Iterable<TraceRecord>): NarrationBindings {
  const { text, clauses } = whatIf
  const from = parseDuration(whatIf.do.at) ?? 0
  const later = [...events].filter(({ t, event }) => t >= from || isSelection(event))
  const steps = clauses.slice(0, 1).map(({ when }) => ({ step: 1, text, when, clauses }))
  return bindNarration({ steps }, later)
}

const isSelection = (event: TraceRecord['event']): boolean =>
  event.kind === 'action.applied' && event.action.kind === 'select'

/** Says why a step has no event, as the predicate of a sentence. */
export function explainUnbound({ earlier, when }: UnboundStep): string {
  const event = when.kind
  if (earlier === undefined) return `never happened: no ${event} event matches it`
  return earlier.takenBy === null
    ? `never happened at that point: every ${event} event that matches it comes earlier`
    : `has no event of its own: step ${earlier.takenBy} has already taken the last ${event} event that matches it`
}

/** The machines that a run has selected, by their alias. */
type Aliases = ReadonlyMap<string, readonly string[]>

function findAliases(events: Iterable<TraceRecord>): Aliases {
  const aliases = new Map<string, readonly string[]>()
  for (const { event } of events) {
    if (event.kind !== 'action.applied' || event.action.kind !== 'select') continue
    const { name, machines = [] } = event.action
    if (machines.length > 0) aliases.set(name, machines)
  }
  return aliases
}

const nameMachines = (text: string, aliases: Aliases): string =>
  text.replace(/\$(\w+(?:-\w+)*)/g, (variable, name: string) =>
    formatNameList(aliases.get(name) ?? [variable]),
  )

/** Replaces the aliases in the description and the takeaway. `bindNarration` does that for the steps. */
export function withMachineNames(narration: Narration, events: Iterable<TraceRecord>): Narration {
  const aliases = findAliases(events)
  return {
    ...narration,
    description: nameMachines(narration.description, aliases),
    takeaway: nameMachines(narration.takeaway, aliases),
  }
}

/** Replaces the aliases in texts and patterns with the machines that the run selected for them. */
function replaceAliases(
  steps: readonly NarrationStep[],
  events: readonly TraceRecord[],
): readonly NarrationStep[] {
  const aliases = findAliases(events)
  const replaceIn = (text: string): string => nameMachines(text, aliases)
  const replace = ({ text, when }: NarrationClause): NarrationClause => ({
    text: replaceIn(text),
    when: renameMachines(when, (name) => aliases.get(name) ?? name),
  })
  const replacePart = (part: PicturePart): PicturePart =>
    typeof part === 'object' && 'majority' in part
      ? {
          majority: part.majority.flatMap((name) => aliases.get(name) ?? name),
          label: replaceIn(part.label),
        }
      : part
  return steps.map((step) => ({
    ...step,
    ...replace(step),
    ...(step.show && { show: step.show.map(replacePart) }),
    ...(step.whatIfs && {
      whatIfs: step.whatIfs.map((one) => ({ ...one, label: replaceIn(one.label) })),
    }),
    ...(step.ask === undefined ? {} : { ask: replaceIn(step.ask) }),
    ...(step.choices && {
      choices: step.choices.map((one) => ({
        ...one,
        text: replaceIn(one.text),
        why: replaceIn(one.why),
      })),
    }),
    ...(step.clauses === undefined ? {} : { clauses: step.clauses.map(replace) }),
  }))
}

/** Returns the index of the first matching record at or after `from`, or -1. */
function findFrom(all: readonly TraceRecord[], from: number, when: EventPattern): number {
  for (let position = from; position < all.length; position += 1) {
    const recorded = all[position]
    if (recorded !== undefined && matchesPattern(when, recorded)) return position
  }
  return -1
}

import type { Recorded, TraceEvent } from '../../world/trace/event.ts'
import { type EventPattern, matches } from '../../world/trace/pattern.ts'

/** A narration in our own words, in the order in which its steps happen. */
export interface Story {
  readonly title: string
  /** Document and section, e.g. `CoreOS cluster discovery, "New Clusters"`. */
  readonly source: string
  /** What is at stake, in a sentence or two under the title; empty for none. */
  readonly why: string
  /** The one sentence that should stay, told last; empty for none. */
  readonly remember: string
  readonly steps: readonly StoryStep[]
}

/** One step; several may carry the same number of the document. */
export interface StoryStep {
  /** The document's number. */
  readonly step: number
  /** What happens, in our own words. */
  readonly say: string
  /** The event with which it begins. */
  readonly when: EventPattern
  /** Parts of `say` that have a moment of their own, in their order. */
  readonly clauses?: readonly Clause[]
  /** True: what happens below is known from other stories, so it is folded to one line. */
  readonly known?: boolean
}

/** A part of what a step says, and the event that makes it true. */
export interface Clause {
  /** As it stands in `say`. */
  readonly text: string
  readonly when: EventPattern
}

/** A step with the event that showed it. */
export interface BoundStep extends StoryStep {
  readonly seq: number
  readonly shownBy: TraceEvent
  /** Events of those clauses that came true, in order; the first may be that of the step. */
  readonly clauseSeqs: readonly number[]
}

/** A story laid over a run. */
export interface Bindings {
  /** In order of the story, `seq` strictly rising. */
  readonly bound: readonly BoundStep[]
  /** Steps and clauses (as steps of their own) that no event showed: each fails a run. */
  readonly unbound: readonly StoryStep[]
}

/** Kinds of the events that can show a step. */
export function kindsIn({ steps }: Story): ReadonlySet<string> {
  return new Set(
    steps
      .flatMap(({ when, clauses = [] }) => [when, ...clauses.map((clause) => clause.when)])
      .map(({ kind }) => kind),
  )
}

/**
 * Binds each step to the first event after all that the steps before it told, and its clauses to events from there
 * on: a sentence that is only half true is found out.
 *
 * A step that never fires is skipped: the next one is searched from the same place. A story without
 * steps gives two empty lists.
 */
export function bindStory(story: Story, events: Iterable<Recorded>): Bindings {
  const all = [...events]
  const bound: BoundStep[] = []
  const unbound: StoryStep[] = []
  let from = 0
  for (const step of story.steps) {
    const position = findFrom(all, from, step.when)
    const found = all[position]
    if (found === undefined) {
      unbound.push(step)
      continue
    }
    let last = position
    const clauseSeqs: number[] = []
    for (const { text, when } of step.clauses ?? []) {
      const place = findFrom(all, last, when)
      const shown = all[place]
      if (shown === undefined) unbound.push({ step: step.step, say: text, when })
      else {
        clauseSeqs.push(shown.seq)
        last = place
      }
    }
    bound.push({ ...step, seq: found.seq, shownBy: found.event, clauseSeqs })
    from = last + 1
  }
  return { bound, unbound }
}

/** -1 when none matches. */
function findFrom(all: readonly Recorded[], from: number, when: EventPattern): number {
  for (let position = from; position < all.length; position += 1) {
    const recorded = all[position]
    if (recorded !== undefined && matches(when, recorded)) return position
  }
  return -1
}

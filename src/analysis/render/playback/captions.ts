import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { notesOf } from '../doc-discrepancies.ts'
import { type BoundStep, bindStory, type Story } from '../narration.ts'
import { sayTogether, type Turn } from './key-events.ts'

/** A sentence of the film, with the event that begins it. */
export interface Told {
  readonly seq: number
  readonly say: string
  /** What the real software does besides; empty for nothing. */
  readonly note: string
  /** Parts that have a moment of their own, in order. */
  readonly clauses: readonly Clause[]
  /** True: it tells what other stories have shown, so nobody wants to wait for it. */
  readonly isKnown: boolean
}

/** A part of a sentence, and the event from which on it is what happens now. */
export interface Clause {
  readonly text: string
  readonly seq: number
}

/** What a film tells, and from where on. */
export interface Telling {
  readonly story: Story
  readonly turns: readonly Turn[]
  /** From when on the story is not true any more; null for never. */
  readonly changedAt: SimTime | null
}

/** The sentences of a film: the story's steps while they are true, then the turning points. */
export function tell(
  events: readonly Recorded[],
  { story, turns, changedAt }: Telling,
): readonly Told[] {
  const hasStory = story.steps.length > 0
  const end = changedAt === null ? undefined : events.find(({ t }) => t >= changedAt)?.seq
  const isTrue = ({ seq }: { readonly seq: number }): boolean =>
    hasStory && (end === undefined || seq < end)
  const steps = bindStory(story, events).bound.filter(isTrue)
  const notes = notesOf(story, steps, events)
  const rest = turns.filter((turn) => turn.tells !== 'cause' && !isTrue(turn))
  return [
    ...steps.map((step) => ({
      seq: step.seq,
      say: step.say,
      note: shortNote(notes.get(step.seq)?.find(({ isCorrection }) => isCorrection)?.text ?? ''),
      clauses: clausesOf(step),
      isKnown: step.known === true,
    })),
    ...joined(rest),
  ]
}

/** Only what fits on a line below the sentence. */
const shortNote = (text: string): string => (text.length > 90 ? '' : text)

function clausesOf({ clauses = [], clauseSeqs }: BoundStep): readonly Clause[] {
  // After a fault some may never come true: then nobody knows which ones did.
  if (clauses.length !== clauseSeqs.length) return []
  return clauses.map(({ text }, position) => ({ text, seq: clauseSeqs[position] ?? 0 }))
}

/** Steps at most after a change: beyond, several turns share one. */
const MAX_TURNS = 9

/** Turns that follow each other closely become one step, and more of them where there are many. */
function joined(turns: readonly Turn[]): readonly Told[] {
  let steps = turns.map((turn) => [turn])
  for (let within = 200_000; steps.length > MAX_TURNS && within < 1e13; within *= 4) {
    steps = groupsWithin(turns, within)
  }
  return steps.map((group) => ({
    seq: group[0]?.seq ?? 0,
    say: sayTogether(group),
    note: '',
    clauses: [],
    isKnown: false,
  }))
}

function groupsWithin(turns: readonly Turn[], within: number): Turn[][] {
  const groups: Turn[][] = []
  for (const turn of turns) {
    const open = groups.at(-1)
    if (open !== undefined && turn.t - (open.at(-1)?.t ?? 0) <= within) open.push(turn)
    else groups.push([turn])
  }
  return groups
}

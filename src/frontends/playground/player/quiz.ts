import { computed, signal } from '@preact/signals'
import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { UntimedStep } from '../added-step.ts'
import type { PlaygroundRun } from '../play.ts'
import { cursor, stepIndex, VOTER_STATES } from '../state.ts'

/** A question that asks which member will be leader after a fault. The run provides the answer. */
export interface Quiz {
  readonly choices: readonly string[]
  /** Usually one member, or several after a split-brain. */
  readonly correct: readonly string[]
  /** The user's answer, or null if unanswered. */
  readonly prediction: string | null
  /** Index of the step at which the question is asked. */
  readonly step: number
}

export const quiz = signal<Quiz | null>(null)

/** Whether the current step has an unanswered question. */
export const isQuizPending = computed(
  () => quiz.value?.prediction === null && quiz.value.step === stepIndex.value,
)

/** Clears the answer when the user seeks back to the question. */
export function resetQuizOnRewind(from: number): void {
  const question = quiz.value
  if (question !== null && cursor.value < from && stepIndex.value <= question.step) {
    quiz.value = { ...question, prediction: null }
  }
}

const NO_OTHER_LEADER = 'no other member'
/** With more choices, the answer would be pure luck. */
const MAX_ANSWERS = 6

/** Creates a quiz if the fault crashes or partitions the only leader. Otherwise returns null. */
export function createQuiz(
  { playback: { frames, lanes } }: PlaygroundRun,
  before: Frame,
  step: UntimedStep,
): Quiz | null {
  const target = step.crash ?? step.isolate
  const isLeader = (frame: Frame | undefined, name: string): boolean =>
    frame?.actors[name]?.state === 'leader'
  const others = Object.keys(lanes).filter(
    (name) => name !== target && lanes[name]?.some(({ state }) => VOTER_STATES.has(state)),
  )
  const isLost = typeof target === 'string' && isLeader(before, target)
  const isOver = cursor.value === frames.length - 1
  const choices = [...others, NO_OTHER_LEADER]
  if (!isLost || isOver || others.some((name) => isLeader(before, name))) return null
  if (others.length < 2 || choices.length > MAX_ANSWERS) return null
  const correct = others.filter((name) => isLeader(frames.at(-1), name))
  // Offer no quiz if every other machine leads its own cluster, because there is then nothing to
  // predict.
  if (correct.length === others.length) return null
  return {
    choices,
    correct: correct.length > 0 ? correct : [NO_OTHER_LEADER],
    prediction: null,
    step: stepIndex.value,
  }
}

/** Formats the user's prediction or, at the end of the run, its result. Empty if unanswered. */
export function formatQuizResult({ prediction, correct }: Quiz, isOver: boolean): string {
  if (prediction === null) return ''
  if (!isOver) return `You predicted that ${prediction} becomes leader.`
  return correct.includes(prediction)
    ? `Correct: ${prediction} is leader.`
    : `You predicted ${prediction}, but ${correct.join(' and ')} ${correct.length > 1 ? 'are leaders' : 'is leader'}.`
}

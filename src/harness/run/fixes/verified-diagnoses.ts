import { type Diagnosis, diagnosisOf, sayFollows } from '../../../analysis/diagnosis/diagnosis.ts'
import { explain, explainCourse, keyOf } from '../../../analysis/diagnosis/engine.ts'
import { createSeen } from '../../../analysis/diagnosis/facts/builder.ts'
import { observe, situationAfter } from '../../../analysis/diagnosis/facts/collect.ts'
import type { Explained } from '../../../analysis/diagnosis/finding.ts'
import type { Symptom } from '../../../analysis/diagnosis/symptom.ts'
import { seconds } from '../../../base/time.ts'
import { settingOf } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'
import { sayTrial, type Trial, tryCures } from './verify.ts'

/** A diagnosis, and what came of trying its cure. */
export interface Trouble extends Diagnosis {
  /** In a few words: "tried: writes work again after 5.0 s"; null when it was not tried. */
  readonly tried: string | null
}

/** So many causes are mended in a row; further ones are told without. */
const MOST = 5
/** A leader takes no further member until all have been connected for five seconds. */
const SETTLING_US = seconds(6)

/**
 * What went wrong in a run up to now, with cures that were tried on copies of it; the run itself does not go on.
 *
 * The earliest cause that can be mended is mended first, and what is left is explained again: what went away with
 * a cause had followed from it, what stays is another trouble.
 */
export function troublesOf(simulation: Simulation): readonly Trouble[] {
  const episodes = explainCourse([...simulation.chronicle.unrepeated()], settingOf(simulation))
  const isOver = ({ until }: { readonly until: number | null }): boolean => until !== null
  const hurting = episodes.filter((one) => !isOver(one) && one.follows.length > 0)
  const aside = episodes.filter((one) => isOver(one) || one.follows.length === 0)
  // What still hurts is what somebody asks for.
  return [
    ...mend(simulation, hurting),
    ...aside.filter(isOver).map((one) => ({ ...diagnosisOf(one), tried: null })),
    ...aside.filter((one) => !isOver(one)).map((one) => ({ ...diagnosisOf(one), tried: null })),
  ]
}

function mend(simulation: Simulation, hurting: readonly Explained[]): readonly Trouble[] {
  const troubles: Trouble[] = []
  let current = simulation
  let causes = hurting
  for (let round = 0; round < MOST && causes.length > 0; round += 1) {
    const tried = firstThatWorks(current, causes)
    const { one, trial } = tried.at(-1) ?? {}
    if (one === undefined || trial === undefined || !('mended' in trial)) {
      return [...troubles, ...tried.map((each) => troubleOf(each.one, each.trial))]
    }
    if (causes.length === 1) return [...troubles, troubleOf(one, trial)]
    const { mended } = trial
    mended.runUntil(mended.now + SETTLING_US)
    const left = explainNow(mended).filter(({ cause }) => keyOf(cause) !== keyOf(one.cause))
    const present = complaintsOf(left)
    const others = causes.filter((other) => other !== one).flatMap((other) => other.follows)
    const gone = others.filter((symptom) => !present.has(complaintOf(symptom)))
    troubles.push(troubleOf({ ...one, follows: [...one.follows, ...gone] }, trial))
    // A trial may bring troubles of its own: only what hurt before is told.
    const before = complaintsOf(causes)
    causes = left.filter(({ follows }) => follows.some((hurt) => before.has(complaintOf(hurt))))
    current = mended
  }
  return [...troubles, ...causes.map((one) => troubleOf(one, { kind: 'untried' }))]
}

/** By this a symptom is known again on a copy. */
const complaintOf = ({ kind, machine }: Symptom): string => `${kind} ${machine}`

const complaintsOf = (causes: readonly Explained[]): ReadonlySet<string> =>
  new Set(causes.flatMap(({ follows }) => follows.map(complaintOf)))

interface Tried {
  readonly one: Explained
  readonly trial: Trial
}

/** Tries causes in turn up to the first whose cure works: that one comes last. */
function firstThatWorks(simulation: Simulation, causes: readonly Explained[]): readonly Tried[] {
  const tried: Tried[] = []
  for (const one of causes) {
    const trial = tryCures(simulation, one)
    const isPoor = trial.kind === 'fails' || trial.kind === 'loses-keys'
    const best = isPoor ? orRival(simulation, { one, trial }) : { one, trial }
    tried.push(best)
    if ('mended' in best.trial) break
  }
  return tried
}

/** So many other causes are tried where the cure of the likeliest fails. */
const MOST_RIVALS = 2

/**
 * The first of the other causes whose cure works: then that one it was. Where the cure of the likeliest works, too, and
 * costs keys, it stays the cause, and what keeps them is told first.
 */
function orRival(simulation: Simulation, tried: Tried): Tried {
  const { cause: own, follows, rivals } = tried.one
  for (const rival of rivals.slice(0, MOST_RIVALS)) {
    const trial = tryCures(simulation, { cause: rival, follows })
    if (!/^works/.test(trial.kind)) continue
    const later = own.remedy.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())
    const remedy = `${rival.remedy} For good, once the keys are saved: ${later}`
    const cause = tried.trial.kind === 'loses-keys' ? { ...own, remedy } : rival
    return { one: { cause, follows, rivals: [] }, trial }
  }
  return tried
}

function explainNow(simulation: Simulation): readonly Explained[] {
  const events = [...simulation.chronicle.unrepeated()]
  const setting = settingOf(simulation)
  const seen = createSeen(setting.edition)
  for (const event of events) observe(seen, event)
  return explain(situationAfter(seen, setting, events))
}

function troubleOf({ cause, follows }: Explained, trial: Trial): Trouble {
  const told = diagnosisOf({ cause, follows, until: null })
  return {
    ...told,
    remedy: warned(told.remedy, trial),
    follows: sayFollows(follows, cause.at),
    tried: sayTrial(trial, follows),
  }
}

/** What does not help is not called a cure, and what costs keys is not called one without a word of warning. */
function warned(remedy: string, { kind }: Trial): string {
  if (kind === 'fails') return `Not enough by itself: ${remedy}`
  const isTold = /copy|backup|save/i.test(remedy)
  return kind === 'loses-keys' && !isTold
    ? `Save the keys first, as this begins without them. ${remedy}`
    : remedy
}

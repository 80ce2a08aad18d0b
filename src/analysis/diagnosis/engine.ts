import { seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Recorded } from '../../world/trace/event.ts'
import { createFactsBuilder, type FactsBuilder } from './facts/builder.ts'
import { isUse, observe, toRunFacts } from './facts/collect.ts'
import type { DiagnosisContext, RunFacts, Start } from './facts/facts.ts'
import { quorumOf } from './facts/quorum.ts'
import { isOneOf } from './one-of.ts'
import { type Cause, chooseCauses, type Explained, groupFindings } from './ranking.ts'
import { RULES } from './registry.ts'
import { runRule } from './rule.ts'
import { unexplained } from './rules/unexplained.ts'
import { type Symptom, symptomsOf } from './symptom.ts'

/** A cause that hurt for a while; `until` is null when it still does. */
export interface Incident extends Explained {
  readonly until: number | null
  /** Whether the fault itself is still there at the end, though nobody suffers from it any more. */
  readonly isHarmless?: boolean
  /** As it was seen first. */
  readonly first: Explained
}

/**
 * What hurts in a situation, each thing under its one cause, and what was meant otherwise; nothing when all is
 * well.
 */
export function explain(facts: RunFacts): readonly Explained[] {
  const symptoms = symptomsOf(facts)
  const rules = symptoms.length === 0 ? RULES.filter(({ hasNotes }) => hasNotes) : RULES
  const causes = groupFindings(rules.map((rule) => runRule(rule, facts, symptoms))).map((cause) =>
    withQuorum(facts, symptoms, cause),
  )
  const chosen = chooseCauses(causes, symptoms)
  const reported = new Set(chosen.flatMap(({ follows }) => follows))
  const rest = symptoms.filter((one) => !reported.has(one))
  const unknownCauses = chooseCauses(groupFindings([runRule(unexplained, facts, rest)]), rest)
  const unhealthy = new Set([...chosen, ...unknownCauses].flatMap(({ cause }) => cause.machines))
  const notes = causes.filter(
    ({ isNote = false, machines, explains }) =>
      isNote && explains.length === 0 && !machines.some((machine) => unhealthy.has(machine)),
  )
  return [
    ...[...chosen, ...unknownCauses].sort((a, b) => rankOf(a) - rankOf(b)),
    ...notes.map((cause) => ({ cause, follows: [], alternatives: [] })),
  ]
}

/** Whether a cluster is affected, 0, or only a call that somebody made, 1: that one is told after it. */
const rankOf = ({ follows }: Pick<Explained, 'follows'>): number =>
  Number(follows.every(({ kind }) => isOneOf(kind, 'refused', 'rejected', 'unanswered')))

/** Who names why members did not start names why their cluster has no majority, if they would be one. */
function withQuorum(facts: RunFacts, symptoms: readonly Symptom[], cause: Cause): Cause {
  const { isProven = false, explains } = cause
  const kept = new Set(
    explains.filter(({ kind }) => isOneOf(kind, 'ended', 'not-started')).map((one) => one.machine),
  )
  if (!isProven || kept.size === 0) return cause
  const missed = symptoms.filter((symptom) => {
    if (explains.includes(symptom)) return false
    if (symptom.kind === 'waits') return isWaitedFor(facts, symptom.start, kept)
    if (symptom.kind !== 'no-quorum') return false
    const { present, missing, needed } = quorumOf(facts, symptom.clusterId)
    const back = missing.filter(({ machine = '' }) => kept.has(machine))
    return present.length + back.length >= needed
  })
  return missed.length === 0 ? cause : { ...cause, explains: [...explains, ...missed] }
}

/** Whether one of these machines was to register under the token of somebody who waits for more. */
function isWaitedFor(
  { documents }: RunFacts,
  { config, serving }: Start,
  kept: ReadonlySet<string>,
): boolean {
  if (config.discovery === '' || serving !== null) return false
  return [...kept].some((machine) => documents.get(machine)?.includes(config.discovery) === true)
}

/** By this a cause is known again. */
export const keyOf = ({ name, machine }: Cause): string => `${name} ${machine}`

/**
 * What hurt in the course of a run. It is looked at just before each thing that was done to it, before a fault ends, and at its end:
 * what a later step mended is told as over.
 */
export function findIncidents(
  events: readonly Recorded[],
  context: DiagnosisContext,
): readonly Incident[] {
  const builder = createFactsBuilder(context.edition)
  const found = new Map<string, Incident>()
  const explained = new Set<number>()
  let last = -seconds(1)
  for (const [place, recorded] of events.entries()) {
    const { t: now, event } = recorded
    const isFixing =
      event.kind === 'fault.healed' ||
      (event.kind === 'action.applied' && mayFix(event.does, builder))
    if (isFixing && now > last) {
      last = now
      const facts = toRunFacts(builder, { ...context, now, violated: [] }, events)
      const symptoms = symptomsOf(facts)
      // The events so far are copied only where something is to be explained.
      const past =
        symptoms.length === 0 ? [] : explain({ ...facts, events: events.slice(0, place) })
      note(
        found,
        explained,
        past.filter((one) => isNoticed(one, facts)),
        facts,
      )
    }
    observe(builder, recorded)
  }
  const facts = toRunFacts(builder, context, events)
  const present = explain(facts)
  note(found, explained, present, facts)
  const keys = new Set(present.map(({ cause }) => keyOf(cause)))
  return [...found.values()]
    .map((one) => {
      const isHarmless = one.until === null && !keys.has(keyOf(one.cause))
      return isHarmless ? { ...one, ...one.first, until: facts.now, isHarmless } : one
    })
    .sort((a, b) => rankOf(a) - rankOf(b))
}

/** Whether the fault itself that a cause names is still there, whoever suffers from it. */
const isInForce = ({ name, seq }: Cause, { cut, blocked, faults }: RunFacts): boolean =>
  (name === 'slow-disk' && faults.some((fault) => fault.seq === seq)) ||
  (name === 'partitioned' && [...cut.values()].some((fact) => fact.seq === seq)) ||
  (name === 'firewall' &&
    [...blocked.values()].some((places) => [...places.values()].some((fact) => fact.seq === seq)))

/** Commands mend what earlier ones were refused for; all other use of a cluster leaves it as it is. */
const mayFix = (does: Action, { failedCommands }: FactsBuilder): boolean =>
  !isUse(does) || (does.kind === 'etcdctl' && failedCommands.length > 0)

/** A cluster that stands still while nobody asks is being built or mended. */
function isNoticed({ cause, follows }: Explained, { failures }: RunFacts): boolean {
  // That a member is not there, or not yet, is no trouble once it is; so it is with who is let in later.
  if (
    isOneOf(cause.name, 'not-running', 'member-add-rejected', 'member-remove-rejected') ||
    follows.every(({ kind }) => kind === 'unanswered') ||
    (cause.name === 'unexplained' && follows.every(({ kind }) => kind === 'waits'))
  )
    return false
  const isQuiet = ({ kind }: Symptom): boolean => isOneOf(kind, 'no-quorum', 'unsteady', 'slow')
  return !follows.every(isQuiet) || failures.some(({ at }) => at >= cause.at)
}

const isWider = (cause: Cause, other: Cause): boolean =>
  cause.name === other.name && other.machines.every((machine) => cause.machines.includes(machine))

/** A cluster-wide problem shows on whichever member receives a request. */
const isSameProblem = (cause: Cause, other: Cause): boolean =>
  cause.name === other.name &&
  cause.problemKey !== undefined &&
  cause.problemKey === other.problemKey

/** Whether all that a cause has led to is still there, under another cause. */
const isStillFelt = ({ follows }: Explained, reported: readonly Explained[]): boolean =>
  follows.length > 0 &&
  follows.every(({ kind, machine, seq }) =>
    reported.some((one) =>
      one.follows.some((affected) => {
        return affected.kind === kind && affected.machine === machine && affected.seq === seq
      }),
    ),
  )

function note(
  found: Map<string, Incident>,
  explained: Set<number>,
  causes: readonly Explained[],
  facts: RunFacts,
): void {
  const { now, touchedAt } = facts
  // What has been explained once needs no guess later, when its cause is half mended.
  const reported = causes.filter(
    ({ cause, follows }) =>
      cause.name !== 'unexplained' || !follows.every(({ seq }) => explained.has(seq)),
  )
  for (const { cause, follows } of reported) {
    if (cause.name !== 'unexplained') for (const { seq } of follows) explained.add(seq)
  }
  const keys = new Set(reported.map(({ cause }) => keyOf(cause)))
  for (const [key, incident] of found) {
    if (incident.until !== null || keys.has(key) || isInForce(incident.cause, facts)) continue
    found.delete(key)
    const heir = reported.find(({ cause }) => isSameProblem(cause, incident.cause))
    if (heir !== undefined) {
      found.set(keyOf(heir.cause), incident)
      continue
    }
    // A cure that is half done changes the cause and mends nothing.
    if (isStillFelt(incident, reported)) continue
    // What is told of more machines by now is no trouble of its own.
    if (reported.some(({ cause }) => isWider(cause, incident.cause))) continue
    // What was done about it meanwhile is no part of it.
    const until = isOneOf(incident.cause.name, 'partitioned', 'firewall', 'slow-disk') ? touchedAt : now
    found.set(`${key} ${incident.first.cause.seq}`, { ...incident, ...incident.first, until })
  }
  for (const one of reported) {
    const key = keyOf(one.cause)
    const closed = `${key} ${one.cause.seq}`
    const first = (found.get(key) ?? found.get(closed))?.first ?? one
    found.delete(closed)
    found.set(key, { ...one, first, until: null })
  }
}

/**
 * Explains what went wrong in a run. etcd has no counterpart: a diagnosis sees the whole trace, a member only its part.
 *
 * 1. `facts/` folds the trace into `RunFacts`: etcd starts, member lists, faults and failed requests.
 * 2. `symptom.ts` derives the `Symptom`s: what an operator would notice, such as a member that exited.
 * 3. Each `DiagnosisRule` (`rule.ts`, `rules/`) returns `Finding`s: possible causes, each with the symptoms that it
 *    would explain and with `Fix`es (`fixes/`), which are data.
 * 4. `ranking.ts` merges equal findings and picks those that explain the most symptoms.
 * 5. `engine.ts` repeats this before each action that may have fixed something, so that past problems are reported too.
 *
 * `harness/run/fixes` verifies the fixes on forks of the run.
 *
 * To add a rule, export a `DiagnosisRule` from a new file in a topic folder of `rules/`, and add it to `RULES` in
 * `registry.ts`. Scenario files can then expect its names. `rules/storage/lost-disk.ts` is a short example. A rule may
 * match the output of the simulated programs, but never etcdsim's own messages.
 */

import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import type { SimTime } from '../../base/time.ts'
import type { Recorded } from '../../world/trace/event.ts'
import { findIncidents, type Incident } from './engine.ts'
import type { DiagnosisContext } from './facts/facts.ts'
import { commandOf } from './facts/rejected-requests.ts'
import { isOneOf } from './one-of.ts'
import type { Symptom } from './symptom.ts'
import { formatTime } from './text.ts'

/** A trouble with its one cause, said by someone who sees everything. */
export interface Diagnosis {
  /** Name of the cause: "quorum-lost". */
  readonly name: string
  /** Where it is put right. */
  readonly machine: string
  /** All machines that it is about, `machine` first. */
  readonly machines: readonly string[]
  /** The cause, in whole sentences. */
  readonly sentence: string
  /** The cure, in whole sentences. */
  readonly remedy: string
  /** What follows from it, each half a sentence; empty when nobody is hurt. */
  readonly follows: readonly string[]
  /** When it was over, or nobody suffered from it any more; null when it still hurts at the end. */
  readonly until: SimTime | null
  /** Numbers of the events that show it, rising. */
  readonly evidence: readonly number[]
}

/** What went wrong in a run, by time; empty when nothing did. */
export const diagnose = (
  events: readonly Recorded[],
  context: DiagnosisContext,
): readonly Diagnosis[] => findIncidents(events, context).map(toDiagnosis)

/** A cause with what follows from it, in words. */
export function toDiagnosis(incident: Omit<Incident, 'first' | 'alternatives'>): Diagnosis {
  const { cause, follows, until, isHarmless = false } = incident
  const { name, machine, machines, sentence, remedy, seq, evidence = [] } = cause
  const seqs = [seq, ...evidence, ...follows.map((one) => one.seq)].filter((one) => one > 0)
  return {
    name,
    machine,
    machines,
    sentence:
      until === null || isHarmless ? sentence : `${sentence} By ${formatTime(until)} it was over.`,
    remedy,
    follows: formatEffects(follows, cause.at),
    until,
    evidence: [...new Set(seqs)].sort((a, b) => a - b),
  }
}

/**
 * Formats the symptoms of a cause. Machines that fail in the same way share one line.
 *
 * @param since - The time of the cause.
 */
export function formatEffects(follows: readonly Symptom[], since: SimTime): readonly string[] {
  const groups = new Map<Symptom | Symptom['kind'], Symptom[]>()
  for (const one of follows.map((symptom) => sinceCause(symptom, since))) {
    const isShared = isOneOf(
      one.kind,
      'ended',
      'not-started',
      'waits',
      'apart',
      'unheard',
      'no-quorum',
      'forgotten',
    )
    const key = isShared ? one.kind : one
    groups.set(key, [...(groups.get(key) ?? []), one])
  }
  const lines = [...groups.values()].flatMap((all) => {
    const [first, ...others] = all.sort((a, b) => a.at - b.at)
    const machines = [...new Set(all.map(({ machine }) => machine))]
    return first === undefined ? [] : [formatSymptom(first, machines, others.at(-1)?.at)]
  })
  return [...new Set(lines)]
}

/** An etcd that had ended before for another reason is told of with the first end that this cause has led to. */
function sinceCause(symptom: Symptom, since: SimTime): Symptom {
  if (symptom.kind !== 'ended' || symptom.at >= since) return symptom
  return { ...symptom, at: symptom.ends.find((at) => at >= since) ?? symptom.at }
}

/**
 * What is complained about, as half a sentence about one machine or several.
 *
 * @param last When it began on the last of them.
 */
function formatSymptom(
  symptom: Symptom,
  machines: readonly string[],
  last: SimTime = symptom.at,
): string {
  const since = formatTime(symptom.at)
  const names = formatNameList(machines)
  const [has, its] = machines.length > 1 ? ['have', 'their'] : ['has', 'its']
  switch (symptom.kind) {
    case 'ended':
      return formatTime(last) === since
        ? `the etcd of ${names} ended at ${since}`
        : `the etcd of ${names} ended between ${since} and ${formatTime(last)}`
    case 'not-started':
      return `no etcd runs on ${names}`
    case 'no-quorum':
      return `no write and no change of members has succeeded since ${since}`
    case 'unsteady':
      return `the members have stood for election ${symptom.elections} times since ${since}`
    case 'slow':
      if (symptom.call !== undefined) return `"${symptom.call}" came to nothing at ${since}`
      return symptom.tookUs === 0
        ? 'every write waits, and heartbeats come late'
        : `a write takes ${formatElapsed(symptom.tookUs)}`
    case 'waits':
      return `${names} ${has} answered nobody since ${its} start at ${since}`
    case 'apart':
      return `${names} ${has} had a cluster of ${its} own since ${since}`
    case 'unheard':
      return `the others have called ${names} in vain since ${since}`
    case 'barred':
      return `${names} ${has} called ${symptom.to} in vain since ${since}`
    case 'refused':
      return `"${symptom.asked.id}" ${(symptom.asked.status ?? 0) >= 500 ? 'was refused' : `got ${symptom.asked.status ?? 'no connection'}`} at ${since}`
    case 'rejected':
      return `"${commandOf(symptom.command)}" ${symptom.command.output === '' ? 'printed nothing' : 'was refused'} at ${since}`
    case 'forgotten':
      return `${names} ${has} forgotten what had been written`
    case 'unanswered':
      return `"${symptom.id}" came to nothing at ${since}`
    case 'short-lived':
      return `${symptom.key.key} was to live for ${symptom.key.ttlSeconds} s and was gone after ${formatTime(symptom.key.livedUs)}`
    case 'violated':
      return `${symptom.invariant} is broken`
  }
}

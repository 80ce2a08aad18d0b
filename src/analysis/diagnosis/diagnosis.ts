/**
 * Explains what went wrong in a run. etcd has no counterpart: a member sees only its own part of
 * the trace.
 *
 * 1. `facts/` folds the trace into `RunFacts`: etcd starts, member lists, faults and failed
 *   requests.
 * 2. `symptom.ts` derives the `Symptom`s: what an operator would notice, such as a member that
 *   exited.
 * 3. Each `DiagnosisRule` (`rule.ts`, `rules/`) returns `Finding`s: possible causes, each with the
 *   events that show it (`statement.ts`), the symptoms that it would explain and advice (`fixes/`).
 * 4. `ranking.ts` merges equal findings and picks those that explain the most symptoms.
 * 5. `engine.ts` repeats this before each action that may have fixed something, so that resolved
 *   problems are reported too.
 *
 * `harness/run/explain` adds the problems that only a health check finds. `registry.ts` explains how
 * to add a rule.
 */

import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { formatProblems } from '../health/health-problems.ts'
import { findIncidents, type Incident } from './engine.ts'
import type { DiagnosisContext, Fact } from './facts/facts.ts'
import { formatCommand } from './facts/rejected-requests.ts'
import type { Fix } from './fixes/fix.ts'
import { isOneOf } from './one-of.ts'
import { type Symptom, symptomsOfKind } from './symptom.ts'
import { elide, formatTime } from './text.ts'

/** One problem in a run: its root cause, its effects and how to fix it. */
export interface Diagnosis {
  /** The stable name that scenario files can expect, such as "quorum-lost". */
  readonly name: string
  /** The machine on which to apply the fix. */
  readonly machine: string
  /** All machines involved, starting with `machine`. */
  readonly machines: readonly string[]
  /** The root cause, in complete sentences. */
  readonly cause: string
  /** Advice, which was not simulated. Null after a repair, and for a runbook once the effects have ended. */
  readonly fix: Fix | null
  /** The observed effects, one clause each. Empty if the problem has had no effect. */
  readonly effects: readonly string[]
  /**
   * When the problem was resolved or stopped having effects. Null if it persists at the end of the
   * run.
   */
  readonly resolvedAt: SimTime | null
  /** Sequence numbers of the events that show the cause and its effects, in ascending order. */
  readonly evidence: readonly number[]
}

/** Returns the problems in a run, or an empty array if there were none. */
export const diagnose = (
  events: readonly TraceRecord[],
  context: DiagnosisContext,
): readonly Diagnosis[] =>
  findIncidents(events, context).map((incident) =>
    toDiagnosis(incident, { at: context.now, seq: Infinity }),
  )

/** @param end - The end of the run. The problem may have been found on a fork that continued it. */
export function toDiagnosis(incident: Omit<Incident, 'first'>, end: Fact): Diagnosis {
  const { cause, effects, resolvedAt, seenAt, stoppedBy, isHarmless = false } = incident
  const { name, machine, machines, fix } = cause
  const cited = [...cause.cause.evidence, ...effects, ...(stoppedBy ? [stoppedBy] : [])]
  const own = cited.filter(({ seq }) => seq > 0 && seq <= end.seq)
  const continuation = cited.some(({ seq }) => seq > end.seq)
    ? ` This was found by letting the run continue after its end at ${formatTime(end.at)}.`
    : ''
  const isPast = resolvedAt !== null
  const isRepaired = isPast && !isHarmless && stoppedBy === undefined
  // The rules describe the state in which they run, in the present tense.
  const date =
    seenAt === undefined || isHarmless || isAboutCommand(incident)
      ? ''
      : `Just before ${formatTime(seenAt)}: `
  return {
    name,
    machine,
    machines,
    cause: `${date}${cause.cause.text}${formatEnding(incident, end)}${continuation}`,
    fix: isRepaired || (isPast && fix.kind === 'runbook') ? null : fix,
    effects: formatEffects(effects, cause.at, isPast),
    resolvedAt,
    evidence: [...new Set(own.map(({ seq }) => seq))].sort((a, b) => a - b),
  }
}

/** Whether a cause describes one failed command, which has its own time, rather than a state. */
const isAboutCommand = ({ cause, effects }: Omit<Incident, 'first'>): boolean =>
  effects.some(({ kind, seq }) => kind === 'command-failed' && seq === cause.seq)

function formatEnding(incident: Omit<Incident, 'first'>, end: Fact): string {
  const { resolvedAt, isHarmless, isUnconfirmed = false, stoppedBy } = incident
  if (resolvedAt === null) return ''
  if (isHarmless === true) return ' The fault is still active at the end of the run.'
  if (stoppedBy !== undefined)
    return ` This ended when ${stoppedBy.machine} went down at ${formatTime(stoppedBy.at)}.`
  // A command that succeeds does not show that the failed one would succeed now.
  if (isUnconfirmed || isAboutCommand(incident))
    return ` This was no longer observed ${resolvedAt < end.at ? `by ${formatTime(resolvedAt)}` : 'at the end of the run'}.`
  // The last evaluation of the rules does not show when the problem ended.
  return ` This was resolved ${resolvedAt < end.at ? `by ${formatTime(resolvedAt)}` : 'later in the run'}.`
}

/**
 * Formats the symptoms of a cause. Machines that fail in the same way share one line.
 *
 * @param since - The time of the cause.
 */
function formatEffects(
  effects: readonly Symptom[],
  since: SimTime,
  isPast: boolean,
): readonly string[] {
  const groups = new Map<Symptom | string, Symptom[]>()
  for (const symptom of effects.map((symptom) => dateFromCause(symptom, since))) {
    const isShared = isOneOf(
      symptom.kind,
      'exited',
      'not-started',
      'waiting',
      'separate-cluster',
      'peer-unreachable',
      'no-quorum',
      'data-lost',
    )
    const key =
      symptom.kind === 'unhealthy'
        ? `unhealthy ${symptom.problem.kind}`
        : isShared
          ? symptom.kind
          : symptom
    groups.set(key, [...(groups.get(key) ?? []), symptom])
  }
  const lines = [...groups.values()].flatMap((all) => {
    const [first, ...others] = all.sort((a, b) => a.at - b.at)
    const machines = [...new Set(all.map(({ machine }) => machine))]
    if (first?.kind === 'unhealthy')
      return formatProblems(symptomsOfKind(all, 'unhealthy').map(({ problem }) => problem))
    return first === undefined ? [] : [formatSymptom(first, machines, isPast, others.at(-1)?.at)]
  })
  return [...new Set(lines)]
}

/**
 * Adjusts an `exited` symptom that began before its cause (`since`), because etcd had already
 * exited for another reason. The symptom is dated by the first exit after the cause. If there is
 * none and etcd has started since then, the symptom becomes `waiting`.
 */
function dateFromCause(symptom: Symptom, since: SimTime): Symptom {
  if (symptom.kind !== 'exited' || symptom.at >= since) return symptom
  const { exited, running } = symptom
  const start = exited.find(({ exit }) => exit !== null && exit.at >= since)
  if (start === undefined && running !== undefined && running.at >= since)
    return { ...running, kind: 'waiting', start: running }
  return start?.exit == null ? symptom : { ...symptom, start, at: start.exit.at }
}

const LIFETIME_EFFECTS = {
  expired: 'expired',
  'reported-expired': 'was reported as expired by etcdctl',
  extended: 'still existed',
} as const

/**
 * Formats a symptom as a clause about one or more machines.
 *
 * @param last - When the symptom began on the last of the machines.
 */
function formatSymptom(
  symptom: Exclude<Symptom, { kind: 'unhealthy' }>,
  machines: readonly string[],
  isPast: boolean,
  last: SimTime = symptom.at,
): string {
  const since = formatTime(symptom.at)
  const when =
    formatTime(last) === since ? `at ${since}` : `between ${since} and ${formatTime(last)}`
  const names = formatNameList(machines)
  const tense = (present: string, past: string) => (isPast ? past : present)
  const have = tense('have', 'had')
  const has = machines.length > 1 ? have : tense('has', 'had')
  // The machines may have different errors, and only that of the first is quoted.
  const source = machines.length > 1 ? `${symptom.machine}: ` : ''
  switch (symptom.kind) {
    case 'exited':
      return `etcd on ${names} exited ${when}${quoteError(symptom.start.errorMessage, source)}`
    case 'not-started':
      return `etcd ${tense('is', 'was')} not running on ${names}${quoteError(symptom.errorMessage, source)}`
    case 'no-quorum':
      return `no write or membership change ${tense('has', 'had')} been committed${symptom.isAnotherActive ? ' in this cluster' : ''} since ${formatTime(symptom.idleSince)}`
    case 'frequent-elections':
      return `members ${have} started at least ${symptom.elections} elections since ${since}`
    case 'slow':
      if (symptom.call !== undefined) return `"${symptom.call}" failed at ${since}`
      return symptom.durationUs === 0
        ? `etcd warned of slow writes or late heartbeats at ${since}`
        : `a write ${tense('takes', 'took')} ${formatElapsed(symptom.durationUs)}`
    case 'waiting':
      return `${names} ${has} not served clients since starting ${when}`
    case 'separate-cluster':
      return `${names} ${has} been running separately from the rest of the cluster since ${formatTime(last)}`
    case 'peer-unreachable':
      return `the other members ${have} been unable to connect to ${names} since ${formatTime(last)}`
    case 'peer-blocked':
      return `${names} ${has} been unable to connect to ${symptom.to} since ${since}`
    case 'request-failed':
      return `"${symptom.request.label}" ${formatRequestFailure(symptom.request.status)} at ${since}`
    case 'command-failed':
      return `"${formatCommand(symptom.command)}" ${symptom.command.output === '' ? 'printed nothing' : 'failed'} at ${since}`
    case 'data-lost':
      return `${names} ${tense(machines.length > 1 ? 'run' : 'runs', 'ran')} without the data from before ${since}`
    case 'member-unavailable':
      return `"${symptom.label}", which was sent to ${names}, failed at ${since}`
    case 'expired-early':
      return `${symptom.key.key} had a TTL of ${symptom.key.ttlSeconds} s but expired after ${formatTime(symptom.key.livedUs)}`
    case 'lifetime':
      return `${symptom.anomaly.subject} ${LIFETIME_EFFECTS[symptom.anomaly.kind]} at ${since}`
    case 'violated':
      return `the invariant ${symptom.invariant} is violated`
  }
}

function formatRequestFailure(status: number | null): string {
  if (status === null) return 'could not connect'
  return status >= 500 ? 'was rejected' : `returned HTTP ${status}`
}

const quoteError = (message: string, source = ''): string =>
  message === '' ? '' : ` (${source}"${elide(message)}")`

import { seconds } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { createFactsBuilder, type FactsBuilder, type MachineFact } from './facts/builder.ts'
import { isClientTraffic, observeRecord, toRunFacts } from './facts/collect.ts'
import type { DiagnosisContext, EtcdStart, Fact, RunFacts } from './facts/facts.ts'
import { runningEtcdOn } from './facts/members.ts'
import { computeQuorum, type MissingMember } from './facts/quorum.ts'
import { withSettingSource } from './fixes/fix.ts'
import { withDataWarning, withQuorumPrecondition } from './fixes/runbooks.ts'
import { isOneOf } from './one-of.ts'
import {
  type Cause,
  chooseCauses,
  type Explanation,
  groupFindings,
  preferSpecific,
} from './ranking.ts'
import { NOTE_RULES, RULES, STARTUP_RULES } from './registry.ts'
import { runRule } from './rule.ts'
import { describeMissing } from './rules/quorum.ts'
import { unexplained } from './rules/unexplained.ts'
import { cite } from './statement.ts'
import {
  detectSymptoms,
  isFailedJoin,
  isMemberSymptom,
  type Symptom,
  type SymptomOf,
  symptomsOfKind,
} from './symptom.ts'

/** A cause and its effects over a period of the run. `resolvedAt` is null while the problem persists. */
export interface Incident extends Explanation {
  readonly resolvedAt: number | null
  /** Whether the fault is still active at the end of the run but no longer has any symptom. */
  readonly isHarmless?: boolean
  /** The shutdown or pause of the last of its machines, if that and no repair ended the symptoms. */
  readonly stoppedBy?: MachineFact | undefined
  /** Whether the symptoms have ended without the run showing a repair on every machine. */
  readonly isUnconfirmed?: boolean
  /** The time whose state the cause describes, if that is not the end of the run. */
  readonly seenAt?: number
  /** The explanation when the problem was first detected. */
  readonly first: Explanation & { readonly seenAt: number }
}

/**
 * Assigns each current symptom to one cause, and appends notes about likely misconfigurations that
 * have no symptom.
 */
export function explainSymptoms(facts: RunFacts): readonly Explanation[] {
  const symptoms = detectSymptoms(facts)
  const rules = symptoms.length === 0 ? NOTE_RULES : RULES
  const findings = rules.map((rule) => runRule(rule, facts, symptoms))
  // Collect the exits for which etcd logged why it rejected its configuration. A cause that is not
  // proven may not claim to explain those exits.
  const rejected = rules
    .flatMap((rule, index) => (STARTUP_RULES.includes(rule) ? (findings[index] ?? []) : []))
    .flatMap(({ isProven, explains }) => (isProven === true ? explains : []))
    .filter(({ kind }) => isOneOf(kind, 'exited', 'not-started'))
  const causes = groupFindings(preferSpecific(findings)).map((cause) =>
    cause.isProven === true
      ? withQuorumEffects(facts, symptoms, cause)
      : { ...cause, explains: cause.explains.filter((symptom) => !rejected.includes(symptom)) },
  )
  const candidates = causes.map((cause) =>
    symptomsOfKind(cause.explains, 'no-quorum').reduce(
      (known, loss) => withDecidingFault(facts, known, loss),
      cause,
    ),
  )
  const chosen = chooseCauses(candidates, symptoms).map(({ cause, effects }) => ({
    cause: withCaveats(facts, { ...cause, fix: withQuorumPrecondition(facts, cause.fix) }),
    effects,
  }))
  const reported = new Set(chosen.flatMap(({ effects }) => effects))
  // An invariant violation that no cause explains is reported only if some cause is reported too. A
  // reader could otherwise mistake that cause for the violation's explanation.
  const rest = symptoms.filter(
    (symptom) => !reported.has(symptom) && (symptom.kind !== 'violated' || chosen.length > 0),
  )
  const unknownCauses = chooseCauses(groupFindings([runRule(unexplained, facts, rest)]), rest)
  const unhealthy = new Set([...chosen, ...unknownCauses].flatMap(({ cause }) => cause.machines))
  const notes = causes.filter(
    ({ isNote = false, machines, explains }) =>
      isNote && explains.length === 0 && !machines.some((machine) => unhealthy.has(machine)),
  )
  const specific = notes.filter(({ isGeneral }) => isGeneral !== true)
  return [
    ...[...chosen, ...unknownCauses].sort((a, b) => rankOf(a) - rankOf(b)),
    ...(specific.length > 0 ? specific : notes).map((cause) => ({
      cause: withCaveats(facts, cause),
      effects: [],
    })),
  ]
}

const withCaveats = (facts: RunFacts, cause: Cause): Cause => ({
  ...cause,
  fix: withDataWarning(facts, withSettingSource(facts, cause.machine, cause.fix)),
})

/**
 * Sort key: a violated invariant comes first, then a lost quorum, then other problems of members,
 * and last those that only fail a client request or have no effect. Waiting for other machines comes
 * after the problems of those machines.
 */
function rankOf({ cause, effects }: Explanation): number {
  if (cause.name === 'incomplete-cluster') return 2.5
  const kinds = effects.map(({ kind }) => kind)
  if (
    kinds.every((kind) => isOneOf(kind, 'request-failed', 'command-failed', 'member-unavailable'))
  )
    return 3
  if (kinds.every((kind) => kind === 'violated')) return 0
  return kinds.includes('no-quorum') ? 1 : 2
}

/**
 * Handles a cause that claims a quorum which was lost through a fault on another machine. If the
 * cause has taken a member too, it mentions that fault. Otherwise it does not explain the loss.
 */
function withDecidingFault(facts: RunFacts, cause: Cause, loss: SymptomOf<'no-quorum'>): Cause {
  if (cause.name === 'quorum-lost') return cause
  const { missing } = computeQuorum(facts, loss.clusterId)
  const isOwn = ({ machine = '' }: MissingMember) => cause.machines.includes(machine)
  const faulty = missing.filter(
    (member) =>
      !isOwn(member) && isOneOf(member.reason, 'off', 'paused', 'partitioned', 'disk-lost'),
  )
  if (!faulty.some(({ seq }) => seq === loss.seq)) return cause
  return missing.some(isOwn)
    ? {
        ...cause,
        cause: cite(
          cause,
        )`${cause.cause} There is no quorum, because in addition ${describeMissing(facts, faulty)}.`,
      }
    : { ...cause, explains: cause.explains.filter((symptom) => symptom !== loss) }
}

/**
 * A proven cause that keeps members from starting also explains the missing quorum, if those members
 * would complete it.
 */
function withQuorumEffects(facts: RunFacts, symptoms: readonly Symptom[], cause: Cause): Cause {
  const { explains } = cause
  const stopped = new Set(
    explains
      .filter(({ kind }) => isOneOf(kind, 'exited', 'not-started'))
      .map((symptom) => symptom.machine),
  )
  if (stopped.size === 0) return cause
  const missed = symptoms.filter((symptom) => {
    if (explains.includes(symptom)) return false
    if (symptom.kind === 'waiting') return isWaitingForMachines(facts, symptom.start, stopped)
    if (symptom.kind !== 'no-quorum') return false
    const { present, missing, needed } = computeQuorum(facts, symptom.clusterId)
    const back = missing.filter(
      ({ machine = '', reason }) => stopped.has(machine) && reason !== 'removed',
    )
    return present.length + back.length >= needed
  })
  const loss = missed.find(({ kind }) => kind === 'no-quorum')
  const joiners = symptoms.filter(
    (symptom) => isFailedJoin(symptom) && symptom.at >= (loss?.at ?? Infinity),
  )
  return { ...cause, explains: [...new Set([...explains, ...missed, ...joiners])] }
}

/**
 * Whether a member is still bootstrapping, and one of the given machines has the same discovery
 * URL.
 */
function isWaitingForMachines(
  { userData }: RunFacts,
  { config, servingSince }: EtcdStart,
  stopped: ReadonlySet<string>,
): boolean {
  if (config.discovery === '' || servingSince !== null) return false
  return [...stopped].some((machine) => userData.get(machine)?.includes(config.discovery) === true)
}

/** Identifies a cause across evaluations at different times. */
export const causeKey = ({ name, machine }: Cause): string => `${name} ${machine}`

/**
 * Returns the problems that persist at the end of a run, followed by those that a later step resolved.
 *
 * The rules are evaluated just before each action that may fix something, just before each fault
 * heals, and at the end of the run.
 */
export function findIncidents(
  events: readonly TraceRecord[],
  context: DiagnosisContext,
): readonly Incident[] {
  const builder = createFactsBuilder(context)
  const incidents = new Map<string, Incident>()
  const explained = new Set<number>()
  let last = -seconds(1)
  for (const [index, recorded] of events.entries()) {
    const { t: now, event } = recorded
    const isFixing =
      event.kind === 'fault.healed' ||
      (event.kind === 'action.applied' && mayFix(event.action, builder))
    if (isFixing && now > last) {
      last = now
      const facts = toRunFacts(builder, { ...context, now, violated: [], members: null }, events)
      const symptoms = detectSymptoms(facts)
      // Copy the trace prefix only if there is a symptom to explain.
      const past =
        symptoms.length === 0 ? [] : explainSymptoms({ ...facts, events: events.slice(0, index) })
      updateIncidents(
        incidents,
        explained,
        past.filter((explanation) => isReportable(explanation, facts)),
        facts,
      )
    }
    observeRecord(builder, recorded)
  }
  const facts = toRunFacts(builder, context, events)
  const present = explainSymptoms(facts)
  updateIncidents(incidents, explained, present, facts)
  const keys = new Set(present.map(({ cause }) => causeKey(cause)))
  return [...incidents.values()]
    .flatMap((incident) => {
      if (incident.resolvedAt !== null || keys.has(causeKey(incident.cause))) return incident
      const harmless = { ...incident, ...incident.first, resolvedAt: facts.now, isHarmless: true }
      return isFaultActive(incident.cause, facts) ? harmless : []
    })
    .sort(
      (a, b) =>
        Number(a.resolvedAt !== null) - Number(b.resolvedAt !== null) || rankOf(a) - rankOf(b),
    )
}

/** Whether the injected fault behind a cause is still active, with or without symptoms. */
const isFaultActive = ({ isInjectedFault = false, seq }: Cause, facts: RunFacts): boolean =>
  isInjectedFault && isActive(seq, facts)

const isActive = (seq: Fact['seq'], { partitionedLinks, blocked, faults }: RunFacts): boolean =>
  [
    ...faults,
    ...partitionedLinks.values(),
    ...[...blocked.values()].flatMap((dials) => [...dials.values()]),
  ].some((fact) => fact.seq === seq)

/**
 * Key reads and writes fix nothing, except that an etcdctl command may fix what made an earlier one
 * fail.
 */
const mayFix = (action: Action, { failedCommands }: FactsBuilder): boolean =>
  !isClientTraffic(action) || (action.kind === 'etcdctl' && failedCommands.length > 0)

/**
 * Whether a mid-run problem is worth reporting. An outage in which no request failed is not: the
 * cluster is probably being set up or repaired.
 */
function isReportable({ cause, effects }: Explanation, { failures }: RunFacts): boolean {
  if (
    cause.isNormalDuringSetup === true ||
    effects.every(({ kind }) => kind === 'member-unavailable')
  )
    return false
  const isQuiet = ({ kind }: Symptom): boolean =>
    isOneOf(kind, 'no-quorum', 'frequent-elections', 'slow')
  return !effects.every(isQuiet) || failures.some(({ at }) => at >= cause.at)
}

const isSuperset = (cause: Cause, other: Cause): boolean =>
  cause.name === other.name && other.machines.every((machine) => cause.machines.includes(machine))

/**
 * Returns true if two causes are the same cluster-wide problem, which may appear on a different
 * member each time.
 */
const isSameProblem = (cause: Cause, other: Cause): boolean =>
  cause.name === other.name &&
  cause.problemKey !== undefined &&
  cause.problemKey === other.problemKey

/** Whether every effect of an incident persists and is now one of these. */
const effectsPersist = ({ effects }: Explanation, reported: readonly Explanation[]): boolean =>
  effects.length > 0 &&
  effects.every(({ kind, machine, seq }) =>
    reported.some((explanation) =>
      explanation.effects.some((affected) => {
        return affected.kind === kind && affected.machine === machine && affected.seq === seq
      }),
    ),
  )

/** Returns the shutdown or pause that has ended an incident, if all its effects were on machines that are down. */
function findStop({ down }: RunFacts, { cause, effects }: Explanation): MachineFact | undefined {
  const isHidden = (symptom: Symptom) =>
    isMemberSymptom(symptom) &&
    symptom.kind !== 'no-quorum' &&
    symptom.seq < (down.get(symptom.machine)?.seq ?? 0)
  if (!down.has(cause.machine) || !effects.every(isHidden)) return undefined
  return [...down]
    .filter(([own]) => [cause, ...effects].some(({ machine }) => machine === own))
    .map(([machine, stop]) => ({ ...stop, machine }))
    .sort((a, b) => b.seq - a.seq)[0]
}

/** Whether every member that a problem kept from serving does so now, and all its faults have ended. */
const isRepaired = (facts: RunFacts, { cause, effects }: Explanation): boolean =>
  symptomsOfKind(effects, 'exited', 'not-started', 'waiting').every(
    ({ machine }) => runningEtcdOn(facts, machine)?.servingSince != null,
  ) && !cause.cause.evidence.some(({ seq }) => cause.isInjectedFault && isActive(seq, facts))

function updateIncidents(
  incidents: Map<string, Incident>,
  explained: Set<number>,
  causes: readonly Explanation[],
  facts: RunFacts,
): void {
  const { now, lastActionAt } = facts
  // Do not report a symptom as unexplained if it was explained earlier: its cause may be partly
  // fixed.
  const reported = causes.filter(
    ({ cause, effects }) =>
      cause.isUnexplained !== true || !effects.every(({ seq }) => explained.has(seq)),
  )
  for (const { cause, effects } of reported) {
    if (cause.isUnexplained !== true) for (const { seq } of effects) explained.add(seq)
  }
  const keys = new Set(reported.map(({ cause }) => causeKey(cause)))
  for (const [key, incident] of incidents) {
    if (incident.resolvedAt !== null || keys.has(key) || isFaultActive(incident.cause, facts))
      continue
    // The cause is gone, but its effects are not: a later evaluation shows what became of them.
    if (effectsPersist(incident, causes) && !effectsPersist(incident, reported)) continue
    incidents.delete(key)
    const successor = reported.find(({ cause }) => isSameProblem(cause, incident.cause))
    if (successor !== undefined) {
      incidents.set(causeKey(successor.cause), incident)
      continue
    }
    // A partial fix changes the cause without resolving the problem.
    if (effectsPersist(incident, reported)) continue
    // The problem has spread to more machines and is reported once, for all of them.
    if (reported.some(({ cause }) => isSuperset(cause, incident.cause))) continue
    // The problem persists on some of its machines.
    const remainder = reported.find(
      ({ cause }) =>
        cause.name === incident.cause.name && incident.cause.machines.includes(cause.machine),
    )
    if (remainder !== undefined) {
      if (!incidents.has(causeKey(remainder.cause)))
        incidents.set(causeKey(remainder.cause), incident)
      continue
    }
    // An injected fault ends when it is healed. Report it as first detected, before any attempt to
    // fix it.
    const resolvedAt = incident.cause.isInjectedFault === true ? lastActionAt : now
    incidents.set(`${key} ${incident.first.cause.seq}`, {
      ...incident,
      ...incident.first,
      resolvedAt,
      stoppedBy: findStop(facts, incident),
      isUnconfirmed: !isRepaired(facts, incident.first),
    })
  }
  for (const explanation of reported) {
    const key = causeKey(explanation.cause)
    // Of several causes with the same name and machine, the first is reported.
    if (reported.find(({ cause }) => causeKey(cause) === key) !== explanation) continue
    const closed = `${key} ${explanation.cause.seq}`
    const first = (incidents.get(key) ?? incidents.get(closed))?.first ?? {
      ...explanation,
      seenAt: now,
    }
    incidents.delete(closed)
    incidents.set(key, { ...explanation, first, resolvedAt: null })
  }
}

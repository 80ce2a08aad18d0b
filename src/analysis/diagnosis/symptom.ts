import { type Micros, type SimTime, seconds } from '../../base/time.ts'
import type {
  ClientRequest,
  Fact,
  FailedCommand,
  Listed,
  RunFacts,
  ShortLived,
  Start,
  StartStep,
  StartupFailure,
} from './facts/facts.ts'
import { lastOn, mainClusterId, membersOf, ownerOf, runningOn } from './facts/members.ts'
import { type Missing, quorumOf, removedFrom, strangers } from './facts/quorum.ts'
import { blockedIn, blockedPlace, isHeard, isProxyOfNobody } from './facts/reachability.ts'
import { foundedAgain } from './facts/rebootstrap.ts'
import { deafened, refusedChange, rejected } from './facts/rejected-requests.ts'
import { strayed } from './facts/separate-cluster.ts'
import { isOneOf } from './one-of.ts'

/** What somebody on the spot would complain about now. */
export type Symptom = Fact & { readonly machine: string } & (
    | {
        readonly kind: 'ended'
        readonly start: Start
        /** When, each time: it may have been started again. */
        readonly ends: readonly SimTime[]
      }
    /** No etcd has read its settings there; `words`: why, as far as anybody says. */
    | { readonly kind: 'not-started'; readonly byHand: StartStep | null; readonly words: string }
    | { readonly kind: 'no-quorum'; readonly clusterId: string }
    | { readonly kind: 'unsteady'; readonly clusterId: string; readonly elections: number }
    /** `call`: the one that came to nothing for it, if one did. */
    | {
        readonly kind: 'slow'
        readonly clusterId: string
        readonly tookUs: Micros
        readonly call?: string
      }
    | { readonly kind: 'waits'; readonly start: Start }
    | { readonly kind: 'apart'; readonly start: Start }
    | { readonly kind: 'unheard'; readonly listed: Listed }
    | { readonly kind: 'barred'; readonly to: string }
    | { readonly kind: 'refused'; readonly asked: ClientRequest }
    /** etcdctl was told what is wrong. */
    | { readonly kind: 'rejected'; readonly command: FailedCommand }
    /** It has founded its cluster once more, beside one who remembers it. */
    | { readonly kind: 'forgotten'; readonly start: Start }
    /** A call to a member that the others go on without. */
    | { readonly kind: 'unanswered'; readonly id: string; readonly missing: Missing }
    | { readonly kind: 'short-lived'; readonly key: ShortLived }
    | { readonly kind: 'violated'; readonly invariant: string }
  )

type Of<K extends Symptom['kind']> = Extract<Symptom, { readonly kind: K }>

/** All complaints, in the order in which they began; none when all is well. */
export function symptomsOf(facts: RunFacts): readonly Symptom[] {
  const { starts, now, violated, shortLived } = facts
  const machines = new Set(starts.map(({ machine }) => machine))
  return [
    ...[...machines].flatMap((machine) => endedOn(facts, machine)),
    ...notStarted(facts),
    ...[...facts.lists.keys()].flatMap((clusterId) => ofCluster(facts, clusterId)),
    ...starts.flatMap((start) => (isWaiting(facts, start) ? [{ ...start, ...waits(start) }] : [])),
    ...strayed(facts).map((start) => {
      // It may have looked for the others for long before it founded its own.
      return { ...start, at: start.serving ?? start.at, kind: 'apart' as const, start }
    }),
    ...refused(facts),
    ...rejected(facts).map((one) => ({ ...one, kind: 'rejected' as const })),
    ...foundedAgain(facts).flatMap(({ start, witness, isAlone }) =>
      (witness === undefined && !isAlone) || start.end !== null
        ? []
        : [{ ...start, kind: 'forgotten' as const, start }],
    ),
    ...shortLived.map((key) => ({ ...key, kind: 'short-lived' as const, machine: '', key })),
    ...violated.map((one) => ({ ...one, kind: 'violated' as const, machine: '' })),
  ]
    .filter(({ at }) => at <= now)
    .sort((a, b) => a.at - b.at || a.seq - b.seq)
}

const waits = (start: Start) => ({ kind: 'waits' as const, start })

/** An etcd ended by itself, and none has served on that machine since. */
function endedOn({ starts, down }: RunFacts, machine: string): readonly Of<'ended'>[] {
  if (down.has(machine)) return []
  const own = starts.filter((start) => start.machine === machine)
  const served = own.findLastIndex(({ serving, end }) => serving !== null && end === null)
  const start = own.slice(served + 1).find(({ end }) => end !== null && !end.violationExpected)
  // Whoever was stopped on purpose afterwards is missed by nobody.
  if (start?.end == null || own.at(-1)?.end?.violationExpected === true) return []
  const ends = own.slice(served + 1).flatMap(({ end }) => (end === null ? [] : [end.at]))
  return [{ kind: 'ended', machine, start, ends, at: start.end.at, seq: start.end.seq }]
}

/** Longer than any election takes, and any start. */
const TIMEOUT_US = seconds(5)

/** Flaws of user-data that keep etcd from being started at all. */
const NEVER_STARTED = /_NEVER_STARTED$/
const FAILED_UNIT = /^(?:Failed to start .*|[\w@.-]*etcd[\w@.-]*: .*)/

/** Whether a machine's user-data name a unit of etcd, wherever it stands. */
const wantsEtcd = ({ documents }: RunFacts, machine: string): boolean =>
  /name: *["']?etcd2?\.service/.test(documents.get(machine) ?? '')

/** No etcd has come so far as to read its settings. */
function notStarted(facts: RunFacts): readonly Of<'not-started'>[] {
  const { startupFailures, flaws, unitErrors, unprepared, wanted, standIns } = facts
  const { starts, down, now } = facts
  const first = new Map<string, Of<'not-started'>>()
  const note = (machine: string, { at, seq }: Fact, words: string, by?: StartupFailure): void => {
    const isThere = starts.some((start) => start.machine === machine)
    if (first.has(machine) || isThere || down.has(machine)) return
    const byHand = by?.byHand ?? null
    first.set(machine, { kind: 'not-started', machine, at, seq, byHand, words })
  }
  for (const one of startupFailures) note(one.machine, one, one.words, one)
  for (const [machine, one] of standIns) note(machine, one, '')
  for (const [machine, errors] of unitErrors) {
    const isWanted = wantsEtcd(facts, machine)
    const refusal = errors.find(({ text }) => text.startsWith('Failed to apply cloud-config'))
    if (isWanted && refusal !== undefined) note(machine, refusal, refusal.text)
    const isOfEtcd = errors.some(({ text }) => /etcd/.test(text))
    const line = errors.find(({ text }) => FAILED_UNIT.test(text))
    if (isOfEtcd && line !== undefined) note(machine, line, line.text)
  }
  for (const [machine, fact] of unprepared) note(machine, fact, '')
  for (const [machine, fact] of wanted) {
    if (now - fact.at >= TIMEOUT_US) note(machine, fact, '')
  }
  for (const flaw of flaws) {
    const isLeftOut =
      /_(?:UNKNOWN_KEY|WRONG_TYPE)$/.test(flaw.code) && wantsEtcd(facts, flaw.machine)
    const isOfEtcd =
      NEVER_STARTED.test(flaw.code) && /etcd/.test(String(flaw.data.unit ?? flaw.data.value))
    if (isOfEtcd || (isLeftOut && now - flaw.at >= TIMEOUT_US)) note(flaw.machine, flaw, '')
  }
  return [...first.values()]
}

function ofCluster(facts: RunFacts, clusterId: string): readonly Symptom[] {
  const { now, failures } = facts
  const quorum = quorumOf(facts, clusterId)
  const { needed, present, missing, members } = quorum
  const [one] = present
  if (one !== undefined && present.length >= needed) {
    return [
      ...unsteady(facts, one),
      ...slow(facts, one),
      ...unheard(facts, clusterId),
      ...blockedIn(facts, clusterId).map((one) => ({ ...one, kind: 'barred' as const })),
      ...[...missing, ...removedFrom(facts, clusterId)].flatMap((gone) => {
        return unanswered(facts, gone)
      }),
      ...strangers(facts, quorum).map((start) => ({
        ...start,
        kind: 'apart' as const,
        start,
      })),
    ]
  }
  const lostBy = missing[members.length - needed]
  if (lostBy === undefined || now - lostBy.at < TIMEOUT_US) return []
  // Where nobody is left, nobody complains unless somebody asks.
  const isAsked = ({ at, url }: RunFacts['failures'][number]): boolean => {
    const owner = ownerOf(facts, url) ?? ''
    const isGone = missing.some(({ machine }) => machine === owner)
    return at >= lostBy.at && isGone && runningOn(facts, owner) === undefined
  }
  const isMissed = one !== undefined || failures.some(isAsked)
  const hasServed = facts.starts.some((own) => own.clusterId === clusterId && own.serving !== null)
  // A cluster that has never been one, beside another: its member waits, and no write is missed.
  if (!hasServed && mainClusterId(facts) !== '') {
    return one === undefined || isWaiting(facts, one) ? [] : [{ ...one, ...waits(one) }]
  }
  const machine = one?.machine ?? lostBy.machine ?? ''
  return isMissed ? [{ kind: 'no-quorum', machine, clusterId, at: lostBy.at, seq: lostBy.seq }] : []
}

/** The last thing that somebody asked of a member that is not there came to nothing. */
function unanswered(facts: RunFacts, missing: Missing): readonly Of<'unanswered'>[] {
  const { machine, why } = missing
  if (machine === undefined || !isOneOf(why, 'off', 'stopped', 'paused', 'partitioned', 'removed'))
    return []
  // Who ended by itself is complained about as such.
  if (lastOn(facts, machine)?.end?.violationExpected === false) return []
  const failure = facts.failures.findLast(({ url }) => ownerOf(facts, url) === machine)
  if (failure === undefined || failure.at < missing.at) return []
  const { at, seq, id } = failure
  return [{ kind: 'unanswered', at, seq, machine, id, missing }]
}

/** So many elections after the last change from outside are no coincidence. */
const MANY_ELECTIONS = 3

function unsteady(
  { leaders, touchedAt, now }: RunFacts,
  { clusterId, machine }: Start,
): readonly Of<'unsteady'>[] {
  const known = leaders.get(clusterId)
  if (known === undefined) return []
  const calmFrom = touchedAt + TIMEOUT_US
  const elections = known.elections.filter((at) => at > calmFrom)
  const last = elections.at(-1) ?? 0
  const [at] = elections
  if (at === undefined || elections.length < MANY_ELECTIONS || now - last > seconds(20)) return []
  return [{ kind: 'unsteady', machine, clusterId, elections: elections.length, at, seq: known.seq }]
}

/** A disk that needs longer than a heartbeat for a write makes everybody wait. */
function slow(facts: RunFacts, start: Start): readonly Of<'slow'>[] {
  const { clusterId, config, serving } = start
  const { overloaded, syncUs, edition, slowWrite } = facts
  const took = { kind: 'slow', clusterId, tookUs: slowWrite?.tookUs ?? 0 } as const
  const members = facts.starts.filter((one) => one.clusterId === clusterId && one.end === null)
  const warned = members.flatMap(({ machine }) => {
    const fact = overloaded.get(machine)
    return fact === undefined ? [] : [{ ...fact, machine }]
  })
  const [first] = warned.sort((a, b) => a.at - b.at)
  if (first !== undefined) return [{ ...first, ...took }]
  if (slowWrite !== null)
    return [{ ...took, machine: slowWrite.via, at: slowWrite.at, seq: slowWrite.seq }]
  const vain = callInVain(facts)
  if (vain !== undefined) {
    const { at, seq, id: call, slowed } = vain
    // Whoever has a disk of its own speed tells whether the cluster works.
    const { machine } = members.find((one) => one.machine !== slowed) ?? start
    return [{ ...took, at, seq, call, machine }]
  }
  const isSlow = edition === '3.4' && members.length > 1 && syncUs >= 5 * config.heartbeatUs
  if (!isSlow || serving === null) return []
  return [{ ...took, machine: start.machine, at: serving, seq: start.seq }]
}

/** The last call that came to nothing since a step has slowed a disk; undefined when a write went well later. */
function callInVain({ faults, failures, wroteAt }: RunFacts) {
  const fault = faults.find(({ does }) => does.kind === 'slow-disk')
  const last = failures.at(-1)
  const isOpen = fault !== undefined && last !== undefined && last.at >= Math.max(fault.at, wroteAt)
  return isOpen && 'machine' in fault.does ? { ...last, slowed: fault.does.machine } : undefined
}

/**
 * It runs, and has served nobody for longer than any start takes; who calls in vain, or finds another etcd in its
 * data directory, is noticed earlier.
 */
function isWaiting(facts: RunFacts, start: Start): boolean {
  const { now, down, blocked, starts } = facts
  const { end, serving, at, config, machine } = start
  if (isProxyOfNobody(facts, start)) return true
  if (config.begins === 'proxy' || down.has(machine)) return false
  const isLockedOut = starts.some(
    (one) =>
      one.machine === machine &&
      one.end === null &&
      one.seq < start.seq &&
      one.config.dataDir === config.dataDir,
  )
  const timeoutUs = blocked.has(machine) || isLockedOut ? TIMEOUT_US : seconds(25)
  return end === null && serving === null && now - at >= timeoutUs
}

/** The list names a peer address at which the member does not listen. */
function unheard(facts: RunFacts, clusterId: string): readonly Of<'unheard'>[] {
  const members = membersOf(facts, clusterId)
  if (members.length < 2) return []
  return members.flatMap((listed): readonly Of<'unheard'>[] => {
    const start = facts.starts.findLast(
      (one) => one.id === listed.id && one.clusterId === clusterId && one.end === null,
    )
    if (start === undefined || listed.url === '') return []
    const { at, seq, machine } = start
    return isHeard(facts, listed, start) ? [] : [{ kind: 'unheard', at, seq, machine, listed }]
  })
}

/** Answers that speak of settings. Silence and errors of a cluster are effects of something else. */
function refused(facts: RunFacts): readonly Of<'refused'>[] {
  const { refusals, starts } = facts
  return [...refusals, ...deafened(facts)].flatMap((asked): readonly Of<'refused'>[] => {
    const { at, seq, via, url, failure, status } = asked
    if (status !== null && status >= 500) {
      const machine = refusedChange(facts, asked)
      return machine === undefined ? [] : [{ kind: 'refused', at, seq, machine, asked }]
    }
    const machine = ownerOf(facts, url) ?? via
    const isAlive = runningOn(facts, machine) !== undefined
    const isBlocked = blockedPlace(facts, asked) !== undefined
    const isUnknown = !starts.some((start) => start.machine === machine)
    const isHeld = failure === 'refused' ? isAlive || isUnknown : isBlocked
    return failure === null || isHeld ? [{ kind: 'refused', at, seq, machine, asked }] : []
  })
}

/** The symptoms of these machines. */
export const on = (
  symptoms: readonly Symptom[],
  ...machines: readonly string[]
): readonly Symptom[] => symptoms.filter(({ machine }) => machines.includes(machine))

/** Ends by themselves, and with them what never began. */
export const endings = (symptoms: readonly Symptom[]): readonly Of<'ended'>[] =>
  symptoms.filter((one): one is Of<'ended'> => one.kind === 'ended')

/** Whether a machine's last etcd still runs. */
export const isRunning = (facts: RunFacts, machine: string): boolean =>
  lastOn(facts, machine)?.end === null

/** Failures that an address or a token can explain. */
export const isConnectivitySymptom = ({ kind }: Symptom): boolean =>
  isOneOf(kind, 'ended', 'waits', 'apart', 'unheard', 'no-quorum', 'refused')

type TimingSymptom = Extract<Symptom, { readonly kind: 'unsteady' | 'slow' }>

export const timingSymptoms = (symptoms: readonly Symptom[]): readonly TimingSymptom[] =>
  symptoms.filter((one): one is TimingSymptom => one.kind === 'unsteady' || one.kind === 'slow')

/** The symptoms of these machines that a failed bootstrap can explain: not those of a cluster that works. */
export const bootSymptoms = (
  symptoms: readonly Symptom[],
  ...machines: readonly string[]
): readonly Symptom[] =>
  on(symptoms, ...machines).filter(
    ({ kind }) => !isOneOf(kind, 'barred', 'refused', 'unheard', 'unsteady', 'slow'),
  )

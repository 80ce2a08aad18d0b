// Chooses the entries of the troubleshooting page to which a report links.

import type { HealthProblem } from '../../analysis/health/health-problems.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isHealthy, isSplit } from '../engine/assertions/state.ts'
import type { FailureFacts } from '../engine/failure.ts'
import { type RunView, recordsOf } from '../engine/run-view.ts'
import { SYMPTOM_HEADINGS, TROUBLESHOOTING_HEADINGS } from './troubleshooting-headings.ts'

/** An entry of the troubleshooting page. */
export interface TroubleshootingEntry {
  /** The text of etcd's message or the symptom, as the entry's heading has it. */
  readonly message: string
  /** The fragment that leads to the entry in docs/troubleshooting/README.md. */
  readonly anchor: string
}

const ENTRIES_BY_LENGTH = Object.entries(TROUBLESHOOTING_HEADINGS)
  .map(([message, anchor]) => ({ message, anchor }))
  .sort((a, b) => b.message.length - a.message.length)

/** Returns the entry with the longest message that occurs in a text. */
export const findEntry = (text: string): TroubleshootingEntry | undefined =>
  ENTRIES_BY_LENGTH.find(({ message }) => text.includes(message))

/** What a program has printed, in a row of a report. */
export interface Message {
  readonly machine: string
  readonly text: string
  readonly firstAt: SimTime
  readonly lastAt: SimTime
  /** `step` is the error of a failed step, or what etcd has logged about it. `success` is another step's output. */
  readonly source: 'success' | 'step' | 'exit' | 'log'
}

type Symptom = keyof typeof SYMPTOM_HEADINGS

const ELECTIONS = 'The leader changes again and again'

const MAX_MESSAGE_LINKS = 2
/** After an election, the members need a moment to follow the new leader. */
const RECENT_US = seconds(1)

/**
 * Links to the entries for the latest messages that still matter, and to the entry for the state.
 * @param messages Latest first.
 */
export function chooseLinks(
  run: RunView,
  failures: readonly FailureFacts[],
  messages: readonly Message[],
): readonly TroubleshootingEntry[] {
  // What etcd has printed before it last opened its ports has not kept it from starting.
  const isStillFailing = ({ machine, lastAt }: Message) =>
    run.healthProblems()?.some((one) => one.machine === machine && one.kind !== 'stopped') &&
    lastAt >= (recordsOf(run, 'server.listening', machine).at(-1)?.t ?? 0)
  // In a healthy cluster, a step that has failed no longer matters once a later one has succeeded.
  const resolvedAt = isHealthy(run)
    ? messages.find(({ source }) => source === 'success')?.lastAt
    : 0
  const failedSteps = messages.filter(
    ({ source, lastAt }) => source === 'step' && lastAt >= (resolvedAt ?? 0),
  )
  const isSinceFailedStep = ({ lastAt }: Message) =>
    failedSteps.some(({ firstAt }) => lastAt >= firstAt)
  const matters = (one: Message) =>
    one.source === 'step'
      ? failedSteps.includes(one)
      : isStillFailing(one) || isSinceFailedStep(one)
  const textsOf = (source: Message['source']) =>
    messages.flatMap((one) => (one.source === source && matters(one) ? one.text : []))
  const ofFailure = failures.map(({ message, received }) => `${message} ${received}`)
  const bySource = [textsOf('exit'), [...ofFailure, ...textsOf('step')], textsOf('log')].map(
    (texts) => texts.flatMap((text) => findEntry(text) ?? []),
  )
  // Each source gets a link before any gets a second.
  const entries = [...bySource.flatMap((own) => own.slice(0, 1)), ...bySource.flat()]
  const links = entries.filter(
    ({ anchor }, index) => entries.findIndex((one) => one.anchor === anchor) === index,
  )
  const message = findSymptom(run) ?? (links.length === 0 ? findTopic(run, failures[0]) : undefined)
  const symptom = message === undefined ? [] : [{ message, anchor: SYMPTOM_HEADINGS[message] }]
  return [...links.slice(0, MAX_MESSAGE_LINKS), ...symptom]
}

/** Returns the heading for what a failed expectation has read. */
function findTopic(run: RunView, failure: FailureFacts | undefined): Symptom | undefined {
  const assertion = failure?.kind === 'expectation' ? failure.expectation?.assertions[0] : undefined
  // The kind of the assertion, or of the event that it is about.
  const kind = (assertion?.kind === 'event' ? assertion.pattern : assertion)?.kind ?? ''
  if (/^(store|command|response)$|^(etcdctl|kv|store|lease)\./.test(kind))
    return 'The cluster works, but has other data than expected'
  const isOfLeader = /^leaders?$|^raft\.became-/.test(kind)
  return isOfLeader && listReelections(run).length > 0 ? ELECTIONS : undefined
}

/** Returns the elections after the first. */
const listReelections = (run: RunView) =>
  recordsOf(run, 'raft.became-leader')
    .filter(({ machine }) => !isDiscoveryHost(machine))
    .slice(1)

/** Returns the heading for the state. An etcd that has exited has its own message instead. */
function findSymptom(run: RunView): Symptom | undefined {
  const problems = run.healthProblems()
  if (problems === null)
    return run.machines().some(({ power }) => power === 'on')
      ? 'etcd never starts after a boot'
      : undefined
  const has = (...kinds: HealthProblem['kind'][]) =>
    problems.some(({ kind }) => kinds.includes(kind))
  const isBooted = ({ machine }: HealthProblem) => run.machine(machine)?.power === 'on'
  const members = run.members().map(({ view }) => view)
  const outage = run.world.availability.outages.at(-1)
  if (problems.length === 0) return undefined
  if (isSplit(run)) return 'There are two clusters'
  const isElection = run.now - (listReelections(run).at(-1)?.t ?? -Infinity) < RECENT_US
  if (has('blocked') || (has('awaits-wal') && !isElection)) return 'A member is slow to apply'
  const isWaiting = !has('not-running') && members.some(({ role }) => role === 'discovering')
  if (outage?.until === null && !isWaiting) return 'There is no leader'
  if (problems.some((one) => one.kind === 'not-started' && isBooted(one)))
    return 'etcd never starts after a boot'
  if (has('not-running')) return undefined
  if (isWaiting) return 'A new cluster waits for ever'
  if (members.every(({ role }) => role !== 'leader')) return 'There is no leader'
  // A single change of leader is normal, so only repeated elections get a link.
  if (isElection && !has('cut-off')) return listReelections(run).length > 1 ? ELECTIONS : undefined
  if (has('no-leader', 'lagging', 'cut-off')) return 'A member has no leader while the others work'
  return has('not-started', 'unclaimed', 'starting', 'learner') ? 'A member never joins' : undefined
}

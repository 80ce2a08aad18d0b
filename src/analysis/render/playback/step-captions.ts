// The sentences for the steps of a scenario, and for the ends of their faults.

import { capitalize } from '../../../base/text/capitalize.ts'
import { formatElapsed } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import type { Fault } from '../../../world/actions/action.ts'
import {
  erasesDisk,
  getLifetime,
  hasProperty,
  isFault,
  isPowerCut,
  type RequestAction,
} from '../../../world/actions/action-properties.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { FaultTimeline } from '../fault-timeline.ts'
import { formatAction, formatBootChange, formatRecovery } from '../format-action.ts'
import { describeEtcdctlCall, describeMemberRequest } from '../format-etcdctl.ts'
import { OPERATOR } from '../walk/row.ts'
import { describeOneWay, isOneWay } from './one-way.ts'

/** What is known of a run at the event that a caption describes. */
export interface StepContext {
  readonly machines: ReadonlySet<string>
  /** The machines that have had a Raft role at any time. */
  readonly everMembers: Set<string>
  readonly faults: FaultTimeline
  /** Whether a machine is powered on. A machine that has never booted has no entry. */
  readonly isOn: Map<string, boolean>
}

type AppliedAction = Extract<TraceRecord['event'], { readonly kind: 'action.applied' }>['action']

/** Returns the caption of a step that an event has applied, or undefined if it changes nothing. */
export function describeStep(
  state: StepContext,
  action: AppliedAction,
  seq: number,
): string | undefined {
  if (action.kind === 'heal') {
    const ended = state.faults
      .endedBy(seq)
      .filter((fault) => !(fault.kind === 'discovery' && fault.state === 'up'))
    if (ended.length === 0) return undefined
    if (action.id === undefined && !action.isPartial) return 'All faults are healed.'
    const cuts = ended.filter(isOneWay)
    const others = ended
      .filter((fault) => !isOneWay(fault))
      .map((fault) => describeEnd(state, fault, seq))
    return [...new Set(others), ...(cuts.length > 0 ? [describeOneWay(cuts, true)] : [])].join(' ')
  }
  if ((isPowerCut(action) || action.kind === 'pause') && !state.isOn.get(action.machine)) {
    const loss = erasesDisk(action) ? ', and loses its data' : ''
    return `${nameHost(action.machine)} is already powered off when a ${action.kind}${formatDurationSuffix(action.durationUs)} is injected${loss}.`
  }
  if (action.kind === 'wipe' && action.file === undefined && state.isOn.get(action.machine))
    return `The disk of ${action.machine} will be empty at its next start.`
  if (!hasEffect(state, action, seq)) return undefined
  return describeAction(state, isFault(action) ? withoutId(action) : action)
}

/** Whether an action changes anything by itself. A request does so only through its result. */
function hasEffect({ isOn, faults }: StepContext, action: AppliedAction, seq: number): boolean {
  if (action.kind === 'boot') {
    const isShuttingDown = faults
      .activeAfter(seq)
      .some(({ fault }) => isPowerCut(fault) && fault.machine === action.machine)
    return isOn.get(action.machine) !== true || isShuttingDown
  }
  return !isHttpTraffic(action) && action.kind !== 'select' && action.kind !== 'trigger'
}

export const isHttpTraffic = ({ kind }: AppliedAction): boolean =>
  ['request', 'raw-request', 'send', 'app-call'].includes(kind)

/** Whether another fault keeps the machine of this one powered off, or paused, after an event. */
export const isProlonged = (
  { faults }: StepContext,
  fault: Fault & { readonly machine: string },
  seq: number,
): boolean =>
  faults
    .activeAfter(seq)
    .some(
      ({ fault: other }) =>
        hasProperty(other, 'outage') &&
        other.machine === fault.machine &&
        isPowerCut(other) === isPowerCut(fault),
    )

/** Describes the end of a fault at an event. */
export function describeEnd(state: StepContext, fault: Fault, seq: number): string {
  if (!hasProperty(fault, 'outage') || !isProlonged(state, fault, seq))
    return describeHealing(fault)
  const effect = isPowerCut(fault) ? 'powered off' : 'paused'
  return `A ${fault.kind} of ${fault.machine} ends, but another fault keeps it ${effect}.`
}

/**
 * Removes a fault's ID, so that a caption describes the fault by its effect. The playground
 * generates the IDs, so they mean nothing to the user.
 */
const withoutId = ({ id: _, ...fault }: Fault): Fault => fault

/** Names a client by its host if that is not a member, or if the client competes for a lock or a lease. */
export function nameClient({ machines, everMembers }: StepContext, action: RequestAction): string {
  const { from } = action
  const isNamed =
    getLifetime(action) === 'holding'
      ? from !== OPERATOR
      : machines.has(from) && !everMembers.has(from)
  return isNamed ? `A client on ${from}` : 'A client'
}

/** Names a host at the start of a sentence. */
const nameHost = (host: string): string =>
  host === DISCOVERY_HOST ? 'The discovery service' : host

export const describePowerReturn = (machines: readonly string[]): string =>
  `${formatNameList(machines.map(nameHost))} ${machines.length > 1 ? 'are' : 'is'} powered on again.`

function describeHealing(fault: Fault): string {
  if (isPowerCut(fault)) return describePowerReturn([fault.machine])
  if (fault.kind === 'pause') return `${nameHost(fault.machine)} resumes.`
  if (fault.kind === 'pause-program') return `The application on ${fault.machine} resumes.`
  if (fault.kind !== 'partition') return toActionSentence(formatRecovery(withoutId(fault)), fault)
  const [first = [], second = [], third] = fault.groups
  if (first.length === 1 && second.length > 1 && third === undefined)
    return `The partition of ${first[0]} heals.`
  return `The partition heals: ${formatSides(fault.groups)}.`
}

const formatSides = (groups: readonly (readonly string[])[]): string =>
  groups
    .map(
      (group) =>
        group.filter((host) => !isDiscoveryHost(host)).join(', ') || 'the discovery service',
    )
    .join(' | ')

const DISK_LOSSES = {
  kept: '',
  'unsynced-lost': ', and its unsynced writes',
  torn: ', which tears a write to its disk',
  wiped: ', and its data',
} as const

/** Describes an action as a caption sentence. */
function describeAction(state: StepContext, action: AppliedAction): string {
  switch (action.kind) {
    case 'crash':
      return `${nameHost(action.machine)} loses power${formatDurationSuffix(action.durationUs)}${DISK_LOSSES[action.disk]}.`
    case 'boot':
      return `${nameHost(action.machine)} is powered on.`
    case 'reboot':
      return `${nameHost(action.machine)} is told to reboot${formatBootChange(action)}.`
    case 'resume':
      return `${nameHost(action.machine)} resumes.`
    case 'respawn':
      return `etcd is started again on ${action.machine}.`
    case 'replace-member':
      return `The member on ${action.machine} is to be replaced: it is removed, and its machine is powered off and wiped.`
    case 'pause-program':
      return `The application on ${action.machine} is paused${formatDurationSuffix(action.durationUs)}.`
    case 'join':
      return `${action.machine} is told to join the cluster${action.isLearner ? ' as a learner' : ''}.`
    case 'wipe':
      return action.file
        ? `${nameHost(action.machine)} loses its ${action.file} files.`
        : `The disk of ${action.machine} is wiped.`
    case 'bug':
      return action.name === 'assume-dead-means-new'
        ? 'Injected bug: if no peer responds, etcd now bootstraps a new cluster.'
        : toSentence(formatAction(action))
    case 'stop':
      return `${nameHost(action.machine)} is told to shut down${formatDurationSuffix(action.durationUs)}.`
    case 'pause':
      return `${nameHost(action.machine)} is paused${formatDurationSuffix(action.durationUs)}.`
    case 'kill':
      return `${action.program} is killed on ${action.machine}${action.signal === 'SIGKILL' ? '' : ` with ${action.signal}`}.`
    case 'start':
      return `${action.program} is started on ${action.machine}.`
    case 'promote':
      return `A client asks to promote ${action.machine}.`
    case 'remove-member':
      return `A client asks to remove ${action.machine}.`
    case 'discovery':
      return action.state === 'up'
        ? toSentence(formatRecovery(action))
        : `The discovery service is unavailable${formatDurationSuffix(action.durationUs)}.`
    case 'partition': {
      const [first = [], second = []] = action.groups
      if (action.groups.length === 2 && first.length + second.length === 2) {
        return `${first[0]} and ${second[0]} are partitioned from each other${formatDurationSuffix(action.durationUs)}.`
      }
      if (action.groups.length === 2 && first.length === 1) {
        const isAlone = [...state.machines].every((one) => action.groups.flat().includes(one))
        const names = second.map((host) => (isDiscoveryHost(host) ? 'the discovery service' : host))
        const others = isAlone ? 'the others' : formatNameList([...new Set(names)])
        return `${first[0]} is partitioned from ${others}${formatDurationSuffix(action.durationUs)}.`
      }
      return `The network is partitioned${formatDurationSuffix(action.durationUs)}: ${formatSides(action.groups)}.`
    }
    case 'etcdctl': {
      const change = describeMemberRequest(action)
      const { description, value, isQuoted } = describeEtcdctlCall(action)
      const call = `${isQuoted ? 'runs ' : ''}${description}${value && `: ${value}`}`
      return `${nameClient(state, action)} ${change === undefined ? call : `sends ${change}`}, and waits.`
    }
    default:
      return toActionSentence(formatAction(action), action)
  }
}

/**
 * Makes a sentence of a phrase about an action. It does not capitalize "etcd", or a machine or path that
 * the action refers to.
 */
function toActionSentence(phrase: string, { kind: _, ...fields }: AppliedAction): string {
  const [word] = phrase.split(' ')
  const isName = word === 'etcd' || Object.values(fields).flat().includes(word)
  return isName ? `${phrase}.` : toSentence(phrase)
}

const formatDurationSuffix = (durationUs: number | undefined): string =>
  durationUs === undefined ? '' : ` for ${formatElapsed(durationUs)}`

export const toSentence = (phrase: string): string => `${capitalize(phrase)}.`

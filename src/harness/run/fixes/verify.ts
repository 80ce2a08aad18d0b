import { parseAddedPeerUrl } from '../../../analysis/diagnosis/facts/rejected-requests.ts'
import type { Fix, FixStep } from '../../../analysis/diagnosis/fixes/fix.ts'
import { isOneOf } from '../../../analysis/diagnosis/one-of.ts'
import type { Explanation } from '../../../analysis/diagnosis/ranking.ts'
import type { Symptom } from '../../../analysis/diagnosis/symptom.ts'
import { formatTime } from '../../../analysis/diagnosis/text.ts'
import { type Micros, ms, type SimTime, seconds } from '../../../base/time.ts'
import { classifyUserData } from '../../../machine/cloudinit/user-data.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { Simulation } from '../simulation.ts'
import { findLostKey } from './data-loss.ts'
import { withEtcdSettings } from './options.ts'
import { applyConfigChange, reprovisionSteps } from './patch-scenario.ts'
import { memberAddedProbe, type Probe, ResponseLog, retryProbe, writeProbe } from './probe.ts'

/** The result of simulating a fix. */
export type Verification =
  /** `fixed` is the fork on which the fix worked. */
  | { readonly kind: 'works'; readonly afterUs: number; readonly fixed: Simulation }
  /** Writes succeed again, but an existing key was lost. */
  | {
      readonly kind: 'loses-keys'
      readonly afterUs: number
      readonly fixed: Simulation
      readonly key: string
    }
  | { readonly kind: 'works-from-the-start' }
  /** The fix no longer works, but would have worked before this time. */
  | { readonly kind: 'too-late'; readonly before: SimTime }
  /** etcd now starts, but waits in discovery for more machines. */
  | { readonly kind: 'waiting' }
  | { readonly kind: 'fails'; readonly reason: string }
  | { readonly kind: 'unverified' }

/** Long enough for systemd's 10 s restart delay and a subsequent election. */
const TIMEOUT_US = seconds(60)
const POLL_INTERVAL_US = ms(500)
/**
 * The event limit for one verification. A healthy cluster processes a few hundred events per
 * second.
 */
const MAX_EVENTS = 200_000

/**
 * Verifies a cause's fixes in order, each on its own fork, until one works. A fix that loses keys
 * is used only if no other works.
 */
export function verifyFixes(
  simulation: Simulation,
  { cause, effects }: Pick<Explanation, 'cause' | 'effects'>,
): Verification {
  let last: Verification = { kind: 'unverified' }
  const probes = () => probesFor(simulation, effects, cause.machine)
  if (probes().length === 0) return last
  for (const fix of cause.fixes) {
    const verification = verifyFix(simulation, fix, { at: cause.at, probes })
    if (verification.kind === 'loses-keys') last = verification
    else if (verification.kind === 'fails') last = last.kind === 'loses-keys' ? last : verification
    else if (verification.kind !== 'unverified') return verification
  }
  return last
}

interface VerificationTarget {
  /** The time of the cause. */
  readonly at: SimTime
  /** Creates new probes for each fork, because probes are stateful. */
  readonly probes: () => readonly Probe[]
}

function verifyFix(
  simulation: Simulation,
  fix: Fix,
  { at, probes }: VerificationTarget,
): Verification {
  switch (fix.kind) {
    case 'now':
      return verifyOnFork(simulation, fix.steps, probes(), fix.timeoutUs)
    case 'earlier': {
      const helps = wouldHavePrevented(simulation, { at, probes }, fix.steps)
      return helps
        ? { kind: 'too-late', before: at }
        : { kind: 'fails', reason: 'applying the fix earlier does not help either' }
    }
    case 'rebuild':
      return verifyByRebuilding(simulation, fix, probes)
  }
}

/**
 * Every affected machine must accept a write, and every failed request must succeed when repeated.
 */
function probesFor(
  simulation: Simulation,
  effects: readonly Symptom[],
  machine: string,
): readonly Probe[] {
  const addProbes = effects.flatMap((symptom) =>
    symptom.kind === 'request-failed' && parseAddedPeerUrl(symptom.request) !== undefined
      ? [memberAddedProbe(symptom.machine)]
      : [],
  )
  const calls = effects.flatMap((symptom) => {
    if (symptom.kind === 'command-failed')
      return [{ id: symptom.command.id, body: symptom.command.output }]
    if (symptom.kind !== 'request-failed' || parseAddedPeerUrl(symptom.request) !== undefined)
      return []
    const { id, status, body } = symptom.request
    return [{ id, body: status === null ? null : body }]
  })
  const affected = effects.filter(
    ({ kind }) => !isOneOf(kind, 'request-failed', 'command-failed', 'expired-early'),
  )
  const machines = new Set(
    affected.map((symptom) => (symptom.machine === '' ? machine : symptom.machine)),
  )
  return [
    ...addProbes,
    ...[...machines].map(writeProbe),
    ...calls.map(({ id, body }) => retryProbe(simulation, id, body)),
  ]
}

/**
 * Applies the steps to a fork of the current state. The fix works if every probe succeeds before
 * the timeout.
 */
function verifyOnFork(
  simulation: Simulation,
  steps: readonly FixStep[],
  probes: readonly Probe[],
  timeoutUs: Micros = TIMEOUT_US,
): Verification {
  const fork = simulation.fork()
  const begin = fork.now
  const before = fork.eventCount
  for (const { afterUs, action } of steps)
    fork.schedule(begin + afterUs, viaSystemd(simulation, action))
  const lastMove = steps.at(-1)?.afterUs ?? 0
  const open = new Set(probes)
  const responses = new ResponseLog(fork)
  for (let round = 1; round * POLL_INTERVAL_US <= timeoutUs + lastMove; round += 1) {
    const maxEvents = MAX_EVENTS - (fork.eventCount - before)
    const until = Math.max(fork.now, begin + round * POLL_INTERVAL_US)
    if (maxEvents <= 0 || fork.runUntil(until, { maxEvents }).kind === 'max-events') {
      return { kind: 'fails', reason: 'the cluster did not stabilize within the event limit' }
    }
    if (round * POLL_INTERVAL_US <= lastMove) continue
    for (const probe of open) if (probe.succeeds(fork, responses)) open.delete(probe)
    if (open.size > 0) continue
    const outcome = { afterUs: round * POLL_INTERVAL_US, fixed: fork }
    const key = steps.length === 0 ? undefined : findLostKey(simulation, fork)
    return key === undefined
      ? { kind: 'works', ...outcome }
      : { kind: 'loses-keys', ...outcome, key }
  }
  const members = fork.members()
  const isWaiting = members.length > 0 && members.every(({ view }) => view.role === 'discovering')
  if (isWaiting && steps.length > 0) return { kind: 'waiting' }
  return { kind: 'fails', reason: [...open].map(({ failureMessage }) => failureMessage).join(', ') }
}

/**
 * If coreos-cloudinit manages etcd on the machine, converts a `start` action into a reboot with
 * changed user-data. Otherwise the unit would start a second etcd.
 */
function viaSystemd({ scenario }: Simulation, action: Action): Action {
  if (action.kind !== 'start') return action
  const { machine, args } = action
  const { userData = null } = scenario.machines.find(({ name }) => name === machine) ?? {}
  if (userData === null || classifyUserData(userData) !== 'cloud-config') return action
  const flags = args.map((arg) => /^--?([^=]+)=(.*)$/s.exec(arg) ?? ['', '', ''])
  const settings = flags
    .filter(([, , value]) => value !== '')
    .map(([, flag, value]) => [flag, value])
  const change = { userData: withEtcdSettings(userData, Object.fromEntries(settings)) }
  return { kind: 'reboot', machine, change }
}

/** Replays the scenario with the steps applied one second before the cause. */
function wouldHavePrevented(
  { scenario, options }: Simulation,
  { at, probes }: VerificationTarget,
  steps: readonly FixStep[],
): boolean {
  const begin = at - seconds(1)
  if (begin <= 0) return false
  const again = Simulation.start(scenario, options)
  again.runUntil(begin)
  for (const { afterUs, action } of steps)
    again.schedule(begin + afterUs, viaSystemd(again, action))
  again.runUntil(Math.max(scenario.endsAt, begin))
  return verifyOnFork(again, [], probes()).kind === 'works'
}

/**
 * Reprovisions the affected machines with empty disks and the changed configuration. If that fails,
 * replays the whole scenario with the changes.
 */
function verifyByRebuilding(
  simulation: Simulation,
  { changes }: Extract<Fix, { readonly kind: 'rebuild' }>,
  probes: VerificationTarget['probes'],
): Verification {
  const { scenario, options } = simulation
  const other = changes.reduce(applyConfigChange, scenario)
  const steps = reprovisionSteps(scenario, other)
  if (steps.length === 0) return { kind: 'unverified' }
  // A discovery service host cannot be added to a running simulation.
  const isSameWorld = (scenario.discovery === null) === (other.discovery === null)
  const canReprovision =
    isSameWorld && changes.every((change) => change.kind !== 'flags' || change.from === 0)
  if (canReprovision) {
    const rebuilt = verifyOnFork(simulation, steps, probes())
    if (isOneOf(rebuilt.kind, 'works', 'loses-keys', 'waiting')) return rebuilt
  }
  const again = Simulation.start(other, options)
  const { kind } = again.runUntil(scenario.endsAt, { maxEvents: MAX_EVENTS })
  if (kind === 'max-events')
    return { kind: 'fails', reason: 'the cluster did not stabilize within the event limit' }
  const verification = verifyOnFork(again, [], probes())
  return verification.kind === 'works' ? { kind: 'works-from-the-start' } : verification
}

/** Formats a verification result as a short phrase. Returns null if the fix was not simulated. */
export function formatVerification(
  verification: Verification,
  effects: readonly Symptom[],
): string | null {
  const isCommand = effects.every(({ kind }) => kind === 'command-failed')
  switch (verification.kind) {
    case 'works':
      return `verified: ${isCommand ? 'the command succeeds' : 'writes work again'} after ${(verification.afterUs / 1e6).toFixed(1)} s`
    case 'loses-keys':
      return `verified: writes work again after ${(verification.afterUs / 1e6).toFixed(1)} s, but ${verification.key} is lost`
    case 'works-from-the-start':
      return 'verified: the scenario succeeds when rerun with this fix'
    case 'too-late':
      return `too late to apply: this would have worked before ${formatTime(verification.before)}`
    case 'waiting':
      return 'verified: etcd starts and waits for more machines to register at the discovery URL'
    case 'fails':
      return `verification failed: ${verification.reason}`
    case 'unverified':
      return null
  }
}

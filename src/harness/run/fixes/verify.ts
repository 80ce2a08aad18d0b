import { newcomerIn } from '../../../analysis/diagnosis/facts/rejected-requests.ts'
import type { Fix, FixStep } from '../../../analysis/diagnosis/fixes/fix.ts'
import { isOneOf } from '../../../analysis/diagnosis/one-of.ts'
import type { Explained } from '../../../analysis/diagnosis/ranking.ts'
import type { Symptom } from '../../../analysis/diagnosis/symptom.ts'
import { formatTime } from '../../../analysis/diagnosis/text.ts'
import { type Micros, ms, type SimTime, seconds } from '../../../base/time.ts'
import { classifyUserData } from '../../../machine/cloudinit/user-data.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { Simulation } from '../simulation.ts'
import { lostKey } from './data-loss.ts'
import { withOptions } from './options.ts'
import { changed, rebuilding } from './patch-scenario.ts'
import { Answers, added, askAgain, type Probe, writeThrough } from './probe.ts'

/** What came of a cure. */
export type Verification =
  /** `fixed` is the copy on which it worked. */
  | { readonly kind: 'works'; readonly afterUs: number; readonly fixed: Simulation }
  /** Writes work again, but a key that was there is gone. */
  | {
      readonly kind: 'loses-keys'
      readonly afterUs: number
      readonly fixed: Simulation
      readonly key: string
    }
  | { readonly kind: 'works-from-the-start' }
  /** The cluster can no longer be mended so; before that time it could. */
  | { readonly kind: 'too-late'; readonly before: SimTime }
  /** It helps as far as it can: now other machines are missing. */
  | { readonly kind: 'waits' }
  | { readonly kind: 'fails'; readonly how: string }
  | { readonly kind: 'untried' }

/** Longer than the units' pause of ten seconds and an election after it. */
const TIMEOUT_US = seconds(60)
const PAUSE_US = ms(500)
/** A calm cluster handles some hundred in a second. */
const MAX_EVENTS = 200_000

/**
 * Tries the cures of a cause one after the other, each on a copy of its own, until one works. One that loses keys
 * counts only when no other does.
 */
export function verifyFixes(
  simulation: Simulation,
  { cause, follows }: Pick<Explained, 'cause' | 'follows'>,
): Verification {
  let last: Verification = { kind: 'untried' }
  const probes = () => probesFor(simulation, follows, cause.machine)
  if (probes().length === 0) return last
  for (const fix of cause.fixes) {
    const verification = verifyFix(simulation, fix, { at: cause.at, probes })
    if (verification.kind === 'loses-keys') last = verification
    else if (verification.kind === 'fails') last = last.kind === 'loses-keys' ? last : verification
    else if (verification.kind !== 'untried') return verification
  }
  return last
}

interface VerificationTarget {
  /** Time of the cause. */
  readonly at: SimTime
  /** Made anew for each copy: they remember what they asked. */
  readonly probes: () => readonly Probe[]
}

function verifyFix(
  simulation: Simulation,
  fix: Fix,
  { at, probes }: VerificationTarget,
): Verification {
  switch (fix.kind) {
    case 'now':
      return verifyOnFork(simulation, fix.moves, probes(), fix.timeoutUs)
    case 'earlier': {
      const isHelp = isHelpfulBefore(simulation, { at, probes }, fix.moves)
      return isHelp ? { kind: 'too-late', before: at } : { kind: 'fails', how: 'nothing helps' }
    }
    case 'rebuild':
      return verifyByRebuilding(simulation, fix, probes)
  }
}

/** Whoever suffered has to take a write; a refused call is made again. */
function probesFor(
  simulation: Simulation,
  follows: readonly Symptom[],
  machine: string,
): readonly Probe[] {
  const newcomers = follows.flatMap((one) =>
    one.kind === 'refused' && newcomerIn(one.asked) !== undefined ? [added(one.machine)] : [],
  )
  const calls = follows.flatMap((one) => {
    if (one.kind === 'rejected') return [{ id: one.command.id, body: one.command.output }]
    if (one.kind !== 'refused' || newcomerIn(one.asked) !== undefined) return []
    const { id, status, body } = one.asked
    return [{ id, body: status === null ? null : body }]
  })
  const affected = follows.filter(
    ({ kind }) => !isOneOf(kind, 'refused', 'rejected', 'short-lived'),
  )
  const machines = new Set(affected.map((one) => (one.machine === '' ? machine : one.machine)))
  return [
    ...newcomers,
    ...[...machines].map(writeThrough),
    ...calls.map(({ id, body }) => askAgain(simulation, id, body)),
  ]
}

/** On a copy of the run as it stands: works when all probes are answered. */
function verifyOnFork(
  simulation: Simulation,
  moves: readonly FixStep[],
  probes: readonly Probe[],
  timeoutUs: Micros = TIMEOUT_US,
): Verification {
  const fork = simulation.fork()
  const begin = fork.now
  const before = fork.events
  for (const { afterUs, does } of moves) fork.plan(begin + afterUs, byUnit(simulation, does))
  const lastMove = moves.at(-1)?.afterUs ?? 0
  const open = new Set(probes)
  const answers = new Answers(fork)
  for (let round = 1; round * PAUSE_US <= timeoutUs + lastMove; round += 1) {
    const maxEvents = MAX_EVENTS - (fork.events - before)
    const until = Math.max(fork.now, begin + round * PAUSE_US)
    if (maxEvents <= 0 || fork.runUntil(until, { maxEvents }).kind === 'budget-spent') {
      return { kind: 'fails', how: 'the cluster does not come to rest' }
    }
    if (round * PAUSE_US <= lastMove) continue
    for (const probe of open) if (probe.succeeds(fork, answers)) open.delete(probe)
    if (open.size > 0) continue
    const done = { afterUs: round * PAUSE_US, fixed: fork }
    const key = moves.length === 0 ? undefined : lostKey(simulation, fork)
    return key === undefined ? { kind: 'works', ...done } : { kind: 'loses-keys', ...done, key }
  }
  const members = fork.members()
  const isWaiting = members.length > 0 && members.every(({ view }) => view.role === 'discovering')
  if (isWaiting && moves.length > 0) return { kind: 'waits' }
  return { kind: 'fails', how: [...open].map(({ what }) => what).join(', ') }
}

/**
 * A start with other settings; where coreos-cloudinit starts etcd, the settings go into the user-data and the
 * machine boots again: beside an etcd by hand its unit would start another one.
 */
function byUnit({ scenario }: Simulation, does: Action): Action {
  if (does.kind !== 'start') return does
  const { machine, args } = does
  const { userData = null } = scenario.machines.find(({ name }) => name === machine) ?? {}
  if (userData === null || classifyUserData(userData) !== 'cloud-config') return does
  const flags = args.map((arg) => /^--?([^=]+)=(.*)$/s.exec(arg) ?? ['', '', ''])
  const given = flags.filter(([, , value]) => value !== '').map(([, flag, value]) => [flag, value])
  const change = { userData: withOptions(userData, Object.fromEntries(given)) }
  return { kind: 'reboot', machine, change }
}

/** The same moves a second before the cause, and then everything as it came. */
function isHelpfulBefore(
  { scenario, options }: Simulation,
  { at, probes }: VerificationTarget,
  moves: readonly FixStep[],
): boolean {
  const begin = at - seconds(1)
  if (begin <= 0) return false
  const again = Simulation.start(scenario, options)
  again.runUntil(begin)
  for (const { afterUs, does } of moves) again.plan(begin + afterUs, byUnit(again, does))
  again.runUntil(Math.max(scenario.endsAt, begin))
  return verifyOnFork(again, [], probes()).kind === 'works'
}

/**
 * The machines that the change is about are made anew, now: with empty disks and their new settings. Where that
 * fails, the whole run is made once more with them.
 */
function verifyByRebuilding(
  simulation: Simulation,
  { changes }: Extract<Fix, { readonly kind: 'rebuild' }>,
  probes: VerificationTarget['probes'],
): Verification {
  const { scenario, options } = simulation
  const other = changes.reduce(changed, scenario)
  const moves = rebuilding(scenario, other)
  if (moves.length === 0) return { kind: 'untried' }
  // A host that was never there cannot be put into a world that runs.
  const isSameWorld = (scenario.discovery === null) === (other.discovery === null)
  const isOfAll =
    isSameWorld && changes.every((change) => change.kind !== 'flags' || change.from === 0)
  if (isOfAll) {
    const rebuilt = verifyOnFork(simulation, moves, probes())
    if (isOneOf(rebuilt.kind, 'works', 'loses-keys', 'waits')) return rebuilt
  }
  const again = Simulation.start(other, options)
  const { kind } = again.runUntil(scenario.endsAt, { maxEvents: MAX_EVENTS })
  if (kind === 'budget-spent') return { kind: 'fails', how: 'the cluster does not come to rest' }
  const written = verifyOnFork(again, [], probes())
  return written.kind === 'works' ? { kind: 'works-from-the-start' } : written
}

/** What came of a cure, in a few words; null when it was not tried. */
export function formatVerification(
  verification: Verification,
  follows: readonly Symptom[],
): string | null {
  const isCommand = follows.every(({ kind }) => kind === 'rejected')
  switch (verification.kind) {
    case 'works':
      return `tried: ${isCommand ? 'the command succeeds' : 'writes work again'} after ${(verification.afterUs / 1e6).toFixed(1)} s`
    case 'loses-keys':
      return `tried: writes work again after ${(verification.afterUs / 1e6).toFixed(1)} s, and ${verification.key} is gone`
    case 'works-from-the-start':
      return 'tried: the same run goes well with it'
    case 'too-late':
      return `comes too late now; before ${formatTime(verification.before)} it would have helped`
    case 'waits':
      return 'tried: etcd runs with it, and waits for more machines to register under its token'
    case 'fails':
      return `tried in vain: ${verification.how}`
    case 'untried':
      return null
  }
}

// Evidence that the applications of a test ran. The verdict uses it in addition to the evidence
// from harness/verdict/evidence, which has no access to applications.

import { basename } from 'node:path'
import { seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { endSentence, type FailureFacts } from '../../harness/engine/failure.ts'
import type { Finding } from '../../harness/verdict/evidence/finding.ts'
import { formatExit, type ProcessRecord, type RunningApp } from '../../interop/apps/runtime/apps.ts'
import type { Runtime } from '../../interop/apps/runtime/process.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import { findSourceLocation } from './stack.ts'

/** What one application did on one host, across its restarts. */
export interface AppEvidence {
  /** The host that it ran on. */
  readonly host: string
  /** The number of processes that it has had. */
  readonly starts: number
  /** The number of those that threw or exited with an error code. */
  readonly crashes: number
  /** The number of its requests that reached etcd or another simulated program. */
  readonly etcdCalls: number
  /** The number of its connections to and from other applications. */
  readonly connections: number
}

/**
 * The number of unexplained crashes that counts as a crash loop. `restartsOnExit` tolerates fewer.
 */
const MIN_CRASH_LOOP = 3
/**
 * A crash is attributed to a fault for this long afterwards, while etcd restarts and elects a
 * leader.
 */
const RECOVERY_US = seconds(15)

export interface AppEvidenceOptions {
  /** If true, only the problems that no fault can cause are failures. */
  readonly hasGeneratedFaults: boolean
  /**
   * True under `check`, which fails if no application uses the network, because its faults would
   * then test nothing.
   */
  readonly isSearch: boolean
  /** True if the body has an input, which may give an application nothing to do. */
  readonly hasInput?: boolean
}

/** Examines the applications at the end of a test. */
export function examineApps(
  apps: readonly RunningApp[],
  runtime: Runtime,
  { hasGeneratedFaults, isSearch, hasInput = false }: AppEvidenceOptions,
): Finding<readonly AppEvidence[]> {
  const allowsOfflineCode = !isSearch || apps.some(({ contacts }) => contacts.hasDialled)
  const hasFaults = runtime.timeline.hasFaults
  const hasV3 = hasV3Api(runtime.scheduler.lagging.scenario.etcdVersion)
  const failures = apps.flatMap((app): readonly FailureFacts[] => {
    const problem =
      findLoadFailure(app) ??
      findExit(app) ??
      (hasGeneratedFaults ? undefined : findCrashLoop(app, runtime)) ??
      findMissingContact(app, {
        hasGeneratedFaults,
        isSearch,
        hasInput,
        hasFaults,
        allowsOfflineCode,
        hasV3,
      })
    if (problem === undefined) return []
    const { name, text, ...details } = problem
    const message = endSentence(`The application on ${app.spec.host} ${text}`)
    const location = findSourceLocation(app.spec.origin)
    return [{ kind: 'test', name, message, ...details, at: runtime.scheduler.now, location }]
  })
  const counts = apps.map(({ spec, processes, contacts }) => ({
    host: spec.host,
    starts: processes.length,
    crashes: processes.filter(hasCrashed).length,
    etcdCalls: contacts.etcdCalls,
    connections: contacts.opened + contacts.accepted,
  }))
  return { counts, failures }
}

/** Describes the applications that never started, which may explain why a test's body failed. */
export const listLoadFailures = (apps: readonly RunningApp[]): readonly string[] =>
  apps.flatMap((app) => {
    const problem = app.spec.restartsOnExit ? findLoadFailure(app) : undefined
    return problem === undefined ? [] : [`The application on ${app.spec.host} ${problem.text}`]
  })

/** Names the application that threw a value, if one did. */
export function describeThrower(apps: readonly RunningApp[], thrown: unknown): string | undefined {
  const spec = apps.find(({ processes }) =>
    processes.some(({ exit }) => exit?.kind === 'threw' && exit.value === thrown),
  )?.spec
  if (spec === undefined) return undefined
  const name = spec.isFunction ? '' : ` ${basename(spec.argv[0] ?? '')}`
  return `Thrown by the application${name} on ${spec.host}.`
}

interface Problem extends Required<Pick<FailureFacts, 'name' | 'expected' | 'received' | 'hint'>> {
  /** Completes the sentence "The application on m1 ...". */
  readonly text: string
}

const hasCrashed = ({ exit, wasSignalled }: ProcessRecord): boolean =>
  !wasSignalled && (exit?.kind === 'threw' || (exit?.kind === 'exited' && exit.code !== 0))

/** Reports an application that crashed and never finished loading or used the network. */
function findLoadFailure({ processes, contacts, spec }: RunningApp): Problem | undefined {
  const exit = processes.findLast(hasCrashed)?.exit
  const hasWorked = contacts.firstTarget !== undefined || processes.some((one) => one.hasLoaded)
  if (exit === undefined || hasWorked || (exit.kind === 'exited' && spec.allow.includes('exit')))
    return undefined
  return {
    name: 'app-load',
    text: `failed to start: it ${formatExit(exit)}`,
    expected: 'the application to start',
    received: `it failed in ${processes.filter(hasCrashed).length} of ${processes.length} attempts`,
    hint: 'Correct the application, or its `env` and `args`.',
  }
}

/** Finds a service that has exited with code 0. An error has already failed the test. */
function findExit({ processes, spec }: RunningApp): Problem | undefined {
  const last = processes.at(-1)
  if (spec.finishes !== 'never' || spec.restartsOnExit || spec.allow.includes('exit'))
    return undefined
  if (last?.exit?.kind !== 'exited' || last.wasSignalled) return undefined
  // A function that has returned and left nothing running has simply finished.
  if (spec.isFunction && last.wasIdle) return undefined
  return {
    name: 'app-exit',
    text: `exited by itself${last.wasIdle ? ', because it had no timer or socket left' : ''}`,
    expected: 'a service that keeps running',
    received: `it ${formatExit(last.exit)}`,
    hint: "Use runApp() for a program that finishes, or pass allow: ['exit'].",
  }
}

/**
 * Reports an application that crashed repeatedly without a fault, unless it recovered: a later
 * process did not crash and ran longer than those that did.
 */
function findCrashLoop(
  { processes, spec }: RunningApp,
  { scheduler, timeline }: Runtime,
): Problem | undefined {
  const endOf = ({ endedAt }: ProcessRecord) => endedAt ?? scheduler.now
  const lifetimeOf = (record: ProcessRecord) => endOf(record) - record.startedAt
  const faults = timeline.rows.filter(({ kind }) => kind === 'fault')
  const recoveredAfter = (at: number) =>
    at + maxStallAfter(at - (faults[0]?.at ?? at)) + RECOVERY_US
  const isExplained = (record: ProcessRecord): boolean =>
    record.endedDuringFault ||
    faults.some(({ at }) => record.startedAt <= recoveredAfter(at) && at <= endOf(record))
  const crashes = processes.filter((record) => hasCrashed(record) && !isExplained(record))
  const last = crashes.at(-1)
  if (last?.exit === undefined || crashes.length < MIN_CRASH_LOOP || spec.allow.includes('exit'))
    return undefined
  const longest = crashes.reduce((most, record) => Math.max(most, lifetimeOf(record)), 0)
  const later = processes.slice(processes.indexOf(last) + 1)
  if (later.some((record) => !hasCrashed(record) && lifetimeOf(record) > longest)) return undefined
  return {
    name: 'app-crash-loop',
    text: `kept crashing without a fault: it ${formatExit(last.exit)}`,
    expected: 'a service that keeps running',
    received: `${crashes.length} crashes`,
    hint: "If that is intended, pass allow: ['exit'].",
  }
}

interface ContactRules extends AppEvidenceOptions {
  /** True if the run has a fault, which may explain why no request succeeded. */
  readonly hasFaults: boolean
  readonly allowsOfflineCode: boolean
  readonly hasV3: boolean
}

function hasReachedEtcd({ spec, contacts }: RunningApp, rules: ContactRules): boolean {
  const { answers, etcdCalls } = contacts
  if (answers.has('success')) return true
  // A function that `runApp` has run to its end may have asserted the error.
  const mayExpectError = !rules.isSearch && spec.finishes === 'on-return'
  if (answers.has('error')) return rules.hasFaults || mayExpectError
  return rules.hasFaults && etcdCalls > 0 && !answers.has('misdirected')
}

/**
 * Reports an application that took no part in the test. An application must reach etcd or connect
 * to another application. Accepting a connection is enough only if it never tried to open one.
 */
function findMissingContact(app: RunningApp, rules: ContactRules): Problem | undefined {
  const { spec, contacts, processes } = app
  const { etcdCalls, answers, opened, accepted, firstTarget, hasDialled, hasReadUrl } = contacts
  const hasUnknownTarget = firstTarget !== undefined && !hasDialled
  if (rules.hasGeneratedFaults && !hasUnknownTarget) return undefined
  if (rules.hasInput && firstTarget === undefined) return undefined
  if (processes.length === 0) {
    return {
      name: 'app-never-ran',
      text: 'never ran',
      expected: 'the application to start',
      received: 'its host was off, or no time passed',
      hint: "After world.start(), let time pass: await world.advance('10s').",
    }
  }
  if (hasReachedEtcd(app, rules) || opened > 0 || spec.allow.includes('no-etcd')) return undefined
  // A function that `runApp` has run to its end may be a part of the test that needs no network.
  const isTestCode = rules.allowsOfflineCode && spec.finishes === 'on-return' && !hasReadUrl
  if (firstTarget === undefined && (accepted > 0 || isTestCode)) return undefined
  const exit = processes.findLast(hasCrashed)?.exit
  const answer = answers.get('error') ?? answers.get('misdirected')
  const outcome =
    answer === undefined
      ? `no request ${etcdCalls === 0 ? 'arrived' : 'was answered'}`
      : `no request succeeded (${answer})`
  const reason =
    firstTarget === undefined
      ? 'it opened no connection and accepted none'
      : hasDialled
        ? `it tried ${firstTarget}, but ${outcome}`
        : `no host is named "${firstTarget}"`
  const version = rules.hasV3 ? '' : 'etcd 0.4 has no v3 API, which clients such as etcd3 need. '
  return {
    name: 'app-no-etcd',
    text: `never reached etcd: ${reason}${exit === undefined ? '' : `. It ${formatExit(exit)}`}`,
    expected: 'a successful request to etcd, or a connection to another application',
    received: 'none',
    hint: `${version}Give it world.endpoints, or declare its own endpoints in the option \`names\`. Give it enough time and await its requests or, if that is intended, pass allow: ['no-etcd'].`,
  }
}

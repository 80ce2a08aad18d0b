import { formatDuration } from '../../../base/text/duration.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import {
  type Enumeration,
  type EnumerationFinding,
  formatEnumeration,
  type InjectedFault,
  type StepFaultKind,
} from '../../../harness/explore/enumerate.ts'
import {
  DEFAULT_FAULT_DURATION_US,
  DEFAULT_FAULT_KINDS,
  RECOVERY_US,
  SECOND_CLUSTER,
} from '../../../harness/explore/enumerate-scenario.ts'
import { CompanionFiles } from '../../../harness/scenario/companion-files.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { serializeStep } from '../../../harness/scenario/serialize-step.ts'
import { openScenario } from '../open-scenario.ts'
import type { Shard } from '../run/plan.ts'
import { ProgressLogger } from '../run/progress-logger.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { openTaskPool } from '../worker-pool.ts'
import {
  ENUMERATE_TASKS,
  type EnumerateSettings,
  enumerateInPool,
  type Progress,
} from './enumerate-task.ts'

export interface EnumerateOptions {
  readonly faults: '1' | '2'
  readonly kind?: readonly StepFaultKind[]
  /** Virtual times, in microseconds. */
  readonly duration?: number
  readonly from?: number
  readonly to?: number
  readonly shard?: Shard
  /** Time limit, in microseconds of real time. */
  readonly maxTime?: number
  /** Number of worker processes; 1 runs everything in this process. Default: one per CPU core. */
  readonly jobs?: number
  readonly seed?: string
  readonly bug?: readonly string[]
}

/** Maximum number of fault combinations that are listed for one problem. */
const MAX_LISTED = 12

/**
 * Implements `etcdsim enumerate`: injects a fault at every step of a scenario. Returns 1 if a run
 * fails or the search is incomplete. A stuck run is reported but is not a failure, because real
 * etcd gets stuck in the same cases.
 */
export async function enumerateCommand(
  arg: string,
  options: EnumerateOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const {
    faults,
    kind: kinds = DEFAULT_FAULT_KINDS,
    duration: durationUs = DEFAULT_FAULT_DURATION_US,
    bug: bugs = [],
    maxTime,
    jobs = terminal.cores ?? 1,
    shard,
    ...bounds
  } = options
  const scenario = await openScenario(arg, terminal, options.seed)
  const deadline = maxTime === undefined ? null : Date.now() + maxTime / 1000
  const settings: EnumerateSettings = {
    scenario,
    options: { ...bounds, kinds, durationUs, bugs, maxFaults: faults === '2' ? 2 : 1 },
    deadline,
  }
  const pool = openTaskPool(ENUMERATE_TASKS, settings, jobs, terminal)
  const onProgress = createProgressReporter(terminal, deadline ?? Number.POSITIVE_INFINITY)
  const result = await enumerateInPool(
    pool,
    shard ?? { index: 1, total: 1 },
    jobs,
    onProgress,
  ).finally(pool.close)
  terminal.status('')
  const { seed = scenario.seed } = options
  const part = shard === undefined ? '' : `, shard ${shard.index}/${shard.total}`
  const lines = [
    `${scenario.name}, seed ${seed}${part}: ${formatEnumeration(result)}.`,
    `Faults: ${formatNameList(kinds)}, for ${formatDuration(durationUs)}, on each machine that is on.`,
    ...formatPeriod(options),
    ...formatVerdict(result),
    ...groupBy(result.findings.toSorted(compareFirstFaults), ({ outcome }) => outcome.name).flatMap(
      (group) => formatProblem(scenario, group),
    ),
    '',
    'This is a bound, not a proof: it covers these faults in the one order of events that the seed gives.',
  ]
  terminal.out(`${lines.join('\n')}\n`)
  return result.isComplete && result.findings.every(({ outcome }) => outcome.kind === 'stuck')
    ? 0
    : 1
}

function createProgressReporter(
  terminal: Terminal,
  deadline: number,
): (progress: Progress) => void {
  let logger: ProgressLogger | undefined
  let logged = 0
  return ({ runs, singleFaults: total, singleFaultsTried }) => {
    terminal.status(`${formatCount(runs, 'run')}; first fault ${singleFaultsTried + 1} of ${total}`)
    if (terminal.isErrTerminal) return
    logger ??= new ProgressLogger({
      total,
      write: terminal.err,
      now: Date.now,
      remainingMs: () => deadline - Date.now(),
    })
    for (; logged < singleFaultsTried; logged += 1) logger.recordRun()
  }
}

function formatPeriod({ from, to }: EnumerateOptions): readonly string[] {
  if (from === undefined && to === undefined) return []
  const end = to === undefined ? 'the end' : formatDuration(to)
  return [`Only the steps from ${formatDuration(from ?? 0)} to ${end} got a fault.`]
}

function formatVerdict({ findings, runs, isComplete }: Enumeration): readonly string[] {
  if (findings[0]?.faults.length === 0)
    return ['The scenario fails without any fault, so none was injected.']
  if (runs === 0 && isComplete) return ['Nothing was tried: there are more shards than faults.']
  const count = (matches: (outcome: EnumerationFinding['outcome']) => boolean) =>
    findings.filter(({ outcome }) => matches(outcome)).length
  const second = count(({ name }) => name === SECOND_CLUSTER)
  const failed = count(({ kind }) => kind === 'failed') - second
  const stuck = count(({ kind }) => kind === 'stuck')
  const subject = (number: number) => (number === 0 ? 'No run' : formatCount(number, 'run'))
  return [
    `${subject(second)} produced a second cluster. ${subject(failed)} failed another check.`,
    `${runs - findings.length} recovered within ${formatDuration(RECOVERY_US)}, and ${stuck} stayed stuck.`,
    ...(isComplete ? [] : ['INCOMPLETE: the time limit was reached.']),
  ]
}

/**
 * Orders findings by their first fault, so that the order does not depend on how the search was
 * split among workers.
 */
function compareFirstFaults(
  { faults: [a] }: EnumerationFinding,
  { faults: [b] }: EnumerationFinding,
): number {
  if (a === undefined || b === undefined) return 0
  const [one, other] = [formatFaults([a]), formatFaults([b])]
  return a.step.at - b.step.at || Number(one > other) - Number(one < other)
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>()
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? []
    group.push(item)
    groups.set(keyOf(item), group)
  }
  return [...groups.values()]
}

const formatFaults = (faults: readonly InjectedFault[]): string =>
  faults.map(({ kind, machine }) => `${kind} ${machine}`).join(', then ')

/**
 * Formats one problem: the faults that cause it, and the steps that reproduce the first run that
 * had it.
 */
function formatProblem(
  { etcdVersion, machines }: Scenario,
  findings: readonly EnumerationFinding[],
): readonly string[] {
  const [first] = findings
  if (first === undefined) return []
  const { kind, name, message } = first.outcome
  const head = [
    '',
    `${kind === 'failed' ? 'FAILED' : 'stuck '}  ${name} (${formatCount(findings.length, 'run')})`,
    `  ${message}`,
  ]
  if (first.faults.length === 0) return head
  const groups = groupBy(findings, ({ faults }) => formatFaults(faults))
  const context = { etcdVersion, machines, companionFiles: new CompanionFiles() }
  const steps = first.faults
    .flatMap((fault) => fault.steps)
    .flatMap(({ at, action }) => serializeStep(context, { at, actions: [action] }))
  return [
    ...head,
    ...groups.slice(0, MAX_LISTED).map(formatRunGroup),
    ...(groups.length > MAX_LISTED
      ? [`  and ${groups.length - MAX_LISTED} more combinations`]
      : []),
    '  To reproduce the first, add these steps to the scenario:',
    ...steps.map((step) => `    - ${JSON.stringify(step)}`),
  ]
}

/** Formats runs with the same faults, such as `crash m1: 2 runs, from http.requested on m1 at 1.2s`. */
function formatRunGroup(findings: readonly EnumerationFinding[]): string {
  const faults = findings[0]?.faults ?? []
  const [first, last] = [faults[0], findings.at(-1)?.faults[0]].map((fault) => {
    return fault === undefined
      ? ''
      : `${fault.step.description} on ${fault.step.machine} at ${formatDuration(fault.step.at)}`
  })
  return `  ${formatFaults(faults)}: ${formatCount(findings.length, 'run')}, ${first === last ? `after ${first}` : `from ${first} to ${last}`}`
}

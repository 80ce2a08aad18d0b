import type { Diagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import { type Bindings, bindStory, kindsIn } from '../../analysis/render/narration.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { TokenView } from '../../etcd/discovery/token-view.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { NotFound } from '../../world/runtime/role-aliases.ts'
import type { RunListener } from '../../world/trace/emitter.ts'
import type { Trace } from '../../world/trace/trace-store.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { bugNames } from './compile.ts'
import type { ExpectationResult } from './expectation-monitor.ts'
import { type VerifiedDiagnosis, verifiedDiagnoses } from './fixes/verified-diagnoses.ts'
import { Simulation } from './simulation.ts'
import type { SimulationLimits, SimulationOptions } from './simulation-options.ts'

/** How one run is made. */
export interface RunOptions extends SimulationOptions, SimulationLimits {
  /** Hears every chronicled event; it cannot steer the run. What it throws ends it. */
  readonly listener?: RunListener
}

/** A finished run and everything that was found out about it. */
export interface Run {
  readonly scenario: Scenario
  readonly seed: string
  /** Bug switches besides the scenario's own. */
  readonly bugs: readonly string[]
  readonly end: StopReason
  readonly fingerprint: string
  readonly trace: Trace
  /** Every check there is and how it fared, in the order of the list. */
  readonly checks: readonly RunCheck[]
  readonly violations: readonly Violation[]
  readonly expectations: readonly ExpectationResult[]
  /**
   * Looked for when they are asked for, which takes as long as the run itself. Null when the first events are not
   * kept (`keep`).
   */
  readonly diagnoses: readonly Diagnosis[] | null
  /**
   * The diagnoses with what comes of their cures: each is tried on a copy of the run as it ended. Empty when all is
   * well. It takes some milliseconds, at worst a second.
   */
  readonly verifyFixes: () => readonly VerifiedDiagnosis[]
  /** Null for a story with steps when the first events are not kept. */
  readonly story: Bindings | null
  /** What stands under the scenario's token at the end; null without one. */
  readonly registry: TokenView | null
  readonly verdict: Verdict
  /**
   * The command that repeats this very run; for one that only TypeScript knows in full, the call.
   */
  readonly command: string
}

/** One invariant over a whole run. */
export interface RunCheck {
  readonly name: string
  readonly holds: boolean
  /** True when the scenario says that it breaks. */
  readonly violationExpected: boolean
}

/** What a verdict is found by. */
type Judged = Omit<Run, 'verdict' | 'diagnoses' | 'verifyFixes'>

/** Whether a run went as its scenario says; each reason is a whole sentence. */
export type Verdict =
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly reasons: readonly string[] }

/**
 * Runs a scenario from its start to its end and judges it. The same scenario and options always give the same
 * run, to the last event.
 *
 * @throws {SimError} BUG_UNKNOWN, BUG_NAME_TAKEN, INVARIANT_NAME_TAKEN, PRNG_MISSING_SEED. What goes wrong in
 * the simulated world is no error: `verdict` tells it.
 *
 * @example
 * ```ts
 * import { runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = runScenario(loadScenario('scenarios/new-cluster.yaml'), { seed: 'another' })
 * if (run.verdict.kind === 'failed') throw new Error(run.verdict.reasons.join('\n'))
 * ```
 */
export function runScenario(scenario: Scenario, options: RunOptions = {}): Run {
  const simulation = Simulation.start(scenario, options)
  if (options.listener !== undefined) simulation.on('*', options.listener)
  const end = simulation.runUntil(simulation.scenario.endsAt, options)
  return evaluateRun(simulation, end)
}

/** Judges a simulation that has run as far as it should; it can run on afterwards. */
export function evaluateRun(simulation: Simulation, end: StopReason): Run {
  const { scenario, seed, options } = simulation
  const bugs = bugNames(options)
  // It can run on afterwards; causes are looked for, and cures tried, in what it was.
  const ended = simulation.fork()
  let diagnoses: readonly Diagnosis[] | null | undefined
  let troubles: readonly VerifiedDiagnosis[] | undefined
  const parts = {
    scenario,
    seed,
    bugs,
    end,
    fingerprint: simulation.fingerprint,
    trace: simulation.trace,
    checks: checksOf(simulation),
    violations: simulation.violations(),
    expectations: simulation.expectations(),
    story: storyOf(simulation),
    registry: simulation.registry() ?? null,
    command: callOf(simulation) ?? commandOf(scenario, seed, bugs),
  }
  return {
    ...parts,
    get diagnoses() {
      if (diagnoses === undefined) diagnoses = ended.diagnoses()
      return diagnoses
    },
    verifyFixes() {
      troubles ??= ended.isWhole ? verifiedDiagnoses(ended) : []
      return troubles
    },
    verdict: verdictOf(parts, simulation.notFound),
  }
}

function storyOf({ scenario: { story }, trace, isWhole }: Simulation): Bindings | null {
  if (!isWhole) return story.steps.length === 0 ? { bound: [], unbound: [] } : null
  return bindStory(story, trace.of(kindsIn(story)))
}

function checksOf(simulation: Simulation): readonly RunCheck[] {
  const meant = new Set(
    simulation.scenario.expect.flatMap(({ claims }) =>
      claims.flatMap((claim) => (claim.kind === 'violated' ? [claim.invariant] : [])),
    ),
  )
  return simulation.checks.results.map(({ name, violations }) => ({
    name,
    holds: violations.length === 0,
    violationExpected: meant.has(name),
  }))
}

function verdictOf(run: Judged, notFound: readonly NotFound[]): Verdict {
  // A storm strikes whoever leads then; nobody may.
  const missed = (run.scenario.storm === undefined ? notFound : []).map(
    ({ at, role }) =>
      `At ${formatDuration(at)} there was no ${role}: what a step wants of it was not done.`,
  )
  const reasons = [...endReasons(run), ...missed, ...expectationReasons(run), ...checkReasons(run)]
  if (run.story === null) {
    reasons.push('Its story cannot be told: the first events are not kept. Run it without `keep`.')
  }
  for (const { step, say, when } of run.story?.unbound ?? []) {
    reasons.push(`Story step ${step} ("${say}") never happened: no event ${when.kind} fits it.`)
  }
  return reasons.length === 0 ? { kind: 'passed' } : { kind: 'failed', reasons }
}

function endReasons({ end }: Judged): string[] {
  if (end.kind !== 'budget-spent') return []
  return [`The run used up its ${end.events} events before it ended.`]
}

function expectationReasons({ expectations }: Judged): readonly string[] {
  return expectations
    .filter(({ holds }) => !holds)
    .map(({ expectation: { text, place }, found }) => {
      const where = place === null ? '' : `${place.file}:${place.line}:${place.column}: `
      return `${where}Expected { ${text} }, but ${found}${found.endsWith('...') ? '' : '.'}`
    })
}

function checkReasons({ checks, violations }: Judged): readonly string[] {
  return checks
    .filter(({ holds, violationExpected }) => !holds && !violationExpected)
    .map(({ name }) => {
      const first = violations.find(({ invariant }) => invariant === name)
      const causes = (first?.causes ?? []).join(', ')
      return `The invariant ${name} is broken: ${first?.claim ?? ''} (events ${causes})`
    })
}

/** The call that repeats a run of which no command knows everything; undefined for others. */
function callOf({ options, seed, hasExternalActions }: Simulation): string | undefined {
  const { bugs = [], programs = [], invariants = [] } = options
  const isOwn =
    programs.length + invariants.length > 0 || bugs.some((bug) => typeof bug !== 'string')
  if (!hasExternalActions && !isOwn) return undefined
  // Values have no text: they are called by the names of their options.
  const given = Object.entries({ bugs, programs, invariants }).filter(([, list]) => list.length > 0)
  const names = isOwn ? given.map(([name]) => name) : []
  if (!hasExternalActions)
    return `runScenario(scenario, { seed: ${JSON.stringify(seed)}, ${names.join(', ')} })`
  const more = isOwn ? `, { ${names.join(', ')} }` : ''
  return `runScenario(simulation.recorded()${more})`
}

/** The command that repeats a run; for a scenario built in TypeScript, the call. */
export function commandOf(scenario: Scenario, seed: string, bugs: readonly string[]): string {
  if (scenario.file === null) {
    const options = { seed, ...(bugs.length === 0 ? {} : { bugs }) }
    return `runScenario(scenario, ${JSON.stringify(options)})`
  }
  const words = ['etcdsim', 'run', scenario.file, '--seed', seed]
  for (const bug of bugs) words.push('--bug', bug)
  return words.map(quoted).join(' ')
}

/** A word as a shell takes it. */
function quoted(word: string): string {
  return /^[A-Za-z0-9_./:@+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}

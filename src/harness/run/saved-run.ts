import { diagnose } from '../../analysis/diagnosis/diagnosis.ts'
import { Checker } from '../../analysis/invariants/checker.ts'
import { INVARIANT_NAMES, startChecks } from '../../analysis/invariants/registry.ts'
import { bindStory, type StoryStep } from '../../analysis/render/narration.ts'
import type { WorldConfig } from '../../world/runtime/config.ts'
import type { TraceFile } from '../../world/trace/ndjson.ts'
import { readTrace } from '../../world/trace/ndjson-reader.ts'
import { TraceStore } from '../../world/trace/trace-store.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { createDiagnosisContext } from './diagnosis-context.ts'
import type { ExpectationResult } from './expectation-monitor.ts'
import { commandOf, type Run, type Verdict } from './run.ts'

/** What a trace says about its scenario; `serializeTrace` writes it. */
interface SavedScenario {
  readonly name: string
  /** Absent in traces of versions before 0.2. */
  readonly file?: string | null
  readonly title: string
  readonly source: string | null
  readonly worldConfig: WorldConfig
  /** Absent like `file`. */
  readonly why?: string
  readonly remember?: string
  readonly story: readonly StoryStep[]
}

/**
 * A run as its trace tells it, without simulating anything. It has no `registry`, and of its expectations only
 * their text and whether they held.
 *
 * @param text The whole file.
 * @param file Its name for messages.
 * @throws {SimError} `TRACE_...`, as for `readTrace`.
 */
export function savedRun(text: string, file: string): Run {
  const saved = readTrace(text, file)
  const { header, footer } = saved
  const scenario = scenarioOf(saved)
  const trace = new TraceStore()
  const checker = new Checker(startChecks())
  for (const recorded of saved.events) {
    trace.emit(recorded)
    checker.emit(recorded)
  }
  const checks = footer.verdicts.filter(({ name }) => INVARIANT_NAMES.includes(name))
  const broken = new Set(checks.filter(({ holds }) => !holds).map(({ name }) => name))
  const { kind, at } = footer.end
  // Checks also hear what no trace has: only what was broken then is.
  const violations = checker.violations.filter(({ invariant }) => broken.has(invariant))
  const context = createDiagnosisContext({ scenario, now: at, violations: () => violations })
  const diagnoses = diagnose([...trace.unrepeated()], context)
  return {
    scenario,
    seed: header.seed,
    bugs: [],
    // As `serializeTrace` has written it.
    end: { kind: kind as Run['end']['kind'], at, events: footer.events },
    fingerprint: footer.fingerprint,
    trace,
    checks: checks.map((check) => ({ ...check, violationExpected: violationExpected(saved, check.name) })),
    violations,
    expectations: footer.verdicts.flatMap(resultOf),
    diagnoses,
    // Nothing runs on which a cure could be tried.
    verifyFixes: () => diagnoses.map((diagnosis) => ({ ...diagnosis, tried: null })),
    story: bindStory(scenario.story, trace),
    registry: null,
    verdict: verdictOf(saved),
    command: commandOf(scenario, header.seed, []),
  }
}

/** Nothing for a check. */
function resultOf({
  name,
  holds,
}: TraceFile['footer']['verdicts'][number]): readonly ExpectationResult[] {
  if (INVARIANT_NAMES.includes(name)) return []
  const expectation = {
    moment: { kind: 'at', at: 0 },
    claims: [],
    text: name,
    place: null,
  } as const
  return [{ expectation, holds, at: null, found: holds ? '' : 'it did not hold', instead: null }]
}

function scenarioOf({ header, footer }: TraceFile): Scenario {
  // Written by `serializeTrace` as plain data.
  const saved = header.scenario as unknown as SavedScenario
  const { name, title, source, worldConfig, why = '', remember = '', story } = saved
  const { edition, startUs, network, discovery, machines, bugs } = worldConfig
  return {
    ...{ name, title, source, edition, startUs, network, discovery, machines, bugs },
    file: saved.file ?? name,
    seed: header.seed,
    anySeed: true,
    fails: null,
    token: discovery?.tokens[0] ?? null,
    steps: worldConfig.steps.map(({ at, does }) => ({ at, does: [does] })),
    expect: [],
    story: { title, source: source ?? '', why, remember, steps: story },
    endsAt: footer.end.at,
  }
}

/** Whether an expectation says that the invariant breaks. */
const violationExpected = ({ footer }: TraceFile, invariant: string): boolean =>
  footer.verdicts.some(({ name }) => name.includes(`violated: ${invariant}`))

function verdictOf(saved: TraceFile): Verdict {
  const reasons = saved.footer.verdicts.flatMap(({ name, holds }) => {
    if (holds) return []
    if (!INVARIANT_NAMES.includes(name)) return [`Expected { ${name} }, which did not hold.`]
    return violationExpected(saved, name) ? [] : [`The invariant ${name} is broken.`]
  })
  return reasons.length === 0 ? { kind: 'passed' } : { kind: 'failed', reasons }
}

// Decides a written scenario as a search decides a generated run.

import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { formatCheckName, formatReason } from '../../src/harness/engine/failure.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import type { Step } from '../../src/harness/scenario/schema.ts'
import { type Baseline, observeBaseline } from '../../src/harness/verdict/baseline.ts'
import { describeExemption, selectCounted } from '../../src/harness/verdict/exemption.ts'
import { listDistinctExits } from '../../src/harness/verdict/exits.ts'
import { type CaseDecision, decideCase } from '../../src/harness/verdict/search-verdict.ts'
import { MAX_ATTEMPT_EVENTS } from '../../src/search/attempt.ts'
import { documentFromText } from '../../src/search/document.ts'
import { createCases, runBaseline } from '../../src/search/scenario-cases.ts'

/** The run without the defect is the baseline, so that no violation or outage counts as intended. */
function toBaseline(correct: Simulation): Baseline {
  const observed = observeBaseline(correct, true)
  return {
    ...observed,
    ...(observed.audit === null && { audit: { audit: true }, waivers: [] }),
    violated: [],
    isLinearizable: true,
    model: { isHealthy: true, changes: [] },
  }
}

/** @param given That of the run without the defect. Undefined for that run itself. */
export function decideScenario(path: string, given?: Baseline) {
  const simulation = Simulation.start(loadScenario(path))
  const end = simulation.runToEnd({ maxEvents: MAX_ATTEMPT_EVENTS })
  // `allow-etcd-failure` marks a run with generated faults, which has to explain every exit. Any other
  // stands for a user's baseline, whose exits are intended unless the verdict of `run` rejects them.
  const hasBaseline = simulation.scenario.allowsEtcdFailure === true
  const exits = hasBaseline ? [] : listDistinctExits(simulation)
  const baseline = { ...(given ?? toBaseline(simulation)), exits }
  return { baseline, ...summarize(decideCase(simulation, baseline, { end, hasBaseline })) }
}

/** Decides a scenario as a user's search does, which takes its baseline from the same build. */
export function searchScenario(path: string) {
  const text = readFileSync(path, 'utf8')
  const document = documentFromText(text, { file: path, read: () => undefined })
  const faults: readonly Step[] = parse(/^# Generated faults: (.+)/m.exec(text)?.[1] ?? '[]')
  const { run, exemptions } = createCases(runBaseline(document, '1'), '1', {}).run(0, faults)
  return { baseline: undefined, ...summarize({ ...run, exemptions }) }
}

function summarize({
  verdict,
  failures,
  exemptions,
}: Pick<CaseDecision, 'verdict' | 'failures' | 'exemptions'>) {
  return {
    verdict: verdict.kind,
    /** The checks whose failure no known bug explains. */
    failed: failures.filter(({ knownBug }) => knownBug === undefined).map(formatCheckName),
    exemptions: [
      ...new Set(
        selectCounted(exemptions).map((one) => (one.kind === 'set-aside' ? one.bug : one.kind)),
      ),
    ],
    report: [...failures.map(formatReason), ...exemptions.map(describeExemption)].join('\n'),
  }
}

// Decides a written scenario as a search decides a generated run.

import { formatCheckName, formatReason } from '../../src/harness/engine/failure.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { type Baseline, observeBaseline } from '../../src/harness/verdict/baseline.ts'
import { describeExemption, selectCounted } from '../../src/harness/verdict/exemption.ts'
import { listDistinctExits } from '../../src/harness/verdict/exits.ts'
import { decideCase } from '../../src/harness/verdict/search-verdict.ts'
import { MAX_ATTEMPT_EVENTS } from '../../src/search/attempt.ts'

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
  const exits = simulation.scenario.allowsEtcdFailure ? [] : listDistinctExits(simulation)
  const baseline = { ...(given ?? toBaseline(simulation)), exits }
  const { verdict, failures, exemptions } = decideCase(simulation, baseline, { end })
  return {
    baseline,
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

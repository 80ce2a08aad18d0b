import type {
  WalkMachine,
  WalkOptions,
  WalkRegistry,
} from '../../../analysis/render/walk/options.ts'
import { renderWalk, type WalkPieces, walkPieces } from '../../../analysis/render/walk/walk.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import type { Run } from '../run.ts'
import { howItCame } from './violation-timeline.ts'
import { DEFAULT_WIDTH, type WalkLook } from './walk-style.ts'

/**
 * The narrated walkthrough of a run, as `etcdsim walk` prints it: lines without line ends.
 *
 * @example
 * ```ts
 * import { runScenario, walkRun } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = runScenario(loadScenario('scenarios/stale-token.yaml'))
 * const text = walkRun(run, { width: 100, explain: true }).join('\n')
 * ```
 */
export function renderWalkthrough(run: Run, look: WalkLook = {}): readonly string[] {
  return renderWalk(run.trace, run.scenario.story, walkOptions(run, look))
}

/** The narrated walkthrough of a run in pieces, to be shown bit by bit. */
export function walkRunPieces(run: Run, look: WalkLook = {}): WalkPieces {
  return walkPieces(run.trace, run.scenario.story, walkOptions(run, look))
}

function walkOptions(run: Run, look: WalkLook): WalkOptions {
  const { scenario } = run
  return {
    width: look.width ?? DEFAULT_WIDTH,
    ascii: look.ascii ?? false,
    color: look.color ?? false,
    explain: look.explain ?? false,
    opener: look.opener === undefined ? '--all' : look.opener,
    machines: [
      ...serviceMachines(scenario),
      ...scenario.machines.map((machine) => ({ name: machine.name, ip: addressOf(machine) })),
    ],
    discovery: scenario.discovery !== null,
    edition: scenario.edition,
    seed: run.seed,
    summary: {
      endedAt: run.end.at,
      checks: run.checks.map(({ name, holds }) => ({ name, holds })),
      violations: run.violations,
      course: look.explain === true ? howItCame(run) : [],
      registry: registryOf(run),
      fingerprint: run.fingerprint,
      failures: run.verdict.kind === 'failed' ? run.verdict.reasons : [],
      troubles: look.explain === true ? run.verifyFixes() : untried(run),
      next: look.next ?? [run.command],
    },
  }
}

/** Those besides the first, when the discovery service is a cluster: each has a lane. */
const serviceMachines = ({ discovery }: Run['scenario']): readonly WalkMachine[] =>
  (discovery?.members ?? 1) < 3
    ? []
    : ['2', '3'].map((number) => ({ name: `discovery-${number}`, ip: '' }))

/** Null only where the chronicle refuses to be walked through. */
const untried = ({ diagnoses }: Run) =>
  (diagnoses ?? []).map((diagnosis) => ({ ...diagnosis, tried: null }))

/** Entries in the order of the machines; those of nobody's stand last. */
function registryOf({ registry, scenario }: Run): WalkRegistry | null {
  if (registry === null) return null
  const order = new Map(scenario.machines.map(({ machineId }, place) => [machineId, place]))
  const placeOf = (name: string): number => order.get(name) ?? order.size
  const entries = registry.entries
    .map(({ name, url, ttlSeconds }) => ({ name, url, ttlSeconds }))
    .sort((a, b) => placeOf(a.name) - placeOf(b.name) || (a.url < b.url ? -1 : 1))
    .map(({ url, ttlSeconds }) => ({ url, ttlSeconds }))
  return { token: registry.token, started: registry.isFounded, entries }
}

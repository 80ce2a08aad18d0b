// The table of invariants by version. A cell names a defect only if a test requires that the invariant
// notices it: test/planted verifies each `Fails:` line, and test/world/bugs each `expected-failure`.

import { basename, join } from 'node:path'
import type { EtcdGeneration, InvariantInfo } from '../../src/analysis/invariants/invariant.ts'
import { INVARIANTS } from '../../src/analysis/invariants/registry.ts'
import { hasV3Api } from '../../src/base/version.ts'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { BUG_NAMES } from '../../src/world/bugs/registry.ts'
import { DEFECTS_DIR } from '../mutate/bundle.ts'
import { listFiles, patchOf, readField } from '../mutate/defects.ts'
import { code, escapeText, table } from './markdown.ts'

/** A defect, and the checks that notice it on one generation of etcd. */
export interface Witness {
  readonly defect: string
  readonly generation: EtcdGeneration
  readonly fails: readonly string[]
}

const GENERATIONS: readonly EtcdGeneration[] = ['0.4', '3.x']

const generationOf = ({ etcdVersion }: Scenario): EtcdGeneration =>
  hasV3Api(etcdVersion) ? '3.x' : '0.4'

/** Injected bugs come first, because a user can run them. */
function listWitnesses(): readonly Witness[] {
  const injected = BUG_NAMES.map((defect) => {
    const scenario = loadScenario(`scenarios/bugs/${defect}.yaml`)
    return { defect, generation: generationOf(scenario), fails: scenario.expectedFailure ?? [] }
  })
  const planted = listFiles('.yaml')
    .toSorted()
    .map((file) => ({
      defect: basename(patchOf(file), '.patch'),
      generation: generationOf(loadScenario(join(DEFECTS_DIR, file))),
      fails: readField(file, 'Fails'),
    }))
  return [...injected, ...planted]
}

/** @throws {Error} if the invariant notices a defect where it is declared not to apply. */
export function formatCell(
  { name, notOn }: InvariantInfo,
  generation: EtcdGeneration,
  witnesses: readonly Witness[],
): string {
  const witness = witnesses.find((one) => one.generation === generation && one.fails.includes(name))
  const reason = notOn?.[generation]
  if (reason === undefined) return witness === undefined ? 'Not shown' : code(witness.defect)
  if (witness === undefined) return `Does not apply: ${reason}`
  throw new Error(`${name} notices ${witness.defect} on ${generation}. Correct its "notOn".`)
}

export function invariantTable(): string {
  const witnesses = listWitnesses()
  return table(
    ['Name', 'Property', ...GENERATIONS.map((generation) => `On ${generation}`)],
    INVARIANTS.map((invariant) => [
      code(invariant.name),
      escapeText(invariant.description),
      ...GENERATIONS.map((generation) => formatCell(invariant, generation, witnesses)),
    ]),
  )
}

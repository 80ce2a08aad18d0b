import { formatLiteral } from '../../base/text/format-literal.ts'
import { setYaml } from '../../base/text/yaml-edit.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { packageVersion } from './package.ts'

interface NamedFailure {
  readonly kind: string
  readonly name: string
}

/**
 * Returns the key `saved` of a failing scenario. Another release may run the same seed differently,
 * so a later pass does not show that the failure is fixed.
 * @param failure Undefined if the run has failed as a whole.
 */
export const describeSaved = (
  failure: NamedFailure | undefined,
): NonNullable<Scenario['saved']> => ({
  release: packageVersion(),
  failure: failure === undefined ? 'verdict' : `${failure.kind} ${failure.name}`,
})

/** Returns the text of a failing scenario with its key `saved` set. */
export const writeSaved = (yaml: string, failure: NamedFailure | undefined): string =>
  setYaml(yaml, ['saved'], formatLiteral(describeSaved(failure)))

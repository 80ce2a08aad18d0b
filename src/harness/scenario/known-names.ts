import { CAUSE_NAMES } from '../../analysis/diagnosis/registry.ts'
import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import { BUG_NAMES } from '../../world/bugs/registry.ts'
import type { KnownNames } from './resolve/context.ts'

/** Names of all invariants, diagnoses and bugs, in the order of their lists. */
export function knownNames(): KnownNames {
  return {
    invariants: INVARIANT_NAMES,
    diagnoses: CAUSE_NAMES,
    bugs: BUG_NAMES,
  }
}

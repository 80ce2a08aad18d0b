import { DIAGNOSIS_NAMES } from '../../analysis/diagnosis/names.ts'
import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import { BUG_NAMES } from '../../world/bugs/registry.ts'
import type { RegistryNames } from './resolve/context.ts'

/** Returns the names of all invariants, diagnoses and injectable bugs, in registry order. */
export function getRegistryNames(): RegistryNames {
  return {
    invariants: INVARIANT_NAMES,
    diagnoses: DIAGNOSIS_NAMES,
    bugs: BUG_NAMES,
  }
}

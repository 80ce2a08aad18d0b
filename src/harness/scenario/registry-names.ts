import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import { BUG_NAMES } from '../../world/bugs/registry.ts'
import { DIAGNOSES } from './diagnoses.ts'
import type { RegistryNames } from './resolve/context.ts'

/** Returns the names of all invariants, diagnoses and injectable bugs, in registry order. */
export function getRegistryNames(): RegistryNames {
  return {
    invariants: INVARIANT_NAMES,
    diagnoses: Object.keys(DIAGNOSES),
    bugs: BUG_NAMES,
  }
}

import type { Issue } from '../../base/errors.ts'
import { SimError } from '../../base/errors.ts'
import { FLAGS } from '../../etcd/server/options/flag-table.ts'
import type { Datasource } from '../../machine/cloudinit/datasource.ts'
import { isButane } from '../../machine/cloudinit/user-data.ts'
import { lintButane } from '../../machine/lint/butane.ts'
import { lintUserData } from '../../machine/lint/lint.ts'
import { readScenario } from './parse.ts'

/** What a file seems to be. */
export type DocumentKind = 'user-data' | 'butane' | 'scenario'

/** How a file is looked through. */
export interface DocumentOptions {
  /** Files named by a scenario, as for `parseScenario`. */
  readonly read?: (file: string) => string | undefined
  /** Whose addresses fill the variables of user-data. */
  readonly datasource?: Datasource
}

/** Keys at the left margin that only a scenario has. */
const SCENARIO_KEYS = /^(title|edition|seed|machines|steps|expect|story|ends):/m

/** Tells documents apart by their keys; user-data is what has the keys of none. */
export function documentKind(raw: string): DocumentKind {
  if (raw.startsWith('#cloud-config')) return 'user-data'
  if (isButane(raw)) return 'butane'
  return SCENARIO_KEYS.test(raw) ? 'scenario' : 'user-data'
}

/**
 * Everything in a file that its writer should know, in file order; empty when there is nothing.
 *
 * Codes: those of `parseScenario`, `lintUserData` and `lintButane`.
 *
 * @param raw Text, or packed bytes with one character each.
 */
export function documentIssues(
  file: string,
  raw: string,
  options: DocumentOptions = {},
): readonly Issue[] {
  const { read, datasource } = options
  const kind = documentKind(raw)
  if (kind === 'butane') return lintButane(file, raw, { datasource, flags: [...FLAGS.keys()] })
  if (kind === 'user-data') {
    return lintUserData(file, raw, datasource === undefined ? {} : { datasource })
  }
  try {
    const { warnings } = readScenario(raw, { file, read: read ?? (() => undefined) })
    return warnings
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    return thrown.issues
  }
}

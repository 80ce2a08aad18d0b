import { SimError } from '../../base/errors.ts'
import type { Path, ScenarioIssue } from './issues.ts'
import { knownNames } from './known-names.ts'
import { readValue } from './read-value.ts'
import type { Scenario } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'

/** What a scenario built in TypeScript may lean on. */
export interface BuildOptions {
  /** Text of a user-data file; without it, user-data must be given as text. */
  readonly read?: (path: string) => string | undefined
}

/**
 * Builds a scenario from the value that a scenario file holds, with the same checks.
 *
 * @throws {SimError} codes `SCENARIO_*`, all mistakes at once; places are written as
 * `steps[2].do.put.key`.
 *
 * @example
 * ```ts
 * import { scenario } from 'etcdsim'
 *
 * const story = scenario({
 *   title: 'One member, and a power cut',
 *   edition: '3.4',
 *   seed: '1',
 *   machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
 *   steps: [
 *     { at: '0s', do: { start: { machine: 'm1' } } },
 *     { at: '10s', do: { crash: 'm1' } },
 *   ],
 *   ends: '20s',
 * })
 * ```
 */
export function scenario(input: ScenarioInput, options: BuildOptions = {}): Scenario {
  const read = readValue(input, {
    file: null,
    read: options.read ?? (() => undefined),
    placeOf: () => null,
    known: knownNames(),
  })
  if (read.kind === 'problems') throw refusal(read.problems)
  return read.scenario
}

function refusal(problems: readonly ScenarioIssue[]): SimError {
  return new SimError(
    problems.map(({ path, target: _, ...issue }) => ({
      ...issue,
      message: `${placeOf(path)}: ${issue.message}`,
    })),
  )
}

function accessOf(key: string | number): string {
  if (typeof key === 'number') return `[${key}]`
  return /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `['${key}']`
}

/** A path as TypeScript writes it: `steps[2].do.put`. */
function placeOf(path: Path): string {
  const text = path.map(accessOf).join('')
  return text === '' ? 'scenario' : text.replace(/^\./, '')
}

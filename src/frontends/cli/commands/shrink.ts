import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { formatScenarioSize } from '../../../harness/explore/scenario-size.ts'
import { labelShrunkScenario, shrink } from '../../../harness/explore/shrink.ts'
import { serializeScenario } from '../../../harness/scenario/serialize.ts'
import { quotePath } from '../../../platform.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { openScenario } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, writeOutputFile } from '../write-file.ts'

export interface ShrinkOptions {
  readonly seed?: string
  readonly bug?: readonly string[]
  readonly output: string
  /** Time limit, in microseconds of real time. */
  readonly maxTime?: number
}

/** Long enough to shrink a typical fuzz run. */
const DEFAULT_TIMEOUT_US = 30_000_000

/**
 * Implements `etcdsim shrink`: writes the smallest scenario it can find that fails in the same way
 * as the given one.
 */
export async function shrinkCommand(
  arg: string,
  options: ShrinkOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { seed, bug: bugs = [], output } = options
  findBugs(bugs)
  const scenario = await openScenario(arg, terminal, seed)
  const example = '--output smaller.yaml'
  checkWritable({ path: output, example })
  const deadline = Date.now() + (options.maxTime ?? DEFAULT_TIMEOUT_US) / 1000
  const shrunk = shrink(scenario, {
    ...(seed === undefined ? {} : { seed }),
    bugs,
    shouldStop: () => Date.now() > deadline,
    onProgress: (size, tries) => terminal.status(`size ${size} after ${tries} attempts`),
  })
  terminal.status('')
  const { yaml, files } = serializeScenario(
    labelShrunkScenario(shrunk, `${arg}, seed ${seed ?? scenario.seed}`),
  )
  writeOutputFile({ path: output, example }, yaml)
  for (const [name, text] of files) {
    const path = join(dirname(output), name)
    mkdirSync(dirname(path), { recursive: true })
    writeOutputFile({ path, example }, text)
  }
  const { failure: violation, size, tries, isMinimal } = shrunk
  terminal.out(`${violation.message}\n`)
  const parts = formatScenarioSize(shrunk.scenario)
  const status = isMinimal ? 'minimal' : 'time limit reached, may not be minimal'
  terminal.out(`${output}: size ${size} (${parts}); ${status} (${tries} attempts).\n`)
  terminal.err(
    `Run it with \`${terminal.name} run ${quotePath(output)}\`, or step through it with \`walk ${quotePath(output)} --explain\`.\n`,
  )
  return 0
}

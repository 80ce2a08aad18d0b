import { castLines } from '../../../analysis/render/walk/asciicast.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import { walkRunPieces } from '../../../harness/run/view/walk.ts'
import type { WalkLook } from '../../../harness/run/view/walk-style.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { failureLines } from '../failure-report.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeWhole } from '../write-file.ts'

/** A walkthrough that is to be recorded. */
export interface RecordedWalk {
  readonly scenario: Scenario
  readonly seed: string
  readonly bugs: readonly string[]
  readonly look: WalkLook & { readonly width: number }
  /** `-` for standard output. */
  readonly file: string
  /** The run, when a trace has told it. */
  readonly saved: Run | undefined
}

/**
 * Writes a walkthrough as an asciicast.
 *
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function recordWalk(recorded: RecordedWalk, terminal: Terminal): ExitCode {
  const { scenario, seed, bugs, look, file } = recorded
  const run = recorded.saved ?? runScenario(scenario, { seed, bugs })
  const pieces = walkRunPieces(run, look)
  const { title } = scenario
  const command = run.command.replace(/^etcdsim run /, 'etcdsim walk ')
  const text = `${[...castLines(pieces, { title, command, width: look.width })].join('\n')}\n`
  if (file === '-') terminal.out(text)
  else writeWhole({ path: file, example: '--cast walk.cast' }, text)
  if (file !== '-') {
    terminal.err(`${file}: ${formatDuration(run.end.at)} of ${scenario.name}, seed ${seed}\n`)
  }
  if (run.verdict.kind === 'passed') return 0
  terminal.err(`${failureLines(run, terminal.name).join('\n')}\n`)
  return 1
}

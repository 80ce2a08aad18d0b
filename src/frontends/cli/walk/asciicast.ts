import { renderAsciicast } from '../../../analysis/render/walk/asciicast.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Run } from '../../../harness/run/run.ts'
import { renderWalkthroughSections } from '../../../harness/view/walk.ts'
import type { WalkthroughOptions } from '../../../harness/view/walk-style.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeOutputFile } from '../write-file.ts'
import { finishWalk, simulateWalk, type WalkedRun, withDifferences } from './print.ts'

export interface AsciicastOptions extends WalkedRun {
  readonly style: WalkthroughOptions & { readonly width: number }
  /** Output path, or `-` for stdout. */
  readonly file: string
  /** The run, if it was loaded from a trace file. */
  readonly saved: Run | undefined
}

/**
 * Writes a walkthrough in asciinema's asciicast format.
 * @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_CANNOT_WRITE.
 */
export function writeAsciicast(options: AsciicastOptions, terminal: Terminal): ExitCode {
  const { scenario, seed, style, file } = options
  const output = { path: file, example: '--cast walk.cast' }
  if (file !== '-') terminal.files.claim([output])
  const run = options.saved ?? simulateWalk(options)
  const sections = renderWalkthroughSections(run, withDifferences(options, run))
  const { title } = scenario
  const command = run.reproCommand.replace(/^etcdsim run /, 'etcdsim walk ')
  const text = `${[...renderAsciicast(sections, { title, command, width: style.width })].join('\n')}\n`
  if (file === '-') terminal.out(text)
  else {
    terminal.files.recheck(output)
    writeOutputFile(output, [text])
    terminal.err(`${file}: ${formatDuration(run.end.at)} of ${scenario.name}, seed ${seed}\n`)
  }
  return finishWalk(run, options, terminal)
}

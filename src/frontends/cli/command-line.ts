// The `etcdsim` command line.
//
// main.ts describes the process as a `ProcessIo` (terminal.ts) and calls `runCommandLine`; tests
// pass a fake. program.ts sets up Commander, and command-definitions.ts declares every command
// and option. The implementations are in run/ (`run` and `fuzz`), walk/ and commands/, and are
// imported on demand so that `--help` does not load the simulator. reporters/ formats the results
// of `run` and `fuzz`, and worker-pool.ts implements `--jobs`.
//
// A command returns an `ExitCode` and throws `SimError` for invalid input, which error-handler.ts
// prints.

import { handleCommandError } from './error-handler.ts'
import { showRunProgress } from './show-progress.ts'
import { createTerminal, type ExitCode, type ProcessIo } from './terminal.ts'

/**
 * Runs the command given by `args` (argv without the program name) and returns its exit code. Never
 * throws and never exits the process. Commands are imported on demand to keep start-up fast.
 */
export async function runCommandLine(args: readonly string[], io: ProcessIo): Promise<ExitCode> {
  const terminal = createTerminal(io)
  const endProgress = showRunProgress(terminal)
  try {
    if (args.length === 0) {
      const { walkCommand } = await import('./walk/command.ts')
      return await walkCommand('new-cluster', { pause: true }, terminal)
    }
    const { runProgram } = await import('./program.ts')
    return await runProgram(args, terminal)
  } catch (thrown) {
    return handleCommandError(thrown, terminal)
  } finally {
    endProgress()
  }
}

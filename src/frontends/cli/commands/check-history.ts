import { readJepsenHistory } from '../../../analysis/linearizability/jepsen.ts'
import { checkRegisters } from '../../../analysis/linearizability/register-checker.ts'
import { readDocument } from '../../../load-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/**
 * Implements `etcdsim check-history`: checks recorded register histories for linearizability.
 * Returns 0 only if all of them are linearizable.
 */
export function checkHistoryCommand(files: readonly string[], { out }: Terminal): ExitCode {
  let allLinearizable = true
  for (const file of files) {
    const verdict = checkRegisters(readJepsenHistory(readDocument(file), file))
    allLinearizable &&= verdict.kind === 'linearizable'
    switch (verdict.kind) {
      case 'linearizable':
        out(`${file}: linearizable, ${verdict.operations} operations\n`)
        break
      case 'violated':
        out(`${file}: not linearizable. ${verdict.message}\n`)
        break
      case 'unknown':
        out(
          `${file}: unknown, the search was inconclusive for ${verdict.keys.join(', ') || 'the register'}\n`,
        )
    }
  }
  return allLinearizable ? 0 : 1
}

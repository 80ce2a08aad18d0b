import { readJepsenHistory } from '../../../analysis/linearizability/jepsen.ts'
import { checkRegisters } from '../../../analysis/linearizability/register-checker.ts'
import { readDocument } from '../../../load-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Says of recorded histories whether registers that do one thing after the other could have made them. */
export function check(files: readonly string[], { out }: Terminal): ExitCode {
  let isGood = true
  for (const file of files) {
    const verdict = checkRegisters(readJepsenHistory(readDocument(file), file))
    isGood &&= verdict.kind === 'linearizable'
    switch (verdict.kind) {
      case 'linearizable':
        out(`${file}: linearizable, ${verdict.operations} operations\n`)
        break
      case 'violated':
        out(`${file}: not linearizable. ${verdict.claim}\n`)
        break
      case 'undecided':
        out(`${file}: undecided under ${verdict.keys.join(', ') || 'its register'}\n`)
    }
  }
  return isGood ? 0 : 1
}

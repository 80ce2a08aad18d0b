// `validate --as-upstream`: the exact report of coreos-cloudinit or Butane, which may quote any value.

import { readDocument } from '../../../harness/files/load-scenario.ts'
import { detectDocumentKind } from '../../../harness/scenario/lint-document.ts'
import { runCloudinitValidator } from '../../../machine/cloudinit/validate.ts'
import { runButane } from '../../../machine/ignition/butane.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/**
 * Prints the report of the upstream tool (coreos-cloudinit's validator or Butane) and returns its
 * exit code.
 */
export function printUpstreamReport(file: string, terminal: Terminal): ExitCode {
  const { lines, exitCode } = upstreamReport(readDocument(file))
  for (const line of lines) {
    if (REPORT_LINE.test(line)) terminal.out(`${line}\n`)
    else terminal.err(`${line}\n`)
  }
  return exitCode
}

const REPORT_LINE = /^(line \d+: (error|warning|info)|(error|warning|info) at \$.*?): /

function upstreamReport(raw: string): { lines: readonly string[]; exitCode: 0 | 1 } {
  if (detectDocumentKind(raw) === 'butane') {
    const { stderr, exitCode } = runButane(raw)
    return { lines: stderr.split('\n').slice(0, -1), exitCode }
  }
  const { stderr, exitCode } = runCloudinitValidator(raw)
  return { lines: stderr, exitCode }
}

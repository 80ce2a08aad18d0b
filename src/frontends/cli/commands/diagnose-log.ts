import { findKnownMessages } from '../../../analysis/diagnosis/log-messages.ts'
import { throwIssue } from '../../../base/errors.ts'
import type { SourceText } from '../../../base/text/source.ts'
import { loadScenario } from '../../../load-scenario.ts'
import { resolveScenarioFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/**
 * Prints the possible causes of the known messages in logs, and returns exit code 1. A log cannot
 * show that a cluster is healthy, so the code is never 0. The output quotes no log lines, because
 * they may contain a password.
 *
 * @throws {SimError} LOG_NO_KNOWN_MESSAGE.
 */
export function diagnoseLogs(
  logs: readonly Pick<SourceText, 'file' | 'text'>[],
  json: boolean,
  terminal: Terminal,
): ExitCode {
  const messages = logs.flatMap(({ file, text }) =>
    findKnownMessages(text).map(({ known, line, count }) => ({
      file,
      line,
      count,
      message: known.message,
      causes: Object.entries(known.causes).map(([id, name]) => {
        const scenario = `troubleshooting/${id}`
        const { title, narration } = loadScenario(resolveScenarioFile(scenario).path)
        const command = `${terminal.name} walk ${scenario} --explain`
        return { name, title, howToTell: narration.description, scenario, command }
      }),
    })),
  )
  if (messages.length === 0) {
    throwIssue({
      code: 'LOG_NO_KNOWN_MESSAGE',
      message:
        'The log has no error message that etcdsim knows. That does not mean that the cluster is healthy.',
      hint: "Pass the logs of the other members, or the deployment's files. docs/troubleshooting/README.md lists the known messages.",
    })
  }
  const lines = messages.flatMap(({ file, line, count, message, causes }) => [
    '',
    `${file}:${line}: "${message}"${count === 1 ? '' : ` (${count} lines)`}`,
    ...causes.flatMap(({ name, title, howToTell, command }) => [
      `  Possible cause: ${title} [${name}]`,
      `    How to tell: ${howToTell}`,
      `    Example and fix: ${command}`,
    ]),
  ])
  const heading =
    'Known messages in the log. Nothing was simulated, and a problem may be over by now.'
  terminal.out(`${json ? JSON.stringify({ messages }, null, 2) : [heading, ...lines].join('\n')}\n`)
  return 1
}

import { truncateToWidth } from '../../../analysis/render/line.ts'
import { builtinScenarios } from '../../../harness/files/package.ts'
import { findLessonNumber, LESSONS } from '../../../harness/scenario/lessons.ts'
import { BUGS } from '../../../world/bugs/registry.ts'
import { readEntry } from '../builtin-entries.ts'
import { type ExitCode, resolveOutputStyle, type Terminal } from '../terminal.ts'

/**
 * Implements `etcdsim list`: prints one line for each built-in scenario, by lesson, and for each
 * injected bug. With `text`, prints only the entries that contain it, and returns 1 if there are
 * none.
 */
export function listCommand(text: string | undefined, terminal: Terminal): ExitCode {
  const wanted = text?.toLowerCase() ?? ''
  const taught = LESSONS.flatMap(({ scenarios }) => scenarios)
  const others = builtinScenarios().filter((name) => !taught.includes(name))
  const sections = [
    ...LESSONS.map(({ title, scenarios }) => ({ title, entries: scenarios.map(readEntry) })),
    { title: 'Other scenarios', entries: others.map(readEntry) },
    {
      title: 'Injected bugs: enable one with --bug, by its name without "bugs/"',
      entries: BUGS.map(({ name, description }) => ({
        ...readEntry(`bugs/${name}`),
        title: description,
      })),
    },
  ]
  const nameWidth = Math.max(
    ...sections.flatMap(({ entries }) => entries.map(({ name }) => name.length)),
  )
  const lines = sections.flatMap(({ title: lesson, entries }) => {
    const rows = entries
      .map(
        ({ name, version, title }) =>
          `  ${name.padEnd(nameWidth)} ${version}  ${formatNumber(name)}${title}`,
      )
      .filter((row) => `${lesson}\n${row}`.toLowerCase().includes(wanted))
    return rows.length === 0 ? [] : [lesson, ...rows]
  })
  if (lines.length === 0) {
    terminal.err(`Nothing matches "${text}". \`${terminal.name} list\` lists everything.\n`)
    return 1
  }
  const { width, ascii } = resolveOutputStyle(terminal, {})
  for (const line of lines) {
    terminal.out(`${terminal.isTerminal ? truncateToWidth(line, width, ascii) : line}\n`)
  }
  terminal.err(`Walk through one with \`${terminal.name} walk NAME\`.\n`)
  return 0
}

function formatNumber(name: string): string {
  const number = findLessonNumber(name)
  return number === undefined ? '' : `${number}. `
}

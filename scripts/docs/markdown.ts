/** Escapes the characters of plain text that Markdown would interpret. Code spans are kept. */
export const escapeText = (text: string): string =>
  text.replace(/(`[^`]*`)|[<*[\\]|\b_/g, (match, span) => span ?? `\\${match}`)

export const code = (text: string): string => `\`${text}\``

export const codeBlock = (language: string, text: string): string =>
  `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`
  return [header, header.map(() => '---'), ...rows].map(formatRow).join('\n')
}

/** A row whose first cell names a key or an option. */
export type Row = readonly string[]

/**
 * Returns a function that renders the table of each section of a page in turn. If several rows are
 * already in the table of one earlier section, a link to that section replaces them.
 */
export function createSectionTables(
  header: Row,
): (section: string, rows: readonly Row[]) => string[] {
  const printed = new Map<string, ReadonlySet<string>>()
  return (section, rows) => {
    let own = rows
    const references: string[] = []
    for (const [other, described] of printed) {
      const repeated = own.filter((row) => described.has(row.join()))
      if (repeated.length < 2) continue
      own = own.filter((row) => !repeated.includes(row))
      const link = `[${code(other)}](#${other.replaceAll(' ', '-')})`
      references.push(`Also, as in ${link}: ${repeated.map(([name]) => name).join(', ')}.`)
    }
    printed.set(section, new Set(own.map((row) => row.join())))
    return [...(own.length === 0 ? [] : [table(header, own)]), ...references]
  }
}

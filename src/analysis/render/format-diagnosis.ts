import { type LineLayout, wrapText } from './line.ts'

/** The text of a diagnosis. */
export interface DiagnosisText {
  readonly cause: string
  /** Sentence fragments; empty if no machine is affected. */
  readonly effects: readonly string[]
  readonly fix: string
  /** The shell command lines that apply the fix. */
  readonly commands: readonly string[]
  /** The result of verifying the fix, or null if it was not verified. */
  readonly verification: string | null
}

/** Further effects are only counted. */
const MAX_EFFECTS = 3

/** Joins the effects into one sentence. Returns an empty string if there are none. */
export function formatEffects({ effects }: Pick<DiagnosisText, 'effects'>): string {
  if (effects.length === 0) return ''
  const shown = effects.slice(0, MAX_EFFECTS).join('; ')
  const more = effects.length - MAX_EFFECTS
  return `${shown}${more > 0 ? `; and ${more} more` : ''}.`
}

/** Formats a diagnosis for test reports, with one unwrapped line each for cause, effect and fix. */
export function formatDiagnosis(diagnosis: DiagnosisText): readonly string[] {
  const { cause, fix, verification } = diagnosis
  const effects = formatEffects(diagnosis)
  return [
    `Cause: ${cause}`,
    ...(effects === '' ? [] : [`Effect: ${effects}`]),
    `Fix: ${fix}${verification === null ? '' : ` (${verification})`}`,
    ...diagnosis.commands.map((line) => `  ${line}`),
  ]
}

/**
 * Renders a diagnosis for the terminal: cause, effect, fix and verification result.
 *
 * @param indent - Column at which the text starts.
 */
export function renderDiagnosis(
  layout: LineLayout,
  diagnosis: DiagnosisText,
  indent: number,
): readonly string[] {
  const { cause, fix, verification } = diagnosis
  const effects = formatEffects(diagnosis)
  return [
    ...wrapText(layout, { first: ' cause', indent, text: cause, style: 'fault' }),
    ...(effects === '' ? [] : wrapText(layout, { first: ' effect', indent, text: effects })),
    ...wrapText(layout, { first: ' fix', indent, text: fix }),
    ...diagnosis.commands.flatMap((line) => wrapCommand(line, layout.width, indent + 2)),
    ...(verification === null
      ? []
      : wrapText(layout, { indent, text: verification, style: 'heading' })),
  ]
}

/**
 * Wraps a shell line so that it can still be pasted. A comment continues with `#`, and a command
 * with a backslash. An unquoted word is split only if it does not fit on a line by itself, and a
 * quoted word is never split.
 */
function wrapCommand(line: string, width: number, indent: number): readonly string[] {
  const isComment = line.startsWith('#')
  const [first = '', ...words] =
    line.match(isComment ? /^#(?: {3})?\S*|\S+/g : /(?:'[^']*'|\\.|\S)+/g) ?? []
  const margin = ' '.repeat(indent)
  const rows = [`${margin}${first}`]
  for (const word of words) {
    const last = rows.pop() ?? ''
    if (last.length + word.length + 3 <= width) rows.push(`${last} ${word}`)
    else if (isComment) rows.push(last, `${margin}#   ${word}`)
    else rows.push(`${last} \\`, `${margin}  ${word}`)
  }
  return rows.flatMap((row) => splitRow(row, width, isComment ? `${margin}#   ` : null))
}

function splitRow(row: string, width: number, commentPrefix: string | null): readonly string[] {
  const isSplittable = commentPrefix === null ? !row.includes("'") : commentPrefix.length < width
  if (row.length <= width || !isSplittable) return [row]
  const head = commentPrefix === null ? `${row.slice(0, width - 2)}\\` : row.slice(0, width)
  const rest = commentPrefix === null ? row.slice(width - 2) : commentPrefix + row.slice(width)
  return [head, ...splitRow(rest, width, commentPrefix)]
}

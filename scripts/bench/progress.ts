/**
 * Shows a progress line on stderr if it is a terminal.
 *
 * @returns A function that erases the line.
 */
export function showProgress(text: string): () => void {
  const { stderr, env } = process
  if (!stderr.isTTY || env.TERM === 'dumb') return () => undefined
  stderr.write(`${text} ...`)
  return () => stderr.write('\r\x1b[K')
}

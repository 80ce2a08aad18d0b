/**
 * Says on standard error what a long measurement is at, in a terminal only: where no line can be taken
 * away, the rows that appear one by one tell enough.
 *
 * @returns Takes the line away.
 */
export function sayProgress(text: string): () => void {
  const { stderr, env } = process
  if (!stderr.isTTY || env.TERM === 'dumb') return () => undefined
  stderr.write(`${text} ...`)
  return () => stderr.write('\r\x1b[K')
}

const LEADER_CHANGED = /(\S+): leader changed from '([^']*)' to '([^']*)'\.$/

/**
 * R18: joins a deposed leader's `leader changed from 'm1' to ''` and the `from '' to 'm2'` that
 * follows into one line. Whether it hears first from the new leader, or from a follower that rejects
 * its append, is a race.
 */
export function joinStepDownLines<L extends { readonly boot: number; readonly text: string }>(
  lines: readonly L[],
): readonly L[] {
  const joined: L[] = []
  let steppedDown = -1
  for (const line of lines) {
    const [, own, from, to] = LEADER_CHANGED.exec(line.text) ?? []
    const first = joined[steppedDown]
    if (first?.boot === line.boot && from === '') {
      joined[steppedDown] = { ...first, text: first.text.replace(/''\.$/, `'${to}'.`) }
      steppedDown = -1
      continue
    }
    if (own !== undefined && from === own && to === '') steppedDown = joined.length
    else if (line.text.endsWith(" to 'candidate'.")) steppedDown = -1
    joined.push(line)
  }
  return joined
}

// Reads from the log of a real or simulated etcd why it failed.

const JSON_STRING = String.raw`"((?:[^"\\]|\\.)*)"`

/** In order of precedence. The last match of a pattern counts. */
const REASONS: readonly RegExp[] = [
  /^(panic: .*?)(?: \[recovered.*)?$/gm,
  /^(flag provided but not defined.*|flag needs an argument.*|invalid .*value .* for .*)/gm,
  new RegExp(`"level":"fatal".*"error":${JSON_STRING}`, 'g'),
  new RegExp(`"level":"fatal".*"msg":${JSON_STRING}`, 'g'),
  /\bC \| [\w/]+: (.*)/g,
  new RegExp(`"level":"(?:warn|error)".*"error":${JSON_STRING}`, 'g'),
  /\bE \| etcdmain: (.*)/g,
  /^(.+)$/gm,
]

/** Returns the error with which a process ended, or an empty string if it printed nothing. */
export function findExitReason(log: string): string {
  for (const pattern of REASONS) {
    const reason = [...log.matchAll(pattern)].at(-1)?.[1]
    if (reason === undefined) continue
    // Raft's panics name log indexes, which depend on the number of elections. The members of a
    // cluster, and the URLs that a setting lacks, are printed in Go's random map order.
    return reason
      .replace(/\(\d+\)/g, '(N)')
      .replace(/(?<= has )\S+(?= but missing from )/, (list) => list.split(',').sort().join())
      .replace(/(?<=Members:\[).*(?=\] RemovedMemberIDs)/, (list) =>
        list
          .split(/ ?&\{ID:\w+ /)
          .sort()
          .join(' '),
      )
  }
  return ''
}

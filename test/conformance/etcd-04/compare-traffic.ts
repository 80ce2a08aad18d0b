import type { Recording, TrafficSummary } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import {
  isPeriodicCommand,
  REJECTED_TOLERANCE,
  RESENT_AFTER_MS,
  trafficTolerance,
} from './rules.ts'
import { hostName } from './topology.ts'
import type { RaftCall, SentEntry } from './traffic.ts'

/**
 * R14: compares the number of Raft RPCs per sender, receiver and term, over the recorded interval.
 */
export function compareTraffic(recording: Recording, replay: ReplayResult): string | undefined {
  for (const [key, real] of Object.entries(recording.raftTrafficSummary ?? {})) {
    const parts = /^(\S+)->(\S+) (?:term (\d+)|votes)$/.exec(key)
    if (parts === null) return `traffic ${key}: unrecognized summary key`
    const [, from = '', to = '', term] = parts
    const calls = replay.traffic.calls.filter(
      (call) =>
        call.from === from &&
        hostName(recording, call.to) === to &&
        call.term === (term === undefined ? null : Number(term)),
    )
    const counted = calls.filter(
      ({ at }) =>
        at >= real.first_ms * 1000 - COUNTING_SLACK_US &&
        at <= real.last_ms * 1000 + COUNTING_SLACK_US,
    )
    const difference =
      compareCounts(real, counted, term === undefined) ??
      compareEntries(recordedEntries(recording, { from, to, term: Number(term) }), calls)
    if (difference !== undefined) return `traffic ${key}: ${difference}`
  }
  return undefined
}

/** Widens the recorded interval so that its first and last RPC are counted. */
const COUNTING_SLACK_US = 25_000

function compareCounts(
  real: TrafficSummary,
  calls: readonly { readonly outcome: string }[],
  areVotes: boolean,
): string | undefined {
  const count = (outcome: string) => calls.filter((call) => call.outcome === outcome).length
  if (areVotes) {
    return calls.length === real.total
      ? undefined
      : `${calls.length} vote requests, recorded ${real.total}`
  }
  if (Math.abs(calls.length - real.total) > trafficTolerance(real.total)) {
    return `${calls.length} appends, recorded ${real.total}`
  }
  const rejected = count('rejected')
  if (Math.abs(rejected - (real.rejected ?? 0)) <= REJECTED_TOLERANCE) return undefined
  return `${rejected} appends rejected, recorded ${real.rejected ?? 0}`
}

/**
 * Returns the entries that a leader sent to a follower. The recording keeps only some of the
 * appends.
 */
function recordedEntries(
  recording: Recording,
  pair: { readonly from: string; readonly to: string; readonly term: number },
): readonly SentEntry[] {
  return recording.timeline.flatMap(({ from, to, path, body, dur_ms: tookMs }) => {
    const isOfPair = path === '/log/append' && from === pair.from && to === pair.to
    if (!isOfPair || body === null || typeof body === 'string') return []
    if (body.Term !== pair.term || (tookMs ?? 0) > RESENT_AFTER_MS) return []
    return (body.Entries ?? []).map((entry) => ({
      index: entry.Index,
      command: entry.CommandName,
    }))
  })
}

/** R14: checks that the recorded commands are a subsequence of the simulated ones. */
function compareEntries(
  recorded: readonly SentEntry[],
  calls: readonly RaftCall[],
): string | undefined {
  const remaining = commandsOf(calls.flatMap((call) => call.entries))
  for (const command of commandsOf(recorded)) {
    const position = remaining.indexOf(command)
    if (position < 0) return `recorded command ${command} is missing or out of order`
    remaining.splice(0, position + 1)
  }
  return undefined
}

/**
 * Returns the command names in index order, without retransmissions. R9: periodic SYNC entries are
 * dropped, because their position varies.
 */
function commandsOf(entries: readonly SentEntry[]): string[] {
  const byIndex = new Map(entries.map(({ index, command }) => [index, command]))
  const commands = [...byIndex]
    .sort(([a], [b]) => a - b)
    .map(([, command]) => command)
    .filter((command) => !isPeriodicCommand(command))
  const settings = commands.indexOf('etcd:setClusterConfig')
  // On the bootstrap member, two goroutines append these entries in either order.
  if (settings >= 0 && commands[settings + 1] === 'raft:nop') {
    commands.splice(settings, 2, 'raft:nop', 'etcd:setClusterConfig')
  }
  return commands
}

import type { Guess } from './guess.ts'
import type { Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'

/** Matches a vote request line, which reveals the candidate's last log term and index. */
const VOTE_REQUEST = /\[logterm: (\d+), index: (\d+)\] sent Msg(?:Pre)?Vote request/

/**
 * Infers how many Raft entries a health poll added when the recording has no count, from the last
 * log index in the next vote request. Returns the corrected guess, or undefined if no correction is
 * needed.
 *
 * Source: fixtures/etcd-v2/README.md, observations, `raftEntries`.
 */
export function inferPollReads(
  recording: Recording,
  guess: Guess,
  { run }: ReplayResult,
): Guess | undefined {
  for (const poll of recording.observations) {
    if (poll.kind !== 'poll' || !poll.replay || poll.raftEntries !== undefined) continue
    for (const machine of poll.machines) {
      const real = (recording.logs[machine] ?? []).map(({ t_ms: atMs, msg = '' }) => {
        return { atMs, text: msg }
      })
      const recorded = lastLogPositionAfter(real, poll.until_ms)
      const simulated = lastLogPositionAfter(run.lines.get(machine) ?? [], poll.until_ms)
      if (recorded === undefined || simulated === undefined) continue
      if (recorded.term !== simulated.term) continue
      const replayed = guess.reads.get(poll.t_ms) ?? poll.machines.length
      const count = Math.max(0, replayed + recorded.index - simulated.index)
      if (count === replayed) return undefined
      return { ...guess, reads: new Map([...guess.reads, [poll.t_ms, count]]) }
    }
  }
  return undefined
}

function lastLogPositionAfter(
  lines: readonly { readonly atMs: number; readonly text: string }[],
  atMs: number,
) {
  const line = lines.find((candidate) => candidate.atMs > atMs && VOTE_REQUEST.test(candidate.text))
  const [, term, index] = VOTE_REQUEST.exec(line?.text ?? '') ?? []
  return index === undefined ? undefined : { term, index: Number(index) }
}

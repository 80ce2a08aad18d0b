import type { Frame } from '../../analysis/render/playback/frames.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { memberAt, quorumOf } from '../../analysis/render/playback/raft-state.ts'

/**
 * Returns the voters in a connected group of machines, and whether they have a quorum, as in
 * `quorum (2 of 3)`. The voter list is that of the group's most up-to-date member. Returns undefined
 * if the group has no voters, or if the playback has no voter lists.
 */
export function describeQuorum({ raft }: Playback, frame: Frame, group: readonly string[]) {
  const [newest] = group
    .flatMap((name) => (raft && memberAt(raft, name, frame)) ?? [])
    // A joining member does not know the others until it has committed entries.
    .filter(({ commitIndex }) => commitIndex > 0)
    .sort((a, b) => Number(b.isRunning) - Number(a.isRunning) || b.commitIndex - a.commitIndex)
  const voters = group.filter((name) => newest?.voters.includes(name))
  if (newest === undefined || voters.length === 0) return undefined
  const running = voters.filter((name) => frame.actors[name]?.term !== null).length
  const [hasQuorum, count] = [running >= quorumOf(newest), `${running} of ${newest.voters.length}`]
  return { voters, hasQuorum, count, text: `${hasQuorum ? 'quorum' : 'no quorum'} (${count})` }
}

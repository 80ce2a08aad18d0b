// Tells apart the histories that share a cluster ID. `--force-new-cluster` keeps the ID, and a restore
// or a second bootstrap gives the same one if the members and the token are the same. Revisions and
// log indexes then repeat, so they are compared only within an era.

import type { SimTime } from '../../../base/time.ts'
import { memberKey } from '../running-members.ts'
import type { Context, Era, Shadow, V3State } from './state.ts'

interface Bootstrap {
  readonly clusterId: string
  readonly memberId: string
  readonly memberIds: readonly string[]
}

/** Begins an era, unless another initial member has already begun the one that this member starts in. */
export function trackBootstrap(
  { eras, eraMembers, bootstrapModes, floors, shadows }: V3State,
  machine: string,
  { clusterId, memberId, memberIds }: Bootstrap,
  { seq, t }: { readonly seq: number; readonly t: SimTime },
): void {
  const isRecovery = bootstrapModes.get(machine) === 'restart'
  const listed = eras.get(`${clusterId} ${memberId}`)
  if (listed !== undefined) {
    const hasServed = floors.has(listed.id)
    const activeAt = shadows.get(memberKey(machine, memberId))?.activeAt ?? 0
    const isRepeated =
      eraMembers.has(`${listed.id} ${memberId}`) || (hasServed && activeAt > listed.since)
    const isSameRestore = !isRepeated && memberIds.length > 1 && listed.recovery === listed.id
    if (isRecovery ? isSameRestore : !(isRepeated && hasServed)) return
  }
  const era = { id: seq, since: t, recovery: isRecovery ? seq : (listed?.recovery ?? 0) }
  for (const id of memberIds) eras.set(`${clusterId} ${id}`, era)
}

/** Assigns a new member to the era that has added it. A later era may replay that entry. */
export function trackAddition({ state, shadow }: Context, memberId: string): void {
  const key = `${shadow.settings.clusterId} ${memberId}`
  if (!state.eras.has(key)) state.eras.set(key, shadow.era)
}

const UNKNOWN_ERA: Era = { id: 0, since: 0, recovery: 0 }

/** Returns the era of a member that starts. After a restart, it is that of the data directory. */
export function enterEra(
  { eras, eraMembers }: V3State,
  machine: string,
  { clusterId, dataDir, reason, source }: Shadow['settings'],
): Era {
  const member = `${clusterId} ${source.member}`
  const directory = `${member} ${machine} ${dataDir}`
  const stored = reason === 'restart' ? eras.get(directory) : undefined
  const era = stored ?? eras.get(member) ?? UNKNOWN_ERA
  eras.set(directory, era)
  eraMembers.add(`${era.id} ${source.member}`)
  return era
}

import type { System } from '../../../../sim/host/system.ts'
import { tellRoutine } from '../../../shared/emit.ts'
import type { ApiMember } from '../state.ts'

/** Forgets a watcher. */
export function removeWatcher(server: ApiMember, number: number, system: System): void {
  const { calls, backend, config } = server
  const watcher = calls.watchers.get(number)
  if (watcher === undefined) return
  tellRoutine(system, { kind: 'watcher.ended', name: config.name, watcher: number })
  calls.watchers.delete(number)
  calls.ofRanges.delete(number)
  calls.late.delete(number)
  calls.heard.delete(number)
  const { key } = watcher
  const others = calls.ofKey.get(key)?.filter((other) => other !== number) ?? []
  if (others.length > 0) calls.ofKey.set(key, others)
  else calls.ofKey.delete(key)
  if (calls.watchers.size + calls.queued.size + calls.observers.size > 0) return
  backend.isWatched = false
  backend.untold = []
}

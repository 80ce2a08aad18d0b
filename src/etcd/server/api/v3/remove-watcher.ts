// Separate from watchable-store.ts because reply.ts needs it, and watchable-store.ts imports
// reply.ts.

import type { ApiMember } from '../state.ts'

export function removeWatcher(server: ApiMember, number: number): void {
  const { calls, backend } = server
  const watcher = calls.watchers.get(number)
  if (watcher === undefined) return
  calls.watchers.delete(number)
  calls.rangeWatchers.delete(number)
  calls.unsynced.delete(number)
  calls.recentlyNotified.delete(number)
  const { key } = watcher
  const others = calls.keyWatchers.get(key)?.filter((other) => other !== number) ?? []
  if (others.length > 0) calls.keyWatchers.set(key, others)
  else calls.keyWatchers.delete(key)
  if (calls.watchers.size + calls.queued.size + calls.observers.size > 0) return
  backend.isWatched = false
  backend.pendingChanges = []
}

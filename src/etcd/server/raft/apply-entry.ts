import { fold32 } from '../../../base/hash.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { tell, tellRoutine } from '../../shared/emit.ts'
import { digestStore } from '../../v2store/store.ts'
import { applyCommand } from '../apply/apply.ts'
import { viewEntry } from '../apply/entry.ts'
import { digestBackend } from '../apply/v3/backend.ts'
import { conclude } from './pending-requests.ts'
import { saySlowApply } from './slow-disk.ts'
import type { RaftMember } from './state.ts'
import { keepCompacted } from './storage.ts'

/** Applies a committed entry, and concludes the request that waits for it here. */
export function applyEntry(server: RaftMember, entry: Entry, system: System): void {
  const { index, term } = entry
  // After a restart from a snapshot the log may still hold what it contains.
  if (index <= server.applied.index) return
  const { name } = server.config
  const clusterId = server.membership.clusterId
  const { command, id, isRoutine, digest } = viewEntry(entry)
  server.applied = { index, term }
  const { rules, backend } = server
  const { keys, replaysTo } = backend
  const { compacted } = keys
  const applied = applyCommand(server, command, system)
  conclude(server.requests, id, applied, system)
  if (command.api === 'v3' && rules.member.appliesAgain(index, replaysTo)) {
    applyCommand(server, command, system)
  }
  if (keys.compacted !== compacted && index > replaysTo) {
    keepCompacted(server.config, keys.compacted, system)
  }
  if (command.api === 'v3') saySlowApply(server, command.logged, applied, system)
  const report = isRoutine ? tellRoutine : tell
  const store = digestState(server)
  report(system, { kind: 'raft.applied', name, clusterId, index, term, digest, store })
}

/** 32-bit hash of both key spaces; who uses the one alone is as if the other were not there. */
export function digestState({ store, backend }: RaftMember): number {
  const digest = digestStore(store)
  const other = digestBackend(backend)
  return other === 0 ? digest : fold32(digest, other)
}

import type { System } from '../../../sim/host/system.ts'
import { tell } from '../../shared/emit.ts'
import type { Server } from '../state.ts'

/** Remembers which cluster this member belongs to, from the entry that founded it. */
export function learnLineage(server: Server, lineage: string | null, system: System): void {
  if (lineage === null || lineage === server.lineage) return
  server.lineage = lineage
  const { token } = server
  tell(system, { kind: 'cluster.id-learned', name: server.config.name, lineage, token })
}

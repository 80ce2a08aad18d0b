import type { System } from '../../../sim/host/system.ts'
import { tell } from '../../shared/emit.ts'
import type { Server } from '../state.ts'

/** Remembers which cluster this member belongs to, from the entry that founded it. */
export function learnClusterId(server: Server, clusterId: string | null, system: System): void {
  if (clusterId === null || clusterId === server.clusterId) return
  server.clusterId = clusterId
  const { token } = server
  tell(system, { kind: 'cluster.id-learned', name: server.config.name, clusterId, token })
}

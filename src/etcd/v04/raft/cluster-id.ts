import type { System } from '../../../sim/host/system.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { Server } from '../state.ts'

/**
 * Records this member's cluster ID, from the first log entry or a snapshot, and emits an event if
 * it changed.
 */
export function learnClusterId(server: Server, clusterId: string | null, system: System): void {
  if (clusterId === null || clusterId === server.clusterId) return
  server.clusterId = clusterId
  const { token } = server
  emitEvent(system, {
    kind: 'cluster.id-learned',
    name: server.config.name,
    memberId: server.config.name,
    clusterId,
    token,
  })
}

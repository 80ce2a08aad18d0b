import { findLeader } from '../../sim/host/cluster-status.ts'
import type { Expirable } from '../../sim/host/member-view.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { Core } from '../core.ts'
import { isDiscoveryHost } from '../host-roles.ts'

/**
 * Returns the processes that have something for an `expire` action to expire. Each member has its
 * own auth tokens, whereas only the leader revokes leases and compacts. Paused processes are
 * skipped.
 */
export function listExpiringProcesses(core: Core, target: Expirable): readonly ProcessId[] {
  const members = [...core.processes.values()].flatMap((process) => {
    const { name, config, paused } = core.machine(process.machine)
    const isTarget = target.kind === 'discovery-history' ? isDiscoveryHost(name) : config !== null
    if (process.status !== 'running' || !isTarget || paused) return []
    const view = core.programOf(process).program.inspect?.(process.state)
    return view === undefined ? [] : { id: process.id, view }
  })
  const responsible = target.kind === 'auth-tokens' ? members : [findLeader(members) ?? []].flat()
  return responsible.filter(({ view }) => view.canExpire?.(target)).map(({ id }) => id)
}

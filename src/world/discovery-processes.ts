// The programs on the hosts of the discovery service: a member of its etcd cluster on each host, and
// the public service's front end on the first. These hosts have no simulated init system, so the
// functions here do its work: they restart a program that has exited, and stop all at a shutdown.

import { type Micros, seconds } from '../base/time.ts'
import { hasV3Api } from '../base/version.ts'
import { PUBLIC_URL_VARIABLE } from '../etcd/discovery/service/response.ts'
import { dataFilePaths } from '../etcd/v04/raft/data-files.ts'
import { loadSnapshot } from '../etcd/v04/raft/persistence.ts'
import type { Core } from './core.ts'
import { type DiscoveryBackend, frontEndOf, listDiscoveryBackends } from './discovery-storage.ts'
import { DISCOVERY } from './hosts.ts'
import type { Machine } from './machines.ts'
import { isEtcd } from './processes/is-etcd.ts'
import { ProcessDisk } from './processes/process-disk.ts'
import { listProcesses, spawnProcess } from './processes/process-lifecycle.ts'

/** The time from a boot of a host, or from the exit of a program, until the program starts. */
const RESTART_DELAY_US = seconds(1)

/** Starts the programs that a host of the service should run and does not. */
export function startServicePrograms(core: Core, host: Machine, delayUs = RESTART_DELAY_US): void {
  if (host.power === 'off' || host.shutdown !== null) return
  const backend = listDiscoveryBackends(core.worldConfig).find((one) => one.number === host.number)
  const running = listProcesses(core, host).map(({ program }) => program)
  if (backend !== undefined && !running.some(isEtcd) && !isStorageDown(core)) {
    copyInitialTokens(core, backend)
    startBackend(core, { ...backend, delayUs })
  }
  if (host.number === DISCOVERY) startFrontEnd(core, delayUs)
}

function isStorageDown({ faults }: Core): boolean {
  const latest = faults.findLast(({ action }) => action.kind === 'discovery')?.action
  return latest?.kind === 'discovery' && latest.state === 'storage-down'
}

/**
 * Gives a backend of etcd 0.4 whose disk is empty the initial tokens, if another backend has them.
 * Replication cannot restore them, because they are in a snapshot that precedes the log.
 */
function copyInitialTokens(core: Core, { number, env }: DiscoveryBackend): void {
  const disk = openBackendDisk(core, number)
  if (hasV3Api(core.machine(number).etcdVersion) || disk.files().length > 0) return
  const files = dataFilePaths(env.get('ETCD_DATA_DIR') ?? '')
  const initial = listDiscoveryBackends(core.worldConfig)
    .map((peer) => loadSnapshot(files, openBackendDisk(core, peer.number)))
    .find((snapshot) => snapshot?.index === 0)
  if (initial === undefined) return
  disk.replace(files.snapshot, initial)
  disk.flush()
}

/** Returns the files of the etcd on a host, for use while that etcd is not running. */
export const openBackendDisk = (core: Core, host: number): ProcessDisk =>
  new ProcessDisk(core, core.machine(host), { id: 0, program: 'etcd' })

export function startBackend(core: Core, { number, env, delayUs }: DiscoveryBackend): void {
  const options = { env, args: [] }
  const spawned = { program: 'etcd', source: 'etcd', options, parent: 0, delayUs }
  spawnProcess(core, core.machine(number), spawned)
}

/** Starts the front end, if the service has one that is not running. */
export function startFrontEnd(core: Core, delayUs: Micros): void {
  const { discovery } = core.worldConfig
  const program = frontEndOf(discovery)
  if (program === undefined) return
  const host = core.machine(DISCOVERY)
  if (listProcesses(core, host).some((process) => process.program === program)) return
  const url = discovery?.publicUrl
  const env = new Map(url === undefined ? [] : [[PUBLIC_URL_VARIABLE, url]])
  const options = { env, args: [] }
  spawnProcess(core, host, { program, source: program, options, parent: 0, delayUs })
}

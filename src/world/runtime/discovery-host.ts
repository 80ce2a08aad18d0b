import { assert } from '../../base/assert.ts'
import { encodeUtf8 } from '../../base/text/utf8.ts'
import { PUBLIC_URL_VARIABLE } from '../../etcd/discovery/service/response.ts'
import { v3SizeKey } from '../../etcd/discovery/v3/registry.ts'
import { NO_ID } from '../../etcd/mvcc/event.ts'
import { beginWriteTxn, endWriteTxn, putKey } from '../../etcd/mvcc/write.ts'
import { createBackend, saveBackend } from '../../etcd/server/apply/v3/backend.ts'
import { restoreDataDir } from '../../etcd/server/boot/restore.ts'
import type { Action } from './action.ts'
import { isV3Registry } from './config.ts'
import type { Core } from './core.ts'
import {
  type DiscoveryBackend,
  discoveryServiceOf,
  getTokenLocation,
  listDiscoveryBackends,
} from './discovery-storage.ts'
import { DISCOVERY } from './hosts.ts'
import { connectMachine } from './power.ts'
import { ProcessDisk } from './process-disk.ts'
import { signalProcess, spawnProcess } from './process-lifecycle.ts'

/** The service predates the run, so its backing etcd opens as early as possible. */
const STORAGE_OPENS_US = 1_000

/**
 * Starts the discovery service before the first event: a backing etcd cluster of one or three
 * members and, for the public service, the front end on the first host.
 */
export function startDiscovery(core: Core): void {
  const storages = listDiscoveryBackends(core.worldConfig)
  for (const storage of storages) connectMachine(core, core.machine(storage.number))
  core.prng.stub('opening-time discovery', [STORAGE_OPENS_US])
  for (const storage of storages) startStorage(core, storage)
  startFrontEnd(core)
  const { discovery } = core.worldConfig
  if (isV3Registry(discovery)) for (const storage of storages) storeV3Tokens(core, storage)
  else
    for (const [index, token] of (discovery?.tokens ?? []).entries())
      createToken(core, token, index)
}

/**
 * Writes the cluster size of each v3 discovery token into a backend's data directory before the
 * backend starts. Setting the size with a request would race with the first member, which exits if
 * the size is missing.
 */
function storeV3Tokens(core: Core, { number, env }: DiscoveryBackend): void {
  const { tokens = [], size } = core.worldConfig.discovery ?? {}
  const backend = createBackend(0)
  for (const token of tokens) {
    const txn = beginWriteTxn(backend.keys)
    putKey(txn, { key: encodeUtf8(v3SizeKey(token)), value: String(size), lease: NO_ID })
    endWriteTxn(txn)
  }
  const get = (variable: string): string => env.get(`ETCD_${variable}`) ?? ''
  const options = {
    name: get('NAME'),
    dataDir: get('DATA_DIR'),
    initialCluster: get('INITIAL_CLUSTER'),
    initialClusterToken: 'etcd-cluster',
    advertisePeerUrls: get('INITIAL_ADVERTISE_PEER_URLS'),
    revisionBump: 0,
    etcdVersion: core.machine(number).etcdVersion,
  }
  const disk = new ProcessDisk(core, core.machine(number), { id: 0, program: 'etcd' })
  const snapshot = { v3: saveBackend(backend), clusterVersion: null }
  const { kind } = restoreDataDir(snapshot, options, disk, { lookUpAddress: (ip) => ip })
  assert(kind === 'restored', 'the settings of a discovery backend are valid')
}

/**
 * Creates a token as `/new` would: writes its `_config/size` key, or only its directory if there is
 * no size.
 */
function createToken(core: Core, token: string, index: number): void {
  const { discovery } = core.worldConfig
  const { port, directory, readyAfterUs, timeoutUs } = getTokenLocation(
    discoveryServiceOf(discovery),
  )
  const size = discovery?.size
  const key = size === undefined ? token : `${token}/_config/size`
  const options = {
    id: `token ${token}`,
    request: {
      method: 'PUT',
      url: `http://127.0.0.1:${port}/v2/keys${directory}/${key}`,
      headers: [['Content-Type', 'application/x-www-form-urlencoded']],
      body: size === undefined ? 'dir=true' : `value=${size}`,
      redirects: 0,
      timeoutUs,
    },
  }
  const delayUs = readyAfterUs + index
  const spawned = { program: 'curl', source: 'curl', options, parent: 0, delayUs }
  spawnProcess(core, core.machine(DISCOVERY), spawned)
}

function startStorage(core: Core, { number, env, delayUs }: DiscoveryBackend): void {
  const options = { env, args: [] }
  const spawned = { program: 'etcd', source: 'etcd', options, parent: 0, delayUs }
  spawnProcess(core, core.machine(number), spawned)
}

function startFrontEnd(core: Core): void {
  const { discovery } = core.worldConfig
  const { kind } = discoveryServiceOf(discovery)
  if (kind === 'registry') return
  const url = discovery?.publicUrl
  const env = new Map(url === undefined ? [] : [[PUBLIC_URL_VARIABLE, url]])
  const program = kind === 'public-2014' ? 'discovery-front' : 'discovery-front-2019'
  spawnProcess(core, core.machine(DISCOVERY), {
    program,
    source: program,
    options: { env, args: [] },
    parent: 0,
    delayUs: 0,
  })
}

/**
 * Switches the service's DNS records and backing etcd to a state. The caller sets how the host
 * treats packets.
 */
export function setDiscoveryState(
  core: Core,
  state: Extract<Action, { kind: 'discovery' }>['state'],
): void {
  const { discovery } = core.worldConfig
  if (discovery === null) return
  for (const name of discovery.names) {
    if (state === 'unknown-host') core.network.names.delete(name)
    else core.network.names.set(name, DISCOVERY)
  }
  for (const storage of listDiscoveryBackends(core.worldConfig)) {
    const etcd = [...core.processes.values()].find(
      (process) => process.machine === storage.number && process.program === 'etcd',
    )
    const isRunning = etcd !== undefined && etcd.status !== 'ended'
    if (state === 'storage-down' && isRunning) signalProcess(core, etcd, 'SIGKILL')
    if (state !== 'storage-down' && !isRunning) startStorage(core, { ...storage, delayUs: 0 })
  }
}

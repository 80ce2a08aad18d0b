import { assert } from '../base/assert.ts'
import { encodeUtf8 } from '../base/text/utf8.ts'
import { hasV3Api } from '../base/version.ts'
import { v3SizeKey } from '../etcd/discovery/v3/registry.ts'
import { NO_ID } from '../etcd/mvcc/event.ts'
import { beginWriteTxn, endWriteTxn, putKey } from '../etcd/mvcc/write.ts'
import type { DatabaseRestored } from '../etcd/server/api-event.ts'
import { KEYS_NAMESPACE } from '../etcd/server/apply/v2.ts'
import { type Backend, createBackend, saveBackend } from '../etcd/server/apply/v3/backend.ts'
import { planRestore, restoreDataDir } from '../etcd/server/boot/restore.ts'
import { EMPTY_DATABASE } from '../etcd/server/files/database.ts'
import { createStore, type Store } from '../etcd/v2store/store.ts'
import { setKey } from '../etcd/v2store/write.ts'
import { dataFilePaths } from '../etcd/v04/raft/data-files.ts'
import { writeInitialStore } from '../etcd/v04/raft/persistence.ts'
import type { Action } from './actions/action.ts'
import { type DiscoveryConfig, isV3Registry } from './config.ts'
import type { Core } from './core.ts'
import {
  openBackendDisk,
  startBackend,
  startFrontEnd,
  startServicePrograms,
} from './discovery-processes.ts'
import {
  type DiscoveryBackend,
  discoveryServiceOf,
  getTokenLocation,
  listDiscoveryBackends,
} from './discovery-storage.ts'
import { DISCOVERY } from './hosts.ts'
import { connectMachine } from './power.ts'
import { isEtcd } from './processes/is-etcd.ts'
import { listProcesses, signalProcess } from './processes/process-lifecycle.ts'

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
  for (const storage of storages) {
    storeTokens(core, storage)
    startBackend(core, storage)
  }
  startFrontEnd(core, 0)
}

/**
 * Writes the tokens into a backend's data directory before the backend starts. Creating them with
 * requests would race with the first member and with the first fault.
 */
function storeTokens(core: Core, { number, env }: DiscoveryBackend): void {
  const { discovery } = core.worldConfig
  if (discovery === null || discovery.tokens.length === 0) return
  const { etcdVersion } = core.machine(number)
  const disk = openBackendDisk(core, number)
  const get = (variable: string): string => env.get(`ETCD_${variable}`) ?? ''
  const store = createStore(hasV3Api(etcdVersion) ? '3.4' : '0.4')
  const backend = createBackend()
  for (const token of discovery.tokens) {
    if (isV3Registry(discovery)) createV3Token(backend, discovery, token)
    else createV2Token(store, discovery, token)
    const { size } = discovery
    if (size !== undefined)
      core.publishTransient(number, { kind: 'discovery.token-stored', token, size })
  }
  if (!hasV3Api(etcdVersion)) {
    writeInitialStore(dataFilePaths(get('DATA_DIR')), store, disk)
    return
  }
  const options = {
    name: get('NAME'),
    dataDir: get('DATA_DIR'),
    initialCluster: get('INITIAL_CLUSTER'),
    initialClusterToken: 'etcd-cluster',
    advertisePeerUrls: get('INITIAL_ADVERTISE_PEER_URLS'),
    revisionBump: 0,
    etcdVersion,
    store,
  }
  const backup = { ...EMPTY_DATABASE, v3: saveBackend(backend) }
  const plan = planRestore(backup, options, { lookUpAddress: (ip) => ({ answer: ip }) })
  assert(plan.kind === 'planned', 'the settings of a discovery backend are valid')
  restoreDataDir(plan, options, disk)
  const restored: DatabaseRestored = { ...plan.event, origin: { keys: backend.keys.changes } }
  core.publishTransient(number, restored)
}

function createV3Token({ keys }: Backend, { size }: DiscoveryConfig, token: string): void {
  const txn = beginWriteTxn(keys)
  putKey(txn, { key: encodeUtf8(v3SizeKey(token)), value: String(size), lease: NO_ID })
  endWriteTxn(txn)
}

/**
 * Writes the token's `_config/size` key, as the discovery service's `/new` endpoint would. If no
 * size is configured, creates only the token's directory.
 */
function createV2Token(store: Store, discovery: DiscoveryConfig, token: string): void {
  const { size } = discovery
  const namespace = store.etcdVersion === '0.4' ? '' : KEYS_NAMESPACE
  const directory = `${namespace}${getTokenLocation(discoveryServiceOf(discovery)).directory}/${token}`
  const isDirectory = size === undefined
  const key = encodeUtf8(isDirectory ? directory : `${directory}/_config/size`)
  setKey(store, key, { isDirectory, value: `${size ?? ''}`, expirationUs: null, nowUs: 0 })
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
  for (const { number } of listDiscoveryBackends(core.worldConfig)) {
    const host = core.machine(number)
    const etcd = listProcesses(core, host).find(({ program }) => isEtcd(program))
    if (state !== 'storage-down') startServicePrograms(core, host, 0)
    else if (etcd !== undefined) signalProcess(core, etcd, 'SIGKILL')
  }
}

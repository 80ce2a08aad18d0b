import { PUBLIC_URL_VARIABLE } from '../../etcd/discovery/service-response.ts'
import type { Action } from './action.ts'
import type { Core } from './core.ts'
import { type Storage, serviceOf, storagesOf, tokenPlaceOf } from './discovery-storage.ts'
import { DISCOVERY } from './hosts.ts'
import { connect } from './power.ts'
import { signalProcess, spawnProcess } from './process-lifecycle.ts'

/** The service is older than the run: its storage opens as early as it can. */
const STORAGE_OPENS_US = 1_000

/**
 * Starts the service before the run's first event: an etcd of one or three members and, when it is
 * the public one, the application in front of the first.
 */
export function startDiscovery(core: Core): void {
  const storages = storagesOf(core.worldConfig)
  for (const storage of storages) connect(core, core.machine(storage.number))
  core.chance.pin('opening-time discovery', [STORAGE_OPENS_US])
  for (const storage of storages) startStorage(core, storage)
  startFront(core)
  const tokens = core.worldConfig.discovery?.tokens ?? []
  tokens.forEach((token, position) => {
    createToken(core, token, position)
  })
}

/** What `/new` does for a person: it writes the size of the token, or only makes its directory. */
function createToken(core: Core, token: string, position: number): void {
  const { discovery } = core.worldConfig
  const { port, directory, asksAfterUs, timeoutUs } = tokenPlaceOf(serviceOf(discovery))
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
  const delayUs = asksAfterUs + position
  const spawned = { program: 'curl', source: 'curl', options, parent: 0, delayUs }
  spawnProcess(core, core.machine(DISCOVERY), spawned)
}

function startStorage(core: Core, { number, env, delayUs }: Storage): void {
  const options = { env, args: [] }
  const spawned = { program: 'etcd', source: 'etcd', options, parent: 0, delayUs }
  spawnProcess(core, core.machine(number), spawned)
}

function startFront(core: Core): void {
  const { discovery } = core.worldConfig
  const { kind } = serviceOf(discovery)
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

/** Brings the service into a state, from any other one; how its host treats packets is not its affair. */
export function setDiscovery(
  core: Core,
  state: Extract<Action, { kind: 'discovery' }>['state'],
): void {
  const { discovery } = core.worldConfig
  if (discovery === null) return
  for (const name of discovery.names) {
    if (state === 'unknown-host') core.network.names.delete(name)
    else core.network.names.set(name, DISCOVERY)
  }
  for (const storage of storagesOf(core.worldConfig)) {
    const etcd = [...core.processes.values()].find(
      (process) => process.machine === storage.number && process.program === 'etcd',
    )
    const isRunning = etcd !== undefined && etcd.status !== 'ended'
    if (state === 'storage-down' && isRunning) signalProcess(core, etcd, 'SIGKILL')
    if (state !== 'storage-down' && !isRunning) startStorage(core, { ...storage, delayUs: 0 })
  }
}

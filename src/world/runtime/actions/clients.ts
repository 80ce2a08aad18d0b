import { type Relay, type RelayOptions, relay } from '../../../etcd/client/raw-request.ts'
import { withIds } from '../../../etcd/etcdctl/id-variables.ts'
import type { EtcdctlOptions } from '../../../etcd/etcdctl/process-io.ts'
import { etcdctl } from '../../../etcd/etcdctl/program.ts'
import { sendFurther } from '../../../sim/network/request-stream.ts'
import type { Action } from '../action.ts'
import { addressOf } from '../config.ts'
import type { Core } from '../core.ts'
import { signalProcess, spawnProcess } from '../process-lifecycle.ts'
import type { Process } from '../processes.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** Runs a client on a host, at once. */
function runClient(core: Core, via: string, program: string, options: object): void {
  const spawned = { program, source: program, options, parent: 0, delayUs: 0 }
  spawnProcess(core, core.machineNamed(via), spawned)
}

/** Makes one HTTP request. */
export function makeRequest(core: Core, does: Of<'request'>): void {
  const { id, via, method, url, headers, body, redirects, timeoutUs, connectTimeoutUs } = does
  const usual = { method, url, headers, body, redirects, timeoutUs }
  const request = connectTimeoutUs === undefined ? usual : { ...usual, connectTimeoutUs }
  runClient(core, via, 'curl', { id, request })
}

/** Asks a cluster for a change of its members. */
export function changeMember(core: Core, does: Of<'member'>): void {
  const { id, via, endpoint, change, timeoutUs } = does
  runClient(core, via, 'member', { id, endpoint, change, timeoutUs })
}

/** Runs a command of etcdctl. */
export function runEtcdctl(core: Core, does: Of<'etcdctl'>): void {
  const { id, via, limitUs } = does
  const addressAt = (name: string): string | undefined => {
    const number = core.hostNumbers.get(name)
    const worldConfig = number === undefined ? null : core.machine(number).worldConfig
    return worldConfig === null ? undefined : addressOf(worldConfig)
  }
  const args = does.args.map((word) => withIds(word, addressAt))
  const input = withIds(does.input, addressAt)
  const endpoints = does.endpoints.map((url) => url.replace('http://', ''))
  const typed = { args: does.args, input: does.input }
  runClient(core, via, etcdctl.name, { id, typed, args, input, endpoints, limitUs })
}

/** Passes on what a client outside of the world asks. */
export function relayRequest(core: Core, does: Of<'relay'>): void {
  const { id, via, to, method, path, headers, body, isOpen = false, connectTimeoutUs } = does
  const request = { method, path, headers, body, ...(isOpen ? { isOpen } : {}) }
  const limits = connectTimeoutUs === undefined ? {} : { connectTimeoutUs }
  runClient(core, via, relay.name, { id, to, request, ...limits })
}

function findRelay(core: Core, id: string): Process | undefined {
  return [...core.processes.values()].find(
    ({ program, options }) => program === relay.name && (options as RelayOptions).id === id,
  )
}

/** Sends more of an open relayed request. */
export function sendMore(core: Core, { id, body }: Of<'send'>): void {
  const process = findRelay(core, id)
  if (process?.status !== 'running') return
  sendFurther(core.network, core, (process.state as Relay).exchange, body)
}

/** Ends a relayed request that waits for its answer, or interrupts a command of etcdctl. */
export function hangUp(core: Core, id: string): void {
  const typed = [...core.processes.values()].find(
    ({ program, options }) => program === etcdctl.name && (options as EtcdctlOptions).id === id,
  )
  if (typed !== undefined) signalProcess(core, typed, 'SIGINT')
  const waiting = findRelay(core, id)
  if (waiting !== undefined) signalProcess(core, waiting, 'SIGKILL')
}

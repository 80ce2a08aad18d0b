import type { DiscoveryConfig, MachineConfig } from '../../../src/world/config.ts'
import type { EnvironmentEntry, Recording, StartOperation } from './recording.ts'

const ADDRESS = /^\d{1,3}(\.\d{1,3}){3}$/

export function startOperations(recording: Recording): readonly StartOperation[] {
  return recording.operations.filter((operation) => operation.kind === 'start')
}

/** Returns a machine's `ETCD_NAME` at a boot, or an empty string if it was unset. */
export function etcdNameAtBoot(recording: Recording, machine: string, boot: number): string {
  const start = startOperations(recording).find(
    (operation) => operation.machine === machine && operation.boot === boot,
  )
  return start?.env.ETCD_NAME ?? ''
}

/** Returns the machine that was started with this `ETCD_NAME`, if any. */
export function findMachineByEtcdName(recording: Recording, name: string): string | undefined {
  return startOperations(recording).find((operation) => operation.env.ETCD_NAME === name)?.machine
}

/**
 * Returns the addresses that environment entries mention but that belong to no recorded machine.
 */
function unusedAddresses(recording: Recording): readonly string[] {
  const { machines, discovery } = recording.topology
  const known = new Set(Object.values(machines).map((machine) => machine.ip))
  if (discovery !== undefined) known.add(discovery.ip)
  const named = recording.environment.flatMap((entry) => addressesIn(entry))
  return [...new Set(named)].filter((ip) => !known.has(ip)).sort()
}

function addressesIn(entry: EnvironmentEntry): readonly string[] {
  if (entry.kind === 'host') return entry.ip === undefined ? [] : [entry.ip]
  if (entry.kind === 'discovery') return [entry.host ?? ''].filter((host) => ADDRESS.test(host))
  if (entry.kind === 'path') return [entry.from, entry.to].filter((name) => ADDRESS.test(name))
  return []
}

/** Maps a machine ID or IP address in the recording to its host name in the simulation. */
export function hostName(recording: Recording, idOrIp: string): string {
  if (idOrIp === 'op' || idOrIp === 'operator') return 'operator'
  if (idOrIp === recording.topology.discovery?.ip) return 'discovery'
  const byIp = Object.entries(recording.topology.machines).find(
    ([, machine]) => machine.ip === idOrIp,
  )
  if (byIp !== undefined) return byIp[0]
  // A host that never ran a process is named by its address.
  const number = /^m(\d+)$/.exec(idOrIp)?.[1]
  const isUnused = number !== undefined && !(idOrIp in recording.topology.machines)
  return isUnused ? `10.10.10.${number}` : idOrIp
}

/** Returns a bare machine for each host. Processes are started by the `start` operations. */
export function toMachineConfigs(recording: Recording): readonly MachineConfig[] {
  const real = Object.entries(recording.topology.machines).map(([id, { name, ip }]) =>
    bareMachine(id, /^[0-9a-f]{32}$/.test(name) ? name : '0'.repeat(32), ip),
  )
  const unused = unusedAddresses(recording).map((ip) => bareMachine(ip, '0'.repeat(32), ip))
  return [...real, ...unused]
}

/**
 * Returns the discovery service's address and host names, or null if the recording has no service.
 */
export function toDiscoveryConfig(recording: Recording): DiscoveryConfig | null {
  const { discovery } = recording.topology
  if (discovery === undefined) return null
  const host = hostOf(discovery.url ?? '')
  const names = host === '' || ADDRESS.test(host) ? [] : [host]
  return { ip: discovery.ip, names, tokens: [] }
}

/** Returns the ports of the discovery service that appear in `ETCD_DISCOVERY` URLs. */
export function discoveryPorts(recording: Recording): readonly number[] {
  const own = new Set([recording.topology.discovery?.ip ?? '', ...(namesOf(recording) ?? [])])
  const urls = startOperations(recording).map(({ env }) => env.ETCD_DISCOVERY ?? '')
  const ports = urls.filter((url) => own.has(hostOf(url))).map(portOf)
  return [...new Set(ports)].sort((a, b) => a - b)
}

function namesOf(recording: Recording): readonly string[] | undefined {
  return toDiscoveryConfig(recording)?.names
}

function hostOf(url: string): string {
  return /^[a-z]+:\/\/([^/:]*)/.exec(url)?.[1] ?? ''
}

function portOf(url: string): number {
  const port = /^[a-z]+:\/\/[^/:]*:(\d+)/.exec(url)?.[1]
  if (port !== undefined) return Number(port)
  return url.startsWith('https:') ? 443 : 80
}

function bareMachine(name: string, machineId: string, privateIpv4: string): MachineConfig {
  return {
    name,
    machineId,
    privateIpv4,
    publicIpv4: null,
    bootAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}

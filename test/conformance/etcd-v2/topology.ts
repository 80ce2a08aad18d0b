import type { MachineConfig } from '../../../src/world/config.ts'
import type { Recording, StartOperation } from './recording.ts'

/** Host name of the discovery endpoint. */
export const ENDPOINT_HOST = 'disc'

/** Host names that recordings use for a three-member registry. */
const REGISTRY_NODES = ['e1', 'e2', 'e3'] as const

/** A member of the etcd cluster that stores the discovery registry. */
export interface RegistryNode {
  readonly name: string
  readonly ip: string
}

export function startOperations(recording: Recording): readonly StartOperation[] {
  return recording.operations.filter((operation) => operation.kind === 'start')
}

/** Returns the value of `--name=value` or `--name value`, or undefined if the flag is absent. */
export function findFlag(args: readonly string[], name: string): string | undefined {
  for (const [position, argument] of args.entries()) {
    const [, given, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(argument) ?? []
    if (given === name) return value ?? args[position + 1]
  }
  return undefined
}

/** Returns the address of the discovery endpoint, or undefined if the recording has none. */
export function endpointAddress(
  recording: Recording,
): { readonly ip: string; readonly port: number } | undefined {
  const [, ip, port] =
    /^http:\/\/([\d.]+):(\d+)/.exec(recording.topology.discovery.endpoint ?? '') ?? []
  return ip === undefined ? undefined : { ip, port: Number(port) }
}

/**
 * Returns the registry's members. Their addresses determine their IDs, so they are taken from the
 * registry's log if it was recorded. Otherwise they are consecutive.
 */
export function registryNodes(recording: Recording): readonly RegistryNode[] {
  if (endpointAddress(recording) === undefined) return []
  const names = (recording.topology.discovery.nodes ?? 1) === 3 ? REGISTRY_NODES : ['registry']
  return names.map((name, position) => ({
    name,
    ip: loggedAddress(recording, name) ?? `10.20.10.${100 + position}`,
  }))
}

function loggedAddress({ logs }: Recording, node: string): string | undefined {
  const lines = logs[node === 'registry' ? ENDPOINT_HOST : node] ?? []
  for (const { msg = '' } of lines) {
    const ip = /^advertise client URLs = http:\/\/([\d.]+):/.exec(msg)?.[1]
    if (ip !== undefined) return ip
  }
  return undefined
}

/** Maps a machine ID or IP address in the recording to its host name in the simulation. */
export function hostName(recording: Recording, idOrIp: string): string {
  const byIp = Object.entries(recording.topology.machines).find(([, { ip }]) => ip === idOrIp)
  if (byIp !== undefined) return byIp[0]
  return idOrIp === endpointAddress(recording)?.ip ? ENDPOINT_HOST : idOrIp
}

/**
 * Returns a bare machine for each member, the endpoint, each registry member and each unused
 * address.
 */
export function toMachineConfigs(recording: Recording): readonly MachineConfig[] {
  const endpoint = endpointAddress(recording)
  const machines = Object.entries(recording.topology.machines)
  return [
    ...machines.map(([name, { ip }]) => bareMachine(name, ip)),
    ...(endpoint === undefined ? [] : [bareMachine(ENDPOINT_HOST, endpoint.ip)]),
    ...registryNodes(recording).map(({ name, ip }) => bareMachine(name, ip)),
    ...unusedAddresses(recording).map((ip) => bareMachine(ip, ip)),
  ]
}

/** Returns the addresses that environment entries mention but on which no process starts. */
function unusedAddresses(recording: Recording): readonly string[] {
  const named = recording.environment.flatMap((entry) =>
    entry.kind === 'host' && entry.ip !== undefined ? [entry.ip] : [],
  )
  return [...new Set(named)]
    .filter((ip) => hostName(recording, ip) === ip && !isLoopback(ip))
    .sort()
}

export function isLoopback(ip: string): boolean {
  return ip.startsWith('127.')
}

function bareMachine(name: string, privateIpv4: string): MachineConfig {
  return {
    name,
    machineId: '0'.repeat(32),
    privateIpv4,
    publicIpv4: null,
    bootAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}

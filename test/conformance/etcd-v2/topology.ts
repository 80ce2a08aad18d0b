import type { MachineConfig } from '../../../src/world/runtime/config.ts'
import type { Recording, StartOperation } from './recording.ts'

/** Host of the endpoint that the recorded machines knew. */
export const ENDPOINT = 'disc'

/** Hosts of the registry behind the endpoint, as the recordings call them. */
const REGISTRY_NODES = ['e1', 'e2', 'e3'] as const

/** One member of the registry's own cluster. */
export interface RegistryNode {
  readonly name: string
  readonly ip: string
}

/** All `start` operations in their order. */
export function startsOf(recording: Recording): readonly StartOperation[] {
  return recording.operations.filter((operation) => operation.kind === 'start')
}

/** Value of a flag in arguments of either form; undefined when it is not given. */
export function flagIn(args: readonly string[], name: string): string | undefined {
  for (const [position, argument] of args.entries()) {
    const [, given, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(argument) ?? []
    if (given === name) return value ?? args[position + 1]
  }
  return undefined
}

/** Address and port of the endpoint; undefined for a recording without one. */
export function endpointOf(
  recording: Recording,
): { readonly ip: string; readonly port: number } | undefined {
  const [, ip, port] =
    /^http:\/\/([\d.]+):(\d+)/.exec(recording.topology.discovery.endpoint ?? '') ?? []
  return ip === undefined ? undefined : { ip, port: Number(port) }
}

/**
 * Members of the registry at the addresses that its own log gives: they decide its ids. Without such
 * a log they are next to each other.
 */
export function registryNodes(recording: Recording): readonly RegistryNode[] {
  if (endpointOf(recording) === undefined) return []
  const names = (recording.topology.discovery.nodes ?? 1) === 3 ? REGISTRY_NODES : ['registry']
  return names.map((name, position) => ({
    name,
    ip: loggedAddress(recording, name) ?? `10.20.10.${100 + position}`,
  }))
}

function loggedAddress({ logs }: Recording, node: string): string | undefined {
  const lines = logs[node === 'registry' ? ENDPOINT : node] ?? []
  for (const { msg = '' } of lines) {
    const ip = /^advertise client URLs = http:\/\/([\d.]+):/.exec(msg)?.[1]
    if (ip !== undefined) return ip
  }
  return undefined
}

/** Host of an id or address of the recording, as the world names it. */
export function hostName(recording: Recording, idOrIp: string): string {
  const byIp = Object.entries(recording.topology.machines).find(([, { ip }]) => ip === idOrIp)
  if (byIp !== undefined) return byIp[0]
  return idOrIp === endpointOf(recording)?.ip ? ENDPOINT : idOrIp
}

/** All hosts, bare: machines, the endpoint, the registry, and addresses that only refuse. */
export function machinesOf(recording: Recording): readonly MachineConfig[] {
  const endpoint = endpointOf(recording)
  const machines = Object.entries(recording.topology.machines)
  return [
    ...machines.map(([name, { ip }]) => bareMachine(name, ip)),
    ...(endpoint === undefined ? [] : [bareMachine(ENDPOINT, endpoint.ip)]),
    ...registryNodes(recording).map(({ name, ip }) => bareMachine(name, ip)),
    ...strangers(recording).map((ip) => bareMachine(ip, ip)),
  ]
}

/** Addresses that the environment speaks of although nothing ever starts there. */
function strangers(recording: Recording): readonly string[] {
  const named = recording.environment.flatMap((entry) =>
    entry.kind === 'host' && entry.ip !== undefined ? [entry.ip] : [],
  )
  return [...new Set(named)]
    .filter((ip) => hostName(recording, ip) === ip && !isLoopback(ip))
    .sort()
}

/** Whether an address is that of whoever uses it. */
export function isLoopback(ip: string): boolean {
  return ip.startsWith('127.')
}

function bareMachine(name: string, privateIpv4: string): MachineConfig {
  return {
    name,
    machineId: '0'.repeat(32),
    privateIpv4,
    publicIpv4: null,
    bootsAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}

import { throwIssue } from '../../base/errors.ts'
import { type Relocation, relocate, withRelocation } from '../../harness/scenario/relocation.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { extraDiscoveryHosts } from '../../world/hosts.ts'

/** The port of the discovery service's own HTTP server, behind its TLS front end. */
export const SERVICE_PORT = 8087
/**
 * Last octet of the discovery service's address. Its extra hosts use lower octets, and the machines
 * higher ones.
 */
const SERVICE_OCTET = 10
const EXTRA_OCTETS = [8, 9]
export const MAX_MACHINES = 254 - SERVICE_OCTET
const DEFAULT_IP_PREFIX = '127.0.0'

/**
 * Returns the scenario with every host moved to a loopback address, so that real clients can reach
 * the URLs that members advertise. Machine n gets `ipPrefix.(10+n)`, with its public address in the
 * next /24, and the discovery service gets `ipPrefix.10`.
 *
 * Addresses are replaced in all strings, including user-data and expectations. URLs of the public
 * discovery service are redirected to its plain HTTP port. Addresses that belong to no host are
 * left unchanged.
 *
 * @param ipPrefix The first three octets of a loopback address.
 * @throws {SimError} SERVE_BAD_IP_PREFIX, SERVE_TOO_MANY_MACHINES.
 */
export function relocateToLoopback(
  scenario: Scenario,
  ipPrefix: string = DEFAULT_IP_PREFIX,
): Scenario {
  const { name, file, seed } = scenario
  const relocation = withServicePort(buildAddressMap(scenario, ipPrefix), scenario.discovery)
  const change = relocate(relocation)
  const moved = mapStrings(scenario, change)
  const userDataOrigins = scenario.userDataOrigins?.map(({ text, reference }) => ({
    text: change(text),
    reference: reference && withRelocation(reference, text, relocation),
  }))
  const discovery = relocateDiscovery(moved.discovery, ipPrefix)
  return { ...moved, name, file, seed, discovery, ...(userDataOrigins && { userDataOrigins }) }
}

type Discovery = Scenario['discovery']

function relocateDiscovery(discovery: Discovery, ipPrefix: string): Discovery {
  if (discovery === null) return null
  return {
    ...discovery,
    ...(discovery.members === 3 ? { extraIps: extraIps(ipPrefix) } : {}),
    ...(isPublic(discovery) ? { publicUrl: serviceUrl(`${ipPrefix}.${SERVICE_OCTET}`) } : {}),
  }
}

const extraIps = (ipPrefix: string): readonly string[] =>
  EXTRA_OCTETS.map((octet) => `${ipPrefix}.${octet}`)

const serviceUrl = (ip: string): string => `http://${ip}:${SERVICE_PORT}`

const isPublic = (discovery: Discovery): boolean =>
  discovery !== null && discovery.service?.kind !== 'registry'

/** Maps each host address, and each DNS name of the discovery service, to its new address. */
function buildAddressMap(scenario: Scenario, ipPrefix: string): ReadonlyMap<string, string> {
  const publicPrefix = nextPrefix(ipPrefix)
  const { discovery } = scenario
  // Nothing listens on the hosts of clients, so they keep the addresses that `hosts` implies.
  const machines = scenario.machines.filter(({ isAppHost }) => !isAppHost)
  if (machines.length > MAX_MACHINES) throwTooManyMachines(machines.length)
  const addressMap = new Map<string, string>()
  if (discovery !== null) {
    const at = `${ipPrefix}.${SERVICE_OCTET}`
    for (const host of [discovery.ip, ...discovery.names]) addressMap.set(host, at)
  }
  extraDiscoveryHosts(scenario).forEach(({ ip }, index) => {
    addressMap.set(ip, extraIps(ipPrefix)[index] ?? ip)
  })
  machines.forEach(({ privateIpv4, publicIpv4 }, index) => {
    const octet = SERVICE_OCTET + 1 + index
    if (privateIpv4 !== '') addressMap.set(privateIpv4, `${ipPrefix}.${octet}`)
    if (publicIpv4 !== null) addressMap.set(publicIpv4, `${publicPrefix}.${octet}`)
  })
  return addressMap
}

/**
 * Validates the prefix of the private addresses and returns the next /24, which is used for public
 * addresses.
 */
function nextPrefix(ipPrefix: string): string {
  const [, second = '', third = ''] = /^127\.(\d{1,3})\.(\d{1,3})$/.exec(ipPrefix) ?? []
  const isBlock = /^(0|[1-9]\d*)$/.test(second) && /^(0|[1-9]\d*)$/.test(third)
  if (isBlock && Number(second) <= 255 && Number(third) <= 254) {
    return `127.${second}.${Number(third) + 1}`
  }
  return throwIssue({
    code: 'SERVE_BAD_IP_PREFIX',
    message: `Invalid IP prefix "${ipPrefix}": expected three octets that start with 127, the last at most 254.`,
    hint: `Use a prefix such as ${DEFAULT_IP_PREFIX} or 127.0.4.`,
  })
}

function throwTooManyMachines(count: number): never {
  throwIssue({
    code: 'SERVE_TOO_MANY_MACHINES',
    message: `The scenario has ${count} machines, but one IP prefix has room for only ${MAX_MACHINES}.`,
    hint: `Use at most ${MAX_MACHINES} machines.`,
  })
}

function withServicePort(addresses: Relocation, discovery: Discovery): Relocation {
  const fronts = isPublic(discovery) ? [discovery?.ip, ...(discovery?.names ?? [])] : []
  return new Map(
    [...addresses].map(([host, ip]) => [
      host,
      fronts.includes(host) ? `${ip}:${SERVICE_PORT}` : ip,
    ]),
  )
}

/** Fields that hold local file paths, which must not be rewritten. */
const PATH_FIELDS = new Set(['userDataFile', 'location'])

/** Returns a deep copy of plain data with `change` applied to every string value. */
function mapStrings<T>(data: T, change: (text: string) => string): T {
  const changed = (value: unknown): unknown => {
    if (typeof value === 'string') return change(value)
    if (Array.isArray(value)) return value.map(changed)
    if (typeof value !== 'object' || value === null) return value
    const entries = Object.entries(value)
    return Object.fromEntries(
      entries.map(([key, inner]) => [key, PATH_FIELDS.has(key) ? inner : changed(inner)]),
    )
  }
  return changed(data) as T
}
